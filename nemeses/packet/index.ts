import { z } from 'zod';
import { defineNemesis, type FaultEnd, type FaultKind, type LinkProbe } from '../../src/index.js';
import { ALL, LinkDisturbance, OF_LEADER, OF_ONE, ONE_WAY } from '../shared/link-disturbance.js';
import { sumOf, type LinkChange } from '../shared/link-evidence.js';

/** What happens to packets. */
interface Mishap extends Pick<FaultKind, 'needs'> {
  readonly sort: 'loss' | 'duplicate' | 'reorder';
  /** The share of packets that is hit: enough that a probe of twenty datagrams shows it on most links. */
  readonly rates: readonly number[];
}

const LOSS: Mishap = { sort: 'loss', rates: [0.1, 0.25, 0.5] };
const DUPLICATE: Mishap = { sort: 'duplicate', rates: [0.25, 0.5, 1], needs: ['link-duplicate'] };
const REORDER: Mishap = { sort: 'reorder', rates: [0.1, 0.25, 0.5], needs: ['link-reorder'] };

const PACKET_KINDS = {
  'node-loss': { ...OF_ONE, ...LOSS, description: 'A part of the packets from and to one node is lost.' },
  'leader-loss': { ...OF_LEADER, ...LOSS, description: 'A part of the packets from and to the leader is lost.' },
  'one-way-loss': { ...ONE_WAY, ...LOSS, description: 'Between every two nodes one direction loses packets.' },
  'all-loss': { ...ALL, ...LOSS, description: 'A part of all packets between nodes is lost.' },
  'leader-duplicate': {
    ...OF_LEADER,
    ...DUPLICATE,
    description: 'A part of the packets from and to the leader arrives twice.',
  },
  'all-duplicate': { ...ALL, ...DUPLICATE, description: 'A part of all packets between nodes arrives twice.' },
  'one-way-reorder': {
    ...ONE_WAY,
    ...REORDER,
    description: 'Between every two nodes one direction has packets overtaken by later ones.',
  },
  'all-reorder': { ...ALL, ...REORDER, description: 'A part of all packets between nodes is overtaken by later ones.' },
};

const rate = z.number().gt(0).max(1).exactOptional();

/** Loses, duplicates and reorders packets. TCP mends all three; what it cannot hide is the time that takes. */
export const packetNemesis = defineNemesis({
  name: 'packet',
  description: 'Loses, duplicates or reorders packets between nodes.',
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
      // Chance may spare or hit a few datagrams on a healthy link under other faults: what must be gone is the pattern.
      healthy: {
        what: 'carry packets whole',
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
 * What counts is that packets of the nodes were hit. Where the cluster cannot count those that were overtaken, it
 * counts all that were held back for it, and our own messages show whether some were.
 */
function effectOf(
  sort: Mishap['sort'],
  probes: readonly LinkProbe[] | string,
  during: readonly LinkChange[],
): FaultEnd['effect'] {
  const [hit, held] = [sumOf(during, 'disturbedChunks'), sumOf(during, 'delayedChunks')];
  const traffic = `${hit} packets of the nodes were hit${sort === 'reorder' ? `, ${held} held back` : ''}`;
  if (typeof probes === 'string') return { observed: hit > 0, evidence: `${traffic}; probing failed: ${probes}` };
  const { words, of } = SEEN[sort];
  const total = (count: (probe: LinkProbe) => number): number => probes.reduce((sum, probe) => sum + count(probe), 0);
  const shown = total(of);
  const observed = hit > 0 || (sort === 'reorder' && held > 0 && shown > 0);
  const ours = `of ${total(({ sent }) => sent)} probes on ${probes.length} links ${shown} ${words}`;
  return { observed, evidence: `${traffic}; ${ours}` };
}
