/** Joins the cells of a window into the rows of its drawing, and chooses the rows to show. */
import { answeredBy, OUTCOME } from '../../../src/internal.js';
import { clockOf } from '../../delivery/scene.js';
import { countBelow } from '../../shared/sorted.js';
import { NONE, type Ledger } from '../ledger.js';
import type { Replay } from '../replay.js';
import type { Cell, Window } from './windows.js';

/** One way of a reader through a window, or some sends that went to different places of it. */
export interface Pass {
  readonly isSend: boolean;
  /** What its operations have in common. */
  readonly circumstances: string;
  readonly cells: Cell[];
  /** How many later passes saw the same, and have no rows of their own. */
  alike: number;
}

export class Passes {
  readonly #ledger: Ledger;
  readonly #replay: Replay;
  readonly #clock: Float64Array | undefined;
  readonly #nodes = new Map<number, string | undefined>();

  constructor(ledger: Ledger, replay: Replay) {
    this.#ledger = ledger;
    this.#replay = replay;
    this.#clock = clockOf(ledger.table);
  }

  /** All passes through a window, in order. None spans one of the ascending times in `breaks`. */
  through(window: Window, breaks: readonly number[]): readonly Pass[] {
    const passes = [...this.#join(window.sends.cells, true, breaks), ...this.#join(window.polls.cells, false, breaks)];
    const eventOf = (pass: Pass): number => this.#eventOf(anchorOf(pass, window).row, pass.isSend);
    return passes.sort((a, b) => eventOf(a) - eventOf(b));
  }

  /** In nanoseconds, if a clock gave the times. */
  timeOf(row: number, isSend: boolean): number | undefined {
    return this.#clock?.[this.#eventOf(row, isSend)];
  }

  nodeOf(row: number): string | undefined {
    const { table } = this.#ledger;
    if (table.answeredBy !== undefined && this.#ledger.end(row) !== NONE) return table.answeredBy(row);
    if (!this.#nodes.has(row)) this.#nodes.set(row, answeredBy(table.operation(row)));
    return this.#nodes.get(row);
  }

  /** An operation counts when it is answered, and a send that was never confirmed when it began. */
  #eventOf(row: number, isSend: boolean): number {
    const ledger = this.#ledger;
    const isUnconfirmed = isSend && ledger.table.outcome[row] !== OUTCOME.ok;
    return isUnconfirmed || ledger.end(row) === NONE ? ledger.begin(row) : ledger.end(row);
  }

  #join(visits: ReadonlyMap<number, readonly Cell[]>, isSend: boolean, breaks: readonly number[]): readonly Pass[] {
    const { process, outcome } = this.#ledger.table;
    const passes: Pass[] = [];
    // All sends with the same outcome share their rows, and each reader has its own.
    const latest = new Map<number | undefined, Pass>();
    for (const [row, cells] of [...visits].sort(([a], [b]) => this.#eventOf(a, isSend) - this.#eventOf(b, isSend))) {
      const owner = isSend ? outcome[row] : process[row];
      const circumstances = this.#circumstancesOf(row, isSend, breaks);
      for (const cell of cells) {
        const pass = latest.get(owner);
        if (pass?.circumstances === circumstances && continues(pass, cell)) pass.cells.push(cell);
        else {
          const next = { isSend, circumstances, cells: [cell], alike: 0 };
          passes.push(next);
          latest.set(owner, next);
        }
      }
    }
    return passes;
  }

  #circumstancesOf(row: number, isSend: boolean, breaks: readonly number[]): string {
    const ledger = this.#ledger;
    const outcome = ledger.table.outcome[row];
    const era = countBelow(breaks, this.timeOf(row, isSend) ?? 0);
    const isFailedTransaction = outcome === OUTCOME.fail && ledger.isTransaction(row);
    const ofReader = isSend ? [] : [this.nodeOf(row), this.#replay.groupAt(row)?.name];
    return JSON.stringify([era, outcome, isFailedTransaction, ...ofReader]);
  }
}

/** Whether a cell belongs in a row, which has one for each place at most, and in which a reader never goes back. */
function continues({ isSend, cells }: Pass, cell: Cell): boolean {
  if (cells.some(({ column }) => column === cell.column)) return false;
  return isSend || !cell.hasOffset || cells.every(({ column, hasOffset }) => !hasOffset || column < cell.column);
}

/** The cell whose time stands for its row. */
export function anchorOf({ cells }: Pass, { focus }: Window): Cell {
  const marked = cells.find(({ mark }) => mark?.isWrong) ?? cells.find(({ mark }) => mark);
  return marked ?? cells.find(({ column }) => focus.has(column)) ?? (cells[0] as Cell);
}

/** At most `room` passes, in their order. Those with marks come first, and then those that were in the focus. */
export function chosenPasses(all: readonly Pass[], window: Window, room: number): readonly Pass[] {
  const weightOf = ({ cells, isSend }: Pass): number => {
    if (cells.some(({ mark }) => mark?.isWrong)) return 5;
    if (cells.some(({ mark }) => mark)) return 4;
    if (cells.some(({ column }) => window.focus.has(column))) return isSend ? 3 : 2;
    return isSend ? 1 : 0;
  };
  const relevant = all.filter((pass) => weightOf(pass) > 0);
  const passes = relevant.length > room ? withoutRepeats(relevant) : relevant;
  // Among equals, the latest show best what became of the log.
  const best = passes.toReversed().sort((a, b) => weightOf(b) - weightOf(a));
  const chosen = new Set(best.slice(0, room));
  return passes.filter((pass) => chosen.has(pass));
}

/** Counts each unmarked reader that saw the same as the one before it with that one. */
function withoutRepeats(passes: readonly Pass[]): readonly Pass[] {
  const viewOf = ({ cells }: Pass): string => cells.map(({ column, record }) => `${column} ${record}`).join();
  const kept: Pass[] = [];
  for (const pass of passes) {
    const before = kept.at(-1);
    const isPlainRead = !pass.isSend && pass.cells.every(({ mark }) => mark === undefined);
    if (isPlainRead && before?.isSend === false && viewOf(before) === viewOf(pass)) before.alike++;
    else kept.push(pass);
  }
  return kept;
}
