import { expect, it } from 'vitest';
import type { Run } from '../src/internal.js';
import { testRun } from '../src/plugin/testing/run.js';
import { transferLeadership as etcd } from './etcd/members.js';
import { transferLeadership as paxos } from './paxos/members.js';

/** A run whose nodes answer a transfer with this status and an empty object. */
function runWith(status: number): Run {
  const members = { header: {}, members: [{ ID: '2', name: 'n2', peerURLs: [] }] };
  const address = () => ({ host: '127.0.0.1', port: 1 });
  const cluster = {
    nodes: [{ name: 'n1', endpoint: address, listen: address, peer: address }],
    exchange: async ({ path }: { path: string }) => ({
      kind: 'answer' as const,
      ...(path.includes('transfer') ? { status, body: {} } : { status: 200, body: members }),
    }),
  };
  return testRun({ cluster });
}

it.each([
  ['etcd', etcd, 'status 503'],
  ['paxos', paxos, 'n1 answered {}'],
])('a transfer of %s succeeds only if the leader confirms it', async (_name, transfer, refusal) => {
  const { signal } = new AbortController();
  await expect(transfer('n1', undefined, runWith(200), signal)).resolves.toContain('n1');
  await expect(transfer('n1', undefined, runWith(503), signal)).rejects.toThrow(refusal);
});
