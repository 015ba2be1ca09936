import { z } from 'zod';
import { defineNemesis, type MessageFault, type Random } from '../../src/index.js';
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
const LEAST_REST_MS = 200;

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
  restMs: z.number().nonnegative().exactOptional(),
});

/** Hits single messages between nodes, and leaves all other connections alone. */
export const requestNemesis = defineNemesis({
  name: 'request',
  description: 'Cuts or holds single requests and replies between nodes.',
  needs: ['link-messages'],
  stateLabel: 'some requests hit',
  insideOperations: true,
  kinds: KINDS,
  parameters: { schema, draw },
  prepare: ({ kind, order, share, most, holdMs, restMs = restAfter(holdMs) }, run) =>
    new RequestFault(run, order, { action: kind, share, most, restMs, ...(holdMs && { holdMs }) }),
});

function draw(kind: MessageFault['action'], random: Random): z.infer<typeof schema> {
  const drawn = { share: random.pick(SHARES), most: MOST };
  return kind === 'cut' ? drawn : { ...drawn, holdMs: random.pick(HOLDS) };
}

/** However busy a connection is, it must work for about half of the time. Otherwise the fault would be a partition. */
function restAfter(holdMs: MessageFault['holdMs']): number {
  if (holdMs === undefined) return LEAST_REST_MS;
  const [least, most] = holdMs;
  const meanMs = least === most ? least : (most - least) / Math.log(most / least);
  return Math.max(LEAST_REST_MS, Math.round(2 * meanMs));
}
