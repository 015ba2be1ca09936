import type { ClusterProvider } from '../../../src/control/provider.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { RUN_MATTERS } from '../../../src/control/machine.js';
import { accessOf, nodeCountOf } from '../../../src/options/host-options.js';
import { usageError } from '../../../src/options/option-spec.js';
import { noticedFaultMs, recoveryLimitMs } from '../../../src/plugin/limits.js';
import { namesNodes } from '../../../src/history/node-groups.js';
import type { System } from '../../../src/plugin/system.js';
import type { Workload } from '../../../src/plugin/workload.js';
import type { TargetOptions as Options } from '../../deployed/resolve.js';
import { nemeses, workloads } from '../../registry/built-ins.js';
import { ownName } from '../../registry/models.js';
import { promiseName } from '../../registry/promises.js';
import { pluginsInUse } from '../../registry/registered.js';
import { defined } from '../../shared/defined.js';
import { lookUp } from '../../shared/suggest.js';
import { isInUse } from '../../store/deployed.js';
import { faultNames } from '../../store/fault-names.js';
import type { StoredPlan } from '../../store/schema.js';
import { BURST_RATE, CALM_MS } from '../../store/timing.js';
import { plannedPatterns, plannedTerms } from './node-checks.js';
import { configure } from './configure.js';
import { planFields, runCommand, withDefaults } from './from-options.js';
import { chooseLinks, refuseUnmetNeeds } from './links.js';
import type { Pinned } from './matters.js';
import { withNumberedNodes, type NodeSources } from './named-nodes.js';
import { askedFaults, chooseNames, chooseNemeses, meansAll, settledNodes } from './nemeses.js';
import { contendedLoad } from './portfolio.js';
import { withPowerAdvice, withPowerIfPromised } from './power.js';
import { askedPromise, cycleForPromise } from '../../registry/promised.js';
import { planSchedule, SCHEDULES } from './schedule.js';
import { swarm } from './swarm.js';
import { partsOf, targetOf } from './target.js';
import { timingOf, withDisksSpared } from './timing.js';
import { asksForLoad, checkedWorkload, rateOf, withSuggestion, workloadCycle } from './workloads.js';

/** Without --time, the load phase is this many times as long as a fault: enough for two faults and pauses. */
const FAULTS_IN_LOAD = 4;

/**
 * Plans the run with the given 0-based number. Each run has its own seed, and workloads and schedules take turns. If
 * `host` is set, `all` selects the nemeses that it supports, and others are rejected. Throws a usage error that names
 * the option.
 */
export function planRun(options: Options, firstSeed: number, number: number, host?: HostReport): StoredPlan {
  const target = targetOf(options);
  const plan = withPowerAdvice(draftPlan(options, firstSeed, number, host), target, host);
  // A simulation draws the nodes and the options on which the timing depends.
  return plan.nemeses.length === 0 ? plan : { ...plan, timing: timingOf(plan, options, target.system) };
}

