import { z } from 'zod';
import { defineNemesis, type FaultEnd, type FaultKind, type LinkProbe } from '../../src/internal.js';
import { ALL, LinkDisturbance, OF_LEADER, OF_ONE, ONE_WAY } from '../shared/link-disturbance.js';
import { sumOf, type LinkChange, type Probes } from '../shared/link-evidence.js';

/** A type of packet fault. */
interface Mishap extends Pick<FaultKind, 'needs'> {
  readonly sort: 'loss' | 'duplicate' | 'reorder';
  /** The fractions of packets to affect. They are high enough to show in a probe of 20 datagrams on most links. */
  readonly rates: readonly number[];
}

const LOSS: Mishap = { sort: 'loss', rates: [0.1, 0.25, 0.5] };
const DUPLICATE: Mishap = { sort: 'duplicate', rates: [0.25, 0.5, 1], needs: ['link-duplicate'] };
const REORDER: Mishap = { sort: 'reorder', rates: [0.1, 0.25, 0.5], needs: ['link-reorder'] };

const PACKET_KINDS = {
  'node-loss': { ...OF_ONE, ...LOSS, description: 'Drops some packets to and from one node.' },
  'leader-loss': { ...OF_LEADER, ...LOSS, description: 'Drops some packets to and from the leader.' },
  'one-way-loss': {
    ...ONE_WAY,
    ...LOSS,
    description: 'Drops some packets in one direction between each pair of nodes.',
  },
  'all-loss': { ...ALL, ...LOSS, description: 'Drops some packets on all links.' },
  'leader-duplicate': {
    ...OF_LEADER,
    ...DUPLICATE,
    description: 'Duplicates packets to and from the leader.',
  },
  'all-duplicate': { ...ALL, ...DUPLICATE, description: 'Duplicates packets on all links.' },
  'one-way-reorder': {
    ...ONE_WAY,
    ...REORDER,
    description: 'Reorders some packets in one direction between each pair of nodes.',
  },
  'all-reorder': { ...ALL, ...REORDER, description: 'Reorders some packets on all links.' },
};

const rate = z.number().gt(0).max(1).exactOptional();

/** Drops, duplicates and reorders packets. TCP recovers from all three, but cannot hide the delay. */
export const packetNemesis = defineNemesis({
  name: 'packet',
  description: 'Drops, duplicates or reorders packets between nodes.',
  needs: ['link-loss'],
  stateLabel: 'losing packets',
  kinds: PACKET_KINDS,
  parameters: {
    schema: z.object({ lossRate: rate, duplicateRate: rate, reorderRate: rate }),
    draw: (kind, random) => ({ [`${PACKET_KINDS[kind].sort}Rate`]: random.pick(PACKET_KINDS[kind].rates) }),
  },
  prepare: ({ kind, order, ...fault }, run) =>
    new LinkDisturbance(run, {
      owner: 'nemesis/packet',
      aim: { kind, order },
      on: PACKET_KINDS[kind],
      fault,
      effect: (probes, during) => effectOf(PACKET_KINDS[kind].sort, probes, during),
      // Under other faults, a few datagrams may be affected by chance even on a healed link, so allow a margin.
      healthy: {
        what: 'deliver packets normally',
        test: ({ sent, received, duplicates, reordered }) =>
          received >= sent * 0.9 && duplicates + reordered <= sent * 0.1,
      },
    }),
});

const SEEN: Readonly<Record<Mishap['sort'], { readonly words: string; readonly of: (probe: LinkProbe) => number }>> = {
  loss: { words: 'lost', of: ({ sent, received }) => sent - received },
  duplicate: { words: 'arrived twice', of: ({ duplicates }) => duplicates },
  reorder: { words: 'were overtaken', of: ({ reordered }) => reordered },
};

/**
 * A fault takes effect if it hits the nodes' own packets. If the cluster cannot count reordered packets, it counts
 * those that it held back, and the probes show whether any were overtaken.
 */
function effectOf(sort: Mishap['sort'], probes: Probes, during: readonly LinkChange[]): FaultEnd['effect'] {
  const hit = sumOf(during, 'disturbedChunks');
  const held = sumOf(during, 'delayedChunks');
  const traffic = `${hit} packets between nodes were affected${sort === 'reorder' ? `, ${held} held back` : ''}`;
  if (typeof probes === 'string') return { observed: hit > 0, evidence: `${traffic}; probing failed: ${probes}` };
  const { words, of } = SEEN[sort];
  const total = (count: (probe: LinkProbe) => number): number => probes.reduce((sum, probe) => sum + count(probe), 0);
  const shown = total(of);
  const observed = hit > 0 || (sort === 'reorder' && held > 0 && shown > 0);
  const ours = `of ${total(({ sent }) => sent)} probes on ${probes.length} links, ${shown} ${words}`;
  return { observed, evidence: `${traffic}; ${ours}` };
}
