import { readFileSync } from 'node:fs';
import { messageOf } from '../../src/errors.js';
import { defined } from '../../runner/shared/defined.js';
import { FILES, RunFolder } from '../../runner/store/run-folder.js';
import type { StoredPlan, StoredResults, StoredRun } from '../../runner/store/schema.js';
import { namedResults } from '../../runner/report/named-results.js';
import type { Summary } from '../../runner/report/browser/viewer/format.js';
import { SUMMARY_FILE, summarySchema } from '../../runner/report/long/summary.js';
import { findInside, type RunPlace } from './inside.js';

/** The parsed files of a run. Unreadable files are omitted, and `troubles` has the reasons. */
export interface RunFiles {
  readonly plan?: StoredPlan;
  readonly run?: StoredRun;
  /** With the user's names for the nodes. */
  readonly results?: StoredResults;
  readonly troubles: readonly string[];
}

/** Reads plan.json, run.json and results.json. An unfinished run has no results, which is not an error. */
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
  const results = read((folder) => (folder.has(FILES.results) ? namedResults(folder.results()) : undefined));
  return { ...defined({ plan, run, results }), troubles };
}

/** Only a run whose report is abridged has a summary. A damaged one counts as missing. */
export function readSummary(root: string, { dir }: RunPlace): Summary | undefined {
  const file = findInside(root, [...dir.split('/'), SUMMARY_FILE]);
  if (file?.stats.isFile() !== true) return undefined;
  try {
    return summarySchema.parse(JSON.parse(readFileSync(file.path, 'utf8')));
  } catch {
    return undefined;
  }
}
