/*
 * A folder still has the last night's results if its shard did not run again. Where no pipeline names the night, that
 * shows in two ways: `collect` has marked the record, or another shard has run twice since the night began.
 */
import { EXIT } from '../../../src/errors.js';
import type { BatchRecord } from '../../../runner/store/batch-record.js';

/**
 * Returns those of the shards' `latest` records that cannot be trusted to be of this night. `attempts` also has the
 * earlier ones, and all are of one pipeline or of none. `pipeline` is the one that collects.
 */
export function oldShards(
  attempts: readonly BatchRecord[],
  latest: readonly BatchRecord[],
  pipeline: string | undefined,
): readonly BatchRecord[] {
  const shared = latest[0]?.pipeline;
  if (shared !== undefined) return shared !== pipeline && latest.every(isCollected) ? latest : [];
  const night = lastNight(attempts);
  return latest.filter((record) => isCollected(record) || !night.some(({ id }) => id === record.id));
}

/** Whether the shard ran to its end, so that running it again is no retry. */
export function isFinished({ exitCode }: BatchRecord): boolean {
  return exitCode !== undefined && exitCode !== EXIT.interrupted;
}

function isCollected({ collected }: BatchRecord): boolean {
  return collected !== undefined;
}

function lastNight(records: readonly BatchRecord[]): readonly BatchRecord[] {
  let night: BatchRecord[] = [];
  const uncollected = records.filter((record) => !isCollected(record));
  for (const record of uncollected.sort((a, b) => Date.parse(a.started) - Date.parse(b.started))) {
    if (night.some((earlier) => isRepeatedBy(earlier, record))) night = [];
    night.push(record);
  }
  return night;
}

function isRepeatedBy(earlier: BatchRecord, later: BatchRecord): boolean {
  const isRetry = !isFinished(earlier) || (later.attempt ?? 1) > (earlier.attempt ?? 1);
  return earlier.shard.part === later.shard.part && earlier.id !== later.id && !isRetry;
}
