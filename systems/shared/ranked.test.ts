import { expect, it } from 'vitest';
import { testRun } from '../../src/plugin/testing/run.js';
import { rankedNodes } from './ranked.js';

it('lists the nodes that have a rank, highest first, and keeps the order of ties', async () => {
  const ranks: Record<string, number | undefined> = { n1: 0, n2: undefined, n3: 2, n4: 2.5, n5: 2 };
  const run = testRun({ cluster: { nodes: Object.keys(ranks).map((name) => ({ name })) } });
  expect(await rankedNodes(run, async ({ name }) => ranks[name])).toEqual(['n4', 'n3', 'n5', 'n1']);
});
