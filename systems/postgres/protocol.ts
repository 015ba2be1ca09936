import { NOT_DISTRIBUTED, type Protocol } from '../sql/compatible.js';
import { codeOf, type Sql } from '../sql/session.js';

/** These two leave version() as it is. */
const ADDITIONS = `SELECT 'Citus ' || extversion AS name FROM pg_extension WHERE extname = 'citus'
  UNION ALL SELECT 'Aurora' FROM pg_proc WHERE proname = 'aurora_version'`;
/** The classes of errors for a statement that a server does not understand, does not allow or cannot plan. */
const NOT_UNDERSTOOD = /^(42|0A|XX)/;

export const POSTGRES_PROTOCOL: Protocol = {
  original: 'PostgreSQL',
  client: 'postgres',
  products: [
    { name: 'CockroachDB', pattern: /CockroachDB(?: \w+ v?([\d.]+))?/ },
    { name: 'YugabyteDB', pattern: /-YB-([\d.]+)/ },
    { name: 'Aurora PostgreSQL', pattern: /^Aurora$/m },
    { name: 'Greenplum', pattern: /Greenplum Database ([\d.]+)/ },
    { name: 'Redshift', pattern: /Redshift(?: ([\d.]+))?/ },
    { name: 'CrateDB', pattern: /CrateDB(?: ([\d.]+))?/ },
    { name: 'Materialize', pattern: /Materialize(?: v?([\d.]+))?/ },
    { name: 'RisingWave', pattern: /RisingWave(?:-([\d.]+))?/ },
  ],
  extensions: [{ name: 'Citus', pattern: /^Citus ([\d.]+)/m, untested: NOT_DISTRIBUTED }],
  accounts: [
    { user: 'root', password: '', database: 'postgres' },
    { user: 'yugabyte', password: 'yugabyte', database: 'yugabyte' },
  ],
  identity,
  defaultLevel: async (sql) =>
    (await sql('SHOW default_transaction_isolation')).rows[0]?.['default_transaction_isolation'],
};

async function identity(sql: Sql): Promise<string> {
  // Log in first, so that a rejected account is not mistaken for a rejected query.
  await sql('SELECT 1');
  const versions = await namesIn(sql, 'SELECT version() AS name');
  return [...versions, ...(await namesIn(sql, ADDITIONS))].join('\n');
}

async function namesIn(sql: Sql, query: string): Promise<readonly string[]> {
  try {
    return (await sql(query)).rows.map((row) => String(row['name']));
  } catch (error) {
    if (NOT_UNDERSTOOD.test(codeOf(error))) return [];
    throw error;
  }
}
