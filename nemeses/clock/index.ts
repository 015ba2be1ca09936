import { z } from 'zod';
import { defineNemesis, type Random, type Run } from '../../src/internal.js';
import { prepareClocks } from './baseline.js';
import { ClockFault } from './fault.js';

const KINDS = {
  bump: 'Shifts the clock of one node forward or back by 50 ms to 5 minutes.',
  'bump-minority': 'Shifts the clocks of a minority, each by its own offset.',
  'bump-leader': { description: 'Shifts the clock of the leader.', atLeader: true },
  strobe: 'Switches the clock of one node back and forth between two offsets.',
  drift: 'Makes the clock of one node run at half to double speed.',
  'drift-leader': { description: 'Makes the clock of the leader run at half to double speed.', atLeader: true },
  scramble: 'Shifts the clocks of all nodes, each by its own offset.',
} as const;

const schema = z.object({
  offsetsMs: z.array(z.number()).min(1).readonly(),
  rate: z.number().positive().optional(),
  betweenMs: z.tuple([z.number(), z.number()]).readonly().optional(),
  periodMs: z.number().min(10).optional(),
});

/**
 * The range of offsets. Smaller ones look like slow responses on a busy machine, and larger ones reveal nothing new.
 */
const MIN_OFFSET_MS = 50;
const MAX_OFFSET_MS = 5 * 60_000;

/** Changes the nodes' wall clocks. Their monotonic clocks are not affected. */
export const clockNemesis = defineNemesis({
  name: 'clock',
  description: 'Makes wall clocks jump, strobe or drift.',
  needs: ['clock'],
  stateLabel: 'clock set wrong',
  kinds: KINDS,
  parameters: { schema, draw },
  getReady: prepareClocks,
  prepare: (start, run) => new ClockFault(run, start),
});

/** Draws one offset per node, plus the parameters that the kind uses. */
function draw(kind: string, random: Random, run: Run): object {
  const drift = kind.startsWith('drift');
  return {
    offsetsMs: run.cluster.nodes.map(() => (drift ? 0 : drawOffset(random))),
    ...(drift ? { rate: drawRate(random) } : {}),
    ...(kind === 'strobe' ? { betweenMs: drawPair(random), periodMs: 10 + random.int(191) } : {}),
  };
}

/** Draws a log-uniform offset with a random sign. */
function drawOffset(random: Random): number {
  const size = Math.round(MIN_OFFSET_MS * (MAX_OFFSET_MS / MIN_OFFSET_MS) ** random.float());
  return random.float() < 0.5 ? -size : size;
}

/** Draws two offsets that are far enough apart to distinguish. */
function drawPair(random: Random): readonly [number, number] {
  const a = drawOffset(random);
  const b = drawOffset(random);
  return Math.abs(a - b) < MIN_OFFSET_MS ? [a, -b] : [a, b];
}

/**
 * Draws a log-uniform rate from 0.5 to 2. It is off by a factor of at least 1.2, or it would not show within a second.
 */
function drawRate(random: Random): number {
  const size = 1.2 * (2 / 1.2) ** random.float();
  return Number((random.float() < 0.5 ? 1 / size : size).toFixed(3));
}
