/** Administrative calls in whole runs. A plan refuses them in a simulation, so these tests add them afterward. */
import { expect, it } from 'vitest';
import { adminChecker } from '../../runner/run/judge/admin-calls.js';
import { planContext } from '../../runner/run/judge/check-context.js';
import { recordRun } from '../../runner/run/record/record.js';
import { faultsOf as scriptedFaults } from '../../runner/run/record/script.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { scriptRound } from '../../runner/store/script.js';
import { ADMIN_CALL_MS } from '../../nemeses/admin/index.js';
import { adminWords, recordedCalls } from '../../src/history/admin.js';
import { phaseStart } from '../../src/history/notes.js';
import { defineAdmin, faultsOf, History, NS_PER_MS, type AdminCall, type Clock, type Op } from '../../src/internal.js';
import { partsOf, planRun } from '../support/implied-target.js';

type Calls = (clock: () => Clock) => Record<string, AdminCall>;

async function record(callsOf: Calls, nemesis: string[], more: Partial<StoredPlan> = {}) {
  let clock: Clock;
  const calls = callsOf(() => clock);
  const usual = planRun({ cluster: 'sim', nodes: 3, time: 15_000, rate: 20, nemesis, schedule: ['independent'] }, 1, 0);
  const plan: StoredPlan = { ...usual, admin: { calls: Object.keys(calls) }, ...more };
  const parts = partsOf(plan);
  const { client } = parts.system;
  const setup: typeof client.setup = async (run) => void (clock = run.clock);
  const system = { ...parts.system, admin: defineAdmin(calls), client: { ...client, setup } };
  const ops: Op[] = [];
  const sinks = { runId: 'run', runDir: '/run', event: (op: Op) => ops.push(op) };
  await recordRun(plan, { ...parts, system }, sinks, new AbortController().signal);
  return { plan, ops, calls: recordedCalls(ops) };
}

const moving: Calls = (clock) => ({
  async move(nodes, random, signal) {
    await clock().sleep(700, signal);
    return `moved ${random.int(1000)} keys to ${random.pick(nodes).name}`;
  },
});
const mixed: Calls = (clock) => ({ ...moving(clock), broken: () => Promise.reject(new Error('no such shard')) });

it('records the whole length of each call, with and without a fault, and counts none as a fault', async () => {
  const { ops, calls } = await record(moving, ['pause']);
  const { faults, failed } = faultsOf(History.from(ops));
  expect(new Set(faults.map(({ nemesis }) => nemesis))).toEqual(new Set(['pause']));
  expect(failed).toEqual([]);
  const lengths = calls.map(({ invoke, completion = invoke }) => (completion.time - invoke.time) / NS_PER_MS);
  expect(new Set(lengths.map(Math.round))).toEqual(new Set([700]));
  const underFault = calls.map(({ invoke }) => faults.some(({ from, to }) => from < invoke.time && invoke.time < to));
  expect(new Set(underFault)).toEqual(new Set([true, false]));
});

it('gives up on a call that ignores its signal, and heals only then', async () => {
  const { ops, calls } = await record(() => ({ hang: () => new Promise(() => undefined) }), ['none']);
  const [{ invoke, completion } = {}] = calls;
  expect(calls).toHaveLength(1);
  expect(completion?.error?.message).toBe(`not done within ${ADMIN_CALL_MS} ms (--admin-timeout)`);
  expect(phaseStart(ops, 'heal')?.time).toBeGreaterThanOrEqual((invoke?.time ?? 0) + ADMIN_CALL_MS * NS_PER_MS);
});

it('lets a call take minutes with --admin-timeout', async () => {
  const slow: Calls = (clock) => ({
    async reshard(_nodes, _random, signal) {
      await clock().sleep(200_000, signal);
      return 'resharded';
    },
  });
  const { calls } = await record(slow, ['pause'], { adminTimeoutMs: 300_000 });
  expect(calls.map(({ invoke, completion = invoke }) => adminWords(completion))).toEqual(['admin reshard: resharded']);
});

it('starts no call while one that has outlasted its limit is still running', async () => {
  const lengthsMs = [ADMIN_CALL_MS + 3000];
  const slow: Calls = (clock) => ({
    async move() {
      await clock().sleep(lengthsMs.pop() ?? 100);
      return 'moved';
    },
  });
  const { calls } = await record(slow, ['none'], { timeMs: ADMIN_CALL_MS + 6000 });
  const [, ...later] = calls.map(({ invoke, completion = invoke }) => adminWords(completion));
  expect(later[0]).toContain('the previous call is still running');
  expect(later.at(-1)).toBe('admin move: moved');
});

it('replays the calls with the same random choices', async () => {
  const first = await record(mixed, ['none']);
  const round = scriptRound(scriptedFaults(History.from(first.ops)).slice(1));
  const again = await record(mixed, ['none'], { script: { round } });
  const words = ({ calls }: typeof first) => calls.map(({ invoke, completion = invoke }) => adminWords(completion));
  expect(words(first).length).toBeGreaterThan(4);
  expect(words(again)).toEqual(words(first).slice(1));
});

it.each<[NonNullable<StoredPlan['admin']>, boolean | 'unknown', RegExp]>([
  [{ calls: ['move', 'broken'] }, true, /^\d+ of \d+ calls succeeded \(\d+ × move\); broken failed .*: no such shard$/],
  [{ calls: ['move', 'broken'], named: 'all' }, 'unknown', /^admin\/broken failed in \d+ calls/],
  [{ calls: ['move', 'broken'], named: 'each' }, 'unknown', /^admin\/broken failed in \d+ calls/],
  [{ calls: ['broken'] }, true, /^0 of \d+ calls succeeded; broken failed/],
  [{ calls: ['broken'], named: 'all' }, 'unknown', /^admin failed in \d+ calls, first with: no such shard$/],
])('judges the calls of %j as %s', async (admin, valid, summary) => {
  const { plan, ops } = await record(mixed, ['none'], { admin });
  const context = { ...planContext(plan, []), timeLimitMs: 600_000, memoryLimitBytes: 1e9 };
  const result = await adminChecker(admin).check(History.from(ops), context);
  expect(result.valid).toBe(valid);
  expect(result.summary).toMatch(summary);
});
