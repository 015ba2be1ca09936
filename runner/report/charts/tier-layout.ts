/** Arranges tiers in one column, so that their picture fits a phone, and routes the links between them. */
import type { PairReach } from '../../../src/history/reach.js';
import type { Tier } from '../../store/tiers.js';

/** A link between two rows of the column. */
export interface Route {
  readonly pair: PairReach;
  readonly upper: number;
  readonly lower: number;
  /** The lane to the right of the column, counted from 0. A link between neighbors runs straight down and has none. */
  readonly lane: number | undefined;
}

/** The tiers with clients come first. After each tier comes one that it talks to, as far as that is possible. */
export function orderOf(tiers: readonly Tier[], pairs: readonly PairReach[]): readonly Tier[] {
  const talks = (a: Tier, b: Tier): boolean =>
    pairs.some(({ tiers: two }) => two.includes(a.name) && two.includes(b.name));
  const order = tiers.filter(({ hasClients }) => hasClients);
  // Stateless tiers tend to stand in front of those that keep the data.
  let left = tiers.filter(({ hasClients }) => !hasClients).sort((a, b) => Number(a.keepsData) - Number(b.keepsData));
  while (left[0] !== undefined) {
    const partners = order.toReversed().flatMap((placed) => left.filter((tier) => talks(placed, tier)));
    const next = partners[0] ?? left[0];
    order.push(next);
    left = left.filter((tier) => tier !== next);
  }
  return order;
}

/** Gives each link the innermost lane that is free. Short links choose first, so that few lines cross. */
export function routesOf(order: readonly Tier[], pairs: readonly PairReach[]): readonly Route[] {
  const rowOf = (name: string): number => order.findIndex((tier) => tier.name === name);
  const links = pairs
    .map((pair) => ({ pair, upper: Math.min(...pair.tiers.map(rowOf)), lower: Math.max(...pair.tiers.map(rowOf)) }))
    .filter(({ upper }) => upper >= 0)
    .sort((a, b) => a.lower - a.upper - (b.lower - b.upper) || a.upper - b.upper);
  const routes: Route[] = [];
  for (const link of links) {
    const taken = routes.filter(({ upper, lower }) => upper < link.lower && link.upper < lower).map(({ lane }) => lane);
    let lane = 0;
    while (taken.includes(lane)) lane++;
    routes.push({ ...link, lane: link.lower - link.upper === 1 ? undefined : lane });
  }
  return routes;
}

/** Where a lane meets the side of a box, as a fraction of its height. Inner lanes take the places near the corners. */
export function portOf(route: Route, row: number, routes: readonly Route[]): number {
  const inLanes = routes.filter(({ lane }) => lane !== undefined).sort((a, b) => (a.lane ?? 0) - (b.lane ?? 0));
  const ports = [
    ...inLanes.filter(({ lower }) => lower === row),
    ...inLanes.filter(({ upper }) => upper === row).reverse(),
  ];
  return (ports.indexOf(route) + 1) / (ports.length + 1);
}
