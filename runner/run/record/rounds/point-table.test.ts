import { expect, it } from 'vitest';
import type { FilePoint } from '../../../../src/history/crash-points.js';
import { CRASH_STAGES, PointTable } from './point-table.js';

const LOCK = { side: 'before', step: 'create', path: 'lock' } as const;
const SNAPSHOT = { phase: 'catching-up', side: 'after', step: 'rename', path: 'snap-#' } as const;
const LOCK_IN_CATCH_UP = { phase: 'catching-up', ...LOCK } as const;

function leaderTable(setting: Partial<ConstructorParameters<typeof PointTable>[0]>) {
  return new PointTable({ roles: ['leader'], ofStarts: new Map(), ...setting });
}

function afterStart() {
  const ofStarts = new Map<string, FilePoint>();
  new PointTable({ roles: ['follower'], ofStarts }).learn([{ phase: 'starting', ...LOCK }]);
  return ofStarts;
}

it('does not repeat the points of an ordinary start while a node catches up', () => {
  const table = new PointTable({ roles: ['follower'], ofStarts: afterStart() });
  expect(table.trapFor('catching-up').except).toMatchObject([LOCK]);
  expect(table.trapFor('starting').except).toEqual([]);
  expect(table.learn([LOCK_IN_CATCH_UP, SNAPSHOT])).toEqual([SNAPSHOT]);
});

it('still crashes there in a replay', () => {
  const table = new PointTable({ roles: ['follower'], ofStarts: afterStart(), pinned: [LOCK_IN_CATCH_UP] });
  expect(table.trapFor('catching-up')).toMatchObject({ only: [LOCK_IN_CATCH_UP], except: [] });
});

it('alternates shutdowns and kills after errors, swaps them in the next pass, and repeats them in a replay', () => {
  const point = { phase: 'serving', ...LOCK } as const;
  const table = leaderTable({});
  expect(table.stopAfter(point)).toBe('shutdown');
  table.noteCrash(SNAPSHOT);
  expect(table.stopAfter(point)).toBe('kill');
  expect(leaderTable({ pass: 1 }).stopAfter(point)).toBe('kill');
  expect(leaderTable({ pinned: [{ ...point, stopsBy: 'kill' }] }).stopAfter(point)).toBe('kill');
});

it('begins with the operations that discard data, and ends with the files that have none', () => {
  const table = leaderTable({ stages: CRASH_STAGES });
  const traps = [1, 2, 3].map(() => {
    const { steps, takesEmpty } = table.trapFor('serving');
    table.finishStage();
    return [steps, takesEmpty];
  });
  expect(traps).toEqual([
    [['rename', 'remove', 'truncate'], false],
    [undefined, false],
    [undefined, true],
  ]);
  expect(leaderTable({ stages: CRASH_STAGES, pinned: [SNAPSHOT] }).takesAll).toBe(true);
});
