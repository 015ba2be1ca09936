import type { System } from '../../src/plugin/system.js';
import { FULL_DISK } from '../store/deployed.js';
import type { Plan } from '../store/schema.js';

/** The facts about a target that follow from a stored plan. They need neither the user's code nor the nodes. */
export interface TargetTraits {
  /** faultline ships the adapter and sets up the nodes, so it knows that they form a single group. */
  readonly isBundled: boolean;
  /** faultline has recognized the database and read its settings, which give its timing, groups and shards. */
  readonly hasReadSettings: boolean;
  /** The user has configured the nodes or written the client, so a failure may be a mistake in that. */
  readonly hasUsersSetup: boolean;
  /** The user has chosen the client, so the system may promise less than the workload's default. */
  readonly mayPromiseLess: boolean;
  /** The user's code performs the operations, so its driver may send a write again. */
  readonly mayResend: boolean;
  /** The user's code begins and ends the transactions, and so decides their isolation level. */
  readonly hasUsersTransactions: boolean;
  /** The user's code makes the calls, so its driver may send a write again without saying so. */
  readonly hasUsersDriver: boolean;
  /** Rounds with transactions get the workload's `clientsPerGroup`, and faults that aim at replicated commits. */
  readonly crowdsTransactions: boolean;
  /** The nodes start before the run does, so their logs begin with lines that it has not caused. */
  readonly hasOldLogs: boolean;
  /** A restart takes many seconds, so a load with faults must be longer. */
  readonly restartsSlowly: boolean;
  /**
   * A member loses its data only after its removal has been confirmed. Undoing such a change may take a minute, and
   * may fail.
   */
  readonly confirmsRemovals: boolean;
  /** What may be wrong with the user's project. It is added to the error of a failed start. */
  readonly caveat?: string;
  /** The services that use the nodes and are not started, such as the application of a database. */
  readonly unstartedUsers?: readonly string[];
  readonly remedies: Remedies;
}

/** The parts of messages that tell the user where to change something. */
export interface Remedies {
  /** Where settings such as `detectionMs` belong: "the adapter". */
  readonly settingsFile: string;
  /** What would name the leader: "status in the adapter". */
  readonly status: string;
  /** The same as an instruction, without a period: "Add status to the adapter". */
  readonly addStatus: string;
  /** A setting as the user writes it: `durable: false`, or `export const durable = false` in a client file. */
  readonly setting: (name: string, value: string) => string;
  /** Says how to try the client of this plan by itself. */
  checkClient(plan: Plan): string;
  /** Says what to do if no traffic has used the links. `ofChecker` is the advice of the checker that has noticed. */
  useLinks(plan: Plan, ofChecker: string): string;
}

/** A kind of fault that a target does not get in this run. */
export interface SparedKind {
  /** For example, `disk/bit-flip`. */
  readonly fault: string;
  readonly use: 'if named' | 'never';
  readonly why: string;
}

export const FULL_DISK_SPARED = `it puts the data on a small tmpfs, so it runs only with --nemesis ${FULL_DISK}`;

/** Whether the nodes keep their usual disks, because the run may not fill them. */
export function sparesFullDisk(spared: readonly SparedKind[]): boolean {
  return spared.some(({ fault }) => fault === FULL_DISK);
}

/** Whether some part of a run is the user's, and may be set up wrong. */
export function isUsersSystem({ plugins = [] }: Plan, { hasUsersSetup }: TargetTraits): boolean {
  return hasUsersSetup || plugins.length > 0;
}

/** Whether faultline knows how the system works inside, and not only how to talk to it. */
export function isWellKnown({ isBundled, hasReadSettings }: TargetTraits, { mayHaveLeases = false }: System): boolean {
  return isBundled || (hasReadSettings && !mayHaveLeases);
}
