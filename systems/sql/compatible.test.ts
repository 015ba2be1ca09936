import { describe, expect, it } from 'vitest';
import { NeedsClient, realClock, type Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { MYSQL } from '../mariadb/known.js';
import { POSTGRES } from '../postgres/known.js';
import { knownSqlDatabase, type SqlDatabase } from './known.js';
import type { Server } from './server.js';
import type { Driver } from './session.js';

type Row = Readonly<Record<string, unknown>>;
/** Returns the rows for a statement, or throws. */
type Fake = ((statement: string, values: readonly unknown[]) => readonly Row[]) & { readonly user?: string };

const { signal } = new AbortController();
const refused = (code: string): Error => Object.assign(new Error('no'), { code });

/** Inspects the servers, which are called db0, db1 and so on. */
async function inspect(original: SqlDatabase<Server>, servers: readonly Fake[], isNamed = false) {
  const driver: Driver = async (_, { port, user }) => {
    const server = servers[port] as Fake;
    if (user !== (server.user ?? user)) throw refused('28000');
    return async (statement, ...values) => ({ rows: server(statement, values), matched: 1 });
  };
  const known = knownSqlDatabase({ ...original, dialect: { ...original.dialect, driver: async () => driver } });
  const nodes = servers.map((_, port) => ({
    name: `db${port}`,
    endpoint: () => ({ host: '127.0.0.1', port }),
    instance: { env: {}, argv: ['server'], label: `db${port}` },
  })) as unknown as Node[];
  const facts = await known.inspect(nodes, signal, isNamed);
  const system = known.system(facts, (workload) => workload === 'register');
  await system.complete?.(nodes, signal);

  /** Sets up a run, and returns the nodes that answer a write and a read of the last node's client. */
  const route = async (promise?: string): Promise<string> => {
    const parts = { id: 'a', workload: 'register', promise, nemeses: [], system };
    const run = testRun({ ...parts, clock: realClock(), cluster: { nodes } });
    await system.client.setup?.(run, signal);
    await using client = await system.client.open({ process: 0, thread: 0, node: nodes.at(-1) as Node }, run, signal);
    const write = await client.invoke({ f: 'write', key: 'k', value: 1 }, signal);
    const read = await client.invoke({ f: 'read', key: 'k', value: null }, signal);
    return `${write.type} at ${write.node}, ${read.type} at ${read.node}`;
  };
  return { summary: facts.summary, system, route };
}

describe("with PostgreSQL's protocol", () => {
  const SETTINGS = { version: 'PostgreSQL 16', product: 'PostgreSQL', isolation: 'read-committed', commit: 'on' };
  const PLAIN = 'PostgreSQL 16.4 (Debian 16.4-1) on x86_64-pc-linux-gnu';

  function server(version: string, { addition = '', isPrimary = true, hasCatalog = true } = {}): Fake {
    return (statement) => {
      if (statement.includes('version() AS')) return [{ name: version }];
      if (statement === 'SHOW transaction_read_only') return [{ transaction_read_only: isPrimary ? 'off' : 'on' }];
      if (statement.startsWith('SHOW default')) return [{ default_transaction_isolation: 'serializable' }];
      if (statement.includes('pg_') && !hasCatalog) throw refused('42P01');
      if (statement.includes('pg_extension')) return addition === '' ? [] : [{ name: addition }];
      return [{ ...SETTINGS, isPrimary, follows: true, fsync: true, fullPages: true }];
    };
  }
  const ROACH = server('CockroachDB CCL v24.3.1 (x86_64-pc-linux-gnu, built 2024/12/01)', { hasCatalog: false });
  const CITUS = server(PLAIN, { addition: 'Citus 12.1-1' });

  it.each([
    ['CockroachDB 24.3.1, 1 node.', ROACH],
    ['YugabyteDB 2.25.0.0, 1 node.', server('PostgreSQL 15.2-YB-2.25.0.0-b0 on x86_64-pc-linux-gnu')],
    ['Greenplum 7.1.0, 1 node.', server('PostgreSQL 12.12 (Greenplum Database 7.1.0 build 1)')],
    ['Aurora PostgreSQL, 1 node.', server(PLAIN, { addition: 'Aurora' })],
  ])('finds %s It promises nothing about power failures', async (title, fake) => {
    const { summary, system, route } = await inspect(POSTGRES, [fake]);
    expect(summary).toContain(`${title} It speaks the protocol of PostgreSQL`);
    expect(system).not.toHaveProperty('survivesPower');
    expect(system.onlyIfNamed).toHaveProperty('power');
    expect(await route()).toBe('ok at db0, ok at db0');
  });

  it.each([PLAIN, 'PostgreSQL 17.2 - Percona Server for PostgreSQL 17.2.1'])(
    'takes %s for PostgreSQL',
    async (text) => {
      const { summary, system } = await inspect(POSTGRES, [server(text)]);
      expect(summary).toBe('PostgreSQL 16, one server: each single statement must be linearizable.');
      expect(system.survivesPower?.({})).toBe(true);
    },
  );

  it.each([ROACH, CITUS])('tests several writers only if --client names the protocol (%#)', async (fake) => {
    await expect(inspect(POSTGRES, [fake, fake])).rejects.toBeInstanceOf(NeedsClient);
  });

  it('sends each client to its own writer, and expects the level to hold across them', async () => {
    const { system, route } = await inspect(POSTGRES, [ROACH, ROACH, ROACH], true);
    expect(await route()).toBe('ok at db2, ok at db2');
    expect([system.promise?.('register'), system.promise?.('list-append', {})]).toEqual([undefined, 'serializable']);
    expect(system).not.toHaveProperty('primaries');
  });

  it('reads at a replica only under the promise eventual', async () => {
    const aurora = (isPrimary: boolean) => server(PLAIN, { addition: 'Aurora', isPrimary });
    const { route } = await inspect(POSTGRES, [aurora(true), aurora(false)]);
    expect([await route(), await route('eventual')]).toEqual(['ok at db0, ok at db0', 'ok at db0, ok at db1']);
  });

  it('uses one node of Citus, and says so after a valid run', async () => {
    const worker: Fake = (statement, values) =>
      statement.includes('faultline_a') ? expect.fail() : CITUS(statement, values);
    const several = await inspect(POSTGRES, [CITUS, worker], true);
    expect(await several.route('eventual')).toBe('ok at db0, ok at db0');
    for (const { summary, system } of [several, await inspect(POSTGRES, [CITUS])]) {
      expect(summary).toMatch(/^Citus 12.1, .*is not distributed/);
      expect(system.advice?.('register', {})?.['valid']).toContain('is not distributed');
    }
  });

  it('tries the account root only if --client names the protocol', async () => {
    const guarded = Object.assign<Fake, Pick<Fake, 'user'>>((...args) => ROACH(...args), { user: 'root' });
    await expect(inspect(POSTGRES, [guarded])).rejects.toThrow('cannot log in as postgres');
    expect(await (await inspect(POSTGRES, [guarded], true)).route()).toBe('ok at db0, ok at db0');
  });

  it('refuses a mix of products', async () => {
    const mixed = inspect(POSTGRES, [server(PLAIN), ROACH], true);
    await expect(mixed).rejects.toThrow('db0 runs PostgreSQL 16, but db1 runs CockroachDB 24.3.1');
  });
});

describe("with MySQL's protocol", () => {
  const USUAL = { read_only: 'OFF', transaction_isolation: 'REPEATABLE-READ', log_bin: 'ON', sync_binlog: '1' };

  function server(version: string, variables: Row = {}): Fake {
    return (statement, names) => {
      if (statement.includes('VERSION()')) return [{ version }];
      const asked = Object.entries({ ...USUAL, version, ...variables }).filter(([name]) => names.includes(name));
      return statement.startsWith('SHOW') ? asked.map(([name, value]) => ({ Variable_name: name, Value: value })) : [];
    };
  }
  const TIDB = server('8.0.11-TiDB-v7.5.1', { innodb_flush_log_at_trx_commit: '0' });

  it.each([
    ['TiDB 7.5.1, 1 node. It speaks', TIDB],
    ['TiDB, 1 node.', server('8.0.30', { version_comment: 'TiDB Server (Apache License 2.0)', read_only: '0' })],
    ['Vitess, 1 node.', server('8.0.30-Vitess', { version: '8.0.40' })],
    ['OceanBase 4.3.5.0, 1 node.', server('5.7.25-OceanBase_CE-v4.3.5.0')],
    ['Aurora MySQL 3.05.2, 1 node.', server('8.0.32', { aurora_version: '3.05.2' })],
    ['MySQL NDB Cluster 8.4.3, one server', server('8.4.3-cluster')],
    ['MySQL NDB Cluster 7.6.30, one server', server('5.7.44-ndb-7.6.30')],
    ['MySQL 8.0, one server', server('8.0.36-28.1', { version_comment: 'Percona XtraDB Cluster (GPL)' })],
    ['MariaDB 11.8, one server', server('11.8.2-MariaDB', { version_comment: 'mariadb.org binary distribution' })],
  ])('finds %s', async (title, fake) => {
    expect((await inspect(MYSQL, [fake])).summary.slice(0, title.length)).toBe(title);
  });

  it("names none of MySQL's settings or levels as a cure", async () => {
    const { summary, system } = await inspect(MYSQL, [TIDB]);
    const advice = ['register', 'list-append'].map((workload) => system.advice?.(workload, {}));
    expect(JSON.stringify([summary, advice])).not.toMatch(/innodb|serializable/i);
    expect(advice[1]?.['lost-update']).toContain('TiDB');
    expect(advice[0]?.['valid']).toContain('The data is in TiKV');
  });

  it('writes to the one node of Aurora that is no reader', async () => {
    const aurora = (isReader: string) => server('8.0.32', { aurora_version: '3.05.2', innodb_read_only: isReader });
    expect(await (await inspect(MYSQL, [aurora('OFF'), aurora('ON')])).route()).toBe('ok at db0, ok at db0');
  });
});
