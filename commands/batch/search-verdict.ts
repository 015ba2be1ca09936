import { isDeepStrictEqual } from 'node:util';
import type { ReportedRun } from '../../runner/report/batch.js';
import { idOf, mergeGroups } from '../search/tally.js';
import { plural } from '../../runner/shared/text.js';
import type { KeptLine } from '../../runner/store/kept-failures.js';
import type { FailureGroup, Tally } from '../../runner/store/searches.js';

/* What follows from the tally of a search, whether one command did all its chunks or `collect` has added them up. */

/** The verdict of a search in which no run failed. */
export function verdictWithoutFailure(tally: Tally, isInterrupted: boolean) {
  if (isInterrupted) return 'interrupted';
  if (tally.lost !== undefined) return 'crashed';
  return (tally.verdicts['valid'] ?? 0) === 0 ? 'unknown' : 'valid';
}

/**
 * If a search has only known findings, returns the verdict on the rest of it. As without findings, one run that tested
 * enough makes it valid. `stored` are the results of its stored runs, or of the shards' shares.
 */
export function searchBesidesKnown(
  { groups, verdicts, lost }: Tally,
  stored: readonly Pick<ReportedRun, 'verdict' | 'besidesKnown'>[],
  isWhole: boolean,
): ReportedRun['besidesKnown'] {
  if (groups.length === 0 || groups.some(({ isKnown }) => !isKnown)) return undefined;
  if (lost !== undefined || stored.some(({ verdict }) => verdict === 'crashed')) return undefined;
  const hasTestedEnough = (verdicts['valid'] ?? 0) > 0 || stored.some(({ besidesKnown }) => besidesKnown === 'valid');
  return isWhole && hasTestedEnough ? 'valid' : 'unknown';
}

export function searchHeadline({ groups, runs, lost }: Tally): string {
  const first = groups[0]?.kept[0];
  if (first === undefined) return lost ?? `${plural(runs, 'simulated run')} found nothing.`;
  if (groups[0]?.verdict === 'failed') return first.headline;
  const origin =
    first.chunk < 0 ? 'Found by an earlier search, and still there' : `Found by a search of ${plural(runs, 'run')}`;
  return `${origin}: ${first.headline}`;
}

/** The index line with the failures for the next search. There is none if they are the same as `before`. */
export function keptLines(
  search: Omit<KeptLine['kept'], 'groups'>,
  tally: Tally,
  before: readonly FailureGroup[] = [],
): readonly KeptLine[] {
  // Failures that were not repeated may still be there.
  const repeated = new Set(tally.repeatedIds);
  const untried = before.map((group) => ({ ...group, kept: group.kept.filter((run) => !repeated.has(idOf(run))) }));
  const open = mergeGroups([...untried.filter(({ kept }) => kept.length > 0), ...tally.groups]);
  const groups = mergeGroups(
    open.map((group) => ({
      ...group,
      failures: 0,
      kept: group.kept.map((run) => {
        const earlier = { ...run, chunk: -1 };
        delete earlier.dir;
        delete earlier.findings;
        return earlier;
      }),
    })),
  );
  return isDeepStrictEqual(groups, before) ? [] : [{ format: 3, kept: { ...search, groups } }];
}
