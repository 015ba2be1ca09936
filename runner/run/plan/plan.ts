import type { Instance } from '../../../src/control/deployment.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { recoveryLimitMs } from '../../../src/plugin/limits.js';
import { nemeses, workloads } from '../../registry/built-ins.js';
import { ownName } from '../../registry/models.js';
import { askedPromise } from '../../registry/promised.js';
import { promiseName } from '../../registry/promises.js';
import { pluginsInUse } from '../../registry/registered.js';
import { defined } from '../../shared/defined.js';
import { lookUp } from '../../shared/suggest.js';
import { COMPLETE } from '../../store/families.js';
import type { Plan, StoredPlan } from '../../store/schema.js';
import { tiersOfNodes } from '../../store/tiers.js';
import { COMPLETE_LIMIT_MS } from '../../store/timing.js';
import type { PlannedSchedule, Target } from '../target.js';
import { withoutAdmin } from './admin.js';
import { withPowerAdvice, withSuggestion } from './advice.js';
import { withBudget } from './budget.js';
import { withBursts } from './bursts.js';
import type { Pace } from './capacity.js';
import { makeChoices, type Choices } from './choices.js';
import { withContention } from './contention.js';
import { reasonForFollowers } from './followers.js';
import { withPointsNote } from './crash-points.js';
import { planFields, runCommand, withDefaults } from './from-options.js';
import { whyLeftOut } from './left-out.js';
import { planLoad, withEnoughKeys, type Load } from './load.js';
import { withNumberedNodes } from './named-nodes.js';
import { chooseNames, meansAll } from './names.js';
import { askedFaults, nemesisNames } from './nemeses.js';
import { plannedPatterns, plannedTerms, withCrashCheck } from './node-checks.js';
import { optionalChecks } from './optional-checks.js';
import { pinnedBy } from './pinned.js';
import { contendedLoad } from './portfolio.js';
import { SCHEDULES } from './schedule.js';
import { parseScoped, scopeOf } from './scoped-faults.js';
import { withSpareClients } from './spare-clients.js';
import { chosenStatements } from './statements.js';
import { withStretchedLimits } from './stretched.js';
import { swarm } from './swarm.js';
import { partsOf } from './parts.js';
import { timingOf } from './timing.js';
import { watchedReads } from './watched-reads.js';

type Options = Partial<TestOptions>;

/** A run before its schedule is chosen. */
interface Draft {
  /** The options as the user gave them. */
  readonly options: Options;
  /** The options with a value for everything that the user has left open. */
  readonly settled: Options;
  readonly choices: Choices;
  readonly load: Load;
  /** The fields of the plan that are computed, and not just copied from an option. */
  readonly derived: ReturnType<typeof derivedFields>;
  /** The plan of the run if its faults stay independent. */
  readonly plan: Plan;
}

/**
 * Plans the run with the given 0-based number. Each run has its own seed and rounds, and workloads take turns. If
 * `host` is set, `all` selects the nemeses that it supports, and others are rejected. Throws a usage error that names
 * the option.
 */
export function planRun(
  target: Target,
  options: Options,
  firstSeed: number,
  number: number,
  host?: HostReport,
): StoredPlan {
  const choices = makeChoices(target, options, number, host);
  const { system, table, provider } = choices;
  const draft = draftPlan(options, choices, (firstSeed + number) % 2 ** 32);
  const scheduled = withStretchedLimits(withEnoughKeys(withSchedule(draft, number), system));
  const noted = target.test.hasFixedFaults ? scheduled : withPointsNote(scheduled, options, table);
  const plan = withLeftOut(withCrashCheck(withPowerAdvice(noted, table, provider), target), choices);
  refuseUndivided(plan);
  return withBudget(withContention(withTiming(plan, options, target), options, draft.load), options, target);
}

function withTiming(plan: Plan, options: Options, target: Target): Plan {
  if (plan.nemeses.length === 0) return plan;
  const isSwarm = target.provider.virtual !== undefined && plan.rounds === undefined;
  // This comes late, because a simulation draws the nodes and the options on which the timing depends.
  return { ...plan, ...(!isSwarm && { keepsLastWrites: true }), timing: timingOf(target, plan, options) };
}

