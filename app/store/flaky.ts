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

/** `5 valid, 2 invalid of 7 runs; latest: valid` */
export function flakyWords({ verdicts }: FlakyEntry): string {
  const counts = new Map<string, number>();
  for (const verdict of verdicts) counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
  return (
    `${[...counts].map(([verdict, count]) => `${count} ${verdict}`).join(', ')} of ${verdicts.length} runs; ` +
    `latest: ${verdicts.at(-1) ?? 'none'}`
  );
}
