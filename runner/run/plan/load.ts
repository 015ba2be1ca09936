/** The load of a run whose faults are independent: its clients, its rate and its length. Rounds change some of it. */
import type { Ownership } from '../../../src/control/ownership.js';
import type { Tier } from '../../../src/control/tiers.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import { noticedFaultMs } from '../../../src/plugin/limits.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { defined } from '../../shared/defined.js';
import type { Plan } from '../../store/schema.js';
import { clientNodesAmong } from '../../store/tiers.js';
import { BURST_RATE, CALM_MS } from '../../store/timing.js';
import { wholeMemory } from '../../shared/room.js';
import type { Target } from '../target.js';
import { operationsFitting, paceWithin, type Pace } from './capacity.js';

type Options = Partial<TestOptions>;

/** Without --time, the load phase is this many times as long as a fault: enough for two faults and pauses. */
const FAULTS_IN_LOAD = 4;
const LEAST_LOAD_MS = 30_000;
/** A container takes seconds to restart, so its nemeses need longer to get a turn each. */
const LEAST_SLOW_LOAD_MS = 60_000;
/** At most this share of a short load is free of faults. */
const CALM_SHARE = 0.1;
const LEAST_CLIENTS_PER_NODE = 2;

/** What the load depends on, apart from the options. */
interface LoadSetting {
  readonly target: Target;
  readonly isSimulated: boolean;
  readonly ownership: Ownership;
  readonly nodes: number;
  /** The tiers that an adapter declares. */
  readonly tiers: readonly Tier[] | undefined;
  readonly workload: Workload;
  readonly promise: string | undefined;
  readonly nemesisCount: number;
}

export interface Load {
  /** The number of nodes that have clients. */
  readonly served: number;
  readonly concurrency: number;
  readonly timeMs: number;
  /** The length of a fault in milliseconds, if the usual one would be too short. */
  readonly faultLengthMs: number | undefined;
  /** Returns the rate for a load of this length. */
  readonly paceFor: (timeMs: number) => Pace;
  /** Whether the user has set a rate for real nodes. A simulation is never short of time. */
  readonly isRateFixed: boolean;
  /** The fields of the plan that say how the load begins and ends. */
  readonly startAndEnd: Pick<Plan, 'checksDuringLoad' | 'mayRunLonger' | 'calmMs' | 'burst'>;
  /** Whether rounds may raise the rate as far as the system allows. */
  readonly allowsBursts: boolean;
  /** Whether the load begins with a contention. */
  readonly contends: boolean;
}

/** Settles what the options leave open about the load. */
export function planLoad(options: Options, setting: LoadSetting): Load {
  const served = clientNodesAmong(setting.nodes, { tiers: setting.tiers, instances: setting.target.instances }).length;
  const preferred = preferredLoad(options, setting);
  return {
    served,
    concurrency: concurrencyOf(options, served, preferred.concurrency),
    ...lengthsOf(options, setting),
    paceFor: (timeMs) => paceOf(options, setting, preferred.rate, timeMs),
    isRateFixed: !setting.isSimulated && (options.rate ?? 0) > 0,
    startAndEnd: startAndEndOf(options, setting),
    allowsBursts: ownsLoad(setting) && !hasOwnRate(options, setting),
    contends: ownsLoad(setting) && options.time === undefined && options.rate === undefined,
  };
}

/** The workload's own rate and concurrency, if the run may have them. */
function preferredLoad(options: Options, setting: LoadSetting): Pick<Workload, 'rate' | 'concurrency'> {
  const { target, isSimulated, ownership, workload, promise } = setting;
  // A simulation draws its load.
  if (isSimulated) return {};
  // Addresses that others may use get a high load only if the user has asked for it.
  const isAsked = target.test.asksForLoad(options, workload, promise);
  const needsItsClients = workload.together !== undefined;
  if (ownership.processes === 'out-of-reach' && !isAsked)
    return needsItsClients ? defined({ concurrency: workload.concurrency }) : {};
  return workload;
}

function paceOf(options: Options, setting: LoadSetting, ownRate: number | undefined, timeMs: number): Pace {
  if (options.rate !== undefined) return { rate: options.rate };
  if (ownRate === undefined) return {};
  const { target, workload, promise } = setting;
  // The check during the load keeps the events as objects.
  const isCheckedMeanwhile = options.time === undefined || options.failFast === true;
  const keepsObjects =
    isCheckedMeanwhile || target.test.keepsObjects({ workload: workload.name, ...defined({ promise }) });
  const maxOperations = operationsFitting(wholeMemory(), { keepsObjects, parallel: options.parallel ?? 1 });
  return paceWithin(maxOperations, ownRate, timeMs);
}

