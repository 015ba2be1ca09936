import { describe, expect, it } from 'vitest';
import type { TestOptions } from '../../../src/options/test-options.js';
import { planRun, targetOf } from '../../../tests/support/implied-target.js';
import { FaultTable } from './fault-table.js';
import { PORTFOLIO } from './portfolio.js';
import { allowedFaults } from './available.js';
import { workloadCycle } from './workloads.js';
import { dryRun } from '../record/testing/dry-run.js';

type Options = Partial<TestOptions>;
const planOf = (options: Options, number = 0) => planRun({ links: 'relays', ...options }, 1, number);
const MANY = ['partition', 'kill', 'pause', 'clock', 'disk', 'slow', 'terminate'];

describe('the default schedule on real nodes', () => {
  it.each<Options>([{}, { time: 10_000 }, { nemesis: ['partition'] }])('is mixed with %j', (options) => {
    expect(planOf(options).command).toContain('--schedule mixed');
  });

  it.each<Options>([
    { nemesis: ['clock'] },
    { nemesis: ['partition/one-node', 'kill'] },
    { faultLength: 2000 },
    { nodes: 1, nemesis: ['kill', 'pause'] },
    { nodes: 1, time: 29_000 },
    { time: 9999 },
    { nemesis: MANY, time: 34_000 },
    { system: 'mariadb', cluster: 'docker', time: 39_000 },
  ])('has independent faults and the usual load with %j', (options) => {
    const { rounds, rate, keys } = planOf(options);
    expect([rounds, rate, keys]).toEqual([undefined, 100, undefined]);
  });

  it('names each entry in the command', () => {
    for (const [number, name] of PORTFOLIO.entries())
      expect(planOf({}, number).command).toContain(`--schedule ${name}`);
  });

  it('has time for each named nemesis', async () => {
    const plan = planOf({ nemesis: MANY, time: 35_000 });
    const { effects } = await dryRun(plan, { electionMs: 1250 });
    expect([effects, plan.namesNemeses]).toEqual([new Set(MANY), true]);
  });

  it('fills no disk that was not prepared for it', () => {
    const faults = (links: 'packets' | 'relays') =>
      allowedFaults(planOf({}).nemeses, new FaultTable(targetOf({}), { ...planOf({}), links }));
    expect(faults('relays')).toContain('disk/full-disk');
    expect(faults('packets')).not.toContain('disk/full-disk');
  });

  it('raises the load, except as far as the user has set it', () => {
    const { rate, concurrency, keys } = planOf({});
    expect([rate > 100, concurrency > 10]).toEqual([true, true]);
    const custom = planOf({ rate: 7, concurrency: { count: 1, perNode: true } });
    expect([custom.rate, custom.concurrency, custom.keys]).toEqual([7, 5, keys]);
  });
});

describe('the workloads of several runs', () => {
  it.each<[Options, string]>([
    [{}, 'register append counter append'],
    [{ system: 'redis' }, 'set append register append'],
    [{ bug: ['local-read'] }, 'register append register append'],
    [{ system: 'etcd', option: { reads: 'serializable' } }, 'register append set append'],
    [{ cluster: 'sim' }, 'register register register register'],
  ])('with %j are %s', (options, names) => {
    expect([0, 1, 2, 3].map((number) => planOf(options, number).workload).join(' ')).toBe(names);
  });

  it('leave out what the client lacks', () => {
    const { system, provider } = targetOf({});
    const client = { ...system.client, operations: ['read', 'write', 'cas'] };
    expect(workloadCycle({ ...targetOf({}), system: { ...system, client }, provider }, {}, () => undefined)).toEqual([
      'register',
    ]);
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8, 1000])('meet every schedule of the portfolio with %i runs a night', (runs) => {
    const pairs = Array.from({ length: 8 * PORTFOLIO.length }, (_, index) => {
      const turn = 1 + Math.floor(index / runs);
      const { workload, schedule } = planOf({ schedule: ['portfolio'], runs, turn, time: 10_000 }, index % runs);
      return [workload, schedule].join();
    });
    expect(new Set(pairs).size).toBe(Math.min(runs, 3) * new Set(PORTFOLIO).size);
  });
});
