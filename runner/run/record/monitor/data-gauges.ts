import type { GroupStatus } from '../../../../src/plugin/system.js';

/** Many systems commit this many entries of their own after an election. */
const ENTRIES_OF_ELECTION = 3;

/** Tells from the gauges of a group's members whether the group has received data. */
export class DataGauges {
  #mostKeys: number | undefined;
  /** The highest commit index so far, and what it was when its term was first seen. */
  #commit: { readonly term: string | undefined; readonly first: number; readonly last: number } | undefined;
  /** The most that the commit index has grown within one term. */
  #growth: number | undefined;

  /** After the load, the commit index says nothing, because the final reads may go through the log. */
  observe(views: readonly GroupStatus[], isDuringLoad: boolean): void {
    this.#mostKeys = highest([this.#mostKeys, ...views.map(({ gauges }) => gauges?.['keys'])]);
    const last = highest(views.map(({ gauges }) => gauges?.['commit']));
    const before = this.#commit;
    if (!isDuringLoad || last === undefined || last < (before?.last ?? 0)) return;
    const term = views.find(({ gauges }) => gauges?.['commit'] === last)?.term;
    const isSameTerm = before !== undefined && before.term === term;
    this.#commit = { term, first: isSameTerm ? before.first : last, last };
    if (isSameTerm) this.#growth = Math.max(this.#growth ?? 0, last - before.first);
  }

  /** Undefined if the gauges do not tell. */
  get hasData(): boolean | undefined {
    if (this.#mostKeys !== undefined) return this.#mostKeys > 0;
    return this.#growth === undefined ? undefined : this.#growth > ENTRIES_OF_ELECTION;
  }
}

function highest(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}
