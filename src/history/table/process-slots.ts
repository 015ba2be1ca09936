import { doubled, Pairs } from '../transactions/pairs.js';

const RECENT = 256;

/** Gives each process a slot in a column. Small numbers are their own slots, and the others follow them. */
export class ProcessSlots {
  /** The open row of each process, plus one. */
  open: Int32Array;
  readonly #small: number;
  readonly #others = new Pairs();
  readonly #standIns: number[] = [];
  readonly #numberFor: (process: number) => number;
  /** Recent ones of the others by their last bits, and their slots. */
  readonly #recent = new Float64Array(RECENT);
  readonly #recentSlots = new Int32Array(RECENT);

  /** Numbers below `small` need no lookup. Memory that is never touched costs nothing. */
  constructor(small: number, numberFor: (process: number) => number) {
    this.#numberFor = numberFor;
    this.#small = small;
    this.open = new Int32Array(2 * small);
  }

  /** This may replace the column. */
  of(process: number): number {
    if (process >= 0 && process < this.#small) return process | 0;
    const place = process & (RECENT - 1);
    return this.#recent[place] === process ? (this.#recentSlots[place] as number) : this.#lookUp(process, place);
  }

  /** The number that a table has for the process in this slot, whose own does not fit into 31 bits. */
  standIn(slot: number): number {
    const id = slot - this.#small;
    return (this.#standIns[id] ||= this.#numberFor(this.#others.second[id] as number));
  }

  #lookUp(process: number, place: number): number {
    const id = this.#others.id(0, process);
    const slot = this.#small + id;
    if (id === this.#standIns.length) this.#standIns.push(0);
    if (slot === this.open.length) this.open = doubled(this.open);
    this.#recent[place] = process;
    return (this.#recentSlots[place] = slot);
  }
}
