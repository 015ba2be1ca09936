import { describe, expect, it } from 'vitest';
import type { KnownDatabase, Node } from '../../src/internal.js';
import { mariadbSystem } from '../mariadb/index.js';
import { MYSQL } from '../mariadb/known.js';
import { postgresSystem } from '../postgres/index.js';
import { POSTGRES } from '../postgres/known.js';
import { knownSqlDatabase, type SqlDatabase } from './known.js';
import type { Server } from './server.js';

type Row = Readonly<Record<string, unknown>>;

/** Inspects servers that answer each statement with `rowsOf`. The first is `db0`. */
async function inspect(
  database: SqlDatabase<Server>,
  servers: readonly Row[],
  rowsOf: (server: Row, statement: string, values: readonly unknown[]) => readonly Row[],
): Promise<ReturnType<KnownDatabase['system']>> {
  const known = knownSqlDatabase({
    ...database,
    dialect: {
      ...database.dialect,
      driver:
        async () =>
        async (_, { port }) =>
        async (statement, ...values) => ({ rows: rowsOf(servers[port] ?? {}, statement, values), matched: 0 }),
    },
  });
  const nodes = servers.map((_, port) => ({
    endpoint: () => ({ host: '127.0.0.1', port }),
    instance: { env: {}, argv: ['server'], label: `db${port}` },
  })) as unknown as Node[];
  return known.system(await known.inspect(nodes, new AbortController().signal), (workload) => workload === 'register');
}

const promising = (reason: string | true): unknown => reason === true || expect.stringMatching(reason);

describe('a known PostgreSQL', () => {
  const USUAL = { product: 'PostgreSQL', isPrimary: true, follows: true, commit: 'on', fsync: true, fullPages: true };
  const STANDBY = { isPrimary: false };
  const WAITS = { waits: true, namesStandbys: true };
  const patroni = (isSynchronous: boolean) => ({ found: true, settings: { synchronous_mode: isSynchronous } });
  const postgres = (servers: readonly Row[]) => inspect(POSTGRES, servers, (server) => [{ ...USUAL, ...server }]);

  it.each<[readonly Row[], string | true]>([
    [[{}], true],
    [[{ commit: 'local' }], true],
    [[{ commit: 'off' }], '^with synchronous_commit=off, PostgreSQL .*; set synchronous_commit=on$'],
    [[{ fsync: false, fullPages: false }], 'never syncs.*; set fsync=on and full_page_writes=on$'],
    [[{}, STANDBY], true],
    [[{}, { ...STANDBY, fsync: false }], '^with fsync=off at db1, '],
    [[{ ...WAITS, commit: 'remote_write' }, STANDBY], true],
    [[patroni(false)], true],
    [[patroni(false), STANDBY], 'synchronous_mode in Patroni'],
    [[{ ...patroni(false), ...WAITS }, STANDBY], 'synchronous_mode in Patroni'],
    [[{ ...patroni(true), ...WAITS }, STANDBY], true],
    [[{ ...patroni(true), ...WAITS, commit: 'remote_write' }, STANDBY], '^with synchronous_commit=remote_write'],
  ])('with %j survives a power failure: %s', async (servers, reason) => {
    expect((await postgres(servers)).survivesPower?.({})).toEqual(promising(reason));
  });

  it('loses power by default only without a failover manager', async () => {
    const [plain, managed] = [
      await postgres([WAITS, STANDBY]),
      await postgres([{ ...patroni(true), ...WAITS }, STANDBY]),
    ];
    expect([plain.onlyIfNamed, Object.keys(managed.onlyIfNamed ?? {})]).toEqual([{}, ['power', 'race']]);
  });

  it('names the cure for the appends that a failover loses', async () => {
    const adviceWith = async (primary: Row) => (await postgres([primary, STANDBY])).advice?.('append', {})?.['fork'];
    expect(await adviceWith(patroni(false))).toContain('synchronous_mode');
    expect(await adviceWith({ ...patroni(true), ...WAITS })).toBeUndefined();
  });

  it.each<[Row, string]>([
    [patroni(false), 'set synchronous_mode in Patroni.'],
    [{ ...patroni(false), ...WAITS }, 'set synchronous_mode in Patroni.'],
    [{ ...patroni(true), namesStandbys: true, commit: 'local' }, 'set synchronous_commit=on.'],
    [{ ...patroni(false), commit: 'local' }, 'set synchronous_commit=on and synchronous_mode in Patroni.'],
  ])('with %j names only the settings that are missing: %s', async (primary, cure) => {
    expect((await postgres([primary, STANDBY])).advice?.('append', {})?.['lost-acknowledged']).toContain(cure);
  });

  it('does not name the cure for a loss after a stale read at a standby', async () => {
    const system = await postgres([patroni(false), STANDBY]);
    expect(system.advice?.('register', {})).not.toHaveProperty('stale-read');
    expect(system.advice?.('append', {})).toHaveProperty('stale-read');
  });

  it('promises nothing for commits that an option makes asynchronous', async () => {
    expect((await postgres([{}])).survivesPower?.({ asyncCommits: true })).toContain('-o asyncCommits=true');
  });
});

