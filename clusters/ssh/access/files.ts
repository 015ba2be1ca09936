import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import type { Pack } from 'tar-stream';
import { FaultlineError, messageOf, type ExecResult } from '../../../src/internal.js';
import { unpack } from '../../shared/disks/archive.js';
import { packPath } from '../../shared/disks/pack-path.js';
import { inTime } from './connect.js';
import type { Host } from './host.js';

/**
 * The timeout for a copy. Files travel as compressed tar archives: every host has tar, one command copies many files,
 * and preallocated zeros compress away. SFTP would need sshd configuration and a silent login shell.
 */
const COPY_MS = 180_000;
const CHUNK_BYTES = 1 << 20;
/** tar's exit code if a file changed while it was read, and the code assumed if no exit status arrives. */
const CHANGED = 1;
const LOST = 255;
/** Separates the login shell's own output from the archive. */
const MARK = 'faultline:archive:';

const RECEIVE = 'mkdir -p "$1" && exec tar -xzof - -C "$1"';
const SEND = `echo "${MARK}"; exec tar -czf - -C "$1" -- "$2"`;

/** Copies a file or folder to the host, creating its parent folders. */
export async function upload(host: Host, localPath: string, remotePath: string): Promise<void> {
  const { pack } = await import('tar-stream');
  const archive = pack();
  void packPath(archive, localPath, posix.basename(remotePath)).then(
    () => archive.finalize(),
    (error: Error) => archive.destroy(error),
  );
  const result = await host
    .run(['sh', '-c', RECEIVE, 'sh', posix.dirname(remotePath)], { input: compressed(archive), timeoutMs: COPY_MS })
    .catch((cause: unknown) => {
      throw new FaultlineError('copy-failed', `${host.name}: cannot copy ${localPath}: ${messageOf(cause)}`, { cause });
    });
  succeeded(host, `copy ${localPath} to ${remotePath}`, result);
}

/** Copies a file or a folder from the host. Sockets, pipes and symbolic links are left out. */
export async function download(host: Host, remotePath: string, localPath: string): Promise<void> {
  const channel = await host.open(['sh', '-c', SEND, 'sh', posix.dirname(remotePath), posix.basename(remotePath)]);
  let said = '';
  channel.stderr.on('data', (chunk: Buffer) => (said = (said + chunk.toString()).slice(-2000)));
  const exit = new Promise<number | undefined>((resolve) => {
    let status: number | undefined;
    channel.once('exit', (code: number | null) => (status = code ?? undefined)).once('close', () => resolve(status));
  });
  const plain = createGunzip({ chunkSize: CHUNK_BYTES });
  const copied = Promise.all([exit, pipeline(Readable.from(afterMark(channel)), plain), unpack(plain, localPath)]);
  try {
    const [status = LOST] = await inTime(`${host.name}: copying ${remotePath}`, copied, COPY_MS);
    if (status > CHANGED) throw new Error(`exit code ${status}`);
  } catch (cause) {
    throw new FaultlineError(
      'copy-failed',
      `${host.name}: cannot copy ${remotePath}: ${said.trim() || messageOf(cause)}`,
      { cause },
    );
  } finally {
    channel.destroy();
  }
}

function compressed(archive: Pack): Readable {
  const bytes = createGzip();
  // Errors surface on the returned stream.
  void pipeline(archive, bytes).catch(() => undefined);
  return bytes;
}

async function* afterMark(channel: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const mark = Buffer.from(`${MARK}\n`);
  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of channel) {
    if (head === undefined) {
      yield chunk;
      continue;
    }
    head = Buffer.concat([head, chunk]);
    const at = head.indexOf(mark);
    if (at < 0) continue;
    yield head.subarray(at + mark.length);
    head = undefined;
  }
}

function succeeded(host: Host, what: string, { exitCode, stderr }: ExecResult): void {
  if (exitCode !== 0)
    throw new FaultlineError(
      'copy-failed',
      `${host.name}: cannot ${what}: ${stderr.trim() || `exit code ${exitCode}`}`,
    );
}
