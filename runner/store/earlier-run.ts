import { isUsageError } from '../../src/errors.js';
import { notice, type CliContext } from '../shared/context.js';
import { printable } from '../shared/text.js';
import { FILES, type RunFolder } from './run-folder.js';
import { resultsSchema, runSchema, type StoredResults, type StoredRun } from './schema.js';
import { salvage } from './stored-json.js';

/** What a stored run says about itself, beyond its plan and history. */
export interface EarlierRun {
  readonly run: Partial<StoredRun>;
  /** Undefined if the run never got a verdict. */
  readonly results: Partial<StoredResults> | undefined;
  /** Whether both were understood in full. */
  readonly isIntact: boolean;
}

/** Reads run.json and results.json as far as possible, with a warning if one is damaged or too new. */
export function earlierRun(folder: RunFolder, context: CliContext): EarlierRun {
  let isIntact = true;
  const attempt = <T>(read: () => T): T | undefined => {
    try {
      return read();
    } catch (error) {
      if (!isUsageError(error)) throw error;
      notice(context, `faultline: ${printable(error.message)}; continuing with the plan and the history`);
      isIntact = false;
      return undefined;
    }
  };
  const run = attempt(() => folder.run()) ?? salvage(folder.path(FILES.run), runSchema);
  const results = folder.has(FILES.results)
    ? (attempt(() => folder.results()) ?? salvage(folder.path(FILES.results), resultsSchema))
    : undefined;
  return { run, results, isIntact };
}
