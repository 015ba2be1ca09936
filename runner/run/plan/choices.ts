/** The first step of planning: looks up what the options name, and refuses what cannot work. */
import type { HostReport } from '../../../src/control/host-report.js';
import { RUN_MATTERS } from '../../../src/control/machine.js';
import type { Ownership } from '../../../src/control/ownership.js';
import type { ClusterProvider } from '../../../src/control/provider.js';
import { accessOf, nodeCountOf } from '../../../src/options/host-options.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { cycleForPromise } from '../../registry/promised.js';
import { defined } from '../../shared/defined.js';
import { faultNames } from '../../store/fault-names.js';
import type { Plan } from '../../store/schema.js';
import { tiersOfNodes } from '../../store/tiers.js';
import type { Target } from '../target.js';
import { chooseAdmin, withoutAdmin } from './admin.js';
import { configure, type Configuration } from './configure.js';
import { FaultTable } from './fault-table.js';
import { chooseLinks, refuseUnmetNeeds } from './links.js';
import { withNumberedNodes } from './named-nodes.js';
import { chooseNemeses, settledNodes, type ChosenFaults } from './nemeses.js';
import { checkedWorkload, workloadCycle } from './workloads.js';

type Options = Partial<TestOptions>;

/** What a run tests, where, and under which faults. */
export interface Choices {
  readonly target: Target;
  readonly system: System;
  readonly provider: ClusterProvider;
  readonly ownership: Ownership;
  readonly access: Plan['access'];
  readonly nodes: number;
  readonly links: Pick<Plan, 'links' | 'linksNote'>;
  readonly configuration: Configuration;
  readonly workload: Workload;
  /** The number of runs after which the workloads repeat. */
  readonly period: number;
  readonly promise: string | undefined;
  readonly table: FaultTable;
  readonly faults: ChosenFaults;
  /** The same faults as words of `--nemesis`, for the command that repeats the run. */
  readonly nemesisWords: readonly string[];
}

/** Makes the choices for the run with this 0-based number. Throws a usage error that names the option. */
export function makeChoices(target: Target, options: Options, number: number, host: HostReport | undefined): Choices {
  const { system, provider, ownership, instances } = target;
  const access = checkedAccess(options, provider);
  const nodes = nodeCountOf(options, system.nodes);
  const links = chooseLinks(options, system, provider, host);
  const configuration = configure(system, options);
  const cycle = cycleForPromise(workloadCycle(target, options, configuration.promiseFor), options, system);
  const workloadName = cycle[number % cycle.length] ?? '';
  const promise = configuration.promiseFor(workloadName);

  const { tiers } = configuration.declaredTiers;
  const run = {
    cluster: provider.name,
    nodes: tiers === undefined ? settledNodes(options, provider, system) : nodes,
    tiers: tiersOfNodes({ tiers, instances }),
    damage: options.damage,
    links: links.links,
    promise,
    survivesPower: configuration.survivesPower,
    ownership,
  };
  const table = new FaultTable(target, run, host);
  const { faults, nemesisWords } = chooseFaults(target, options, nodes, table);

  const workload = checkedWorkload(target, workloadName, promise);
  refuseUnsimulated(options, provider, system);
  if (host !== undefined) refuseUnmetNeeds(system, host);
  const period = cycle.length;
  return {
    target,
    system,
    provider,
    ownership,
    access,
    nodes,
    links,
    configuration,
    workload,
    period,
    promise,
    table,
    faults,
    nemesisWords,
  };
}

/** Returns the SSH access settings. Rejects options that do not apply to this cluster. */
function checkedAccess(options: Options, provider: ClusterProvider): Plan['access'] {
  if (options.image !== undefined && provider.containers !== true)
    throw usageError(`--image: the cluster ${provider.name} does not run images`, 'Use --cluster docker.');
  const access = accessOf(options);
  if (provider.hosts !== true && access !== undefined)
    throw usageError(`--hosts: the cluster ${provider.name} creates its own nodes`, 'Use --cluster ssh.');
  if (provider.hosts === true && access === undefined) {
    throw usageError(
      `--cluster ${provider.name} needs --hosts`,
      'Add --hosts user@h1,user@h2,user@h3, or pass a file with one host per line.',
    );
  }
  return access;
}

/** A plan calls the nodes n1, n2 and so on, but its command keeps the names that the user wrote. */
function chooseFaults(
  { provider, deployment, instances, unspared }: Target,
  { nemesis, hosts }: Options,
  nodes: number,
  table: FaultTable,
): Pick<Choices, 'faults' | 'nemesisWords'> {
  const sources = { count: nodes, hosts, instances, tiers: table.run.tiers };
  const asWritten = new Map(nemesis?.map((word) => [withNumberedNodes(word, sources), word]));
  const admin = chooseAdmin(nemesis, table.system, provider, deployment);
  const faults = {
    ...chooseNemeses(nemesis && withoutAdmin([...asWritten.keys()]), table, sources),
    ...defined({ admin }),
  };
  if (faults.nemeses.length === 0 && admin === undefined) return { faults, nemesisWords: ['none'] };
  const words = faultNames(faults).map((name) => asWritten.get(name) ?? name);
  // A kind that was named only in a scope must not come back without it.
  const isOnlyScoped = (fault: string): boolean => nemesis?.includes(fault) === false;
  const named = unspared.filter((fault) => !isOnlyScoped(fault));
  return { faults, nemesisWords: [...new Set([...words, ...named])] };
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
