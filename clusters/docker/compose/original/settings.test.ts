import { expect, it } from 'vitest';
import { projectOf } from '../../testing/compose-project.js';
import { addressesIn, settingsNaming, settingsOf } from './settings.js';

const settings = settingsOf(
  projectOf(`
    kafka:
      environment:
        LISTENERS: OUT://0.0.0.0:9092
        ADVERTISED_LISTENERS: IN://kafka:29092,OUT://localhost:9092
    redis:
      command: [redis-server, --cluster-announce-ip, 127.0.0.1, --cluster-announce-port, '7000']
    web:
      environment: { PUBLIC_PORT: '3000' }
  `),
  ['kafka', 'redis', 'web'],
);

it.each([
  ['localhost', 9092, 'ADVERTISED_LISTENERS of the service kafka'],
  ['::1', 9092, 'ADVERTISED_LISTENERS of the service kafka'],
  ['127.0.0.1', 7000, 'the command of the service redis'],
  ['laptop', 3000, 'PUBLIC_PORT of the service web'],
])('finds the setting behind %s and the port %i', (host, port, name) => {
  expect(settingsNaming(settings, host, port).map((setting) => setting.name)).toEqual([name]);
});

it('takes neither a wildcard nor a number for a host', () => {
  expect(settings.flatMap(addressesIn).map(({ host }) => host)).toEqual(['kafka', 'localhost', '127.0.0.1']);
});
