import type { TestOptions } from '../../../src/options/test-options.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { EXIT, FaultlineError, isUsageError, messageOf } from '../../../src/errors.js';
import type { Resolved } from '../../../targets/resolve.js';
import type { Target } from '../../../runner/run/target.js';
import { defined } from '../../../runner/shared/defined.js';
import { isNamed } from '../../../runner/shared/finding-names.js';
import { indexRows } from '../../../runner/store/run-index.js';
import { earlierNames } from './combinations.js';
import { lostSearchWarning } from './lost-searches.js';
import { limitRuns, mistaken, parseSuite, type Mistake } from './mistakes.js';
import { useSuitePlugins } from './plugins.js';
import { itemsOf, type BatchItem, isSearch } from '../batch-item.js';
import { isSimulated } from '../parallel/isolation.js';
import { isSoundDeployment, outageItems } from './outage.js';
import { planRun } from '../../../runner/run/plan/plan.js';
import { workloadsOf } from '../../../runner/run/plan/workloads.js';
import { askedPromise } from '../../../runner/registry/promised.js';
import { draftsOf, mistakeOf, type Draft, type SuiteSources } from './draft.js';
import { andList } from '../../../runner/shared/text.js';

/** A suite whose runs have all been planned. */
export interface PlannedSuite {
  readonly name: string;
  readonly items: readonly BatchItem[];
  /** Set if the command line changes the suite in a way that is probably not intended. */
  readonly warning: string | undefined;
}

/** An entry on its way to a plan. */
type Entry = OpenEntry | FailedEntry;

interface OpenEntry {
  readonly draft: Draft;
  readonly target: Target;
  /** Set once it has been examined. */
  readonly host?: HostReport;
}

/** An entry whose deployment failed to start or to answer. */
interface FailedEntry {
  readonly draft: Draft;
  readonly target?: Target;
  readonly outage: { readonly error: unknown };
}

const isOpen = (entry: Entry): entry is OpenEntry => !('outage' in entry);

type Examine = (target: Target, options: TestOptions) => Promise<HostReport>;
type Resolve = (options: TestOptions) => Promise<Resolved<TestOptions>>;

/** Whether an error is the fault of the entry's deployment, so that the other entries should still run. */
type OutageTest = (draft: Draft, error: unknown) => Promise<boolean>;

/**
 * Reads a suite file and plans all its runs. `examine` returns the capabilities of the nodes' host, and
 * `resolve` opens the target of an entry. Throws a FaultlineError (usage) that lists all mistakes. While
 * `goesOn` is true, a deployment that fails is no error: its runs become items that record the failure.
 */
export async function planSuite(
  file: string,
  sources: SuiteSources,
  examine: Examine,
  resolve: Resolve,
  goesOn = () => false,
): Promise<PlannedSuite> {
  // Its YAML parser would slow the start of every run.
  const { readSuiteFile } = await import('./read-file.js');
  const source = await readSuiteFile(file);
  const suite = parseSuite(source);
  await useSuitePlugins(source, suite);
  const read = suite.entries.map((entry) => draftsOf(source, suite, entry, sources));
  const written = read.flatMap((entry) => entry.drafts);
  refuseTooManyRuns(written);
  const isOutage: OutageTest = async (draft, error) =>
    goesOn() && !blamesOption(error) && isSoundDeployment(draft, sources.flags);

  const drafts = withEarlierNames(written);
  const { entries, mistakes, refused } = await resolveTargets(drafts, resolve, isOutage);
  const resolved = withPromisesWhereKnown(entries);
  const reachable = resolved.filter(isOpen);
  const unreachable = resolved.filter((entry) => !isOpen(entry)).map(({ draft }) => draft);
  refuse(file, [
    ...read.flatMap((entry) => entry.mistakes),
    ...mistakes,
    ...twins(drafts),
    ...reachable.flatMap((entry) => [...planMistakes(entry), ...senseless(entry)]),
    ...[...unreachable, ...refused].flatMap(senselessOnAnyTarget),
  ]);

  const examined = await examineHosts(resolved, examine, isOutage);
  const hostMistakes = examined.filter(isOpen).flatMap(planMistakes);
  refuse(file, hostMistakes);
  return { name: suite.name, items: examined.flatMap(itemsOfEntry), warning: lostSearchWarning(drafts, suite) };
}

function refuseTooManyRuns(drafts: readonly Draft[]): void {
  let runs = 0;
  for (const { seeds, options, at } of drafts) {
    runs += seeds.length * (isSearch(options) ? 1 : (options.runs ?? 1));
    limitRuns(runs, () => at('runs'));
  }
}

