import type { Command } from 'commander';
import { accessOf, nodeCountOf } from '../../src/options/host-options.js';
import { givenLayers, loadOptions, optionText } from '../shared/load-options.js';
import { optionKey, usageError } from '../../src/options/option-spec.js';
import { TEST_OPTIONS, type TestOptions } from '../../src/options/test-options.js';
import type { HostReport } from '../../src/control/host-report.js';
import { EXIT } from '../../src/errors.js';
import { lookUp } from '../shared/suggest.js';
import { freshSeed } from '../shared/entropy.js';
import { clusters, nemeses, systems } from '../registry/built-ins.js';
import { plural, shellWord } from '../shared/text.js';
import { shardOf, isSearch, itemsOf } from '../batch/batch-item.js';
import { runBatch, type Batch } from '../batch/batch.js';
import type { CliContext } from '../shared/context.js';
import { shortLoadText } from '../run/plan/fault-length.js';
import { obstacles, settledNodes, tooFew } from '../run/plan/nemeses.js';
import { commandWith, unknownVariables } from './options.js';
import { planOf } from '../run/plan/plan-of.js';
import { planText } from './show-plan.js';
import { planSuite } from '../batch/suite/plan.js';
import { columns } from '../shared/columns.js';

/** What the user gave: flags as commander read them, with `config`, the path of a configuration file. */
type Flags = Readonly<Record<string, unknown>>;

/** `faultline test`: carries out one run, several, or those of a suite, and judges them. */
export function testCommand(context: CliContext, done: (code: number) => void): Command {
  return withConfig(commandWith('test', TEST_OPTIONS)).action(async (flags: Flags) => {
    const options = optionsOf(flags, context);
    const batch = await batchOf(options, flags, context);
    done(await (options.dryRun === true ? showBatch(batch, context) : runBatch(batch, context)));
  });
}

/** `faultline plan`: what `test` with the same options would do. */
export function planCommand(context: CliContext, done: (code: number) => void): Command {
  return withConfig(commandWith('plan', TEST_OPTIONS)).action(async (flags: Flags) => {
    done(await showBatch(await batchOf({ ...optionsOf(flags, context), dryRun: true }, flags, context), context));
  });
}

function withConfig(command: Command): Command {
  return command.option('--config <file>', 'options as a JSON object (default: faultline.json if it is there)');
}

function sourcesOf({ config, ...flags }: Flags, { environment }: CliContext): Parameters<typeof loadOptions>[1] {
  return { flags, environment, ...(typeof config === 'string' ? { configFile: config } : {}) };
}

function optionsOf(flags: Flags, context: CliContext): TestOptions {
  for (const name of unknownVariables(TEST_OPTIONS, context))
    context.err(`faultline: ${name} is in the environment, but there is no such option\n`);
  return loadOptions(TEST_OPTIONS, sourcesOf(flags, context));
}

/**
 * Everything that was asked for, planned: every mistake in the options shows before anything is asked of the host, and
 * every fault that it cannot make before the first run.
 */
async function batchOf(options: TestOptions, flags: Flags, context: CliContext): Promise<Batch> {
  const seed = options.seed ?? freshSeed();
  const common = {
    options,
    seed,
    argv: Object.entries(flags).map(([name, value]) => `${name}=${String(value)}`),
    command: commandOf(flags, seed, context),
  };
  const examine = examiner(context);
  if (options.suite !== undefined) {
    const { name, items } = await planSuite(options.suite, { ...sourcesOf(flags, context), seed }, examine);
    const told = new Set<string>();
    for (const item of items) tellLeftOut(item.options, await examine(item.options), context, told);
    return { ...common, name: options.name ?? name, isSuite: true, items: shardOf(items, options.shard) };
  }
  const { plan } = planOf(options, seed, 0);
  refuseSearchOptions(options);
  const host = await examine(options);
  const items = itemsOf({ name: plan.suite, options, seeds: [seed], expected: 'valid', host });
  for (const item of items.slice(0, 64)) item.planned(0);
  tellLeftOut(options, host, context);
  return { ...common, name: plan.suite, isSuite: false, items: shardOf(items, options.shard) };
}

/**
 * Options of a search say nothing to runs that come one after the other, and a search is not divided. Throws
 * FaultlineError (usage).
 */
function refuseSearchOptions(options: TestOptions): void {
  const searches = isSearch(options);
  const flags = [options.jobs === undefined ? [] : '--jobs', options.keepGoing === true ? '--keep-going' : []].flat();
  if (!searches && flags.length > 0)
    throw usageError(
      `${flags.join(', ')}: only for many runs in virtual time`,
      'Give --cluster sim and --runs 2 or more, or leave it out.',
    );
  if (options.budget !== undefined && (options.runs ?? 1) === 1)
    throw usageError(
      '--budget: there is only one run, and none is cut short',
      'Give --runs 2 or more, or --time for the length of a run.',
    );
  if (options.shard !== undefined && (options.runs ?? 1) === 1)
    throw usageError('--shard: there is only one run', 'Give --suite, or --runs 2 or more.');
  if (searches && options.shard !== undefined)
    throw usageError(
      '--shard: many runs in virtual time are one search, which is not divided',
      'Give each machine another --seed, or none.',
    );
}

