import { z } from 'zod';
import { defineNemesis, type FaultEnd, type LinkProbe, type Random } from '../../src/internal.js';
import { ALL, LinkDisturbance, OF_LEADER, OF_ONE, ONE_WAY, TO_LEADER } from '../shared/link-disturbance.js';
import { sumOf, type LinkChange, type Probes } from '../shared/link-evidence.js';

/** Delays in milliseconds, ranging from a nearby data center to another continent. */
const DELAYS = [20, 50, 100, 200, 500] as const;
/** Jitter as a fraction of the delay. */
const JITTERS = [0, 0.5, 1] as const;
/** Bandwidths in bytes per second: too low for a leader's messages, just enough, and almost enough for all traffic. */
const BANDWIDTHS = [2048, 8192, 24_576] as const;

const DELAY = {
  draw: (random: Random) => {
    const delayMs = random.pick(DELAYS);
    return { delayMs, jitterMs: delayMs * random.pick(JITTERS) };
  },
};
const BANDWIDTH = {
  needs: ['link-bandwidth'],
  draw: (random: Random) => ({ bytesPerSecond: random.pick(BANDWIDTHS) }),
} as const;

const SLOW_KINDS = {
  'node-delay': { ...OF_ONE, ...DELAY, description: 'Delays all traffic to and from one node.' },
  'leader-delay': { ...OF_LEADER, ...DELAY, description: 'Delays all traffic to and from the leader.' },
  'to-leader-delay': { ...TO_LEADER, ...DELAY, description: 'Delays traffic to the leader, but not from it.' },
  'one-way-delay': { ...ONE_WAY, ...DELAY, description: 'Delays one direction between each pair of nodes.' },
  'all-delay': { ...ALL, ...DELAY, description: 'Delays all traffic between nodes.' },
  'node-bandwidth': { ...OF_ONE, ...BANDWIDTH, description: 'Limits the bandwidth to and from one node.' },
  'leader-bandwidth': { ...OF_LEADER, ...BANDWIDTH, description: 'Limits the bandwidth to and from the leader.' },
};

const schema = z.object({
  delayMs: z.number().nonnegative().exactOptional(),
  jitterMs: z.number().nonnegative().exactOptional(),
  bytesPerSecond: z.number().positive().exactOptional(),
});

/** Slows links by adding delay and jitter or by limiting bandwidth. Nothing is lost or reordered. */
export const slowNemesis = defineNemesis({
  name: 'slow',
  description: 'Slows links between nodes by adding delay and jitter or by limiting bandwidth.',
  needs: ['link-delay'],
  stateLabel: 'slow',
  kinds: SLOW_KINDS,
  parameters: { schema, draw: (kind, random) => SLOW_KINDS[kind].draw(random) },
  prepare: ({ kind, order, ...fault }, run) => {
    const { delayMs, jitterMs = 0 } = fault;
    const isQuick = ({ received, meanMs }: LinkProbe): boolean =>
      received > 0 && (delayMs === undefined || (meanMs ?? Infinity) < delayMs + jitterMs / 2);
    return new LinkDisturbance(run, {
      owner: 'nemesis/slow',
      aim: { kind, order },
      on: SLOW_KINDS[kind],
      fault,
      effect: (probes, during) => effectOf(probes, during, delayMs),
      healthy: { what: 'are fast', test: isQuick },
    });
  },
});

/**
 * A fault takes effect if it slows the nodes' messages. Probes measure delay, but are too small to measure bandwidth.
 */
function effectOf(probes: Probes, during: readonly LinkChange[], delayMs: number | undefined): FaultEnd['effect'] {
  const slowed = during.filter((change) => change.delayedChunks > 0).length;
  const traffic =
    `${sumOf(during, 'delayedChunks')} chunks of traffic delayed on ${slowed} of ` + `${during.length} slow links`;
  if (delayMs === undefined || typeof probes === 'string' || probes.length === 0)
    return {
      observed: slowed > 0,
      evidence: `${traffic}${typeof probes === 'string' ? `; probing failed: ${probes}` : ''}`,
    };
  const late = probes.filter(({ meanMs }) => meanMs === null || meanMs >= delayMs * 0.9);
  const ours = `probes took ${range(probes)} on ${late.length} of ${probes.length} links`;
  return { observed: slowed > 0 && late.length === probes.length, evidence: `${ours}; ${traffic}` };
}

function range(probes: readonly LinkProbe[]): string {
  const means = probes.flatMap(({ meanMs }) => meanMs ?? []);
  return means.length === 0 ? 'longer than the timeout' : `${Math.min(...means)} to ${Math.max(...means)} ms`;
}
