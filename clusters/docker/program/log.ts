import { appendFileSync } from 'node:fs';
import { PassThrough, type Readable } from 'node:stream';
import type Docker from 'dockerode';
import { LOOK_BACK } from '../../../src/internal.js';
import { withDeadline } from '../deadline.js';

/** How long to wait for the rest of the log after an exit. */
const LOG_GRACE_MS = 2000;
/** The longest line that is held back until it is complete. */
const LINE_LENGTH = 1 << 20;

export interface LogFormat {
  /** The output of a container with a terminal comes without frames. */
  readonly tty?: boolean;
  /** Hides the passwords in whole lines. */
  readonly redact?: (text: string) => string;
}

/** The last lines of a container's output. `since` comes from `engineSeconds`. */
export async function readLog(
  container: Docker.Container,
  { tty, redact, since = '0', tail = LOOK_BACK.lines }: LogFormat & { readonly since?: string; readonly tail?: number },
): Promise<string> {
  const options = { stdout: true, stderr: true, follow: false, tail, since: since as unknown as number } as const;
  const raw = await withDeadline('reading the log', container.logs(options));
  const text = String(tty === true ? raw : demultiplexed(raw)).trimEnd();
  return redact?.(text) ?? text;
}

/** Appends a container's output to a file. `over` resolves when the container exits, or rejects to stop at once. */
export async function followLog(
  container: Docker.Container,
  path: string,
  { tty, redact, since, over }: LogFormat & { readonly since: string; readonly over: Promise<unknown> },
): Promise<void> {
  const stream = await withDeadline(
    'following the log',
    container.logs({ stdout: true, stderr: true, follow: true, since: since as unknown as number }),
  );
  const merged = new PassThrough();
  if (tty === true) stream.pipe(merged);
  else (container.modem as Docker['modem']).demuxStream(stream, merged, merged);
  let rest = '';
  if (redact === undefined) merged.on('data', (chunk: Buffer) => appendFileSync(path, chunk));
  else
    merged.setEncoding('utf8').on('data', (chunk: string) => {
      const text = rest + chunk;
      const whole = text.length > LINE_LENGTH ? text.length : text.lastIndexOf('\n') + 1;
      appendFileSync(path, redact(text.slice(0, whole)));
      rest = text.slice(whole);
    });
  const ended = new Promise<void>((resolve) =>
    stream
      .on('end', () => setImmediate(resolve))
      .on('close', () => setImmediate(resolve))
      .on('error', () => resolve()),
  );
  void over
    .then(() => withDeadline('the rest of the log', ended, LOG_GRACE_MS))
    .catch(() => (stream as unknown as Readable).destroy());
  await ended;
  if (redact !== undefined && rest !== '') appendFileSync(path, redact(rest));
}

/** Joins the payloads of the engine's frames, each of which has an eight-byte header (stream, length). */
export function demultiplexed(raw: Buffer): Buffer {
  const parts: Buffer[] = [];
  for (let at = 0; at + 8 <= raw.length;) {
    const length = raw.readUInt32BE(at + 4);
    parts.push(raw.subarray(at + 8, at + 8 + length));
    at += 8 + length;
  }
  return Buffer.concat(parts);
}
