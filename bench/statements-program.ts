/** The process between the client and the database of `statements.ts`. It sends its port, and then its CPU time. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { StatementProxy } from '../clusters/shared/statements/proxy.js';
import type { Endpoint, Protocol } from '../src/internal.js';

const HOST = '127.0.0.1';

async function relay(target: Endpoint): Promise<number> {
  const server = createServer({ noDelay: true }, (client) => {
    client.pipe(connect({ ...target, noDelay: true })).pipe(client);
  });
  await once(server.listen(0, HOST), 'listening');
  return (server.address() as AddressInfo).port;
}

async function proxy(target: Endpoint, protocol: Protocol, isWatched: boolean): Promise<number> {
  const tap = new StatementProxy();
  if (isWatched) await tap.watch({ sent: async () => {}, answered: async () => 'pass' });
  const { port } = await tap.open({
    database: 'db',
    protocol,
    listen: { host: HOST, port: 0 },
    target,
    endsTls: false,
  });
  return port;
}

const [, , way, protocol, port] = process.argv;
const target = { host: HOST, port: Number(port) };
process.on('disconnect', () => process.exit());
process.on('message', () => {
  const { user, system } = process.cpuUsage();
  process.send?.(user + system);
});
process.send?.(await (way === 'relay' ? relay(target) : proxy(target, protocol as Protocol, way === 'gate')));
