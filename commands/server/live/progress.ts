import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { FILES, RunFolder } from '../../../runner/store/run-folder.js';
import type { StoredResults } from '../../../runner/store/schema.js';
import { wallClock } from '../../../src/time/clock.js';
import { controllerOf, goesOn } from '../controller.js';
import { readCrash } from '../../../runner/store/crash.js';
import { namedResults } from '../../../runner/report/named-results.js';

/** The state of a run that had no results when its page was opened. */
export type Progress =
  /** `elapsedMs` counts from the start of the run, even while nothing is recorded. */
  | { readonly kind: 'running'; readonly elapsedMs: number }
  /** The results exist. `report` is true once report.html does too. */
  | {
      readonly kind: 'ended';
      readonly results: Pick<StoredResults, 'verdict' | 'kind' | 'headline'>;
      readonly report: boolean;
    }
  | { readonly kind: 'crashed'; readonly message: string }
  /** The controller is gone, so the run will not get a verdict. */
  | { readonly kind: 'cut-short' };

/** Reads the state of a run from its folder. Unreadable results are reported as unknown. */
export function progressOf(dir: string): Progress {
  const controller = controllerOf(dir);
  const alive = goesOn(controller, join(dir, FILES.history));
  // The order matters: a controller that exits between the two checks has already written its results.
  if (!existsSync(join(dir, FILES.results))) {
    const message = readCrash({ path: (name) => join(dir, name) });
    if (message !== undefined) return { kind: 'crashed', message };
    const elapsedMs = controller ? Math.max(0, wallClock().getTime() - Date.parse(controller.started)) : 0;
    return alive ? { kind: 'running', elapsedMs } : { kind: 'cut-short' };
  }
  return { kind: 'ended', results: resultsOf(dir), report: existsSync(join(dir, FILES.report)) };
}

function resultsOf(dir: string): Pick<StoredResults, 'verdict' | 'kind' | 'headline'> {
  try {
    return namedResults(RunFolder.open(dir).results());
  } catch {
    return { verdict: 'unknown', headline: `${FILES.results} cannot be read` };
  }
}
