import { readFileSync } from 'node:fs';

const PAGE_BYTES = 4096;
/** The entry of the auxiliary vector that points to the name of the executable (getauxval(3)). */
const AT_EXECFN = 31n;

/**
 * The address of the eight bytes in which a replaced clock stores the offset that it last handed out. The vDSO itself
 * is read-only for its process. But Linux ends the first stack with the name of the executable and a word that nothing
 * uses. Returns undefined if the stack does not look like that. Throws a file system error if the process is gone.
 */
export function receiptOf(pid: number, memory: (at: number, bytes: number) => Buffer): number | undefined {
  const vector = readFileSync(`/proc/${pid}/auxv`);
  for (let at = 0; at + 16 <= vector.length; at += 16) {
    if (vector.readBigUInt64LE(at) !== AT_EXECFN) continue;
    const name = Number(vector.readBigUInt64LE(at + 8));
    const bytes = PAGE_BYTES - (name % PAGE_BYTES) - 8;
    return bytes > 0 && memory(name, bytes).indexOf(0) === bytes - 1 ? name + bytes : undefined;
  }
  return undefined;
}
