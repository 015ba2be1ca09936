/** The findings among the first operations of a load, where those are the trial of the client. */
import type { Anomaly } from '../../src/plugin/checker.js';

export const CHECK_RESULTS =
  "Compare the client's functions and their results with what the workload expects, and look for a missing await. If " +
  'the file is right, add "export const trustClient = true" to get a verdict on the server.';

/** Stays the same as the history grows. A finding that names no operations has only its words. */
export function identityOf({ kind, ops, message }: Anomaly): string {
  return `${kind} ${ops.length > 0 ? ops.join(' ') : message}`;
}
