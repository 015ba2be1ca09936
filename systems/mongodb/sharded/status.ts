import { NS_PER_MS, type Clock, type NodeStatus } from '../../../src/index.js';
import type { Hello } from '../connections.js';
import type { Shard } from '../settings.js';

const FRESH_NS = 1000 * NS_PER_MS;
const COUNT_MS = 5000;
/** An election ID has four fixed bytes, followed by the term. */
const ELECTION_ID = /^7fffffff([\da-f]{16})$/;

/** A member reports the group of its replica set, and a router nothing. Only a primary shows its term. */
export function statusFrom(node: string, hello: Hello, keys: number | undefined): NodeStatus {
  if (hello.setName === undefined) return {};
  const term = hello.ismaster ? ELECTION_ID.exec(hello.electionId)?.[1] : undefined;
  const view = {
    role: roleOf(hello),
    ...(hello.ismaster && { leader: node }),
    ...(term !== undefined && { term: BigInt(`0x${term}`).toString() }),
    ...(keys !== undefined && { gauges: { keys } }),
  };
  return { groups: { [hello.setName]: view } };
}

function roleOf({ ismaster, secondary, arbiterOnly }: Hello): string {
  if (ismaster) return 'primary';
  if (secondary) return 'secondary';
  return arbiterOnly ? 'arbiter' : 'recovering';
}

/**
 * The number of keys on each shard, as a router last reported it. A shard's own members may know no account. Every use
 * renews the numbers in the background, so that a status never waits for another node.
 */
export class KeyCounts {
  #counts: ReadonlyMap<string, number> = new Map();
  #dueNs = 0;

  constructor(
    private readonly shards: readonly Shard[],
    private readonly count: (signal: AbortSignal) => Promise<ReadonlyMap<string, number>>,
    private readonly clock: Clock,
  ) {}

  inSet(name: string | undefined): number | undefined {
    if (this.#dueNs <= this.clock.now()) void this.#renew();
    const shard = this.shards.find(({ set }) => set === name);
    return shard && this.#counts.get(shard.name);
  }

  async #renew(): Promise<void> {
    this.#dueNs = Infinity;
    this.#counts = await this.count(this.clock.within(COUNT_MS)).catch(() => this.#counts);
    this.#dueNs = this.clock.now() + FRESH_NS;
  }
}