/** Catches misspelled names before a deployment is started to find out what it supports. */
export function refuseUnknownNames(
  { nemesis = ['all'], workload = ['all'], schedule = [], promise, statements }: Options,
  instances?: readonly Instance[],
): void {
  if (instances !== undefined) {
    const sources = { count: instances.length, instances, tiers: tiersOfNodes({ instances }) };
    for (const word of nemesis) withNumberedNodes(word, sources);
    for (const word of nemesis.flatMap((each) => parseScoped(each) ?? [])) scopeOf(word, sources);
  }
  const faults = withoutAdmin(nemesis);
  if (faults.join() !== 'none') chooseNames('nemesis', askedFaults(faults, nemeses).names, nemesisNames());
  const workloadNames = workload.map((name) => ownName(name, workloads));
  chooseNames('workload', workloadNames, Object.keys(workloads));
  if (promise !== undefined) promiseName(promise);
  for (const name of workloadNames) if (name in workloads) chosenStatements({ statements, workload }, workloads[name]);
  for (const name of schedule) lookUp('schedule', name, SCHEDULES);
}

function refuseUndivided({ part, elsewhere }: Plan): void {
  if (part === undefined || elsewhere !== undefined) return;
  throw usageError(
    '--part: this run has no rounds that could be divided',
    'Remove --part. faultline plan shows which faults the run has.',
  );
}

/** Keeps the reasons for the report. A simulation draws only some of the faults anyway. */
function withLeftOut(plan: Plan, { table, provider }: Choices): Plan {
  if (provider.virtual !== undefined) return plan;
  const leftOut = whyLeftOut(table, plan.nemeses);
  return Object.keys(leftOut).length === 0 ? plan : { ...plan, leftOut };
}

function draftPlan(options: Options, choices: Choices, seed: number): Draft {
  const { target, provider, ownership, nodes, workload, promise, faults } = choices;
  const isSimulated = provider.virtual !== undefined;
  const load = planLoad(options, {
    target,
    isSimulated,
    ownership,
    nodes,
    tiers: choices.configuration.declaredTiers.tiers,
    workload,
    promise,
    nemesisCount: faults.nemeses.length,
  });
  const settled = settleOptions(options, choices, load, seed);
  const derived = derivedFields(options, choices, load);
  const command = runCommand(repeatOptions({ options, settled, choices, load }), target.impliedOptions);
  const plan: Plan = { format: 1, ...planFields(settled), ...derived, ...load.paceFor(load.timeMs), command };
  return { options, settled, choices, load, derived, plan };
}

function settleOptions(options: Options, choices: Choices, load: Load, seed: number): Options {
  const { target, system, provider, workload } = choices;
  const plugins = pluginsInUse();
  const settled = withDefaults({
    ...options,
    plugin: plugins.length === 0 ? undefined : plugins,
    seed,
    name: options.name ?? `${target.name}-${workload.name}`,
    system: system.name,
    cluster: provider.name,
    links: choices.links.links,
    pull: provider.containers === true ? options.pull : undefined,
    timeoutFactor: provider.virtual === undefined ? options.timeoutFactor : undefined,
    nodes: choices.nodes,
    // With --workload in its command, a repeat would lack the followers of a default run.
    workload: reasonForFollowers(options, choices) === 'default' ? undefined : [workload.name],
    promise: askedPromise(options.promise, workload.name),
    statements: chosenStatements(options, workload),
    nemesis: choices.nemesisWords,
    time: load.timeMs,
    faultLength: load.faultLengthMs,
    rate: load.paceFor(load.timeMs).rate,
    concurrency: { count: load.concurrency, perNode: false },
    option: target.takesOptions(workload.name) ? choices.configuration.option : undefined,
  });
  // A timeout in the repeat command would not grow with a slow system.
  return ownTimeoutMs(choices) === undefined ? settled : { ...settled, callTimeout: options.callTimeout };
}

