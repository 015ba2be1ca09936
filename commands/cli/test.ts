import type { Command } from 'commander';
import type { Layout } from '../../src/control/deployment.js';
import type { HostReport } from '../../src/control/host-report.js';
import { EXIT } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import { shardRequest, type Shard } from '../../src/options/test-option-values.js';
import { TEST_OPTIONS, type TestOptions } from '../../src/options/test-options.js';
import { useTimeoutFactor } from '../../src/time/timeout-factor.js';
import { autoShard } from '../batch/auto-shard.js';
import { isSearch, itemsOf, partsOfRun, shardOf, type BatchItem } from '../batch/batch-item.js';
import { shardText } from '../batch/batch-report.js';
import { partCountOf, refuseIndivisible, withoutIdleParallel } from '../batch/single-run.js';
import { inheritedProgress, withTurn, type Batch } from '../batch/batch.js';
import { isSimulated, parallelOf, refuseSharing } from '../batch/parallel/isolation.js';
import { runBatch } from '../batch/run-batch.js';
import { planSuite } from '../batch/suite/plan.js';
import { requireConsent } from '../../targets/consent.js';
import { FirstCopy } from '../../targets/recognize/first-copy.js';
import type { Resolved, TargetOptions } from '../../targets/resolve.js';
import { examiner } from '../doctor/examiner.js';
import { targetResolver } from '../open/open-target.js';
import { replacedParts } from '../../runner/registry/registered.js';
import { batchCommand } from '../../runner/run/plan/from-options.js';
import { leftOutNote } from '../../runner/run/plan/left-out.js';
import { planRun, refuseUnknownNames } from '../../runner/run/plan/plan.js';
import type { Target } from '../../runner/run/target.js';
import { messageWidth, notice, type CliContext } from '../../runner/shared/context.js';
import { freshSeed } from '../../runner/shared/entropy.js';
import { loadOptions, type OptionSources } from '../../runner/shared/load-options.js';
import { showCount } from '../../runner/shared/text.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { unknownVariables } from './options.js';
import { planText } from './show-plan.js';
import { suiteText } from './show-suite.js';
import { commandWithTestOptions } from './test-help.js';
import { uncheckedNote } from './unchecked-note.js';

/** The flags as parsed by Commander, including `config`, the path of a configuration file. */
type Flags = Readonly<Record<string, unknown>>;

/** `faultline test`: performs and checks one run, several runs or a suite. */
export function testCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWithTestOptions('test', context).action(async (written: Flags) => {
    const flags = withOwnShard(written, context);
    const options = optionsOf(flags, context);
    // A variable or a file may name the queue for many commands, of which only some run a suite.
    if (flags['queue'] && options.suite === undefined)
      throw usageError('--queue needs --suite', 'Workers read what to test from a suite; faultline init writes one.');
    const runsHere = options.dryRun !== true && !options.queue && parallelOf(options) === 1;
    await using firstCopy = runsHere ? new FirstCopy(context) : undefined;
    const batch = await batchOf(options, flags, context, firstCopy);
    if (options.dryRun === true) return done(await showBatch(batch, context));
    warnAbout(batch, context);
    if (!options.queue || !batch.isSuite) return done(await runBatch({ ...batch, firstCopy }, context));
    const { runCampaign } = await import('../batch/queue/campaign.js');
    done(await runCampaign(batch, sourcesOf(flags, context).configFile, context));
  });
}

/** `faultline plan`: shows what `test` would do with the same options. */
export function planCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWithTestOptions('plan', context).action(async (written: Flags) => {
    // As a flag, it also reaches the entries of a suite.
    const flags = { ...withOwnShard(written, context), dryRun: true };
    done(await showBatch(await batchOf(optionsOf(flags, context), flags, context), context));
  });
}

function sourcesOf({ config, ...flags }: Flags, { environment }: CliContext): OptionSources {
  return { flags, environment, ...(typeof config === 'string' ? { configFile: config } : {}) };
}

