/** What stepping has learned and done so far in a run. It outlasts the load, so that no round is played twice. */
import { LockScripts } from '../statements/redis-locks.js';
import { Ownership } from './ownership.js';
import type { Profile } from './points.js';
import type { Sent } from './scene.js';

export class Memory {
  readonly ownership = new Ownership();
  /** The shapes that were seen while no call was running. A call may use them too. */
  readonly idleShapes = new Set<string>();
  /** The tables that each of those changes. */
  readonly idleWrites = new Map<string, readonly string[]>();
  /** The same for all times between two calls, and not only for those in which stepping has waited for jobs. */
  readonly jobShapes = new Set<string>();
  readonly lockScripts = new LockScripts();
  readonly profiles = new Map<string, Profile>();
  /** The statements of the last call of each serial order. */
  readonly sequels = new Map<string, readonly Sent[]>();
  /** The rounds that were to be interrupted, and those after which a service had to be restarted. */
  interruptions = 0;
  restarts = 0;
  /** Until this time, errors may be due to an interruption. */
  disturbedUntilNs = 0;
  readonly #played = new Set<string>();
  #rounds = 0;

  /** Whether a job changes a table with a statement that no call sends. Otherwise the two cannot be told apart. */
  isChangedByJob(table: string): boolean {
    return [...this.idleWrites].some(([shape, tables]) => tables.includes(table) && !this.ownership.shapes.has(shape));
  }

  /** Numbers the rounds. */
  nextSerial(): number {
    return ++this.#rounds;
  }

  /** Returns false if a round of this name has been claimed before. */
  claim(name: string): boolean {
    const isNew = !this.#played.has(name);
    this.#played.add(name);
    return isNew;
  }
}
