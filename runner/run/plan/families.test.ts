import { describe, expect, it } from 'vitest';
import type { HostReport } from '../../../src/control/host-report.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { paceFor } from '../../../src/plugin/fault-schedule.js';
import { planRun, targetOf } from '../../../tests/support/implied-target.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { isInsideGroup } from '../../store/rounds.js';
import type { StoredPlan } from '../../store/schema.js';
import { optionalNemeses } from '../judge/rounds.js';
import { FaultTable } from './fault-table.js';
import { chooseNemeses, windowNemeses } from './nemeses.js';
import { adapter, OBJECT_STORE, tieredAdapter } from './testing/adapter.js';
import { WINDOWS } from './window-sequences.js';

const REQUESTS = ['abandoned-calls', 'cut-requests', 'held-requests'];
const SEEDS = Array.from({ length: 20 }, (_, i) => i + 1);

const planOf = (options: Partial<TestOptions>, seed = 1) => planRun({ links: 'relays', ...options }, seed, 0);
const sequencesOf = (options: Partial<TestOptions>, seed = 1) =>
  (planOf(options, seed).rounds ?? []).map(({ sequence }) => sequence);
const windowsOf = (options: Partial<TestOptions>) => new Set(sequencesOf(options).filter((name) => name in WINDOWS));
const byDefault = ({ system }: Partial<TestOptions>) => ({ system, cluster: 'local' }) as Partial<TestOptions>;

describe('a default run', () => {
  it('of an unknown system has spare clients, which its command leaves to the plan', () => {
    const plan = planOf(byDefault(adapter()));
    expect(plan).toMatchObject({ regularClients: 4 * plan.nodes, concurrency: 64 - (64 % plan.nodes) });
    expect(plan.command).not.toContain('--concurrency');
  });

  it('has no spare clients with --concurrency, or for a bundled system', () => {
    const concurrency = { count: 10, perNode: false };
    expect(planOf({ ...byDefault(adapter()), concurrency })).not.toHaveProperty('regularClients');
    expect(planOf({})).not.toHaveProperty('regularClients');
  });

  it.each([
    [{}, 22_000],
    [{ leaseMs: 60_000 }, 62_000],
  ])('of a system with %j pauses a node for %i ms', (parts, leastMs) => {
    const pause = planOf(byDefault(adapter(parts))).rounds?.find(({ sequence }) => sequence === 'longest-pause');
    expect(pause).toMatchObject({ owed: 'once', steps: [{ to: { leastMs: leastMs - 1000 } }, { to: { leastMs } }] });
  });

  it('keeps the leader of a shard cut off until its calls have timed out, however they are stretched', () => {
    const options = { ...byDefault(adapter()), callTimeout: 2000 };
    const cutMs = (timeoutFactor: number) => {
      const rounds = planOf({ ...options, timeoutFactor }).rounds?.filter(({ family }) => family === 'shards');
      return rounds?.flatMap(({ steps }) => steps).find(isInsideGroup)?.to.leastMs;
    };
    expect([1, 4].map(cutMs)).toEqual([2500, 10_000]);
  });

  it('strikes every tier', () => {
    const options = byDefault(tieredAdapter(OBJECT_STORE));
    const strikes = SEEDS.flatMap(
      (seed) => planOf(options, seed).rounds?.filter(({ sequence }) => sequence === 'strike') ?? [],
    );
    expect(new Set(strikes.map(({ steps }) => steps[1]?.tier))).toEqual(new Set(['volume', 'filer', 'gateway']));
  });

  it('varies its strikes and the direction of its clock faults with the seed', () => {
    const rounds = SEEDS.flatMap((seed) => planOf({}, seed).rounds?.filter(({ owed }) => owed) ?? []);
    const strikes = rounds.filter(({ sequence }) => sequence === 'strike').flatMap(({ steps }) => steps);
    const offsets = rounds.flatMap(({ steps }) => steps.flatMap((step) => step.with?.['offsetsMs'] ?? []));
    expect(new Set(strikes.map(({ fault }) => fault)).size).toBeGreaterThan(5);
    expect(new Set(offsets.map((offset) => Math.sign(Number(offset))))).toEqual(new Set([-1, 1]));
  });
});

