import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';

/** What was found out about program files, by device, inode and time. */
const known = new Map<string, boolean>();

/**
 * Whether a process asks the vDSO itself for the time, so that libfaketime, which stands before the C library, does not
 * reach it: a program in Go, a static one, or one that was started without libfaketime. Throws what the file system
 * does if the process is gone.
 */
export function asksItself(pid: number): boolean {
  const file = `/proc/${pid}/exe`;
  const { dev, ino, mtimeMs } = statSync(file);
  const key = `${dev}:${ino}:${mtimeMs}`;
  const byFile = known.get(key) ?? isGoOrStatic(file);
  known.set(key, byFile);
  if (byFile) return true;
  const maps = readFileSync(`/proc/${pid}/maps`, 'utf8');
  // What LD_PRELOAD names is mapped before the C library: without that the process has only just begun.
  return /\/libc[.-]/.test(maps) && !maps.includes('libfaketime');
}

const INTERPRETER = 3;
/** The section in which a program in Go says how it was built: it begins with `Go buildinf:`. */
const GO_SECTION = '.go.buildinfo';

/** By the headers of a 64-bit ELF file; other files are taken for neither. */
export function isGoOrStatic(path: string): boolean {
  const file = openSync(path, 'r');
  const read = (at: number, bytes: number): Buffer => {
    const buffer = Buffer.alloc(bytes);
    return buffer.subarray(0, readSync(file, buffer, 0, bytes, at));
  };
  try {
    const header = read(0, 64);
    if (header.length < 64 || header.readUInt32BE(0) !== 0x7f454c46 || header[4] !== 2) return false;
    const [segmentBytes, segments, sectionBytes, sections, names] = [54, 56, 58, 60, 62].map((at) =>
      header.readUInt16LE(at),
    ) as [number, number, number, number, number];
    const programHeaders = read(Number(header.readBigUInt64LE(32)), segmentBytes * segments);
    if (
      !Array.from({ length: segments }, (_, i) => programHeaders.readUInt32LE(i * segmentBytes)).includes(INTERPRETER)
    )
      return true;
    if (names >= sections) return false;
    const section = read(Number(header.readBigUInt64LE(40)) + names * sectionBytes, sectionBytes);
    return read(Number(section.readBigUInt64LE(24)), Number(section.readBigUInt64LE(32))).includes(GO_SECTION);
  } finally {
    closeSync(file);
  }
}
