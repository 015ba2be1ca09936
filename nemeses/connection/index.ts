import { z } from 'zod';
import { CONNECTION, defineNemesis, type Nemesis } from '../../src/internal.js';
import { ConnectionFault, type Blow } from './fault.js';

/** Longer than the usual read timeouts of drivers, which are 3 and 5 s. */
const HOLD_MS = 6000;

const KINDS = {
  'lost-reply': {
    description: 'Discards some replies after the node has acted, and resets their connections.',
    // A run with few faults gets the one that makes the most drivers repeat a write.
    favored: () => true,
  },
  reset: 'Resets the connections of some requests before those arrive.',
  'held-request': 'Holds some requests back for 6 s, so that a driver times out before they arrive.',
};

const BLOWS: Readonly<Record<keyof typeof KINDS, Blow>> = {
  'lost-reply': { side: 'replies', action: 'cut' },
  reset: { side: 'requests', action: 'cut' },
  'held-request': { side: 'requests', action: 'hold' },
};

const schema = z.object({ share: z.number().gt(0).max(1), holdMs: z.number().positive().exactOptional() });

const { kindScopeNodes: _, ...unscoped } = defineNemesis({
  name: CONNECTION,
  description: 'Interrupts or delays requests and replies between clients and nodes, and lets drivers retry them.',
  needs: ['client-links'],
  insideOperations: true,
  kinds: KINDS,
  parameters: {
    schema,
    // With a larger share, the handshake of a new connection would rarely get through.
    draw: (kind) => ({ share: 0.2, ...(BLOWS[kind].action === 'hold' && { holdMs: HOLD_MS }) }),
  },
  prepare: ({ kind, share, holdMs }, run) => new ConnectionFault(run, { kind, share, holdMs, ...BLOWS[kind] }),
});

/**
 * It acts on all clients, so it cannot be aimed at a tier or a group. A register shows a repeated write only if another
 * write comes between its two runs.
 */
export const connectionNemesis: Nemesis = { ...unscoped, hitsClients: true, needsContention: true };
