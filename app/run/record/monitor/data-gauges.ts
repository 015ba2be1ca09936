import type { GroupStatus } from '../../../../src/plugin/system.js';

/** Tells from the gauges of a group's members whether the group has received data. */
export class DataGauges {
  #mostKeys: number | undefined;
  #firstCommit: number | undefined;
  /** The highest commit index in any later poll of the load. */
  #laterCommit: number | undefined;

  /** After the load, the commit index says nothing, because the final reads may go through the log. */
  observe(views: readonly GroupStatus[], isDuringLoad: boolean): void {
    this.#mostKeys = highest([this.#mostKeys, ...views.map(({ gauges }) => gauges?.['keys'])]);
    if (!isDuringLoad) return;
    const commit = highest(views.map(({ gauges }) => gauges?.['commit']));
    if (this.#firstCommit === undefined) this.#firstCommit = commit;
    else this.#laterCommit = highest([this.#laterCommit, commit]);
  }

  /** Undefined if the gauges do not tell. */
  get hasData(): boolean | undefined {
    if (this.#mostKeys !== undefined) return this.#mostKeys > 0;
    if (this.#firstCommit === undefined || this.#laterCommit === undefined) return undefined;
    return this.#laterCommit > this.#firstCommit;
  }
}

function highest(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}
