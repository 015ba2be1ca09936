import type { HostReport } from '../../src/control/host-report.js';
import { EXIT } from '../../src/errors.js';
import type { Expectation } from '../../src/options/suite-schema.js';
import type { Shard, TestOptions } from '../../src/options/test-options.js';
import { clusters } from '../../runner/registry/built-ins.js';
import { verdictOf, type ReportedRun, type RunTexts } from '../../runner/report/batch.js';
import { decisiveFindings } from '../../runner/analysis/results.js';
import type { Target } from '../../runner/run/target.js';
import { isNamed } from '../../runner/shared/finding-names.js';
import { FEW_EDGES, proofLines } from '../../runner/shared/findings.js';
import { reportedTests } from '../../runner/report/ci/app-tests.js';
import { foundText } from '../../runner/report/console/summary.js';
import { unstartedText } from '../../runner/report/verdict.js';
import { exitCodeOf } from '../../runner/run/judge/judge.js';
import { planRun } from '../../runner/run/plan/plan.js';
import { workloadPeriod } from '../../runner/run/plan/workloads.js';
import { INDEPENDENT } from '../../runner/run/plan/portfolio.js';
import { replayCommand, shortPath, type FinishedRun } from '../../runner/run/report.js';
import { CHUNK_RUNS, chunkSeed, chunksOf, type Chunk } from '../search/chunks.js';
import type { CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { isCheckedDuringLoad } from '../../runner/store/checked-load.js';
import type { FurtherFinding } from '../../runner/store/batch-record.js';
import { hasFailedOnlyAtHolds } from '../../runner/store/failed-holds.js';
import { runFindings } from '../../runner/store/run-findings.js';
import { otherFindingsOf, RunFolder } from '../../runner/store/run-folder.js';
import { playedFaults, type RunRow } from '../../runner/store/run-row.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { Tally } from '../../runner/store/searches.js';
import { namedResults } from '../../runner/report/named-results.js';
import { NodeNames } from '../../runner/store/node-names.js';

/** One item of a batch: a single run, or a search over many simulated runs. */
export type BatchItem = PlannedItem | OutageItem;

export interface PlannedItem extends Item {
  readonly target: Target;
  readonly outage?: undefined;
}

/** An item whose deployment could not be started or examined. It ends at once with that error. */
export interface OutageItem extends Item {
  readonly outage: { readonly error: unknown };
}

interface Item {
  /** Unique in the batch, and the same from night to night. */
  readonly name: string;
  /** The entry of a suite that it belongs to. */
  readonly entry?: string;
  readonly options: TestOptions;
  readonly expected: Expectation;
  /** The kind of violation that it must find. */
  readonly finding?: string | undefined;
  /** In a shard, its place in the whole list. */
  readonly position?: number;
  /** Set if it is a search. */
  readonly search?: Search;
  /** Whether its schedule moves on through the portfolio from one turn to the next. */
  readonly continues: boolean;
  /** Whether it takes no turns: it keeps its schedule, and does not wait for other items. */
  readonly isPinned?: boolean;
  /** Returns the plan of the n-th run, counting from 0. Only a search has more than one. */
  readonly planned: (number: number, turn?: number) => StoredPlan;
}

export interface Search {
  /** The chunks that this command has to do. In a shard, these may be only some. */
  readonly chunks: readonly Chunk[];
  /** Returns the n-th fresh plan of the chunk that has this seed. */
  readonly planned: (seed: number, number: number) => StoredPlan;
}

export type SearchItem = PlannedItem & { readonly search: Search };

export function isSearchItem(item: BatchItem): item is SearchItem {
  return item.search !== undefined;
}

/** Whether several machines may share an item. A known bug need not show in every part of a search. */
export function isDivisible(item: BatchItem): item is SearchItem {
  return isSearchItem(item) && item.expected === 'valid';
}

/** Whether other shards have a share of this search. */
export function isDivided({ search, options }: SearchItem): boolean {
  return search.chunks.length < Math.ceil((options.runs ?? 1) / CHUNK_RUNS);
}

/** The result of an item, with the exit code that it would have on its own. */
export interface ItemResult extends Pick<
  ReportedRun,
  | 'verdict'
  | 'headline'
  | 'found'
  | 'findings'
  | 'further'
  | 'besidesKnown'
  | 'proof'
  | 'evidence'
  | 'caveat'
  | 'played'
  | 'portion'
  | 'cause'
  | 'advice'
  | 'named'
  | 'tests'
  | 'seed'
  | 'dir'
  | 'logsOnly'
  | 'command'
> {
  readonly code: number;
  readonly search?: Tally;
  /** The row of a divided search, which is not in the index. */
  readonly row?: RunRow;
}

/** The settings shared by the items that one set of options creates. */
export interface ItemsRequest extends Pick<
  PlannedItem,
  'name' | 'entry' | 'target' | 'options' | 'expected' | 'finding' | 'isPinned'
> {
  /** Starting seeds. Each starts `--runs` runs with consecutive seeds. */
  readonly seeds: readonly number[];
  /** Whether the suite file sets the seeds. Such runs have the same plans every night. */
  readonly hasFixedSeeds?: boolean;
  readonly host?: HostReport;
}

/** Expands options into one item per run. Simulated runs are combined into a search. */
export function itemsOf(request: ItemsRequest): readonly PlannedItem[] {
  const { name, entry, target, options, seeds, expected, finding, host, isPinned, hasFixedSeeds = false } = request;
  const runs = options.runs ?? 1;
  const searches = isSearch(options);
  const { system, provider, test } = target;
  const isReal = provider.virtual === undefined;
  // Every run must find a known bug, which not every schedule and workload can. An entry that names its
  // finding is planned like a single run instead.
  const { schedule = [INDEPENDENT], workload = system.workloads.slice(0, 1) } = options;
  const steady = isReal && expected !== 'valid' && !test.hasFixedFaults ? { schedule, workload } : {};
  const planner = (seed: number, number: number) => (_: number, turn?: number) =>
    finding === undefined
      ? nth(target, { ...options, ...steady, runs: seeds.length * runs, turn }, seed, number, host)
      : lookingFor(finding, nth(target, { ...options, runs: 1, turn: undefined }, seed, 0, host));
  const inChunk: Search['planned'] = (seed, number) =>
    planRun(target, { ...options, turn: undefined }, seed, number, host);
  const searchAt = (seed = 0): Search | undefined =>
    searches ? { chunks: chunksOf(seed, runs), planned: inChunk } : undefined;
  const each = searches
    ? seeds.map((seed) => (number: number) => inChunk(chunkSeed(seed, number), number % CHUNK_RUNS))
    : seeds.flatMap((seed, start) => Array.from({ length: runs }, (_, run) => planner(seed + run, start * runs + run)));
  const asksForPortfolio = options.schedule?.includes('portfolio') ?? !test.hasFixedFaults;
  const usesPortfolio = isReal && asksForPortfolio && each[0]?.(0).schedule !== undefined;
  const isFixed = hasFixedSeeds || isPinned === true || options.part !== undefined;
  const continues = usesPortfolio && expected === 'valid' && !isFixed;
  // Outside a suite, each run is named after its folder, which tells the workload.
  const names =
    entry === undefined ? each.slice(0, workloadPeriod(target, options)).map((plan) => plan(0).suite) : [name];
  return each.map((planned, index) => ({
    target,
    options,
    expected,
    continues,
    planned,
    ...defined({ entry, finding, isPinned, search: searchAt(seeds[index]) }),
    name: runName(names[index % names.length] ?? name, index, each.length),
  }));
}

/** Divides a single run into `count` runs. They have its workload, and the seeds that follow its own. */
export function partsOfRun(request: ItemsRequest, count: number): readonly PlannedItem[] {
  const { name, target, options, seeds, expected, host } = request;
  const [seed = 0] = seeds;
  return Array.from({ length: count }, (_, index) => {
    const part = { part: index + 1, of: count };
    const planned = (): StoredPlan => nth(target, { ...options, part }, seed + index, 0, host);
    return { name: runName(name, index, count), target, options, expected, continues: false, planned };
  });
}

/** A load that ends at its first violation must go on until it has the expected one. */
function lookingFor(finding: string, plan: StoredPlan): StoredPlan {
  return isCheckedDuringLoad(plan) ? { ...plan, finding } : plan;
}

export function runName(name: string, index: number, count: number): string {
  return count === 1 ? name : `${name} #${index + 1}`;
}

/** The command that repeats an item. */
export function itemCommand({ planned, search, options }: BatchItem): string {
  return planned(0).command + (search === undefined ? '' : ` --runs ${options.runs ?? 1}`);
}

/** Whether the runs of these options are one search. */
export function isSearch(options: Pick<TestOptions, 'cluster' | 'runs'>): boolean {
  return (options.runs ?? 1) > 1 && clusters[options.cluster ?? 'local']?.virtual !== undefined;
}

/** Plans the n-th run so that it gets exactly this seed. */
function nth(
  target: Target,
  options: TestOptions,
  seed: number,
  number: number,
  host: HostReport | undefined,
): StoredPlan {
  return planRun(target, options, (seed - number + 2 ** 32) % 2 ** 32, number, host);
}

/** A last chunk with fewer runs goes with the one before it. On its own, it might test too little to count. */
const LEAST_SHARE = 32;

/** Returns a shard's share of the items: every n-th of their runs and chunks. */
export function shardOf(items: readonly BatchItem[], shard: Shard | undefined): readonly BatchItem[] {
  if (shard === undefined) return items;
  let dealt = 0;
  const takesNext = (): boolean => dealt++ % shard.of === shard.part - 1;
  return items.flatMap((item, position) => {
    if (!isDivisible(item)) return takesNext() ? { ...item, position } : [];
    let takes = false;
    const chunks = item.search.chunks.filter(({ number, runs }) => {
      if (number === 0 || runs >= LEAST_SHARE) takes = takesNext();
      return takes;
    });
    return chunks.length === 0 ? [] : { ...item, position, search: { ...item.search, chunks } };
  });
}

/** The result of a stored run. A folder inside the working directory is given as a relative path. */
export function resultOf({ folder, plan, results }: FinishedRun): ItemResult {
  const { seed, command } = plan;
  const code = batchCodeOf(results);
  const besidesKnown = code === EXIT.crash ? undefined : results.besidesKnown;
  const verdict = code === EXIT.crash ? 'crashed' : verdictOf(results);
  const evidence = verdict === 'valid' && results.tests === undefined ? results.failoverEvidence : undefined;
  const caveat = verdict === 'valid' ? unstartedText(results) : undefined;
  const shown = namedResults(results);
  return {
    verdict,
    ...textsOf(results),
    ...defined({ found: foundText(results), evidence, caveat, tests: reportedTests(results) }),
    ...defined({ findings: runFindings(results), besidesKnown, played: playedFaults(plan, results) }),
    ...defined({ portion: portionOf(results), further: furtherFindings(folder, results) }),
    ...(shown !== results && { named: textsOf(shown) }),
    seed,
    dir: shortPath(folder.dir),
    command: hasFailedOnlyAtHolds(results) ? replayCommand(folder.dir) : command,
    code,
  };
}

/** Undefined unless other lives of the run have shown findings of their own. */
function furtherFindings(lead: RunFolder, stored: FinishedRun['results']): readonly FurtherFinding[] | undefined {
  const further = otherFindingsOf(lead, stored).map(({ name, verdict, isKnown, dir }): FurtherFinding => {
    const folder = RunFolder.open(dir);
    const results = folder.results();
    const shown = namedResults(results);
    // The known findings of a later life are those that it went on past.
    const findings = runFindings(results)?.filter(({ knownAs }) => isKnown ?? knownAs === undefined) ?? [];
    const texts = { ...textsOf(results), ...(shown !== results && { named: textsOf(shown) }) };
    return {
      name,
      verdict,
      ...defined({ isKnown }),
      ...texts,
      findings,
      dir: shortPath(dir),
      command: replayCommand(dir),
    };
  });
  return further.length === 0 ? undefined : further;
}

/** A whole run may test what the parts beside it have left. */
function portionOf({ portion, rounds }: FinishedRun['results']): ItemResult['portion'] {
  const untested = rounds?.untested;
  return portion ?? (untested && { unfinished: [], untested });
}

/** Like a bug that an entry expects, a known finding does not fail the command. */
function batchCodeOf(results: FinishedRun['results']): number {
  return exitCodeOf({ ...results, verdict: results.besidesKnown ?? results.verdict });
}

function textsOf(results: FinishedRun['results']): RunTexts {
  const { headline, cause, advice } = results;
  const [lead] = decisiveFindings(results);
  const proof = (lead && proofLines(lead, Infinity, FEW_EDGES).join('\n')) || undefined;
  return { headline, ...defined({ proof, cause, advice }) };
}

/** Says what a run found instead of the kind of violation that its item expects. A kind may be written as its title. */
export function otherFindings({ finding }: BatchItem, results: FinishedRun['results']): string | undefined {
  const found = results.checkers.filter(({ valid }) => valid === false).flatMap(({ anomalies }) => anomalies);
  if (finding === undefined || found.some((each) => isNamed(each, finding, new NodeNames(results).all)))
    return undefined;
  return `Expected ${finding}, but found ${[...new Set(found.map(({ kind }) => kind))].join(', ') || 'no kind'}.`;
}

/** With --json, prints one document about an item. */
export function printJson({ options, entry }: BatchItem, document: object, context: CliContext): void {
  if (options.json === true) context.out(`${JSON.stringify({ entry, ...document })}\n`);
}
