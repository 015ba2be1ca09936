import { FaultlineError, type CommandLine, type ExecResult, type Node, type Run } from '../../src/index.js';
import type { MariadbOptions } from './mariadb-options.js';
import { hasTransactions } from '../sql/isolation.js';
import type { Login } from '../sql/session.js';

/** The name of the database, and the name and password of an account that can use nothing else. */
const NAME = 'faultline';
/** Identifies the cluster's history. All nodes start at its beginning, so none needs a state transfer. */
const HISTORY = 'fa017000-0000-1000-8000-000000000000';
/** Exit codes within the scripts. */
const NOT_INSTALLED = 127;
const CANNOT_JOIN = 75;

/** Starts both scripts. Their first argument is the node's data folder. */
const PROLOGUE = `
set -e
cd "$1"
shift
PATH=$PATH:/usr/sbin:/usr/libexec
for galera in /usr/lib*/galera*/libgalera_smm.so /usr/lib/libgalera_smm.so; do [ -f "$galera" ] && break; done
`;

const INSTALL = `${PROLOGUE}
missing() { echo "$1"; exit ${NOT_INSTALLED}; }
for program in mariadbd mariadb-install-db rsync; do command -v $program >/dev/null || missing $program; done
[ -f "$galera" ] || missing libgalera_smm.so
mkdir db tmp
cat >my.cnf
# A state transfer does not sync the files that it copies, so a power failure soon after it would ruin the node.
if rsync --help | grep -q -e --fsync; then echo 'rsync alias --inplace --inplace --fsync' >.popt; fi
mariadb-install-db --defaults-file=./my.cnf --datadir=./db --skip-test-db --skip-name-resolve
mariadbd --defaults-file=./my.cnf --datadir="$PWD/db" --bootstrap <<END
FLUSH PRIVILEGES;
DROP DATABASE IF EXISTS sys;
CREATE DATABASE ${NAME};
GRANT ALL ON ${NAME}.* TO ${NAME} IDENTIFIED BY '${NAME}';
END
printf 'version: 2.1\\nuuid: ${HISTORY}\\nseqno: 0\\nsafe_to_bootstrap: 0\\n' >db/grastate.dat
`;

/**
 * Runs the server. It is started again only if it reports that it cannot join: its state transfer broke off, or no
 * member is left to provide one. Any other exit ends the script and counts as a crash.
 */
const START = `${PROLOGUE}
component=$1
set -- mariadbd --defaults-file="$PWD/my.cnf" --datadir="$PWD/db" --wsrep-on --wsrep-provider="$galera"
if [ "$(id -u)" = 0 ]; then
  # Started by root, the rsync daemon of a state transfer becomes nobody and cannot write the data.
  unprivileged='unshare --user --map-user=1000 --map-group=1000'
  if $unprivileged test -w "$PWD" 2>/dev/null; then set -- $unprivileged "$@"
  else touch db/gvwstate.dat; chown -R mysql .; set -- "$@" --user=mysql; fi
fi
# rsync reads its aliases from here.
export HOME="$PWD"

serve() {
  trap : TERM
  status=0
  sh -c 'echo $$; exec "$@"' sh "$@" 2>&1 || status=$?
  echo "exit code $status"
}

watch() {
  trap '' TERM
  read -r server
  while IFS= read -r line; do
    printf '%s\\n' "$line"
    case $line in
      *'Failed to establish quorum'* | *'Will never receive state'* | *'restart required'* | *'Restart required'* | \\
      *'State transfer request failed unrecoverably'* | *'SST failed'*)
        kill -KILL "$server" || :
        return ${CANNOT_JOIN};;
      'exit code '*) return "\${line##* }";;
    esac
  done
}

# SIGTERM goes to the whole process group. The shell runs this trap once the server has stopped.
trap 'exit 0' TERM
while :; do
  # No number may be used twice, even after a power failure. gvwstate.dat needs no sync, since each start replaces it.
  echo >>starts
  sync starts
  starts=$(wc -l <starts)
  printf "$component" $((0x8000 + starts)) $starts >db/gvwstate.dat
  position=
  # After a crash, only InnoDB knows the node's position. An unfinished state transfer leaves none.
  if grep -qs ${HISTORY} db/grastate.dat && grep -q 'seqno: *-1' db/grastate.dat; then
    output=$("$@" --wsrep-recover 2>&1) || { printf '%s\\n' "$output"; exit 1; }
    position=$(printf '%s\\n' "$output" | sed -n 's/.*Recovered position: /--wsrep-start-position=/p')
  fi
  status=0
  serve "$@" $position | watch || status=$?
  [ $status = ${CANNOT_JOIN} ] || exit $status
  echo 'faultline: restarting the server, because it cannot join the cluster'
  # The daemon of an unfinished state transfer outlives the server, and would block every later transfer.
  daemon=$(cat db/rsync_sst.pid 2>/dev/null) && grep -qsx rsync "/proc/$daemon/comm" && kill "$daemon" || :
  sleep 1
done
`;

/** Returns the login that `installServer` creates. */
export function loginAt(node: Node): Login {
  return { ...node.endpoint('client'), user: NAME, password: NAME, database: NAME };
}

/** Writes a node's configuration and creates its empty database. */
export async function installServer(node: Node, run: Run<MariadbOptions>): Promise<ExecResult> {
  const input = configOf(node, run);
  const result = await node.exec(['sh', '-c', INSTALL, 'sh', node.dataDir], { input, timeoutMs: 120_000 });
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
  return ['sh', '-c', START, 'sh', node.dataDir, savedComponent(node, run.cluster.nodes)];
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
