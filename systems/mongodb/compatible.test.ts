import { expect, it, vi } from 'vitest';
import { NeedsClient, type Node } from '../../src/internal.js';
import { Connections, type Hello } from './connections.js';
import { knownMongodb } from './known.js';

interface Fake {
  readonly host?: string;
  readonly hello?: Partial<Hello>;
  readonly build?: object;
}

const { signal } = new AbortController();
const FERRET = { build: { version: '7.0.77', ferretdb: { version: 'v2.1.0' } } };

async function inspect(servers: readonly Fake[], isNamed = false) {
  const nodes = servers.map(({ host = 'db' }, index) => ({
    name: `n${index}`,
    index,
    endpoint: () => ({ host, port: 1 }),
    instance: { env: {}, argv: [] },
  })) as unknown as Node[];
  const { prototype } = Connections;
  const helloOf = ({ index }: Node) => ({ ismaster: true, hosts: [], ...servers[index]?.hello }) as Hello;
  using _hello = vi.spyOn(prototype, 'hello').mockImplementation(async (node) => helloOf(node));
  using _build = vi.spyOn(prototype, 'buildInfo').mockImplementation(async ({ index }) => servers[index]?.build);
  using _commands = vi.spyOn(prototype, 'at').mockReturnValue(async () => ({ version: '8.0.4' }));
  const facts = await knownMongodb.inspect(nodes, signal, isNamed);
  const system = knownMongodb.system(facts, () => true);
  await system.complete?.(nodes, signal);
  return { summary: facts.summary, system };
}

it.each<[string, Fake]>([
  ['FerretDB 2.1.0', FERRET],
  ['FerretDB 1.24.0', { build: { ferretdbVersion: 'v1.24.0' }, hello: { setName: 'rs', hosts: ['localhost:1'] } }],
  ['DocumentDB 0.105', { hello: { msg: 'isdbgrid', internal: { documentdb_versions: ['0.105-0'] } } }],
  ['Amazon DocumentDB', { hello: { setName: 'rs0', me: 'shop.abc.eu-west-1.docdb.amazonaws.com:27017' } }],
  ['Azure Cosmos DB', { host: 'shop.mongo.cosmos.azure.com' }],
])('finds %s, and derives nothing from the concerns of MongoDB', async (title, server) => {
  const { summary, system } = await inspect([server]);
  expect(summary).toContain(`${title}, 1 node. It speaks the protocol of MongoDB`);
  expect(system).not.toHaveProperty('survivesPower');
  expect(system.promise?.('set', { readConcern: 'local' })).toBe('linearizable');
  expect(system.advice?.('set', { w: 1, journal: false })).not.toHaveProperty('lost-acknowledged');
});

it.each<Fake>([{}, { host: 'ferretdb' }, { build: { version: '8.0.4-1', psmdbVersion: '8.0.4-1' } }])(
  'takes %j for MongoDB',
  async (server) => {
    expect((await inspect([server])).summary).toBe('MongoDB 8.0.4, one server without a replica set.');
  },
);

it('tests several writers only if --client names the protocol', async () => {
  await expect(inspect([FERRET, FERRET])).rejects.toBeInstanceOf(NeedsClient);
  expect((await inspect([FERRET, FERRET], true)).system).not.toHaveProperty('primaries');
});

it('refuses a mix of products', async () => {
  await expect(inspect([{}, FERRET], true)).rejects.toThrow('they run MongoDB and FerretDB');
});
