import { readFileSync } from 'node:fs';
import { FaultlineError, type CommandLine, type ExecResult, type Node, type Run } from '../../src/internal.js';
import type { Login } from '../sql/session.js';

type Script = 'prologue' | 'install-primary' | 'install-standby' | 'start';

/** The name of the database, and the name and password of an account that can use nothing else. */
const NAME = 'faultline';
/** The name and password of an account that can only replicate. It exists only if there are standbys. */
const REPLICATOR = 'replicator';
/** The exit code of postgres-prologue.sh if a program is missing. */
const NOT_INSTALLED = 127;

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
    ? node.exec(scriptCommand('install-primary', node, [NAME, REPLICATOR, ...standbys]), { input, timeoutMs })
    : node.exec(scriptCommand('install-standby', node, [node.name, linkTo(primary, node)]), { timeoutMs }));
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
  return scriptCommand('start', node, [host, String(port)]);
}

function scriptCommand(name: Script, node: Node, args: readonly string[]): CommandLine {
  return ['sh', '-c', readScript('prologue') + readScript(name), 'sh', node.dataDir, ...args];
}

/** Returns the text of one of the shell scripts beside this file. */
export function readScript(name: Script): string {
  return readFileSync(new URL(`./postgres-${name}.sh`, import.meta.url), 'utf8');
}
