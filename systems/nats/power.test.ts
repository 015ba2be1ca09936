import { expect, it } from 'vitest';
import type { Node } from '../../src/internal.js';
import { natsSystem } from './index.js';
import { powerRisk } from './power.js';

it.each([
  ['2.10.23', 'jetstream { sync_interval: always }', undefined],
  ['2.12.1', 'jetstream {\n  sync = "Always"\n}', undefined],
  ['2.11.0', '{"jetstream": {"sync_interval": $SYNC}}', undefined],
  ['2.10.9', 'jetstream { sync_interval: always }', /does not sync all its files.*; use NATS 2.10.23 or newer$/],
  ['2.11.0', 'jetstream { sync_interval: "10s" }', /only every 10s; set sync_interval: always/],
  ['2.11.0', 'jetstream {} # sync_interval: always', /every two minutes; set sync_interval: always/],
  ['2.11.0', 'jetstream {\n  // sync_interval: always\n}', /every two minutes/],
  ['2.9.10', '', /every two minutes; use NATS 2.10.23 or newer, and set sync_interval: always/],
])('finds what a power failure may cost NATS %s with %j', async (version, config, risk) => {
  const instance = { argv: ['nats-server', '-c', '/a.conf'], env: { SYNC: 'always' }, readFile: async () => config };
  expect(await powerRisk({ instance } as unknown as Node, version)).toEqual(risk && expect.stringMatching(risk));
});

it.each([
  [{}, 'use -o sync=always'],
  [{ sync: 'always', storage: 'memory' }, 'only in memory'],
])('does not promise to survive a power failure with the options %j', (options, reason) => {
  expect(natsSystem.survivesPower?.(options, 1)).toContain(reason);
});

it('names the cure for a log or a queue, and no setting that is already in use', () => {
  expect(natsSystem.advice?.({}, 'log')?.['lost-acknowledged']).toContain('use -o sync=always');
  expect(natsSystem.advice?.({ sync: 'always' }, 'log')).toEqual({});
  expect(natsSystem.advice?.({}, 'queue')?.['duplicate']).toContain('--promise at-least-once');
});

it('blames neither the disk nor the version for a repeated record, nor replicas that do not exist', () => {
  expect(Object.keys(natsSystem.advice?.({}, 'log', 3) ?? {})).not.toContain('duplicate');
  expect(natsSystem.advice?.({}, 'log', 3)?.['inconsistent-offsets']).toContain('NATS 2.9');
  expect(natsSystem.advice?.({}, 'log', 1)?.['lost-acknowledged']).not.toContain('NATS 2.9');
});
