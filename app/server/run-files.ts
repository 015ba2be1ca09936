import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../src/errors.js';
import { FILES, RunFolder } from '../store/run-folder.js';
import type { StoredPlan, StoredResults, StoredRun } from '../store/schema.js';
import { filesBelow } from './stored-file.js';

/** What a run's own files say; what could not be read is missing, and `troubles` tells why. */
export interface RunFiles {
  readonly plan?: StoredPlan;
  readonly run?: StoredRun;
  readonly results?: StoredResults;
  readonly troubles: readonly string[];
}

export interface FileEntry {
  /** In the run's folder, with slashes. */
  readonly name: string;
  readonly bytes: number;
}

/** Reads plan, run and results; a run that has not ended has no results, and that is no trouble. */
export function readRunFiles(path: string): RunFiles {
  const troubles: string[] = [];
  const read = <T>(get: (folder: RunFolder) => T): T | undefined => {
    try {
      return get(RunFolder.open(path));
    } catch (error) {
      if (!troubles.includes(messageOf(error))) troubles.push(messageOf(error));
      return undefined;
    }
  };
  const plan = read((folder) => folder.plan());
  const run = read((folder) => (folder.has(FILES.run) ? folder.run() : undefined));
  const results = read((folder) => (folder.has(FILES.results) ? folder.results() : undefined));
  return {
    ...(plan === undefined ? {} : { plan }),
    ...(run === undefined ? {} : { run }),
    ...(results === undefined ? {} : { results }),
    troubles,
  };
}

/** All files of a run with their sizes. */
export async function fileEntries(path: string): Promise<readonly FileEntry[]> {
  return withSizes(path, await filesBelow(path));
}

/** The files that lie in a folder itself, in order, with their sizes. */
export function topLevelFiles(path: string): readonly FileEntry[] {
  return withSizes(
    path,
    readdirSync(path, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => name)
      .sort(),
  );
}

function withSizes(path: string, names: readonly string[]): readonly FileEntry[] {
  return names.flatMap((name) => {
    const stats = lstatSync(join(path, name), { throwIfNoEntry: false });
    return stats === undefined ? [] : [{ name, bytes: stats.size }];
  });
}
