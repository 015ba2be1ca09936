import { expect, it } from 'vitest';
import { testClock } from '../../../../clusters/sim/testing/clock.js';
import type { Op } from '../../../../src/history/op.js';
import { NS_PER_MS, type Clock } from '../../../../src/time/clock.js';
import { burst, LEAD_MS } from '../../../steps/loads/burst.js';
import type { RoundStage } from '../../../steps/stage.js';
import { burstNote } from '../../../store/burst-note.js';
import { Recorder } from '../recorder.js';
import { ALL_BURSTS, Bursts, LONGEST_BURST } from './bursts.js';

const USUAL_RATE = 200;

/** A system that serves up to `capacity` operations a second. Its `state` may be changed while it runs. */
function world(capacity: number) {
  const time = testClock();
  const state = { lagMs: 0, spare: 1 };
  const clock: Clock = Object.assign(Object.create(null) as Clock, {
    now: () => time.now(),
    sleep: (ms: number, over?: AbortSignal) => time.sleep(ms, over),
    after: (ms: number, run: () => void) => time.after(ms + state.lagMs, run),
  });
  const ops: Op[] = [];
  const recorder = new Recorder(clock, (op) => {
    ops.push(op);
    bursts.observe(op);
  });
  const readProcessors = () => {
    const ms = clock.now() / NS_PER_MS;
    return { processors: 2, totalMs: 2 * ms, spareMs: state.spare * ms, waitedMs: 0 };
  };
  const bursts = new Bursts({ clock, recorder, usualRate: USUAL_RATE, callTimeoutMs: 2000, readProcessors });
  const record = (process: number, type: Op['type']) => recorder.record({ process, type, f: 'write', value: 1 });
  const serve = async (ms: number): Promise<void> => {
    for (let passedMs = 0; passedMs < ms; passedMs += 10) {
      await time.sleep(5);
      const count = Math.min(capacity, bursts.rate ?? USUAL_RATE) / 100;
      for (let i = 0; i < count; i++) {
        record(0, 'invoke');
        record(0, 'ok');
      }
      await time.sleep(5);
    }
  };
  const lead = (signal = new AbortController().signal) =>
    burst.beforeRound?.({ run: { clock }, timer: { signal }, beginBurst: () => bursts.begin() } as RoundStage);
  /** Plays a round with a burst, whose fault begins at once, and is followed by `rest`. */
  const play = async (rest: () => Promise<unknown> = async () => undefined): Promise<void> => {
    const leading = serve(LEAD_MS);
    using _burst = (await lead()) ?? undefined;
    recorder.record({ process: 'nemesis/kill', type: 'invoke', f: 'start', value: null });
    await leading;
    await rest();
  };
  return { bursts, state, clock, record, serve, lead, play, notes: () => ops.flatMap((op) => burstNote(op) ?? []) };
}

it('lets the first fault meet all that the system can serve, and ends with the round', async () => {
  const { bursts, play, notes } = world(1500);
  await play();
  expect(notes()).toEqual([{ okPerSecond: 1500, ms: LEAD_MS, operations: 375 }]);
  expect(bursts.rate).toBeUndefined();
});

it.each([
  [{ load: 'burst' }, true],
  [{}, false],
] as const)('sustains a high rate for a step with %j: %s', (load, isRaised) => {
  const { bursts } = world(1500);
  using _sustained = bursts.sustain({ steps: [{ fault: 'kill/one', at: 'any', to: {}, ...load }] });
  expect(bursts.rate !== undefined).toBe(isRaised);
});

it.each([
  ['its time', 1000, { ms: LONGEST_BURST.ms }],
  ['its operations', 10_000, { operations: LONGEST_BURST.operations }],
])('ends before a long round when it has used up %s', async (_limit, capacity, note) => {
  const { play, serve, notes } = world(capacity);
  await play(() => serve(5000));
  expect(notes()).toMatchObject([note]);
});

it('ends after a second on an overloaded machine', async () => {
  const { state, play, serve, notes } = world(1000);
  state.spare = 0;
  await play(() => serve(2000));
  expect(notes()).toMatchObject([{ ms: 1000 }]);
});

it('backs off while timers are late, and rises again afterward', async () => {
  const { bursts, state, play, serve } = world(1600);
  await play(async () => {
    state.lagMs = 80;
    await serve(700);
    expect(bursts.rate).toBe(USUAL_RATE);
    state.lagMs = 0;
    await serve(500);
    expect(bursts.rate).toBeGreaterThan(1600);
  });
});

it.each([
  ['an unknown outcome', 'info', 10, true],
  ['a slow success', 'ok', 600, true],
  ['a quick success', 'ok', 10, false],
  ['a quick refusal', 'fail', 10, false],
] as const)('after %s (%s in %i ms), falling to the usual rate is %s', async (_name, type, ms, falls) => {
  const { bursts, play, record, serve } = world(1600);
  await play(async () => {
    record(1, 'invoke');
    await serve(ms);
    record(1, type);
    expect(bursts.rate === USUAL_RATE).toBe(falls);
  });
});

it('leaves bursts out while they have had their share of the history', async () => {
  const { clock, play, serve, notes } = world(10_000);
  const fitting = ALL_BURSTS.operations / LONGEST_BURST.operations + 1;
  for (let round = 0; round < fitting + 2; round++) await play(() => serve(300));
  expect(notes()).toHaveLength(fitting);
  await clock.sleep(60_000);
  await play();
  expect(notes()).toHaveLength(fitting + 1);
});

it('ends if the load ends before the first fault', async () => {
  const { bursts, lead } = world(1000);
  const over = AbortSignal.abort(new Error('the load has ended'));
  await expect(lead(over)).rejects.toThrow('the load has ended');
  expect(bursts.rate).toBeUndefined();
});
