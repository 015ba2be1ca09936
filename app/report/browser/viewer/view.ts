import { matchesOf, NO_FILTER, type Filter } from './filter.js';
import type { Run } from './load.js';
import { arrange, type Arrangement, type Grouping } from './rows.js';

/** The shortest stretch of time that can be looked at, microseconds. */
const SHORTEST = 20;
/** An operation is seen with others up to so many times its length away. */
const FAR = 60;

/** What is looked at: everything on the page that shows the run follows it. */
export class View {
  readonly run: Run;
  from = 0;
  to: number;
  /** The chosen operation; -1: none. */
  selected = -1;
  /** What was clicked that is no operation, in words. */
  note = '';
  /** The chosen finding; -1: none. */
  anomaly = -1;
  /** Where the pointer is, microseconds; undefined: not on a chart. */
  cursor: number | undefined;
  grouping: Grouping = 'client';
  filter: Filter = NO_FILTER;
  matches: Uint8Array;
  matched: number;
  arrangement: Arrangement;
  readonly #listeners: (() => void)[] = [];
  #due = false;

  constructor(run: Run) {
    this.run = run;
    this.to = run.end;
    this.matches = matchesOf(run, this.filter);
    this.matched = run.total;
    this.arrangement = arrange(run, this.grouping, this.matches);
  }

  /** Calls back once before the next frame after any change. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Asks for a new frame. */
  changed(): void {
    if (this.#due) return;
    this.#due = true;
    requestAnimationFrame(() => {
      this.#due = false;
      for (const listener of this.#listeners) listener();
    });
  }

  /** Looks at a stretch of time, kept within the run. */
  show(from: number, to: number): void {
    const { end } = this.run;
    const length = Math.min(end, Math.max(SHORTEST, to - from));
    this.from = Math.max(0, Math.min(end - length, from));
    this.to = this.from + length;
    this.changed();
  }

  /**
   * Makes what is seen `factor` times as long; `around` stays where it is: the chosen operation if it can be seen, or
   * else the middle.
   */
  zoom(factor: number, around = this.#middle()): void {
    const share = (around - this.from) / (this.to - this.from);
    const length = (this.to - this.from) * factor;
    this.show(around - length * share, around + length * (1 - share));
  }

  /** Moves by a share of what is seen. */
  move(share: number): void {
    const shift = (this.to - this.from) * share;
    this.show(this.from + shift, this.to + shift);
  }

  select(operation: number, note = ''): void {
    this.selected = operation;
    this.note = note;
    this.changed();
  }

  /** Moves there if the operation is not to be seen. */
  reveal(operation: number): void {
    const start = this.run.start[operation] ?? 0;
    const length = this.to - this.from;
    if (start < this.from || start > this.to) this.show(start - length / 2, start + length / 2);
  }

  setFilter(filter: Filter): void {
    this.filter = filter;
    this.matches = matchesOf(this.run, filter);
    this.matched = this.matches.reduce((sum, match) => sum + match, 0);
    this.#arrange();
  }

  setGrouping(grouping: Grouping): void {
    this.grouping = grouping;
    this.#arrange();
  }

  /**
   * Shows the operations of a finding, and chooses the one that gives it away: the last that came back. If the others
   * are too far off to be seen with it, it alone.
   */
  showAnomaly(number: number): void {
    const operations = this.run.anomalies[number] ?? [];
    const culprit = [...operations].sort((a, b) => this.#came(b) - this.#came(a))[0];
    if (culprit === undefined) return;
    let from = Infinity;
    let to = 0;
    for (const i of operations) {
      const start = this.run.start[i] ?? 0;
      from = Math.min(from, start);
      // What never came back is judged from its beginning: its bar may reach to the end of the run.
      to = Math.max(to, (this.run.outcome[i] ?? 0) > 1 ? start : (this.run.stop[i] ?? 0));
    }
    const start = this.run.start[culprit] ?? 0;
    const length = Math.max(200, this.run.outcome[culprit] === 0 ? (this.run.stop[culprit] ?? 0) - start : 0);
    const margin = Math.max(500, (to - from) * 0.15);
    this.anomaly = number;
    this.select(culprit);
    if (to - from > length * FAR) this.show(start - length * (FAR / 4), start + length * (FAR / 4));
    else this.show(from - margin, to + margin);
  }

  /** When an operation came back, as an index of the history; one that did not, before all that did. */
  #came(operation: number): number {
    return this.run.outcome[operation] === 0
      ? (this.run.completion[operation] ?? 0)
      : (this.run.invoke[operation] ?? 0) - 1e12;
  }

  #middle(): number {
    const [start, stop] = [this.run.start[this.selected] ?? -1, this.run.stop[this.selected] ?? -1];
    return this.selected >= 0 && stop >= this.from && start <= this.to
      ? (Math.max(start, this.from) + Math.min(stop, this.to)) / 2
      : (this.from + this.to) / 2;
  }

  /** The next operation in order of invocation that matches, or the one before. */
  step(direction: 1 | -1): void {
    const { total, start } = this.run;
    let i = this.selected;
    if (i < 0) {
      i = direction > 0 ? -1 : total;
      if (this.from > 0) while (i + 1 < total && (start[i + 1] ?? 0) < this.from) i++;
    }
    do i += direction;
    while (i >= 0 && i < total && this.matches[i] !== 1);
    if (i < 0 || i >= total) return;
    this.reveal(i);
    this.select(i);
  }

  #arrange(): void {
    // Where nothing matches, everything stands there in pale.
    this.arrangement = arrange(
      this.run,
      this.grouping,
      this.matched === 0 ? new Uint8Array(this.run.total).fill(1) : this.matches,
    );
    this.changed();
  }
}
