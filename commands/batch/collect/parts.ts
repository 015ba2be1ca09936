import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../src/errors.js';
import type { BatchProblem } from '../../../runner/report/batch.js';
import { isFolder, readRecord, recordFiles, type BatchRecord } from '../../../runner/store/batch-record.js';
import { INDEX_FILE } from '../../../runner/store/run-index.js';

/** A results folder to collect. */
export interface Part {
  readonly root: string;
  /** Newest first. */
  readonly records: readonly BatchRecord[];
}

const NO_RESULTS = 'This part has no results of a suite or shard. Its job may have failed before the first run.';

/** Finds the results folders at these paths or one level below them, and reports unusable paths. */
export function readParts(paths: readonly string[]): { parts: readonly Part[]; problems: readonly BatchProblem[] } {
  const parts: Part[] = [];
  const problems: BatchProblem[] = [];
  const read = (root: string): Part => {
    const files = recordFiles(root);
    if (files.length === 0) problems.push({ name: root, message: NO_RESULTS });
    const records = files.flatMap((name) => {
      const record = readRecord(name);
      if (record === undefined)
        problems.push({ name, message: 'This record is damaged, or a newer version of faultline wrote it.' });
      return record ?? [];
    });
    return { root, records: records.sort(newestFirst) };
  };
  for (const name of paths) {
    try {
      if (isFolder(name)) parts.push(...rootsAt(name).map(read));
      else problems.push({ name, message: whyNoFolder(name) });
    } catch (error) {
      problems.push({ name, message: `This part cannot be read: ${messageOf(error)}.` });
    }
  }
  return { parts, problems };
}

export function newestFirst(a: BatchRecord, b: BatchRecord): number {
  return Date.parse(b.started) - Date.parse(a.started);
}

function rootsAt(path: string): readonly string[] {
  if (recordFiles(path).length > 0) return [path];
  const nested = readdirSync(path)
    .map((name) => join(path, name))
    .filter((dir) => isFolder(dir) && (recordFiles(dir).length > 0 || existsSync(join(dir, INDEX_FILE))));
  return nested.length > 0 ? nested : [path];
}

function whyNoFolder(path: string): string {
  if (existsSync(path)) return "This is a file. A part is a shard's results folder; unpack an archive first.";
  return /[*?[]/.test(path)
    ? "No folder matches this pattern. Were the shards' artifacts downloaded?"
    : 'There is no such folder.';
}
