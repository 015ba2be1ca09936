import { readFile } from 'node:fs/promises';
import { andList, hasDisposableData, messageOf, type Node } from '../../src/internal.js';
import { builtIn, CHOOSE_NODES, firstBytes, isContainer, refusal, variable } from '../deployed.js';
import type { Table } from '../sql/client.js';
import { knownSqlDatabase, labelsOf, replicated } from '../sql/known.js';
import type { SqlDatabase, TableOptions } from '../sql/known.js';
import type { Labeled, Server, Topology } from '../sql/server.js';
import { codeOf, type Account, type Sql } from '../sql/session.js';
import { postgresDialect, postgresSequence, postgresTable, postgresTransactions, WORKLOADS } from './dialect.js';
import { postgresSystem } from './index.js';
import { configuredAccounts, defaultAccounts, patroniAt, underPatroni, type Patroni } from './patroni.js';
import { risksOf, type Durability } from './power.js';
import { POSTGRES_PROTOCOL } from './protocol.js';

const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');

const WAIT_FOR_STANDBY =
  'A failover loses the commits that have not reached the new primary. Make commits wait for a standby';
const ASYNCHRONOUS = 'a failover can promote a standby that lacks the latest commits';
const UNSYNCED_STANDBY =
  'with synchronous_commit=remote_write, a standby confirms commits before it syncs them, and may be promoted ' +
  'without them; set synchronous_commit=on';

export interface PostgresServer extends Server {
  /** The identifier that initdb chose. Standbys inherit it. */
  readonly cluster: string;
  /** Whether commits wait for a standby. */
  readonly waits: boolean;
  /** Whether it has chosen standbys to wait for, even if its commits do not wait. */
  readonly namesStandbys: boolean;
  /** The value of synchronous_commit. */
  readonly commit: string;
  readonly patroni: Patroni | undefined;
}

const DESCRIBE = `SELECT
  'PostgreSQL ' || current_setting('server_version_num')::int / 10000 AS version,
  NOT current_setting('transaction_read_only')::bool AS "isPrimary",
  EXISTS (SELECT FROM pg_stat_wal_receiver) AS follows,
  (SELECT system_identifier::text FROM pg_control_system()) AS cluster,
  current_setting('synchronous_commit') AS commit,
  current_setting('synchronous_standby_names') <> ''
    AND current_setting('synchronous_commit') NOT IN ('off', 'local') AS waits,
  current_setting('synchronous_standby_names') <> '' AS "namesStandbys",
  'PostgreSQL' AS product,
  replace(current_setting('default_transaction_isolation'), ' ', '-') AS isolation,
  current_setting('fsync')::bool AS fsync,
  current_setting('full_page_writes')::bool AS "fullPages"`;

/** The name of a log file starts with its timeline. */
const TIMELINE = 'SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8) AS timeline';

const PUBLISHING = `SELECT
  to_regclass('pg_publication_namespace') IS NOT NULL AS "hasSchemas",
  current_setting('synchronous_standby_names') <> ''
    AND EXISTS (SELECT FROM pg_replication_slots WHERE database = current_database()) AS "awaitsSubscriber"`;
/** Matches FOR TABLES IN SCHEMA, which exists since PostgreSQL 15. */
const IN_OUR_SCHEMA = `oid IN (SELECT pnpubid FROM pg_publication_namespace
  JOIN pg_namespace n ON n.oid = pnnspid WHERE nspname = current_schema())`;

export const POSTGRES: SqlDatabase<PostgresServer> = {
  recognizes: async (endpoint, signal) => /^[SN]$/.test(await firstBytes(endpoint, SSL_REQUEST, signal)),
  dialect: postgresDialect,
  protocol: POSTGRES_PROTOCOL,
  workloads: WORKLOADS,
  checkpoint: 'CHECKPOINT',
  // The last is PgBouncer's code for a wrong password.
  badLogins: /^(28...|3D000|42501|08P01)$/,
  variables: {
    container: 'POSTGRES_USER, POSTGRES_PASSWORD and POSTGRES_DB (with Patroni, PATRONI_SUPERUSER_PASSWORD)',
    address: 'PGUSER, PGPASSWORD and PGDATABASE (for TLS, PGSSLMODE and PGSSLROOTCERT)',
  },
  accounts,
  describe,
  topology,
  termOf: async (sql) => Number.parseInt(String((await sql(TIMELINE)).rows[0]?.['timeline']), 16),
  table: (name, options, { cluster, workload }, { compatible }) => ({
    ...tableFor(name, workload, options),
    ...(compatible === undefined && { check: (sql) => refusePublished(sql, hasDisposableData(cluster)) }),
  }),
};

