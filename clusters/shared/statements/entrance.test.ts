import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Entrance } from './entrance.js';

const host = '127.0.0.1';
const KEEPALIVE_TIMER = '02';

/** The kind of timer that the kernel runs for a connection. */
function timerOf({ localPort = 0, remotePort = 0 }: Socket): string | undefined {
  const hex = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0');
  const row = new RegExp(`:${hex(localPort)} \\w+:${hex(remotePort)} \\w+ \\S+ (\\d+):`);
  return row.exec(readFileSync('/proc/net/tcp', 'utf8'))?.[1];
}

it.runIf(process.platform === 'linux')('probes its clients in place of the database (needs Linux)', async () => {
  await using database = createServer().listen(0, host);
  await once(database, 'listening');
  const target = { host, port: (database.address() as AddressInfo).port };
  const joined = Promise.withResolvers<Socket>();
  using entrance = new Entrance({ listen: { host, port: 0 }, target }, (client, server) => {
    server.destroy();
    joined.resolve(client);
  });
  const client = connect(await entrance.open());
  const accepted = await joined.promise;
  onTestFinished(() => [client, accepted].forEach((socket) => socket.destroy()));
  expect(timerOf(accepted)).toBe(KEEPALIVE_TIMER);
});
