import { EXIT } from '../../src/errors.js';
import { readRecord, recordFiles } from './batch-record.js';
import type { RunRow } from './run-row.js';

/** Shards that are further apart than this belong to different nights, unless a pipeline number connects them. */
export const MAX_GAP_MS = 12 * 3600 * 1000;

/** The id of a batch. It ends with the shard's number, because shards in containers may have the same process id. */
export function batchId(started: Date, pid: number, shard: number | undefined): string {
  return ['batch', ...[started.getTime(), pid, shard ?? []].flat().map((number) => number.toString(36))].join('-');
}

/**
 * Takes runs, oldest first, and returns those of the latest command. If that was a shard, the latest attempts of the
 * night's other shards are included.
 */
export function latestNight<Run extends Pick<RunRow, 'batch' | 'revision' | 'started'>>(runs: readonly Run[]): Run[] {
  const last = runs.at(-1);
  if (last?.batch === undefined) return runs.slice(-1);
  const shardOf = ({ batch }: Run): string | undefined => batch?.split('-')[3];
  const isTonight = ({ revision, started }: Run): boolean =>
    revision === last.revision && Date.parse(last.started) - Date.parse(started) < MAX_GAP_MS;
  const shards = shardOf(last) === undefined ? [] : runs.filter((run) => shardOf(run) !== undefined && isTonight(run));
  const batches = new Set(new Map([...shards, last].map((run) => [shardOf(run), run.batch])).values());
  return runs.filter(({ batch }) => batches.has(batch));
}

/** Whether a command of the suite's latest night has not finished. A killed search leaves no run that shows this. */
export function isNightIncomplete(root: string, suite: string): boolean {
  const records = recordFiles(root)
    .flatMap((file) => readRecord(file) ?? [])
    .filter((record) => record.suite === suite)
    .map((record) => ({ ...record, batch: record.id }))
    .sort((a, b) => a.started.localeCompare(b.started));
  return latestNight(records).some(({ exitCode }) => exitCode === undefined || exitCode === EXIT.interrupted);
}
