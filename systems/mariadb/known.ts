import { FaultlineError, SeparateServers, type Node } from '../../src/internal.js';
import { builtIn, CHOOSE_NODES, firstBytes, isContainer, refusal, variable } from '../deployed.js';
import { isolationOption } from '../sql/isolation.js';
import { knownSqlDatabase, labelsOf, replicated } from '../sql/known.js';
import type { SqlDatabase } from '../sql/known.js';
import type { Labeled, Server, Topology } from '../sql/server.js';
import type { Account, Sql } from '../sql/session.js';
import { readsWait, updatesLag, weakestWaiting, type Waiting } from '../sql/waiting.js';
import { defaultLevel, mysqlDialect, mysqlTable, mysqlTransactions, show, sourcesOf, WORKLOADS } from './dialect.js';
import { leadsGroup, membershipOf, viewOf, whyIncomplete, withOnlineReads, type Membership } from './group.js';
import { mariadbSystem } from './index.js';
import { DURABILITY, risksOf } from './power.js';
import { MYSQL_PROTOCOL } from './protocol.js';

export interface MysqlServer extends Server {
  readonly id: number;
  readonly hasBinlog: boolean;
  /** The IDs of the servers that it replicates. Undefined if not known. */
  readonly sources: readonly number[] | undefined;
  /** Whether it has applied the transactions of another server, by their GTIDs. */
  readonly hasReplicated: boolean;
  /** Identifies its Galera cluster or replication group. */
  readonly group: string | undefined;
  readonly membership: Membership | undefined;
}

const START_GROUP =
  'Every server must run START GROUP_REPLICATION. In a compose project, add a service that does this and then exits.';
const UNSYNCED_TRANSFER =
  'Galera may not sync the files of a state transfer, so a node that loses power soon after one may not start ' +
  'again; an operator must then empty its data folder';
/** Galera and Group Replication suspect a silent member after this long. */
const SUSPECT_SECONDS = 5;

export const MYSQL: SqlDatabase<MysqlServer> = {
  recognizes: async (endpoint, signal) => {
    // A short first packet, with protocol version 10 or with an error such as "host is not allowed to connect".
    const greeting = await firstBytes(endpoint, '', signal);
    return ['\0\0\n', '\0\0\xff'].includes(greeting.slice(2, 5));
  },
  dialect: mysqlDialect,
  protocol: MYSQL_PROTOCOL,
  leadsGroup,
  termOf: viewOf,
  workloads: WORKLOADS,
  badLogins: /ACCESS_DENIED|^ER_(BAD_DB_ERROR|HOST_NOT_PRIVILEGED|SECURE_TRANSPORT_REQUIRED)$/,
  variables: {
    container: 'MYSQL_ROOT_PASSWORD, or MYSQL_USER, MYSQL_PASSWORD and MYSQL_DATABASE',
    address: 'MYSQL_USER, MYSQL_PWD and MYSQL_DATABASE',
  },
  accounts,
  describe,
  topology,
  table: (name, { isolation, flushesReads }, { workload }, { hasDatabase, transactions }) => {
    const table =
      isolation === undefined
        ? mysqlTable(name, workload, { hasDatabase, flushesReads })
        : mysqlTransactions(name, { workload, isolation, flushesReads }, hasDatabase);
    const isWaitingGroup = transactions?.groupConsistency !== undefined && readsWait(transactions);
    return isWaitingGroup ? withOnlineReads(table) : table;
  },
};

export const knownMariadb = builtIn(mariadbSystem, {
  name: 'mariadb',
  aliases: ['mysql'],
  port: 3306,
  driver: 'mysql2',
  imageWords: ['mysql', 'mysqld', 'mariadb', 'mariadbd', 'percona-xtradb'],
  portVariables: ['MYSQL_TCP_PORT', 'MYSQL_PORT_NUMBER', 'MARIADB_PORT_NUMBER'],
  dataVariables: ['--datadir', 'datadir', 'MARIADB_DATA_DIR', 'MYSQL_DATA_DIR'],
  dataFolders: ['/var/lib/mysql', '/bitnami/mariadb/data', '/bitnami/mysql/data'],
  otherPorts: [4444, 4567, 4568, 33060, 33061],
  serverCommand: /\b(mysqld|mariadbd)\b/,
  toolCommand: /\bmysqldump\b|^(mysql|mysqlsh|mysqladmin|mariadb) /,
  rank: 20,
  // Three servers are usually Galera or Group Replication.
  usuallySurvivesPower: (nodes) => nodes.length < 3,
  ...knownSqlDatabase(MYSQL),
});

