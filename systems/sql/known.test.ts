import { describe, expect, it, vi } from 'vitest';
import { ownershipOn } from '../../runner/registry/cluster-facts.js';
import type { Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import * as mysql from '../mariadb/known.js';
import * as postgres from '../postgres/known.js';
import { knownSqlDatabase } from './known.js';
import type { Account } from './session.js';

type Env = Readonly<Record<string, string>>;

function nodesWith(envs: readonly Env[], argv = ['server']): readonly Node[] {
  return envs.map((env, port) => ({
    endpoint: () => ({ host: '127.0.0.1', port }),
    instance: { env, argv, label: `db${port}`, readFile: async (path: string) => `from ${path}\n` },
  })) as unknown as Node[];
}

const named = (accounts: readonly Account[]): readonly string[] => [
  ...new Set(accounts.map(({ user, password, database = '' }) => `${user}:${password}@${database}`)),
];

describe('accounts', () => {
  it.each<[string, Pick<typeof mysql, 'accounts'>, readonly Env[]]>([
    ['shop:from /secret@shop', postgres, [{ POSTGRES_USER: 'shop', POSTGRES_PASSWORD_FILE: '/secret' }]],
    ['a:b@c', postgres, [{ POSTGRESQL_USERNAME: 'a', POSTGRESQL_PASSWORD: 'b', POSTGRESQL_DATABASE: 'c' }]],
    ['postgres:b@postgres', postgres, [{ PGUSER: 'replicator' }, { POSTGRES_PASSWORD: 'b' }]],
    ['root:r@', mysql, [{ MYSQL_USER: 'a', MYSQL_PASSWORD: 'b', MYSQL_ROOT_PASSWORD: 'r' }]],
    ['root:r@c', mysql, [{ MARIADB_MASTER_ROOT_PASSWORD: 'r' }, { MARIADB_DATABASE: 'c' }]],
  ])('of containers start with %s', async (first, { accounts }, envs) => {
    expect(named(await accounts(nodesWith(envs)))[0]).toBe(first);
  });

  it('of an address are only the one that the user named', async () => {
    const env = { PGUSER: 'a', PGPASSWORD: 'b', POSTGRES_PASSWORD: 'x', MYSQL_USER: 'c', MYSQL_PWD: 'd' };
    expect(named(await postgres.accounts(nodesWith([env], [])))).toEqual(['a:b@a']);
    expect(named(await mysql.accounts(nodesWith([env], [])))).toEqual(['c:d@']);
  });

  it('never fall back to plain text if PGSSLMODE demands TLS', async () => {
    const found = await postgres.accounts(nodesWith([{ PGSSLMODE: 'verify-full' }], []));
    expect(found).toMatchObject([{ tls: { rejectUnauthorized: true } }]);
  });
});

const LEVEL = { product: 'PostgreSQL', isolation: 'read-committed' } as const;
const SERVER = { ...LEVEL, version: 'SQL 1', isPrimary: true, follows: true, volatile: undefined, risks: [] };
const POSTGRES = { ...SERVER, cluster: '1', waits: false, namesStandbys: false, commit: 'on', patroni: undefined };
const MYSQL = {
  ...SERVER,
  hasBinlog: true,
  hasReplicated: false,
  sources: [],
  group: undefined,
  membership: undefined,
  syncWait: undefined,
};
const pg = (...servers: readonly Partial<postgres.PostgresServer>[]) =>
  postgres.topology(servers.map((server, i) => ({ ...POSTGRES, label: `db${i}`, ...server })));
const my = (...servers: readonly Partial<mysql.MysqlServer>[]) =>
  mysql.topology(servers.map((server, id) => ({ ...MYSQL, id, label: `db${id}`, ...server })));
const galera = (syncWait: number) => ({ group: 'g', syncWait });

describe('topology', () => {
  it.each([
    ['one server', 'none', false, () => pg({})],
    ['a synchronous standby', 'replicas', true, () => pg({ isPrimary: false }, { waits: true })],
    ['a replica', 'replicas', true, () => my({}, { isPrimary: false, sources: [0] })],
    ['Galera whose reads wait', 'none', false, () => my(galera(1), galera(7))],
    ['Galera where only the writes of one node wait', 'all', false, () => my(galera(1), galera(6))],
    ['Group Replication', 'all', true, () => my({ group: 'g' }, { group: 'g', isPrimary: false })],
  ])('of %s lets reads lag at: %s', (_, lagging, hasPrimary, topology) => {
    expect(topology()).toMatchObject({ lagging, hasPrimary });
  });

  it.each([
    [[7, 3], 'wsrep_sync_wait=7: each single statement must be linearizable'],
    [[7, 1], 'wsrep_sync_wait=1: reads must be linearizable, but an UPDATE may miss'],
    [[1, 6], 'wsrep_sync_wait=6: reads may lag'],
  ])('of Galera with wsrep_sync_wait at %j says "%s"', (values, summary) => {
    expect(my(...values.map(galera)).summary).toContain(summary);
  });

  it('is one server if that has replicated nothing, or is known to have stopped', () => {
    expect([my({ sources: undefined }), my({ hasReplicated: true })]).toEqual([my({}), my({})]);
  });

  it('of a server without a binary log shows commits early', () => {
    expect([my({ hasBinlog: false }).showsEarly, my({}).showsEarly]).toEqual([true, undefined]);
  });

  it.each([
    ['system identifiers differ', () => pg({}, { isPrimary: false, cluster: '2' })],
    ['db0 and db1 each accept writes', () => pg({}, {})],
    ['found no primary', () => pg({ isPrimary: false })],
    ['db1 is not replicating', () => pg({}, { isPrimary: false, follows: false })],
    ['the same server_id', () => my({}, { id: 0 })],
    ['not in the same Galera cluster', () => my(galera(1), {})],
    ['db1 replicates a server that is not among them', () => my({}, { isPrimary: false, sources: [9] })],
    ['cannot tell whether db0 is a replica', () => my({ sources: undefined, hasReplicated: true })],
    ['cannot tell which', () => my({ sources: undefined }, { sources: undefined })],
  ])('is refused: %s', (message, topology) => {
    expect(topology).toThrow(message);
  });
});

describe('inspect', () => {
  /** Inspects a primary and a standby that accept these passwords. */
  async function inspect(...passwords: readonly string[]) {
    const accounts = vi.fn(postgres.accounts);
    const database = knownSqlDatabase({
      ...postgres.POSTGRES,
      accounts,
      dialect: {
        ...postgres.POSTGRES.dialect,
        driver:
          async () =>
          async (_, { port, password, tls }) => {
            if (tls !== undefined) throw new Error('no SSL');
            if (password !== passwords[port]) throw Object.assign(new Error('wrong password'), { code: '28P01' });
            return async () => ({ rows: [{ ...POSTGRES, isPrimary: port === 1, commit: 'off' }], matched: 0 });
          },
      },
    });
    const nodes = nodesWith([{ POSTGRES_PASSWORD: 'ignored' }, { POSTGRES_PASSWORD: 'secret' }]);
    const facts = await database.inspect(nodes, new AbortController().signal);
    return { facts, nodes, accounts, system: database.system(facts, (workload) => workload === 'register') };
  }

  it("logs in to a standby with its primary's password, which it does not store", async () => {
    const { facts, system } = await inspect('secret', 'secret');
    expect(JSON.stringify(facts)).not.toContain('secret');
    expect(system.workloads.map((name) => system.promise?.(name))).toEqual(['monotonic-reads', undefined, undefined]);
    expect(system).toMatchObject({ failover: false });
    expect(system.onlyIfNamed?.['kill']).toContain('a crash may lose data');
  });

  it('looks up the account once for all nodes, and again if that failed', async () => {
    const { system, nodes, accounts } = await inspect('secret', 'secret');
    const complete = async () => system.complete?.(nodes, new AbortController().signal);
    accounts.mockClear().mockRejectedValueOnce(new Error('no such file'));
    await expect(complete()).rejects.toThrow('no such file');
    await complete();
    await complete();
    expect(accounts).toHaveBeenCalledTimes(2);
  });

  it('runs transactions only on request, at the default level unless an option names another', async () => {
    const { system } = await inspect('secret', 'secret');
    expect(system.workloadsIfNamed).toEqual(['list-append', 'multi-register', 'bank', 'predicates', 'unique-ids']);
    expect(system.promise?.('list-append', {})).toBe('read-committed');
    const options = system.options?.parse({ isolation: 'REPEATABLE READ' });
    expect(system.promise?.('list-append', options)).toBe('snapshot-isolation');
    expect(system.advice?.('list-append', options)?.['long-fork']).toContain('-o reads=primary');
    expect(
      system.conditions?.(
        { workload: 'list-append', systemOptions: options, nemeses: [], ownership: ownershipOn('at') },
        'at',
      ),
    ).toBe(
      'transactions: REPEATABLE READ (the default is READ COMMITTED), at replicas too if they only read. ' +
        'That promises snapshot-isolation.',
    );
  });

  it('names the variables if no account works', async () => {
    await expect(inspect('other', 'other')).rejects.toMatchObject({
      message: 'cannot log in as postgres to db1: wrong password',
      hint: expect.stringContaining('POSTGRES_PASSWORD') as unknown,
    });
  });
});

it.each([
  [{ syncWait: 0 }, true],
  [{}, false],
])('only Galera may get signal 11: %o', (facts, isIgnored) => {
  const settings = { transactions: { product: 'MariaDB', isolation: 'repeatable-read', layout: 'writers', ...facts } };
  const { ignoredLogPatterns = [] } = knownSqlDatabase(postgres.POSTGRES).system({ summary: '', settings }, () => true);
  expect(ignoredLogPatterns.some((pattern) => '[ERROR] mysqld got signal 11 ;'.match(pattern))).toBe(isIgnored);
});

it.each([
  ['at', false, 'would stall its subscribers'],
  ['attach', false, 'would stall its subscribers'],
  ['compose', true, 'would stall its subscribers'],
  ['compose', false, 'created'],
])('a published table with --%s (synchronous subscriber: %s): %s', async (provider, awaitsSubscriber, expected) => {
  let isCreated = false;
  const sql = async (statement: string) => {
    isCreated ||= statement.startsWith('CREATE');
    return { rows: [{ awaitsSubscriber, pubname: 'everything' }], matched: 0 };
  };
  const dialect = { ...postgres.POSTGRES.dialect, driver: async () => async () => sql };
  const database = knownSqlDatabase({ ...postgres.POSTGRES, dialect });
  const { client } = database.system({ summary: '', settings: { account: 0 } }, () => false);
  const run = testRun({
    id: 'fl-1',
    cluster: { provider, ownership: ownershipOn(provider), nodes: nodesWith([{}]) },
  });
  const refusal = await client.setup?.(run, new AbortController().signal).catch(String);
  expect(isCreated ? 'created' : refusal).toContain(expected);
});
