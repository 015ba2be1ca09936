import { z } from 'zod';

/**
 * How the clocks of a program are that libfaketime does not reach: it is only `starting`; all are `reached` by
 * libfaketime, and there are none; all can be `set`; or some have to be replaced first, and are `missing`.
 */
export const clocksStateSchema = z.enum(['starting', 'reached', 'set', 'missing']);
export type ClocksState = z.infer<typeof clocksStateSchema>;

/**
 * What the controller asks of the program in the container that joins a node's processes; a line of JSON each, as with
 * the agent in the holder.
 */
export const clocksRequestSchema = z.discriminatedUnion('op', [
  z.object({ op: z.literal('ping') }),
  /** Sets what can be set; without an offset only looks. Answered with the state. */
  z.object({ op: z.literal('set'), offsetMs: z.number().exactOptional() }),
  /** Replaces what is missing, of processes that are frozen. Answered with the state. */
  z.object({ op: z.literal('replace'), offsetMs: z.number() }),
  /** Answered with what a process is told that the time is, milliseconds since 1970, or null if there is none. */
  z.object({ op: z.literal('read') }),
]);
export type ClocksRequest = z.infer<typeof clocksRequestSchema>;
