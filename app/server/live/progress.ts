import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { FILES, RunFolder } from '../../store/run-folder.js';
import type { StoredResults } from '../../store/schema.js';
import { wallClock } from '../../../src/time/clock.js';
import { controllerOf, goesOn, type Controller } from '../controller.js';
import { readCrash } from '../../store/crash.js';

/** How far a run has come that had no results when somebody began to look. */
export type Progress =
  /** `elapsedMs`: since its beginning, also while nothing is recorded. */
  | { readonly kind: 'running'; readonly elapsedMs: number }
  /** There are results; `report`: and the page with all of it. */
  | {
      readonly kind: 'ended';
      readonly results: Pick<StoredResults, 'verdict' | 'kind' | 'headline'>;
      readonly report: boolean;
    }
  | { readonly kind: 'crashed'; readonly message: string }
  /** Its controller is gone, and nobody will judge it. */
  | { readonly kind: 'cut-short' };

/** Looks at a run's folder. Results that cannot be read are told as unknown. */
export function progressOf(dir: string): Progress {
  const controller = controllerOf(dir);
  const alive = goesOn(controller, join(dir, FILES.history));
  // Asked in this order: a controller that ends in between has written its results before.
  if (!existsSync(join(dir, FILES.results))) {
    const message = readCrash({ path: (name) => join(dir, name) });
    if (message !== undefined) return { kind: 'crashed', message };
    return alive ? { kind: 'running', elapsedMs: sinceStart(controller) } : { kind: 'cut-short' };
  }
  return { kind: 'ended', results: resultsOf(dir), report: existsSync(join(dir, FILES.report)) };
}

function sinceStart(controller: Controller | undefined): number {
  return controller === undefined ? 0 : Math.max(0, wallClock().getTime() - Date.parse(controller.started));
}

function resultsOf(dir: string): Pick<StoredResults, 'verdict' | 'kind' | 'headline'> {
  try {
    return RunFolder.open(dir).results();
  } catch {
    return { verdict: 'unknown', headline: `${FILES.results} cannot be read` };
  }
}
