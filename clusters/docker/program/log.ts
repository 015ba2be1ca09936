import { appendFileSync } from 'node:fs';
import { addAbortSignal, Writable, type Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { StringDecoder } from 'node:string_decoder';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { LOOK_BACK, stretched } from '../../../src/internal.js';
import { statusOf, withDeadline } from '../deadline.js';

/** How long to wait for the rest of the log after an exit. */
const LOG_GRACE_MS = 2000;
/** How long to wait before a log is requested again. */
const AGAIN_MS = 500;
/** The longest line that is held back until it is complete. */
const LINE_LENGTH = 1 << 20;
/** The engine cuts a long line into entries of 16 KiB, and `tail` counts those. This many cannot take much memory. */
const FIRST_ENTRIES = 200;
/** The most of a log that is decoded. A cut may fall into a secret, so the start of the rest is dropped too. */
const MOST = { bytes: 8 << 20, droppedLength: 8192 };
const NEWLINE = 0x0a;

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
  const options = { stdout: true, stderr: true, follow: false, since: since as unknown as number } as const;
  const last = async (entries: number): Promise<Buffer> => {
    const raw = await withDeadline('reading the log', container.logs({ ...options, tail: entries }));
    if (tty !== true) return demultiplexed(raw);
    // dockerode parses an answer that happens to be JSON.
    return Buffer.isBuffer(raw) ? raw : Buffer.from(String(raw));
  };
  const end = await last(Math.min(tail, FIRST_ENTRIES));
  // Few lines mean that the log is short, or that its last lines are long enough by themselves.
  const bytes = tail > FIRST_ENTRIES && lineCount(end) > FIRST_ENTRIES / 2 ? await last(tail) : end;
  const text = bytes.subarray(-MOST.bytes).toString().trimEnd();
  return (redact?.(text) ?? text).slice(bytes.length > MOST.bytes ? MOST.droppedLength : 0);
}

const lineCount = (bytes: Buffer): number => bytes.reduce((count, byte) => count + Number(byte === NEWLINE), 0);

/**
 * Appends a container's output to a file. `over` resolves when the container exits, or rejects to stop at once. A
 * stream that breaks off or ends before that is requested again.
 */
export async function followLog(
  container: Docker.Container,
  path: string,
  { tty, redact, since, over }: LogFormat & { readonly since: string; readonly over: Promise<unknown> },
): Promise<void> {
  const stop = new AbortController();
  const { signal } = stop;
  const grace = (): Promise<void> => sleep(stretched(LOG_GRACE_MS), undefined, { ref: false });
  const abort = (): void => stop.abort();
  void over.then(grace).then(abort, abort);
  const options = { stdout: true, stderr: true, follow: true, since: since as unknown as number } as const;
  const file = logFile(path, redact);
  let copiedBytes = 0;

  const copy = async (): Promise<void> => {
    const stream = (await withDeadline('following the log', container.logs(options))) as Readable;
    let seenBytes = 0;
    const write = (chunk: Buffer, _: unknown, done: () => void): void => {
      const news = chunk.subarray(copiedBytes - seenBytes);
      seenBytes += chunk.length;
      copiedBytes += news.length;
      file.write(news);
      done();
    };
    const payloads = new Writable({ write });
    if (tty === true) stream.pipe(payloads);
    else (container.modem as Docker['modem']).demuxStream(stream, payloads, payloads);
    await finished(addAbortSignal(signal, stream));
  };

  for (;;) {
    const failure = await copy().catch((error: unknown) => error);
    // The engine refuses if the container is gone, or if its log cannot be read.
    if (signal.aborted || statusOf(failure ?? {}) !== undefined) break;
    const pause = sleep(AGAIN_MS, false);
    if (await (failure === undefined ? Promise.race([over.then(isTrue, isTrue), pause]) : pause)) break;
  }
  file.end();
}

const isTrue = (): boolean => true;

/** Appends to a file. With `redact`, it holds a line back until that is complete. */
function logFile(path: string, redact: LogFormat['redact']): { write(bytes: Buffer): void; end(): void } {
  const append = (data: Buffer | string): void => (data.length === 0 ? undefined : appendFileSync(path, data));
  if (redact === undefined) return { write: append, end: () => undefined };
  const decoder = new StringDecoder();
  let rest = '';
  return {
    write(bytes) {
      const text = rest + decoder.write(bytes);
      const whole = text.length > LINE_LENGTH ? text.length : text.lastIndexOf('\n') + 1;
      append(redact(text.slice(0, whole)));
      rest = text.slice(whole);
    },
    end: () => append(redact(rest + decoder.end())),
  };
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
