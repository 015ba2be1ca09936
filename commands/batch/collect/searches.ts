import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '../../../src/history/group-by.js';
import { outcomeOf, type BatchProblem } from '../../../runner/report/batch.js';
import { addTallies, NO_TALLY } from '../../search/tally.js';
import { defined } from '../../../runner/shared/defined.js';
import { plural, showCount } from '../../../runner/shared/text.js';
import type { BatchRecord, RecordedRun, Share } from '../../../runner/store/batch-record.js';
import { withoutEntry, type RunRow } from '../../../runner/store/run-row.js';
import type { FailureGroup, Tally } from '../../../runner/store/searches.js';
import { keptLines, searchBesidesKnown, searchHeadline, verdictWithoutFailure } from '../search-verdict.js';

export const SAME_SUITE = 'All shards need the same suite file and options.';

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

function mismatchOf(pieces: readonly [Piece, ...Piece[]], hasAllShards: boolean): string | undefined {
  const { runs, options, of } = pieces[0].share;
  if (pieces.some(({ share }) => share.runs !== runs || share.options !== options))
    return 'The shards ran this search with different options.';
  const chunks = pieces.flatMap(({ share }) => share.chunks);
  if (new Set(chunks).size < chunks.length) return 'Several shards planned the same part of this search.';
  return hasAllShards && chunks.length < of ? 'No shard planned some parts of this search.' : undefined;
}

function joined(
  pieces: readonly [Piece, ...Piece[]],
  piecesFit: boolean,
  knownFailures: readonly FailureGroup[] = [],
): Pick<JoinedSearch, 'run' | 'lines'> {
  const [{ record, share }] = pieces;
  const runs = pieces.flatMap(({ run }) => run ?? []);
  // A run without a tally ended with an error.
  const tallies = runs.map(({ search, headline }) => search ?? { ...NO_TALLY, lost: headline });
  const tally = { ...tallies.reduce(addTallies, NO_TALLY), planned: share.runs };
  const lead = leadOf(runs, tally);
  if (lead === undefined) return { lines: [] };

  const isWhole = piecesFit && settledChunks(pieces) === share.of;
  const { verdict, headline } = judged(tally, lead, runs, isWhole);
  // The shard with the first chunk repeats the known failures. Without that, a pass would look like a fix.
  const lacksFirstChunk = pieces.some((piece) => piece.share.chunks[0] === 0 && piece.run === undefined);
  if (verdict === 'valid' && knownFailures.length > 0 && lacksFirstChunk) return { lines: [] };

  const besidesKnown = searchBesidesKnown(tally, runs, isWhole);
  const { row: _row, besidesKnown: _ofShare, ...leadResult } = lead;
  const run: RecordedRun = {
    ...leadResult,
    verdict,
    ...defined({ besidesKnown }),
    outcome: outcomeOf(besidesKnown ?? verdict, lead.expected),
    headline,
    durationMs: Math.max(...runs.map(({ durationMs }) => durationMs)),
    search: tally,
  };
  const otherStoredRows = runs.flatMap((other) => (other !== lead && other.dir !== undefined ? (other.row ?? []) : []));
  const rows = [...otherStoredRows.map(withoutEntry), ...searchRows(lead, tally, verdict, isWhole)];
  const at = new Date(Math.max(...pieces.map((piece) => endOf(piece.record)))).toISOString();
  const failures =
    lead.entry === undefined ? [] : keptLines({ suite: record.suite, run: share.name, at }, tally, knownFailures);
  return { run, lines: [...rows.map((row) => ({ format: 1, ...row })), ...failures] };
}

function firstFailure(tally: Tally | undefined) {
  return tally?.groups[0]?.kept[0];
}

/** The shard's run that stands for the search: that with the first failure, or else with any, or else a crash. */
function leadOf(runs: readonly RecordedRun[], tally: Tally): RecordedRun | undefined {
  const failure = firstFailure(tally);
  return (
    runs.find(({ search }) => failure !== undefined && isDeepStrictEqual(firstFailure(search), failure)) ??
    runs.find(({ search }) => search?.groups[0] !== undefined) ??
    runs.find(({ verdict }) => verdict === 'crashed') ??
    runs[0]
  );
}

/** Counts the chunks that are accounted for. A shard may leave its share out because of --budget or --fail-fast. */
function settledChunks(pieces: readonly Piece[]): number {
  const settled = pieces.filter(({ run, record }) => run !== undefined || record.stopped !== undefined);
  return settled.flatMap(({ share }) => share.chunks).length;
}

/** A search that found nothing is valid only if it is whole. */
function judged(
  tally: Tally,
  lead: RecordedRun,
  runs: readonly RecordedRun[],
  isWhole: boolean,
): Pick<RecordedRun, 'verdict' | 'headline'> {
  if (firstFailure(tally) !== undefined) return { verdict: lead.verdict, headline: searchHeadline(tally) };
  const wasInterrupted = runs.some((run) => run.verdict === 'interrupted');
  const verdict = verdictWithoutFailure(tally, wasInterrupted);
  if (verdict !== 'valid' || isWhole) return { verdict, headline: searchHeadline(tally) };
  const share = `${showCount(tally.runs)} of ${plural(tally.planned, 'run')}`;
  return { verdict: 'unknown', headline: `The results are incomplete: ${share} found nothing.` };
}

/** The index row of the search, if it has one: that of its failing run, or the sum of a whole search. */
function searchRows({ row }: RecordedRun, tally: Tally, verdict: RecordedRun['verdict'], isWhole: boolean): RunRow[] {
  if (row === undefined) return [];
  if (firstFailure(tally) !== undefined) return [row];
  if (!isWhole || (verdict !== 'valid' && verdict !== 'unknown')) return [];
  return [{ ...row, verdict, operations: tally.operations, faults: tally.faults }];
}

function endOf({ started, durationMs }: BatchRecord): number {
  return Date.parse(started) + durationMs;
}
