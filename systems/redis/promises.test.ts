import { expect, it } from 'vitest';
import { redisSystem } from './index.js';
import { knownRedis } from './known/index.js';

function known(changes: object) {
  const settings = { ports: { n1: 6379 }, sentinels: [], failover: false, appendOnly: true, ...changes };
  return knownRedis.system({ summary: '', settings }, () => true);
}

it.each([
  [{}, 3, expect.stringContaining('No setting prevents this')],
  [{ wait: 1 }, 3, expect.stringContaining('With -o minReplicas=1, the loss')],
  [{ wait: 1, minReplicas: 1 }, 3, expect.not.stringContaining('-o')],
  [{}, 1, expect.stringContaining('use -o fsync=always')],
  [{ fsync: 'always' }, 1, undefined],
])('names the cure for a lost record with %j on %i nodes', (options, nodes, advice) => {
  expect(redisSystem.advice?.(options, 'log', nodes)?.['lost-acknowledged']).toEqual(advice);
});

it.each([
  [{ failover: true }, expect.stringContaining('No setting prevents this')],
  [{ survivesPower: 'set appendfsync always' }, 'If the run cut the power: set appendfsync always.'],
  [{ survivesPower: 'set aof-load-truncated yes', syncsWrites: true }, undefined],
  [{ survivesPower: true }, undefined],
])('names the cure for a repeated identifier at servers with %j', (settings, advice) => {
  expect(known(settings).advice?.('unique-ids', {})?.['duplicate-id']).toEqual(advice);
});

it.each([
  [{}, 'eventual', true],
  [{ n1: 6379 }, 'eventual', true],
  [{ n1: 6379, n2: 6379 }, 'eventual', false],
  [{ n1: 6379 }, 'exactly-once', false],
])('with the servers %j and the promise %s, warns that no replica is read: %s', (ports, promise, warns) => {
  const line = known({ ports }).conditions?.({ workload: 'set', systemOptions: {}, nemeses: [], promise }, 'at');
  expect(line?.includes('no replica') ?? false).toBe(warns);
});