describe('a known MariaDB or MySQL', () => {
  const USUAL = {
    ...{ version: '10.11.1-MariaDB', read_only: 'OFF', tx_isolation: 'REPEATABLE-READ', log_bin: 'OFF' },
    ...{ innodb_flush_log_at_trx_commit: '1', innodb_flush_method: 'O_DIRECT', innodb_doublewrite: 'ON' },
    ...{ server_id: '1', sync_binlog: '0', relay_log_recovery: 'OFF' },
  };
  const SOURCE = { log_bin: 'ON', sync_binlog: '1' };
  const REPLICA = { server_id: '2', sources: [{ Master_Server_Id: 1 }] };
  const GALERA = { wsrep_on: 'ON', wsrep_cluster_state_uuid: 'g', wsrep_ready: 'ON', wsrep_sync_wait: '1' };
  const mysql = (servers: readonly Row[]) =>
    inspect(MYSQL, servers, ({ sources = [], ...settings }, statement, names) => {
      if (statement.includes('SLAVES')) return sources as readonly Row[];
      if (statement.includes('MEMBER_STATE')) return [{ id: 'a', state: 'ONLINE' }];
      const asked = Object.entries({ ...USUAL, ...settings }).filter(([name]) => names.includes(name));
      return asked.map(([name, value]) => ({ Variable_name: name, Value: value }));
    });

  it.each<[readonly Row[], string | true]>([
    [[{}], true],
    [[{ innodb_flush_log_at_trx_commit: '3', innodb_flush_method: 'O_DSYNC' }], true],
    [[{ innodb_flush_log_at_trx_commit: '2' }], 'once a second; set innodb_flush_log_at_trx_commit=1$'],
    [[{ innodb_flush_log_at_trx_commit: '0' }], 'once a second'],
    [[SOURCE], true],
    [[{ log_bin: 'ON' }], '^with sync_binlog=0, .*; set sync_binlog=1$'],
    [[{ log_bin: 'ON', sync_binlog: '1000' }], '^with sync_binlog=1000, '],
    [[{ log_bin: 'ON', binlog_storage_engine: 'innodb' }], true],
    [[{ innodb_flush_method: 'O_DIRECT_NO_FSYNC' }], 'set innodb_flush_method=O_DIRECT$'],
    [[{ innodb_flush_method: 'nosync' }], 'set innodb_flush_method=O_DIRECT$'],
    [[{ version: '8.4.0', innodb_doublewrite_files: '2' }], '=O_DIRECT, MySQL .*; set innodb_flush_method=fsync$'],
    [[{ version: '8.4.0', innodb_doublewrite_files: '2', innodb_flush_method: 'fsync' }], true],
    [[{ innodb_doublewrite: 'OFF' }], 'set innodb_doublewrite=ON$'],
    [[{ innodb_doublewrite: 'DETECT_AND_RECOVER' }], true],
    [[{ version: '8.4.0', Innodb_redo_log_enabled: 'OFF' }], 'MySQL cannot recover'],
    [[SOURCE, REPLICA], '^with relay_log_recovery=OFF at db1, '],
    [[SOURCE, { ...REPLICA, relay_log_recovery: 'ON' }], true],
    [[GALERA, GALERA, GALERA], 'state transfer'],
  ])('with %j survives a power failure: %s', async (servers, reason) => {
    expect((await mysql(servers)).survivesPower?.({})).toEqual(promising(reason));
  });

  it('stops a majority of a group only on request, because recovery may need an operator', async () => {
    const { kindsIfNamed = {} } = await mysql([GALERA, GALERA, GALERA]);
    expect(Object.keys(kindsIfNamed)).toEqual(expect.arrayContaining(['kill/all', 'power/all', 'power/majority']));
  });

  it('is killed only on request if a crash loses commits, and names the cure', async () => {
    const system = await mysql([{ innodb_flush_log_at_trx_commit: '0' }]);
    expect(system.durable).toBe(true);
    expect(Object.keys(system.onlyIfNamed ?? {})).toEqual(['kill', 'terminate', 'memory', 'disk']);
    for (const workload of ['set', 'list-append'])
      expect(system.advice?.(workload, {})?.['lost-acknowledged']).toContain('Set innodb_flush_log_at_trx_commit=1');
  });

  it('blames a stale read on wsrep_sync_wait only if a node does not wait', async () => {
    const adviceWith = async (other: Row) => (await mysql([GALERA, other])).advice?.('register', {})?.['stale-read'];
    expect(await adviceWith({ ...GALERA, wsrep_sync_wait: '0' })).toContain('wsrep_sync_wait=7');
    expect(await adviceWith(GALERA)).toBeUndefined();
  });

  const DIRTY = { ...GALERA, wsrep_dirty_reads: 'ON' };
  const member = (consistency: string) => ({
    ...{ version: '8.4.0', server_uuid: 'a', group_replication_group_name: 'g' },
    group_replication_consistency: consistency,
  });

  it.each<[readonly Row[], string]>([
    [[GALERA, DIRTY], 'Set wsrep_dirty_reads=OFF, so'],
    [[{ ...GALERA, wsrep_sync_wait: '6' }, DIRTY], 'Set wsrep_sync_wait=7 and wsrep_dirty_reads=OFF, so'],
    [[member('BEFORE'), member('EVENTUAL')], 'Set group_replication_consistency=BEFORE, so'],
    [[member('AFTER'), member('AFTER')], 'Set group_replication_consistency=BEFORE, so'],
    [[member('BEFORE_ON_PRIMARY_FAILOVER'), member('BEFORE')], 'Set group_replication_consistency=BEFORE, so'],
  ])('with %j lets reads lag, and says: %s', async (servers, cure) => {
    const system = await mysql(servers);
    expect([system.promise?.('register'), system.promise?.('bank')]).toEqual(['monotonic-reads', 'snapshot-isolation']);
    for (const workload of ['register', 'list-append']) {
      expect(system.advice?.(workload, {})?.['stale-read']).toContain(cure);
      expect(system.advice?.(workload, {})).not.toHaveProperty('lost-acknowledged');
    }
  });

  it.each([
    [[GALERA, { ...GALERA, wsrep_dirty_reads: 'OFF' }]],
    [[member('BEFORE'), member('BEFORE_AND_AFTER')]],
    [[member('BEFORE'), { ...member('BEFORE'), read_only: 'ON' }]],
  ])('with %j must not serve stale reads', async (servers) => {
    const system = await mysql(servers);
    expect([system.promise?.('register'), system.promise?.('bank')]).toEqual([undefined, 'strong-snapshot-isolation']);
    expect(system.advice?.('list-append', {})).not.toHaveProperty('stale-read');
  });
});

it.each<['postgres' | 'mariadb', number, Row, string | true]>([
  ['postgres', 1, {}, true],
  ['postgres', 3, {}, true],
  ['postgres', 1, { synchronousCommit: 'off' }, '-o synchronousCommit=on$'],
  ['postgres', 2, { asyncCommits: true }, '-o asyncCommits=true'],
  ['mariadb', 1, {}, true],
  ['mariadb', 3, {}, 'the most advanced of all nodes$'],
  ['mariadb', 1, { flush: 2 }, '-o flush=1$'],
  ['mariadb', 3, { flush: 0 }, '-o flush=1$'],
])('the bundled %s on %i nodes with %j survives a power failure: %s', (name, nodes, options, reason) => {
  const system = name === 'postgres' ? postgresSystem : mariadbSystem;
  expect(system.survivesPower?.(system.options.parse(options), nodes)).toEqual(promising(reason));
});
