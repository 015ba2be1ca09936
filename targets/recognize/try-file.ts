/** Tries the operations of a client file at some nodes of a copy, before there is a run. */
import type { Cluster, Node } from '../../src/control/cluster.js';
import type { LiveInstance } from '../../src/control/deployment.js';
import { tierOf } from '../../src/control/tiers.js';
import type { Run, System } from '../../src/plugin/system.js';
import { Random } from '../../src/random/random.js';
import { realClock } from '../../src/time/clock.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { defined } from '../../runner/shared/defined.js';
import { tiersOf } from '../../runner/store/tiers.js';
import type { LoadedFile } from '../client-file/load.js';
import type { Attempt } from './fronts.js';

/** A client file with operations, and the options that matter to its trial. */
export interface FileOnTrial {
  readonly tryOut: LoadedFile['tryOut'];
  readonly system: System;
  /** The workloads of `--workload`. */
  readonly chosen: readonly string[];
}

export function fileAttempt(file: FileOnTrial, place: Pick<Run, 'cluster' | 'waiting'>, copyId: string): Attempt {
  const { tryOut, system, chosen } = file;
  const offered = [...system.workloads, ...(system.workloadsIfNamed ?? [])];
  const workload = chosen.find((name) => offered.includes(name)) ?? offered[0] ?? '';
  return (nodes, signal) => {
    const run: Run = {
      ...place,
      id: `fl-trial-${nodes[0]?.name}`,
      cluster: withClientsAt(nodes, place.cluster),
      seed: 0,
      random: Random.fromSeed(0),
      clock: realClock(),
      system,
      systemOptions: {},
      workload,
      operations: workloads[workload]?.operations,
      concurrency: 1,
      timeMs: 0,
      rate: 0,
      nemeses: [],
      needs: [],
      damage: 'minority',
      log: () => undefined,
    };
    return tryOut(run, copyId, signal);
  };
}

/** The part of a cluster that a client file can see, as if only `serving` had clients. */
function withClientsAt(serving: readonly Node[], cluster: Cluster): Cluster {
  const instances = cluster.nodes.flatMap(({ instance }) => instance ?? []);
  const tiers = tiersOf({ deployed: { instances } });
  const hasImplied = instances.some(({ isImplied }) => isImplied);
  const instanceOf = (instance: LiveInstance, hasClients: boolean): LiveInstance => ({
    ...instance,
    hasClients,
    ...(hasImplied && instance.hasClients && !hasClients && { isImplied: true }),
  });
  const viewOf = (node: Node): Pick<Node, 'name' | 'index' | 'logDir' | 'endpoint' | 'exec' | 'instance' | 'tier'> => ({
    name: node.name,
    index: node.index,
    logDir: node.logDir,
    endpoint: (port) => node.endpoint(port),
    exec: (...args) => node.exec(...args),
    ...defined({ tier: tierOf(node.name, tiers) }),
    ...(node.instance && { instance: instanceOf(node.instance, serving.includes(node)) }),
  });
  const jobs = cluster.jobs?.bind(cluster);
  const { provider, isFresh } = cluster;
  const view = { provider, isFresh, nodes: cluster.nodes.map(viewOf), ...(jobs && { jobs }) };
  return { ...view, unexpectedExits: () => cluster.unexpectedExits() } as unknown as Cluster;
}
