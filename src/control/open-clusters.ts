/** A cluster that is being provisioned or in use. */
export interface OpenCluster {
  /** Ends its run with this error. */
  readonly lose: (error: Error) => void;
  /** Tears it down. Idempotent. */
  readonly remove: () => Promise<void>;
}

/** Those of this process, so that they can be removed even if their runs never get to that. */
export const openClusters = new Set<OpenCluster>();
