/** What the main thread and the thread that watches it tell each other. */
import type { Frame } from './frames.js';
import type { Affairs } from './succession.js';

export const BEAT_MS = 500;

/** The main thread's sign of life, with the limits that apply if it is the last one. */
export interface Beat {
  /** After this time, a call into the user's code that does not return is ended. */
  readonly limitMs: number;
  /** After this time, the process is ended if its thread cannot even be interrupted. */
  readonly fatalMs: number;
  /** The same if the thread is known to be in a function of the user's. */
  readonly fatalInCallMs: number;
  /** Those that have changed. */
  readonly affairs: Affairs;
}

/** How a command was started. */
export interface Start {
  readonly argv: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
}

/** What the watching thread gets at its start. */
export interface Watched {
  /** Undefined in a controller. */
  readonly start: Start | undefined;
  /** Shared memory for the name of the user's function that is running. It ends at the first zero. */
  readonly called: Uint8Array;
}

/** Reaches the main thread as an uncaught exception, just before the call is ended. */
export interface Block {
  readonly blockedBy: Frame;
}

export const isBlock = (error: unknown): error is Block => Object.hasOwn(error ?? {}, 'blockedBy');
