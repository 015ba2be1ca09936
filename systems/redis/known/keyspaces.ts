import {
  ADMIN,
  BATCH,
  hasDisposableData,
  messageOf,
  retry,
  type BatchStep,
  type Call,
  type Client,
  type ClientAdapter,
  type ClientContext,
  type Node,
  type Run,
} from '../../../src/internal.js';
import { namespaceOf, removeData } from '../../deployed.js';
import { operationOf, OPERATIONS } from '../operations.js';
import { RedisClient } from '../redis-client.js';
import { redisOptions } from '../redis-options.js';
import { EvictionWatch } from './eviction.js';
import { Placement, type Surroundings } from './placement.js';
import { Resharder } from './reshard.js';
import { ask, serverOf } from './servers.js';
import type { Settings } from './settings.js';
import { Shards } from './shards.js';
import { occupiedSlots } from './slot-keys.js';
import { slotOf, SLOTS } from './slots.js';
import { Topology } from './topology.js';

const LOOKUP_MS = 1000;
const PAUSE_MS = 200;
/** One DEL has at most this many keys, because the server answers no other client while it runs. */
const KEYS_PER_REMOVAL = 10_000;
/** The time limits for closing a slot. After a fault, the members take two node timeouts to trust a primary again. */
const CLOSING_MS = { usual: 4000, afterFaults: 45_000 };
const MOVING_BACK_MS = 15_000;
/** Enough for all steps of the teardown in a cluster. */
const TEARDOWN_MS = 180_000;

/** What a run knows about a Redis Cluster. */
interface ClusterState {
  readonly shards: Shards;
  readonly placement: Placement;
  readonly resharder: Resharder;
}

/** The keys of each run on a deployed Redis, and the clients that use them. */
export class Keyspaces {
  readonly client: ClientAdapter;
  readonly #spaces = new Map<string, Keyspace>();

  constructor(private readonly settings: Settings) {
    this.client = {
      operations: OPERATIONS,
      // No node of a cluster has every key, and shaped keys would draw the moves of slots away from the busy ones.
      // Another product need not apply a script atomically.
      withholds: (f) => settings.cluster !== undefined || (f === BATCH && settings.compatible !== undefined),
      takesLongKeys: () => true,
      routes: () => settings.cluster !== undefined,
      ...(settings.cluster !== undefined && { setupMs: TEARDOWN_MS }),
      setup: (run, signal) => this.#spaceOf(run).setUp(signal),
      open: async (context, run) => this.#spaceOf(run).open(context, run),
      teardown: async (run) => {
        const space = this.#spaceOf(run);
        this.#spaces.delete(run.id);
        await space.remove();
      },
    };
  }

  /** The servers that act as primary outside a cluster. */
  async primaries(run: Run, signal: AbortSignal): Promise<readonly string[]> {
    const nodes = await this.#spaceOf(run).topology.primaries(signal);
    return nodes.map(({ name }) => name);
  }

  /** The cluster of the run that has this node. Undefined before its clients are set up, and after their teardown. */
  clusterAt(node: Node | undefined): ClusterState | undefined {
    const clusters = [...this.#spaces.values()].flatMap(({ cluster }) => cluster ?? []);
    return clusters.find(({ shards }) => node !== undefined && shards.nodes.includes(node));
  }

  #spaceOf(run: Run): Keyspace {
    const space = this.#spaces.get(run.id) ?? new Keyspace(run, this.settings);
    this.#spaces.set(run.id, space);
    return space;
  }
}

/** The keys of one run. */
class Keyspace {
  readonly topology: Topology;
  cluster: ClusterState | undefined;
  readonly #run: Run;
  readonly #settings: Settings;
  readonly #watch: EvictionWatch;
  /** Finding the keys with SCAN would walk through all of the user's keys. */
  readonly #written = new Set<string>();

  constructor(run: Run, settings: Settings) {
    this.#run = run;
    this.#settings = settings;
    this.topology = new Topology(run.cluster.nodes, settings);
    this.#watch = new EvictionWatch(run);
  }

