import type { Op } from '../../../src/history/op.js';
import { formatError } from './text-error.js';

/** In a shorter file, a client that begins late may pass for a replacement. */
const MIN_LINES = 40;

/**
 * Finds a second run in a history.txt, which has no indices or times. When an outcome is unknown, Jepsen replaces the
 * process by one whose number is higher by the number of threads. So a replaced process can only return in another run.
 */
export class RunWatch {
  readonly #source: string;
  readonly #seen = new Set<number>();
  /** The line at which each process was left in doubt. */
  readonly #retired = new Map<number, number>();
  /** The processes that never replaced another one are numbered from 0, and there is one for each thread. */
  #threads = 0;
  #hasReplaced = false;
  /** Other tools let a process go on after an unknown outcome. */
  #isOfJepsen = true;

  constructor(source: string) {
    this.#source = source;
  }

  /** Throws FaultlineError `history-format` (usage). */
  add({ process, type }: Op, line: number): void {
    if (typeof process !== 'number' || !this.#isOfJepsen) return;
    if (type === 'info') this.#retired.set(process, line);
    if (type !== 'invoke') return;
    if (!this.#seen.has(process)) {
      this.#seen.add(process);
      if (this.#retired.has(process - this.#threads)) this.#hasReplaced = true;
      else if (!this.#hasReplaced) this.#threads = Math.max(this.#threads, process + 1);
    }
    const retired = this.#retired.get(process);
    if (retired === undefined) return;
    this.#isOfJepsen = false;
    if (line < MIN_LINES || !this.#seen.has(process + this.#threads)) return;
    throw formatError(
      this.#source,
      { line },
      `the file seems to hold two runs: process ${process} works again, but was replaced after line ${retired}`,
      'Check each run separately. If this is one run, give the process a new number from this line on.',
    );
  }
}
