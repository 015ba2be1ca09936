import type { Node } from '../../src/control/cluster.js';
import { clientCode } from '../../src/control/native-clients.js';
import { isTransaction } from '../../src/history/changes.js';
import type { DeployedSystem } from '../../src/plugin/known-database.js';
import type { Run } from '../../src/plugin/system.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { LINEARIZABLE } from '../../runner/registry/promises.js';
import { defined } from '../../runner/shared/defined.js';
import { plural } from '../../runner/shared/text.js';
import { stuckClient } from '../second-opinion/stuck-client.js';
import { FileClient } from './client.js';
import { preferredWorkloadOf, untestedIn } from './coverage.js';
import type { ClientFile } from './exports.js';
import { ClientFileSession, type Connection } from './session.js';
import { keepSetups, takeSetups } from './setups.js';
import { suspectOf } from './suspect.js';
import { examine, prepare, probe, tryOut } from './trial.js';

const REMOVE_MS = 2000;

/** Makes a system of a client file. Its `setup` includes the trial, and its `teardown` removes the run's keys. */
export function systemOf(file: ClientFile): DeployedSystem {
  const sessions = new WeakMap<Node, ClientFileSession>();
  const sessionOf = (nodes: readonly Node[]): ClientFileSession | undefined => sessions.get(nodes[0] as Node);
  const inSession = <T>(run: Run, work: (session: ClientFileSession) => Promise<T>): Promise<T> => {
    const session = sessionOf(run.cluster.nodes) ?? new ClientFileSession(file, run, takeSetups(run.id));
    sessions.set(run.cluster.nodes[0] as Node, session);
    return session.guarded(() => work(session));
  };
  const primaries: DeployedSystem['primaries'] = (run, signal) =>
    inSession(run, async (session) => [(await session.primary(signal)).name]);
  // Before the run has a session, `setup` does the waiting.
  const complete: DeployedSystem['complete'] = async (nodes, signal) => {
    const session = sessionOf(nodes);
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
    probe: (run, signal) => inSession(run, (session) => probe(session, signal)),
    client: {
      operations: [...new Set(names)],
      ...defined({ preferredWorkload: preferredWorkloadOf(file) }),
      untestedIn: (workload) => untestedIn(file, workload),
      withholds: (f, { workload }) => file.workloads[workload]?.[f] === undefined,
      setup: (run, signal) => inSession(run, (session) => prepare(session, signal)),
      // Every call into the file has its own limit.
      setupMs: Infinity,
      examine: (run, signal) => inSession(run, (session) => examine(session, signal)),
      isOpaque: () => file.program !== undefined || clientCode.hasNativeModule,
      uncheckedOperations: (run) => (file.isTrusted ? [] : (sessionOf(run.cluster.nodes)?.loadTrial.unchecked ?? [])),
      isUntried: ({ workload }) => !file.isTrusted && !workloads[workload]?.trial?.length,
      wrongAnswerInTrial: (run) => sessionOf(run.cluster.nodes)?.wrongAnswer,
      stuckClient: (run, callMs) => inSession(run, (session) => stuckClient(suspectOf(session), callMs)),
      routes: (run) => sessionOf(run.cluster.nodes)?.routes ?? false,
      pauses: ({ operations }) => file.pauses && Object.keys(operations ?? {}).some(isTransaction),
      open: ({ node }, run, signal) =>
        inSession(run, async (session) => {
          const client = await session.unserved.track(node, () => FileClient.opened(session, node, signal));
          return {
            invoke: (call, deadline) => session.guarded(() => client.invoke(call, deadline)),
            [Symbol.asyncDispose]: () => session.guarded(async () => client[Symbol.asyncDispose]()),
          };
        }),
      teardown: (run) =>
        inSession(run, (session) => {
          sessions.delete(run.cluster.nodes[0] as Node);
          return removeKeys(session).finally(() => session.end());
        }),
    },
  };
}

/** Finds out in a session of its own whether the nodes with clients answer the file. */
export async function tryFile(file: ClientFile, run: Run, copyId: string, signal: AbortSignal): Promise<void> {
  const session = new ClientFileSession(file, run, keepSetups(copyId));
  await session.guarded(() => tryOut(session, signal)).finally(() => session.end());
}

/** Has its own time limits, because it also runs after an interrupt. Moves on to the next node after an error. */
async function removeKeys(session: ClientFileSession): Promise<void> {
  const { keys, nodes, run, functions } = session;
  if (functions['remove'] === undefined) return;
  let firstError: unknown;
  for (const home of [...nodes, nodes[0] as Node]) {
    if (keys.size === 0) return;
    let connection: Connection | undefined;
    try {
      const signal = run.clock.within(REMOVE_MS);
      connection = await session.connect(await session.writerFor(home, signal), signal);
      for (const key of keys) {
        await session.callHook('remove', connection, [key], run.clock.within(REMOVE_MS));
        keys.delete(key);
      }
      return;
    } catch (error) {
      firstError ??= error;
    } finally {
      await connection?.[Symbol.asyncDispose]();
    }
  }
  throw new Error(
    `remove left ${plural(keys.size, 'key')} with the prefix ${run.id}-: ${session.describe(firstError)}`,
  );
}
