// @module-tag own-process
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { outlineOf } from '../../targets/outline.js';
import { History } from '../../src/history/history.js';
import { clusters } from '../../runner/registry/built-ins.js';
import { usePlugins } from '../../runner/registry/registered.js';
import { answerOf } from '../../runner/report/answer.js';
import { roundsLine } from '../../runner/report/rounds.js';
import { lengthLines } from '../../runner/run/report.js';
import { fewerRounds } from '../../commands/search/shrink/rounds.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { judgeRun, planRun, runInMemory } from '../support/implied-target.js';

beforeAll(() => usePlugins([join(import.meta.dirname, '../fixtures/stores/adapter.mjs')]));

const { signal } = new AbortController();
const host = await clusters['sim']?.examine({ nodeCount: 3, signal });

/** Plans a run of tests/fixtures/stores. It is simulated, so the store and faultline keep their real timeouts. */
function planOf(option: Record<string, unknown>, options: Partial<TestOptions> = {}): StoredPlan {
  return planRun(
    { system: 'store', cluster: 'sim', schedule: ['mixed'], nodes: 3, rate: 15, option, ...options },
    1,
    0,
    host,
  );
}

const played = new Map<string, StoredResults>();

/** Tests that look at the same run share it. */
async function play(...args: Parameters<typeof planOf>): Promise<StoredResults> {
  const id = JSON.stringify(args);
  const results = played.get(id) ?? (await runInMemory(planOf(...args), signal)).results;
  played.set(id, results);
  return results;
}

const evidenceOf = (results: StoredResults): string => `${results.verdict}: ${answerOf(results).extent[0]}`;
const isLong = ({ fromMs, toMs }: StoredResults['faults'][number]): boolean => (toMs ?? 0) - fromMs > 29_000;
const cutsOf = ({ faults, rounds }: StoredResults, count: number): readonly string[] =>
  faults
    .filter(isLong)
    .filter((fault) => rounds?.list.findLast(({ fromMs }) => fromMs <= fault.fromMs + 1)?.sequence === 'probe')
    .slice(0, count)
    .map(
      ({ targets, fromMs, toMs }) => `${targets.toSorted().join()} ${Math.floor(((toMs ?? 0) - fromMs) / 10_000)}x s`,
    );

