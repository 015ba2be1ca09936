import { expect, it } from 'vitest';
import type { Op } from '../../../src/history/op.js';
import { crashedText, pointGaps } from '../../report/crash-points.js';
import type { Plan } from '../../store/schema.js';
import { crashPointsIn } from './crash-points.js';

const POINT = { phase: 'serving', side: 'before', step: 'write', path: 'log' };
const note = (f: string, value: unknown): Op => ({ index: 0, time: 0, process: 'runner', type: 'info', f, value });
const installment = (planned: number, isLast?: true): Op[] => [
  note('round', { planned }),
  note('round-end', { points: { at: 'leader', discovered: [POINT], crashed: [POINT], isLast } }),
];
const resultsOf = (...rounds: Op[][]) => ({ crashPoints: crashPointsIn({} as Plan, rounds.flat()) ?? { table: [] } });

it('claims all points once a table was finished, even if it has started over', () => {
  const results = resultsOf(installment(3), installment(3, true), installment(3));
  expect([crashedText(results), pointGaps(results)]).toEqual(['crashed at 1 of 1 point', []]);
});

it('says that points may remain while any table is unfinished', () => {
  const results = resultsOf(installment(3), installment(4, true));
  expect(crashedText(results)).toBe('crashed at 1 of the first 1 point');
  expect(pointGaps(results)).toMatchObject([{ what: 'further crash points' }]);
});

it('says the same if the run did not get to the table of another tier', () => {
  const round = { sequence: 'crash-points', steps: [], owed: 'once' };
  const plan = { rounds: [round, round] } as unknown as Plan;
  expect(crashPointsIn(plan, installment(0, true))?.isUnfinished).toBe(true);
});