/** Replaces `auto`, wherever it is set, with this job's shard, so that printed commands work on any machine. */
function withOwnShard(flags: Flags, context: CliContext): Flags {
  const parse = (text: string, source: string): Shard | undefined => {
    const request = shardRequest(text, source);
    return request.part === undefined ? autoShard(request, source, context.environment) : undefined;
  };
  const { shard } = loadOptions(
    { ...TEST_OPTIONS, shard: { ...TEST_OPTIONS.shard, parse } },
    sourcesOf(flags, context),
  );
  return shard === undefined ? flags : { ...flags, shard: shardText(shard) };
}

function optionsOf(flags: Flags, context: CliContext): TestOptions {
  for (const name of unknownVariables(TEST_OPTIONS, context))
    notice(context, `faultline: ${name} is set, but there is no such option\n`);
  return withoutIdleParallel(loadOptions(TEST_OPTIONS, sourcesOf(flags, context)), flags);
}

/**
 * Plans all requested runs. Invalid options are reported before the host is examined, and unsupported faults before the
 * first run starts.
 */
function batchOf(requested: TestOptions, flags: Flags, context: CliContext, firstCopy?: FirstCopy): Promise<Batch> {
  const resolve = resolverFor(requested, flags, context, firstCopy);
  if (requested.suite === undefined) return singleBatch(requested, flags, context, resolve);
  return suiteBatch({ ...requested, suite: requested.suite }, flags, context, resolve);
}

type Resolve = ReturnType<typeof resolverFor>;

async function singleBatch(
  requested: TestOptions,
  flags: Flags,
  context: CliContext,
  resolve: Resolve,
): Promise<Batch> {
  refuseIdleParallel([requested], flags);
  const { target, options } = await resolve(requested);
  const origin = originOf(options, flags, context);
  const examine = examiner(context);
  const plan = planRun(target, options, origin.seed, 0, target.deployment && (await examine(target, options)));
  refuseSearchOptions(options);
  const host = await examine(target, options);
  const request = { name: plan.suite, target, options, seeds: [origin.seed], expected: 'valid', host } as const;
  const parts = partCountOf(options);
  if (parts > 1) refuseIndivisible(target, options, planRun(target, options, origin.seed, 0, host));
  const items = parts > 1 ? partsOfRun(request, parts) : itemsOf(request);
  for (const item of items.slice(0, 64)) item.planned(0);
  const note = faultsNote(target, options, host, origin.seed);
  if (note !== undefined) notice(context, note);
  return withTurn(
    { ...origin, name: plan.suite, isSuite: false, items: shardOf(items, options.shard) },
    inheritedProgress(context),
  );
}

async function suiteBatch(
  options: TestOptions & { readonly suite: string },
  flags: Flags,
  context: CliContext,
  resolve: Resolve,
): Promise<Batch> {
  const origin = originOf(options, flags, context);
  const examine = examiner(context);
  const goesOn = (): boolean => options.dryRun !== true && !context.signal.aborted;
  const sources = { ...sourcesOf(flags, context), seed: origin.seed };
  const { name, items, warning } = await planSuite(options.suite, sources, examine, resolve, goesOn);
  const entries = items.map((item) => item.options);
  refuseIdleParallel(entries, flags);
  if (options.queue && entries.some((each) => parallelOf(each) > 1))
    throw usageError(
      '--queue cannot be combined with --parallel: workers share only simulated searches',
      'Run the entries on real nodes as a suite of their own, without --queue.',
    );
  const notes = new Set<string | undefined>();
  // The runs of an entry share their options, and so their notes.
  for (const item of new Map(items.map((each) => [each.options, each])).values()) {
    if (item.outage !== undefined) continue;
    notes.add(faultsNote(item.target, item.options, await examine(item.target, item.options), origin.seed));
  }
  for (const note of notes) if (note !== undefined) notice(context, note);
  const shard = shardOf(items, options.shard);
  return withTurn(
    { ...origin, name: options.name ?? name, isSuite: true, items: shard, warning },
    inheritedProgress(context),
  );
}

/** Says which faults the runs with these options lack, or may lack. */
function faultsNote(target: Target, options: TestOptions, host: HostReport, seed: number): string | undefined {
  return (
    leftOutNote(target, options, host) ?? uncheckedNote(target, host, (on) => planRun(target, options, seed, 0, on))
  );
}