function draftPlan(options: Options, firstSeed: number, number: number, host?: HostReport): StoredPlan {
  const { system, provider } = targetOf(options);
  const access = checkedAccess(options, provider);
  const nodes = nodeCountOf(options, system.nodes);
  const links = chooseLinks(options, system, provider, host);
  const { option, systemOptions, survivesPower, promiseFor, adviceFor } = configure(system, options);
  const cycle = cycleForPromise(workloadCycle(options, { system, provider }, promiseFor), options, system);
  const workloadName = cycle[number % cycle.length] ?? '';
  const promise = promiseFor(workloadName);
  const limited = withDisksSpared(withPowerIfPromised(system, provider, survivesPower), promise);
  const sources = { count: nodes, hosts: options.hosts, instances: options.deployed?.instances };
  const words = new Map(options.nemesis?.map((word) => [withNumberedNodes(word, sources), word]));
  const faults = chooseNemeses(
    options.nemesis && [...words.keys()],
    limited,
    settledNodes(options, provider, system),
    host,
  );
  const workload = checkedWorkload(workloadName, options, system, promise);
  refuseUnsimulated(options, provider, system);
  if (host !== undefined) refuseUnmetNeeds(system, host);

  const { deployed } = options;
  const served = deployed?.instances.filter(({ hasClients }) => hasClients).length ?? nodes;
  // A simulation draws its load. Addresses that others may use get a high one only if the user has asked for it.
  const mayRaise = provider.virtual === undefined && (!isInUse(deployed) || asksForLoad(options, workload, promise));
  const usualLoad: Pick<Workload, 'rate' | 'concurrency'> = mayRaise ? workload : {};
  const rateFor = (timeMs: number): number | undefined => options.rate ?? rateOf(usualLoad, timeMs);
  const leastPerNode = Math.max(2, Math.ceil((usualLoad.concurrency ?? 0) / served));
  const { count, perNode } = options.concurrency ?? { count: leastPerNode, perNode: true };
  const concurrency = perNode ? count * served : count;
  const hasFaults = faults.nemeses.length > 0;
  const usualFaultMs = provider.virtual === undefined ? noticedFaultMs(system) : undefined;
  const slowMs = hasFaults ? (options.faultLength ?? usualFaultMs) : undefined;
  // A single node has no peers that must notice its loss, but each fault waits for the slow restart after the last.
  const isAlone = nodes === 1 && options.faultLength === undefined;
  const faultLength = isAlone ? undefined : slowMs;
  // The nemeses of a slow system start one after the other, and each must get its turn.
  const faultsInLoad = Math.max(FAULTS_IN_LOAD, options.faultLength === undefined ? faults.nemeses.length : 0);
  // A container takes seconds to restart, so its nemeses need longer to get a turn each.
  const usualLoadMs = deployed !== undefined && hasFaults ? 60_000 : 30_000;
  const time = options.time ?? Math.max(usualLoadMs, faultsInLoad * (slowMs ?? 0) * (isAlone ? 2 : 1));
  const settled = withDefaults({
    ...options,
    plugin: pluginsInUse().length === 0 ? undefined : pluginsInUse(),
    seed: (firstSeed + number) % 2 ** 32,
    name: options.name ?? `${deployed?.name ?? system.name}-${workload.name}`,
    system: system.name,
    cluster: provider.name,
    links: links.links,
    pull: provider.containers === true ? options.pull : undefined,
    nodes,
    workload: [workload.name],
    promise: askedPromise(options.promise, workload.name),
    nemesis: hasFaults
      ? [...new Set([...faultNames(faults).map((name) => words.get(name) ?? name), ...(deployed?.unspared ?? [])])]
      : ['none'],
    time,
    faultLength,
    rate: rateFor(time),
    concurrency: { count: concurrency, perNode: false },
    // A deployment refuses -o for a workload on which it has no effect.
    option:
      deployed === undefined || (system.optionWorkloads ?? system.workloadsIfNamed)?.includes(workload.name)
        ? option
        : undefined,
  });
  const derived = {
    systemOptions,
    workload: workload.name,
    concurrency,
    // The command must leave the default out, because a bound that it names does not grow with slow elections.
    livenessBoundMs: options.livenessBound ?? recoveryLimitMs(system),
    ...faults,
    ...earlyEnd(options, provider, hasFaults),
    ...defined({ burst: workload.rate === undefined ? burstOf(options, provider) : undefined }),
    ...defined({ survivesPower, logPatterns: plannedPatterns(system, options.bug) }),
    // Nodes in use are not polled. A single node needs no votes, so it may lead before its term is on disk.
    ...defined({
      oneLeaderPerTerm:
        isInUse(deployed) || nodes === 1 ? undefined : plannedTerms(system, survivesPower, systemOptions),
    }),
    ...defined({ access, promise, deployed, advice: withSuggestion(adviceFor(workload.name), system, workload.name) }),
  };
  // With --time in its command, a repeat would run the whole load. The length of the faults then determines it again.
  const untimed = derived.stopsEarly && { time: undefined, faultLength: options.faultLength };
  // With --rate, it would have no burst.
  const unpaced = derived.burst && { rate: undefined };
  const repeated = { ...settled, ...untimed, ...unpaced };
  const plan: StoredPlan = { format: 1, ...planFields(settled), ...links, ...derived, command: runCommand(repeated) };
  if (isInUse(deployed)) return { ...plan, livenessBoundMs: plan.livenessBoundMs + finalReadsMs(plan) };
  const scheduled = planSchedule(plan, options, { system, provider, host, number, period: cycle.length });
  const { schedule, rounds } = scheduled;
  if (rounds === undefined) {
    // A length in the command would count as the user's word, and any cut that long would then earn VALID.
    const named = deployed?.database === undefined ? repeated.faultLength : options.faultLength;
    const independent = { ...plan, ...scheduled, command: runCommand({ ...repeated, schedule, faultLength: named }) };
    return provider.virtual === undefined ? independent : drawWorld(independent, { ...options, schedule }, settled);
  }
  if (options.about !== undefined)
    throw usageError('--about cannot be combined with a schedule of sequences', 'Remove one of the two options.');
  // Rounds measure the lengths and choose the nemeses that the user has left open. A simulation keeps its calm world.
  const { rate, ...load } = contendedLoad(plan, served, options.concurrency !== undefined);
  const open = {
    ...settled,
    ...{ schedule, time: options.time, faultLength: options.faultLength, nemesis: options.nemesis },
    concurrency: { count: load.concurrency, perNode: false },
    rate: rateFor(scheduled.timeMs) ?? rate,
  };
  const calm = defined({ world: provider.virtual?.setting.parse({}) });
  const command = runCommand({ ...open, ...unpaced });
  return { format: 1, ...planFields(open), ...links, ...derived, ...scheduled, ...load, ...calm, command };
}

