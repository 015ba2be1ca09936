/** What the families of rounds need to know about a run. */
import { isReplicated, type Tier } from '../../../src/control/tiers.js';
import { namesFileError } from '../../../src/history/file-errors.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import { isBuiltInNemesis, nemeses, workloads } from '../../registry/built-ins.js';
import { COMPLETE } from '../../store/families.js';
import { CRASH_POINTS, type Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import { isWellKnown } from '../target-traits.js';
import { withLosses, type Faults } from './dice.js';
import { hasElections, mayFailOver } from './elections.js';
import { namesTargets } from './named-nodes.js';
import { meansAll, nemesisOfFault, RACE } from './names.js';
import { isDefaultSchedule, SUBJECTS } from './portfolio.js';
import { namesRaces } from './races.js';
import type { Available } from './available.js';
import { RACES } from './sequences.js';
import { tieredOf, type Tiered } from './tier-rounds.js';

export interface RunShape {
  /** Whether the schedule is `mixed` or `complete`. */
  readonly isDefault: boolean;
  readonly isComplete: boolean;
  /** Whether the schedule is meant to reach the whole system, unlike named sequences and `races`. */
  readonly isGeneral: boolean;
  /** The user's --time, or Infinity. */
  readonly fixedTimeMs: number;
  /** The sequences of a schedule such as `leaders`. */
  readonly subjectSequences: readonly string[];
  /** The sequences that --schedule or --nemesis name. */
  readonly requestedSequences: readonly string[];
  /** The faults that name their nodes, and the nemeses of plug-ins. */
  readonly requestedFaults: readonly string[];
  readonly namesNemeses: boolean;
  /** The nemeses of --nemesis that can inject a single fault. */
  readonly nemeses: readonly string[];
  readonly faults: Faults;
  /** See `FaultSupply`. */
  readonly losses: Faults;
  /** The rounds of crash points, if the run has any. */
  readonly pointRounds: readonly Round[];
  /** The same for errors at points, and whether --nemesis names their kind. */
  readonly errorRounds: readonly Round[];
  readonly namesErrors: boolean;
  readonly hasPowerCycles: boolean;
  /** Before it is multiplied by the factor. */
  readonly callTimeoutMs: number;
  readonly timeoutFactor: number;

  readonly system: System;
  readonly nodes: number;
  /** The keys of a workload that always has the same ones. Groups with these names hold them. */
  readonly fixedKeys: readonly string[];
  readonly leaseMs: number | undefined;
  readonly isBundled: boolean;
  readonly hasDisposableData: boolean;
  /** Whether the system is bundled or a known database. Others may be applications, or have long leases. */
  readonly isKnown: boolean;
  readonly hasElections: boolean;
  readonly needsProbe: boolean;
  /** The bundled systems have one group. Whether another has several shows only when it runs. */
  readonly mayHaveShards: boolean;
  /** Set if the rounds must reach each of several tiers. */
  readonly tiered: Tiered | undefined;
  /** Whether several stateless servers have the clients. */
  readonly hasGateways: boolean;
  /** Whether a tier behind the servers may elect their leader, as etcd does for Patroni. */
  readonly hasArbiters: boolean;
  readonly hasReplicatedTransactions: boolean;
}

export function shapeOf(
  plan: Plan,
  schedule: readonly string[],
  options: Partial<Pick<TestOptions, 'time' | 'nemesis'>>,
  available: Available,
): RunShape {
  const { faults, losses, table } = available;
  const { system, traits } = table;
  const isDefault = schedule.some(isDefaultSchedule);
  const subjects = schedule.filter((name) => name in SUBJECTS && name !== 'races');
  const named = schedule.filter((name) => !isDefaultSchedule(name) && !subjects.includes(name));
  const isGeneral = isDefault || subjects.length > 0;
  const namedSequences = available.sequencesOf(named);
  const namedRaces = available.sequencesOf(racesNamedIn(plan, namedSequences, isGeneral));
  const namesNemeses = !meansAll(options.nemesis);
  const singleNemeses = nemesesWithSingleFaults(plan, withLosses(available));
  const plugIns = isDefault || namesNemeses ? singleNemeses.filter((name) => !isBuiltInNemesis(name)) : [];
  const tiers = tiersOf(plan);
  const elects = hasElections(plan, system);
  const hasTransactions = workloads[plan.workload]?.clientsPerGroup !== undefined;
  const hasPoints = isDefault || schedule.includes(CRASH_POINTS);
  return {
    isDefault,
    isComplete: schedule.includes(COMPLETE),
    isGeneral,
    fixedTimeMs: options.time ?? Infinity,
    subjectSequences: available.sequencesOf(subjects),
    requestedSequences: [...namedSequences, ...namedRaces.filter((name) => !namedSequences.includes(name))],
    requestedFaults: [...withLosses(available).filter(namesTargets), ...plugIns],
    namesNemeses,
    nemeses: singleNemeses,
    faults,
    losses,
    pointRounds: hasPoints ? available.pointRounds : [],
    errorRounds: hasPoints ? available.errorRounds : [],
    namesErrors: namesFileError(options.nemesis),
    hasPowerCycles: isDefault && plan.nodes === 1 && available.hasPowerCycles,
    callTimeoutMs: plan.callTimeoutMs,
    timeoutFactor: plan.timeoutFactor ?? 1,
    system,
    nodes: plan.nodes,
    fixedKeys: workloads[plan.workload]?.fixedKeys?.map(String) ?? [],
    leaseMs: plan.leaseMs,
    isBundled: traits.isBundled,
    hasDisposableData: plan.ownership.data === 'disposable',
    isKnown: isWellKnown(traits, system),
    hasElections: elects,
    needsProbe: elects || (!isGeneral && plan.nodes > 1),
    mayHaveShards: isGeneral && elects && !traits.isBundled && mayFailOver(system, plan.promise),
    tiered: isGeneral && tiers !== undefined ? tieredOf(tiers, table, options.time) : undefined,
    hasGateways: tiers?.some((tier) => tier.hasClients && !tier.keepsData && tier.nodes.length > 1) === true,
    hasArbiters: hasArbiters(tiers ?? []),
    hasReplicatedTransactions: hasTransactions && traits.crowdsTransactions && plan.nodes > 1,
  };
}

function nemesesWithSingleFaults(plan: Plan, faults: Faults): readonly string[] {
  const names = [...new Set(faults.map(nemesisOfFault))];
  return names.filter((name) => plan.nemeses.includes(name) && nemeses[name]?.steers !== true);
}

/** The races that --nemesis names must be played, whatever the schedule. If it names no kind, any race will do. */
function racesNamedIn(plan: Plan, sequences: readonly string[], isGeneral: boolean): readonly string[] {
  if (!namesRaces(plan)) return [];
  const kinds = plan.paces?.[RACE]?.kinds;
  if (kinds !== undefined) return kinds;
  if (sequences.some((name) => name in RACES)) return [];
  // The schedule's own races may be skipped. This one kills no node, so every system can have it.
  return isGeneral ? ['stale-votes'] : ['races'];
}

function hasArbiters(tiers: readonly Tier[]): boolean {
  const replicated = tiers.filter(isReplicated);
  // Three nodes can spare one.
  const hasTierBehind = replicated.some(({ hasClients, nodes }) => !hasClients && nodes.length >= 3);
  return hasTierBehind && replicated.some(({ hasClients }) => hasClients);
}
