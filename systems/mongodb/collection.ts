import { BANK, changesData, labelOf, messageOf, type Call, type Node, type Run } from '../../src/internal.js';
import { namespaceOf, withClients } from '../deployed.js';
import { TRANSACTION_WORKLOADS } from '../shared/databases.js';
import { concernsOf, type Concerns } from './concerns.js';
import type { Connections, Position, Send } from './connections.js';
import { ACCOUNTS, Documents, OPERATIONS, readByWriting, transaction } from './operations.js';
import { Roles } from './roles.js';
import type { Settings } from './settings.js';
import { ShardedCluster } from './sharded/cluster.js';

export const SETUP_MS = 60_000;
/** How much longer than the client the server may work on a command. */
const GRACE_MS = 5000;

/** The collection of one run, and the connections that its clients share. */
export class Collection {
  readonly roles: Roles;
  readonly sharded: ShardedCluster | undefined;
  /** The position of each thread. It outlives a client, because a session goes on over a new connection. */
  readonly positions: Position[] = [];
  readonly #concerns: Concerns;

  constructor(
    readonly connections: Connections,
    private readonly settings: Settings,
    private readonly run: Run,
  ) {
    this.roles = new Roles(withClients(run.cluster.nodes), connections, run.clock);
    this.sharded = settings.sharding && new ShardedCluster(connections, settings.database, settings.sharding, run);
    this.#concerns = concernsOf(settings, run.workload, run.systemOptions, run.promise);
  }

  async create(signal: AbortSignal): Promise<void> {
    await this.sharded?.create(signal);
    const keys = this.run.workload === 'bank' ? ACCOUNTS : ['setup'];
    const documents = this.#documents(this.#atMajority(signal));
    for (const key of keys) await documents.update(key, '$set', BANK.balance);
    for (const node of this.#independentNodes()) await this.#requireVisible(keys, node, signal);
  }

  /**
   * The nodes that are not known to see the same data. Those of another product may be separate databases, which would
   * seem to lose writes. A router takes its snapshots at the latest time that it has heard of.
   */
  #independentNodes(): readonly Node[] {
    if (this.settings.compatible !== undefined) return withClients(this.run.cluster.nodes);
    return this.sharded?.routers ?? [];
  }

  async #requireVisible(keys: readonly string[], node: Node, signal: AbortSignal): Promise<void> {
    const documents = this.#documents(this.connections.at(node, signal));
    for (const key of keys) {
      const value = await documents.read(key);
      if (value === undefined)
        throw new Error(`the collection ${namespaceOf(this.run)} did not reach ${labelOf(node)}`);
    }
  }

  async drop(home: Node, signal: AbortSignal): Promise<void> {
    await this.#atMajority(
      signal,
      home,
    )({ drop: namespaceOf(this.run) }).catch((error: unknown) => {
      if (!messageOf(error).includes('ns not found')) throw error;
    });
  }

  nodeFor(call: Call, home: Node): Node {
    if (this.sharded !== undefined) return this.sharded.routerFor(home);
    return this.roles.select(changesData(call, this.run.operations) ? 'primary' : this.#concerns.readPreference, home);
  }

  perform(call: Call, node: Node, position: Position, signal: AbortSignal): Promise<unknown> {
    const { workload, clock, callTimeoutMs = SETUP_MS } = this.run;
    const { write: writeConcern, readConcern: level, readPreference: mode, isCausal } = this.#concerns;
    const writesToRead = call.f === 'read' && level === 'linearizable' && !this.settings.isReplicaSet;
    const operation = writesToRead ? readByWriting : OPERATIONS[call.f];
    const noteWrite = (key: string): void => this.sharded?.noteWrite(key);
    const work = async (send: Send): Promise<unknown> =>
      operation?.(this.#documents(send, noteWrite), { ...call, key: String(call.key) }, workload);
    if (TRANSACTION_WORKLOADS.includes(workload))
      return this.connections.inSession(node, (session) =>
        transaction(session, { signal, clock, pauseMs: call.pauseMs }, this.#concerns, work),
      );
    const { operationTime } = position;
    const readConcern = { level, ...(isCausal && operationTime && { afterClusterTime: operationTime }) };
    const maxTimeMS = Math.ceil(callTimeoutMs) + GRACE_MS;
    const reading = { readConcern, ...(this.sharded !== undefined && { $readPreference: { mode } }) };
    const send = this.connections.at(node, signal, isCausal ? position : {});
    return work((command) => send({ ...command, maxTimeMS, ...('find' in command ? reading : { writeConcern }) }));
  }

  #documents(send: Send, onWritten?: (key: string) => void): Documents {
    return new Documents(namespaceOf(this.run), send, (key) => this.sharded?.chunks.use(key) ?? key, onWritten);
  }

  /** `home` is the router to prefer. */
  #atMajority(signal: AbortSignal, home?: Node): Send {
    const send = this.connections.at(this.sharded?.routerFor(home) ?? this.roles.select('primary'), signal);
    return (command) => send({ ...command, writeConcern: { w: 'majority' } });
  }
}
