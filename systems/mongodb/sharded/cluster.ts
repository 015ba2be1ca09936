import type { Node, NodeStatus, Random, Run } from '../../../src/internal.js';
import { namespaceOf } from '../../deployed.js';
import { WrittenKeys } from '../../shared/written-keys.js';
import type { Connections, Send } from '../connections.js';
import type { Shard, Sharding } from '../settings.js';
import { Chunks } from './chunks.js';
import { statusFrom } from './status.js';

/** A sharded cluster during one run. */
export class ShardedCluster {
  readonly routers: readonly Node[];
  readonly chunks: Chunks;
  readonly #shards: readonly Shard[];
  readonly #written = new WrittenKeys();
  #turn = 0;

  constructor(
    private readonly connections: Connections,
    database: string,
    { routers, shards }: Sharding,
    private readonly run: Run,
  ) {
    this.routers = run.cluster.nodes.filter(({ name }) => routers.includes(name));
    this.chunks = new Chunks(
      database,
      namespaceOf(run),
      shards.map(({ name }) => name),
    );
    this.#shards = shards;
  }

  create(signal: AbortSignal): Promise<void> {
    return this.chunks.create(this.#atNextRouter(signal));
  }

  /** A client stays with its own router. One that was given another node, as `--at` allows, gets a router instead. */
  routerFor(home?: Node): Node {
    const position = this.run.cluster.nodes.findIndex(({ name }) => name === home?.name);
    return this.routers.find(({ name }) => name === home?.name) ?? this.#router(Math.max(position, 0));
  }

  async status(node: Node, signal: AbortSignal): Promise<NodeStatus> {
    const hello = await this.connections.hello(node, signal);
    const shard = this.#shards.find(({ set }) => set === hello.setName);
    return statusFrom(node.name, hello, shard && this.#written.countIn(shard.name));
  }

  noteWrite(key: string): void {
    this.#written.note(key, this.chunks.shardOf(key));
  }

  moveChunk(random: Random, signal: AbortSignal): Promise<string> {
    return this.chunks.moveOne(this.connections.at(random.pick(this.routers), signal), random);
  }

  /** The routers take turns, because one may be down. */
  #atNextRouter(signal: AbortSignal): Send {
    return this.connections.at(this.#router(this.#turn++), signal);
  }

  #router(position: number): Node {
    return this.routers[position % this.routers.length] as Node;
  }
}
