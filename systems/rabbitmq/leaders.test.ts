// @module-tag own-process
import { expect, it, vi } from 'vitest';
import { BORROWED_NODES, OWN_NODES } from '../../src/control/ownership.js';
import type { ClientAdapter } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { hasSlowManagement, leaderParts, leaderRanking } from './leaders.js';
import { Listeners } from './listeners.js';

vi.mock('./management.js', () => ({ describeQueue: async () => ({ leader: 'rabbit@n1' }) }));

it.each([
  ['n1', 'n2'],
  ['n2', 'n1'],
])('if two nodes disagree after %s has led, %s comes first', (old, next) => {
  const rank = leaderRanking();
  expect(rank([old, old])).toEqual([old]);
  expect(rank([undefined, next])).toEqual([next]);
  expect(rank(['n1', 'n2'])).toEqual([next, old]);
  expect(rank([next, old, old])).toEqual([old, next]);
});

it.each([
  ['4.2.5', 'compose', true, 'n2'],
  ['3.13.7', 'compose', true, 'n2'],
  ['4.2.5', 'compose', false, 'n1'],
  ['4.2.5', 'attach', true, 'n1'],
  ['3.10.8', 'compose', true, 'n1'],
])('RabbitMQ %s with --%s (rabbitmqctl works: %s) has the leader %s', async (version, provider, works, leader) => {
  // Only the listeners name n2.
  vi.spyOn(Listeners.prototype, 'status').mockResolvedValue({ leader: 'n2' });
  vi.spyOn(Listeners.prototype, 'open').mockImplementation(async () => {
    if (!works) throw new Error('no rabbitmqctl');
  });
  const nodes = ['n1', 'n2'].map((name) => ({ name, instance: { hosts: () => [name] } }));
  const run = testRun({
    cluster: { ownership: provider === 'attach' ? BORROWED_NODES : OWN_NODES, nodes },
    nemeses: ['kill'],
  });
  const isSlow = hasSlowManagement(version);
  const parts = leaderParts({} as ClientAdapter, { isSteered: false, hasManagement: true, isSlow });
  const { signal } = new AbortController();
  await parts.client.setup?.(run, signal);
  expect(await parts.primaries?.(run, signal)).toEqual([leader]);
});
