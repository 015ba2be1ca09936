import { readFileSync, openSync, readSync, closeSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { CODE_BYTES, ENTRIES } from './code.js';
import { readVdso } from './image.js';

const BYTES = 8192;
const [SYMBOLS_AT, NAMES_AT, DYNAMIC_AT] = [0x200, 0x300, 0x400];

/**
 * A vDSO with two functions and a variable, linked at `base`. Its loaded segment ends at `loadedTo` and its section
 * headers at `sectionsTo`.
 */
function vdso({ base = 0n, loadedTo = 0x1552, sectionsTo = 0x1a50, machine = 62 }): Buffer {
  const image = Buffer.alloc(BYTES);
  image.write('\x7fELF\x02\x01', 'latin1');
  image.writeUInt16LE(machine, 18);
  image.writeBigUInt64LE(64n, 32);
  image.writeBigUInt64LE(BigInt(sectionsTo - 64), 40);
  for (const [at, value] of [
    [54, 56],
    [56, 2],
    [58, 64],
    [60, 1],
  ] as const)
    image.writeUInt16LE(value, at);
  const segment = (at: number, type: number, from: number, bytes: number): void => {
    image.writeUInt32LE(type, at);
    for (const [i, value] of [BigInt(from), base + BigInt(from), 0n, BigInt(bytes)].entries())
      image.writeBigUInt64LE(value, at + 8 + 8 * i);
  };
  segment(64, 1, 0, loadedTo);
  segment(120, 2, DYNAMIC_AT, 64);
  for (const [i, [tag, value]] of (
    [
      [5, NAMES_AT],
      [6, SYMBOLS_AT],
      [0, 0],
    ] as const
  ).entries()) {
    image.writeBigInt64LE(BigInt(tag), DYNAMIC_AT + 16 * i);
    image.writeBigUInt64LE(tag === 0 ? 0n : base + BigInt(value), DYNAMIC_AT + 16 * i + 8);
  }
  let name = 1;
  for (const [i, [text, type, value]] of (
    [
      ['__vdso_time', 2, 0xb00],
      ['__vdso_clock_gettime', 0x12, 0xb30],
      ['LINUX_2.6', 0x11, 0],
    ] as const
  ).entries()) {
    // The first symbol is the null symbol.
    const at = SYMBOLS_AT + 24 * (i + 1);
    image.writeUInt32LE(name, at);
    image.writeUInt8(type, at + 4);
    image.writeBigUInt64LE(base + BigInt(value), at + 8);
    name += image.write(`${text}\0`, NAMES_AT + name, 'latin1');
  }
  return image;
}

describe('readVdso', () => {
  it.each([0n, 0xffff_ffff_ff70_0000n])('finds the functions of a vDSO linked at %d', (base) => {
    expect([...readVdso(vdso({ base })).functions]).toEqual([
      ['__vdso_time', 0xb00],
      ['__vdso_clock_gettime', 0xb30],
    ]);
  });

  it('preserves the section headers if there is room after them', () => {
    expect(readVdso(vdso({})).freeFrom).toBe(0x1a50);
    expect(readVdso(vdso({ sectionsTo: BYTES - 100 })).freeFrom).toBe(0x1552);
  });

  it('rejects other architectures', () => {
    expect(() => readVdso(vdso({ machine: 183 }))).toThrow(expect.objectContaining({ code: 'unsupported' }));
    expect(() => readVdso(Buffer.alloc(BYTES))).toThrow(expect.objectContaining({ code: 'unsupported' }));
  });

  it.skipIf(process.platform !== 'linux' || process.arch !== 'x64')(
    "finds the functions and free space in this kernel's vDSO",
    () => {
      const [, from = '', to = ''] =
        /^([0-9a-f]+)-([0-9a-f]+) .*\[vdso\]$/m.exec(readFileSync('/proc/self/maps', 'utf8')) ?? [];
      const [start, end] = [Number.parseInt(from, 16), Number.parseInt(to, 16)];
      const image = Buffer.alloc(end - start);
      const memory = openSync('/proc/self/mem', 'r');
      readSync(memory, image, 0, image.length, start);
      closeSync(memory);
      const { functions, freeFrom } = readVdso(image);
      expect([...functions.keys()]).toEqual(expect.arrayContaining([...ENTRIES.keys()]));
      expect(freeFrom + 15 + CODE_BYTES).toBeLessThan(image.length);
    },
  );
});
