import { isReadStep, type TransactionStep } from '../changes.js';

/**
 * How a history spells its steps. A table of transactions stores only their meaning, so it needs this to give them back
 * as they were written. Each part is taken from the first step that shows it.
 */
export class Spelling {
  read: string | undefined;
  write: string | undefined;
  /** Whether a read of an empty list returns null rather than []. */
  isEmptyNull: boolean | undefined;

  learn(steps: readonly TransactionStep[], areResults: boolean): void {
    for (const step of steps) {
      const [f, , value] = step;
      if (!isReadStep(step)) {
        this.write ??= f;
        continue;
      }
      this.read ??= f;
      if (areResults && (value === null || isEmptyList(value))) this.isEmptyNull ??= value === null;
    }
  }
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}
