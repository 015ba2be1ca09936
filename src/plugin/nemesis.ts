import type { Capability } from '../control/capability.js';
import type { Generator } from '../generator/types.js';
import type { Random } from '../random/random.js';
import type { Run } from './system.js';

/** The record of a fault in the history, with enough detail for a report or a replay. */
export interface FaultValue {
  /** The kind of fault, such as `majority-minority`, `one-way` or `leader`. */
  readonly kind: string;
  /** The names of the affected nodes. */
  readonly targets?: readonly string[];
  /** For each receiver, the senders that it cannot hear. */
  readonly grudge?: Readonly<Record<string, readonly string[]>>;
  /** Set if the clients should read all data before the fault is healed. A run with audits then makes one. */
  readonly awaitsReads?: boolean;
  /** The parameters that the fault has settled by itself. `replay` and `shrink` add them to those that it had. */
  readonly settled?: Readonly<Record<string, unknown>>;
  /** Additional details, such as `drop: 'reset'` or `delayMs: 200`. */
  readonly [detail: string]: unknown;
}

/** The record of a fault's end, which says whether it took effect and whether it was healed. */
export interface FaultEnd extends FaultValue {
  /** Whether the fault had an observed effect, with a description of the evidence. */
  readonly effect: { readonly observed: boolean; readonly evidence: string };
  /** Set if a part of the fault was not seen to work. A round that needs each of its faults then does not count. */
  readonly isPartial?: true;
  /** Whether healing was confirmed, with a description of the evidence. */
  readonly healed: { readonly observed: boolean; readonly evidence: string };
  /** Why this fault cannot be injected or verified here, however long the run is. An unknown verdict quotes it. */
  readonly obstacle?: string;
  /** Set if the program made no use of what the fault changes. Only a run that names the nemesis then requires it. */
  readonly isUnnoticed?: true;
}

/** Which groups of nodes a kind of fault takes. If only one is named, the other nodes form a second. */
export interface GroupRule {
  /** The largest number of groups. */
  readonly max?: number;
  /** If set, the nodes that are not named always form a further group. */
  readonly coversAll?: boolean;
}

/**
 * The tiers from which a fault takes its targets: any that keep `data`, or only those with enough `replicas` to keep a
 * majority without one.
 */
export type Hits = 'data' | 'replicas';

export interface NemesisCall {
  /** `start` injects a fault, and `stop` heals it. */
  readonly f: 'start' | 'stop';
  /** The generator's seeded choices: the kind, and any targets that do not depend on the state of the run. */
  readonly value: unknown;
}

