import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { within, type Node } from '../../src/internal.js';
import { canBePolled } from './monitoring.js';
import { monitoringAt, streamStatus } from './status.js';

const RAFTZ = '/raftz?acc=%24G&group=S-R3F-a';
const gauges = { messages: 2, lastSequence: 7, leadsMeta: 0 };

/** Starts a stand-in for a monitoring port. A null page breaks the connection. */
async function serve(pages: Readonly<Record<string, object | null>>) {
  const server = createServer(({ url = '' }, response) => {
    const page = pages[url.startsWith('/jsz') ? '/jsz' : url];
    if (page === null) response.destroy();
    else response.writeHead(page ? 200 : 404).end(page ? JSON.stringify(page) : '404 page not found');
  }).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

/** The status of the server a, at which /jsz names a as the leader. */
async function statusWith(pages: Readonly<Record<string, object | null>>) {
  const stream = { name: 's', state: { messages: 2, last_seq: 7 }, cluster: { leader: 'a' } };
  const jsz = { account_details: [{ id: '$G', stream_detail: [{ ...stream, stream_raft_group: 'S-R3F-a' }] }] };
  return streamStatus(monitoringAt(await serve({ '/jsz': jsz, ...pages }), {}, within(20_000)), 'a', 's', false);
}

it.each([
  ['LEADER', 'id-a', { role: 'leader', leader: 'a' }],
  ['FOLLOWER', 'id-b', { role: 'follower', leader: 'b' }],
  ['CANDIDATE', undefined, { role: 'candidate' }],
])('takes the state %s, the term and the commit index from /raftz', async (state, leader, expected) => {
  const group = { state, leader, term: 3, committed: 9, peers: { 'id-b': { name: 'b' } } };
  expect(await statusWith({ [RAFTZ]: { $G: { 'S-R3F-a': group } } })).toEqual({
    ...expected,
    term: '3',
    gauges: { ...gauges, commit: 9 },
  });
});

it('has no term if the server has no /raftz', async () => {
  expect(await statusWith({})).toEqual({ role: 'leader', leader: 'a', gauges: { ...gauges, commit: 7 } });
});

it('gives no status if the answer of /raftz is lost', async () => {
  expect(await statusWith({ [RAFTZ]: null })).toBeUndefined();
});

it.each([
  [{ server_id: 'A', streams: 3 }, true],
  [{ server_id: 'B', streams: 3 }, false],
  [{ server_id: 'A', streams: 5000 }, false],
])("polls a container's monitoring port that answers %j: %s", async (jsz, isPolled) => {
  const { host, port } = await serve({ '/jsz': jsz });
  const ways = [
    { argv: ['nats-server', '-m', String(port)] },
    { argv: ['nats-server', '-c', '/a.conf'], readFile: async () => `port: 4222\nhttp: "0.0.0.0:${port}"` },
  ];
  for (const way of ways) {
    const node = { endpoint: () => ({ host }), instance: { env: {}, hosts: () => [host], ...way } } as unknown as Node;
    expect(await canBePolled(node, 'A', within(20_000))).toBe(isPolled);
  }
});
