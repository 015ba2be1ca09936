/** Gathers what the operations sent and read at a few places of a log, in one pass for all drawings. */
import { OUTCOME } from '../../../src/internal.js';
import { NONE, type Ledger, type Partition } from '../ledger.js';
import type { Replay } from '../replay.js';
import { forEachPolled, forEachSent } from '../walk.js';
import { columnsAround, type Column } from './columns.js';
import { placeOf, type Mark } from './marks.js';

/** A window keeps at least this many of its first polls and of its last, and as many sends. */
const KEPT = 100;
/** One operation can return a place any number of times. */
const MAX_CELLS = 32;

export interface Cell {
  readonly row: number;
  readonly column: number;
  /** NONE where a reader passed without getting anything. */
  readonly record: number;
  /** Whether the result of this operation includes the offset. */
  readonly hasOffset: boolean;
  mark?: Mark;
}

/** The cells of some operations, by row. Of very many, it keeps the first, the last and those that are marked. */
class Visits {
  readonly cells = new Map<number, Cell[]>();
  dropped = 0;
  readonly #marked: ReadonlySet<number>;
  /** The rows that may be dropped, as a ring. */
  readonly #latest = new Int32Array(KEPT).fill(NONE);
  #next = 0;

  constructor(marks: readonly Mark[]) {
    this.#marked = new Set(marks.map(({ row }) => row));
  }

  add(cell: Cell): void {
    const cells = this.cells.get(cell.row) ?? this.#open(cell.row);
    if (cells.length < MAX_CELLS) cells.push(cell);
  }

  #open(row: number): Cell[] {
    if (this.cells.size >= KEPT && !this.#marked.has(row)) {
      if (this.cells.delete(this.#latest[this.#next] as number)) this.dropped++;
      this.#latest[this.#next] = row;
      this.#next = (this.#next + 1) % KEPT;
    }
    const cells: Cell[] = [];
    this.cells.set(row, cells);
    return cells;
  }
}

/** A few places of one partition, and what happened there. */
export class Window {
  readonly partition: Partition;
  readonly columns: readonly Column[];
  /** Those that have a column. */
  readonly marks: readonly Mark[];
  /** The columns in which something is wrong, or else all that have marks. */
  readonly focus: ReadonlySet<number>;
  readonly sends: Visits;
  readonly polls: Visits;

  /** The first of `marks` matter most. */
  constructor(ledger: Ledger, partition: Partition, marks: readonly Mark[]) {
    const places = marks.map(({ place }) => place);
    this.partition = partition;
    this.columns = columnsAround(ledger, partition, places);
    this.marks = marks.filter(({ place }) => this.columnOf(place) >= 0);
    const wrong = this.marks.filter(({ isWrong }) => isWrong);
    this.focus = new Set((wrong.length > 0 ? wrong : this.marks).map(({ place }) => this.columnOf(place)));
    this.sends = new Visits(this.marks);
    this.polls = new Visits(this.marks);
  }

  columnOf(place: number): number {
    return this.columns.findIndex((column) => column.place === place);
  }
}

/** The windows that show each place of a partition. */
type Watchers = Map<number, Window[]>;

/** Fills in the cells of all windows, and puts the marks on them. */
export function fillWindows(ledger: Ledger, replay: Replay, windows: readonly Window[]): void {
  const watchers = new Array<Watchers | undefined>(ledger.partitions.length);
  for (const window of windows) {
    const byPlace = (watchers[window.partition.id] ??= new Map<number, Window[]>());
    for (const { place } of window.columns) byPlace.set(place, [...(byPlace.get(place) ?? []), window]);
  }
  addRecords(ledger, replay, watchers);
  for (const window of windows) {
    addGapsInPolls(window);
    addJumps(window);
    for (const mark of window.marks) addMark(window, mark);
  }
}

function addRecords(ledger: Ledger, replay: Replay, watchers: readonly (Watchers | undefined)[]): void {
  const { table, steps } = ledger;
  let row = 0;
  const see = (side: 'sends' | 'polls', partition: Partition, offset: number, value: number): void => {
    const byPlace = watchers[partition.id];
    if (byPlace === undefined) return;
    const hasOffset = !Number.isNaN(offset);
    const place = hasOffset ? offset : placeOf(ledger, ledger.find(partition, value));
    const windows = byPlace.get(place);
    if (windows === undefined) return;
    const record = ledger.find(partition, value);
    if (record === NONE) return;
    for (const window of windows) window[side].add({ row, column: window.columnOf(place), record, hasOffset });
  };
  const seePolled = (partition: Partition, offset: number, value: number): void =>
    see('polls', partition, offset, value);
  const seeSent = (partition: Partition, offset: number, value: number): void => {
    const isEcho = replay.ignoresSendResults && steps.isKeyed(row);
    const isUnused = table.outcome[row] !== OUTCOME.ok && partition.byOffset.idOf(offset, NONE) === NONE;
    see('sends', partition, isEcho || isUnused ? NaN : offset, value);
  };
  for (; row < table.size; row++) {
    forEachSent(ledger, row, seeSent);
    forEachPolled(ledger, row, seePolled);
  }
}

/** A poll has passed the offsets between two of its records. */
function addGapsInPolls(window: Window): void {
  for (const [row, cells] of window.polls.cells) {
    const columns = cells.filter(({ hasOffset }) => hasOffset).map(({ column }) => column);
    for (let column = Math.min(...columns) + 1; column < Math.max(...columns); column++)
      if ((window.columns[column] as Column).place >= 0) addEmpty(window, row, column);
  }
}

/** An assigned reader has also passed those between two of its polls. */
function addJumps(window: Window): void {
  const { size, from, to, toRow } = window.partition.jumps;
  const offsets = window.columns.map(({ place }) => place).filter((place) => place >= 0);
  const lowest = Math.min(...offsets);
  const highest = Math.max(...offsets);
  for (let n = 0; n < size; n++) {
    if ((to[n] as number) <= lowest || (from[n] as number) >= highest) continue;
    // An operation that has been dropped must not come back with only a part of its cells.
    if (window.polls.dropped > 0 && !window.polls.cells.has(toRow[n] as number)) continue;
    const passed = offsets.filter((offset) => (from[n] as number) < offset && offset < (to[n] as number));
    for (const offset of passed) addEmpty(window, toRow[n] as number, window.columnOf(offset));
  }
}

/** Puts an empty cell into its place among those of a poll, unless the poll got something there. */
function addEmpty({ polls }: Window, row: number, column: number): void {
  const empty = { row, column, record: NONE, hasOffset: false };
  const cells = polls.cells.get(row);
  if (cells === undefined) return polls.add(empty);
  if (cells.some((cell) => cell.column === column)) return;
  const next = cells.findIndex((cell) => cell.column > column);
  cells.splice(next < 0 ? cells.length : next, 0, empty);
}

/** If an operation was at a place twice, the second time is the wrong one. */
function addMark(window: Window, mark: Mark): void {
  const { row, deed, record, isWrong = false } = mark;
  const column = window.columnOf(mark.place);
  if (deed === 'missed') addEmpty(window, row, column);
  const cells = (deed === 'sent' ? window.sends : window.polls).cells.get(row) ?? [];
  const takesAny = deed === 'missed' || record === NONE;
  const free = cells.filter((cell) => cell.column === column && cell.mark === undefined);
  const cell = free.filter((one) => takesAny || one.record === record).at(isWrong ? -1 : 0);
  if (cell !== undefined) cell.mark = mark;
}
