import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { HostReport } from '../../src/control/host-report.js';
import { EXIT } from '../../src/errors.js';
import {
  duration,
  flag,
  integer,
  list,
  oneOf,
  option,
  usageError,
  type OptionValues,
} from '../../src/options/option-spec.js';
import type { TestOptions } from '../../src/options/test-options.js';
import type { BugInfo, ControlInfo, System } from '../../src/plugin/system.js';
import { Random } from '../../src/random/random.js';
import { NS_PER_MS, NS_PER_S, realClock } from '../../src/time/clock.js';
import { targetOf } from '../../targets/target.js';
import { clusters, systems } from '../../runner/registry/built-ins.js';
import { BUNDLED_SYSTEM, impliedSystem } from '../../runner/registry/implied-system.js';
import { hasPluginOf } from '../../runner/registry/registered.js';
import { chooseLinks } from '../../runner/run/plan/links.js';
import { planRun } from '../../runner/run/plan/plan.js';
import { liveScore, score, type Mutant, type MutantScore } from '../search/mutants.js';
import { Pool } from '../search/pool.js';
import type { ScheduleTrial } from '../search/schedule-score.js';
import { search } from '../search/search.js';
import { messageWidth, printLine, type CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { plural } from '../../runner/shared/text.js';
import { measureSchedule } from './mutants-schedule.js';
import { headerText, mutantsMarkdown, rowText, scoreText, type Control } from './mutants-text.js';
import { commandWith } from './options.js';

const OPTIONS = {
  only: option({
    flag: '--only <names>',
    help: 'search only for these bugs',
    defaultText: 'all',
    parse: list,
    repeatable: true,
  }),
  system: option({
    flag: '--system <names>',
    help: 'search only for the bugs of these systems',
    defaultText: "the plug-ins' only system; without one, all",
    parse: list,
  }),
  except: option({ flag: '--except <names>', help: 'bugs to leave out, separated by commas', parse: list }),
  cluster: option({
    flag: '--cluster <name>',
    help: 'cluster to search on: sim, local or docker; real nodes need --only',
    defaultText: 'sim',
    parse: oneOf('sim', 'local', 'docker'),
  }),
  schedule: option({
    flag: '--schedule <names>',
    help: 'instead of searching, count the bugs that this schedule finds in a few runs under fixed conditions',
    parse: list,
  }),
  seed: option({ flag: '--seed <n>', help: 'seed of the first search', defaultText: '1', parse: integer(0, 2 ** 31) }),
  seeds: option({
    flag: '--seeds <n>',
    help: 'searches per bug, each with its own seed; the table shows medians',
    defaultText: '3, or 1 on real nodes',
    parse: integer(1, 99),
  }),
  runs: option({
    flag: '--runs <n>',
    help: 'maximum number of runs per search',
    defaultText: '1000, 5 on real nodes, or 4 with --schedule',
    parse: integer(1, 100_000),
  }),
  budget: option({
    flag: '--budget <duration>',
    help: 'maximum CPU time per search',
    defaultText: '30s',
    parse: duration(100),
  }),
  told: option({
    flag: '--told <duration>',
    help: 'if a bug is not found, search this much longer with runs focused on its theme; 0ms disables this',
    defaultText: '60s',
    parse: duration(0),
  }),
  shrink: option({
    flag: '--shrink <duration>',
    help: 'shrink the first failing run of each bug for at most this long',
    defaultText: 'no shrinking',
    parse: duration(1000),
  }),
  control: option({
    flag: '--control <n>',
    help: 'also run each correct system this many times; any failure is a false alarm',
    defaultText: '200, or 20 with --schedule',
    parse: integer(0, 1_000_000),
  }),
  atLeast: option({
    flag: '--at-least <n>',
    help: 'exit 0 only if at least this many bugs are found',
    defaultText: 'all, or 0 with --schedule',
    parse: integer(0, 10_000),
  }),
  jobs: option({
    flag: '--jobs <n>',
    help: 'number of threads',
    defaultText: 'one per CPU',
    parse: integer(1, 256),
  }),
  markdown: option({
    flag: '--markdown',
    help: 'print the results as Markdown',
    parse: flag,
  }),
  json: option({ flag: '--json', help: 'print the result as JSON', parse: flag }),
} as const;

type MutantsOptions = OptionValues<typeof OPTIONS>;

/** The document of `--json`. */
interface Score {
  readonly cluster: string;
  readonly seeds: readonly number[];
  readonly seconds: number;
  readonly mutants: readonly MutantScore[];
  readonly controls: readonly Control[];
}

/**
 * `faultline mutants`: tests faultline itself. It searches for each known bug, then runs the correct systems to check
 * for false alarms.
 */
export function mutantsCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('mutants', OPTIONS).action(async (flags: Record<string, unknown>) => {
    const options = parseFlags(OPTIONS, flags);
    const cluster = options.cluster ?? 'sim';
    if (cluster !== 'sim' && options.only === undefined)
      throw usageError(
        `--cluster ${cluster}: searching for every bug on real nodes would take too long`,
        'Choose a few bugs with --only.',
      );
    const host = await hostOf(cluster, context);
    const mutants = mutantsOf(options, cluster, host);
    const clock = realClock();
    const isSimulated = cluster === 'sim';
    await using pool = new Pool(isSimulated ? (options.jobs ?? availableParallelism()) : 0);
    const seeds = seedsOf(options, isSimulated);
    if (options.schedule !== undefined)
      return done(await compare(options, seeds, { host, pool, signal: context.signal }, context));

    const limits = {
      seeds,
      runs: options.runs ?? (isSimulated ? 1000 : 5),
      budgetMs: options.budget ?? 30_000,
      hintedMs: options.told ?? 60_000,
      shrinkMs: options.shrink ?? 0,
      signal: context.signal,
      nowMs: () => clock.now() / NS_PER_MS,
    };
    const scoreOf = (mutant: Mutant) => (isSimulated ? score(mutant, { ...limits, pool }) : liveScore(mutant, limits));
    const rows = await scoreAll(mutants, scoreOf, options, context);
    const controls = isSimulated ? await controlRuns(options, pool, context, host) : [];
    printScore({ cluster, seeds, seconds: clock.now() / NS_PER_S, mutants: rows, controls }, options, context);
    if (context.signal.aborted) return done(EXIT.interrupted);
    done(asExpected(rows, controls, options.atLeast) ? EXIT.valid : EXIT.invalid);
  });
}

