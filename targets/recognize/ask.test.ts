import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, it, vi } from 'vitest';
import type { Cluster, Jobs, Node } from '../../src/control/cluster.js';
import type { Guess } from '../../src/control/deployment.js';
import { NeedsClient } from '../../src/control/needs-client.js';
import { usageError } from '../../src/options/option-spec.js';
import type { KnownDatabase } from '../../src/plugin/known-database.js';
import { knownDatabase } from '../known-database.js';
import { askNodes } from './ask.js';

/** Services whose names start with `web` are no database. The others are one cluster if their first letters match. */
async function asked(services: readonly string[], guess: Guess | undefined, jobs: Jobs = { running: [] }) {
  const server = createServer((socket) => socket.on('error', () => undefined).end('HTTP/1.0 200 OK\r\n\r\n'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const endpoints = services.map(() => ({ host: '127.0.0.1', port }));
  const nodes = services.map((service, i) => ({
    name: `n${i + 1}`,
    instance: { service, label: service, hasClients: true, env: {}, argv: [] },
    endpoint: () => endpoints[i],
  })) as unknown as Node[];
  const named = {
    names: ['kv'],
    recognizes: async (endpoint) => services[endpoints.indexOf(endpoint)]?.startsWith('web') === false,
    inspect: async (some) => {
      if (some.filter(({ instance }) => instance?.label[0] === 'x').length > 1) throw new NeedsClient('ask', 'Ask.');
      if (new Set(some.map(({ instance }) => instance?.label[0])).size > 1) throw usageError('they differ', 'Choose.');
      return { summary: 'kv', settings: {} };
    },
    system: () => expect.fail('not needed'),
  } satisfies KnownDatabase;
  const cluster = { provider: 'compose', nodes, unexpectedExits: () => [], jobs: async () => jobs };
  const inspection = { named, guess, signal: new AbortController().signal, limitMs: 60_000 };
  return askNodes({ ...inspection, cluster: cluster as unknown as Cluster }).finally(() => server.close());
}

it.each([[['web']], [['web', 'a1']]])('drops a doubtful node that answers as something else: %j', async (doubtful) => {
  await expect(asked(['web', 'a1'], { parts: [['web', 'a1']], doubtful })).rejects.toMatchObject({
    message: 'web does not answer like kv',
    answers: { dropped: { web: 'does not answer like kv' } },
  });
});

it('drops nothing if no node answers', async () => {
  const guess = { parts: [['web1'], ['web2']], doubtful: ['web1', 'web2'] };
  await expect(asked(['web1', 'web2'], guess)).rejects.toMatchObject({
    message: 'web1 does not answer like kv',
    hint: expect.stringContaining('--service') as string,
  });
});

const LOOSE = { parts: [['a1'], ['a2'], ['b1']], doubtful: [] };

it('splits servers that nothing ties together', async () => {
  await expect(asked(['a1', 'a2', 'b1'], LOOSE)).rejects.toMatchObject({
    message: '(a1, a2) and b1 do not form one cluster',
    answers: { clusters: [['a1', 'a2'], ['b1']] },
  });
});

it('does not split the nodes of a product that only speaks the protocol', async () => {
  await expect(asked(['x1', 'x2'], { parts: [['x1'], ['x2']], doubtful: [] })).rejects.toBeInstanceOf(NeedsClient);
});

it.each<[string, Guess | undefined, Jobs?]>([
  ['the user has named them', undefined],
  ['the project ties them together', { parts: [['a1', 'a2', 'b1']], doubtful: [] }],
  ['a job has failed', LOOSE, { running: [], failure: 'the job join exited with code 1' }],
])('refuses separate servers if %s', async (_, guess, jobs) => {
  await expect(asked(['a1', 'a2', 'b1'], guess, jobs)).rejects.toThrow('they differ');
});

it.each([
  ['cockroach', 'It looks like cockroach, which needs a client file'],
  ['postgres', 'Set POSTGRES_USER.'],
  ['kafka', 'Set POSTGRES_USER.'],
])('if a PostgreSQL login fails at what looks like %s, says "%s"', async (database, hint) => {
  const server = createServer((socket) => socket.on('error', () => undefined).once('data', () => socket.end('N')));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const postgres = knownDatabase('postgres') as KnownDatabase;
  using _login = vi.spyOn(postgres, 'inspect').mockRejectedValue(usageError('cannot log in', 'Set POSTGRES_USER.'));
  const cluster = { provider: 'compose', nodes: [{ name: 'db', endpoint: () => endpoint }], unexpectedExits: () => [] };
  const guess = { database, parts: [['db']], doubtful: [] };
  const inspection = { named: undefined, guess, signal: new AbortController().signal, limitMs: 60_000 };
  const asking = askNodes({ ...inspection, cluster: cluster as unknown as Cluster }).finally(() => server.close());
  await expect(asking).rejects.toMatchObject({
    message: 'cannot log in',
    hint: expect.stringContaining(hint) as string,
  });
});
