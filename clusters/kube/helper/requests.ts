import { z } from 'zod';
import { DONE, request } from '../../shared/helpers/requests.js';

/** A helper that hears nothing for this long ends its faults. */
export const SILENCE_MS = 20_000;

/** Requests to the helper that sees the processes of a pod's container. */
export const PROCESS_REQUESTS = {
  /** The user and group of the program, and why the helper cannot trace it, if it cannot. */
  look: request({}, z.object({ user: z.int(), group: z.int(), obstacle: z.string().optional() })),
  pause: request({}, DONE),
  resume: request({}, DONE),
  /** The helper usually dies with the program, before it can answer. */
  kill: request({}, DONE),
  setClock: request({ offsetMs: z.number() }, DONE),
  /** The time that the program sees, in milliseconds since 1970. */
  readClock: request({}, z.number()),
  /** See `Node.seenClocks`. */
  seenClocks: request({}, z.record(z.string(), z.string())),
};
