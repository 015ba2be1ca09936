/** A set of nodes that run the same program for the same purpose, such as the gateways of a store. */
export interface Tier {
  /** The user's name for it, such as `volume` for the services volume1 and volume2. */
  readonly name: string;
  /** The names of its nodes: `n1`, `n2` and so on. */
  readonly nodes: readonly string[];
  readonly hasClients: boolean;
  /** False if its nodes keep nothing that must outlast a restart, so that all of them may go down at once. */
  readonly keepsData: boolean;
}

/** Whether the nodes of a tier stand in for each other, so that it needs a quorum and may fail over. */
export function isReplicated({ nodes, keepsData }: Tier): boolean {
  return keepsData && nodes.length > 1;
}
