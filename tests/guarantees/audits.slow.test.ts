import { describe, expect, it } from 'vitest';
import { AnalyzedHistory } from '../../runner/analysis/analyzed-history.js';
import type { RunParts } from '../../runner/run/record/provision.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { faultsOf, History, NS_PER_MS, type Call, type Op, type Outcome, type Run } from '../../src/internal.js';
import { earlyPlan, earlyRun } from '../support/early-runs.js';

const SCHEDULES = [
  ['rounds', { schedule: ['depose'], faultLength: 1000, time: 60_000 }],
  ['independent faults', { schedule: ['independent'], nemesis: ['kill'], time: 60_000 }],
] as const;

/** A store in memory that the clients use in place of the simulated nodes. */
interface Store {
  answer(call: Call, node: string, nowMs: number): unknown;
  /** Forgets some of what it has acknowledged. */
  lose(): void;
  /** How long a call takes. The default is a millisecond. */
  latencyMs?(call: Call): number;
}

function queue(): Store {
  const messages: unknown[] = [];
  return {
    answer({ f, value }) {
      if (f === 'enqueue') return messages.push(value);
      return f === 'dequeue' ? (messages.shift() ?? null) : messages.splice(0, 20);
    },
    lose: () => void messages.splice(0, 5),
  };
}

/** Its offsets are never used again, and it loses only records that every reader has long passed. */
function log(): Store {
  const partitions = new Map<unknown, [offset: number, record: unknown][]>();
  let offset = 0;
  return {
    answer({ f, key, value }) {
      const records = partitions.get(key) ?? [];
      partitions.set(key, records);
      if (f === 'poll') return records.filter(([at]) => at >= Number(value)).slice(0, 100);
      records.push([++offset, value]);
      return offset;
    },
    lose: () => void [...partitions.values()][0]?.splice(1, 1),
  };
}

/** Lists whose elements take `lagMs` to reach the other nodes. */
function lists(lagMs = 0): Store {
  const elements: { key: unknown; value: unknown; node: string; atMs: number }[] = [];
  return {
    answer({ f, key, value }, node, nowMs) {
      if (f === 'append') return elements.push({ key, value, node, atMs: nowMs }) && value;
      const visible = elements.filter((each) => each.key === key && each.atMs + lagMs <= nowMs);
      return visible.map((each) => each.value);
    },
    lose: () => void elements.splice(-5),
  };
}

/** Runs a plan on a store. If it is lossy, the end of the first fault makes it lose data. */
function runOn(store: Store, isLossy: boolean, plan: StoredPlan, more: Partial<RunParts> = {}) {
  return earlyRun({ ...plan, core: false }, ({ system }, ops) => {
    let mayLose = isLossy;
    const answer = async (call: Call, node: string, { clock }: Run): Promise<Outcome> => {
      await clock.sleep(store.latencyMs?.(call) ?? 1);
      if (mayLose && ops.some(({ f }) => f === 'stop')) {
        mayLose = false;
        store.lose();
      }
      return { type: 'ok', value: store.answer(call, node, clock.now() / NS_PER_MS) };
    };
    const open: typeof system.client.open = async ({ node }, run) => ({
      invoke: (call) => answer(call, node.name, run),
      [Symbol.asyncDispose]: async () => undefined,
    });
    return { system: { ...system, client: { open } }, ...more };
  });
}

const isAudit = ({ f }: Op): boolean => f === 'audit';
const safetyOf = ({ checkers }: Awaited<ReturnType<typeof earlyRun>>) =>
  new Set(checkers.filter(({ judges }) => judges !== 'coverage').map(({ valid }) => valid));