/** What the host of the nodes can do; asked once for each cluster, number of nodes and what these need installed. */
function examiner(context: CliContext): (options: TestOptions) => Promise<HostReport> {
  const known = new Map<string, Promise<HostReport>>();
  return ({ cluster = 'local', dryRun, ...options }) => {
    const provider = lookUp('cluster', cluster, clusters);
    const system = systems[options.system ?? 'paxos'];
    const [nodes, access] = [nodeCountOf(options, system?.nodes), accessOf(options)];
    const packages =
      provider.containers !== true || (options.image ?? system?.image) !== undefined ? [] : (system?.packages ?? []);
    const key = JSON.stringify([cluster, nodes, access, packages]);
    const report =
      known.get(key) ??
      provider.examine({
        nodeCount: nodes,
        ...(access === undefined ? {} : { access }),
        packages,
        signal: context.signal,
        ...(dryRun === true ? {} : { prepare: (line: string) => context.err(`${line}\n`) }),
      });
    known.set(key, report);
    return report;
  };
}

/** `all` is what can be had; what was left out is said, once (`told`). */
function tellLeftOut(options: TestOptions, host: HostReport, context: CliContext, told = new Set<string>()): void {
  if (options.dryRun === true || (options.nemesis ?? ['all']).join() !== 'all') return;
  const system = lookUp('system', options.system ?? 'paxos', systems);
  const nodes = settledNodes(options, lookUp('cluster', options.cluster ?? 'local', clusters), system);
  const leftOut = Object.values(nemeses).flatMap((nemesis) => {
    const { name, kindNeeds = {} } = nemesis;
    const whole = obstacles(nemesis, host, system)[0]?.why ?? tooFew(nemesis, nodes);
    if (whole !== undefined) return [{ what: name, why: whole }];
    const unbearable = Object.entries(system.unbearable ?? {})
      .filter(([kind]) => kind.startsWith(`${name} `))
      .map(([what, why]) => ({ what, why }));
    return [
      ...unbearable,
      ...Object.entries(kindNeeds).flatMap(([kind, needs]) =>
        obstacles({ needs }, host, system)
          .slice(0, 1)
          .map(({ why }) => ({ what: `${name} ${kind}`, why })),
      ),
    ];
  });
  const reasons = [...new Set(leftOut.map(({ why }) => why))].map(
    (reason) => `${leftOut.flatMap(({ what, why }) => (why === reason ? [what] : [])).join(', ')} (${reason})`,
  );
  const text = `without ${reasons.join(', ')}: faultline doctor --cluster ${host.provider} tells more\n`;
  if (leftOut.length > 0 && !told.has(text)) context.err(text);
  told.add(text);
}

/** The command that does all of a batch again: what was given, and the seed. */
function commandOf(flags: Flags, seed: number, context: CliContext): string {
  const layers = givenLayers(sourcesOf(flags, context));
  const given = Object.values(TEST_OPTIONS).flatMap((spec) => {
    const value = layers.flatMap((layer) => layer(spec) ?? [])[0]?.value;
    if (value === undefined || ['seed', 'json', 'junit', 'dryRun', 'revision'].includes(optionKey(spec))) return [];
    const name = /--[a-z-]+/.exec(spec.flag)?.[0] ?? '';
    return spec.flag.includes('<') ? `${name} ${shellWord(optionText(value))}` : name;
  });
  return [
    'faultline test',
    ...(typeof flags['config'] === 'string' ? [`--config ${shellWord(flags['config'])}`] : []),
    ...given,
    `--seed ${seed}`,
  ].join(' ');
}

async function showBatch(
  { isSuite, name, items, options, seed, command }: Batch,
  context: CliContext,
): Promise<number> {
  const plans = items.flatMap((item) =>
    item.searches && !isSuite
      ? Array.from({ length: options.runs ?? 1 }, (_, number) => item.planned(number))
      : [item.planned(0)],
  );
  if (options.json === true) for (const { plan } of plans) context.out(`${JSON.stringify(plan)}\n`);
  else if (!isSuite) {
    const host = await examiner(context)({ ...options, dryRun: true });
    for (const planned of plans) context.out(`${planText(planned, host)}\n`);
  } else {
    const rows = items.map((item) => [
      item.name,
      item.expected,
      item.planned(0).plan.command + (item.searches ? ` --runs ${item.options.runs ?? 1}` : ''),
    ]);
    const mind = items.flatMap((item) => {
      const short = shortLoadText(item.planned(0).plan);
      return short === undefined ? [] : [`Mind that in ${item.name} ${short}.`];
    });
    const table = columns([['ENTRY', 'EXPECTED', 'COMMAND'], ...rows]);
    const head = `${name}: ${plural(items.length, 'run')}, with seeds from ${seed}`;
    const notes = mind.length === 0 ? [] : ['', ...mind];
    context.out([head, '', ...table, ...notes, '', `With these seeds: ${command}`, ''].join('\n'));
  }
  return EXIT.valid;
}
