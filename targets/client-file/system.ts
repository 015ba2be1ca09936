import { isTransaction } from '../../src/history/changes.js';
import type { DeployedSystem } from '../../src/plugin/known-database.js';
import type { Run } from '../../src/plugin/system.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { LINEARIZABLE } from '../../runner/registry/promises.js';
import { defined } from '../../runner/shared/defined.js';
import { preferredWorkloadOf, untestedIn } from './coverage.js';
import type { ClientFile } from './exports.js';
import { probe, tryOut } from './prepare.js';
import { ClientFileSession } from './session.js';
import { Sessions } from './sessions.js';
import { keepSetups } from './setups.js';

/** Makes a system of a client file. */
export function systemOf(file: ClientFile): DeployedSystem {
  const sessions = new Sessions(file);
  const primaries: DeployedSystem['primaries'] = (run, signal) =>
    sessions.in(run, async (session) => [(await session.primary(signal)).name]);
  // Before the run has a session, `setup` does the waiting.
  const complete: DeployedSystem['complete'] = async (nodes, signal) => {
    const session = sessions.at(nodes);
    await session?.guarded(() => session.ready(signal));
  };
  const removes = Object.values(file.workloads).every((functions) => 'remove' in functions);
  const afterward = removes ? 'removes them afterward' : `leaves them, because ${file.path} exports no remove(db, key)`;
  const names = Object.values(file.workloads).flatMap((functions) => Object.keys(functions));
  return {
    workloads: Object.keys(file.workloads),
    promise: (workload) => (file.promise(workload) === LINEARIZABLE ? undefined : file.promise(workload)),
    ...(file.primary === undefined ? {} : { primaries }),
    ...(typeof file.primary === 'string' ? { failover: false } : {}),
    ...(file.ready === undefined ? {} : { complete }),
    ...(file.traits.survivesOneLoss && { settled: (run, signal) => complete(run.cluster.nodes, signal) }),
    ...file.traits,
    footprint: (runId: string) => `keys that start with ${runId}-, and ${afterward}`,
    probe: (run, signal) => sessions.in(run, (session) => probe(session, signal)),
    client: {
      ...sessions.client,
      operations: [...new Set(names)],
      ...defined({ preferredWorkload: preferredWorkloadOf(file), valueBytes: file.valueBytes }),
      untestedIn: (workload) => untestedIn(file, workload),
      withholds: (f, { workload }) => file.workloads[workload]?.[f] === undefined,
      isUntried: ({ workload }) => !file.isTrusted && !workloads[workload]?.trial?.length,
      pauses: ({ operations }) => file.pauses && Object.keys(operations ?? {}).some(isTransaction),
    },
  };
}

/** Finds out in a session of its own whether the nodes with clients answer the file. */
export async function tryFile(file: ClientFile, run: Run, copyId: string, signal: AbortSignal): Promise<void> {
  const session = new ClientFileSession(file, run, keepSetups(copyId));
  await session.guarded(() => tryOut(session, signal)).finally(() => session.end());
}