export const knownPostgres = builtIn(postgresSystem, {
  name: 'postgres',
  aliases: ['postgresql'],
  port: 5432,
  driver: 'pg',
  imageWords: ['postgres', 'postgresql', 'postgis', 'timescaledb', 'pgvector', 'citus', 'patroni', 'spilo'],
  portVariables: ['PGPORT', 'POSTGRESQL_PORT_NUMBER', 'PATRONI_POSTGRESQL_LISTEN'],
  dataVariables: ['data_directory', '-D', 'PATRONI_POSTGRESQL_DATA_DIR', 'data_dir', 'POSTGRESQL_DATA_DIR', 'PGDATA'],
  dataFolders: ['/var/lib/postgresql/data', '/bitnami/postgresql/data', '/home/postgres/pgdata'],
  otherPorts: [8008],
  serverCommand: /\bpg_basebackup\b|(^|[;&\n/]|\.sh)\s*postgres( -|$)/,
  toolCommand: /\b(psql|pg_dump\w*)\b/,
  coordinatedBy: /patroni|spilo|stolon/i,
  rank: 10,
  // Nodes without clients belong to a failover manager.
  usuallySurvivesPower: (nodes) => nodes.every(({ hasClients }) => hasClients),
  ...knownSqlDatabase(POSTGRES),
});

/** The variables for user, password and database: of the official and Bitnami images, Patroni, Spilo and psql. */
const IMAGE = [
  ['POSTGRES_USER', 'POSTGRESQL_USERNAME', 'POSTGRESQL_USER', 'POSTGRES_USERNAME'],
  ['POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD'],
  ['POSTGRES_DB', 'POSTGRESQL_DATABASE', 'POSTGRES_DATABASE'],
];
const SUPERUSER = [[], ['POSTGRESQL_POSTGRES_PASSWORD', 'POSTGRES_POSTGRES_PASSWORD'], []];
const MANAGER = [
  ['PATRONI_SUPERUSER_USERNAME', 'PGUSER_SUPERUSER'],
  ['PATRONI_SUPERUSER_PASSWORD', 'PGPASSWORD_SUPERUSER'],
  [],
];
const REPMGR = [['REPMGR_USERNAME', 'REPMGR_USER'], ['REPMGR_PASSWORD'], ['REPMGR_DATABASE', 'REPMGR_DB']];
const PSQL = [['PGUSER'], ['PGPASSWORD'], ['PGDATABASE']];

export async function accounts(nodes: readonly Node[]): Promise<readonly Account[]> {
  const address = nodes.find((node) => !isContainer(node));
  const named = async (names: readonly (readonly string[])[], usual: Partial<Account> = {}): Promise<Account[]> => {
    const all = await Promise.all(nodes.map((node) => Promise.all(names.map((each) => variable(node, ...each)))));
    return all
      .filter((values) => values.some((value) => value !== undefined))
      .map(([user = usual.user ?? 'postgres', password = '', database = usual.database ?? user]) => ({
        user,
        password,
        database,
      }));
  };
  const found =
    address === undefined
      ? [
          ...(await named(MANAGER, { database: 'postgres' })),
          ...(await configuredAccounts(nodes)),
          ...(await named(IMAGE)),
          ...(await named(SUPERUSER)),
          ...(await named(REPMGR, { user: 'repmgr', database: 'repmgr' })),
          // These come last, because they often name an account that can only replicate.
          ...(await named(PSQL)),
        ]
      : [...(await named(PSQL)), ...(await named(IMAGE))];
  found.push({ user: 'postgres', password: '', database: 'postgres' }, ...defaultAccounts(nodes));
  const transports = await transportsOf(address?.instance?.env ?? {});
  return found
    .slice(0, address === undefined ? undefined : 1)
    .flatMap((account) => transports.map((transport) => ({ ...account, ...transport })));
}

async function transportsOf(env: NodeJS.ProcessEnv): Promise<readonly Pick<Account, 'tls'>[]> {
  const { PGSSLMODE, PGSSLROOTCERT: file } = env;
  const mode = PGSSLMODE || 'prefer';
  if (mode === 'disable') return [{}];
  if (mode === 'prefer' || mode === 'allow') return [{ tls: { rejectUnauthorized: false } }, {}];
  if (!['require', 'verify-ca', 'verify-full'].includes(mode))
    throw refusal(`PGSSLMODE: unknown mode "${mode}"`, 'Use disable, prefer, require or verify-full.');
  if (!file || file === 'system') return [{ tls: { rejectUnauthorized: mode !== 'require' || file === 'system' } }];
  const ca = await readFile(file, 'utf8').catch((error: unknown) => {
    throw refusal(`PGSSLROOTCERT: ${messageOf(error)}`, 'Name the file with the certificate of the authority.');
  });
  return [{ tls: { rejectUnauthorized: true, ca } }];
}