function hostOf(cluster: string, { signal }: CliContext): Promise<HostReport> {
  const { system, provider } = targetOf({ system: BUNDLED_SYSTEM, cluster });
  const { links } = chooseLinks({}, system, provider);
  return provider.examine({ nodeCount: 5, ...defined({ links }), signal });
}

/** The seeds are far apart so that the searches do not overlap. */
function seedsOf({ seed = 1, seeds }: MutantsOptions, isSimulated: boolean): readonly number[] {
  const length = seeds ?? (isSimulated ? 3 : 1);
  return Array.from({ length }, (_, i) => seed + i * 1_000_000);
}

/** Searches for one mutant after the other, and prints a row for each. */
async function scoreAll(
  mutants: readonly Mutant[],
  scoreOf: (mutant: Mutant) => Promise<MutantScore>,
  { json, markdown }: MutantsOptions,
  context: CliContext,
): Promise<readonly MutantScore[]> {
  const width = messageWidth(context) === Infinity ? Infinity : context.columns;
  // With --json or --markdown, the rows only show progress.
  const areRowsTheResult = json !== true && markdown !== true;
  if (areRowsTheResult) context.out(`${headerText(width)}\n`);
  const rows: MutantScore[] = [];
  for (const mutant of mutants) {
    if (context.signal.aborted) break;
    const row = await scoreOf(mutant);
    rows.push(row);
    if (areRowsTheResult) context.out(`${rowText(row, width)}\n`);
    else context.err(`${rowText(row, width)}\n`);
  }
  return rows;
}

function printScore(result: Score, { json, markdown }: MutantsOptions, context: CliContext): void {
  const { mutants, controls, seconds } = result;
  if (json === true) context.out(`${JSON.stringify(result, null, 2)}\n`);
  else if (markdown === true) context.out(mutantsMarkdown(mutants, controls));
  else printLine(context, scoreText(mutants, controls, seconds));
}

/** Measures a schedule on one system, and returns the exit code. */
async function compare(
  options: MutantsOptions,
  seeds: readonly number[],
  place: Omit<ScheduleTrial, 'options'>,
  context: CliContext,
): Promise<number> {
  const { schedule, only, cluster = 'sim', runs = 4, control = 20, atLeast = 0, json = false } = options;
  const [system = impliedSystem(), ...more] = options.system ?? [];
  if (cluster !== 'sim' || more.length > 0)
    throw usageError('--schedule measures one system in simulation', 'Remove --cluster, and name at most one system.');
  const unused = (['except', 'budget', 'told', 'shrink', 'markdown'] as const).find(
    (name) => options[name] !== undefined,
  );
  if (unused !== undefined)
    throw usageError(`--${unused} cannot be combined with --schedule`, 'Remove one of the two.');
  const visible = (lookUp('system', system, systems).bugs ?? []).filter(({ survives }) => survives === undefined);
  const table = Object.fromEntries(visible.map((bug) => [bug.name, bug]));
  const bugs = only?.map((name) => lookUp(`bug of ${system}`, name, table)) ?? visible;
  const trial = { ...place, options: { system, schedule } };
  const passed = await measureSchedule(trial, { system, bugs, seeds, runs, control, atLeast, json }, context);
  return passed ? EXIT.valid : EXIT.invalid;
}

