/** Plans how a replay repeats the holds at which a run with `--app` has failed. */
import {
  failedHolds,
  hasFailedOnlyAtHolds,
  wholeReplayCommand,
  type StoredPlan,
  type StoredResults,
} from '../../runner/index.js';
import { PATIENCE_MS } from '../../src/plugin/limits.js';
import type { Hold, SteppingPlan } from '../../src/history/holds.js';
import { usageError } from '../../src/options/option-spec.js';
import { functionsOf, SETUP, type AppFile } from '../file.js';
import { applicationIn } from '../entries/open.js';
import { usualSteppingTime } from '../plan/stepping.js';

/** A replay of holds is no run of the suite, whose history would show it as a pass. */
const SUITE_SUFFIX = '-replay';

/** The fields of a plan that describe its faults and its random load. */
const OF_LOAD_AND_FAULTS: readonly string[] = [
  'admin',
  'burst',
  'calmMs',
  'checksDuringLoad',
  'families',
  'faultLengthMs',
  'finding',
  'keepsLastWrites',
  'leastTimeMs',
  'mayRunLonger',
  'namesNemeses',
  'paces',
  'parallel',
  'playsOnce',
  'racesNote',
  'rounds',
  'schedule',
  'script',
  'sequences',
  'timing',
] satisfies readonly (keyof StoredPlan)[];

const NO_FAULTS = { nemeses: [], nemesisTraits: {} };

/** The run that is replayed. */
export interface Replayed {
  readonly dir: string;
  readonly results: Partial<StoredResults>;
}

/**
 * Returns a plan that plays only the holds if they show every failure, unless the user wants the whole run. Otherwise
 * they come first. Throws a usage error if the test file lacks a call that a replay of only the holds needs.
 */
export async function withReplayedHolds(plan: StoredPlan, run: Replayed, isWhole: boolean): Promise<StoredPlan> {
  const { stepping } = plan;
  const file = (await applicationIn(plan))?.file;
  if (stepping === undefined || file === undefined) return plan;
  const holds = holdsToRepeat(stepping, run.results);
  if (stepping.isAll === true) {
    if (isWhole) throw usageError('--whole: this run has replayed only the holds of another', toRunWhole(plan.origin));
    return onlyHolds(plan, { ...stepping, holds }, file);
  }
  if (!isWhole && hasFailedOnlyAtHolds(run.results))
    return onlyHolds({ ...plan, origin: run.dir }, { ...stepping, holds: failedHolds(run.results) }, file);
  const playable = holds.filter((hold) => lackOf(hold, file) === undefined);
  return holds.length === 0 ? plan : { ...plan, stepping: { ...stepping, holds: playable } };
}

/** A test keeps the holds that the run has itself replayed, unless it has failed at others. */
function holdsToRepeat({ holds = [] }: SteppingPlan, results: Replayed['results']): readonly Hold[] {
  const failed = failedHolds(results);
  return [...failed, ...holds.filter(({ test }) => !failed.some((hold) => hold.test === test))];
}

function onlyHolds(
  plan: StoredPlan,
  stepping: SteppingPlan & { readonly holds: readonly Hold[] },
  file: AppFile,
): StoredPlan {
  const [lack] = stepping.holds.flatMap((hold) => lackOf(hold, file) ?? []);
  if (lack !== undefined)
    throw usageError(`${file.path} no longer has ${lack}, which the replay needs`, toRunWhole(plan.origin));
  const tests = file.tests.filter(({ name }) => stepping.holds.some(({ test }) => test === name));
  const narrowed = { ...withoutLoadAndFaults(plan), tests: tests.map(({ name }) => name) };
  const settleMs = plan.isBoundFixed === true ? undefined : (file.settleMs ?? PATIENCE_MS);
  return {
    ...narrowed,
    suite: plan.suite.endsWith(SUITE_SUFFIX) ? plan.suite : plan.suite + SUITE_SUFFIX,
    livenessBoundMs: settleMs ?? plan.livenessBoundMs,
    // After a fix, the calls may have to be stepped from the start.
    stepping: { ...stepping, ...usualSteppingTime(tests), isAll: true },
  };
}

function withoutLoadAndFaults(plan: StoredPlan): StoredPlan {
  const kept = Object.entries(plan).filter(([field]) => !OF_LOAD_AND_FAULTS.includes(field));
  return { ...(Object.fromEntries(kept) as StoredPlan), ...NO_FAULTS, timeMs: 0 };
}

/** Names the test or the function that a hold needs, if the file lacks one. */
function lackOf({ test: name, prefix, first, second = first }: Hold, file: AppFile): string | undefined {
  const test = file.tests.find((one) => one.name === name);
  if (test === undefined) return `the test ${name}`;
  const functions = [SETUP, ...functionsOf(test)];
  const lost = [...prefix, first, second].find(({ f }) => !functions.includes(f));
  return lost && `the function ${lost.f} of ${name}`;
}

function toRunWhole(origin: string | undefined): string {
  if (origin === undefined) return 'Start a new run with faultline test.';
  return `To repeat the whole run, use: ${wholeReplayCommand(origin)}`;
}
