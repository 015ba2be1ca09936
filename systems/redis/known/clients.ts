import type { Client, ClientContext, DeployedSystem, Node, Run } from '../../../src/index.js';
import { namespaceOf, removeData } from '../../deployed.js';
import { operationOf, OPERATIONS } from '../operations.js';
import { RedisClient } from '../redis-client.js';
import { redisOptions } from '../redis-options.js';
import { EvictionWatch } from './eviction.js';
import { ask, serverOf } from './servers.js';
import type { Settings } from './settings.js';
import { Shard } from './shard.js';
import { Topology } from './topology.js';

const LOOKUP_MS = 1000;

/** The clients of a deployed Redis, and the primaries that hold a run's keys. */
export function clientsOf(settings: Settings): Required<Pick<DeployedSystem, 'client' | 'primaries'>> {
  const spaces = new Map<string, Keyspace>();
  const spaceOf = (run: Run): Keyspace => {
    const space = spaces.get(run.id) ?? new Keyspace(run, settings);
    spaces.set(run.id, space);
    return space;
  };
  return {
    primaries: async (run, signal) => (await spaceOf(run).primaries(signal)).map(({ name }) => name),
    client: {
      operations: OPERATIONS,
      routes: () => settings.cluster !== undefined,
      setup: (run, signal) => spaceOf(run).setUp(signal),
      open: async (context, run) => spaceOf(run).open(context, run),
      teardown: async (run) => {
        const space = spaceOf(run);
        spaces.delete(run.id);
        await space.remove();
      },
    },
  };
}

/** The keys of one run. */
class Keyspace {
  readonly #run: Run;
  readonly #settings: Settings;
  readonly #topology: Topology;
  readonly #watch: EvictionWatch;
  /** Finding the keys with SCAN would walk through all of the user's keys. */
  readonly #written = new Set<string>();
  #shard: Shard | undefined;

  constructor(run: Run, settings: Settings) {
    this.#run = run;
    this.#settings = settings;
    this.#topology = new Topology(run.cluster.nodes, settings);
    this.#watch = new EvictionWatch(run);
  }

  async setUp(signal: AbortSignal): Promise<void> {
    const { servers } = this.#topology;
    if (this.#settings.cluster !== undefined) this.#shard ??= await Shard.choose(servers, this.#run.seed, signal);
    // A replica ignores maxmemory until a failover promotes it.
    const mayLead = this.#settings.failover && servers.length > 0;
    await this.#watch.start(mayLead ? servers : await this.#topology.primaries(signal), signal);
  }

  async primaries(signal: AbortSignal): Promise<readonly Node[]> {
    return (this.#settings.cluster === undefined ? this.#topology : this.#shard)?.primaries(signal) ?? [];
  }

  open({ node, thread }: ClientContext, run: Run): Client {
    let server = node;
    const client = this.#connect({ node, thread }, run, (target) => (server = target));
    const prefix = `${namespaceOf(run)}/${this.#shard === undefined ? '' : `{${this.#shard.tag}}/`}`;
    return {
      invoke: async (call, signal) => {
        const key = `${prefix}${call.key ?? ''}`;
        const outcome = await client.invoke({ ...call, key }, signal);
        // The workload counts `subscribe` as a read, but it creates the stream.
        if (!operationOf(run.workload, call).readOnly && outcome.type !== 'fail') this.#written.add(key);
        if (outcome.type === 'ok' || outcome.error.code === 'cas-mismatch') await this.#watch.check(server, signal);
        return outcome;
      },
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    };
  }

  async remove(): Promise<void> {
    if (this.#written.size === 0) return;
    await removeData(this.#run, async (node, signal) => {
      if (this.#shard !== undefined) return this.#removeFromCluster(node, signal);
      const primaries = await this.primaries(this.#run.clock.within(LOOKUP_MS));
      if (primaries.length === 0) throw new Error('there is no primary');
      await Promise.all(primaries.map((primary) => ask(primary, ['DEL', ...this.#written], signal)));
    });
  }

  async #removeFromCluster(node: Node, signal: AbortSignal): Promise<void> {
    await using client = this.#connect({ node, thread: 0 }, this.#run);
    await client.remove([...this.#written], signal);
  }

  #connect({ node, thread }: Omit<ClientContext, 'process'>, run: Run, onReach?: (target: Node) => void): RedisClient {
    const topology = this.#topology;
    const shard = this.#shard;
    const { sentinels } = topology;
    return new RedisClient(node, run, redisOptions.parse({}), {
      advisers: sentinels.map((_, i) => sentinels[(thread + i) % sentinels.length] ?? node),
      askMaster: topology.askMaster,
      isAtSentinel: sentinels.some(({ name }) => name === node.name),
      beliefIn: (reply, adviser) => topology.beliefIn(reply, adviser),
      // After an error, a cluster's client starts at its own node again, so both sides of a cut have clients.
      claimant: async (signal) => (shard === undefined ? topology.claimant(signal) : node),
      redirected: shard?.redirected.bind(shard),
      reach: (target, _, signal) => (onReach?.(target), serverOf(target, signal)),
    });
  }
}
