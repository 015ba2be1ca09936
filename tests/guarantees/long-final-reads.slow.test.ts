/** The limits are scaled down: ten times the liveness bound and the call timeout make 4 s, and the load takes 10 s. */
import { expect, it } from 'vitest';
import type { RunParts } from '../../runner/run/record/provision.js';
import { gen, type Client, type System } from '../../src/internal.js';
import { earlyRun } from '../support/early-runs.js';
import { planRun } from '../support/implied-target.js';

const LIMITS = { time: 10_000, rate: 10, livenessBound: 200, callTimeout: 200 };

/** A system whose reads take this much longer. Those of one key may always fail. */
function slow(system: System, readMs: number, brokenKey: string | undefined): System {
  const open: System['client']['open'] = async (context, run, signal) => {
    const client = await system.client.open(context, run, signal);
    const invoke: Client['invoke'] = async (call, inTime) => {
      if (call.f !== 'read') return client.invoke(call, inTime);
      await run.clock.sleep(readMs);
      return call.key === brokenKey ? { type: 'fail', error: { code: 'broken' } } : client.invoke(call, inTime);
    };
    return { invoke, [Symbol.asyncDispose]: () => client[Symbol.asyncDispose]() };
  };
  return { ...system, client: { ...system.client, open } };
}

/** Writes about 100 keys, and reads them in the end. */
async function play(readMs: number, brokenKey?: string) {
  const plan = planRun({ cluster: 'sim', nodes: 1, workload: ['register'], nemesis: ['none'], ...LIMITS }, 1, 0);
  const writes = gen.withState(
    null,
    () => null,
    (_, _context, serial) => ({ f: 'write', key: `k${serial}`, value: serial }),
  );
  const run = await earlyRun({ ...plan, concurrency: 1 }, ({ system, workload }): Partial<RunParts> => ({
    system: slow(system, readMs, brokenKey),
    workload: { ...workload, generator: () => writes },
    interim: { observe: () => undefined, check: async () => [] },
  }));
  const phaseMs = (phase: string): number => run.msOf(({ f, value }) => f === 'phase' && value === phase);
  const unread = run.checkers.find(({ name }) => name === 'final-reads');
  return { ...run, finalMs: phaseMs('done') - phaseMs('final'), adviceAboutReads: unread?.reason?.advice };
}

it('the final reads go on for as long as the load took', async () => {
  const run = await play(60);
  expect(run.finalMs).toBeGreaterThan(5000);
  expect(run).toMatchObject({ verdict: 'valid', adviceAboutReads: undefined });
});

it('final reads that are slower than the load end without a verdict', async () => {
  const run = await play(150);
  expect(run.finalMs).toBeLessThan(11_000);
  expect(run.verdict).toBe('unknown');
  expect(run.adviceAboutReads).toMatch(/^Raise --liveness-bound/);
});

it('a key that cannot be read is reported without waiting that long', async () => {
  const run = await play(60, 'k3');
  expect(run.finalMs).toBeLessThan(1000);
  expect(run).toMatchObject({ verdict: 'invalid', kind: 'liveness' });
  expect(run.adviceAboutReads).toContain('stopped reaching new keys');
});