/** Looks at each entry's deployment and client file. An entry with a mistake is refused. */
async function resolveTargets(drafts: readonly Draft[], resolve: Resolve, isOutage: OutageTest) {
  const entries: Entry[] = [];
  const refused: Draft[] = [];
  const mistakes: Mistake[] = [];
  for (const draft of drafts) {
    try {
      const { target, options } = await resolve(draft.options);
      entries.push({ draft: { ...draft, options }, target });
    } catch (error) {
      if (await isOutage(draft, error)) {
        entries.push({ draft, outage: { error } });
      } else if (isUsageError(error)) {
        const isAboutClient = error.message.startsWith(`${draft.options.client}: `);
        const key = isAboutClient ? 'client' : optionNamed(error.message);
        const where = draft.whence(key ?? '') ?? draft.at('name');
        mistakes.push({ message: `${where}: ${error.message}`, hint: error.hint });
        refused.push(draft);
      } else {
        refuseHost(draft, error);
      }
    }
  }
  return { entries, mistakes, refused };
}

/** A promise that is set once for several entries applies to those that know it, and is dropped from the others. */
function withPromisesWhereKnown(entries: readonly Entry[]): readonly Entry[] {
  const users = new Set(entries.filter((entry) => isOpen(entry) && usesPromise(entry.target, entry.draft.options)));
  const usedOrigins = new Set([...users].map(({ draft }) => promiseOrigin(draft)));
  return entries.map((entry) => {
    const { draft } = entry;
    const isForOthers = isOpen(entry) && !users.has(entry) && usedOrigins.has(promiseOrigin(draft));
    return isForOthers ? { ...entry, draft: { ...draft, options: { ...draft.options, promise: undefined } } } : entry;
  });
}

async function examineHosts(
  entries: readonly Entry[],
  examine: Examine,
  isOutage: OutageTest,
): Promise<readonly Entry[]> {
  const examined: Entry[] = [];
  for (const entry of entries) {
    const { draft } = entry;
    try {
      examined.push(isOpen(entry) ? { ...entry, host: await examine(entry.target, draft.options) } : entry);
    } catch (error) {
      if (!(await isOutage(draft, error))) refuseHost(draft, error);
      examined.push({ ...entry, outage: { error } });
    }
  }
  return examined;
}

function itemsOfEntry(examined: Entry): readonly BatchItem[] {
  if (!isOpen(examined)) return outageItems(examined.draft, examined.outage.error, examined.target);
  const { draft, target, host } = examined;
  const { name, options, seeds, entry } = draft;
  return itemsOf({
    name,
    entry: name,
    target,
    options,
    seeds,
    expected: entry.expect ?? 'valid',
    finding: entry.finding,
    ...defined({ host, isPinned: entry.pinned }),
    hasFixedSeeds: Array.isArray(entry.seeds) || options.seed !== undefined,
  });
}

/** Whether a workload of the entry knows its promise. An entry with other mistakes is reported later. */
export function usesPromise(target: Target, options: TestOptions): boolean {
  try {
    return (
      options.promise !== undefined && workloadsOf(target, options).some((name) => askedPromise(options.promise, name))
    );
  } catch {
    return false;
  }
}

function promiseOrigin({ options, whence }: Draft): string {
  return JSON.stringify([options.promise, whence('promise')]);
}

/** Trends are matched by name, so names must not change when the keys of a matrix are reordered. */
function withEarlierNames(drafts: readonly Draft[]): readonly Draft[] {
  if (drafts.every(({ entry }) => entry.matrix === undefined)) return drafts;
  const { results = 'results', name: suite } = drafts[0]?.options ?? {};
  const known = indexRows(results).flatMap((row) => (row.suite === suite ? (row.entry ?? []) : []));
  const earlier = earlierNames(
    drafts.map(({ name }) => name),
    known,
  );
  return drafts.map((draft) => (draft.entry.matrix === undefined ? draft : { ...draft, name: earlier(draft.name) }));
}

/** Errors about the machine or the system may mention an option too, but do not blame it. */
function blamesOption(error: unknown): boolean {
  return isUsageError(error) && error.flag !== undefined;
}

function refuse(file: string, mistakes: readonly Mistake[]): void {
  if (mistakes.length > 0) throw mistaken(file, mistakes);
}

/** If the host is unavailable, the error names the entry that needs it. */
function refuseHost({ whence, at }: Draft, error: unknown): never {
  if (!(error instanceof FaultlineError)) throw error;
  const { code, message, hint, exitCode } = error;
  throw new FaultlineError(code, `${whence('cluster') ?? at('name')}: ${message}`, {
    cause: error,
    kind: exitCode === EXIT.usage ? 'usage' : 'crash',
    hint,
  });
}

/** Reports each unknown name, then checks the rest of the entry without it. */
function planMistakes({ draft, target, host }: OpenEntry): readonly Mistake[] {
  const { options, seeds, whence, at } = draft;
  const found: Mistake[] = [];
  for (let rest = options; ;) {
    try {
      planRun(target, rest, seeds[0] ?? 0, 0, host);
      return found;
    } catch (error) {
      const { message, hint } = mistakeOf(error);
      const key = optionNamed(messageOf(error)) ?? '';
      found.push({ message: `${whence(key) ?? at('name')}: ${message}`, hint });
      if ((key !== 'workload' && key !== 'nemesis' && key !== 'bug') || rest[key] === undefined) return found;
      rest = { ...rest, [key]: undefined };
    }
  }
}

