// @module-tag own-process
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { CheckerRef, History } from '../src/internal.js';
import { checkerOf, judge, standardCheckers } from './index.js';
import { CallCounter, withoutArrays } from './testing/effort.js';
import { faultyRun, type RunWorkload } from './testing/faulty-run.js';
import { NODES } from './testing/run-events.js';
import { contextOf } from './testing/tiered-runs.js';

const SHORT = 50;
const TIMES = 4;
/** Searches and sorts add a logarithm. */
const MOST_GROWTH = 4.1;

const REGISTER = [{ checker: 'linearizable', options: { model: 'cas-register' } }];
const SET = [{ checker: 'lost' }, { checker: 'linearizable', options: { model: 'set' } }];
const LISTS = [{ checker: 'lost' }, { checker: 'isolation', options: { model: 'list-append' } }];

const CASES: readonly (readonly [string, RunWorkload, readonly CheckerRef[], readonly string[]])[] = [
  ['registers', 'register', REGISTER, NODES],
  ['registers on a single node', 'register', REGISTER, ['n1']],
  ['sets', 'set', SET, NODES],
  ['sets that may lag', 'set', [{ checker: 'eventual' }], NODES],
  ['queues', 'queue', [{ checker: 'queue' }], NODES],
  ['transactions', 'list-append', LISTS, NODES],
];

const counter = new CallCounter(/\/(checkers|src\/history)\//);

beforeAll(() => counter.start());
afterAll(() => counter.stop());

async function effortOf(recorded: History, refs: readonly CheckerRef[], nodes: number) {
  const history = withoutArrays(recorded);
  const timing = { failover: nodes > 1, namesLeader: true, quietMs: 10_000, adaptsBound: true };
  const context = { ...contextOf(recorded, nodes), timing };
  const checkers = [...refs.map(checkerOf), ...standardCheckers];
  const { result, calls } = await counter.count(() => judge(checkers, history, context));
  const verdicts = result.outcomes.map((outcome) =>
    outcome.status === 'crash' ? outcome.error : outcome.result.valid,
  );
  return { verdicts, calls };
}

for (const loses of [false, true]) {
  const run = loses ? 'a run that keeps losing writes' : 'a valid run';

  it.each(CASES)(`judges ${run} of %s in steps that grow like its length`, async (_, workload, refs, nodes) => {
    const short = await effortOf(faultyRun(workload, { rounds: SHORT, nodes, loses }), refs, nodes.length);
    const long = await effortOf(faultyRun(workload, { rounds: TIMES * SHORT, nodes, loses }), refs, nodes.length);
    expect(long.verdicts).toEqual([...refs.map(() => !loses), true, true, true]);
    expect(short.calls).toBeGreaterThan(SHORT);
    expect(long.calls / short.calls).toBeLessThan(MOST_GROWTH);
  });
}