it.each([
  [20_000, []],
  [30_000, [...REQUESTS, 'strike']],
  [60_000, [...REQUESTS, 'strike', 'long-pause', 'long-cut']],
  [120_000, Object.keys(WINDOWS)],
])('a --time of %i ms has room for %j', (time, windows) => {
  expect(windowsOf({ ...byDefault(adapter()), time })).toEqual(new Set(windows));
});

it('leaves out the faults that --nemesis does not name, or that the system wants only if named', () => {
  expect(windowsOf({ nemesis: ['partition', 'kill'] })).toEqual(new Set());
  expect(windowsOf({ nemesis: ['jam', 'kill'] })).toEqual(new Set(['strike', 'long-cut', 'longest-cut']));
  const options = byDefault(adapter({ onlyIfNamed: { abandon: 'its connections are costly' } }));
  expect(planOf(options).nemeses).toContain('request');
  expect(planOf(options).nemeses).not.toContain('abandon');
});

describe('a single node', () => {
  const single = () => ({ ...byDefault(adapter()), nodes: 1 });
  const NO_HISTORY = AnalyzedHistory.from([]);

  it('gets abandoned writes although it has no rounds, and its verdict does not require them', () => {
    const plan = planOf(single());
    expect(plan.rounds).toBeUndefined();
    expect(plan.command).not.toContain('--nemesis');
    expect(optionalNemeses(plan, NO_HISTORY)).toEqual(['abandon']);
  });

  it('must have writes abandoned if that is named', () => {
    expect(optionalNemeses(planOf({ ...single(), nemesis: ['abandon', 'kill'] }), NO_HISTORY)).toEqual([]);
  });

  it("neither excuses nor slows a plug-in's nemesis that is also called abandon", () => {
    const plan = planOf(single());
    const ofPlugin = { ...plan, nemesisTraits: { ...plan.nemesisTraits, abandon: { needs: [] } } };
    expect(optionalNemeses(ofPlugin, NO_HISTORY)).toEqual([]);
    const gapOf = ({ timeMs, nemeses, nemesisTraits }: StoredPlan): number =>
      paceFor({ timeMs, nemeses, nemesisTraits }, 'abandon').gapMean;
    expect(gapOf(plan)).toBe(8 * gapOf(ofPlugin));
  });
});

it('plays windows in some simulated runs', () => {
  const seeds = SEEDS.flatMap((seed) => [seed, seed + 20, seed + 40]);
  const plans = seeds.map((seed) => planRun({ cluster: 'sim' }, seed, 0));
  const used = new Set(plans.flatMap(({ nemeses }) => nemeses));
  expect([...used]).toEqual(expect.arrayContaining(['abandon', 'request', 'jam']));
});

it.each([
  [undefined, 'the links of the local cluster cannot'],
  [{ why: 'raw sockets are not permitted' }, 'raw sockets are not permitted'],
])('cuts no requests if the links report %j', (hitsMessages, why) => {
  const support = { ok: true, by: 'netem', ...(hitsMessages && { hitsMessages }) } as const;
  const host: HostReport = { provider: 'local', facts: [], capabilities: new Map([['link-delay', support]]) };
  const table = new FaultTable(targetOf({}), { cluster: 'local', nodes: 5 }, host);
  expect(windowNemeses(table)).toEqual(['jam', 'abandon']);
  expect(() => chooseNemeses(['request'], table)).toThrow(`it needs to cut or hold single messages, but ${why}`);
});

it.each([{ onlyIfNamed: { partition: 'it splits' } }, { unbearable: { 'partition/halves': 'it splits' } }])(
  'neither cuts requests nor jams links by default in a system with %j',
  (parts) => expect(windowsOf(byDefault(adapter(parts)))).toEqual(new Set(['abandoned-calls'])),
);