export async function accounts(nodes: readonly Node[]): Promise<readonly Account[]> {
  const read = (node: Node, ...names: readonly string[]) =>
    variable(node, ...names.flatMap((name) => [`MARIADB_${name}`, `MYSQL_${name}`]));
  const roots: Account[] = [];
  const users: Account[] = [];
  let firstDatabase: string | undefined;
  for (const node of nodes) firstDatabase ??= await read(node, 'DATABASE');
  for (const node of nodes) {
    const database = (await read(node, 'DATABASE')) ?? firstDatabase;
    const rootPassword = await read(node, 'ROOT_PASSWORD', 'MASTER_ROOT_PASSWORD');
    roots.push({ user: (await read(node, 'ROOT_USER')) ?? 'root', password: rootPassword ?? '', database });
    const user = await read(node, 'USER');
    const password = await read(node, 'PWD', 'PASSWORD');
    if ((user ?? password) !== undefined) users.push({ user: user ?? 'root', password: password ?? '', database });
  }
  // In a container, root comes first, because it may ask which servers are replicas.
  const candidates = nodes.some(isContainer) ? [...roots, ...users] : [...users, ...roots].slice(0, 1);
  return candidates.flatMap((account) => [{ ...account, tls: { rejectUnauthorized: false } }, account]);
}

async function describe(sql: Sql): Promise<MysqlServer> {
  const { version = '', ...settings } = await show(sql, 'VARIABLES', [
    'version',
    'server_id',
    ...DURABILITY,
    'innodb_snapshot_isolation',
    'wsrep_on',
    'wsrep_sync_wait',
    'wsrep_dirty_reads',
    'group_replication_group_name',
    'group_replication_consistency',
  ]);
  const status = await show(sql, 'STATUS', ['wsrep_cluster_state_uuid', 'wsrep_ready', 'Innodb_redo_log_enabled']);
  const usesGalera = settings.wsrep_on === 'ON' && Boolean(status.wsrep_cluster_state_uuid);
  if (usesGalera && status.wsrep_ready !== 'ON') throw new Error('it has not joined its Galera cluster');
  const sources = await sourcesOf(sql);
  // Without GTIDs, a MariaDB replica stores its position apart from its data, and may repeat changes after a crash.
  const unsafeReplica = sources?.some((row) => row['Using_Gtid'] === 'No') ? 'MASTER_USE_GTID=no' : undefined;
  const product = version.includes('MariaDB') ? 'MariaDB' : 'MySQL';
  const { innodb_snapshot_isolation: checks } = settings;
  const isPrimary = await mysqlDialect.isPrimary(sql);
  const flushesLazily = settings.innodb_flush_log_at_trx_commit === '0';
  const replicationGroup = settings.group_replication_group_name || undefined;
  const group = usesGalera ? status.wsrep_cluster_state_uuid : replicationGroup;
  const membership = await membershipOf(sql);
  return {
    product,
    isolation: isolationOption.parse(await defaultLevel(sql)),
    snapshotIsolation: checks === undefined ? undefined : checks === 'ON',
    version: `${product} ${version.split('.', 2).join('.')}`,
    isPrimary,
    follows: sources?.some(isRunning) ?? true,
    volatile: flushesLazily ? 'innodb_flush_log_at_trx_commit=0' : unsafeReplica,
    risks: risksOf({ ...settings, ...status }, !isPrimary && group === undefined),
    hasBinlog: settings.log_bin === 'ON',
    id: Number(settings.server_id),
    sources: sources?.map((row) => Number(row['Source_Server_Id'] ?? row['Master_Server_Id'])),
    hasReplicated: await hasReplicated(sql),
    group,
    membership,
    syncWait: usesGalera ? Number(settings.wsrep_sync_wait) : undefined,
    dirtyReads: usesGalera && settings.wsrep_dirty_reads === 'ON',
    // The setting binds only members that are online, so it promises nothing if the account cannot tell.
    groupConsistency: membership?.state === 'ONLINE' ? settings.group_replication_consistency : undefined,
  };
}

/** Every account may read these variables. The first is MariaDB's, and the others are MySQL's. */
async function hasReplicated(sql: Sql): Promise<boolean> {
  const ids = await show(sql, 'GLOBAL VARIABLES', ['gtid_slave_pos', 'gtid_executed', 'server_uuid']);
  const origins = ids.gtid_executed?.match(/[\da-f-]{36}/g) ?? [];
  return Boolean(ids.gtid_slave_pos) || origins.some((origin) => origin !== ids.server_uuid);
}

function isRunning(source: Readonly<Record<string, unknown>>): boolean {
  return Object.entries(source).every(([name, value]) => !/_(IO|SQL)_Running$/.test(name) || value === 'Yes');
}

export function topology(servers: readonly Labeled<MysqlServer>[]): Topology {
  const isReplicationGroup = usesGroupReplication(servers);
  const why = isReplicationGroup ? whyIncomplete(servers) : undefined;
  // Not a usage error, because a job may still be forming the group, or a member may be catching up.
  if (why !== undefined) throw new FaultlineError('not-in-group', why, { hint: START_GROUP });
  const groups = new Set(
    servers.map(({ group, membership }) => (membership && !isReplicationGroup ? undefined : group)),
  );
  if (groups.size > 1) throw unrelated(servers, 'they are not in the same Galera cluster or replication group');
  return groups.has(undefined) ? replicationOf(servers) : groupOf(servers);
}

