import { FaultlineError, type CommandLine, type Node, type Run } from '../../src/internal.js';
import { QUEUE } from './rabbitmq-client.js';
import type { RabbitmqOptions } from './rabbitmq-options.js';
import { statusServer } from './status.js';

/** Erlang's net_ticktime, which defaults to 60. A silent member is dropped after this time, give or take 25%. */
export const TICK_SECONDS = 4;

/** The packages put wrappers on the PATH that switch to the user rabbitmq. This folder has the real scripts. */
const SET_PATH = 'PATH=/usr/lib/rabbitmq/bin:$PATH';

/** Nodes share a few cores, so each gets one scheduler that is not pinned to a core and does not spin. */
const ERLANG_FLAGS = '+S 1:1 +SDcpu 1:1 +stbt u +sbwt none +sbwtdcpu none +sbwtdio none +P 32768 +Q 8192';

/**
 * Rewrites the configuration at every start, because disk faults may have damaged it. Starts epmd as a child, because
 * Erlang would detach it. Replaces the shell with Erlang, so that a crash has its real exit code.
 */
const START = `set -e
${SET_PATH}
cd "$HOME"
printf '%s\\n' "$1" > rabbitmq.conf
(umask 077; printf %s "$2" > .erlang.cookie)
epmd &
RUNNING_UNDER_SYSTEMD=true exec rabbitmq-server -eval "$3"`;

/** Throws FaultlineError if the node lacks the server. */
export async function checkInstalled(node: Node): Promise<void> {
  const { exitCode } = await node.exec(['sh', '-c', `${SET_PATH}; command -v rabbitmq-server && command -v epmd`]);
  if (exitCode === 0) return;
  throw new FaultlineError('not-installed', `RabbitMQ is not installed on ${node.name}`, {
    kind: 'usage',
    hint: 'Put rabbitmq-server and epmd on the PATH (on Debian: apt install rabbitmq-server), or use --cluster docker.',
  });
}

/** Builds the server command. The node uses none of the files of a server that is installed on the machine. */
export function serverProgram(node: Node, run: Run<RabbitmqOptions>): CommandLine {
  return ['env', ...environmentOf(node), 'sh', '-c', START, 'sh', configOf(run), run.id, statusServer(node)];
}

/** Sets the policy that mirrors the classic queue on all nodes. */
export async function mirrorQueue(node: Node): Promise<void> {
  const policy = JSON.stringify({ 'ha-mode': 'all', 'ha-sync-mode': 'automatic' });
  const script = `${SET_PATH}; exec rabbitmqctl set_policy mirrored '^${QUEUE}$' '${policy}'`;
  const { exitCode, stderr } = await node.exec(['env', ...environmentOf(node), 'sh', '-c', script]);
  if (exitCode !== 0) throw new Error(`cannot mirror the queue: ${stderr.trim()}`);
}

function environmentOf({ name, dataDir }: Node): readonly string[] {
  return [
    `HOME=${dataDir}`,
    `ERL_FLAGS=${ERLANG_FLAGS}`,
    'ERL_CRASH_DUMP_SECONDS=0',
    `RABBITMQ_NODENAME=rabbit@${name}`,
    // A connection whose setup outlasts the tick time is dropped as soon as it is up.
    `RABBITMQ_SERVER_ERL_ARGS=-kernel net_ticktime ${TICK_SECONDS} -kernel net_setuptime ${TICK_SECONDS / 2}`,
    `RABBITMQ_CONF_ENV_FILE=${dataDir}/rabbitmq-env.conf`,
    `RABBITMQ_CONFIG_FILE=${dataDir}/rabbitmq.conf`,
    `RABBITMQ_CONFIG_FILES=${dataDir}/conf.d`,
    `RABBITMQ_ADVANCED_CONFIG_FILE=${dataDir}/advanced.config`,
    `RABBITMQ_ENABLED_PLUGINS_FILE=${dataDir}/enabled_plugins`,
    `RABBITMQ_MNESIA_BASE=${dataDir}/mnesia`,
    `RABBITMQ_LOG_BASE=${dataDir}`,
    'RABBITMQ_LOGS=-',
  ];
}

function configOf({ cluster, systemOptions }: Run<RabbitmqOptions>): string {
  return [
    'cluster_formation.peer_discovery_backend = classic_config',
    ...cluster.nodes.map(({ name, index }) => `cluster_formation.classic_config.nodes.${index + 1} = rabbit@${name}`),
    // The first node finds no cluster to join, and would keep looking for five seconds.
    'cluster_formation.discovery_retry_limit = 1',
    'cluster_formation.discovery_retry_interval = 50',
    `cluster_partition_handling = ${systemOptions.partitions}`,
    'loopback_users = none',
    'log.console.use_colors = off',
    'log.connection.level = error',
  ].join('\n');
}
