// The load and the final phase of the workload `log` with transactions, on a broker in memory.
import { describe, expect, it } from 'vitest';
import { judge } from '../../checkers/combine.js';
import { promisesOf } from '../../checkers/model-table.js';
import { checkerOf } from '../../runner/registry/built-ins.js';
import { standing } from '../../runner/run/judge/interim.js';
import { JOIN, type Membership } from '../../src/history/log/transactions.js';
import { gen, History, type CheckContext, type Op, type Outcome } from '../../src/internal.js';
import { partialIn, transactionOutcome, withPartialResults } from '../../src/plugin/log-transactions.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { transactionalLog, type Bug, type Db } from '../../targets/client-file/testing/transactional-log.js';
import { logWorkload } from '../../workloads/log/index.js';

type Setting = NonNullable<Parameters<typeof transactionalLog>[0]> & { readonly concurrency?: number };

const BOUND_MS = 15_000;
const NODES = [{ name: 'n1' }, { name: 'n2' }, { name: 'n3' }];
const CHECKERS = promisesOf(logWorkload)['exactly-once+fifo']?.checkers.map(checkerOf) ?? [];

function modelOf(setting: Setting): (call: gen.SimulatedCall) => gen.SimulatedOutcome {
  const log = transactionalLog(setting);
  const connections = new Map<unknown, Db>();
  const perform = (db: Db, call: gen.SimulatedCall): Outcome => {
    const { f, key, value } = call;
    if (f === 'send' || f === 'poll') return { type: 'ok', value: log[f](db, String(key), value as number) };
    if (f === JOIN) {
      log.join(db, (value as Membership).keys, (value as Membership).group);
      return { type: 'ok', value };
    }
    try {
      return transactionOutcome(f, call, log.txn(db, value as never));
    } catch (error) {
      log.close(db);
      return withPartialResults(f, call, { type: 'info', error: { code: 'lost' } }, partialIn(error));
    }
  };
  return (call) => {
    const db = connections.get(call.process) ?? log.connect({ port: 1 });
    connections.set(call.process, db);
    return { ...perform(db, call), latencyMs: 1 + 3 * call.draw(0) };
  };
}

function historyOf(setting: Setting, seed: number, operations = ['send', 'poll', JOIN, 'txn']): readonly Op[] {
  const { concurrency = 6 } = setting;
  const nodes = NODES.slice(0, concurrency);
  const run = testRun({ concurrency, cluster: { nodes }, system: { client: { operations } } });
  const load = gen.limit(600, logWorkload.generator(run));
  const phases = gen.phases(load, gen.timeLimit(BOUND_MS, logWorkload.final(run, [])));
  return gen.simulate(gen.clients(phases), { threads: concurrency, seed, model: modelOf(setting) }).ops;
}

async function verdictOf(ops: readonly Op[]) {
  const history = History.from(ops);
  const { valid, outcomes } = await judge(CHECKERS, history, { nodes: [] } as unknown as CheckContext);
  const results = outcomes.flatMap((outcome) => (outcome.status === 'judged' ? [outcome.result] : []));
  const anomalies = results.flatMap((result) => result.anomalies);
  const early = results.flatMap((result, n) => standing(CHECKERS[n]!, result, history));
  return { valid, anomalies, early, kinds: [...new Set(anomalies.map(({ kind }) => kind))] };
}

describe('the workload log with transactions', () => {
  it.each<Setting>([
    {},
    { breaksEvery: 7 },
    { breaksEvery: 7, hidesPartialResults: true },
    { breaksEvery: 3, concurrency: 1 },
    { breaksEvery: 11, concurrency: 10 },
  ])('finds a correct broker valid, also during the load: %o', async (setting) => {
    for (let seed = 1; seed <= 10; seed++) {
      const ops = historyOf(setting, seed);
      expect(await verdictOf(ops), `seed ${seed}`).toMatchObject({ valid: true, kinds: [] });
      for (let end = 100; end < 1200; end += 157)
        expect((await verdictOf(ops.slice(0, end))).early, `seed ${seed}, ${end} events`).toEqual([]);
    }
  });

  it.each<[Bug, string, number?]>([
    ['goes-on', 'poll-skip'],
    ['commits-aborted', 'unexpected-element'],
    ['aborts-committed', 'lost-acknowledged'],
    ['tears', 'torn-transaction', 3],
    ['forgets-offsets', 'processed-twice'],
    ['overshoots', 'group-skip'],
  ])('finds the bug %s as %s', async (flaw, kind, breaksEvery = Infinity) => {
    const { valid, kinds } = await verdictOf(historyOf({ flaw, breaksEvery }, 1));
    expect(valid).toBe(false);
    expect(kinds).toContain(kind);
  });

  it('says during the load that a member has gone on after an abort', async () => {
    const { early } = await verdictOf(historyOf({ flaw: 'goes-on' }, 1).slice(0, 600));
    expect(early[0]?.message).toMatch(/was aborted.* did not return it again.* No committed transaction of the/);
  });

  it('does not let calls without an answer excuse a member that has kept its partition', async () => {
    const ops = historyOf({ flaw: 'goes-on', breaksEvery: 4, hidesPartialResults: true }, 1);
    expect((await verdictOf(ops)).kinds).toContain('poll-skip');
  });

  it('does not blame an abort for what a group skips by itself', async () => {
    expect((await verdictOf(historyOf({ flaw: 'overshoots' }, 1))).kinds).toEqual(['group-skip']);
  });

  it('has up to four steps, aborts, readers of several partitions and rebalances', () => {
    const ops = historyOf({}, 1).filter(({ f, type }) => f === 'txn' && type !== 'invoke');
    const steps = ops.map(({ value }) => value as readonly (readonly [string, object?, object?])[]);
    const lengths = steps.map((each) => each.filter(([f]) => f !== 'abort').length);
    expect(new Set(lengths)).toEqual(new Set([1, 2, 3, 4]));
    expect(new Set(ops.map(({ type }) => type))).toEqual(new Set(['ok', 'fail']));
    const laterPolls = steps.slice(50).flatMap((each) => each.filter(([f]) => f === 'poll'));
    expect(laterPolls.some(([, , note]) => note !== undefined)).toBe(true);
  });

  it('leaves the load as it is for a client whose txn belongs to another workload', () => {
    expect(historyOf({}, 1, ['send', 'poll', 'txn'])).toEqual(historyOf({}, 1, ['send', 'poll']));
  });
});
