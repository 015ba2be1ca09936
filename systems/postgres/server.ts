import { FaultlineError, type CommandLine, type ExecResult, type Node, type Run } from '../../src/index.js';
import type { Login } from '../sql/session.js';

/** The name of the database, and the name and password of an account that can use nothing else. */
const NAME = 'faultline';
/** The name and password of an account that can only replicate. It exists only if there are standbys. */
const REPLICATOR = 'replicator';
const NOT_INSTALLED = 127;

/** Starts every script. Their first argument is the node's data folder. */
export const PROLOGUE = `
set -e
cd "$1"
shift
# Debian and Red Hat keep each version's programs in a folder that is not on the PATH.
for bin in $(ls -d /usr/lib/postgresql/*/bin /usr/pgsql-*/bin 2>/dev/null | sort -rV); do PATH=$PATH:$bin; done
command -v initdb >/dev/null || exit ${NOT_INSTALLED}
as=
if [ "$(id -u)" = 0 ]; then
  # PostgreSQL refuses to run as root. In a user namespace it sees another user ID, while root still owns its files.
  as='unshare --user --map-user=65534 --map-group=65534'
  if ! $as test -w "$PWD" 2>/dev/null; then
    chown -R postgres .
    as='setpriv --reuid=postgres --regid=postgres --clear-groups'
  fi
fi
`;

/** Its arguments are the standbys. Each gets a slot, so that the log that it misses during a fault is kept. */
const INSTALL_PRIMARY = `${PROLOGUE}
$as initdb -D pg -U postgres -A reject --no-locale --no-sync
cat >>pg/postgresql.conf
echo 'host ${NAME} ${NAME} all password' >pg/pg_hba.conf
[ $# = 0 ] || echo 'host replication ${REPLICATOR} all password' >>pg/pg_hba.conf
{
  echo "CREATE USER ${NAME} PASSWORD '${NAME}'"
  echo 'CREATE DATABASE ${NAME} OWNER ${NAME}'
  [ $# = 0 ] || echo "CREATE USER ${REPLICATOR} REPLICATION PASSWORD '${REPLICATOR}'"
  for standby; do echo "SELECT pg_create_physical_replication_slot('$standby', true)"; done
} | $as postgres --single -F -D pg -c exit_on_error=on -c synchronous_commit=local postgres
`;

/** Its arguments are the standby's name and how it reaches the primary, which is being installed at the same time. */
const INSTALL_STANDBY = `${PROLOGUE}
end=$(($(date +%s) + 90))
until pg_isready -q -d "$2" || [ "$(date +%s)" -gt $end ]; do sleep 0.2; done
# The log is fetched, because on a busy machine a stream may stall for longer than the short wal_sender_timeout.
$as pg_basebackup -D pg -d "$2" --wal-method fetch --write-recovery-conf --checkpoint fast --no-sync
echo "primary_slot_name = '$1'" >>pg/postgresql.auto.conf
`;

const START = `${PROLOGUE}
# A crash before the server has synced its lock file leaves one without a process ID, which an operator must remove.
grep -qs '^[0-9]' pg/postmaster.pid || rm -f pg/postmaster.pid
exec $as postgres -D pg -k '' -h "$1" -p "$2"
`;

const SETTINGS = `
# Shared memory in files is removed with the node, even if the server was killed.
dynamic_shared_memory_type = mmap
shared_buffers = 32MB
max_connections = 500
`;

/** Standbys copy these from the primary. */
const replicationSettings = (standbys: number): string => `
synchronous_standby_names = 'ANY 1 (*)'
hot_standby_feedback = on
max_replication_slots = ${standbys}
# A broken connection keeps its sender until it times out.
max_wal_senders = ${4 * standbys}
# With the defaults, replication may resume only a minute after a partition.
wal_sender_timeout = 5s
wal_receiver_timeout = 5s
wal_retrieve_retry_interval = 200ms
`;

/** Returns the login that `installServer` creates. */
export function loginAt(node: Node): Login {
  return { ...node.endpoint('client'), user: NAME, password: NAME, database: NAME };
}

/** Creates the empty database on the first node, and a standby of it on any other. */
export async function installServer(node: Node, { cluster }: Run, synchronousCommit: string): Promise<ExecResult> {
  const [primary = node.name, ...standbys] = cluster.nodes.map(({ name }) => name);
  const replication = standbys.length === 0 ? '' : replicationSettings(standbys.length);
  const input = `${SETTINGS}synchronous_commit = ${synchronousCommit}\n${replication}`;
  const timeoutMs = 120_000;
  const result = await (node.name === primary
    ? node.exec(['sh', '-c', INSTALL_PRIMARY, 'sh', node.dataDir, ...standbys], { input, timeoutMs })
    : node.exec(['sh', '-c', INSTALL_STANDBY, 'sh', node.dataDir, node.name, linkTo(primary, node)], { timeoutMs }));
  if (result.exitCode !== NOT_INSTALLED) return result;
  const why = result.stderr.trim() || 'initdb is not installed';
  throw new FaultlineError('not-installed', `cannot run PostgreSQL on ${node.name}: ${why}`, {
    kind: 'usage',
    hint: 'On Debian, run "apt-get install postgresql". Elsewhere, put initdb and postgres on the PATH.',
  });
}

function linkTo(primary: string, standby: Node): string {
  const { host, port } = standby.peer(primary, 'client');
  const login = `user=${REPLICATOR} password=${REPLICATOR} application_name=${standby.name}`;
  return `host=${host} port=${port} ${login} connect_timeout=2`;
}

/** Returns the command for every start of a node. */
export function serverCommand(node: Node): CommandLine {
  const { host, port } = node.listen('client');
  return ['sh', '-c', START, 'sh', node.dataDir, host, String(port)];
}
