import { FaultlineError, spawn, type ClusterContext, type ProvisionRequest } from '../../../src/internal.js';
import { orTimeout } from '../../shared/async.js';
import { AGENT_REQUESTS, type AgentClient } from '../../shared/helpers/agent-requests.js';
import { connectHelper } from '../../shared/helpers/helper-client.js';
import { toolEnvironment } from '../../shared/helpers/run-tool.js';
import { cachedCommand } from '../../shared/programs/bundle-files.js';
import { HOLDER_VARIABLE, marksOf } from '../../shared/programs/ledger.js';
import { signalGroup } from '../../shared/programs/process-table.js';

const READY_MS = 30_000;
/** The longest delay of a timer. An agent needs no lease here, because it dies with the controller. */
const FOREVER_MS = 2 ** 31 - 1;
const KEPT_CHARACTERS = 2000;

export const NODE_NAMESPACES = ['--net', '--uts', '--mount', '--ipc'] as const;

/** The process that keeps a node's namespaces alive between its programs. It runs the agent for link faults. */
export interface Holder {
  readonly pid: number;
  readonly agent: AgentClient;
}

/**
 * Creates a node's namespaces, runs the shell script in the file `setup` there, and waits for the agent. Throws
 * FaultlineError `holder-start`. If the holder dies later, the cluster is lost.
 */
export async function startHolder(
  name: string,
  setup: string,
  { runId, runDir, log }: Pick<ProvisionRequest, 'runId' | 'runDir' | 'log'>,
  { defer, onLost }: Pick<ClusterContext, 'defer' | 'onLost'>,
): Promise<Holder> {
  const config = JSON.stringify({ runId, self: name, lingerMs: 0, silenceMs: FOREVER_MS });
  const command = [...cachedCommand('link-agent.js'), config];
  // Entering the mount namespace again picks up a replaced root folder. Only a finished node is marked as one to enter.
  const script = `. "$0"; export ${HOLDER_VARIABLE}="$1"; shift; exec nsenter --mount=/proc/self/ns/mnt "$@"`;
  const child = spawn('unshare', [...NODE_NAMESPACES, 'sh', '-ec', script, setup, runDir, ...command], {
    env: { ...toolEnvironment(), ...marksOf(runId, name) },
    detached: true,
  });
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (errors = (errors + text).slice(-KEPT_CHARACTERS)));
  const failure = (why: string): Error =>
    new FaultlineError('holder-start', `${name}: cannot set up its namespaces: ${`${why}\n${errors}`.trim()}`, {
      hint: 'Run faultline doctor, or use --links relays.',
    });
  const ready = new Promise<Holder>((resolve, reject) => {
    child.once('error', (error) => reject(failure(error.message)));
    child.once('close', (code, signal) => reject(failure(signal ?? (errors === '' ? `exit code ${code}` : ''))));
    const { pid } = child;
    if (pid === undefined) return;
    const agent: AgentClient = connectHelper(AGENT_REQUESTS, {
      name,
      input: child.stdin,
      output: child.stdout,
      home: { name: 'namespace', hint: 'Something killed its process, so the run is void.' },
      onEvent: (event) =>
        event.event === 'ready' ? resolve({ pid, agent }) : log(`${name}: ${JSON.stringify(event)}`),
      onGone: onLost,
    });
    defer('stop', async () => {
      await agent[Symbol.asyncDispose]();
      signalGroup(pid, 'SIGKILL');
    });
  });
  return orTimeout(ready, READY_MS, (limitMs) => failure(`not ready after ${limitMs / 1000} s`));
}
