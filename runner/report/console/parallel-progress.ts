import { realClock, type Clock } from '../../../src/time/clock.js';
import { clip, clipWords, inert, plural } from '../../shared/text.js';
import { isLineDue, REDRAW_MS, type ProgressOptions } from './progress.js';

export interface ParallelProgressOptions extends Pick<
  ProgressOptions,
  'write' | 'terminal' | 'columns' | 'logWidth' | 'clock'
> {
  /** The command's signal. When it aborts, a message has been printed below the block. */
  readonly signal: AbortSignal;
}

/** A block that is higher than the terminal cannot be redrawn. */
const MAX_LINES = 12;

/** Shows a line for each run in progress, as a redrawn block on a terminal or occasionally in a log. */
export class ParallelProgress {
  readonly #options: ParallelProgressOptions;
  readonly #clock: Clock;
  readonly #runs = new Map<number, { readonly label: string; line: string }>();
  #timer: NodeJS.Timeout | undefined;
  /** When the latest run began. The pauses in a log grow from then on. */
  #started = 0;
  #lastPrinted = 0;
  #drawn = 0;

  constructor(options: ParallelProgressOptions) {
    this.#options = options;
    this.#clock = options.clock ?? realClock();
  }

  begin(number: number, label: string): void {
    if (this.#runs.size === 0) {
      this.#timer = setInterval(() => this.#tick(), REDRAW_MS).unref();
      this.#options.signal.addEventListener('abort', this.#leaveBlock);
    }
    this.#runs.set(number, { label, line: 'starting' });
    this.#started = this.#clock.now();
    this.#lastPrinted = this.#started;
  }

  update(number: number, line: string): void {
    const run = this.#runs.get(number);
    if (run !== undefined) run.line = line;
  }

  end(number: number): void {
    this.erase();
    this.#runs.delete(number);
    if (this.#runs.size > 0) return;
    clearInterval(this.#timer);
    this.#options.signal.removeEventListener('abort', this.#leaveBlock);
  }

  /** Erases the block until it is next drawn. */
  erase(): void {
    if (this.#drawn > 0) this.#options.write(this.#erasure());
  }

  readonly #leaveBlock = (): void => {
    this.#drawn = 0;
  };

  #erasure(): string {
    const lines = this.#drawn;
    this.#drawn = 0;
    return lines === 0 ? '' : `\u001b[${lines}A\r\u001b[J`;
  }

  #tick(): void {
    if (this.#options.terminal) this.#draw();
    else if (isLineDue(this.#started, this.#lastPrinted, this.#clock.now())) this.#log();
  }

  #lines(): readonly string[] {
    return [...this.#runs.values()].map(({ label, line }) => inert(`  ${label}: ${line}`));
  }

  #draw(): void {
    const all = this.#lines();
    const hidden = all.length - MAX_LINES;
    const shown = hidden > 0 ? [...all.slice(0, MAX_LINES), `  and ${plural(hidden, 'more run')}`] : all;
    // The last column stays empty, because a terminal may wrap there.
    const block = shown.map((line) => `${clip(line, this.#options.columns() - 1)}\n`).join('');
    this.#options.write(this.#erasure() + block);
    this.#drawn = shown.length;
  }

  #log(): void {
    const { logWidth = Infinity } = this.#options;
    this.#lastPrinted = this.#clock.now();
    for (const line of this.#lines()) this.#options.write(`${clipWords(line, logWidth)}\n`);
  }
}
