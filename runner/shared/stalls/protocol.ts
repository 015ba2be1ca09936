/** What the main thread and the thread that watches it tell each other. */
import type { Frame } from './frames.js';

export const BEAT_MS = 500;

/** The main thread's sign of life, with the limits that apply if it is the last one. */
export interface Beat {
  /** After this time, a call into the user's code that does not return is ended. */
  readonly limitMs: number;
  /** After this time, the process is killed if its thread cannot even be interrupted. */
  readonly fatalMs: number;
}

/** Reaches the main thread as an uncaught exception, just before the call is ended. */
export interface Block {
  readonly blockedBy: Frame;
}

export const isBlock = (error: unknown): error is Block => Object.hasOwn(error ?? {}, 'blockedBy');
