import type { Compatible } from '../shared/compatible.js';
import type { TransactionFacts } from './known-transactions.js';
import type { Risk } from './power.js';

/** What one server says about itself. */
export interface Server extends TransactionFacts {
  /** The product and its version. */
  readonly version: string;
  /** Set if it only speaks the protocol. Its settings are then unknown. */
  readonly compatible?: Compatible;
  /** Set if it is the original with distributed tables, such as Citus. */
  readonly extension?: Compatible;
  readonly isPrimary: boolean;
  /** For a replica, whether it is receiving changes, as far as the account can tell. */
  readonly follows: boolean;
  /** The setting, if any, with which the server may lose data when it is killed. */
  readonly volatile: string | undefined;
  /** The settings with which a power failure can do harm. */
  readonly risks: readonly Risk[];
}

export type Labeled<S> = S & { readonly label: string };

/** How the servers work together. */
export interface Topology {
  readonly summary: string;
  /** Whether only one of several nodes accepts writes. */
  readonly hasPrimary: boolean;
  /** Whether only the first node has faultline's table. */
  readonly usesFirstNode?: boolean;
  /** The nodes at which reads may lag behind. */
  readonly lagging: 'none' | 'replicas' | 'all';
  /** Whether the cluster needs an operator once all of its nodes have stopped. */
  readonly needsBootstrap?: boolean;
  /** Whether a read can see a commit that is not yet durable. */
  readonly showsEarly?: boolean;
  /** Whether something promotes a replica, if the servers can tell. */
  readonly failover?: boolean;
  /** How long a failover takes at most, if the servers can tell. */
  readonly detectionMs?: number;
  /** False if a node that was stopped does not come back by itself. */
  readonly durable?: boolean;
  /** Whether a member that is cut off leaves the group, and is slow to return. */
  readonly expels?: boolean;
  /** If a failover can lose acknowledged writes, the setting that prevents it, as a sentence. */
  readonly lossCure?: string;
  /** Why a power failure can harm a cluster that fails over, even if each server is durable. */
  readonly clusterRisk?: string;
}
