import { expect, it } from 'vitest';
import type { Op } from '../../../src/history/op.js';
import { Restarts } from './restarts.js';

const KILL = { process: 'nemesis/kill', index: 0, time: 0 };
const RESTART = [
  { ...KILL, type: 'info', f: 'start', value: { kind: 'minority', killed: ['n1', 'n2'] } },
  { ...KILL, type: 'invoke', f: 'stop', value: null, time: 5e9 },
];

function startingAfter(events: readonly object[], nowNs = 6e9): string[] {
  const restarts = new Restarts();
  for (const event of events) restarts.observe(event as Op);
  return ['n1', 'n2', 'n3'].filter((node) => restarts.isStarting(node, nowNs));
}

it('counts the nodes of a fault as starting once it is being healed', () => {
  expect(startingAfter(RESTART.slice(0, 1))).toEqual([]);
  expect(startingAfter(RESTART)).toEqual(['n1', 'n2']);
});

it('ends a start at the first answer, or after a while', () => {
  const answer = { process: 0, f: 'read', node: 'n1', time: 5.5e9 };
  expect(startingAfter([...RESTART, { ...answer, type: 'fail' }])).toEqual(['n1', 'n2']);
  expect(startingAfter([...RESTART, { ...answer, type: 'ok' }])).toEqual(['n2']);
  expect(startingAfter(RESTART, 60e9)).toEqual([]);
});
