import { flakyEntries, type FlakyEntry } from './flaky.js';
import type { RunRow } from './run-row.js';
import { sinceText } from './since.js';

/** What the index says about the entries of a suite. A report asks after every run, and only one entry has changed. */
export class SuiteHistory {
  readonly #suite: string;
  readonly #revision: string | undefined;
  readonly #entries = new Map<string | undefined, { readonly rows: RunRow[]; told?: EntryHistory | undefined }>();

  constructor({ suite, revision }: Pick<RunRow, 'suite' | 'revision'>, rows: Iterable<RunRow>) {
    this.#suite = suite;
    this.#revision = revision;
    for (const row of rows) this.add(row);
  }

  add(row: RunRow): void {
    if (row.suite !== this.#suite || row.entry === undefined) return;
    const rows = this.#entries.get(row.entry)?.rows ?? [];
    rows.push(row);
    this.#entries.set(row.entry, { rows });
  }

  /** See `sinceText`. */
  since(entry: string | undefined): string | undefined {
    return this.#toldOf(entry)?.since;
  }

  /** The entries that are flaky at the revision. */
  flaky(): readonly FlakyEntry[] {
    return [...this.#entries.keys()].flatMap((entry) => this.#toldOf(entry)?.flaky ?? []);
  }

  #toldOf(entry: string | undefined): EntryHistory | undefined {
    const known = this.#entries.get(entry);
    if (known === undefined) return undefined;
    known.told ??= {
      since: sinceText(known.rows, this.#suite, entry),
      flaky: this.#revision === undefined ? [] : flakyEntries(known.rows, this.#suite, this.#revision),
    };
    return known.told;
  }
}

interface EntryHistory {
  readonly since: string | undefined;
  readonly flaky: readonly FlakyEntry[];
}
