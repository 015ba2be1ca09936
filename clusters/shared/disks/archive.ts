import { mkdir, open } from 'node:fs/promises';
import { dirname, join, resolve, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';

/**
 * Unpacks an archive of one file or folder, replacing the first path segment with `target`. Only regular files and
 * folders are extracted. Throws if an entry would escape `target`.
 */
export async function unpack(stream: NodeJS.ReadableStream, target: string): Promise<void> {
  // The pipeline reports an error that comes while the module loads; until then it must not go unhandled.
  stream.on('error', () => undefined);
  const { extract } = await import('tar-stream');
  const archive = extract();
  const done = pipeline(stream, archive as unknown as NodeJS.WritableStream);
  // If writing an entry throws first, this promise is never awaited.
  done.catch(() => undefined);
  for await (const entry of archive) {
    const { name, type } = entry.header;
    const path = resolve(join(target, name.split('/').slice(1).join('/')));
    if (path !== resolve(target) && !path.startsWith(resolve(target) + sep))
      throw new Error(`the archive's entry ${name} leaves the folder`);
    if (type === 'directory') await mkdir(path, { recursive: true });
    else if (type === 'file') {
      await mkdir(dirname(path), { recursive: true });
      await writeSparse(path, entry as unknown as AsyncIterable<Buffer>);
    }
    (entry as unknown as { resume(): void }).resume();
  }
  await done;
}

const PIECE_BYTES = 1 << 16;
const ZEROS = Buffer.alloc(PIECE_BYTES);

/** Writes runs of zeros as holes, because databases preallocate tens of megabytes for their logs. */
async function writeSparse(path: string, chunks: AsyncIterable<Buffer>): Promise<void> {
  const file = await open(path, 'w');
  try {
    let length = 0;
    for await (const chunk of chunks) {
      for (let from = 0; from < chunk.length; from += PIECE_BYTES) {
        const piece = chunk.subarray(from, from + PIECE_BYTES);
        if (!piece.equals(ZEROS.subarray(0, piece.length))) await file.write(piece, 0, piece.length, length + from);
      }
      length += chunk.length;
    }
    await file.truncate(length);
  } finally {
    await file.close();
  }
}
