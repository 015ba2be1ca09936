import { z } from 'zod';
import { type Random, defineNemesis, type FaultEnd, type LinkProbe } from '../../src/index.js';
import { ALL, LinkDisturbance, OF_LEADER, OF_ONE, ONE_WAY, TO_LEADER } from '../shared/link-disturbance.js';
import { sumOf, type LinkChange } from '../shared/link-evidence.js';

/** Milliseconds: from a neighbouring data centre to another continent. */
const DELAYS = [20, 50, 100, 200, 500] as const;
/** Jitter as a part of the delay. */
const JITTERS = [0, 0.5, 1] as const;
/** Bytes a second: too little for a leader's messages, just enough, and almost enough for everything. */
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
  'node-delay': { ...OF_ONE, ...DELAY, description: 'Everything from and to one node is late.' },
  'leader-delay': { ...OF_LEADER, ...DELAY, description: 'Everything from and to the leader is late.' },
  'to-leader-delay': { ...TO_LEADER, ...DELAY, description: 'Everything to the leader is late, and nothing from it.' },
  'one-way-delay': { ...ONE_WAY, ...DELAY, description: 'Between every two nodes one direction is late.' },
  'all-delay': { ...ALL, ...DELAY, description: 'Everything between nodes is late.' },
  'node-bandwidth': { ...OF_ONE, ...BANDWIDTH, description: 'The links from and to one node are narrow.' },
  'leader-bandwidth': { ...OF_LEADER, ...BANDWIDTH, description: 'The links from and to the leader are narrow.' },
};

const schema = z.object({
  delayMs: z.number().nonnegative().exactOptional(),
  jitterMs: z.number().nonnegative().exactOptional(),
  bytesPerSecond: z.number().positive().exactOptional(),
});

/** Slows links between nodes: delay with jitter, or little bandwidth. Nothing is lost and nothing overtakes. */
export const slowNemesis = defineNemesis({
  name: 'slow',
  description: 'Slows links between nodes: delay with jitter, or little bandwidth.',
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
      healthy: { what: 'are quick', test: isQuick },
    });
  },
});

/** What counts is that the nodes' messages were slowed. Ours show how much, but are too small to feel a narrow link. */
function effectOf(
  probes: readonly LinkProbe[] | string,
  during: readonly LinkChange[],
  delayMs: number | undefined,
): FaultEnd['effect'] {
  const slowed = during.filter((change) => change.delayedChunks > 0).length;
  const traffic =
    `${sumOf(during, 'delayedChunks')} chunks of the nodes delayed on ${slowed} of ` + `${during.length} slow links`;
  if (delayMs === undefined || typeof probes === 'string')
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
  return means.length === 0 ? 'longer than was waited for' : `${Math.min(...means)} to ${Math.max(...means)} ms`;
}
