/** A cluster that is being provisioned or in use. */
export interface OpenCluster {
  readonly provider: string;
  readonly runId: string;
  /** Ends its run with this error. */
  readonly lose: (error: Error) => void;
  /** Tears it down. Idempotent. */
  readonly remove: () => Promise<void>;
}

/** Those of this process, so that they can be removed even if their runs never get to that. */
export const openClusters = new Set<OpenCluster>();

/** The functions to call when a cluster opens, before it has made anything. */
export const openingListeners = new Set<() => void>();

let isSucceeding = false;

/** Cleans up after an earlier program of this process, whose leftovers still name it as their owner. */
export async function asSuccessor(clean: () => Promise<void>): Promise<void> {
  isSucceeding = true;
  await clean().finally(() => (isSucceeding = false));
}

/** Whether an owner with this process ID is such an earlier program. */
export const isPredecessor = (pid: number): boolean => isSucceeding && pid === process.pid;
