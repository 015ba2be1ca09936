import type { Node, NodeStatus } from '../../../src/internal.js';
import { WrittenKeys } from '../../shared/written-keys.js';
import { firstSlot, hasSlots, ownerIn, owns, viewAt, viewsAt, type Member, type View } from './slots.js';

/**
 * The shards of a Redis Cluster. They are numbered in the order of their slots at the start of a run, and keep their
 * names through failovers and resharding. Members are recognized by their IDs, because the addresses that they announce
 * often mean nothing outside their network.
 */
export class Shards {
  readonly names: readonly string[];
  readonly nodes: readonly Node[];
  readonly written = new WrittenKeys();
  /** The primary of each shard at the start. */
  readonly #founders: ReadonlyMap<string, Member>;
  readonly #nodeById: ReadonlyMap<string | undefined, Node>;
  readonly #shardById = new Map<string | undefined, string>();
  readonly #termById = new Map<string, string>();
  /** The slots that this run has moved, each with its new shard. */
  readonly #moved = new Map<number, string>();

  private constructor(views: readonly View[]) {
    const primaries = views.map(({ self }) => self).filter(hasSlots);
    if (primaries.length === 0) throw new Error('no primary has a slot');
    primaries.sort((a, b) => firstSlot(a) - firstSlot(b));
    this.#founders = new Map(primaries.map((primary, i) => [`shard${i + 1}`, primary]));
    this.names = [...this.#founders.keys()];
    this.nodes = views.map(({ node }) => node);
    this.#nodeById = new Map(views.map(({ self, node }) => [self.id, node]));
    for (const [name, { id }] of this.#founders) this.#shardById.set(id, name);
    for (const { self } of views) this.#locate(self);
  }

  static async read(nodes: readonly Node[], signal: AbortSignal): Promise<Shards> {
    return new Shards(await viewsAt(nodes, signal));
  }

  /** The shard that has a slot, unless someone else has moved it. */
  ownerOf(slot: number): string | undefined {
    return this.#moved.get(slot) ?? [...this.#founders].find(([, founder]) => owns(founder, slot))?.[0];
  }

  /** The shard of the member with this ID. */
  shardOf(id: string | undefined): string | undefined {
    return this.#shardById.get(id);
  }

  noteMove(slot: number, to: string): void {
    this.#moved.set(slot, to);
  }

  /** A node's view of its own shard. A node outside all shards reports no group. */
  async status(node: Node, signal: AbortSignal): Promise<NodeStatus> {
    const { self } = await viewAt(node, signal);
    const shard = this.#locate(self);
    if (shard === undefined) return {};
    if (self.follows !== undefined) {
      const leader = this.#nodeById.get(self.follows)?.name;
      return { groups: { [shard]: { role: 'replica', ...(leader !== undefined && { leader }) } } };
    }
    const term = this.#termOf(self);
    const gauges = { keys: this.written.countIn(shard) };
    return { groups: { [shard]: { role: 'primary', leader: node.name, term, gauges } } };
  }

  /** Returns the view of a shard's primary. If two claim that role, it is the one that was elected last. */
  primaryIn(views: readonly View[], shard: string): View | undefined {
    const claims = views.filter(({ self }) => this.#locate(self) === shard && self.follows === undefined);
    return claims.sort((a, b) => b.self.epoch - a.self.epoch)[0];
  }

  /** Asks a node that has redirected a command where its slot belongs. */
  async redirected(from: Node, how: 'moved' | 'ask', slot: number, signal: AbortSignal): Promise<Node | undefined> {
    const view = await viewAt(from, signal).catch(() => undefined);
    if (view === undefined) return undefined;
    const recipient = how === 'ask' ? view.self.migrating.get(slot) : undefined;
    return this.#nodeById.get(recipient ?? ownerIn(view, slot));
  }

  /** Returns the shard of a member, from its own line. A replica may have moved to a shard that had lost its own. */
  #locate({ id, follows }: Member): string | undefined {
    const followed = this.#shardById.get(follows);
    if (followed !== undefined) this.#shardById.set(id, followed);
    if (follows !== undefined) this.#termById.delete(id);
    return this.#shardById.get(id);
  }

  /** The config epoch with which a primary began to lead. Importing a slot raises the epoch too, but is no election. */
  #termOf({ id, epoch }: Member): string {
    const term = this.#termById.get(id) ?? String(epoch);
    this.#termById.set(id, term);
    return term;
  }
}
