import { resolve } from 'node:path';
import { EXIT, messageOf } from '../../../src/errors.js';
import { wallClock } from '../../../src/time/clock.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { BatchProblem, ReportedBatch } from '../../../runner/report/batch.js';
import { worstExitCode } from '../../../runner/run/judge/judge.js';
import { replayCommand } from '../../../runner/run/report.js';
import { defined } from '../../../runner/shared/defined.js';
import { readRecord, recordFiles, writeRecord, type BatchRecord } from '../../../runner/store/batch-record.js';
import { keptFailures } from '../../../runner/store/kept-failures.js';
import { ResultsMerger } from '../../../runner/store/merge.js';
import { indexRows } from '../../../runner/store/run-index.js';
import type { RunRow } from '../../../runner/store/run-row.js';
import { SuiteHistory } from '../../../runner/store/suite-history.js';
import { batchName, reportOf, withPlaces } from '../batch-report.js';
import { nightOf, type Found } from './night.js';
import { readParts, type Part } from './parts.js';
import { joinSearches } from './searches.js';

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
  const { parts: found, problems: unreadable } = readParts(paths);
  const parts = withMarksIn(root, found);
  const night = nightOf(parts, pipeline);
  const problems: BatchProblem[] = [...unreadable, ...night.problems];
  const merger = new ResultsMerger(root);
  const places = new Map<Part, ReadonlyMap<string, string>>();
  // Parts without results count too: their index may be all that is left of the earlier nights.
  for (const part of parts) {
    try {
      places.set(part, merger.add(part.root));
      for (const shard of night.shards.filter((each) => each.part === part)) {
        const record = night.isComplete ? marked(shard) : shard.record;
        if (resolve(part.root) !== resolve(root)) writeRecord(root, moved(record, root, places.get(part)));
      }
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
  const searches = joinSearches(records, keptFailures(root, first.suite));
  problems.push(...searches.flatMap((search) => search.problems));
  merger.addLines(searches.flatMap(({ lines }) => lines));
  const joined = new Map(searches.map(({ name, run }) => [name, run]));
  const history = new SuiteHistory(first, rowsUpTo(records, root));
  const report = reportOf([first, ...others], { root, artifact, joined, history });
  const shards = records.map((record) => ({ name: batchName(record), seed: record.seed, command: record.command }));
  // A shard's share of a search may test too little although the whole search tests enough.
  const isDecided = report.runs.every(({ outcome }) => outcome !== 'unknown');
  const codes = records.map(({ exitCode = EXIT.crash }) =>
    exitCode === EXIT.unknown && isDecided ? EXIT.valid : exitCode,
  );
  return {
    report: { ...report, shards, problems: [...problems, ...(report.problems ?? [])] },
    code: worstExitCode([...codes, problems.length > 0 ? EXIT.crash : EXIT.valid]),
  };
}

/** A part may be read-only, or a fresh copy of an old folder. Its mark is then only in the merged results. */
function withMarksIn(root: string, parts: readonly Part[]): readonly Part[] {
  const merged = recordFiles(root).flatMap((file) => readRecord(file) ?? []);
  const marks = new Map(merged.map(({ id, collected }) => [id, defined({ collected })]));
  return parts.map((part) => ({ ...part, records: part.records.map((one) => ({ ...one, ...marks.get(one.id) })) }));
}

/** Notes in its part that a shard has been collected, and returns its new record. */
function marked({ part, record }: Found): BatchRecord {
  const collected = { collected: wallClock().toISOString(), ...record };
  try {
    writeRecord(part.root, collected);
  } catch {
    // The merged results get the mark too.
  }
  return collected;
}

/** The record with the folders that its runs have after the merge. */
function moved(record: BatchRecord, root: string, places: ReadonlyMap<string, string> | undefined): BatchRecord {
  const runs = record.runs.map((before) => {
    const run = withPlaces(before, (dir) => places?.get(dir));
    const { dir, row, command } = run;
    if (dir === undefined) return run;
    const isReplay = command.startsWith('faultline replay ');
    return {
      ...run,
      ...(row && { row: { ...row, dir } }),
      command: isReplay ? replayCommand(resolve(root, dir)) : command,
    };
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
