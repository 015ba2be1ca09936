import { FaultlineError } from '../../../../src/internal.js';

/** The layout needed to patch a vDSO (vdso(7)). Positions are relative to its start. */
export interface VdsoImage {
  /** Entry points by function name. */
  readonly functions: ReadonlyMap<string, number>;
  /** The start of the trailing space that a running program does not need. */
  readonly freeFrom: number;
}

const X86_64 = 62;
const SEGMENT = { load: 1, dynamic: 2 } as const;
const ENTRY = { end: 0, strings: 5, symbols: 6 } as const;
const SYMBOL_BYTES = 24;
/** The section headers are preserved if at least this much space follows them. */
const ROOM_BYTES = 512;

/**
 * Parses an in-memory vDSO through its program headers and dynamic section, as a program looking up a function would.
 * Throws FaultlineError `unsupported` for other architectures.
 */
export function readVdso(image: Buffer): VdsoImage {
  if (image.length < 64 || image.readUInt32BE(0) !== 0x7f454c46) throw unsupported('is not an ELF file');
  if (image[4] !== 2 || image[5] !== 1 || image.readUInt16LE(18) !== X86_64)
    throw unsupported('is not that of a 64-bit program on x86-64');
  const segments = Array.from({ length: image.readUInt16LE(56) }, (_, i) => {
    const at = Number(image.readBigUInt64LE(32)) + i * image.readUInt16LE(54);
    return {
      type: image.readUInt32LE(at),
      from: Number(image.readBigUInt64LE(at + 8)),
      address: image.readBigUInt64LE(at + 16),
      bytes: Number(image.readBigUInt64LE(at + 32)),
    };
  });
  const load = segments.find(({ type }) => type === SEGMENT.load);
  const dynamic = segments.find(({ type }) => type === SEGMENT.dynamic);
  if (load === undefined || dynamic === undefined) throw unsupported('has no dynamic section');
  // Older kernels link the vDSO at the top of the address space.
  const placeOf = (address: bigint): number => Number(address - load.address) + load.from;
  const entries = new Map<number, bigint>();
  for (let at = dynamic.from; at + 16 <= dynamic.from + dynamic.bytes; at += 16) {
    const tag = Number(image.readBigInt64LE(at));
    if (tag === ENTRY.end) break;
    entries.set(tag, image.readBigUInt64LE(at + 8));
  }
  const symbols = entries.get(ENTRY.symbols);
  const strings = entries.get(ENTRY.strings);
  if (symbols === undefined || strings === undefined) throw unsupported('has no symbols');
  return {
    functions: functionsOf(image, placeOf(symbols), placeOf(strings), placeOf),
    freeFrom: freeFrom(image, load.from + load.bytes),
  };
}

/** The symbol table has no recorded length, but it ends where the string table starts. */
function functionsOf(
  image: Buffer,
  symbols: number,
  strings: number,
  placeOf: (address: bigint) => number,
): ReadonlyMap<string, number> {
  const functions = new Map<string, number>();
  for (let at = symbols; at + SYMBOL_BYTES <= strings; at += SYMBOL_BYTES) {
    const name = strings + image.readUInt32LE(at);
    const isFunction = ((image[at + 4] ?? 0) & 15) === 2;
    if (isFunction)
      functions.set(image.toString('latin1', name, image.indexOf(0, name)), placeOf(image.readBigUInt64LE(at + 8)));
  }
  return functions;
}

/** Section names and headers follow the loaded segment. Only debuggers read them, but they are kept if space allows. */
function freeFrom(image: Buffer, loadedTo: number): number {
  const headersTo = Number(image.readBigUInt64LE(40)) + image.readUInt16LE(58) * image.readUInt16LE(60);
  return headersTo > loadedTo && headersTo + ROOM_BYTES <= image.length ? headersTo : loadedTo;
}

function unsupported(why: string): FaultlineError {
  return new FaultlineError('unsupported', `the vDSO ${why}`);
}
