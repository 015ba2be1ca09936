import { describe, expect, it } from 'vitest';
import { checkerOf } from '../../runner/registry/built-ins.js';
import {
  gen,
  History,
  isQueryStep,
  RANGE_STATEMENTS,
  rangeStepsOf,
  type CheckResult,
  type Key,
  type Op,
  type Run,
} from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { isOpening } from './group.js';
import { predicatesWorkload as workload } from './index.js';
import { answers, applied, type Table } from './testing/store.js';

const THREADS = 6;
const RUN = testRun({ concurrency: THREADS, cluster: { nodes: [{}] } });
const CONTEXT = { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 29, nodes: [], nemeses: [], livenessBoundMs: 1000 };

/** Runs the load and the final phase on a serial store that loses some answers, and `refuses` some calls. */
function history(statements: Run['statements'], refuses?: (nth: number) => boolean): readonly Op[] {
  const run = { ...RUN, ...(statements && { statements }) };
  const tables = new Map<Key | undefined, Table>();
  let calls = 0;
  const model = (call: gen.SimulatedCall): gen.SimulatedOutcome => {
    const steps = rangeStepsOf(call) ?? [];
    if (refuses?.(calls++) === true) return { type: 'fail', error: { code: 'down' }, latencyMs: 1 };
    const table = tables.get(call.key) ?? new Map();
    const value = answers(steps, () => table);
    const isLost = call.draw(0) < 0.03;
    const isApplied = !isLost || call.draw(1) < 0.5;
    if (isApplied) tables.set(call.key, applied(table, value));
    return isLost ? { type: 'info', latencyMs: 20 } : { type: 'ok', value, latencyMs: 1 + 5 * call.draw(2) };
  };
  const keys = Array.from({ length: 80 }, (_, i) => `k${i}`);
  const phases = gen.phases(
    gen.clients(gen.limit(900, gen.stagger(1, workload.generator(run)))),
    gen.clients(workload.final(run, keys)),
  );
  return gen.simulate(phases, { threads: THREADS, seed: 1, model, maxOperations: 5000 }).ops;
}

function results(ops: readonly Op[]): Promise<readonly CheckResult[]> {
  return Promise.all(workload.checkers.map((ref) => checkerOf(ref).check(History.from(ops), CONTEXT)));
}

const invocations = (ops: readonly Op[]): readonly Op[] => ops.filter(({ type }) => type === 'invoke');
const queriesIn = (ops: readonly Op[]) => invocations(ops).flatMap((op) => rangeStepsOf(op)?.filter(isQueryStep) ?? []);

describe('the workload predicates', () => {
  it.each([[undefined], [RANGE_STATEMENTS], [['delete-where']]])(
    'is valid on a serial store with %j',
    async (statements) => {
      const ops = history(statements);
      expect((await results(ops)).map(({ valid }) => valid)).toEqual([true, true]);
      expect(new Set(queriesIn(ops).map(([f]) => f))).toEqual(new Set(['select', ...(statements ?? [])]));
      expect(new Set(queriesIn(ops).map(([, [, , path]]) => path))).toEqual(
        new Set(['index', 'key', 'scan', undefined]),
      );
    },
  );

  it('changes the rows of a group only after its opening has committed', () => {
    const open = new Set<Key | undefined>();
    for (const op of history(undefined, (nth) => nth % 5 === 0)) {
      const steps = rangeStepsOf(op) ?? [];
      if (op.type === 'ok' && isOpening(steps)) open.add(op.key);
      if (steps.some(([f]) => f === 'update' || f === 'delete')) expect(open).toContain(op.key);
    }
    expect(open.size).toBeGreaterThan(30);
  });

  it('uses up no keys during an outage, and goes on after it', () => {
    const load = invocations(history(undefined, (nth) => nth >= 100 && nth < 700)).slice(0, 900);
    const keysUntil = (end: number): number => new Set(load.slice(0, end).map(({ key }) => key)).size;
    expect(keysUntil(700) - keysUntil(100)).toBeLessThan(5);
    expect(keysUntil(900) - keysUntil(700)).toBeGreaterThan(5);
  });
});
