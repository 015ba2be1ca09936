import type { Random } from '../random/random.js';
import type { FileSystem } from './file-system.js';

/**
 * The operating system of a simulated program. The program does everything through this interface, so the simulation
 * controls all that happens to it. None of its callbacks run after it exits or is killed.
 */
export interface Machine {
  /** The node's name. */
  readonly node: string;
  readonly files: FileSystem;
  /** The node's monotonic clock, in milliseconds. It never goes back, and runs at its own rate. */
  monotonicMs(): number;
  /** The node's wall clock, in milliseconds. */
  wallMs(): number;
  /** Calls `run` once, after `ms` on the node's clock. Returns a function that cancels the timer. */
  after(ms: number, run: () => void): () => void;
  /** Calls `run` repeatedly. Returns a function that cancels the timer. */
  every(ms: number, run: () => void): () => void;
  /** Calls `run` at the end of this turn of the event loop, after all input so far has been handled. */
  soon(run: () => void): void;
  /**
   * Notifies the simulation that the program has resolved some of its own promises. Promises from `files` do not need
   * this. See Simulation.stirs.
   */
  stir(): void;
  /** Returns a random integer below `bound`. Each incarnation gets a different sequence. */
  random(bound: number): number;
  /** Writes one or more lines to the node's log. */
  write(text: string): void;
  /** Reports the program's current role, such as `leader` or `follower`, for diagrams. */
  role(name: string): void;
  /** Ends the program. */
  exit(code: number): void;
  /** Sets the SIGTERM handler. Without one, SIGTERM ends the program. */
  onTerminate(run: () => void): void;
  /**
   * Sends a message to another node. It may be delayed, duplicated or lost. The message is not copied, so neither side
   * may modify it afterward.
   */
  send(to: string, message: unknown): void;
  /** Sets the handler for messages from other nodes. */
  receive(run: (from: string, message: unknown) => void): void;
  /** Sets the handler for client requests, which must answer each request once. */
  serve(run: (request: SimulatedRequest, answer: (answer: SimulatedAnswer) => void) => void): void;
}

/** The simulated form of an HTTP request with a JSON body. */
export interface SimulatedRequest {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly body: unknown;
}

export interface SimulatedAnswer {
  readonly status: number;
  readonly body: unknown;
}

/** The result of a request to a real or simulated node. */
export type Exchange =
  | { readonly kind: 'answer'; readonly status: number; readonly body: unknown }
  /** No connection was made, so nothing reached the server. */
  | { readonly kind: 'not-sent'; readonly message: string }
  /** The request may have been executed. */
  | { readonly kind: 'lost'; readonly code: 'timeout' | 'connection-lost' | 'bad-answer'; readonly message: string };

/** Describes a message for a diagram. See TracedMessage. */
export interface MessageWords {
  readonly sort: string;
  readonly detail?: string;
  readonly routine?: true;
}

/**
 * The themes that a simulated run can focus on:
 * - `leaders`: leader changes, where a lost leader is detected quickly and replaced at once
 * - `disks`: stored data
 * - `time`: logic that depends on clocks, such as leases
 * - `members`: membership changes
 * - `duels`: competing proposers that obstruct each other; these runs are not required to make progress
 */
export const RUN_MATTERS = ['leaders', 'disks', 'time', 'members', 'duels'] as const;
export type RunMatter = (typeof RUN_MATTERS)[number];

/** Runs a system in a simulation. Its programs must be written against Machine. */
export interface Simulation {
  /**
   * Runs the program in `file`, the URL that the system passed to Node.javascript. Returns the exit code if the program
   * exits immediately, or undefined if it keeps running. An exception counts as a defect.
   */
  run(file: string, argv: readonly string[], machine: Machine): number | undefined;
  /** Returns the clock rate error that the system tolerates with these parsed options. 0.01 means 1%. */
  clockErrorRate(options: unknown): number;
  /**
   * Draws random system options that vary its behavior within the range it supports. If the run has a theme (`matter`),
   * they favor it.
   */
  draw?(
    random: Random,
    run: { readonly nodes: number; readonly matter?: RunMatter },
  ): Readonly<Record<string, unknown>>;
  /** The themes that the system supports. Defaults to all. */
  readonly matters?: readonly RunMatter[];
  /**
   * Set if the programs call `Machine.stir` whenever they resolve their own promises. Otherwise the simulation has to
   * check after every event. A missing call only delays the continuation slightly.
   */
  readonly stirs?: boolean;
  /** Describes a message between nodes. */
  describe(message: unknown): MessageWords;
  /** Returns only the `sort` that `describe` would return. */
  sortOf(message: unknown): string;
}
