import { z } from 'zod';
import { defineNemesis, type MessageFault, type Random } from '../../src/internal.js';
import { RequestFault } from './fault.js';

const SHARES = [0.1, 0.05, 0.025] as const;
/** Bounds of holds in milliseconds: overtaken by other requests, by a retry, and by the end of a lock or a lease. */
const HOLDS = [
  [50, 500],
  [200, 2500],
  [500, 12_000],
] as const;
/** The most hits on one link in one fault. */
const MOST = 100;
/** On average, a fault cuts at most this many connections a second, or holds this many messages at once. */
const CUTS_PER_SECOND = 20;
const HOLDS_AT_ONCE = 2;

const KINDS = {
  cut: {
    description: 'Breaks the connection of some requests, either before they arrive or before their reply does.',
    minNodes: 2,
  },
  hold: {
    description: 'Holds some requests and replies back, so that those on other connections overtake them.',
    minNodes: 2,
    lengthFactor: 2,
  },
};

const length = z.number().positive();
const schema = z.object({
  share: z.number().gt(0).max(1),
  most: z.int().positive(),
  holdMs: z.tuple([length, length]).readonly().exactOptional(),
  perSecond: z.number().positive().exactOptional(),
});

/** Hits single messages between nodes, and leaves all other connections alone. */
export const requestNemesis = defineNemesis({
  name: 'request',
  description: 'Interrupts or delays individual requests and replies between nodes.',
  needs: ['link-delay'],
  insideOperations: true,
  kinds: KINDS,
  parameters: { schema, draw },
  prepare: ({ kind, order, share, most, holdMs, perSecond = bearableRate(holdMs) }, run) =>
    new RequestFault(run, order, { action: kind, share, most, perSecond, ...(holdMs && { holdMs }) }),
});

function draw(kind: MessageFault['action'], random: Random): z.infer<typeof schema> {
  const drawn = { share: random.pick(SHARES), most: MOST };
  return kind === 'cut' ? drawn : { ...drawn, holdMs: random.pick(HOLDS) };
}

/** The hits per second that leave most operations successful. With fewer than one, a short fault might have none. */
function bearableRate(holdMs: MessageFault['holdMs']): number {
  if (holdMs === undefined) return CUTS_PER_SECOND;
  const [least, most] = holdMs;
  const meanMs = least === most ? least : (most - least) / Math.log(most / least);
  return Math.max(1, Math.round((HOLDS_AT_ONCE * 1000) / meanMs));
}
