import { readFileSync } from 'node:fs';
import { FaultlineError, type CommandLine, type ExecResult, type Node, type Run } from '../../src/internal.js';
import type { MariadbOptions } from './mariadb-options.js';
import { hasTransactions } from '../sql/isolation.js';
import type { Login } from '../sql/session.js';

/** The name of the database, and the name and password of an account that can use nothing else. */
const NAME = 'faultline';
/** Identifies the cluster's history. All nodes start at its beginning, so none needs a state transfer. */
const HISTORY = 'fa017000-0000-1000-8000-000000000000';
/** The exit code of mariadb-install.sh if a program is missing. */
const NOT_INSTALLED = 127;

/** Returns the login that `installServer` creates. */
export function loginAt(node: Node): Login {
  return { ...node.endpoint('client'), user: NAME, password: NAME, database: NAME };
}

/** Writes a node's configuration and creates its empty database. */
export async function installServer(node: Node, run: Run<MariadbOptions>): Promise<ExecResult> {
  const input = configOf(node, run);
  const result = await node.exec(scriptCommand('install', node, NAME), { input, timeoutMs: 120_000 });
  if (result.exitCode !== NOT_INSTALLED) return result;
  throw new FaultlineError(
    'not-installed',
    `cannot run MariaDB on ${node.name}: ${result.stdout.trim()} is not installed`,
    {
      kind: 'usage',
      hint: 'On Debian, run "apt-get install mariadb-server", which includes Galera, and disable its service.',
    },
  );
}

/** Returns the command for every start of a node. */
export function serverCommand(node: Node, run: Run): CommandLine {
  return scriptCommand('start', node, savedComponent(node, run.cluster.nodes));
}

function scriptCommand(name: 'install' | 'start', node: Node, argument: string): CommandLine {
  const read = (part: string): string => readFileSync(new URL(`./mariadb-${part}.sh`, import.meta.url), 'utf8');
  return ['sh', '-c', read('prologue') + read(name), 'sh', node.dataDir, HISTORY, argument];
}

/**
 * Returns a gvwstate.dat that lists all nodes, as a format for printf. A node that starts with it joins the primary
 * component if there is one. Otherwise it waits for all others, and Galera continues from the most advanced. This takes
 * the place of the operator who compares positions and runs galera_new_cluster. Both placeholders count starts.
 */
function savedComponent(node: Node, nodes: readonly Node[]): string {
  const id = ({ index }: Node, starts = '8000'): string =>
    `${String(index + 1).padStart(8, '0')}-0000-1000-${starts}-000000000000`;
  return [
    `my_uuid: ${id(node, '%04x')}`,
    '#vwbeg',
    // Peers ignore messages from views that they have seen before, so each start of each node gets its own range.
    `view_id: 3 ${HISTORY} %d${String(node.index).padStart(2, '0')}000`,
    'bootstrap: 0',
    ...nodes.map((member) => `member: ${id(member)} 0`),
    '#vwend\n',
  ].join('\n');
}

function configOf(node: Node, { cluster, systemOptions, workload }: Run<MariadbOptions>): string {
  // Single statements do not need this setting, and older servers do not have it.
  const snapshots = systemOptions.snapshotIsolation
    ? 'innodb_snapshot_isolation = ON'
    : 'loose_innodb_snapshot_isolation = OFF';
  // Otherwise a lone node listens for others for three seconds at every start.
  const alone = cluster.nodes.length === 1 ? ';pc.announce_timeout=PT0.1S' : '';
  const hostOf = ({ name }: Node): string => node.peer(name, 'galera').host;
  return `[mariadbd]
bind_address = ${node.listen('client').host}
skip_name_resolve
socket = @faultline-mariadb
# A server that starts deletes the temporary tables that it finds, so nodes cannot share a folder.
tmpdir = ../tmp
max_connections = 1000
table_open_cache = 200
log_warnings = 1

innodb_buffer_pool_size = 32M
innodb_log_file_size = 4M
innodb_temp_data_file_path = ibtmp1:3M:autoextend
innodb_autoextend_increment = 1
aria_pagecache_buffer_size = 4M
key_buffer_size = 1M
innodb_flush_log_at_trx_commit = ${systemOptions.flush}
${hasTransactions(workload) ? snapshots : ''}

binlog_format = ROW
innodb_autoinc_lock_mode = 2
wsrep_cluster_address = gcomm://${cluster.nodes.map(hostOf).join(',')}
wsrep_node_name = ${node.name}
wsrep_node_address = ${hostOf(node)}
wsrep_provider_options = "gcache.size=8M;gcache.page_size=4M${alone}"
wsrep_sync_wait = ${systemOptions.syncWait}
wsrep_retry_autocommit = 0
`;
}