/** Whether enough bugs were found, and no harmless variant or correct system was flagged. */
function asExpected(rows: readonly MutantScore[], controls: readonly Control[], atLeast: number | undefined): boolean {
  const bugs = rows.filter(({ expected }) => expected === 'found');
  const enough = bugs.filter(({ found }) => found).length >= (atLeast ?? bugs.length);
  return (
    enough &&
    rows.every(({ found, expected }) => expected === 'found' || !found) &&
    controls.every(({ failures }) => failures.length === 0)
  );
}

/** Builds a mutant for each requested bug. Throws a usage error for an unknown name. */
function mutantsOf(options: MutantsOptions, cluster: string, host: HostReport): readonly Mutant[] {
  for (const name of options.system ?? []) lookUp('system', name, systems);
  const candidates = systemsOf(options, cluster);
  const bugs = candidates.flatMap((system) => (system.bugs ?? []).map((bug) => bugMutant(system, bug, cluster, host)));
  const hidden = candidates.flatMap((system) => (system.controls ?? []).map((each) => controlMutant(system, each)));
  const all = cluster === 'sim' ? [...bugs, ...hidden] : bugs;
  const table = Object.fromEntries(all.map(({ bug }) => [bug.name, bug]));
  const { only = Object.keys(table), except = [] } = options;
  for (const name of [...only, ...except]) lookUp('bug', name, table);
  const chosen = all.filter(({ bug }) => only.includes(bug.name) && !except.includes(bug.name));
  if (chosen.length === 0 && except.length > 0)
    throw usageError('--except leaves no bug to search for', 'Leave out fewer bugs.');
  return chosen;
}

/** The requested systems that can run on this cluster. */
function systemsOf(options: MutantsOptions, cluster: string): readonly System[] {
  const wanted = options.system ?? (hasPluginOf('system') ? [impliedSystem()] : Object.keys(systems));
  return Object.values(systems).filter(
    ({ name, simulate }) => wanted.includes(name) && (cluster !== 'sim' || simulate !== undefined),
  );
}

/** Builds a mutant in a setting that hides its bug, with a calm world, only the listed nemeses and no core phase. */
function controlMutant(system: System, { name, bug: hidden, faults, survives }: ControlInfo): Mutant {
  const bug = (system.bugs ?? []).find((each) => each.name === hidden);
  const { kind = 'safety', part = '', workloads = system.workloads } = bug ?? {};
  const options: Partial<TestOptions> = {
    system: system.name,
    cluster: 'sim',
    bug: [hidden],
    workload: workloads,
    nemesis: faults.length === 0 ? ['none'] : faults,
    nodes: 5,
  };
  const target = targetOf(options);
  return {
    system: system.name,
    bug: { name, kind, part },
    survives,
    planOf: (seed, number) => {
      const plan = planRun(target, options, seed, number);
      return { ...plan, core: false, world: clusters['sim']?.virtual?.calmer(plan.world).whole[0] };
    },
  };
}

/**
 * Builds the mutant for a bug. In simulation, the first search is given only the workloads that can reveal it. Runs on
 * real nodes are slow, so they are also given the faults that trigger it.
 */
function bugMutant({ name: system }: System, bug: BugInfo, cluster: string, host: HostReport): Mutant {
  const target = targetOf({ system, cluster });
  const planner = (hints: Partial<TestOptions>) => (seed: number, number: number) =>
    planRun(target, { system, cluster, bug: [bug.name], workload: bug.workloads, ...hints }, seed, number, host);
  const { survives, about } = bug;
  if (cluster !== 'sim') return { system, bug, survives, planOf: planner({ nemesis: bug.faults, time: 20_000 }) };
  const hintedPlanOf = about === undefined ? undefined : planner({ about });
  return { system, bug, survives, planOf: planner({}), ...defined({ hintedPlanOf }) };
}

/** Runs the correct systems. Any failure is either a false alarm or a real, unintended bug. */
async function controlRuns(
  options: MutantsOptions,
  pool: Pool,
  context: CliContext,
  host: HostReport,
): Promise<readonly Control[]> {
  const controls: Control[] = [];
  const { seed = 1, control: runs = 200 } = options;
  for (const { name } of systemsOf(options, 'sim')) {
    if (context.signal.aborted || runs === 0) break;
    context.err(`the correct ${name}: ${plural(runs, 'run')}\n`);
    const correct = { system: name, cluster: 'sim', workload: ['all'] };
    const target = targetOf(correct);
    const result = await search({
      planOf: (number) => planRun(target, correct, seed, number, host),
      runs,
      goesOn: true,
      pool,
      random: Random.fromSeed(seed).fork('control'),
      signal: context.signal,
    });
    controls.push({
      system: name,
      runs: result.runs,
      failures: result.found.map(({ plan, headline }) => ({ seed: plan.seed, headline })),
    });
  }
  return controls;
}