function unrelated(servers: readonly Labeled<MysqlServer>[], why: string): FaultlineError {
  return new SeparateServers(`${labelsOf(servers)} are not one cluster: ${why}`, CHOOSE_NODES);
}

/** The topology of a lone server, or of a primary with ordinary replicas. */
function replicationOf(servers: readonly Labeled<MysqlServer>[]): Topology {
  const ids = new Set(servers.map(({ id }) => id));
  if (servers.length > 1 && ids.size === 1)
    throw unrelated(servers, 'they have the same server_id, which prevents replication');
  const writable = servers.filter(({ isPrimary }) => isPrimary);
  if (writable.length > 1 && writable.some(({ sources }) => sources === undefined)) {
    throw refusal(
      `cannot tell which of ${labelsOf(writable)} is the primary`,
      'Set read_only on the replicas, or use an account that may run SHOW REPLICA STATUS.',
    );
  }
  // A write at a replica would give it a GTID that its primary lacks, which can stop replication or a failover.
  const doubtful = writable.find(({ sources, hasReplicated }) => sources === undefined && hasReplicated);
  if (doubtful !== undefined && servers.length === 1) {
    throw refusal(
      `cannot tell whether ${doubtful.label} is a replica: it accepts writes, but has replicated another server`,
      'Name the primary, or use an account that may run SHOW REPLICA STATUS.',
    );
  }
  const layout = replicated(servers, 'replica');
  const stranger = servers.find(({ isPrimary, sources }) => !isPrimary && sources?.every((id) => !ids.has(id)));
  if (stranger !== undefined) throw unrelated(servers, `${stranger.label} replicates a server that is not among them`);
  if (servers.length > 1 || servers[0]?.hasBinlog === true) return layout;
  const caveat =
    'Without a binary log, commits show before they are durable, so under faults ' +
    'a read counts only once a later commit has succeeded.';
  return { ...layout, showsEarly: true, summary: `${layout.summary} ${caveat}` };
}

/** A lone server and ordinary replication also work with the settings of a group that nobody has started. */
function usesGroupReplication(servers: readonly MysqlServer[]): boolean {
  const memberships = servers.flatMap(({ membership }) => membership ?? []);
  if (memberships.some(({ state }) => state !== 'OFFLINE')) return true;
  const [first, second] = servers;
  const worksWithout = second === undefined ? first?.isPrimary : servers.some(({ sources }) => sources?.length);
  return memberships.length > 0 && worksWithout !== true;
}

function groupOf(servers: readonly Labeled<MysqlServer>[]): Topology {
  const waiting = weakestWaiting(servers);
  const memberships = servers.flatMap(({ membership }) => membership ?? []);
  const durable = memberships.every(({ startsOnBoot }) => startsOnBoot);
  const expels = memberships.length > 1;
  const notes = [
    durable && expels ? ' A smaller group may need an operator, so nodes are stopped only if --nemesis says so.' : '',
    durable ? '' : ' With group_replication_start_on_boot=OFF, a member stays out after a restart, so none is killed.',
    memberships.some(({ state }) => state === undefined)
      ? ' The account may not read performance_schema, so a member that leaves the group goes unnoticed.'
      : '',
  ];
  return {
    summary: `${groupInWords(waiting)}: ${promiseInWords(waiting)}.${notes.join('')}`,
    durable,
    expels,
    detectionMs: 1000 * (SUSPECT_SECONDS + Math.max(0, ...memberships.map(({ expelSeconds }) => expelSeconds))),
    hasPrimary: servers.some(({ isPrimary }) => !isPrimary),
    lagging: readsWait(waiting) ? 'none' : 'all',
    needsBootstrap: true,
    ...(waiting.syncWait === undefined ? {} : { clusterRisk: UNSYNCED_TRANSFER }),
  };
}

function groupInWords({ syncWait, dirtyReads, groupConsistency }: Waiting): string {
  if (dirtyReads === true) return 'Galera with wsrep_dirty_reads=ON';
  if (syncWait !== undefined) return `Galera with wsrep_sync_wait=${syncWait}`;
  if (groupConsistency === undefined) return 'Group Replication';
  return `Group Replication with group_replication_consistency=${groupConsistency}`;
}

function promiseInWords(waiting: Waiting): string {
  if (!readsWait(waiting)) return 'reads may lag behind, but must be monotonic';
  if (!updatesLag(waiting)) return 'each single statement must be linearizable';
  return 'reads must be linearizable, but an UPDATE may miss a recent write, which is not checked';
}