function derivedFields(options: Options, choices: Choices, load: Load) {
  const { livenessBound, bug } = options;
  const { target, system, ownership, workload, access, promise } = choices;
  const { systemOptions, survivesPower, adviceFor, sqlBeginFor, declaredTiers } = choices.configuration;
  // Servers that may have other users are not asked for their terms. A single node needs no votes, so it may lead
  // before its term is on disk.
  const checksTerms = ownership.processes !== 'out-of-reach' && choices.nodes !== 1;
  const { livenessBoundMs: boundOfTest, ...ofTest } = target.test.planFields(options);
  return {
    ...choices.links,
    ...declaredTiers,
    ownership,
    systemOptions,
    workload: workload.name,
    ...(reasonForFollowers(options, choices) !== undefined && { hasFollowers: true as const }),
    concurrency: load.concurrency,
    // The default is not settled as an option: a bound in the repeat command would not grow with slow elections.
    livenessBoundMs: livenessBound ?? boundOfTest ?? recoveryLimitMs(system),
    ...(livenessBound !== undefined && { isBoundFixed: true as const }),
    ...(load.isRateFixed && { isRateFixed: true as const }),
    ...timeoutOf(options, ownTimeoutMs(choices)),
    ...optionalChecks(choices, load.served),
    ...choices.faults,
    ...watchedReads(options, choices.table),
    ...load.startAndEnd,
    ...defined({
      survivesPower,
      together: workload.together,
      logPatterns: plannedPatterns(system, bug),
      oneLeaderPerTerm: checksTerms ? plannedTerms(system, survivesPower, systemOptions) : undefined,
      access,
      promise,
      ...target.storedFields,
      advice: withSuggestion(adviceFor(workload.name), system, workload.name),
      sqlBegin: sqlBeginFor(workload.name),
      leaseMs: system.leaseMs ?? system.leaseFor?.(systemOptions),
    }),
    ...ofTest,
  };
}

/** The fields for a workload's own call timeout, unless the user has set one. */
function timeoutOf({ callTimeout }: Options, callTimeoutMs: number | undefined) {
  if (callTimeout !== undefined || callTimeoutMs === undefined) return undefined;
  return { callTimeoutMs, adaptsTimeout: true as const };
}

/** The call timeout that the workload asks for, with the operations that this client has. */
function ownTimeoutMs({ workload, system }: Choices): number | undefined {
  const ofOperations = (system.client.operations ?? []).map((f) => workload.operations[f]?.callTimeoutMs);
  const asked = [workload.callTimeoutMs, ...ofOperations].filter((ms) => ms !== undefined);
  return asked.length === 0 ? undefined : Math.max(...asked);
}

/** The options that repeat a run with independent faults. */
function repeatOptions({ options, settled, choices, load }: Omit<Draft, 'derived' | 'plan'>): Options {
  const repeated = withoutDefaultRate(settled, load.paceFor(load.timeMs), { options, choices });
  if (load.startAndEnd.mayRunLonger !== true) return repeated;
  // With --time in its command, a repeat would not stop early. Without it, the repeat derives the same length.
  return { ...repeated, time: undefined, faultLength: options.faultLength };
}

/**
 * With --rate in its command, a repeat on real nodes would have no burst, and a warning if it missed that rate. A rate
 * that depends on this machine's memory stays in the command.
 */
function withoutDefaultRate(repeated: Options, pace: Pace, { options, choices }: Pick<Draft, 'options' | 'choices'>) {
  const staysAsItIs = choices.provider.virtual !== undefined || pace.maxOperations !== undefined;
  return staysAsItIs ? repeated : { ...repeated, rate: options.rate };
}

/** Completes a draft with its schedule: none, independent faults, those that a simulation draws, or rounds. */
function withSchedule(draft: Draft, number: number): Plan {
  const { options, plan } = draft;
  const { target, provider, ownership, period } = draft.choices;
  if (ownership.processes === 'out-of-reach')
    return { ...plan, livenessBoundMs: plan.livenessBoundMs + target.test.finalReadsMs(plan) };
  const table = draft.choices.table.onNodes(plan.nodes);
  const scheduled = target.test.schedule(plan, options, { target, table, number, period });
  if (scheduled.rounds !== undefined) return roundsPlan(draft, scheduled);
  return provider.virtual === undefined ? independentPlan(draft, scheduled) : swarmPlan(draft, scheduled);
}

