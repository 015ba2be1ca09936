/** What has been learned about which steps belong to their call, and which to a quick job that it has started. */
import type { Hold } from '../../src/history/holds.js';
import { nameOfPoint, type Step } from './points.js';

export class Ownership {
  /** The shapes that calls send when they run alone. */
  readonly shapes = new Set<string>();
  /** By call and point, whether holding it has delayed the answer. */
  readonly #delays = new Map<string, boolean>();
  readonly #ofJobs = new Set<string>();
  /** By call and point, the shapes that have arrived although the call was held there, and no other was running. */
  readonly #parallel = new Map<string, readonly string[]>();

  learnSteps(steps: readonly Step[]): void {
    for (const { shape } of steps) if (!this.#ofJobs.has(shape)) this.shapes.add(shape);
  }

  /** A statement that has delayed its call once stays its own, even if a job sends one like it. */
  learnDelay(hold: Hold, isDelayed: boolean): void {
    if (this.isProven(hold)) return;
    this.#delays.set(nameOf(hold), isDelayed);
    if (isDelayed || hold.occurrence > 0) return;
    this.#ofJobs.add(hold.shape);
    this.shapes.delete(hold.shape);
  }

  learnParallel(hold: Hold, shapes: Iterable<string>): void {
    this.#parallel.set(nameOf(hold), [...this.parallelTo(hold), ...shapes]);
  }

  parallelTo(hold: Hold): readonly string[] {
    return this.#parallel.get(nameOf(hold)) ?? [];
  }

  isProven(hold: Hold): boolean {
    return this.#delays.get(nameOf(hold)) === true;
  }

  isOfJob(hold: Hold): boolean {
    return this.#delays.get(nameOf(hold)) === false;
  }
}

function nameOf(hold: Hold): string {
  return `${hold.test} ${hold.first.f} ${nameOfPoint(hold)}`;
}
