import { groupBy } from '../../src/history/group-by.js';
import { verdictWord, type RunRow } from './run-row.js';

/** A suite entry whose runs had different verdicts at the same revision. */
export interface FlakyEntry {
  readonly entry: string;
  readonly revision: string;
  /** The verdicts of all its runs at that revision, oldest first. */
  readonly verdicts: readonly string[];
}

/** Returns the flaky entries of a suite at a revision. Unfinished and interrupted runs are ignored. */
export function flakyEntries(rows: Iterable<RunRow>, suite: string, revision: string): readonly FlakyEntry[] {
  const finished = [...rows].filter(
    (row) =>
      row.suite === suite && row.revision === revision && row.verdict !== 'unfinished' && row.interrupted !== true,
  );
  // A known finding need not show in every run.
  const telling = finished.filter(({ besidesKnown }) => besidesKnown === undefined);
  return [...groupBy(telling, ({ entry }) => entry)].flatMap(([entry, runs]) => {
    const verdicts = runs.toSorted((a, b) => (a.started < b.started ? -1 : 1)).map(verdictWord);
    return entry !== undefined && new Set(verdicts).size > 1 ? [{ entry, revision, verdicts }] : [];
  });
}

/** `in 2 of 7 runs`: how often the entry had this verdict. Undefined if it never did. */
export function shareWords({ verdicts }: FlakyEntry, verdict: string): string | undefined {
  const { length } = verdicts.filter((other) => other === verdict);
  return length === 0 ? undefined : `in ${length} of ${verdicts.length} runs`;
}

/** `invalid in 2 of 7 runs`. It does not say "flaky", because one violation is a proof that no retry undoes. */
export function failureShareWords(entry: FlakyEntry): string {
  const failures = [...new Set(entry.verdicts)].filter((verdict) => verdict !== 'valid');
  return failures.map((verdict) => `${verdict} ${shareWords(entry, verdict)}`).join(', ');
}

/** `5 valid, 2 invalid of 7 runs; latest: valid` */
export function flakyWords({ verdicts }: FlakyEntry): string {
  const counts = [...groupBy(verdicts, (verdict) => verdict)].map(([verdict, { length }]) => `${length} ${verdict}`);
  return `${counts.join(', ')} of ${verdicts.length} runs; latest: ${verdicts.at(-1) ?? 'none'}`;
}