/** Without --time, a load on real nodes begins without faults, and ends at its first violation. */
function earlyEnd(
  { time }: Options,
  provider: ClusterProvider,
  hasFaults: boolean,
): Pick<StoredPlan, 'stopsEarly' | 'calmMs'> {
  if (time !== undefined || provider.virtual !== undefined) return {};
  return hasFaults ? { stopsEarly: true, calmMs: CALM_MS } : { stopsEarly: true };
}

/** Servers that may have other users get no burst. */
function burstOf({ time, rate, deployed }: Options, provider: ClusterProvider): StoredPlan['burst'] {
  if (time !== undefined || rate !== undefined || provider.virtual !== undefined) return undefined;
  return isInUse(deployed) ? undefined : { rate: BURST_RATE, ms: CALM_MS };
}

/** A generous estimate of the final phase at the plan's rate. Waiting for its turn must not make a client stuck. */
function finalReadsMs({ rate, timeMs, concurrency, nodes }: StoredPlan): number {
  return rate === 0 ? 0 : timeMs * Math.ceil(nodes / 10) + 1000 * Math.ceil((4 * concurrency + 10 * nodes) / rate);
}

/** Catches misspelled names before a deployment is started to find out what it supports. */
export function refuseUnknownNames(
  { nemesis = ['all'], workload = ['all'], schedule = [], promise }: Options,
  instances?: NodeSources['instances'],
): void {
  if (instances !== undefined)
    for (const word of nemesis) withNumberedNodes(word, { count: instances.length, instances });
  if (nemesis.join() !== 'none') chooseNames('nemesis', askedFaults(nemesis, nemeses).names, Object.keys(nemeses));
  chooseNames(
    'workload',
    workload.map((name) => ownName(name, workloads)),
    Object.keys(workloads),
  );
  if (promise !== undefined) promiseName(promise);
  for (const name of schedule) lookUp('schedule', name, SCHEDULES);
}

/** Returns the SSH access settings. Rejects options that do not apply to this cluster. */
function checkedAccess(options: Options, provider: ClusterProvider): StoredPlan['access'] {
  if (options.image !== undefined && provider.containers !== true)
    throw usageError(`--image: the cluster ${provider.name} does not run images`, 'Use --cluster docker.');
  const access = accessOf(options);
  if (provider.hosts !== true && access !== undefined)
    throw usageError(`--hosts: the cluster ${provider.name} creates its own nodes`, 'Use --cluster ssh.');
  if (provider.hosts === true && access === undefined)
    throw usageError(
      `--cluster ${provider.name} needs --hosts`,
      'Add --hosts user@h1,user@h2,user@h3, or pass a file with one host per line.',
    );
  return access;
}

/** Rejects a simulation or theme that the cluster or system does not support. */
function refuseUnsimulated({ about }: Options, provider: ClusterProvider, { name, simulate }: System): void {
  if (provider.virtual === undefined) {
    if (about === undefined) return;
    const hint = 'Add --cluster sim, or choose the faults with --nemesis.';
    throw usageError(`--about ${about} works only in simulation`, hint);
  }
  if (simulate === undefined) {
    const hint = 'Use --cluster local or docker.';
    throw usageError(`--cluster ${provider.name}: ${name} does not run in a simulation`, hint);
  }
  const { matters = RUN_MATTERS } = simulate;
  if (about !== undefined && !matters.includes(about))
    throw usageError(`--about ${about}: ${name} does not support this theme`, `Choose from: ${matters.join(', ')}.`);
}

/** Draws the unspecified options of a simulated run from its seed. The repeat command must omit the same options. */
function drawWorld(plan: StoredPlan, options: Options, settled: Options): StoredPlan {
  const pinned: Pinned = {
    // The sides of a named cut depend on the number of nodes.
    nodes: options.nodes !== undefined || faultNames(plan).some(namesNodes),
    nemeses: !meansAll(options.nemesis),
    // The length of the faults determines that of the load phase.
    time: options.time !== undefined || options.faultLength !== undefined,
    rate: options.rate !== undefined,
    concurrency: options.concurrency !== undefined,
    options: Object.keys(options.option ?? {}),
    ...defined({ about: options.about }),
  };
  const { plugin, seed, system, cluster, workload, promise, faultLength, damage } = settled;
  const command = runCommand({
    ...options,
    ...{ plugin, seed, system, cluster, workload, promise, faultLength, damage },
    nemesis: pinned.nemeses ? settled.nemesis : undefined,
    time: pinned.time ? settled.time : undefined,
  });
  return { ...swarm(plan, partsOf(plan), pinned), command };
}
