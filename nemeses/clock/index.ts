import { z } from 'zod';
import { type Random, defineNemesis, type Run } from '../../src/index.js';
import { ClockFault } from './fault.js';

const KINDS = {
  bump: 'Sets the clock of one node forward or back, by 50 ms to 5 minutes.',
  'bump-minority': 'Sets the clocks of a minority, each by its own offset.',
  'bump-leader': 'Sets the clock of the leader.',
  strobe: 'Switches the clock of one node to and fro between two offsets.',
  drift: 'Lets the clock of one node run at half to double speed.',
  'drift-leader': 'Lets the clock of the leader run at half to double speed.',
  scramble: 'Sets the clocks of all nodes, each by its own offset.',
} as const;

const schema = z.object({
  offsetsMs: z.array(z.number()).min(1).readonly(),
  rate: z.number().positive().optional(),
  betweenMs: z.tuple([z.number(), z.number()]).readonly().optional(),
  periodMs: z.number().min(10).optional(),
});

/**
 * Smaller offsets are hard to tell from slow answers on a busy machine; larger ones bring out nothing new.
 * Milliseconds.
 */
const LEAST_MS = 50;
const MOST_MS = 5 * 60_000;

/** Moves the wall clocks that nodes see; their monotonic clocks go on. */
export const clockNemesis = defineNemesis({
  name: 'clock',
  description: 'Moves wall clocks: jumps, strobes, drifts.',
  needs: ['clock'],
  stateLabel: 'clock set wrong',
  kinds: KINDS,
  parameters: { schema, draw },
  prepare: (start, run) => new ClockFault(run, start),
});

/** One offset for every node of the order; what a kind does not use is left out. */
function draw(kind: string, random: Random, run: Run): object {
  const drift = kind.startsWith('drift');
  return {
    offsetsMs: run.cluster.nodes.map(() => (drift ? 0 : drawOffset(random))),
    ...(drift ? { rate: drawRate(random) } : {}),
    ...(kind === 'strobe' ? { betweenMs: drawPair(random), periodMs: 10 + random.int(191) } : {}),
  };
}

/** Log-uniform, either way. */
function drawOffset(random: Random): number {
  const size = Math.round(LEAST_MS * (MOST_MS / LEAST_MS) ** random.float());
  return random.float() < 0.5 ? -size : size;
}

/** Two offsets that can be told from each other. */
function drawPair(random: Random): readonly [number, number] {
  const [a, b] = [drawOffset(random), drawOffset(random)];
  return Math.abs(a - b) < LEAST_MS ? [a, -b] : [a, b];
}

/** Half to double speed, log-uniform, and a fifth faster or slower at least: less is hardly seen within a second. */
function drawRate(random: Random): number {
  const size = 1.2 * (2 / 1.2) ** random.float();
  return Number((random.float() < 0.5 ? 1 / size : size).toFixed(3));
}
