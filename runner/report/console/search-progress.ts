import { NS_PER_S, realClock, type Clock } from '../../../src/time/clock.js';
import { clip, plural, showCount } from '../../shared/text.js';
import { isLineDue } from './progress.js';

/** The progress of a search. */
export interface SearchState {
  readonly runs: number;
  readonly failures: number;
  readonly groups?: number;
  readonly virtualMs: number;
  readonly operations: number;
  /** Phrases that replace the operations and the simulated time. */
  readonly phrases?: readonly string[];
}

export interface SearchProgressOptions {
  write(text: string): void;
  readonly terminal: boolean;
  readonly columns: number;
  /** The number of planned runs. */
  readonly runs: number;
  /** Defaults to the real clock. */
  readonly clock?: Clock;
}

const TERMINAL_NS = 0.2 * NS_PER_S;

/** Shows the progress of a search in one line, which is redrawn on a terminal and repeated occasionally in a log. */
export class SearchProgressLine {
  readonly #options: SearchProgressOptions;
  readonly #clock: Clock;
  readonly #started: number;
  #lastPrinted: number;

  constructor(options: SearchProgressOptions) {
    this.#options = options;
    this.#clock = options.clock ?? realClock();
    this.#started = this.#lastPrinted = this.#clock.now();
  }

  update(state: SearchState): void {
    const now = this.#clock.now();
    const { terminal, columns } = this.#options;
    if (terminal ? now - this.#lastPrinted < TERMINAL_NS : !isLineDue(this.#started, this.#lastPrinted, now)) return;
    this.#lastPrinted = now;
    const text = this.#text(state);
    this.#options.write(terminal ? `\r\u001b[2K${clip(text, columns - 1)}` : `${text}\n`);
  }

  /** Erases the line on a terminal. */
  end(): void {
    if (this.#options.terminal) this.#options.write('\r\u001b[2K');
  }

  #text({ runs, failures, groups = 0, virtualMs, operations, phrases }: SearchState): string {
    const extent = [`${showCount(operations)} operations`, plural(Math.round(virtualMs / 60_000), 'simulated minute')];
    return [
      `${showCount(runs)} of ${showCount(this.#options.runs)} runs`,
      failures === 0 ? 'no failure' : `${showCount(failures)} failed${groups > 1 ? `, in ${groups} groups` : ''}`,
      ...(phrases ?? extent),
    ].join(' · ');
  }
}