  async setUp(signal: AbortSignal): Promise<void> {
    const { servers } = this.topology;
    if (this.#settings.cluster !== undefined) this.cluster ??= await this.#readCluster(signal);
    // A replica ignores maxmemory until a failover promotes it.
    const mayLead = this.#settings.failover && servers.length > 0;
    await this.#watch.start(mayLead ? servers : await this.topology.primaries(signal), signal);
  }

  open({ node, thread }: ClientContext, run: Run): Client {
    let server = node;
    const clients = new ShardClients(() => this.#connect({ node, thread }, run, (target) => (server = target)));
    return {
      invoke: async (call, signal) => {
        // The workload counts `subscribe` as a read, but it creates the stream.
        const isWrite = !operationOf(run.workload, call).readOnly;
        const name = String(call.key ?? '');
        const { key, shard } = this.#locate(name);
        if (isWrite) this.cluster?.placement.noteWrite(name);
        const outcome = await clients.for(shard).invoke({ ...call, key, value: this.#placedValue(call) }, signal);
        if (isWrite && outcome.type !== 'fail') for (const each of namesIn(call)) this.#written.add(each);
        if (isWrite && outcome.type === 'ok') this.cluster?.shards.written.note(name, shard);
        if (outcome.type === 'ok' || outcome.error.code === 'cas-mismatch') await this.#watch.check(server, signal);
        return call.f === BATCH && outcome.type === 'ok' ? { ...outcome, value: call.value } : outcome;
      },
      [Symbol.asyncDispose]: () => clients[Symbol.asyncDispose](),
    };
  }

  async remove(): Promise<void> {
    if (this.cluster === undefined) return this.#removeKeys();
    const { resharder } = this.cluster;
    const limitMs = this.#hasFaultsOnUsersNodes ? CLOSING_MS.afterFaults : CLOSING_MS.usual;
    await this.#tryFor(limitMs, (signal) => resharder.finish(signal));
    if (resharder.openSlot !== undefined) await this.#closeSlot(resharder);
    await this.#removeKeys();
    if (!hasDisposableData(this.#run.cluster)) await this.#moveBack(resharder);
  }

  get #hasFaultsOnUsersNodes(): boolean {
    return !hasDisposableData(this.#run.cluster) && this.#run.needs.length > 0;
  }

  /** Repeats an attempt, and only logs a failure, because the caller checks what is left to do. */
  async #tryFor(limitMs: number, attempt: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { clock } = this.#run;
    const signal = clock.within(limitMs);
    await retry(() => attempt(signal), { clock, signal, pauseMs: PAUSE_MS }).catch((error: unknown) =>
      this.#run.log(messageOf(error)),
    );
  }

  /** The run's own keys may be what blocks the move. A key that both primaries have needs another removal afterward. */
  async #closeSlot(resharder: Resharder): Promise<void> {
    const problems: string[] = [];
    await this.#removeKeys().catch((error: unknown) => problems.push(messageOf(error)));
    await this.#tryFor(CLOSING_MS.usual, (signal) => resharder.finish(signal));
    await this.#tryFor(CLOSING_MS.usual, (signal) => resharder.cancel(signal));
    const slot = resharder.openSlot;
    if (slot === undefined) return;
    problems.push(`slot ${slot} is still open, and may hold keys of the run. Close it with redis-cli --cluster fix`);
    throw new Error(problems.join('; '));
  }

  async #moveBack(resharder: Resharder): Promise<void> {
    await this.#tryFor(MOVING_BACK_MS, (signal) => resharder.moveBack(signal));
    if (resharder.openSlot !== undefined) await this.#closeSlot(resharder);
    const slots = resharder.movedSlots;
    if (slots.length > 0) this.#run.log(`these slots stay on their new shards: ${slots.join(', ')}`);
  }

  async #removeKeys(): Promise<void> {
    if (this.#written.size === 0) return;
    const left = new Set(this.#written);
    await removeData(this.#run, async (node, signal) => {
      if (this.cluster !== undefined) return this.#removeFromCluster(left, node, signal);
      const primaries = await this.topology.primaries(this.#run.clock.within(LOOKUP_MS));
      if (primaries.length === 0) throw new Error('there is no primary');
      const keys = [...left].map((name) => this.#locate(name).key);
      for (let i = 0; i < keys.length; i += KEYS_PER_REMOVAL) {
        const command = ['DEL', ...keys.slice(i, i + KEYS_PER_REMOVAL)];
        await Promise.all(primaries.map((primary) => ask(primary, command, signal)));
      }
    });
  }

  /** The keys are in different slots, so each needs a command of its own. `left` keeps track for a retry. */
  async #removeFromCluster(left: Set<string>, node: Node, signal: AbortSignal): Promise<void> {
    await using clients = new ShardClients(() => this.#connect({ node, thread: 0 }, this.#run));
    for (const name of left) {
      const { key, shard } = this.#locate(name);
      await clients.for(shard).remove(key, signal);
      left.delete(name);
    }
  }

  async #readCluster(signal: AbortSignal): Promise<ClusterState> {
    const shards = await Shards.read(this.topology.servers, signal);
    const movesSlots = this.#run.nemeses.includes(ADMIN);
    const placement = new Placement(shards, movesSlots ? await this.#surroundings(signal) : undefined);
    const ownership = { prefix: `${namespaceOf(this.#run)}/`, movesOnlyOwn: this.#hasFaultsOnUsersNodes };
    return { shards, placement, resharder: new Resharder(shards, placement, this.#run.clock, ownership) };
  }

  async #surroundings(signal: AbortSignal): Promise<Surroundings> {
    // The account may not count keys. Each move looks into its slot anyway.
    const occupied = await occupiedSlots(this.topology.servers, signal).catch(() => new Set<number>());
    return { occupied, firstTag: SLOTS * slotOf(this.#run.id) };
  }

  /** Returns the name under which a key of the workload is stored, and in a cluster also its shard. */
  #locate(name: string): { readonly key: string; readonly shard?: string | undefined } {
    const namespace = namespaceOf(this.#run);
    if (this.cluster === undefined) return { key: `${namespace}/${name}` };
    const { tag, slot } = this.cluster.placement.placeOf(name);
    return { key: `${namespace}/{${tag}}/${name}`, shard: this.cluster.shards.ownerOf(slot) };
  }

  /** The steps of a batch name keys of their own. */
  #placedValue({ f, value }: Call): unknown {
    if (f !== BATCH) return value;
    return (value as readonly BatchStep[]).map(([step, name, ...rest]) => [step, this.#locate(name).key, ...rest]);
  }

  #connect({ node, thread }: Omit<ClientContext, 'process'>, run: Run, onReach?: (target: Node) => void): RedisClient {
    const { topology } = this;
    const shards = this.cluster?.shards;
    const { sentinels } = topology;
    return new RedisClient(node, run, redisOptions.parse({}), {
      advisers: sentinels.map((_, i) => sentinels[(thread + i) % sentinels.length] ?? node),
      askMaster: topology.askMaster,
      isAtSentinel: sentinels.some(({ name }) => name === node.name),
      beliefIn: (reply, adviser) => topology.beliefIn(reply, adviser),
      // After an error, a cluster's client starts at its own node again, so both sides of a cut have clients.
      claimant: async (signal) => (shards === undefined ? topology.claimant(signal) : node),
      redirected: shards?.redirected.bind(shards),
      reach: (target, _, signal) => (onReach?.(target), serverOf(target, signal)),
    });
  }
}

/** The workload's keys that a call touches. */
function namesIn({ f, key, value }: Call): readonly string[] {
  return f === BATCH ? (value as readonly BatchStep[]).map(([, name]) => name) : [String(key ?? '')];
}

/** One client for each shard, so that each remembers its own primary. Outside a cluster, there is only one. */
class ShardClients implements AsyncDisposable {
  readonly #clients = new Map<string | undefined, RedisClient>();

  constructor(private readonly connect: () => RedisClient) {}

  for(shard: string | undefined): RedisClient {
    const client = this.#clients.get(shard) ?? this.connect();
    this.#clients.set(shard, client);
    return client;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients.values()) await client[Symbol.asyncDispose]();
  }
}