function concurrencyOf({ concurrency: asked }: Options, served: number, preferred = 0): number {
  if (asked === undefined) return served * Math.max(LEAST_CLIENTS_PER_NODE, Math.ceil(preferred / served));
  return asked.perNode ? asked.count * served : asked.count;
}

function lengthsOf(options: Options, setting: LoadSetting): Pick<Load, 'timeMs' | 'faultLengthMs'> {
  const { target, isSimulated, nodes, nemesisCount, workload } = setting;
  const calmMs = Math.max(LEAST_LOAD_MS, workload.timeMs ?? 0);
  if (nemesisCount === 0) return { timeMs: options.time ?? calmMs, faultLengthMs: undefined };
  const leastMs = target.traits.restartsSlowly ? LEAST_SLOW_LOAD_MS : LEAST_LOAD_MS;
  const timeFor = (faultsMs: number): number => options.time ?? Math.max(leastMs, faultsMs);
  if (options.faultLength !== undefined)
    return { timeMs: timeFor(FAULTS_IN_LOAD * options.faultLength), faultLengthMs: options.faultLength };

  const noticedMs = isSimulated ? undefined : noticedFaultMs(target.system);
  // The nemeses of a slow system start one after the other, and each must get its turn.
  const faultsMs = Math.max(FAULTS_IN_LOAD, nemesisCount) * (noticedMs ?? 0);
  // A single node has no peers that must notice its loss, but each fault waits for the slow restart after the last.
  if (nodes === 1) return { timeMs: timeFor(2 * faultsMs), faultLengthMs: undefined };
  return { timeMs: timeFor(faultsMs), faultLengthMs: noticedMs };
}

/** A load on real nodes begins without faults. Without --time, that is a burst, and a violation ends the load. */
function startAndEndOf(options: Options, setting: LoadSetting): Load['startAndEnd'] {
  if (setting.isSimulated) return {};
  const calm = defined({ calmMs: calmMsOf(options, setting) });
  if (options.time !== undefined) return calm;
  // Servers that may have other users get no burst.
  const hasBurst = !hasOwnRate(options, setting) && setting.ownership.processes !== 'out-of-reach';
  return {
    checksDuringLoad: true,
    mayRunLonger: true,
    ...calm,
    ...defined({ burst: hasBurst ? { rate: BURST_RATE, ms: CALM_MS } : undefined }),
  };
}

/**
 * Whether the runner may raise the load as it likes. Simulated time has no highest rate. Nodes that outlast the run may
 * have other users, and keep what it writes.
 */
function ownsLoad({ isSimulated, ownership, workload }: LoadSetting): boolean {
  const arePrivate = ownership.processes === 'ours' && ownership.data === 'disposable';
  return arePrivate && !isSimulated && workload.steersItself !== true;
}

function hasOwnRate({ rate }: Options, { workload }: LoadSetting): boolean {
  return rate !== undefined || workload.rate !== undefined;
}

function calmMsOf(options: Options, setting: LoadSetting): number | undefined {
  if (setting.nemesisCount === 0) return undefined;
  const { timeMs, faultLengthMs = 0 } = lengthsOf(options, setting);
  // A load that has little room for its long faults must begin them at once.
  const isTight = timeMs < FAULTS_IN_LOAD * faultLengthMs;
  return isTight ? undefined : Math.min(CALM_MS, Math.round(CALM_SHARE * timeMs));
}

/** Raises the number of keys in use to the system's `minKeys`. */
export function withEnoughKeys(plan: Plan, { minKeys }: System): Plan {
  return typeof minKeys === 'number' ? { ...plan, keys: Math.max(minKeys, plan.keys ?? 1) } : plan;
}

/** A generous estimate of the final phase at the plan's rate. Waiting for its turn must not make a client stuck. */
export function finalReadsMs({ rate, timeMs, concurrency, nodes }: Plan): number {
  if (rate === 0) return 0;
  return timeMs * Math.ceil(nodes / 10) + 1000 * Math.ceil((4 * concurrency + 10 * nodes) / rate);
}
