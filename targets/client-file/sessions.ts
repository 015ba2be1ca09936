import type { Node } from '../../src/control/cluster.js';
import { clientCode } from '../../src/control/native-clients.js';
import type { ClientAdapter, Run } from '../../src/plugin/system.js';
import { plural } from '../../runner/shared/text.js';
import { stuckClient } from '../second-opinion/stuck-client.js';
import type { UserClient } from './calling.js';
import { FileClient } from './client.js';
import { describeError } from './error-text.js';
import { examine, prepare } from './prepare.js';
import { ClientFileSession, type Connection } from './session.js';
import { takeSetups } from './setups.js';
import { suspectOf } from './suspect.js';

const REMOVE_MS = 2000;

/** The sessions of a user's client, one for each run. */
export class Sessions {
  /** By the first node, because a fault may get a copy of the run. */
  readonly #all = new WeakMap<Node, ClientFileSession>();

  constructor(private readonly file: UserClient) {}

  at(nodes: readonly Node[]): ClientFileSession | undefined {
    return this.#all.get(nodes[0] as Node);
  }

  /** Does the work in the run's session, which begins with the first call. */
  in<T>(run: Run, work: (session: ClientFileSession) => Promise<T>): Promise<T> {
    const session = this.at(run.cluster.nodes) ?? new ClientFileSession(this.file, run, takeSetups(run.id));
    this.#all.set(run.cluster.nodes[0] as Node, session);
    return session.guarded(() => work(session));
  }

  /** The client for the runner. Its `setup` includes the trial, and its `teardown` removes the run's keys. */
  get client() {
    const { file } = this;
    return {
      setup: (run, signal) => this.in(run, (session) => prepare(session, signal)),
      // Every call into the user's code has its own limit.
      setupMs: Infinity,
      examine: (run, signal) => this.in(run, (session) => examine(session, signal)),
      isOpaque: () => file.program !== undefined || clientCode.hasNativeModule,
      uncheckedOperations: (run) => (file.isTrusted ? [] : (this.at(run.cluster.nodes)?.loadTrial.unchecked ?? [])),
      wrongAnswerInTrial: (run) => this.at(run.cluster.nodes)?.wrongAnswer,
      stuckClient: (run, callMs) => this.in(run, (session) => stuckClient(suspectOf(session), callMs)),
      takesLongKeys: (run) => this.at(run.cluster.nodes)?.takesLongKeys === true,
      routes: (run) => this.at(run.cluster.nodes)?.routes ?? file.adapter?.routes ?? false,
      open: ({ node, ...identity }, run, signal) =>
        this.in(run, async (session) => {
          const client = await session.unserved.track(node, () => FileClient.opened(session, node, signal, identity));
          return {
            invoke: (call, deadline) => session.guarded(() => client.invoke(call, deadline)),
            [Symbol.asyncDispose]: () => session.guarded(async () => client[Symbol.asyncDispose]()),
          };
        }),
      teardown: (run) =>
        this.in(run, (session) => {
          this.#all.delete(run.cluster.nodes[0] as Node);
          return removeKeys(session).finally(() => session.end());
        }),
    } satisfies ClientAdapter;
  }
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
  throw new Error(`remove left ${plural(keys.size, 'key')} with the prefix ${run.id}-: ${describeError(firstError)}`);
}
