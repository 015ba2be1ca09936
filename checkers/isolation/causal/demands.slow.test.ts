import { describe, expect, it } from 'vitest';
import { Random } from '../../../src/internal.js';
import { BOTH_TIERS, cases } from '../../../tests/support/long-runs.js';
import { chainsOf } from '../chains.js';
import { Graph } from '../graph.js';
import { LevelGraph } from '../level-graph.js';
import { ISOLATION_LEVELS, needsTime } from '../levels.js';
import { searchOrders } from '../orders.js';
import { observe } from '../reads.js';
import { rulesFor } from '../rules.js';
import { indexSteps, type Steps } from '../steps.js';
import { Tally } from '../tally.js';
import { blindSample } from '../testing/blind-writes.js';
import { checked, transactionsIn } from '../testing/checked.js';
import { smallHistories } from '../testing/small-histories.js';
import { invocationOf, type Event, type Sample, type Step } from '../testing/steps.js';
import { STORE_MODES, storeHistory } from '../testing/store.js';
import { causalDemands } from './demands.js';

const SEED = process.env['PROPERTY_SEED'] ?? 1;
const UNTIMED_LEVELS = ISOLATION_LEVELS.filter((level) => !needsTime(level));
const never = (): boolean => false;

/** The graph of causal consistency, or undefined if the history breaks that level in any order of writes. */
function causalGraph(sample: Sample): LevelGraph | undefined {
  const steps = indexSteps(transactionsIn(sample)) as Steps;
  const tally = new Tally(steps, 'causal');
  const history = observe(steps, tally);
  const level = new LevelGraph(history, chainsOf(history, history.next), rulesFor(history).causal, new Graph());
  return tally.ruledOut.size > 0 || level.closing.length > 0 ? undefined : level;
}

/** The verdict of the demands alone, if they are used. */
function byDemands(sample: Sample): boolean | undefined {
  const level = causalGraph(sample);
  return level && causalDemands(level, never)?.rank();
}

function expectBothVerdicts(verdicts: readonly (boolean | undefined)[], atLeast: number): void {
  expect(verdicts.filter((verdict) => verdict === true).length).toBeGreaterThan(atLeast);
  expect(verdicts.filter((verdict) => verdict === false).length).toBeGreaterThan(atLeast);
}

describe('the demands of causal consistency', { ...BOTH_TIERS, timeout: 600_000 }, () => {
  it('give small histories without times the verdicts of brute force, with true violations', () => {
    const verdicts = [...smallHistories(`demands ${SEED}`, cases(12_000))].map((judged) => {
      const sample = { ...judged, hasTime: false };
      checked(sample, 'causal', Object.fromEntries(UNTIMED_LEVELS.map((level) => [level, judged.verdicts[level]])));
      const verdict = byDemands(sample);
      if (verdict !== undefined) expect(verdict).toBe(judged.verdicts.causal);
      return verdict;
    });
    expectBothVerdicts(verdicts, 100);
  });

  it('agree with the search on stale reads among blind writes', () => {
    const random = Random.fromSeed(SEED);
    const verdicts = Array.from({ length: cases(800) }, (_, seed) => {
      const size = { transactions: 60, sessions: 1 + random.int(12), keys: 2 + random.int(20), steps: 3 };
      return comparedWithSearch(blindSample({ ...size, seed, stale: 0.04 }));
    });
    expectBothVerdicts(verdicts, 20);
  });

  it('agree with the search on stores with failures and unknown outcomes', () => {
    const random = Random.fromSeed(SEED);
    const verdicts = Array.from({ length: cases(800) }, (_, seed) => {
      const size = { transactions: 60, clients: 5, keys: 5, failed: 0.05, unknown: 0.1 };
      const hasLists = random.int(3) === 0;
      const events = storeHistory({ ...size, mode: random.pick(STORE_MODES), seed, hasLists, blindWrites: true });
      return comparedWithSearch({ events, hasLists, hasTime: false });
    });
    expectBothVerdicts(verdicts, 20);
  });

  it.each([
    ['prove', 0],
    ['refute', 0.002],
  ])('%s a long history with little work', (_, stale) => {
    const sample = blindSample({ seed: 1, transactions: 10_000, sessions: 20, keys: 300, steps: 4, stale });
    const level = causalGraph(sample)!;
    const cycles = searchOrders(level, 1000, () => level.graph.work > 10 * level.history.steps);
    expect(cycles?.length === 0).toBe(stale === 0);
    expect(level.graph.work).toBeLessThan(10 * level.history.steps);
  });

  it.each([
    ['info', true],
    ['ok', false],
  ] as const)('pass a write on to the rest of its session only if it was acknowledged (%s)', (outcome, verdict) => {
    const events = [
      ...transaction(0, outcome, ['w', 'x', 1]),
      ...transaction(0, 'ok', ['w', 'y', 1]),
      ...transaction(1, 'ok', ['r', 'y', 1], ['r', 'x', null]),
      ...transaction(2, 'ok', ['r', 'x', 1]),
    ];
    expect(byDemands({ events, hasLists: false, hasTime: false })).toBe(verdict);
  });

  it('leave a history with very many sessions to the search', () => {
    const sample = blindSample({ seed: 1, transactions: 1500, sessions: 1000, keys: 300, steps: 2 });
    expect(byDemands(sample)).toBeUndefined();
    expect(searchOrders(causalGraph(sample)!, 1, never)).toEqual([]);
  });
});

/** Causal consistency ignores real time, but only a history without it is judged by the demands. */
function comparedWithSearch(sample: Sample): boolean | undefined {
  const timed = causalGraph({ ...sample, hasTime: true });
  const causal = timed !== undefined && searchOrders(timed, 1, never)?.length === 0;
  checked(sample, 'causal', { causal });
  const verdict = byDemands(sample);
  if (verdict !== undefined) expect(verdict).toBe(causal);
  return verdict;
}

function transaction(process: number, type: Event['type'], ...value: Step[]): readonly Event[] {
  return [
    { process, type: 'invoke', value: invocationOf(value) },
    { process, type, value },
  ];
}
