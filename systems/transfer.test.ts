import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Run } from '../src/internal.js';
import { testRun } from '../src/plugin/testing/run.js';
import { etcdCommands } from './etcd/controls.js';
import { transferLeadership as paxos } from './paxos/members.js';

const seatOf = ({ name }: { readonly name: string }) => ({ name, peerURLs: [`http://${name}:2380`] });
const etcd = etcdCommands(seatOf).transfer as typeof paxos;

/** A run whose nodes answer a transfer with this status and an empty object. n2 has been removed. */
async function runWith(status: number): Promise<Run> {
  const members = JSON.stringify({
    header: {},
    members: ['n1', 'n3'].map((name) => ({ ID: name, ...seatOf({ name }) })),
  });
  const server = createServer(({ url = '' }, response) =>
    url.includes('transfer') ? response.writeHead(status).end('{}') : response.end(members),
  ).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const endpoint = () => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  const nodes = ['n1', 'n2', 'n3'].map((name, index) => ({ name, index, endpoint }));
  return testRun({ cluster: { nodes } });
}

it.each([
  ['etcd', etcd, 'status 503'],
  ['paxos', paxos, 'n1 answered {}'],
])('a transfer of %s succeeds only if the leader confirms it', async (_name, transfer, refusal) => {
  const { signal } = new AbortController();
  await expect(transfer('n1', undefined, await runWith(200), signal)).resolves.toContain('n1');
  await expect(transfer('n1', undefined, await runWith(503), signal)).rejects.toThrow(refusal);
});

it('lets etcd hand over to the next node that is a member', async () => {
  const { signal } = new AbortController();
  const run = await runWith(200);
  await expect(etcd('n1', undefined, run, signal)).resolves.toBe('n1 handed over to n3');
  await expect(etcd('n1', run.cluster.nodes[1], run, signal)).rejects.toThrow('n2 is no member');
});
