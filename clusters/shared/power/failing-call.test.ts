import fc from 'fast-check';
import { expect, it } from 'vitest';
import { PAGE } from './dirty-file.js';
import { addsPage, failureOf, RefusedRest } from './failing-call.js';

const offset = fc.oneof(
  fc.nat(5 * PAGE),
  fc.nat(5).map((pages) => pages * PAGE),
);
const extents = fc.record({ at: offset, length: offset.map((length) => length || 1) });
const rooms = fc.record({ size: offset, reserved: fc.oneof(fc.constant(0), offset) });

it.each([
  ['a long append up to the end of a page', [100, 3 * PAGE, 100], 'ENOSPC', 2 * PAGE - 100],
  ['a short append up to the end of its page', [PAGE - 20, 50, PAGE - 20], 'ENOSPC', 20],
  ['nothing of an append within a page', [100, 50, 100], 'ENOSPC', 0],
  ['nothing of a small new file', [0, 50, 0], 'ENOSPC', 0],
  ['nothing of overwritten pages', [PAGE, 2 * PAGE, 4 * PAGE], 'EIO', 0],
] as const)('a failing disk stores %s', (_, [at, length, size], error, stored) => {
  expect(failureOf({ at, length }, { size, reserved: 0 })).toEqual({ error, stored });
});

it('a failed write ends at a page, and only beyond all the space that the file has', () => {
  fc.assert(
    fc.property(extents, rooms, (extent, room) => {
      const { error, stored } = failureOf(extent, room);
      const owned = Math.max(room.size, room.reserved);
      expect(error).toBe(extent.at + extent.length <= owned ? 'EIO' : 'ENOSPC');
      expect(stored).toBeLessThan(extent.length);
      if (stored === 0) return;
      expect((extent.at + stored) % PAGE).toBe(0);
      expect(extent.at + stored).toBeGreaterThanOrEqual(owned);
    }),
    { numRuns: 1000 },
  );
});

it('an append is torn if and only if it crosses the end of a page', () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: PAGE }), fc.nat(300), (length, records) => {
      const size = records * length;
      const [extent, room] = [
        { at: size, length },
        { size, reserved: 0 },
      ];
      const isTorn = failureOf(extent, room).stored > 0;
      expect(isTorn).toBe((size % PAGE) + length > PAGE);
      if (isTorn) expect(addsPage(extent, room)).toBe(true);
    }),
    { numRuns: 1000 },
  );
});

it('the rest of a failed write is refused however it is divided, and no other write is', () => {
  fc.assert(
    fc.property(extents, rooms, fc.integer({ min: 1, max: 6 * PAGE }), (extent, room, retried) => {
      const bytes = Buffer.alloc(extent.length + retried, 'record 17\n');
      const failure = failureOf(extent, room);
      const refused = new RefusedRest({ handle: 1, at: extent.at, bytes: bytes.subarray(0, extent.length) }, failure);
      const retry = {
        handle: 1,
        at: extent.at + failure.stored,
        bytes: bytes.subarray(failure.stored).subarray(0, retried),
      };
      const others = [{ handle: 2 }, { at: retry.at + 1 }, { bytes: Buffer.from('?') }];
      expect(refused.isRetriedBy(retry)).toBe(true);
      expect(others.filter((change) => refused.isRetriedBy({ ...retry, ...change }))).toEqual([]);
    }),
  );
});
