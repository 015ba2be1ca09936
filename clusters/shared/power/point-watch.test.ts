import { expect, it } from 'vitest';
import { kindOfFile, type Trap } from '../../../src/internal.js';
import { MOST_KINDS_IN_FOLDER, PointWatch, type AskedChange } from './point-watch.js';

const WRITE: AskedChange = { step: 'write', path: 'log/17.wal', hasData: true };
const BEFORE = { side: 'before', step: 'write', path: 'log/#.wal' } as const;
const AFTER = { ...BEFORE, side: 'after' } as const;

function watchWith(trap: Partial<Trap>): PointWatch {
  const watch = new PointWatch();
  watch.set({ except: [], hasSyncs: false, takesEmpty: false, ...trap });
  return watch;
}

it.each([
  ['wal/0000000000000002-00000000000013a8.wal', 'wal/#-#.wal'],
  ['MANIFEST-000004', 'MANIFEST-#'],
  ['segment12.dat', 'segment#.dat'],
  ['tmp/0f8fad5b-d9cb-469f-abcd-70867728950e/part', 'tmp/#/part'],
  ['state.x7Qp2z', 'state.#'],
  ['state.xkQpRz', 'state.#'],
  ['tables/.tmpqrcaxz', 'tables/.#'],
  ['templates/WiredTiger.turtle', 'templates/WiredTiger.turtle'],
  ['data/db', 'data/db'],
])('takes %s for a file of the kind %s', (path, kind) => {
  expect(kindOfFile(path)).toBe(kind);
});

it('stops a program on each side of an operation, and then lets it pass', () => {
  const sides = [[], [BEFORE], [BEFORE, AFTER]].map((except) => watchWith({ except }).meet(WRITE)?.side);
  expect(sides).toEqual(['before', 'after', undefined]);
});

it('waits for a pinned point, and reports the others', () => {
  const watch = watchWith({ only: [AFTER] });
  expect(watch.meet({ ...WRITE, path: 'index' })).toBeUndefined();
  expect(watch.meet(WRITE)).toEqual(AFTER);
  expect(watch.state).toMatchObject({ held: AFTER, seen: { length: 4 } });
});

it('leaves a kind of file for later until it has been seen with data', () => {
  const create: AskedChange = { step: 'create', path: 'log/18.wal', hasData: false };
  const watch = watchWith({ except: [BEFORE, AFTER] });
  expect([create, WRITE, create].map((change) => watch.meet(change)?.side)).toEqual([undefined, undefined, 'before']);
  expect(watchWith({ takesEmpty: true }).meet(create)?.side).toBe('before');
});

it('ignores process IDs, and syncs unless the power is cut', () => {
  const sync: AskedChange = { ...WRITE, step: 'sync' };
  expect(watchWith({}).meet({ ...WRITE, path: 'server.pid' })).toBeUndefined();
  expect(watchWith({}).meet(sync)).toBeUndefined();
  expect(watchWith({ hasSyncs: true }).meet(sync)?.side).toBe('before');
});

it('tells a sync that follows an extension from a routine one, and owes it a cut that loses only the size', () => {
  const routine = [BEFORE, AFTER].map((point) => ({ ...point, step: 'sync' }) as const);
  const watch = watchWith({ hasSyncs: true, except: routine });
  expect(watch.meet({ ...WRITE, step: 'sync' })).toBeUndefined();
  const held = watch.meet({ ...WRITE, step: 'sync', follows: 'extend', mayOvertake: true });
  expect(held).toEqual({ ...routine[0], follows: 'extend', overtakes: true });
  expect(watch.state.seen).toHaveLength(5);
});

it('has a bounded table for a program that makes up names without digits', () => {
  const watch = watchWith({ only: [] });
  for (let length = 1; length < 200; length++) watch.meet({ ...WRITE, path: `objects/${'x'.repeat(length)}` });
  expect(watch.state.seen).toHaveLength(2 * (MOST_KINDS_IN_FOLDER + 1));
});

it('reports every operation, but stops only at the steps of its trap', () => {
  const watch = watchWith({ steps: ['remove'] });
  expect(watch.meet(WRITE)).toBeUndefined();
  expect(watch.meet({ ...WRITE, step: 'remove' })?.step).toBe('remove');
  expect(watch.state.seen).toHaveLength(4);
});

it('has one error for each operation', () => {
  const remove: AskedChange = { ...WRITE, step: 'remove' };
  expect(watchWith({ fails: true }).meet(WRITE)).toEqual({ ...BEFORE, error: 'ENOSPC' });
  expect(watchWith({ fails: true, except: [BEFORE] }).meet(WRITE)).toBeUndefined();
  expect(watchWith({ fails: true }).meet(remove)?.error).toBe('EIO');
});

it('waits for a write that adds a page, although a shorter one has had its error', () => {
  const watch = watchWith({ fails: true, except: [BEFORE] });
  const meetings = [false, true].map((addsPage) => watch.meet({ ...WRITE, bytes: 100, addsPage }));
  expect(meetings).toEqual([undefined, { ...BEFORE, addsPage: true, error: 'ENOSPC' }]);
});

it('owes errors to the first two long writes, apart from that of a short one', () => {
  const long = { ...BEFORE, isLong: true } as const;
  const meetings = (except: Trap['except']) => {
    const watch = watchWith({ fails: true, except });
    return [100, 20_000, 20_000].map((bytes) => watch.meet({ ...WRITE, bytes }));
  };
  expect(meetings([BEFORE])[1]).toMatchObject(long);
  expect(meetings([BEFORE, long])).toMatchObject([undefined, undefined, { ...long, occurrence: 2 }]);
  expect(meetings([BEFORE, long, { ...long, occurrence: 2 }])).toEqual([undefined, undefined, undefined]);
});
