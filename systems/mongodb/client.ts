import {
  changesData,
  defineClient,
  labelOf,
  messageOf,
  type Call,
  type Client,
  type ClientAdapter,
  type Node,
  type Run,
} from '../../src/index.js';
import { BANK, retry } from '../../src/internal.js';
import { namespaceOf, refusal, removeData, withClients } from '../deployed.js';
import { TRANSACTION_WORKLOADS } from '../shared/databases.js';
import { concernsOf, type Concerns } from './concerns.js';
import { accountsOf, Connections, type Position, type Send } from './connections.js';
import { isDenied, LOGIN, type Settings } from './inspect.js';
import { ACCOUNTS, Documents, OPERATIONS, readByWriting, transaction } from './operations.js';
import { Roles } from './roles.js';

const SETUP_MS = 60_000;
/** How much longer than the client the server may work on a command. */
const GRACE_MS = 5000;

/** The collection of one run, and the connections that its clients share. */
class Collection {
  readonly roles: Roles;
  /** The position of each thread. It outlives a client, because a session goes on over a new connection. */
  readonly positions: Position[] = [];
  readonly #concerns: Concerns;

  constructor(
    readonly connections: Connections,
    private readonly settings: Settings,
    private readonly run: Run,
  ) {
    this.roles = new Roles(withClients(run.cluster.nodes), connections, run.clock);
    this.#concerns = concernsOf(settings, run.workload, run.systemOptions, run.promise);
  }

  async create(signal: AbortSignal): Promise<void> {
    const documents = new Documents(namespaceOf(this.run), this.#atMajority(signal));
    for (const id of this.run.workload === 'bank' ? ACCOUNTS : ['setup'])
      await documents.update(id, '$set', BANK.balance);
    if (this.settings.compatible !== undefined) await this.#requireShared(signal);
  }

  /** Nothing else shows that the nodes of another product are one database. Separate ones would seem to lose writes. */
  async #requireShared(signal: AbortSignal): Promise<void> {
    const collection = namespaceOf(this.run);
    for (const node of withClients(this.run.cluster.nodes)) {
      const value = await new Documents(collection, this.connections.at(node, signal)).read('setup');
      if (value === undefined) throw new Error(`the collection ${collection} did not reach ${labelOf(node)}`);
    }
  }

  async drop(signal: AbortSignal): Promise<void> {
    await this.#atMajority(signal)({ drop: namespaceOf(this.run) }).catch((error: unknown) => {
      if (!messageOf(error).includes('ns not found')) throw error;
    });
  }

  nodeFor(call: Call, home: Node): Node {
    return this.roles.select(changesData(call, this.run.readOnly) ? 'primary' : this.#concerns.readPreference, home);
  }

  perform(call: Call, node: Node, position: Position, signal: AbortSignal): Promise<unknown> {
    const { workload, clock, callTimeoutMs = SETUP_MS } = this.run;
    const { write: writeConcern, readConcern: level, isCausal } = this.#concerns;
    const writesToRead = call.f === 'read' && level === 'linearizable' && !this.settings.isReplicaSet;
    const operation = writesToRead ? readByWriting : OPERATIONS[call.f];
    const work = async (send: Send): Promise<unknown> =>
      operation?.(new Documents(namespaceOf(this.run), send), { ...call, key: String(call.key) }, workload);
    if (TRANSACTION_WORKLOADS.includes(workload))
      return this.connections.inSession(node, (session) =>
        transaction(session, { signal, clock }, this.#concerns, work),
      );
    const { operationTime } = position;
    const readConcern = { level, ...(isCausal && operationTime && { afterClusterTime: operationTime }) };
    const maxTimeMS = Math.ceil(callTimeoutMs) + GRACE_MS;
    const send = this.connections.at(node, signal, isCausal ? position : {});
    return work((command) =>
      send({ ...command, maxTimeMS, ...('find' in command ? { readConcern } : { writeConcern }) }),
    );
  }

  #atMajority(signal: AbortSignal): Send {
    const send = this.connections.at(this.roles.select('primary'), signal);
    return (command) => send({ ...command, writeConcern: { w: 'majority' } });
  }
}

export function clientsOf(settings: Settings) {
  const collections = new Map<string, Collection>();
  const client: ClientAdapter = {
    operations: Object.keys(OPERATIONS),
    setup: async (run, outer) => {
      const account = (await accountsOf(withClients(run.cluster.nodes)))[settings.account];
      if (account === undefined) throw refusal('the variables for the login have changed', `Set ${LOGIN} as before.`);
      const collection = new Collection(new Connections(account), settings, run);
      collections.set(run.id, collection);
      const signal = run.clock.within(SETUP_MS, outer);
      const onError = async (error: unknown): Promise<void> => {
        if (!isDenied(error)) return;
        await using _connections = collection.connections;
        collections.delete(run.id);
        const hint = `Set ${LOGIN} for an account with the role readWrite.`;
        throw refusal(`the account may not write to the database ${account.database}`, hint);
      };
      await retry(() => collection.create(signal), { clock: run.clock, signal, pauseMs: 200, onError });
    },
    open: async (context, run, opening): Promise<Client> => {
      const collection = collections.get(run.id);
      if (collection === undefined) throw new Error('the collection is not set up');
      let asked = context.node;
      const perform = (position: Position, call: Call, signal: AbortSignal): Promise<unknown> => {
        asked = collection.nodeFor(call, context.node);
        return collection.perform(call, asked, position, signal);
      };
      const opened = await defineClient({
        routes: false,
        connect: () => (collection.positions[context.thread] ??= {}),
        operations: Object.fromEntries(Object.keys(OPERATIONS).map((name) => [name, perform])),
      }).open(context, run, opening);
      return {
        invoke: async (call, signal) => {
          asked = context.node;
          return { ...(await opened.invoke(call, signal)), node: asked.name };
        },
        [Symbol.asyncDispose]: () => opened[Symbol.asyncDispose](),
      };
    },
    teardown: async (run) => {
      const collection = collections.get(run.id);
      if (collection === undefined) return;
      await using _connections = collection.connections;
      collections.delete(run.id);
      await removeData(run, (_, signal) => collection.drop(signal), `${settings.database}.${namespaceOf(run)}`);
    },
  };
  const primaries = async ({ id }: Run) =>
    collections
      .get(id)
      ?.roles.claiming()
      .map(({ name }) => name) ?? [];
  return { client, primaries };
}
