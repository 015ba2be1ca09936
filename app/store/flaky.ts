import { verdictWord, type RunRow } from './run-row.js';

/** An entry of a suite whose runs came to different verdicts although the same revision was tested. */
export interface FlakyEntry {
  readonly entry: string;
  readonly revision: string;
  /** Of all its runs at that revision, oldest first. */
  readonly verdicts: readonly string[];
}

/** The flaky entries of a suite at a revision. Runs that did not come to an end say nothing. */
export function flakyEntries(rows: Iterable<RunRow>, suite: string, revision: string): readonly FlakyEntry[] {
  const seen = new Map<string, RunRow[]>();
  for (const row of rows) {
    if (
      row.suite !== suite ||
      row.revision !== revision ||
      row.entry === undefined ||
      row.verdict === 'unfinished' ||
      row.interrupted === true
    )
      continue;
    const runs = seen.get(row.entry) ?? [];
    runs.push(row);
    seen.set(row.entry, runs);
  }
  return [...seen].flatMap(([entry, runs]) => {
    const verdicts = runs.sort((a, b) => (a.started < b.started ? -1 : 1)).map(verdictWord);
    return new Set(verdicts).size > 1 ? [{ entry, revision, verdicts }] : [];
  });
}

/** `5 valid, 2 invalid of 7 runs; the last: valid` */
export function flakyWords({ verdicts }: FlakyEntry): string {
  const counts = new Map<string, number>();
  for (const verdict of verdicts) counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
  return (
    `${[...counts].map(([verdict, count]) => `${count} ${verdict}`).join(', ')} of ${verdicts.length} runs; ` +
    `the last: ${verdicts.at(-1) ?? 'none'}`
  );
}
