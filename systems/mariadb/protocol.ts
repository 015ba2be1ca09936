import { storedIn } from '../shared/compatible.js';
import { NOT_DISTRIBUTED, type Protocol } from '../sql/compatible.js';
import type { Sql } from '../sql/session.js';
import { defaultLevel, show } from './dialect.js';

const VERSIONS = ['version', 'version_comment', 'aurora_version', 'memsql_version'];

export const MYSQL_PROTOCOL: Protocol = {
  original: 'MySQL',
  client: 'mysql',
  products: [
    { name: 'TiDB', pattern: /\bTiDB(?:-v?([\d.]+))?/i, untested: storedIn('TiKV') },
    { name: 'Vitess', pattern: /-Vitess(?:-([\d.]+))?/i, untested: storedIn('MySQL') },
    { name: 'OceanBase', pattern: /OceanBase(?:\w*[- ]v?([\d.]+))?/ },
    { name: 'Aurora MySQL', pattern: /^aurora_version=([\d.]+)/m },
    { name: 'SingleStore', pattern: /^memsql_version=([\d.]+)/m },
    { name: 'Dolt', pattern: /^version_comment=Dolt/m },
  ],
  extensions: [
    // Not the word alone, which Percona XtraDB Cluster has too.
    {
      name: 'MySQL NDB Cluster',
      pattern: /-ndb-([\d.]+)|^([\d.]+)-cluster|=MySQL Cluster/m,
      untested: NOT_DISTRIBUTED,
    },
  ],
  accounts: [],
  identity,
  defaultLevel,
};

/** A proxy such as Vitess answers VERSION() itself, and passes SHOW on to the server behind it. */
async function identity(sql: Sql): Promise<string> {
  const { rows } = await sql('SELECT VERSION() AS version');
  const variables = Object.entries(await show(sql, 'VARIABLES', VERSIONS));
  return [rows[0]?.['version'], ...variables.map(([name, value]) => `${name}=${value}`)].join('\n');
}
