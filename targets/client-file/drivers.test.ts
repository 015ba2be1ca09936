import { EventEmitter } from 'node:events';
import { expect, it, vi } from 'vitest';
import { closerOf, isEmitter, preventResending } from './drivers.js';

const redis = () => ({ options: { autoResendUnfulfilledCommands: true } });

/** Like ioredis, it has the methods of EventEmitter without being one. */
function cluster(nodes: readonly unknown[]) {
  const events = new EventEmitter();
  const [on, emit] = [events.on.bind(events), events.emit.bind(events)];
  return { on, emit, setMaxListeners: () => events, options: { retryDelayOnFailover: 100 }, nodes: () => nodes };
}

it('can listen to the errors of ioredis', () => {
  expect([cluster([]), new EventEmitter(), { on: 1 }, 'db'].map(isEmitter)).toEqual([true, true, false, false]);
});

it('keeps an ioredis Cluster from resending, also at nodes that it finds later', () => {
  const [known, later] = [redis(), redis()];
  const db = cluster([known]);
  preventResending(db);
  db.emit('+node', later);
  expect(db.options.retryDelayOnFailover).toBe(0);
  expect([known, later].map(({ options }) => options.autoResendUnfulfilledCommands)).toEqual([false, false]);
});

it('closes a MongoDB collection through its client, but no other client that an object holds', () => {
  const client = { close: vi.fn() };
  expect(closerOf({ client })).toBeUndefined();
  closerOf({ namespace: 'test.kv', client })?.();
  expect(client.close).toHaveBeenCalledOnce();
});
