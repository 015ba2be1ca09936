import { expect, it } from 'vitest';
import type { PairReach } from '../../../src/history/reach.js';
import type { Tier } from '../../store/tiers.js';
import { orderOf, portOf, routesOf } from './tier-layout.js';

const tier = (name: string, more: Partial<Tier> = {}): Tier => ({
  name,
  nodes: [],
  hasClients: false,
  keepsData: true,
  ...more,
});
const pair = (a: string, b: string): PairReach => ({ tiers: [a, b], faults: {}, cuts: 0 });

it('draws a chain of tiers from its clients down, without lanes', () => {
  const tiers = [tier('disk'), tier('lonely'), tier('store'), tier('web', { hasClients: true })];
  const pairs = [pair('disk', 'store'), pair('store', 'web')];
  const order = orderOf(tiers, pairs);
  expect(order.map(({ name }) => name)).toEqual(['web', 'store', 'disk', 'lonely']);
  expect(routesOf(order, pairs).map(({ lane }) => lane)).toEqual([undefined, undefined]);
});

it('lets no two links share a stretch of a lane or a port, even if eight tiers all talk', () => {
  const tiers = [...'abcdefgh'].map((name) => tier(name));
  const pairs = tiers.flatMap((a, i) => tiers.slice(0, i).map((b) => pair(a.name, b.name)));
  const routes = routesOf(tiers, pairs);
  const inLanes = routes.filter(({ lane }) => lane !== undefined);
  const places = inLanes.flatMap((route) => [
    ...Array.from({ length: route.lower - route.upper }, (_, i) => `lane ${route.lane} below ${route.upper + i}`),
    ...[route.upper, route.lower].map((row) => `port ${portOf(route, row, routes)} of ${row}`),
  ]);
  expect(inLanes).toHaveLength(28 - 7);
  expect(new Set(places).size).toBe(places.length);
});
