import { z } from 'zod';
import { maybe, request } from '../../shared/helpers/requests.js';

/**
 * How the clocks of a program are that libfaketime does not reach: it is only `starting`; all are `reached` by
 * libfaketime, and there are none; all can be `set`; or some have to be replaced first, and are `missing`.
 */
const clocksStateSchema = z.enum(['starting', 'reached', 'set', 'missing']);
export type ClocksState = z.infer<typeof clocksStateSchema>;

/** Requests to the helper in the container that joins a node's processes. */
export const CLOCK_REQUESTS = {
  /** Sets the clocks that can be set; without an offset it only looks. */
  set: request({ offsetMs: z.number().exactOptional() }, clocksStateSchema),
  /** Replaces the missing clocks of frozen processes. */
  replace: request({ offsetMs: z.number() }, clocksStateSchema),
  /** The time that such a process sees, if there is one, in milliseconds since 1970. */
  read: request({}, maybe(z.number())),
};
