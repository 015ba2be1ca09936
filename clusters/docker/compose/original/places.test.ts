import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import type { Engine } from '../../engine/connect.js';
import { projectOf } from '../../testing/compose-project.js';
import { OriginalPlaces } from './places.js';

const LOOPBACK = '127.0.0.1';
const MAIL = 'your own service mail';
const PROJECT = projectOf(`mail: { ports: [{ target: 25, published: 7000-7002 }] }`);

function container(port: number, labels: Record<string, string> = { 'com.docker.compose.project': 'shop' }) {
  return {
    Names: ['/other'],
    Labels: { 'com.docker.compose.service': 'mail', ...labels },
    Ports: [{ IP: '0.0.0.0', PublicPort: port, Type: 'tcp' }],
    NetworkSettings: { Networks: {} },
  };
}

/** An engine that lists these containers. Nothing here opens a connection. */
function engineWith(containers: readonly object[], host?: string): Engine {
  return { host, isHere: host === undefined, docker: { listContainers: async () => containers } } as unknown as Engine;
}

it('knows every address of this machine, for a service that is no node too', async () => {
  const places = await OriginalPlaces.find(engineWith([container(7001)]), PROJECT, []);
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  const hosts = [
    '127.0.0.9',
    '::1',
    '0.0.0.0',
    '::',
    ...own.flatMap((one) => (one.family === 'IPv4' ? one.address : [])),
  ];
  for (const host of hosts) expect(await places.ownerOf({ host, port: 7001 }), host).toBe(MAIL);
});

it('leaves a port open until the original takes it', async () => {
  const containers: object[] = [];
  const places = await OriginalPlaces.find(engineWith(containers), PROJECT, []);
  const peer = { host: LOOPBACK, port: 7002 };
  expect(await places.ownerOf(peer)).toBeUndefined();
  containers.push(container(7002));
  expect(places.mayInclude(peer)).toBe(true);
  expect(await places.ownerOf(peer)).toBe(MAIL);
});

it("closes the ports of a remote engine on that engine's host only", async () => {
  const places = await OriginalPlaces.find(engineWith([container(7000)], '127.0.0.77'), PROJECT, []);
  expect(await places.ownerOf({ host: '127.0.0.77', port: 7000 })).toBe(MAIL);
  expect(await places.ownerOf({ host: LOOPBACK, port: 7000 })).toBeUndefined();
});

it("takes another project's container for the original only at the port of a node", async () => {
  const engine = engineWith([container(7000, {})]);
  const ownerWith = async (nodes: readonly string[]) =>
    (await OriginalPlaces.find(engine, PROJECT, nodes)).ownerOf({ host: LOOPBACK, port: 7000 });
  expect(await ownerWith(['mail'])).toBe('your own container other');
  expect(await ownerWith([])).toBeUndefined();
});

it('takes a server without a container for the original of a node', async () => {
  const server = createServer().listen(0, LOOPBACK);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const project = projectOf(`db: { ports: [{ target: 5432, published: '${port}' }] }`);
  const places = await OriginalPlaces.find(engineWith([]), project, ['db']);
  expect(await places.ownerOf({ host: LOOPBACK, port })).toBe('a server of yours at the port of db');
});
