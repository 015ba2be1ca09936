import { resolve } from 'node:path';
import { EXIT, messageOf } from '../../../src/errors.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { BatchProblem, ReportedBatch } from '../../report/batch.js';
import { worstExitCode } from '../../run/judge/judge.js';
import { replayCommand } from '../../run/run.js';
import { writeRecord, type BatchRecord } from '../../store/batch-record.js';
import { ResultsMerger } from '../../store/merge.js';
import { indexRows } from '../../store/run-index.js';
import type { RunRow } from '../../store/run-row.js';
import { batchName, reportOf } from '../batch-report.js';
import { nightOf } from './night.js';
import { readParts, type Part } from './parts.js';

export interface CollectOptions {
  readonly root: string;
  readonly artifact: string | undefined;
  readonly pipeline: string | undefined;
}

/** Merges the parts into `root` and reports on their night. Throws FaultlineError (usage) if no part belongs to it. */
export function collect(
  paths: readonly string[],
  { root, artifact, pipeline }: CollectOptions,
): { readonly report: ReportedBatch; readonly code: number } {
  const { parts, problems: unreadable } = readParts(paths);
  const night = nightOf(parts, pipeline);
  const problems: BatchProblem[] = [...unreadable, ...night.problems];
  const merger = new ResultsMerger(root);
  const places = new Map<Part, ReadonlyMap<string, string>>();
  // Parts without results count too: their index may be all that is left of the earlier nights.
  for (const part of parts) {
    try {
      places.set(part, merger.add(part.root));
      for (const { record } of night.shards.filter((shard) => shard.part === part))
        if (resolve(part.root) !== resolve(root)) writeRecord(root, moved(record, root, places.get(part)));
    } catch (error) {
      problems.push({ name: part.root, message: `This part cannot be copied to ${root}: ${messageOf(error)}.` });
    }
  }
  const records = night.shards.map(({ part, record }) => moved(record, root, places.get(part)));
  const [first, ...others] = records;
  if (first === undefined)
    throw usageError(
      ['there are no results to collect', ...problems.map(({ name, message }) => `  ${name}: ${message}`)].join('\n'),
      'Name the results folder of each shard: faultline collect parts/*',
    );
  const report = reportOf([first, ...others], { root, artifact, rows: rowsUpTo(records, root) });
  const shards = records.map((record) => ({ name: batchName(record), seed: record.seed, command: record.command }));
  const codes = records.map(({ exitCode }) => exitCode ?? EXIT.crash);
  return {
    report: { ...report, shards, problems: [...problems, ...(report.problems ?? [])] },
    code: worstExitCode([...codes, problems.length > 0 ? EXIT.crash : EXIT.valid]),
  };
}

/** The record with the folders that its runs have after the merge. */
function moved(record: BatchRecord, root: string, places: ReadonlyMap<string, string> | undefined): BatchRecord {
  const runs = record.runs.map(({ dir: before, ...run }) => {
    const dir = before === undefined ? undefined : places?.get(before);
    if (dir === undefined) return run;
    const isReplay = run.command.startsWith('faultline replay ');
    return { ...run, dir, command: isReplay ? replayCommand(resolve(root, dir)) : run.command };
  });
  return { ...record, runs };
}

/** The index up to this night. Its shards count as one command, which matters where there are no revisions. */
function rowsUpTo(records: readonly BatchRecord[], root: string): readonly RunRow[] {
  const ids = new Set(records.map(({ id }) => id));
  const lastStart = Math.max(...records.map(({ started }) => Date.parse(started)));
  return indexRows(root).flatMap((row) => {
    if (ids.has(row.batch ?? '')) return { ...row, batch: 'collected' };
    return Date.parse(row.started) > lastStart ? [] : row;
  });
}
