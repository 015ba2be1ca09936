import { expect, it } from 'vitest';
import type { FilePoint } from '../../../../src/history/crash-points.js';
import { PointTable } from './point-table.js';

const LOCK = { side: 'before', step: 'create', path: 'lock' } as const;
const SNAPSHOT = { phase: 'catching-up', side: 'after', step: 'rename', path: 'snap-#' } as const;
const LOCK_IN_CATCH_UP = { phase: 'catching-up', ...LOCK } as const;

function afterStart() {
  const ofStarts = new Map<string, FilePoint>();
  new PointTable(['follower'], ofStarts).learn([{ phase: 'starting', ...LOCK }]);
  return ofStarts;
}

it('does not repeat the points of an ordinary start while a node catches up', () => {
  const table = new PointTable(['follower'], afterStart());
  expect(table.trapFor('catching-up').except).toMatchObject([LOCK]);
  expect(table.trapFor('starting').except).toEqual([]);
  expect(table.learn([LOCK_IN_CATCH_UP, SNAPSHOT])).toEqual([SNAPSHOT]);
});

it('still crashes there in a replay', () => {
  const table = new PointTable(['follower'], afterStart(), [LOCK_IN_CATCH_UP]);
  expect(table.trapFor('catching-up')).toMatchObject({ only: [LOCK_IN_CATCH_UP], except: [] });
});

it('alternates shutdowns and kills after errors, swaps them in the next pass, and repeats them in a replay', () => {
  const point = { phase: 'serving', ...LOCK } as const;
  const table = new PointTable(['leader'], new Map());
  expect(table.stopAfter(point)).toBe('shutdown');
  table.noteCrash(SNAPSHOT);
  expect(table.stopAfter(point)).toBe('kill');
  expect(new PointTable(['leader'], new Map(), undefined, 1).stopAfter(point)).toBe('kill');
  expect(new PointTable(['leader'], new Map(), [{ ...point, stopsBy: 'kill' }]).stopAfter(point)).toBe('kill');
});