function roundsPlan(draft: Draft, scheduled: PlannedSchedule): Plan {
  const { options, settled, choices, load, derived, plan } = draft;
  if (options.about !== undefined)
    throw usageError('--about cannot be combined with a schedule of sequences', 'Remove one of the two options.');
  const { traits } = choices.target;
  const { rate, ...contended } = contendedLoad(plan, traits, load.served, options.concurrency !== undefined);
  // The rate bounds the size of the history, and a complete run may last much longer than its quickest case.
  const isLong = options.time === undefined && scheduled.schedule?.includes(COMPLETE) === true;
  const longMs = COMPLETE_LIMIT_MS / (scheduled.part?.of ?? 1);
  const pace = load.paceFor(isLong ? Math.max(longMs, scheduled.timeMs) : scheduled.timeMs);
  const reopened: Options = {
    ...settled,
    schedule: scheduled.schedule,
    part: scheduled.part ?? options.part,
    // Rounds measure the lengths and choose the nemeses that the user has left open.
    time: options.time,
    faultLength: options.faultLength,
    nemesis: options.nemesis,
    concurrency: { count: contended.concurrency, perNode: false },
    rate: pace.rate ?? rate,
  };
  const repeated = withoutDefaultRate(reopened, pace, { options, choices });
  const calmWorld = choices.provider.virtual?.setting.parse({});
  const regular: Plan = {
    format: 1,
    ...planFields(reopened),
    ...derived,
    ...scheduled,
    ...(load.allowsBursts && { rounds: withBursts(scheduled.rounds ?? [], plan.seed) }),
    ...contended,
    ...pace,
    ...defined({ world: calmWorld }),
    command: plan.command,
  };
  return withClientsAndCommand(regular, repeated, draft);
}

/** Adds the spare clients, and the command that has the `repeated` options. */
function withClientsAndCommand(regular: Plan, repeated: Options, { options, choices, load }: Draft): Plan {
  const plan = options.concurrency === undefined ? withSpareClients(regular, choices, load) : regular;
  // With --concurrency in its command, a repeat would have no spare clients.
  const concurrency = plan === regular ? repeated.concurrency : undefined;
  return { ...plan, command: runCommand({ ...repeated, concurrency }, choices.target.impliedOptions) };
}

function independentPlan(draft: Draft, scheduled: PlannedSchedule): Plan {
  const { options, plan } = draft;
  const { traits } = draft.choices.target;
  const repeated = repeatOptions(draft);
  // A length in the command would count as the user's word, and any cut that long would then earn VALID.
  const faultLength = traits.hasReadSettings ? options.faultLength : repeated.faultLength;
  // The verdict requires an effect of each nemesis that the command names.
  const hasOptional = plan.nodes === 1 && plan.nemeses.some((name) => plan.nemesisTraits[name]?.hitsClients);
  // With a list of nemeses in its command, a repeat would lose no replies while it steps.
  const isListUnfit = hasOptional || plan.stepping !== undefined;
  const nemesis = isListUnfit && meansAll(options.nemesis) ? undefined : repeated.nemesis;
  const reopened = { ...repeated, schedule: scheduled.schedule, faultLength, nemesis };
  return withClientsAndCommand({ ...plan, ...scheduled }, reopened, draft);
}

/** Draws the unspecified options of a simulated run from its seed. The repeat command must omit the same options. */
function swarmPlan(draft: Draft, scheduled: PlannedSchedule): Plan {
  const { options, settled } = draft;
  const plan = { ...draft.plan, ...scheduled };
  const pinned = pinnedBy(options, plan);
  const command = runCommand({
    ...options,
    schedule: scheduled.schedule,
    plugin: settled.plugin,
    seed: settled.seed,
    system: settled.system,
    cluster: settled.cluster,
    workload: settled.workload,
    promise: settled.promise,
    faultLength: settled.faultLength,
    damage: settled.damage,
    nemesis: pinned.nemeses ? settled.nemesis : undefined,
    time: pinned.time ? settled.time : undefined,
  });
  return { ...swarm(plan, partsOf(draft.choices.target, plan), pinned), command };
}
