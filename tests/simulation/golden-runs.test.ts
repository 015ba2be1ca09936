import { describe, expect, it } from 'vitest';
import { nemeses, systems } from '../../runner/registry/built-ins.js';
import { courseOf } from '../../runner/run/course.js';
import { ORDERS } from '../../clusters/sim/setting.js';
import { runInMemory } from '../support/implied-target.js';
import { hash, PLANS } from '../support/seeded-plans.js';

const never = new AbortController().signal;

/**
 * Hashes of the first three runs, by seed (see `courseOf`). They must hold on every machine and Node.js version;
 * otherwise the simulation is not deterministic. A deliberate change to the simulation, the plan, a system, a workload,
 * a nemesis or the runner also changes them. In that case, review the new histories and copy the hashes from the
 * failing test.
 */
const GOLDEN: Readonly<Record<number, string>> = {
  12: 'a85aeee119c795cfefd0d69f8ba85a3e',
  20: '07b5738c36d065e8dc277ce71b647e75',
  26: '283272131e08b3373403acccb14df07d',
};

describe('a seed in virtual time', () => {
  it('is one of a set that covers every feature', () => {
    const simulated = Object.values(nemeses).filter(({ needs }) => !needs.includes('client-links'));
    expect(new Set(PLANS.flatMap((plan) => plan.nemeses))).toEqual(new Set(simulated.map(({ name }) => name)));
    expect(new Set(PLANS.map(({ workload }) => workload))).toEqual(new Set(systems['paxos']?.workloads));
    expect(
      new Set(PLANS.map(({ world }) => (world as { readonly network: { readonly order: string } }).network.order)),
    ).toEqual(new Set(Object.keys(ORDERS)));
    expect(PLANS.flatMap(({ paces = {} }) => Object.values(paces)).some(({ aimed = 0 }) => aimed > 0)).toBe(true);
    expect(new Set(PLANS.map(({ core }) => core))).toEqual(new Set([true, false]));
  });

  it('is the history that it has always been', async () => {
    const histories = await Promise.all(
      PLANS.slice(0, 3).map(
        async (plan) =>
          [plan.seed, hash([...courseOf((await runInMemory(plan, never)).ops)].map(({ text }) => text))] as const,
      ),
    );
    expect(Object.fromEntries(histories)).toEqual(GOLDEN);
  });
});
