import { expect, it } from 'vitest';
import { groupsOf } from './groups.js';
import { MAX_GROUPS } from './statuses.js';
import type { NodeStatus } from './system.js';
import { testRun } from './testing/run.js';

function groupsWith(status?: (node: { readonly name: string }) => Promise<NodeStatus | undefined>) {
  const nodes = ['n1', 'n2', 'n3'].map((name) => ({ name }));
  const run = testRun({ cluster: { nodes }, system: { status } });
  return groupsOf(run, new AbortController().signal);
}

it('lists the groups by name, with the nodes that report them', async () => {
  const statuses: Record<string, NodeStatus> = { n1: { groups: { s10: {} } }, n3: { groups: { s10: {}, s2: {} } } };
  expect(await groupsWith(async ({ name }) => statuses[name])).toEqual([
    { sort: 'group', name: 's2', nodes: ['n3'] },
    { sort: 'group', name: 's10', nodes: ['n1', 'n3'] },
  ]);
});

it('finds none without a status, without groups in it, or if it fails', async () => {
  expect(await groupsWith()).toEqual([]);
  expect(await groupsWith(async () => ({ role: 'leader' }))).toEqual([]);
  expect(await groupsWith(() => Promise.reject(new Error('no route')))).toEqual([]);
});

it('returns only the first of many groups', async () => {
  const names = Array.from({ length: 1000 }, (_, i) => `r${i}`);
  const groups = Object.fromEntries(names.toReversed().map((name) => [name, {}]));
  const found = await groupsWith(async () => ({ groups }));
  expect(found.map(({ name }) => name)).toEqual(names.slice(0, MAX_GROUPS));
});