/** The seed of a batch, and how it was asked for. */
function originOf(options: TestOptions, flags: Flags, context: CliContext) {
  const seed = options.seed ?? inheritedProgress(context)?.seed ?? freshSeed();
  return {
    options,
    seed,
    // The URL of the queue may hold a password.
    argv: Object.entries(flags).flatMap(([name, value]) => (name === 'queue' ? [] : `${name}=${String(value)}`)),
    command: batchCommand(sourcesOf(flags, context), seed),
  };
}

/** Returns a function that opens the target of some options. It refuses what it can before it contacts any node. */
function resolverFor({ suite, dryRun }: TestOptions, flags: Flags, context: CliContext, firstCopy?: FirstCopy) {
  const isSuite = suite !== undefined;
  const approve = (options: TargetOptions, layout: Layout): void => {
    refuseUnknownNames(options, layout.instances);
    refuseSharing(options, isSuite, layout);
    if (dryRun !== true) requireConsent(options, layout, flags);
  };
  const resolve = targetResolver(context, { approve, firstCopy });
  return async (options: TestOptions): Promise<Resolved<TestOptions>> => {
    refuseSharing(options, isSuite);
    useTimeoutFactor(options.timeoutFactor);
    return resolve(options);
  };
}

/** Refuses a flag --parallel that would have no effect. A variable or a file may set it for many commands. */
function refuseIdleParallel(entries: readonly TestOptions[], flags: Flags): void {
  if (flags['parallel'] === undefined || entries.every(({ parallel }) => parallel === 1)) return;
  if (entries.every(isSimulated))
    throw usageError(
      '--parallel applies only to real nodes, and these runs are simulated',
      'Remove --parallel. A search already uses all cores, and --jobs sets how many.',
    );
}

const MAX_RUNS = 100_000;

/** Throws a usage error for an option that does not apply to the requested runs. */
function refuseSearchOptions(options: TestOptions): void {
  const searches = isSearch(options);
  const flags = [options.jobs === undefined ? [] : '--jobs', options.keepGoing === true ? '--keep-going' : []].flat();
  const mayMeanParallel = options.jobs !== undefined && (options.runs ?? 1) > 1;
  const realHint = mayMeanParallel ? ' For several runs at once on real nodes, use --parallel.' : '';
  if (!searches && flags.length > 0)
    throw usageError(
      `${flags.join(', ')}: available only for multiple runs in simulation`,
      `Add --cluster sim and --runs 2 or more, or remove the option.${realHint}`,
    );
  if (!searches && (options.runs ?? 1) > MAX_RUNS)
    throw usageError(
      `--runs: at most ${showCount(MAX_RUNS)} on real nodes`,
      'Only a search (--cluster sim) can have more.',
    );
}

/** A search of a suite is shown by its first plan. */
function* plansOf(items: readonly BatchItem[], isSuite: boolean): Iterable<StoredPlan> {
  for (const { search, planned } of items) {
    if (search === undefined || isSuite) yield planned(0);
    else
      for (const { seed, runs } of search.chunks) for (let run = 0; run < runs; run++) yield search.planned(seed, run);
  }
}

async function showBatch(batch: Batch, context: CliContext): Promise<number> {
  const { isSuite, items, options } = batch;
  const plans = plansOf(items, isSuite);
  if (options.json === true) {
    for (const line of replacedParts()) notice(context, `${line}\n`);
    for (const plan of plans) context.out(`${JSON.stringify(plan)}\n`);
  } else if (!isSuite) {
    const [first] = items;
    if (first === undefined || first.outage !== undefined) return EXIT.valid;
    const host = await examiner(context)(first.target, { ...options, dryRun: true });
    for (const plan of plans) context.out(`${planText(first.target, plan, host, messageWidth(context))}\n`);
  } else {
    context.out(suiteText(batch, messageWidth(context)));
  }
  // The list may have thousands of lines, so this comes last.
  warnAbout(batch, context);
  return EXIT.valid;
}

function warnAbout({ warning }: Batch, context: CliContext): void {
  if (warning !== undefined) notice(context, warning);
}