async function describe(sql: Sql): Promise<PostgresServer> {
  const { rows } = await sql(DESCRIBE).catch((error: unknown) => {
    if (!/^(42|0A)/.test(codeOf(error))) throw error;
    throw refusal(
      `cannot read the settings of PostgreSQL: ${messageOf(error)}`,
      'Use a client file (--client) for a restricted account, or for another database with the same protocol.',
    );
  });
  const server = rows[0] as unknown as PostgresServer & Durability;
  const volatile = server.commit === 'off' ? 'synchronous_commit=off' : undefined;
  return { ...server, volatile, risks: risksOf(server), patroni: await patroniAt(sql) };
}

function tableFor(name: string, workload: string, { isolation, flushesReads, asyncCommits }: TableOptions): Table {
  if (workload === 'unique-ids') return postgresSequence(name);
  if (isolation === undefined) return postgresTable(name);
  return postgresTransactions(name, { workload, isolation, flushesReads, asyncCommits });
}

/** A subscriber stalls on a table that it does not have. In a copy, that matters only if commits wait for it. */
async function refusePublished(sql: Sql, isCopy: boolean): Promise<void> {
  const { hasSchemas, awaitsSubscriber } = (await sql(PUBLISHING)).rows[0] ?? {};
  if (isCopy && awaitsSubscriber !== true) return;
  const condition = hasSchemas === true ? `puballtables OR ${IN_OUR_SCHEMA}` : 'puballtables';
  const name = (await sql(`SELECT pubname FROM pg_publication WHERE ${condition}`)).rows[0]?.['pubname'];
  if (typeof name === 'string')
    throw refusal(
      `the publication ${name} includes every new table, so faultline's table would stall its subscribers`,
      'Use another database of this server: set PGDATABASE for --at, or connect with a client file (--client).',
    );
}

export function topology(servers: readonly Labeled<PostgresServer>[]): Topology {
  if (new Set(servers.map(({ cluster }) => cluster)).size > 1)
    throw refusal(`${labelsOf(servers)} are not one PostgreSQL cluster: their system identifiers differ`, CHOOSE_NODES);
  const primary = servers.find(({ isPrimary }) => isPrimary);
  const { waits = false, namesStandbys = false, commit, patroni } = primary ?? {};
  // Even with remote_apply, a standby shows a commit before the primary does, so reads there are never linearizable.
  const layout = replicated(servers, waits ? 'standby' : 'asynchronous standby');
  const manager = layout.hasPrimary ? patroni : undefined;
  const shouldNameStandbys = manager !== undefined && manager.isSynchronous && !manager.isPaused;
  if (shouldNameStandbys && !namesStandbys)
    throw new Error(`Patroni has not chosen a synchronous standby for ${primary?.label}`);
  const { summary, ...managed } = manager === undefined ? { summary: '' } : underPatroni(manager, waits);
  const notes = [layout.summary, waits ? 'Commits wait for a standby.' : '', summary];
  const missing = primary && missingSynchrony(primary);
  const clusterRisk = clusterRiskOf(missing, commit);
  return {
    ...layout,
    ...(missing === undefined ? {} : { lossCure: `${WAIT_FOR_STANDBY}: set ${missing}.` }),
    ...(clusterRisk === undefined ? {} : { clusterRisk }),
    ...managed,
    summary: notes.filter(Boolean).join(' '),
  };
}

/** Names the settings that a primary lacks for a failover to keep every commit, if any. */
function missingSynchrony({ waits, namesStandbys, commit, patroni }: PostgresServer): string | undefined {
  const standbys = patroni === undefined ? 'synchronous_standby_names' : 'synchronous_mode in Patroni';
  const hasStandbys = (waits || namesStandbys) && patroni?.isSynchronous !== false;
  const missing = [
    ...(['off', 'local'].includes(commit) ? ['synchronous_commit=on'] : []),
    ...(hasStandbys ? [] : [standbys]),
  ];
  return missing.length === 0 ? undefined : andList(missing);
}

function clusterRiskOf(missing: string | undefined, commit: string | undefined): string | undefined {
  if (missing !== undefined) return `${ASYNCHRONOUS}; set ${missing}`;
  return commit === 'remote_write' ? UNSYNCED_STANDBY : undefined;
}
