import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '../../../src/history/group-by.js';
import { outcomeOf, type BatchProblem } from '../../report/batch.js';
import { addTallies, NO_TALLY } from '../../search/tally.js';
import { plural, showCount } from '../../shared/text.js';
import type { BatchRecord, RecordedRun, Share } from '../../store/batch-record.js';
import { withoutEntry, type RunRow } from '../../store/run-row.js';
import type { FailureGroup } from '../../store/searches.js';
import { keptLines, searchHeadline, verdictWithoutFailure } from '../search-verdict.js';

/** What one shard did of a divided search. `run` is absent if it never got to it, or was killed. */
interface Piece {
  readonly record: BatchRecord;
  readonly share: Share;
  readonly run: RecordedRun | undefined;
}

/** A divided search, added up. */
export interface JoinedSearch {
  readonly name: string;
  /** Absent if it counts as left out. */
  readonly run?: RecordedRun;
  /** Its lines for the index. */
  readonly lines: readonly object[];
  readonly problems: readonly BatchProblem[];
}

/** Adds up each search that the shards have divided. `kept` has the failures that the index held before. */
export function joinSearches(
  records: readonly BatchRecord[],
  kept: ReadonlyMap<string, readonly FailureGroup[]>,
): readonly JoinedSearch[] {
  const pieces = records.flatMap((record) => {
    const runs = new Map(record.runs.map((run) => [run.name, run]));
    return (record.shares ?? []).map((share) => ({ record, share, run: runs.get(share.name) }));
  });
  const hasAllShards = records.length === records[0]?.shard.of;
  return [...groupBy(pieces, ({ share }) => share.name)].map(([name, same]) => {
    const mismatch = mismatchOf(same, hasAllShards);
    const problems = mismatch === undefined ? [] : [{ name, message: `${mismatch} ${SAME_SUITE}` }];
    return { name, problems, ...joined(same, mismatch === undefined, kept.get(name)) };
  });
}

export const SAME_SUITE = 'All shards need the same suite file and options.';

function mismatchOf(pieces: readonly [Piece, ...Piece[]], hasAllShards: boolean): string | undefined {
  const { runs, options, of } = pieces[0].share;
  if (pieces.some(({ share }) => share.runs !== runs || share.options !== options))
    return 'The shards ran this search with different options.';
  const chunks = pieces.flatMap(({ share }) => share.chunks);
  if (new Set(chunks).size < chunks.length) return 'Several shards planned the same part of this search.';
  return hasAllShards && chunks.length < of ? 'No shard planned some parts of this search.' : undefined;
}

function joined(pieces: readonly [Piece, ...Piece[]], fits: boolean, before: readonly FailureGroup[] = []) {
  const [{ record, share }] = pieces;
  const runs = pieces.flatMap(({ run }) => run ?? []);
  // A run without a tally ended with an error.
  const tallies = runs.map(({ search, headline }) => search ?? { ...NO_TALLY, lost: headline });
  const tally = { ...tallies.reduce(addTallies, NO_TALLY), planned: share.runs };
  const first = tally.groups[0]?.kept[0];
  const lead =
    runs.find(({ search }) => first !== undefined && isDeepStrictEqual(search?.groups[0]?.kept[0], first)) ??
    runs.find(({ search }) => search?.groups[0] !== undefined) ??
    runs.find(({ verdict }) => verdict === 'crashed') ??
    runs[0];
  if (lead === undefined) return { lines: [] };

  // A shard may have left its share out on purpose, because of --budget or --fail-fast.
  const settled = pieces.filter(({ run, record: { stopped } }) => run !== undefined || stopped !== undefined);
  const isWhole = fits && settled.flatMap((piece) => piece.share.chunks).length === share.of;
  const calm = verdictWithoutFailure(
    tally,
    runs.some(({ verdict }) => verdict === 'interrupted'),
  );
  const isOpen = first === undefined && calm === 'valid' && !isWhole;
  const verdict = first !== undefined ? lead.verdict : isOpen ? 'unknown' : calm;
  // The shard with the first chunk repeats the known failures. Without that, a pass would look like a fix.
  const skipsKnown = before.length > 0 && pieces.some((piece) => piece.share.chunks[0] === 0 && !piece.run);
  if (verdict === 'valid' && skipsKnown) return { lines: [] };
  const { row: leadRow, ...result } = lead;
  const run: RecordedRun = {
    ...result,
    verdict,
    outcome: outcomeOf(verdict, lead.expected),
    headline: isOpen
      ? `The results are incomplete: ${showCount(tally.runs)} of ${plural(share.runs, 'run')} found nothing.`
      : searchHeadline(tally),
    durationMs: Math.max(...runs.map(({ durationMs }) => durationMs)),
    search: tally,
  };

  const { operations, faults } = tally;
  const hasVerdict = isWhole && (verdict === 'valid' || verdict === 'unknown');
  const sum = (row: RunRow): RunRow[] => (hasVerdict ? [{ ...row, verdict, operations, faults }] : []);
  const rows = leadRow === undefined ? [] : first === undefined ? sum(leadRow) : [leadRow];
  const others = runs.flatMap((other) => (other !== lead && other.dir !== undefined ? (other.row ?? []) : []));
  const at = new Date(Math.max(...pieces.map((piece) => endOf(piece.record)))).toISOString();
  const failures =
    lead.entry === undefined ? [] : keptLines({ suite: record.suite, run: share.name, at }, tally, before);
  return { run, lines: [...[...others.map(withoutEntry), ...rows].map((row) => ({ format: 1, ...row })), ...failures] };
}

function endOf({ started, durationMs }: BatchRecord): number {
  return Date.parse(started) + durationMs;
}
