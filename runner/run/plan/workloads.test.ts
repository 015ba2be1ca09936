import { describe, expect, it } from 'vitest';
import { TEST_OPTIONS } from '../../../src/options/test-options.js';
import { planRun } from '../../../tests/support/implied-target.js';
import { parseFlags } from '../../shared/load-options.js';

const plan = (flags: Record<string, unknown>, number = 0) =>
  planRun(parseFlags(TEST_OPTIONS, { system: 'postgres', ...flags }), 1, number);

describe('workloads that run only on request', () => {
  it.each([{}, { workload: 'all' }])('take no turns with %j', (flags) => {
    const names = Array.from({ length: 12 }, (_, number) => plan(flags, number).workload);
    expect(new Set(names)).toEqual(new Set(['register', 'counter', 'append']));
  });

  it('are suggested after a valid run of another one', () => {
    expect(plan({}).advice?.valid).toBe(
      'To test transactions, use --workload list-append, multi-register, bank or predicates.',
    );
    expect(plan({ workload: 'bank' }).advice?.valid).toBeUndefined();
  });
});

it.each<[Record<string, unknown>, number, number]>([
  [{ workload: 'register' }, 100, 2],
  [{ workload: 'list-append' }, 2000, 8],
  [{ workload: 'list-append', nodes: '3' }, 2000, 9],
  [{ workload: 'list-append', nodes: '2', nemesis: 'all', schedule: 'mixed' }, 2000, 8],
  [{ workload: 'list-append', rate: '30', concurrency: '3' }, 30, 3],
  [{ workload: 'list-append', rate: '0' }, 0, 8],
  [{ workload: 'list-append', time: '3m' }, 2000, 8],
  [{ workload: 'bank' }, 500, 6],
])('the load of %j is %i operations a second from %i clients', (flags, rate, concurrency) => {
  const planned = plan({ nemesis: 'none', ...flags });
  expect([planned.rate, planned.regularClients ?? planned.concurrency]).toEqual([rate, concurrency]);
});

it("a workload's own rate holds during the contention", () => {
  expect(plan({ nemesis: 'none', workload: 'bank' }).burst).toMatchObject({ rate: 500, contention: { clients: 6 } });
});

it.each([
  [{ rate: '2000' }, true],
  [{ rate: '2000', nemesis: 'none' }, true],
  [{}, false],
  [{ nemesis: 'none' }, false],
  [{ rate: '0' }, false],
])('with %j, the plan and its command hold a rate that must be reached: %s', (flags, isFixed) => {
  const { isRateFixed = false, command } = plan({ workload: 'list-append', ...flags });
  expect([isRateFixed, command.includes('--rate 2000')]).toEqual([isFixed, isFixed]);
});

describe('a load that the memory cannot hold', () => {
  const longPlan = (flags: Record<string, unknown>) => plan({ workload: 'list-append', time: '24h', ...flags });

  it.each([{ nemesis: 'none' }, { nemesis: 'all', schedule: 'mixed' }])('gets a lower rate with %j', (flags) => {
    const { maxOperations = 0 } = longPlan(flags);
    const lowered = longPlan({ ...flags, time: `${Math.floor(maxOperations / 500)}s` });
    expect(lowered).toMatchObject({ rate: 500, maxOperations });
    expect(lowered.command).toContain('--rate 500');
  });

  it('has fewer operations if its checkers keep objects', () => {
    const ofBank = longPlan({ workload: 'bank', nemesis: 'none' }).maxOperations;
    expect(ofBank).toBeLessThan(longPlan({ nemesis: 'none' }).maxOperations ?? 0);
  });

  it('keeps a rate that the user has set', () => {
    const { rate, maxOperations } = longPlan({ nemesis: 'none', rate: '3000' });
    expect([rate, maxOperations]).toEqual([3000, undefined]);
  });
});

it('suggests provoking a long fork only to a workload that can show one', () => {
  const adviceFor = (workload: string) => plan({ workload, nodes: '2', option: ['reads=own'] }).advice?.valid;
  expect(adviceFor('list-append')).toContain('long fork');
  expect(adviceFor('bank')).toBeUndefined();
});
