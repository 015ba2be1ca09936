import { z } from 'zod';
import { maybe, request } from '../../shared/helpers/requests.js';

/**
 * The state of a program's clocks:
 * - `starting`: it is too early to know.
 * - `reached`: libfaketime reaches all of them.
 * - `set`: libfaketime misses some, but all of those can be set.
 * - `missing`: some must be replaced before they can be set.
 */
const clocksStateSchema = z.enum(['starting', 'reached', 'set', 'missing']);
export type ClocksState = z.infer<typeof clocksStateSchema>;

/** Requests to the helper in the container that joins a node's processes. */
export const CLOCK_REQUESTS = {
  /** Sets the clocks that can be set. Without an offset, it only returns the state. */
  set: request({ offsetMs: z.number().exactOptional() }, clocksStateSchema),
  /** Replaces the missing clocks of frozen processes. */
  replace: request({ offsetMs: z.number() }, clocksStateSchema),
  /** The time seen by a process with a replaced clock, if any, in milliseconds since 1970. */
  read: request({}, maybe(z.number())),
  /** See `Node.seenClocks`. */
  seenClocks: request({}, z.record(z.string(), z.string())),
};
