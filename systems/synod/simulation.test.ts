import { describe, expect, it } from 'vitest';
import { calmPlan } from '../../commands/search/testing/calm-plan.js';
import { runInMemory } from '../../tests/support/implied-target.js';

const planOf = (seed: number): ReturnType<typeof calmPlan> =>
  calmPlan({ system: 'synod', workload: 'consensus', seed }, { core: true });
const never = new AbortController().signal;

describe('single-decree Paxos in simulation', () => {
  it('is deterministic for a plan, and describes its messages', { timeout: 30_000 }, async () => {
    const [once, again] = [
      await runInMemory(planOf(1), never, { trace: true }),
      await runInMemory(planOf(1), never, { trace: true }),
    ];
    expect(once.results.verdict).toBe('valid');
    expect([once.ops, once.trace]).toEqual([again.ops, again.trace]);
    const words = once.trace.flatMap((event) => (event.kind === 'message' ? [`${event.sort} ${event.detail}`] : []));
    expect(words).toContainEqual(expect.stringMatching(/^promise k0: 1\.\d, nothing accepted$/));
    expect(words).toContainEqual(expect.stringMatching(/^accept k0: \d+ \(1\.\d\)$/));
    expect(words).toContainEqual(expect.stringMatching(/^decided k0: \d+$/));
  });

  it('recovers once a quorum is free of faults', { timeout: 60_000 }, async () => {
    for (let seed = 1; seed <= 12; seed++) {
      const { results } = await runInMemory(planOf(seed), never);
      expect([seed, results.verdict, results.headline]).toEqual([seed, 'valid', expect.anything()]);
    }
  });
});
