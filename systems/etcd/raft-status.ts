import { z } from 'zod';
import type { Endpoint, Exchanger, NodeStatus } from '../../src/internal.js';

/** Timeout for a status request, in milliseconds. */
const STATUS_MS = 2000;

/** Raft prints IDs in hexadecimal, and the API in decimal. */
const memberId = z
  .string()
  .regex(/^[\da-f]+$/)
  .transform((hex) => BigInt(`0x${hex}`).toString());
const raftSchema = z.object({
  id: memberId,
  lead: memberId,
  raftState: z.string(),
  term: z.number(),
  commit: z.number(),
  applied: z.number(),
});
const varsSchema = z.object({ 'raft.status': raftSchema });

export type RaftStatus = z.infer<typeof raftSchema>;

/**
 * Reads a member's Raft state, which its Raft loop copies in one step. The maintenance API cannot replace this: its
 * term is that of the last applied entry, so it shows a new leader in its predecessor's term.
 *
 * Returns undefined if there is no answer. After a start, there is none until the member has reached a quorum.
 */
export async function raftStatusAt(
  http: Pick<Exchanger, 'exchange'>,
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<RaftStatus | undefined> {
  const exchange = await http.exchange('GET', endpoint, '/debug/vars', undefined, { timeoutMs: STATUS_MS, signal });
  return exchange.kind === 'answer' ? varsSchema.safeParse(exchange.body).data?.['raft.status'] : undefined;
}

/** Converts a Raft state to the monitor's format. `leader` is the node of the member `lead`, if that is known. */
export function nodeStatusOf({ raftState, term, commit, applied }: RaftStatus, leader: string | undefined): NodeStatus {
  return {
    role: raftState
      .replace(/^State/, '')
      .replace('Pre', 'pre-')
      .toLowerCase(),
    term: String(term),
    gauges: { commit, applied },
    ...(leader === undefined ? {} : { leader }),
  };
}
