import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  CHOICE_AT,
  CODE_BYTES,
  codeFor,
  ENTRIES,
  jump,
  JUMP_BYTES,
  OFFSETS_AT,
  packOffset,
  unpackOffset,
} from './code.js';

/** Up to a month in either direction, nanoseconds are still exact. */
const MAX_MS = 30 * 86_400_000;

describe('an offset in memory', () => {
  it('survives a round trip', () => {
    fc.assert(
      fc.property(fc.integer({ min: -MAX_MS, max: MAX_MS }), (ms) => {
        expect(unpackOffset(packOffset(ms))).toBe(ms);
      }),
    );
    expect([0.25, -0.25, -1000.5].map((ms) => unpackOffset(packOffset(ms)))).toEqual([0.25, -0.25, -1000.5]);
  });

  it('keeps nanoseconds in [0, 1e9), because the code carries only once', () => {
    fc.assert(
      fc.property(fc.double({ min: -1e9, max: 1e9, noNaN: true }), (ms) => {
        expect(BigInt.asUintN(30, packOffset(ms).readBigInt64LE())).toBeLessThan(1_000_000_000n);
      }),
    );
    expect(packOffset(-0.000_001).readBigInt64LE()).toBe((-1n << 30n) | 999_999_999n);
  });
});

describe('the code', () => {
  const CODE = codeFor(0x7ffe_1234_5ff8);

  it('writes its receipt only if the process has a place for it', () => {
    expect(CODE.toString('hex', 0x26, 0x33)).toBe('48baf85f3412fe7f000048890a');
    expect(codeFor(undefined).toString('hex', 0x26, 0x33)).toBe('90'.repeat(13));
  });

  it('is followed by its data, where the instructions expect it', () => {
    expect(CODE).toHaveLength(CODE_BYTES);
    expect(CODE.subarray(OFFSETS_AT).every((byte) => byte === 0)).toBe(true);
    expect([OFFSETS_AT % 8, CHOICE_AT]).toEqual([0, OFFSETS_AT + 16]);
    // `lea rdx` at 14 and `movzx ecx` at 1b are relative to the next instruction.
    expect([0x1b + CODE.readInt32LE(0x17), 0x22 + CODE.readInt32LE(0x1e)]).toEqual([OFFSETS_AT, CHOICE_AT]);
  });

  it("has three functions, each starting after the previous one's return", () => {
    const starts = [...ENTRIES.values()];
    const RETURN = 0xc3;
    for (const [i, start] of starts.entries()) {
      const end = starts[i + 1] ?? OFFSETS_AT;
      const last = CODE.subarray(start, end).findLastIndex((byte) => byte !== 0);
      expect([start % 16, CODE[start + last]]).toEqual([0, RETURN]);
    }
  });

  it('is reached by jumps relative to the next instruction', () => {
    expect(jump(0x1000, 0x1000 + JUMP_BYTES).toString('hex')).toBe('e900000000');
    expect(jump(0x7ffe_0000_2000, 0x7ffe_0000_1000).readInt32LE(1)).toBe(-0x1000 - JUMP_BYTES);
  });
});
