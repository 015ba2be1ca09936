// Where shards and keys are. Keys are hashed into ranges, which start out evenly divided among the shards.
const REPLICAS = 3;
const RANGES_PER_SHARD = 3;

/** The leader of this shard also issues the timestamps. */
export const ORACLE = 's1';

export const shardNames = (count) => Array.from({ length: count }, (_, i) => `s${i + 1}`);

export class Layout {
  /** `nodes` are the names of the nodes that keep data. */
  constructor(nodes, shardCount) {
    if (nodes.length < REPLICAS) throw new Error(`at least ${REPLICAS} nodes must keep data`);
    this.nodes = nodes;
    this.shards = shardNames(shardCount);
  }

  membersOf(shard) {
    const { nodes, shards } = this;
    const first = Math.floor((shards.indexOf(shard) * nodes.length) / shards.length);
    return Array.from({ length: REPLICAS }, (_, i) => nodes[(first + i) % nodes.length]);
  }

  shardPairs() {
    const { shards } = this;
    return shards.flatMap((from) => shards.filter((to) => to !== from).map((to) => [from, to]));
  }

  /** Returns the shard that has each range before any move. */
  firstOwners() {
    return Array.from({ length: RANGES_PER_SHARD }, () => this.shards).flat();
  }

  rangeOf(key) {
    const hash = [...key].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) >>> 0, 0);
    return hash % (RANGES_PER_SHARD * this.shards.length);
  }
}