describe('a store that names no leader and reacts after 12 s', () => {
  async function expectInvalid(kind: string): Promise<void> {
    expect(await play({ kind, broken: true })).toMatchObject({ verdict: 'invalid', kind: 'safety' });
  }

  it.each(['routed', 'leaderless'])('is invalid if it is %s and broken', expectInvalid);
  it.each(['fixed', 'stubborn', 'forwarding', 'lonely', 'wary'])(
    'is invalid if it is %s and broken',
    { tags: 'long' },
    expectInvalid,
  );

  it.each([
    ['routed', /^valid: every node was cut off for 30 s; \d apparent failovers?$/],
    ['stubborn', /^valid: every node was cut off for 30 s; \d apparent failovers?$/],
    ['fixed', /^valid: every node was cut off for 30 s; no failover was seen$/],
    ['leaderless', /^valid: every node was cut off for 30 s; no failover was seen$/],
  ])('is valid if it is %s and correct, with the evidence', async (kind, evidence) => {
    expect(evidenceOf(await play({ kind }))).toMatch(evidence);
  });

  it('is cut off a minority at a time, and the pause in its writes is measured', { tags: 'long' }, async () => {
    const results = await play({ kind: 'forwarding' }, { nodes: 5, rate: 30 });
    expect(cutsOf(results, 3)).toEqual(['n1,n4 3x s', 'n2,n5 3x s', 'n3 3x s']);
    const probe = results.rounds?.list.find(({ sequence }) => sequence === 'probe');
    expect(probe?.text).toMatch(/writes paused, and resumed after 1[2-5]\.\d s/);
  });

  it('gets other faults before the long cuts, and for at least half of the load', async () => {
    const { faults, rounds } = await play({ kind: 'leaderless' });
    const longMs = faults.filter(isLong).reduce((sum, { fromMs, toMs }) => sum + (toMs ?? 0) - fromMs, 0);
    expect(faults.findIndex(isLong)).toBeGreaterThan(1);
    expect(longMs).toBeGreaterThan(89_000);
    expect(rounds?.loadMs).toBeGreaterThanOrEqual(2 * longMs);
  });

  it('has the nodes of a minority cut off one by one if it stays down', { tags: 'long' }, async () => {
    expect(cutsOf(await play({ kind: 'fixed' }, { nodes: 5 }), 3)).toEqual(['n1,n4 3x s', 'n1 6x s', 'n4 3x s']);
  });

  it.each([true, false])('is unknown after 10 s, with the remedy (broken: %s)', async (broken) => {
    const { verdict, headline, advice } = await play({ kind: 'routed', broken }, { time: 10_000 });
    expect([verdict, headline]).toEqual(['unknown', expect.stringContaining('No failover was seen during a cut')]);
    expect(advice).toMatch(/^Add status to the adapter.*without --time.*--fault-length.*detectionMs.*failover: false/);
  });

  it.each(['lonely', 'wary'])(
    'is not valid after 40 s because a quick reaction looks like a failover: %s',
    async (kind) => {
      const { verdict, failoverEvidence } = await play(
        { kind, broken: true, afterMs: 20_000 },
        { time: 40_000, rate: 60 },
      );
      expect([verdict, failoverEvidence]).toEqual(['unknown', expect.stringContaining('apparent failover')]);
    },
  );

  it('gets the full cuts if --time has room for them', async () => {
    expect(evidenceOf(await play({ kind: 'leaderless' }, { time: 110_000 }))).toMatch(/^valid: every node/);
  });

  it('prints no guess as a measurement', async () => {
    const { rounds } = await play({ kind: 'leaderless' }, { time: 20_000 });
    expect(rounds?.summary).toBe('No election was measured, so the rounds assumed that one takes 1.0 s.');
  });

  it('keeps the long cuts when its run is shrunk', async () => {
    const plan = planOf({ kind: 'stubborn', broken: true });
    const fails = async (each: StoredPlan) => (await runInMemory(each, signal)).results.verdict === 'invalid';
    const { ops } = await runInMemory(plan, signal);
    const fewer = await fewerRounds(
      plan,
      History.from(ops),
      async ([first]) => (first && (await fails(first)) ? 0 : -1),
      true,
    );
    expect(fewer?.rounds?.map(({ sequence }) => sequence)).toEqual(['probe']);
  });
});

describe('a store that names its leader', () => {
  const named = { system: 'store-named' };

  it('gets 60 s for its first election, and the run grows with it', async () => {
    const results = await play({ kind: 'routed', afterMs: 40_000 }, named);
    expect(evidenceOf(results)).toMatch(/^valid: [2-9] failovers$/);
    expect(results.rounds && roundsLine(results.rounds)).toMatch(/A failover takes 4\d\.\d s/);
    expect(results.checkers.find(({ name }) => name === 'liveness')?.details?.['boundMs']).toBeGreaterThan(200_000);
    expect((await play({ kind: 'stubborn', broken: true, afterMs: 40_000 }, named)).verdict).toBe('invalid');
  });

  it('has its followers cut off too if it never fails over', { tags: 'long' }, async () => {
    const results = await play({ kind: 'fixed' }, named);
    expect(evidenceOf(results)).toBe('valid: the leader was cut off for 60 s; no failover was seen');
    expect(results.rounds && roundsLine(results.rounds)).toMatch(
      /^0 of \d+ rounds? of faults caused at least one failover\.$/,
    );
    expect((await play({ kind: 'fixed', broken: true }, named)).verdict).toBe('invalid');
  });

  it('has every node cut off if several lead at once', async () => {
    const sharded = { system: 'store-sharded' };
    expect(evidenceOf(await play({ kind: 'leaderless' }, sharded))).toMatch(/^valid: every node was cut off for 30 s/);
    expect((await play({ kind: 'leaderless', broken: true }, sharded)).verdict).toBe('invalid');
  });

  it("does not take another shard's leader for a successor", async () => {
    const options = { system: 'store-sharded', schedule: ['independent'], nemesis: ['partition/leader'], time: 30_000 };
    const { verdict, leaderChanges } = await play({ kind: 'leaderless', broken: true }, options);
    expect([verdict, leaderChanges > 0]).toEqual(['unknown', true]);
  });

  it('is unknown if the leader was cut off too briefly', async () => {
    const { verdict, cause, advice } = await play({ kind: 'routed', broken: true }, { ...named, time: 12_000 });
    expect(advice).not.toContain('Add status');
    expect([verdict, cause]).toEqual(['unknown', expect.stringMatching(/The leader was cut off for at most [89]/)]);
  });

  it('learns from an election that comes after the wait for it', async () => {
    const cut = { fault: 'partition/one-node', at: 'leader', to: { after: 'replaced', most: 1, plus: 4 } } as const;
    const plan = planRun(
      {
        system: 'paxos',
        cluster: 'sim',
        schedule: ['depose'],
        nodes: 3,
        time: 8000,
        rate: 10,
        option: { electionTimeoutMs: 1500 },
      },
      1,
      0,
    );
    const { rounds } = (
      await runInMemory({ ...plan, rounds: [{ sequence: 'depose', steps: [cut], calm: 100 }] }, signal)
    ).results;
    expect(rounds).toMatchObject({ measured: true, aimed: 1, replaced: 1 });
    expect(rounds?.unitMs).toBeGreaterThan(1400);
    expect(rounds?.list[0]?.text).toMatch(/n\d led after [1-4]\.\d s/);
  });
});

