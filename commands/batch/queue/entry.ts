import { existsSync, realpathSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { DEPLOYMENT_KEYS } from '../../../src/options/deployment-options.js';
import { nodeCountOf } from '../../../src/options/host-options.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { targetOf } from '../../../targets/target.js';
import { defined } from '../../../runner/shared/defined.js';
import { namesFile } from '../../../targets/user-code.js';
import { isSearch, isSearchItem, itemsOf } from '../batch-item.js';
import { earlierNames } from '../suite/combinations.js';
import { draftsOf } from '../suite/draft.js';
import { parseSuite } from '../suite/mistakes.js';
import { usesPromise } from '../suite/plan.js';
import { useSuitePlugins } from '../suite/plugins.js';
import { readSuiteFile } from '../suite/read-file.js';
import type { Search } from './messages.js';

/** Returns the path by which workers find a suite. A suite can be code, so it must be a file of the checkout. */
export function suitePath(file: string): string {
  const steps = existsSync(file) ? relative(realpathSync('.'), realpathSync(file)).split(sep) : [];
  if (steps.length > 0 && steps[0] !== '..' && !steps.includes('node_modules')) return steps.join('/');
  throw usageError(
    `there is no suite ${file} inside the working directory, and workers load no other`,
    'Start the campaign and its workers in the same folder of their checkouts, at or above the suite.',
  );
}

/**
 * Loads a suite as a worker does, without flags and variables. Returns a function that gives the options of an entry,
 * or undefined if there is no such entry.
 */
export async function loadEntries(file: string, configFile: string | undefined) {
  const source = await readSuiteFile(suitePath(file));
  const suite = parseSuite(source);
  await useSuitePlugins(source, suite);
  const sources = { flags: {}, environment: {}, seed: 0, ...defined({ configFile }) };
  const drafts = suite.entries.flatMap((entry) => draftsOf(source, suite, entry, sources).drafts);
  const names = drafts.map(({ name }) => name);
  return ({ entry, runs, keepGoing, failFast }: Omit<Search, 'digests' | 'queue'>): TestOptions | undefined => {
    // The campaign may know a combination of a matrix by the name that it had in earlier runs.
    const draft = drafts[names.indexOf(entry)] ?? drafts[names.map(earlierNames(names, [entry])).indexOf(entry)];
    if (draft === undefined) return undefined;
    return withKnownPromise({ ...draft.options, runs, keepGoing, failFast });
  };
}

/** A campaign drops a shared promise from the searches that do not know it, and compares its options with these. */
function withKnownPromise(options: TestOptions): TestOptions {
  if (options.promise === undefined || !isSimulatedSearch(options)) return options;
  return usesPromise(targetOf(options), options) ? options : { ...options, promise: undefined };
}

function isSimulatedSearch(options: TestOptions): boolean {
  return isSearch(options) && !namesFile(options) && DEPLOYMENT_KEYS.every((key) => options[key] === undefined);
}

/** Plans a search. Returns undefined for an entry that is not simulated, whose hosts are never looked at. */
export async function planSearch(name: string, options: TestOptions, signal: AbortSignal) {
  if (!isSimulatedSearch(options)) return undefined;
  const target = targetOf(options);
  const { provider, system } = target;
  const host = await provider.examine({ nodeCount: nodeCountOf(options, system.nodes), signal });
  return itemsOf({ name, entry: name, target, options, seeds: [0], expected: 'valid', host }).find(isSearchItem);
}
