/** Finds the test file of a stored run with `--app`, and compares it with what the run played. */
import { existsSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import {
  andList,
  copiesOf,
  defined,
  digestOf,
  foldersUp,
  importsOf,
  notice,
  pluginsInUse,
  portablePath,
  printable,
  type CliContext,
  type EarlierRun,
  type RunFolder,
  type StoredPlan,
} from '../../runner/index.js';
import type { History } from '../../src/history/history.js';
import type { Op } from '../../src/history/op.js';
import { usageError } from '../../src/options/option-spec.js';
import { READ, SETUP } from '../file.js';
import { applicationIn } from '../entries/open.js';
import { testNameOf, testOf } from '../round.js';

const RESTORE = 'Restore the file as it was, or start a new run with faultline test.';

/**
 * Returns the plan with paths that lead to its project from here. They may start in the working directory, in that of
 * the run, or in a folder above the run, if the project has been moved. Throws a usage error if the file is gone.
 */
export function withProjectFound(plan: StoredPlan, folder: RunFolder, { run }: EarlierRun, context: CliContext) {
  const { app, deployed } = plan;
  if (app === undefined || deployed === undefined) return plan;
  const { compose, start: command, startIn = '.' } = deployed.deployment;
  const paths = [app, ...(compose ?? [])];
  const origin = run.sources?.folder ?? '.';
  // Absolute paths lead to their files from anywhere, so they cannot show where the command of --start belongs.
  const isAnchored = command !== undefined && paths.every((path) => isAbsolute(path)) && existsSync(origin);
  const starts = [...(isAnchored ? [] : ['.']), origin, ...foldersUp(resolve(folder.dir))];
  const startOf = (all: readonly string[]) => starts.find((one) => all.every((path) => existsSync(resolve(one, path))));
  const start = startOf(paths) ?? startOf([app]);
  if (start === undefined)
    throw usageError(
      `this run needs its test file ${app}, which was not found`,
      isAbsolute(app) ? RESTORE : 'Restore the file, or run the command in the folder where that path begins.',
    );
  if (start === '.') return plan;
  const moved = (path: string): string => portablePath(resolve(start, path));
  notice(context, printable(`Using ${moved(app)} for the run's test file.`));
  const places = defined({ compose: compose?.map(moved), startIn: command && moved(startIn) });
  const deployment = { ...deployed.deployment, ...places };
  return { ...plan, app: moved(app), deployed: { ...deployed, deployment } };
}

/** Like `withProjectFound`, for a replay. It also warns the user if the test file has changed since the run. */
export function withTestFile(
  stored: StoredPlan,
  folder: RunFolder,
  earlier: EarlierRun,
  context: CliContext,
): StoredPlan {
  const plan = withProjectFound(stored, folder, earlier, context);
  const consequence =
    'The replay plays its present tests, but with the faults and settings of the run. ' +
    'For a new settleMs, leaseMs, neverKill or alsoKill, use faultline test.';
  if (hasTestFileChanged(stored, plan, earlier))
    notice(context, printable(`${plan.app} has changed since the run. ${consequence}`));
  return plan;
}

/**
 * Loads the tests that the run has played, and returns the plan without those that were added to the file later.
 * Throws a usage error if the file lacks a test or an action of the history.
 */
export async function withTestsOfRun(plan: StoredPlan, history: History, { results }: EarlierRun) {
  const application = await applicationIn(plan);
  if (application === undefined) return plan;
  const { file } = application;
  const tests = results?.tests?.map(({ name }) => name);
  const needed = tests ?? [...new Set(history.table.keys.map(testNameOf))];
  const lostTests = needed.filter((name) => !file.tests.some((test) => test.name === name));
  if (lostTests.length > 0)
    throw usageError(`${file.path} no longer has these tests of the run: ${andList(lostTests, 6)}`, RESTORE);
  const isLost = ({ f, key }: Op): boolean => f !== SETUP && f !== READ && testOf(key, file)?.actions[f] === undefined;
  const lost = history.clients.find(({ invoke }) => isLost(invoke))?.invoke;
  if (lost !== undefined)
    throw usageError(`${file.path}: ${testNameOf(lost.key)} no longer has the run's action ${lost.f}`, RESTORE);
  return { ...plan, ...defined({ tests }) };
}

/** Whether the test file, as `withProjectFound` has found it, differs from the one that the run recorded. */
export function hasTestFileChanged(stored: StoredPlan, found: StoredPlan, earlier: EarlierRun): boolean {
  return found.app !== undefined && changedFiles(stored, found, earlier).includes(resolve(found.app));
}

/** Whether any of the user's modules differs from the one that the run recorded. */
export function hasCodeChanged(stored: StoredPlan, found: StoredPlan, earlier: EarlierRun): boolean {
  const { files } = importsOf([found.app ?? [], pluginsInUse()].flat());
  return changedFiles(stored, found, earlier).some((path) => files.includes(path));
}

/** The present paths of the run's files that have changed. */
function changedFiles(stored: StoredPlan, { app }: StoredPlan, { run: { sources } }: EarlierRun): readonly string[] {
  if (sources === undefined) return [];
  const pathOf = (path = ''): string => resolve(sources.folder, path);
  const moved = (path: string): string =>
    app === undefined ? pathOf(path) : resolve(app, relative(pathOf(stored.app), pathOf(path)));
  // The digest leaves out passwords, some of which only the other files and the variables give away.
  const { files } = copiesOf(sources, stored, moved);
  return files.filter((file, i) => digestOf(file) !== sources.files[i]?.digest).map(({ path }) => path);
}
