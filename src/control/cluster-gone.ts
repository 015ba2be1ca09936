import { FaultlineError } from '../errors.js';

/**
 * Whether the teardown of a cluster says that faultline had lost its hold on the nodes. That error replaces whatever
 * else the run has ended with, which may be a mere symptom.
 */
export const isClusterGone = (error: unknown): boolean =>
  error instanceof FaultlineError && error.code === 'cluster-gone';
