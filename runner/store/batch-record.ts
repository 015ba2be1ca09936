import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { EXIT } from '../../src/errors.js';
import { hideInRecord } from '../../src/secrets/hide.js';
import { replaceFile } from './replace-file.js';
import { runFindingsSchema } from './run-findings.js';
import { runRowSchema } from './run-row.js';
import { resultsSchema } from './schema.js';
import { tallySchema } from './searches.js';
import { readStored } from './stored-json.js';

const FOLDER = 'batches';

const textsSchema = z.object({
  headline: z.string(),
  proof: z.string().exactOptional(),
  cause: z.string().exactOptional(),
  advice: z.string().exactOptional(),
});

/** A test of an application. Its texts use the user's names for the nodes, and `proof` is its smallest failed round. */
const testSchema = z.object({
  name: z.string(),
  verdict: z.enum(['valid', 'invalid', 'stuck', 'unknown']),
  ...textsSchema.shape,
  warning: z.string().exactOptional(),
  /** Set if it failed, and --known names it. */
  isKnown: z.literal(true).exactOptional(),
});
export type ReportedTest = z.infer<typeof testSchema>;

/** A finding that has not given the verdict of its run, with the life that shows it. */
const furtherFindingSchema = z.object({
  name: z.string(),
  verdict: z.enum(['invalid', 'stuck']),
  isKnown: z.literal(true).exactOptional(),
  ...textsSchema.shape,
  named: textsSchema.exactOptional(),
  findings: runFindingsSchema,
  dir: z.string().exactOptional(),
  command: z.string(),
});
export type FurtherFinding = z.infer<typeof furtherFindingSchema>;

const recordedRunSchema = z.object({
  name: z.string(),
  entry: z.string().exactOptional(),
  /** The system and the load, if they are known. */
  tested: z.string().exactOptional(),
  verdict: z.enum(['valid', 'invalid', 'stuck', 'unknown', 'crashed', 'interrupted']),
  expected: z.enum(['valid', 'invalid', 'stuck']),
  outcome: z.enum(['passed', 'failed', 'unknown', 'crashed', 'interrupted']),
  ...textsSchema.shape,
  /** The same with the user's names for the nodes. */
  named: textsSchema.exactOptional(),
  found: z.string().exactOptional(),
  besidesKnown: resultsSchema.shape.besidesKnown,
  findings: runFindingsSchema.exactOptional(),
  further: z.array(furtherFindingSchema).readonly().exactOptional(),
  /** The values of --known. */
  known: z.array(z.string()).readonly().exactOptional(),
  played: runRowSchema.shape.played,
  portion: resultsSchema.shape.portion,
  caveat: z.string().exactOptional(),
  tests: z.array(testSchema).readonly().exactOptional(),
  seed: z.number(),
  durationMs: z.number(),
  /** Relative to the results folder. */
  dir: z.string().exactOptional(),
  logsOnly: z.boolean().exactOptional(),
  command: z.string(),
  search: tallySchema.exactOptional(),
  /** For a shard's share of a search: its row, which `collect` adds to the index. */
  row: runRowSchema.exactOptional(),
});
export type RecordedRun = z.infer<typeof recordedRunSchema>;

/** A shard's share of a search. */
const shareSchema = z.object({
  name: z.string(),
  /** The numbers of its chunks, and how many chunks and runs the whole search has. */
  chunks: z.array(z.int().min(0)),
  of: z.int().min(1),
  runs: z.int().min(1),
  /** A digest of the search's options. */
  options: z.string(),
});
export type Share = z.infer<typeof shareSchema>;

/** `batches/<id>.json`: the progress of a suite or shard. It is rewritten after each run. */
export const batchRecordSchema = z.object({
  format: z.literal(1),
  /** The `batch` of its runs. */
  id: z.string().regex(/^[\w-]+$/),
  suite: z.string(),
  revision: z.string().exactOptional(),
  /** The CI service's pipeline number, and the number of this attempt. */
  pipeline: z.string().exactOptional(),
  attempt: z.number().exactOptional(),
  shard: z.object({ part: z.int().min(1), of: z.int().min(1) }).refine(({ part, of }) => part <= of),
  started: z.iso.datetime(),
  durationMs: z.number(),
  seed: z.number(),
  command: z.string(),
  /** The names of all its runs, in the order of the suite. */
  planned: z.array(z.string()),
  /** The place of each in the whole suite, from 0. If absent, the shard has every n-th run. */
  positions: z.array(z.int()).exactOptional(),
  /** The searches that it shares with other shards. */
  shares: z.array(shareSchema).exactOptional(),
  runs: z.array(recordedRunSchema),
  /** The run in progress. With --parallel, it is the oldest, and `alsoCurrent` has the others. */
  current: z.string().exactOptional(),
  alsoCurrent: z.array(z.string()).exactOptional(),
  /** Why the remaining runs were not started. */
  stopped: z.string().exactOptional(),
  /** When `collect` first merged it into a complete night. */
  collected: z.iso.datetime().exactOptional(),
  /** Absent until the command ends. A killed command never sets it. */
  exitCode: z.literal<number[]>(Object.values(EXIT)).exactOptional(),
});
export type BatchRecord = z.infer<typeof batchRecordSchema>;

export function writeRecord(root: string, record: BatchRecord): void {
  replaceFile(join(root, FOLDER, `${record.id}.json`), `${JSON.stringify(hideInRecord(record), null, 2)}\n`);
}

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

export function recordFiles(root: string): readonly string[] {
  const folder = join(root, FOLDER);
  const names = isFolder(folder) ? readdirSync(folder) : [];
  return names.filter((name) => name.endsWith('.json')).map((name) => join(folder, name));
}

/** Undefined if the file is damaged or has another format. */
export function readRecord(path: string): BatchRecord | undefined {
  try {
    return readStored(path, batchRecordSchema);
  } catch {
    return undefined;
  }
}