describe.each(SCHEDULES)('audits between %s', (schedule, options) => {
  const planOf = (workload: string, promise?: string): StoredPlan => ({
    ...earlyPlan(options),
    workload,
    ...(promise && { promise }),
  });

  describe.each([
    ['a queue', queue, planOf('queue'), 'lost-acknowledged'],
    ['a log', log, planOf('log'), 'vanished'],
    ['an eventually consistent list', () => lists(200), planOf('append', 'eventual'), 'lost-acknowledged'],
  ])('of %s', (_name, store, plan, kind) => {
    const tags = store === queue || (schedule === 'rounds' && store === log) ? [] : ['long'];

    it('end the run with the loss, and count as its final phase', { tags }, async () => {
      const run = await runOn(store(), true, plan);
      expect(run).toMatchObject({ verdict: 'invalid', phases: ['load', 'done'], troubles: [] });
      expect(run.kinds).toContain(kind);
      expect(run.shortenedToMs).toBeLessThan(20_000);
      expect(AnalyzedHistory.from(run.ops).spans.phases.map(({ label }) => label)).toEqual(['load', 'final', 'done']);
    });

    it('find nothing in its correct twin, meet no fault, and take little of the load', { tags }, async () => {
      const run = await runOn(store(), false, plan);
      expect(safetyOf(run)).toEqual(new Set([true]));
      expect(run.phases).toEqual(['load', 'heal', 'final', 'done']);
      const starts = run.ops.filter(isAudit);
      const ends = run.ops.filter(({ f }) => f === 'audit-end');
      expect(starts.length).toBeGreaterThan(1);
      const { faults } = faultsOf(History.from(run.ops));
      let auditedNs = 0;
      for (const [i, start] of starts.entries()) {
        const end = ends[i]?.time ?? Infinity;
        auditedNs += end - start.time;
        expect(faults.filter(({ from, to }) => from < end && to > start.time)).toEqual([]);
      }
      expect(auditedNs / NS_PER_MS).toBeLessThan(0.07 * plan.timeMs);
    });
  });

  it.each(['start', 'audit'])(
    'give way to a shortage at the first %s, after which the run ends as usual',
    async (f) => {
      let hasBegun = false;
      const interim = { observe: (op: Op) => void (hasBegun ||= op.f === f), check: async () => [] };
      const room = { shortage: () => (hasBegun ? ('disk' as const) : undefined) };
      const run = await runOn(lists(200), false, planOf('append', 'eventual'), { interim, room });
      expect(safetyOf(run)).toEqual(new Set([true]));
      expect(run.phases).toEqual(['load', 'heal', 'final', 'done']);
      expect(run.troubles).toEqual([expect.stringMatching(/^disk space ran short/)]);
      expect(run.msOf(({ value }) => value === 'heal') - run.msOf((op) => op.f === 'shortage')).toBeLessThan(5000);
    },
  );

  it('wait until the system has settled', { tags: 'long' }, async () => {
    const rejoined = (): Promise<void> => Promise.reject(new Error('two primaries'));
    const run = await runOn(queue(), true, planOf('queue'), { rejoined });
    expect(run.ops.some(isAudit)).toBe(false);
    expect(run.kinds).toContain('lost-acknowledged');
  });

  it('give up on nodes that are only slow', { tags: 'long' }, async () => {
    const run = await runOn(lists(12_000), false, planOf('append', 'eventual'));
    expect(safetyOf(run)).toEqual(new Set([true]));
    expect(run.msOf(({ f }) => f === 'audit-end') - run.msOf(isAudit)).toBeLessThan(4000);
  });

  it('give up on a drain that takes long, and leave the rest of the load to the faults', { tags: 'long' }, async () => {
    const store = queue();
    const plan = planOf('queue');
    let first: unknown;
    const endless: Store = {
      ...store,
      latencyMs: () => 50,
      answer(call, node, nowMs) {
        if (call.f === 'enqueue') first ??= call.value;
        return call.f === 'drain' && nowMs < plan.timeMs ? [first] : store.answer(call, node, nowMs);
      },
    };
    const run = await runOn(endless, false, plan);
    expect(run.ops.filter(isAudit)).toHaveLength(1);
    expect(run.msOf(({ f }) => f === 'audit-end') - run.msOf(isAudit)).toBeCloseTo(5000, -3);
  });

  it('look for a loss that a suite expects, once a stale read suggests one', { tags: 'long' }, async () => {
    const plan = { ...planOf('append'), finding: 'lost-acknowledged' };
    const run = await runOn(lists(), true, plan);
    expect(run.kinds).toContain('lost-acknowledged');
    expect(run.shortenedToMs).toBeLessThan(20_000);
    expect((await runOn(lists(), false, plan)).ops.some(isAudit)).toBe(false);
  });

  it('do not count as the drain of a node that is stuck at the end', { tags: 'long' }, async () => {
    const store = queue();
    const plan = planOf('queue');
    const hiding: Store = {
      ...store,
      latencyMs: () => 50,
      answer(call, node, nowMs) {
        if (nowMs > plan.timeMs && call.f === 'drain') throw new Error('down');
        return store.answer(call, node, nowMs);
      },
    };
    const run = await runOn(hiding, false, plan);
    expect(run.ops.some(isAudit)).toBe(true);
    expect(run.kinds).toEqual(['stuck']);
  });
});