/** A component that injects faults. It tracks its active faults, so that `stop` and `heal` undo exactly those. */
export interface Nemesis {
  readonly name: string;
  readonly description: string;
  /**
   * The capabilities that all its faults require. They also determine how the faults are paced, how reports show them,
   * and whether they can explain lost data.
   */
  readonly needs: readonly Capability[];
  /** How reports label an affected node, such as "without power". The default, such as "killed", depends on `needs`. */
  readonly stateLabel?: string;
  /**
   * The kinds of fault, each with a description. If `run.paces[name].kinds` is set, the generator must use only those
   * kinds; faultline does not enforce this.
   */
  readonly kinds: Readonly<Record<string, string>>;
  /** The additional capabilities that each kind requires. A kind is skipped if they are unavailable. */
  readonly kindNeeds?: Readonly<Record<string, readonly Capability[]>>;
  /** The minimum number of nodes for each kind, 1 by default. A kind is skipped on smaller clusters. */
  readonly kindNodes?: Readonly<Record<string, number>>;
  /**
   * The minimum number of nodes in a scope for each kind. Without this field, `--nemesis` cannot aim the nemesis at a
   * scope. With it, the generator and `drawFault` must honor `run.paces[name].scoped`.
   */
  readonly kindScopeNodes?: Readonly<Record<string, number>>;
  /** The kinds that aim at the leader. */
  readonly kindsAtLeader?: readonly string[];
  /** The kinds that hit only some tiers. */
  readonly kindHits?: Readonly<Record<string, Hits>>;
  /** The kinds that a run uses only if `--nemesis` names them. */
  readonly kindsIfNamed?: readonly string[];
  /** The kinds for which `--nemesis` names groups of nodes, as in `partition/split:n1+n2/n3`. */
  readonly kindGroups?: Readonly<Record<string, GroupRule>>;
  /**
   * Set if each fault steers an election. Such a fault is a round of its own: its start gets the measured `electionMs`,
   * and it is stopped once it has `played`.
   */
  readonly steers?: true;
  /**
   * Set if its faults hit operations between two of their steps. While one is in force, the built-in workloads use many
   * keys, so that many operations are under way and a later write rarely hides the damage.
   */
  readonly insideOperations?: true;
  /** Set with `insideOperations` if its damage shows only where other operations meet it. The keys then stay few. */
  readonly needsContention?: true;
  /**
   * Set if it hits the calls of clients, and harms no node. It acts less often beside other nemeses, and a client
   * that cannot be interrupted does not count against it unless `--nemesis` names it.
   */
  readonly hitsClients?: true;
  /**
   * Returns the random parameters of a fault of this kind, or undefined if the run does not allow the kind. A round of
   * faults adds `kind` and `order` (the nodes, targets first) to make the value of a `start`. A nemesis without this
   * method follows its own generator beside the rounds.
   */
  drawFault?(kind: string, random: Random, run: Run): object | undefined;
  /** Whether it has places left that it must hit once. A load of independent faults without `--time` waits for them. */
  readonly owesFaults?: (run: Run) => boolean;
  /** Creates an instance for one run. */
  create(run: Run): RunningNemesis;
}

/** The milestones of a fault that takes its own course after its start. Neither promise rejects. */
export interface FaultCourse {
  /** The writes that matter have begun, and further ones would only hide a loss. */
  readonly written: Promise<void>;
  /** The fault has nothing more to do, and can be stopped. */
  readonly played: Promise<void>;
}

export interface RunningNemesis {
  /** Returns the schedule for the load phase, which alternates start and stop. Its choices depend only on the seed. */
  generator(random: Random): Generator;
  /**
   * Does the slow work that a fault would otherwise begin with, so that it arrives on time. It is awaited before each
   * round that uses this nemesis, or once before a load without rounds. It must be cheap to repeat, and leave nothing
   * to heal. `invoke` must also work without it.
   */
  prepare?(signal: AbortSignal): Promise<void>;
  /**
   * Injects or heals a fault. Returns a FaultValue for start and a FaultEnd for stop, which becomes the completion's
   * value. If it throws, the error is recorded and the run continues.
   */
  invoke(call: NemesisCall, signal: AbortSignal): Promise<FaultValue | FaultEnd>;
  /** The course of the active fault, if the nemesis `steers`. */
  readonly course?: FaultCourse | undefined;
  /** Heals all active faults, verifies that they are gone, and returns a record for each. Idempotent. */
  heal(signal: AbortSignal): Promise<readonly FaultEnd[]>;
}

/** Returns the kinds of fault that are possible with the given number of nodes. */
export function kindsOn(
  nodes: number,
  { kinds, kindNodes = {} }: Pick<Nemesis, 'kinds' | 'kindNodes'>,
): readonly string[] {
  return Object.keys(kinds).filter((kind) => (kindNodes[kind] ?? 1) <= nodes);
}

/** Returns the minimum number of nodes on which a nemesis can inject any fault. */
export function leastNodes({ kinds, kindNodes = {} }: Pick<Nemesis, 'kinds' | 'kindNodes'>): number {
  return Math.min(...Object.keys(kinds).map((kind) => kindNodes[kind] ?? 1));
}

/** Returns every capability that the nemeses might use, whether or not it is available. */
export function needsOf(nemeses: readonly Nemesis[]): readonly Capability[] {
  return [...new Set(nemeses.flatMap(({ needs, kindNeeds = {} }) => [...needs, ...Object.values(kindNeeds).flat()]))];
}
