/** What the trigger and the load of a step can see and do. `runner/run/record/rounds/` provides it. */
import type { OpDraft } from '../../src/generator/types.js';
import type { FaultCourse, Nemesis } from '../../src/plugin/nemesis.js';
import type { Run } from '../../src/plugin/system.js';
import type { Random } from '../../src/random/random.js';

/** The longest wait for an event, in elections, unless the step sets another. */
export const MOST = 5;
/** How often a wait for a few writes looks at them. */
export const WRITES_POLL_MS = 2;

/** Measures time in elections: how long the system takes to replace a leader. Waits reject when the load ends. */
export interface Timer {
  readonly unitMs: number;
  /** The time since the load began. */
  readonly elapsedMs: number;
  readonly signal: AbortSignal;
  sleep(units: number): Promise<void>;
  /** Polls until the condition holds or the time is up, and returns whether it held. */
  until(condition: () => boolean | Promise<boolean>, limitMs: number, everyMs?: number): Promise<boolean>;
}

/** How well the clients are being served. */
export interface Progress {
  /** The numbers of successful writes, and of all that have begun. */
  readonly writes: number;
  readonly begunWrites: number;
  readonly isWriting: boolean;
  /** The nodes whose clients have completed an operation that began at this time or later. */
  servedSince(timeNs: number): readonly string[];
}

/** Decides which clients work, and which operations they choose. */
export interface Clients {
  /** At these nodes, or at all, only the first client works. */
  hold(nodes?: readonly string[]): void;
  /** Only the clients of these nodes work. If they are in a tier without clients, any client may reach them. */
  favor(nodes: readonly string[]): void;
  /**
   * Only every second client of a node works, or its only one. In most built-in workloads with reads, every second
   * client does not write.
   */
  favorReaders(clients: number): void;
  /** All clients work, but begin only the operations that match. */
  allowOnly(matches: (op: OpDraft) => boolean): void;
  release(): void;
}

/** The round that is being played. */
export interface RoundStage {
  readonly run: Run;
  readonly timer: Timer;
  readonly progress: Progress;
  readonly clients: Clients;
  /** Raises the rate until the result is disposed of. Returns undefined if the history has no room for that. */
  beginBurst(): Disposable | undefined;
}

/** One step of that round. Its waits also note what they have seen, for the round's goals. */
export interface Stage extends RoundStage {
  readonly random: Random;
  readonly nemesis: Pick<Nemesis, 'needs'> | undefined;
  /** The nodes that the fault has hit. Shortly before its start, those that it would take, in that order. */
  readonly targets: readonly string[];
  /** The leader before the fault, if it is known. */
  readonly leader: string | undefined;
  /** The winner of the round's latest election, if it had one. */
  readonly successor: string | undefined;
  /** The course of the fault, if it steers an election. */
  readonly course: FaultCourse | undefined;
  /** Waits until a node that the fault has spared leads. Here and below, `most` limits the wait, in elections. */
  awaitSuccessor(most?: number): Promise<void>;
  /** Waits until the targets have missed enough writes to need a snapshot. */
  leaveBehind(most?: number): Promise<void>;
  /** Asks the other nodes to compact their logs. With `most`, they may still be doing so afterward. */
  compactLogs(most?: number): Promise<void>;
}
