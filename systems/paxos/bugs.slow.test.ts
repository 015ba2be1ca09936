import { describe, expect, it } from 'vitest';
import { calmPlan } from '../../commands/search/testing/calm-plan.js';
import { runInMemory } from '../../tests/support/implied-target.js';
import { clockFor, PAXOS_BUGS, PAXOS_CONTROLS } from './bugs.js';
import type { Request } from './core/index.js';
import { Solo } from './core/testing/solo.js';

const SEEDS = [1, 2, 3, 4, 5, 6];
const never = new AbortController().signal;

describe('honest controls', () => {
  it.each(PAXOS_CONTROLS.map((control) => [control.name, control] as const))(
    '%s is not found',

    async (_, { bug, faults }) => {
      const { setting } = PAXOS_BUGS.find(({ name }) => name === bug) as {
        readonly setting?: Readonly<Record<string, unknown>>;
      };
      for (const seed of SEEDS) {
        const plan = calmPlan(
          { system: 'paxos', workload: 'register', seed },
          { bugs: [bug], nemeses: [...faults], timeMs: 4000, systemOptions: { ...setting, bugs: [bug] } },
        );
        const { results } = await runInMemory(plan, never);
        expect([seed, results.verdict, results.headline]).toEqual([seed, 'valid', expect.anything()]);
      }
    },
  );
});

/**
 * Whether an isolated leader serves a lease read, first immediately and then a minute later, after its wall clock has
 * been set back by a minute.
 */
function leaseReads(bugs: readonly string[]): readonly boolean[] {
  let monotonic = 5000;
  const clock = clockFor(bugs, {
    monotonicMs: () => monotonic,
    wallMs: () => 1_700_000_000_000,
    every: () => undefined,
  });
  const solo = new Solo();
  const ballot = solo.lead();
  const start = clock() - solo.now;
  solo.wait(20);
  const beat = solo.take('heartbeat').at(-1)?.message;
  if (beat === undefined) throw new Error('no heartbeat');
  solo.receive(2, { type: 'heartbeat-ack', ballot, nonce: beat.nonce, sentAt: beat.sentAt, leaseMs: beat.leaseMs });
  const answered = (): boolean => {
    solo.now = Math.max(solo.now, clock() - start);
    const read: Request = { kind: 'operation', op: { f: 'read', key: 'x' }, via: 'lease' };
    return solo.replies.has(solo.request(read));
  };
  const first = answered();
  // A minute passes, but the wall clock has been set back and shows the same time.
  monotonic += 60_000;
  return [first, answered()];
}

it('lease-wall-clock: a lease expires regardless of the wall clock', () => {
  const [right, wrong] = [leaseReads([]), leaseReads(['lease-wall-clock'])];
  expect([right, wrong]).toEqual([
    [true, false],
    [true, true],
  ]);
});
