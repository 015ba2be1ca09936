import { expect, it } from 'vitest';
import type { Node } from '../../src/internal.js';
import { powerRisk } from './power.js';

it.each([
  ['[{ra, [{wal_sync_method, sync}]}].', {}, undefined],
  ['[\n% {ra, [{wal_sync_method, none}]}\n].', {}, undefined],
  ['[{ra, [{wal_sync_method, none}]}].', {}, 'with wal_sync_method none, n1 confirms'],
  ['', { RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '-ra wal_write_strategy sync_after_notify' }, 'sync_after_notify, n1'],
])('finds what a power failure may cost with the file %j and the variables %j', async (config, env, risk) => {
  const node = { name: 'n1', instance: { env, readFile: async () => config } } as unknown as Node;
  expect(await powerRisk(node)).toEqual(risk && expect.stringContaining(risk));
});
