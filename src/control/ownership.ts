import { z } from 'zod';
import { FaultlineError } from '../errors.js';
import type { Deployment } from './deployment.js';

/** Whose the nodes are. It decides what faultline may do to them, and what it must undo afterward. */
export interface Ownership {
  /**
   * `ours` are started for the run and end with it. `borrowed` ones were running before, may restart by themselves, and
   * are restored afterward. To those that are `out-of-reach`, faultline can only connect.
   */
  readonly processes: 'ours' | 'borrowed' | 'out-of-reach';
  /** `disposable` data is removed with the nodes. The `users` data outlasts the run, and others may depend on it. */
  readonly data: 'disposable' | 'users';
}

export const ownershipSchema = z.object({
  processes: z.enum(['ours', 'borrowed', 'out-of-reach']),
  data: z.enum(['disposable', 'users']),
}) satisfies z.ZodType<Ownership>;

/** Nodes that exist only for the run. */
export const OWN_NODES: Ownership = { processes: 'ours', data: 'disposable' };
/** The user's running containers or pods. */
export const BORROWED_NODES: Ownership = { processes: 'borrowed', data: 'users' };
/** Servers of which faultline has only the addresses. */
export const REMOTE_NODES: Ownership = { processes: 'out-of-reach', data: 'users' };

/** A cluster, or what a plan says about one. */
export interface Owned {
  readonly ownership?: Ownership | undefined;
}

/** Returns whose the nodes of a cluster are. Unless it says otherwise, they exist only for the run. */
export function ownershipOf({ ownership = OWN_NODES }: Owned): Ownership {
  return ownership;
}

/** Whether everything that a run writes to these nodes is removed with them. */
export function hasDisposableData(cluster: Owned): boolean {
  return ownershipOf(cluster).data === 'disposable';
}

/** Whether the user has named the nodes by their addresses, and not as a project, containers or pods. */
export function isAddressedByUser({ processes, data }: Ownership): boolean {
  return data === 'users' && processes !== 'borrowed';
}

interface Declaring {
  readonly name: string;
  ownership?(deployment?: Deployment): Ownership;
}

/** Returns what a provider declares, if anything. Throws FaultlineError `bad-plugin` (usage) if that is invalid. */
export function declaredOwnership(provider: Declaring, deployment?: Deployment): Ownership | undefined {
  if (provider.ownership === undefined) return undefined;
  const parsed = ownershipSchema.safeParse(provider.ownership(deployment));
  if (parsed.success) return parsed.data;
  throw new FaultlineError('bad-plugin', `cluster "${provider.name}": ownership returned no valid processes and data`, {
    kind: 'usage',
    hint: "Return { processes: 'ours', 'borrowed' or 'out-of-reach', data: 'disposable' or 'users' }.",
  });
}

/** Says in a new cluster whose its nodes are. It is changed in place, because it may be a class instance. */
export function withOwnership<T extends Owned>(cluster: T, ownership: Ownership): T {
  return Object.assign(cluster, { ownership });
}