/** Returns the key of the option that an error message starts with, if any. */
function optionNamed(message: string): string | undefined {
  const [, flag, noun] = /^(?:--([a-z-]+)|unknown (\w+))/.exec(message) ?? [];
  if (flag !== undefined) return flag.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
  return message.startsWith('-o ') ? 'option' : noun;
}

/** Names must be unique, because reports and the verdict history identify entries by name. */
function twins(drafts: readonly Draft[]): readonly Mistake[] {
  const firsts = new Map(drafts.map(({ name }, index) => [name, index] as const).reverse());
  return drafts.flatMap(({ name, at }, index) =>
    firsts.get(name) !== index
      ? [{ message: `${at('name')}: there is another entry "${name}"`, hint: 'Give each entry a unique name.' }]
      : [],
  );
}

/** Options that apply only to a search. */
const SEARCH_OPTIONS = ['jobs', 'keepGoing', 'shrinkLimit', 'budget'] as const;

/** Finds settings that are well-formed but cannot be intended. */
function senseless({ draft, target }: OpenEntry): readonly Mistake[] {
  const outsideSearch = isSearch(draft.options) ? [] : neverTheirTurn(draft, target);
  return [...senselessOnAnyTarget(draft), ...badFinding(draft, target), ...outsideSearch];
}

function senselessOnAnyTarget(draft: Draft): readonly Mistake[] {
  const outsideSearch = isSearch(draft.options) ? [] : searchOptions(draft);
  return [...badSeeds(draft), ...badParallel(draft), ...outsideSearch];
}

function badParallel({ entry, options, overridden, at }: Draft): readonly Mistake[] {
  if ((entry.parallel ?? 1) === 1 || !isSimulated(options) || overridden.includes('cluster')) return [];
  const hint = 'Remove this key. A search already uses all cores, and jobs sets how many.';
  return [{ message: `${at('parallel')}: applies only to real nodes`, hint }];
}

function badFinding({ entry, options, at }: Draft, { test }: Target): readonly Mistake[] {
  const mistake = (what: string, hint: string): readonly Mistake[] => [{ message: `${at('finding')}: ${what}`, hint }];
  if (entry.finding === undefined) return [];
  if (entry.expect !== 'invalid') return mistake('needs expect: invalid', 'Add that, or remove this key.');
  const { findings } = test;
  if (findings?.some((kind) => isNamed({ kind }, entry.finding ?? '')) === false)
    return mistake(
      `the entry has no test "${entry.finding}"`,
      `Name the test that must fail. Its tests are ${andList(findings, 10)}.`,
    );
  if (isSearch(options)) return mistake('does not apply to a search', 'List seeds that find it, or remove this key.');
  const takeTurns = [options.workload, options.schedule].some(
    (names = []) => names.length > 1 || names.includes('all') || names.includes('portfolio'),
  );
  return takeTurns ? mistake('needs one workload and one schedule', 'Use a matrix to run several.') : [];
}

function badSeeds({ entry, options, seeds, at, whence }: Draft): readonly Mistake[] {
  const mistake = (what: string, hint: string): readonly Mistake[] => [{ message: `${at('seeds')}: ${what}`, hint }];
  if (seeds.length === 0)
    return mistake('the entry would have no runs', 'Use a count of at least 1, or a list of seeds.');
  const wrong = seeds.find((seed) => seed < 0 || seed >= 2 ** 32);
  if (wrong !== undefined)
    return mistake(`${wrong} is not a seed`, `Seeds are whole numbers from 0 to ${2 ** 32 - 1}.`);
  if (!Array.isArray(entry.seeds) || options.seed === undefined) return [];
  return mistake(`cannot be combined with seed (${whence('seed') ?? ''})`, 'Remove one of them.');
}

function searchOptions({ entry, overridden, at }: Draft): readonly Mistake[] {
  if (overridden.includes('cluster') || overridden.includes('runs')) return [];
  const hint = 'Add cluster: sim and runs: 1000, or remove this key.';
  return SEARCH_OPTIONS.filter((key) => entry[key] !== undefined).map((key) => ({
    message: `${at(key)}: applies only to a search`,
    hint: key === 'budget' ? `${hint} faultline test --budget limits the time of the whole suite.` : hint,
  }));
}

/** Workloads rotate across the runs, so too few runs would silently skip some of them. */
function neverTheirTurn({ options, seeds, at, whence }: Draft, { system }: Target): readonly Mistake[] {
  const names = options.workload ?? [];
  const workloads = names.join() === 'all' ? system.workloads.length : names.length;
  const runs = seeds.length * (options.runs ?? 1);
  if (workloads <= runs) return [];
  return [
    {
      message:
        `${whence('workload') ?? at('workload')}: ${workloads} workloads take turns, ` +
        `but there ${runs === 1 ? 'is only one run' : `are only ${runs} runs`}`,
      hint: `Write matrix: { workload: [...] } to run each of them, or seeds: ${workloads}.`,
    },
  ];
}
