import { expect, it } from 'vitest';
import type { TestOptions } from '../../../src/options/test-options.js';
import { planRun } from '../../../tests/support/implied-target.js';
import { CALM_MS } from '../../store/timing.js';

const planOf = (options: Partial<TestOptions>) => planRun({ links: 'relays', ...options }, 1, 0);
const ALONE = { nodes: 1, nemesis: ['none'] };

it.each([{}, { schedule: ['independent'] }])('a cluster with %j contends only during its calm', (options) => {
  const plan = planOf({ nodes: 3, ...options });
  expect(plan.burst).toEqual({ ms: CALM_MS, contention: { clients: 12, operations: 3000 } });
  expect(plan.concurrency).toBe(12);
});

it('a single node with time to spare contends for longer, with spare clients that a repeat has too', () => {
  const plan = planOf(ALONE);
  expect(plan).toMatchObject({ concurrency: 10, regularClients: 2, burst: { contention: { operations: 10_000 } } });
  expect(plan.command).not.toContain('--concurrency');
});

it('only a load with deletes gets time for its shapes', () => {
  expect(planOf(ALONE)).toMatchObject({ deletes: true, burst: { ms: 12_000, contention: { shapingMs: 8000 } } });
  expect(planOf({ ...ALONE, workload: ['counter'] }).burst?.contention).toEqual({ clients: 10, operations: 10_000 });
});

it('named faults keep their time', () => {
  const { burst } = planOf({ nodes: 1, nemesis: ['kill'] });
  expect(burst).toEqual({ ms: CALM_MS, contention: { clients: 10, operations: 3000 } });
});

it('a stated number of clients holds', () => {
  const plan = planOf({ ...ALONE, concurrency: { count: 3, perNode: false } });
  expect(plan).toMatchObject({ concurrency: 3, burst: { contention: { clients: 3 } } });
});

it.each([{ rate: 20 }, { time: 30_000 }, { cluster: 'sim' }])('a run with %j has no contention', (options) => {
  const plan = planOf({ ...ALONE, ...options });
  expect([plan.burst, plan.regularClients]).toEqual([undefined, undefined]);
});
