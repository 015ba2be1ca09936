import { z } from 'zod';
import { statusReader } from '../shared/service.js';

const statusSchema = z.object({
  node: z.number(),
  role: z.string(),
  ballot: z.string(),
  leader: z.number().optional(),
  established: z.boolean(),
  commit: z.number(),
  applied: z.number(),
  leaseMs: z.number(),
  snapshot: z.number(),
  incarnation: z.number(),
  member: z.boolean(),
  membership: z.object({
    epoch: z.number(),
    voters: z.array(z.object({ id: z.number(), at: z.string() })),
    highestId: z.number(),
  }),
  // Validated in place, because copying the counters would take half of the time spent on statuses.
  counters: z.custom<Readonly<Record<string, number>>>(areNumbers),
  wallMs: z.number().optional(),
});

function areNumbers(counters: unknown): boolean {
  if (typeof counters !== 'object' || counters === null) return false;
  for (const name in counters) if (typeof (counters as Record<string, unknown>)[name] !== 'number') return false;
  return true;
}

/** The fields of GET /status that faultline uses. */
export type PaxosStatus = z.infer<typeof statusSchema>;

/** Returns the node's status, or undefined if it does not respond in time. */
export const askStatus = statusReader(statusSchema);

/**
 * Returns the name of the node that a member runs on. Initial members have their node's number as their ID, and later
 * members carry the name in `at`.
 */
export function placeOf({ voters }: PaxosStatus['membership'], id: number): string {
  const at = voters.find((voter) => voter.id === id)?.at ?? '';
  return at === '' ? `n${id}` : at;
}