describe('a length that the user has declared', () => {
  const leaderless = { kind: 'leaderless' };

  it.each<[Partial<TestOptions>, string]>([
    [
      { system: 'store-declared', time: 90_000 },
      'every node was cut off for at least 12 s (detectionMs); no failover was seen',
    ],
    [
      { faultLength: 2000, time: 20_000 },
      'every node was cut off for at least 2 s (--fault-length); no failover was seen',
    ],
    [{ system: 'store-without', time: 10_000 }, 'this system has no failover'],
  ])('is enough: %j', async (options, evidence) => {
    expect(evidenceOf(await play(leaderless, options))).toBe(`valid: ${evidence}`);
  });

  it('must have been reached', async () => {
    const { verdict, cause } = await play(leaderless, { system: 'store-declared', time: 8000 });
    expect([verdict, cause]).toEqual(['unknown', expect.stringContaining('but detectionMs asks for 12 s')]);
  });
});

describe('the plan', () => {
  const live = (system: string, options: Partial<TestOptions> = {}, number = 0) =>
    planRun({ system, ...options }, 1, number);

  it('says why a run may be long', () => {
    const linesOf = (plan: StoredPlan) => lengthLines(plan, outlineOf(plan).traits);
    expect(linesOf(live('store')).join()).toMatch(/^length: about \d min.* of load, if a failover takes 1 s\./);
    expect(linesOf(live('store')).join()).toMatch(/No leader is known.*every node is taken away for 30 s/);
    expect(linesOf({ ...live('store'), client: 'client.mjs' }).join()).toContain('client file that exports status');
    expect(linesOf(live('store-named')).join()).not.toContain('No leader');
    expect(linesOf(live('store-declared')).join()).toMatch(/\d+ min.* of load, because detectionMs is 12 s/);
    for (const plan of [live('paxos'), live('store-without'), live('store', { time: 20_000 })])
      expect(linesOf(plan)).toEqual([]);
  });

  it('is repeated with a liveness bound that can still grow', () => {
    expect(live('store').command).not.toContain('--liveness-bound');
    expect(live('store', { livenessBound: 5000 })).toMatchObject({
      livenessBoundMs: 5000,
      timing: { adaptsBound: false },
    });
  });

  it('takes independent faults into the portfolio only if they are known to be long enough', () => {
    const fifth = ['store', 'store-declared', 'paxos'].map(
      (system) => live(system, {}, 4).schedule?.[0] === 'independent',
    );
    expect(fifth).toEqual([false, true, true]);
  });

  it('of an older version keeps its verdict', async () => {
    const { timing: _, ...older } = planOf({ kind: 'leaderless' }, { time: 20_000, nemesis: ['partition'] });
    const { ops, results } = await runInMemory(older, signal);
    const again = await judgeRun(
      planOf({ kind: 'leaderless' }, { time: 20_000, nemesis: ['partition'] }),
      History.from(ops),
      results,
    );
    expect([results.verdict, again.verdict]).toEqual(['valid', 'unknown']);
  });
});
