import { groupBy } from '../../src/history/group-by.js';
import { defined } from '../../runner/shared/defined.js';
import type { FailureGroup, KeptRun, Symptom, Tally } from '../../runner/store/searches.js';
import type { ChunkResult } from './chunks.js';
import { addFigures, NO_FIGURES } from './summary.js';

/**
 * The number of runs that a group keeps. If a group has two causes, one of five runs nearly always still fails after
 * the first is fixed.
 */
export const KEPT = 5;

export const NO_TALLY: Tally = { ...NO_FIGURES, planned: 0, groups: [] };

/** The tally of one chunk. */
export function tallyOf(
  { chunk, figures, failures }: ChunkResult,
  origin: Pick<KeptRun, 'chunkSeed' | 'version' | 'options'>,
): Tally {
  const groups = failures.map(({ lineage, seed, headline, ...symptom }) => ({
    ...symptom,
    failures: 1,
    kept: [{ chunk, ...origin, lineage, seed, headline }],
  }));
  return { ...figures, planned: 0, groups: mergeGroups(groups) };
}

/** Adds two tallies. The sum of several does not depend on their order or on how they are bracketed. */
export function addTallies(a: Tally, b: Tally): Tally {
  return {
    ...addFigures(a, b),
    planned: a.planned + b.planned,
    groups: mergeGroups([...a.groups, ...b.groups]),
    ...defined({ earlier: a.earlier ?? b.earlier, repeatedIds: a.repeatedIds ?? b.repeatedIds }),
    ...defined({ lost: [a.lost, b.lost].sort()[0] }),
  };
}

/** Joins groups with the same symptom. Each keeps the runs of its lowest chunks, whichever ended first. */
export function mergeGroups(groups: readonly FailureGroup[]): FailureGroup[] {
  const merged = [...groupBy(groups, signatureOf).values()].map((same) => {
    const all = same.flatMap(({ kept }) => kept).sort(shrunkFirst);
    const distinct = [...groupBy(all, idOf).values()];
    return {
      ...same[0],
      failures: same.reduce((sum, { failures }) => sum + failures, 0),
      kept: distinct.slice(0, KEPT).map(([first]) => first),
    };
  });
  return merged.sort(
    (a, b) =>
      severityOf(a) - severityOf(b) ||
      byRank(a.kept[0] as KeptRun, b.kept[0] as KeptRun) ||
      compare(signatureOf(a), signatureOf(b)),
  );
}

/** Names a kept run in the same way on every night. */
export function idOf({ chunkSeed, lineage }: KeptRun): string {
  return [chunkSeed, ...lineage].join();
}

export function signatureOf({ verdict, kind, checker, anomaly, line, isKnown }: Symptom): string {
  return JSON.stringify([verdict, kind, checker, anomaly, line, isKnown]);
}

/** Violations come first, then stuck, undecided and crashed runs, and known findings last. */
function severityOf({ verdict, kind, isKnown }: Symptom): number {
  if (isKnown) return 4;
  return { invalid: kind === 'liveness' ? 1 : 0, unknown: 2, failed: 3 }[verdict];
}

/** The order within a group. That of the groups ignores shrinking, because a shard has chosen its lead before. */
function shrunkFirst(a: KeptRun, b: KeptRun): number {
  return a.chunk - b.chunk || Number(b.shrunk !== undefined) - Number(a.shrunk !== undefined) || byRank(a, b);
}

/** Fresh plans come before mutations, which resemble each other and have no command. */
function byRank(a: KeptRun, b: KeptRun): number {
  return (
    a.chunk - b.chunk ||
    a.lineage.length - b.lineage.length ||
    a.seed - b.seed ||
    a.chunkSeed - b.chunkSeed ||
    compare(a.lineage.join(), b.lineage.join())
  );
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
