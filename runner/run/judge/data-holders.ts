import { storingTiers } from '../../../src/control/tiers.js';
import { groupBy } from '../../../src/history/group-by.js';
import { groupsNote } from '../../../src/history/notes.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { countBegun, lastBegun } from '../../analysis/in-order.js';
import type { LeaderSpan } from '../../analysis/spans.js';
import type { Plan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';

type Nodes = readonly string[];

/** The nodes that may have saved a write: all but the stateless ones. */
export function nodesWithData(plan: Plan): Nodes {
  const ofTiers = (tiersOf(plan) ?? []).filter(({ keepsData }) => keepsData).flatMap(({ nodes }) => nodes);
  return ofTiers.length > 0 ? ofTiers : Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`);
}

/** Knows which nodes were responsible for a write. A history does not say which tier or group got it. */
export class DataHolders {
  /** The nodes of each tier that stores the clients' data. Without tiers, all nodes form one. */
  readonly #stores: readonly Nodes[];
  readonly #groups: readonly Nodes[];
  /** The leaders of the whole system, and those of each group. */
  readonly #successions: readonly (readonly LeaderSpan[])[];
  /** The same by node. */
  readonly #offices: readonly ReadonlyMap<string, readonly LeaderSpan[]>[];

  constructor(plan: Plan, { notes, spans }: AnalyzedHistory) {
    const stores = storingTiers(tiersOf(plan) ?? []).map(({ nodes }) => nodes);
    this.#stores = stores.length > 0 ? stores : [nodesWithData(plan)];
    this.#groups = Object.values(notes.map(groupsNote).findLast((note) => note !== undefined) ?? {});
    this.#successions = [spans.leaders, ...spans.groups.map(({ leaders }) => leaders)];
    this.#offices = this.#successions.map((leaders) => groupBy(leaders, ({ node }) => node));
  }

  leadersAt(time: number): Nodes {
    return this.#successions.flatMap((leaders) => lastBegun(leaders, time)?.node ?? []);
  }

  /** The nodes that took over from another leader between two times. */
  successorsBetween(start: number, end: number): Nodes {
    return this.#successions.flatMap((leaders, i) => {
      const before = lastBegun(leaders, start)?.node;
      const tookOffice = (own: readonly LeaderSpan[]): boolean => (own[countBegun(own, start)]?.from ?? end) < end;
      return [...(this.#offices[i] ?? [])].flatMap(([node, own]) => (node !== before && tookOffice(own) ? node : []));
    });
  }

  /** The leaders at that time, or else the node that acknowledged the write. In a tier without either, any node. */
  holdersAt(time: number, acknowledgedBy: string | undefined): Nodes {
    const leaders = this.leadersAt(time);
    const isResponsible = (node: string): boolean =>
      leaders.length > 0 ? leaders.includes(node) : node === acknowledgedBy;
    return this.#stores.flatMap((nodes) => (nodes.some(isResponsible) ? nodes.filter(isResponsible) : nodes));
  }

  /** Whether these nodes include a majority of some group, or of some tier that stores data. */
  includeMajority(hit: Nodes): boolean {
    const hasLostMajority = (nodes: Nodes): boolean =>
      2 * nodes.filter((node) => hit.includes(node)).length > nodes.length;
    return [...this.#stores, ...this.#groups].some(hasLostMajority);
  }
}
