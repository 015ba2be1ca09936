/** Everything that can keep a fault out of a run, as rules for the fault table. Each source has one function. */
import type { Capability } from '../../../src/control/capability.js';
import type { HostReport } from '../../../src/control/host-report.js';
import type { Tier } from '../../../src/control/tiers.js';
import { ABANDON } from '../../../src/history/abandoned.js';
import { FILE_ERROR } from '../../../src/history/file-errors.js';
import { harmOf } from '../../../src/history/harm.js';
import { CONNECTION } from '../../../src/history/hits.js';
import { whySpared } from '../../../src/plugin/fault-limits.js';
import { leastNodes, type Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import { clusters, isBuiltInNemesis } from '../../registry/built-ins.js';
import { ownershipOn, traitsOfCluster } from '../../registry/cluster-facts.js';
import { EVENTUAL } from '../../registry/promises.js';
import { defined } from '../../shared/defined.js';
import { FULL_DISK } from '../../store/deployed.js';
import { stopsNode } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import { clusterNeeds } from '../record/provision.js';
import { sparesFullDisk, type SparedKind, type TargetTraits } from '../target-traits.js';
import { nemesisOfFault, REQUEST } from './names.js';
import {
  bringsCapability,
  isDeployment,
  obstaclesTo,
  obstacleToMessages,
  whyNotSteered,
  type Obstacle,
  type Reason,
} from './obstacles.js';
import { cutsPower, hasLayer, LAYER_KINDS, obstacleToPoints, usesLayer, ZERO_TAIL } from './power.js';

const POD_KINDS = ['terminate/evict', 'terminate/evict-leader', 'terminate/force'];
/** These nemeses kill nodes, and choose them with the same kinds as `kill`. */
const KILLING_ALIKE = ['memory', 'power'];
const KINDS_AT_ONE_NODE = ['one', 'leader'];
const ONE_LOSS = 'it survives only that one node at a time is stopped';

/** Where a rule comes from. */
export type Cause =
  /** The system's `onlyIfNamed` or `unbearable`, for this fault or for one that it amounts to. */
  | 'system'
  /** A kind that faultline spares a system that it does not set up itself, or that a client file starts. */
  | 'deployment'
  /** The nemesis's own `kindsIfNamed`. */
  | 'nemesis'
  /** The run has too few nodes. */
  | 'nodes'
  /** The fault must spare every tier. */
  | 'tiers'
  /** A needed capability is unavailable. The rule lists the obstacles. */
  | 'capability'
  /** The elections cannot be steered. */
  | 'steering'
  /** The system does not promise to survive a power failure. */
  | 'power'
  /** The system's promise allows it to lose writes with a disk. */
  | 'eventual'
  /** A clock fault may not reach the program. */
  | 'clock'
  /** The run does not have the file system that watches a program's calls. */
  | 'layer'
  /** The nodes are no pods, or may not be evicted. */
  | 'pods'
  /** The run does not have a disk that is small enough to fill. */
  | 'small-disk';

/** A reason why a nemesis or a kind runs only if `--nemesis` names it, or never. */
export interface Rule extends Reason {
  /** A nemesis, such as `disk`, or a kind, such as `disk/bit-flip`. */
  readonly fault: string;
  readonly use: 'if named' | 'never';
  readonly cause: Cause;
  readonly obstacles?: readonly Obstacle[];
}

/** What the rules need to know about a run. A stored plan has all of it. */
export interface RunFacts {
  readonly cluster: string;
  /** Undefined while the number is open, as in a simulation that draws it. */
  readonly nodes?: number | undefined;
  readonly tiers?: Plan['tiers'] | undefined;
  readonly damage?: Plan['damage'] | undefined;
  readonly links?: Plan['links'] | undefined;
  readonly promise?: string | undefined;
  readonly survivesPower?: Plan['survivesPower'] | undefined;
  readonly ownership?: Plan['ownership'] | undefined;
}

/** Everything from which the rules follow. */
export interface Circumstances {
  readonly system: System;
  readonly traits: TargetTraits;
  readonly spared: readonly SparedKind[];
  readonly unspared: readonly string[];
  readonly run: RunFacts;
  /** Undefined until the host has been examined. All capabilities then count as available. */
  readonly host: HostReport | undefined;
}

/** Returns the rules for a nemesis as a whole. Messages give the first that applies, so the order matters. */
export function nemesisRules(nemesis: Nemesis, circumstances: Circumstances): readonly Rule[] {
  return [
    otherClientsRule(nemesis, circumstances),
    oneLossRule(nemesis, circumstances),
    capabilityRule(nemesis.name, nemesis.needs, circumstances),
    messagesRule(nemesis, circumstances),
    nodesRule(nemesis.name, leastNodes(nemesis), circumstances),
    tiersRule(nemesis.name, nemesis, Object.keys(nemesis.kinds), circumstances),
    steeringRule(nemesis, circumstances),
    unbearableRule(nemesis, circumstances),
    onlyIfNamedRule(nemesis, circumstances),
    silenceRule(nemesis, circumstances),
    fragileLinksRule(nemesis, circumstances),
    sharedServersRule(nemesis, circumstances),
    driversRule(nemesis, circumstances),
    powerRule(nemesis, circumstances),
    eventualRule(nemesis, circumstances),
    clockRule(nemesis, circumstances),
  ].filter((rule) => rule !== undefined);
}

/** Returns the rules for single kinds of a nemesis, again in the order in which messages give them. */
export function kindRules(nemesis: Nemesis, circumstances: Circumstances): readonly Rule[] {
  const { name, kindNodes = {}, kindNeeds = {}, kindsIfNamed = [] } = nemesis;
  const needsByKind = Object.entries(kindNeeds);
  return [
    ...declaredRules(name, circumstances),
    ...Object.keys(nemesis.kinds).map((kind) => killingKindRule(nemesis, kind, circumstances)),
    ...Object.keys(nemesis.kinds).map((kind) => oneLossKindRule(nemesis, kind, circumstances)),
    ...Object.entries(kindNodes).map(([kind, least]) => nodesRule(`${name}/${kind}`, least, circumstances)),
    ...Object.keys(nemesis.kinds).map((kind) => tiersRule(`${name}/${kind}`, nemesis, [kind], circumstances)),
    ...LAYER_KINDS.filter((fault) => nemesisOfFault(fault) === name).map((fault) => layerRule(fault, circumstances)),
    zeroTailRule(name, circumstances),
    fileErrorRule(name, circumstances),
    ...POD_KINDS.filter((fault) => nemesisOfFault(fault) === name).map((fault) => podsRule(fault, circumstances)),
    ...needsByKind.map(([kind, needs]) => capabilityRule(`${name}/${kind}`, needs, circumstances)),
    ...needsByKind.map(([kind, needs]) => smallDiskRule(`${name}/${kind}`, needs, nemesis, circumstances)),
    ...kindsIfNamed.map((kind) => ifNamed(`${name}/${kind}`, 'nemesis', 'it runs only if --nemesis names the kind')),
  ].filter((rule) => rule !== undefined);
}

function capabilityRule(
  fault: string,
  needs: readonly Capability[],
  { system, host }: Circumstances,
): Rule | undefined {
  const obstacles = host === undefined ? [] : obstaclesTo(needs, host, system);
  const [first] = obstacles;
  return first && { ...never(fault, 'capability', first), obstacles };
}

function podsRule(fault: string, { run, host }: Circumstances): Rule | undefined {
  if (!isBuiltInNemesis(nemesisOfFault(fault))) return undefined;
  if (traitsOfCluster(run.cluster).pods !== true)
    return never(fault, 'pods', { why: 'the nodes are no pods', remedy: 'Test pods with --kube.' });
  const support = host?.capabilities.get('terminate');
  const evicts = support?.ok === true && fault.includes('evict') ? support.evicts : undefined;
  return typeof evicts === 'object' ? never(fault, 'pods', evicts) : undefined;
}

function messagesRule({ name }: Nemesis, { host }: Circumstances): Rule | undefined {
  if (name !== REQUEST || !isBuiltInNemesis(name) || host === undefined) return undefined;
  const obstacle = obstacleToMessages(host);
  return obstacle && { ...never(name, 'capability', obstacle), obstacles: [obstacle] };
}

function nodesRule(fault: string, least: number, { run, host }: Circumstances): Rule | undefined {
  if (run.nodes === undefined || run.nodes >= least) return undefined;
  return never(fault, 'nodes', {
    why: `it needs ${least} nodes, but the run has ${run.nodes}`,
    remedy: isDeployment(host) ? `Test a project with ${least} nodes or more` : `Use --nodes ${least} or more`,
  });
}

function tiersRule(
  fault: string,
  nemesis: Nemesis,
  kinds: readonly string[],
  { run }: Circumstances,
): Rule | undefined {
  const tiers = tiersOf(run) ?? [];
  const why = whyAllSpared(tiers, nemesis, kinds, run);
  if (why === undefined) return undefined;
  const isPossibleIfNamed = whyAllSpared(tiers, nemesis, kinds, run, true) === undefined;
  return isPossibleIfNamed ? ifNamed(fault, 'tiers', why) : never(fault, 'tiers', { why });
}

/** Explains why none of these kinds of a nemesis can hit any of these tiers, if that is so. */
export function whyAllSpared(
  tiers: readonly Tier[],
  { needs, kindNeeds = {}, kindHits = {} }: Nemesis,
  kinds: readonly string[],
  { damage }: RunFacts,
  isNamed = false,
): string | undefined {
  const reasons = tiers.flatMap((tier) =>
    kinds.map((kind) =>
      whySpared(tier, { needs: [...needs, ...(kindNeeds[kind] ?? [])], hits: kindHits[kind], isNamed }, damage),
    ),
  );
  return reasons.length === 0 || reasons.includes(undefined) ? undefined : [...new Set(reasons)].join(', and ');
}

function steeringRule({ name, steers }: Nemesis, { system, traits, run, host }: Circumstances): Rule | undefined {
  const reason = steers === true ? whyNotSteered(run, { system, traits }, host) : undefined;
  return reason && never(name, 'steering', reason);
}

/** A system that does not bear kills does not bear the faults that include one either. */
function unbearableRule(nemesis: Nemesis, { system: { unbearable = {} } }: Circumstances): Rule | undefined {
  const { name, needs } = nemesis;
  const kills = needs.includes('kill') || needs.includes('out-of-memory');
  const why = unbearable[name] ?? (kills ? unbearable['kill'] : undefined);
  return why === undefined ? undefined : never(name, 'system', { why });
}

/** The same for single kinds: `power/all` includes `kill/all`, and some races restart nodes. */
function killingKindRule({ name, kindNeeds }: Nemesis, kind: string, { system }: Circumstances): Rule | undefined {
  const { unbearable = {} } = system;
  const ofSameKind = KILLING_ALIKE.includes(name) ? unbearable[`kill/${kind}`] : undefined;
  const ofAnyKill = kindNeeds?.[kind]?.includes('kill') === true ? unbearable['kill'] : undefined;
  const why = ofSameKind ?? ofAnyKill;
  return why === undefined ? undefined : never(`${name}/${kind}`, 'system', { why });
}

/** A system that survives only one loss at a time can be stopped, if another node is left. */
function oneLossRule(nemesis: Nemesis, { system, run }: Circumstances): Rule | undefined {
  if (system.survivesOneLoss !== true || harmOf(nemesis).losesData !== true) return undefined;
  const { name } = nemesis;
  if (!stopsNode(name)) return never(name, 'system', { why: ONE_LOSS });
  return run.nodes === 1 ? never(name, 'system', { why: 'a single node has the only copy of the data' }) : undefined;
}

function oneLossKindRule({ name, kindNeeds }: Nemesis, kind: string, { system }: Circumstances): Rule | undefined {
  if (system.survivesOneLoss !== true) return undefined;
  const mayLoseMore = stopsNode(name) ? !KINDS_AT_ONE_NODE.includes(kind) : kindNeeds?.[kind]?.includes('kill');
  return mayLoseMore === true ? never(`${name}/${kind}`, 'system', { why: ONE_LOSS }) : undefined;
}

function onlyIfNamedRule({ name }: Nemesis, { system }: Circumstances): Rule | undefined {
  const why = system.onlyIfNamed?.[name];
  return why === undefined ? undefined : ifNamed(name, 'system', why);
}

/** To its peers, a node that is paused, or whose messages are late or lost, looks like one that is cut off. */
function silenceRule(nemesis: Nemesis, { system, run }: Circumstances): Rule | undefined {
  const why = system.unbearable?.['partition'] ?? system.onlyIfNamed?.['partition'];
  if (why === undefined || nemesis.name === 'partition' || run.nodes === 1) return undefined;
  const { part, state } = harmOf(nemesis);
  if (part !== 'links' && state !== 'paused') return undefined;
  return ifNamed(nemesis.name, 'system', `such faults can amount to a partition, which is excluded: ${why}`);
}

/** Cut requests and jams are small partitions, and the adapter may be older than they are. */
function fragileLinksRule(nemesis: Nemesis, { system }: Circumstances): Rule | undefined {
  const { name, insideOperations, steers } = nemesis;
  if (!isBuiltInNemesis(name) || harmOf(nemesis).part !== 'links') return undefined;
  const { unbearable = {}, onlyIfNamed = {} } = system;
  const ofCut = Object.entries(unbearable).find(([fault]) => fault.startsWith('partition/'))?.[1];
  const ofDelay = unbearable['slow'] ?? onlyIfNamed['slow'];
  // A race makes cuts of every shape.
  if (steers === true && ofCut !== undefined) return ifNamed(name, 'system', ofCut);
  const why = insideOperations === true ? (ofDelay ?? ofCut) : undefined;
  return why === undefined ? undefined : ifNamed(name, 'system', why);
}

/** A server may mishandle an abandoned request in a way that harms its other users. */
function sharedServersRule({ name }: Nemesis, { run }: Circumstances): Rule | undefined {
  if (name !== ABANDON || !isBuiltInNemesis(name)) return undefined;
  // A server that faultline has started has no other clients.
  const { processes } = run.ownership ?? ownershipOn(run.cluster);
  if (processes === 'ours') return undefined;
  return ifNamed(name, 'deployment', `with --${run.cluster}, it runs only if --nemesis names it`);
}

/** At a node, the connections of the run's clients look like all others. */
function otherClientsRule({ name, needs }: Nemesis, { run }: Circumstances): Rule | undefined {
  if (!needs.includes('client-links')) return undefined;
  const { processes } = run.ownership ?? ownershipOn(run.cluster);
  if (processes === 'ours') return undefined;
  const reason = { why: 'the nodes may have other clients', remedy: 'Test a private copy with --compose.' };
  return { ...never(name, 'capability', reason), obstacles: [{ capability: 'client-links', ...reason }] };
}

/** Only a driver that may resend is worth the time of these faults. */
function driversRule({ name }: Nemesis, { traits }: Circumstances): Rule | undefined {
  if (name !== CONNECTION || !isBuiltInNemesis(name) || traits.mayResend) return undefined;
  return ifNamed(name, 'nemesis', 'without operations from a client file, it runs only if --nemesis names it');
}

/** Default runs cut the power only if the system promises to survive that, or if it is simulated anyway. */
function powerRule(nemesis: Nemesis, circumstances: Circumstances): Rule | undefined {
  const why = cutsPower(nemesis) ? whyPowerIsRisky(circumstances) : undefined;
  return why === undefined ? undefined : ifNamed(nemesis.name, 'power', `it runs only if --nemesis names it: ${why}`);
}

function whyPowerIsRisky({ system, run }: Circumstances): string | undefined {
  if (typeof run.survivesPower === 'string') return run.survivesPower;
  if (system.durable === false) return `${system.name} is not durable`;
  const isSimulated = system.capabilities?.includes('power-loss') === true || !hasLayer(clusters[run.cluster]);
  if (run.survivesPower === true || isSimulated) return undefined;
  return `${system.name} does not set survivesPower`;
}

/**
 * An eventually consistent store without a leader acknowledges a write that only one node has, so it loses writes by
 * design if that node's files are destroyed. Disk faults then run only if named, unless the kinds that destroy files
 * are already left out.
 */
function eventualRule({ name }: Nemesis, circumstances: Circumstances): Rule | undefined {
  const { system, run } = circumstances;
  if (name !== 'disk' || run.promise !== EVENTUAL || system.primaries !== undefined) return undefined;
  const keepsFiles = declaredRules(name, circumstances).some(({ fault }) => fault === 'disk/lost-directory');
  if (keepsFiles) return undefined;
  const why = 'under eventual, a damaged disk may have held the only copy of a write, so it runs only if named';
  return ifNamed(name, 'eventual', why);
}

/** On some hosts, clock faults reach only programs that use the C library, and the adapter may not say if it does. */
function clockRule({ name, needs }: Nemesis, { system, host }: Circumstances): Rule | undefined {
  if (!needs.includes('clock') || system.readsClock !== undefined) return undefined;
  if (bringsCapability(system, 'clock', host)) return undefined;
  const support = host?.capabilities.get('clock');
  if (support?.ok !== true || support.libcOnly === undefined) return undefined;
  const why = `${support.libcOnly}, so it runs only if named or if the adapter sets readsClock: 'libc'`;
  return ifNamed(name, 'clock', why);
}

/** The kinds that a deployment is spared, and those that the system calls unbearable. The system has the last word. */
function declaredRules(name: string, { system, spared }: Circumstances): readonly Rule[] {
  const rules = new Map<string, Rule>();
  for (const kind of spared) {
    if (kind.fault.startsWith(`${name}/`)) rules.set(kind.fault, { ...kind, cause: 'deployment' });
  }
  for (const [fault, why] of Object.entries(system.unbearable ?? {})) {
    if (fault.startsWith(`${name}/`)) rules.set(fault, never(fault, 'system', { why }));
  }
  return [...rules.values()];
}

function layerRule(fault: string, { system, run }: Circumstances): Rule | undefined {
  const provider = clusters[run.cluster];
  if (usesLayer(system, provider)) return undefined;
  const who = hasLayer(provider) ? system.name : `the ${run.cluster} cluster`;
  return never(fault, 'layer', {
    why: `it needs faultline's own file system under the data folder, but ${who} simulates power failures itself`,
    remedy:
      'Use --nemesis power, or test a system without powerLoss on the local cluster, in Docker or with --compose.',
  });
}

function fileErrorRule(name: string, circumstances: Circumstances): Rule | undefined {
  if (name !== nemesisOfFault(FILE_ERROR)) return undefined;
  const obstacle = obstacleToPoints(circumstances);
  if (obstacle !== undefined) return never(FILE_ERROR, 'layer', obstacle);
  // It brings the same errors as these kinds.
  const { unbearable = {} } = circumstances.system;
  const why = unbearable['disk/full-disk'] ?? unbearable['disk/fsync-error'];
  return why === undefined ? undefined : never(FILE_ERROR, 'system', { why });
}

/** Without the layer, only the system can tell which files may end in zeros. */
function zeroTailRule(name: string, { system, run }: Circumstances): Rule | undefined {
  if (name !== nemesisOfFault(ZERO_TAIL)) return undefined;
  if (usesLayer(system, clusters[run.cluster]) || system.appendOnlyFiles !== undefined) return undefined;
  return never(ZERO_TAIL, 'layer', {
    why: `${system.name} does not say which of its files are logs`,
    remedy: 'Define appendOnlyFiles in the adapter.',
  });
}

/** Some clusters can fill a disk only if it is in memory, so they prepare one only on request: see `clusterNeeds`. */
function smallDiskRule(
  fault: string,
  needs: readonly Capability[],
  nemesis: Nemesis,
  { run, spared }: Circumstances,
): Rule | undefined {
  if (!needs.includes('full-disk')) return undefined;
  const prepared = clusterNeeds(defined({ links: run.links }), { nemeses: [nemesis], spared });
  if (needs.every((need) => prepared.includes(need))) return undefined;
  // Naming a plug-in's kind does not give a copy a small disk.
  if (sparesFullDisk(spared) && fault !== FULL_DISK)
    return never(fault, 'small-disk', { why: `the copy has a small disk only with --nemesis ${FULL_DISK}` });
  return ifNamed(fault, 'small-disk', 'it puts the data on a small disk in memory, where missing fsyncs rarely show');
}

function never(fault: string, cause: Cause, { why, remedy }: Reason): Rule {
  return { fault, use: 'never', cause, why, ...defined({ remedy }) };
}

function ifNamed(fault: string, cause: Cause, why: string): Rule {
  return { fault, use: 'if named', cause, why };
}
