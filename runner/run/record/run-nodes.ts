import { FaultlineError, isUsageError, messageOf } from '../../../src/errors.js';
import { labelOf, type Node } from '../../../src/control/cluster.js';
import { firstStartWaitMs, startLimitMs, startWaitMs, toRaiseLimit, whySilent } from '../../../src/plugin/limits.js';
import { whyUnreachable } from '../../../src/plugin/reach.js';
import type { Run } from '../../../src/plugin/system.js';
import { callOff, heeding } from '../../../src/time/within.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import { setUpClient } from '../../shared/client-hooks.js';
import { blameJob } from '../../shared/jobs.js';
import { explained, listensOnLoopback, ONLY_LOOPBACK } from './isolation.js';

/** Time after the deadline in which `ready` can still report its own error, in milliseconds. */
const READY_GRACE_MS = 500;
const STATE_POLL_MS = 1000;

/**
 * Installs and starts the system on every node, and waits until each answers. Throws FaultlineError `node-start` that
 * names the node and quotes its log.
 */
export async function startNodes(run: Run, signal: AbortSignal): Promise<void> {
  const steps = new Map<Node, string>();
  const start = (node: Node): Promise<void> =>
    startNode(node, run, signal, (step) => {
      if (step === undefined) steps.delete(node);
      else steps.set(node, step);
      const [first] = steps.values();
      const nodes = [...steps.keys()].filter((each) => steps.get(each) === first);
      if (first !== undefined) run.waiting?.(`${nodes.map(labelOf).join(', ')} to ${first}`);
    });
  await Promise.all(run.cluster.nodes.map(start)).catch(async (error: unknown) => {
    throw signal.aborted ? error : await blameJob(run.cluster, explained(error, run));
  });
}

/** Runs the client's `setup` once the nodes are ready. Throws FaultlineError `setup` if it fails. */
export async function setUp(run: Run, signal: AbortSignal): Promise<void> {
  const { name, client } = run.system;
  try {
    if (client.setup !== undefined) run.waiting?.("the client's setup");
    await setUpClient(client, run, signal);
  } catch (error) {
    signal.throwIfAborted();
    if (isUsageError(error)) throw await blameJob(run.cluster, error);
    const failure = new FaultlineError('setup', `the client of ${name}: setup failed: ${messageOf(error)}`, {
      cause: error,
      hint:
        run.cluster.nodes[0]?.instance === undefined
          ? 'setup runs as soon as every node is ready. If the database was still starting, define a ready function ' +
            'that throws until the database can serve the requests of setup.'
          : "No fault was injected. Check the nodes' logs, and that the database accepts and replicates writes.",
    });
    throw await blameJob(run.cluster, explained(failure, run));
  }
}

/** `onStep` receives what the node has yet to do, and nothing once it is ready. */
async function startNode(node: Node, run: Run, signal: AbortSignal, onStep: (step?: string) => void): Promise<void> {
  const { system } = run;
  if (system.install !== undefined) onStep('be installed');
  // It gets no signal, and its promise never settles after an `error` event without a listener.
  await heeding(signal, Promise.resolve(system.install?.(node, run)));
  signal.throwIfAborted();
  onStep('start');
  await system.start(node, run);
  onStep(node.instance === undefined ? 'be ready' : 'accept connections');
  const ready = new AbortController();
  const stop = run.clock.within(firstStartWaitMs(system, node), signal, ready.signal);
  try {
    await Promise.race([system.ready(node, run, stop), deathOf(node, run, stop), seclusionOf(node, run, stop)]);
    onStep();
  } catch (error) {
    signal.throwIfAborted();
    if (isUsageError(error)) throw error;
    throw endOf(node, run, 'during startup') ?? (await silence(node, run, error));
  } finally {
    callOff(ready);
  }
}

/** Returns an error with the node's last output if its program exited unexpectedly. */
export function endOf(node: Node, { cluster }: Run, when: string): FaultlineError | undefined {
  const exit = cluster.unexpectedExits().findLast(({ node: name }) => name === node.name);
  if (exit === undefined) return undefined;
  const how = exit.signal === null ? `exit code ${exit.code}` : exit.signal;
  const what = `${node.name} exited ${when} (${how}). Last output:\n${indent(exit.tail)}`;
  return new FaultlineError('node-start', what, { hint: `The full log is in ${node.logDir}.` });
}

/** Creates the error for a running node that did not become ready, stating whether its port is reachable. */
async function silence(node: Node, run: Run, cause: unknown): Promise<FaultlineError> {
  const [port] = run.system.ports;
  const endpoint = port === undefined ? undefined : node.endpoint(port);
  const why = endpoint === undefined || run.cluster.exchange !== undefined ? undefined : await whyUnreachable(endpoint);
  const where = endpoint === undefined ? '' : ` at ${endpoint.host}:${endpoint.port}`;
  const limitMs = firstStartWaitMs(run.system, node);
  const limit = `within ${stretched(limitMs) / 1000} s of starting`;
  const more = `startMs: ${2 * limitMs} allows ${stretched(2 * limitMs) / 1000} s`;
  const remedy =
    node.instance === undefined
      ? toRaiseLimit(run.system, `raise the limit in the adapter of ${run.system.name} (${more})`)
      : 'give its container a health check with a longer start_period';
  const longer = `If the node needs more time, ${remedy}.`;
  const log = `Its log is in ${node.logDir}.`;
  if (why !== undefined) {
    if (endpoint !== undefined && (await listensOnLoopback(node, endpoint.port, run)))
      return new FaultlineError('node-start', `${node.name} cannot be reached${where}: ${ONLY_LOOPBACK}`, {
        cause,
        hint: log,
      });
    const hint =
      `${longer} Otherwise, check that it is running, that its host name resolves and that no firewall blocks it. ` +
      `${log}`;
    return new FaultlineError('node-start', `${node.name} cannot be reached${where} ${limit}: ${why}`, { cause, hint });
  }
  const what = `${node.name} does not answer${where} ${limit}, although it accepts connections: ${messageOf(cause)}`;
  return new FaultlineError('node-start', what, { cause, hint: `${longer} ${log}` });
}

/** Rejects when the node's program exits unexpectedly. */
async function deathOf(node: Node, run: Run, signal: AbortSignal): Promise<never> {
  for (;;) {
    if (run.cluster.unexpectedExits().some(({ node: name }) => name === node.name))
      throw new FaultlineError('node-died', `${node.name} has exited`);
    // At the deadline, let `ready` reject first, because its error is more informative.
    await run.clock.sleep(50, signal).catch(() => run.clock.sleep(READY_GRACE_MS).then(() => signal.throwIfAborted()));
  }
}

/** Rejects after the usual time for a start if the node listens where no client can reach it. It is not merely slow. */
async function seclusionOf(node: Node, run: Run, signal: AbortSignal): Promise<never> {
  const [port] = run.system.ports;
  const usualMs = startLimitMs(run.system);
  if (port !== undefined && firstStartWaitMs(run.system, node) > usualMs) {
    await run.clock.sleep(stretched(usualMs), signal);
    const endpoint = node.endpoint(port);
    const isUnreachable = (await whyUnreachable(endpoint)) !== undefined;
    if (isUnreachable && (await listensOnLoopback(node, endpoint.port, run))) throw new Error(ONLY_LOOPBACK);
  }
  return new Promise(() => undefined);
}

/**
 * Resumes or restarts every program that is not running, and waits until all nodes are ready. With `mayEnd`, a program
 * may exit again without counting as a crash. With `isHurried`, it gets only the usual time for a start. Returns a
 * message for each node that did not come up.
 */
export async function reviveNodes(
  run: Run,
  signal: AbortSignal,
  { isHurried = false, ...options }: { readonly mayEnd?: boolean; readonly isHurried?: boolean } = {},
): Promise<readonly string[]> {
  const failures = await Promise.all(
    run.cluster.nodes.map(async (node) => {
      const limitMs = isHurried ? startLimitMs(run.system) : startWaitMs(run.system, node);
      const over = new AbortController();
      let inTime = signal;
      try {
        const state = await node.state();
        if (state === 'paused') await node.signal('SIGCONT');
        if (state === 'stopped') await node.restart(options);
        inTime = run.clock.within(limitMs, signal, over.signal);
        if (limitMs > startLimitMs(run.system)) void abortOnceStopped(node, run, over);
        await run.system.ready(node, run, inTime);
        // An earlier restart may have allowed the program to exit.
        if (options.mayEnd !== true) node.expectEnd(false);
        return [];
      } catch (error) {
        const hasEnded = (await node.lastEnd().catch(() => undefined)) !== undefined && inTime !== signal;
        const why = hasEnded ? 'it exited after its restart' : whySilent(error, inTime, signal, run.system, limitMs);
        return [`${node.name}: ${why}`];
      } finally {
        callOff(over);
      }
    }),
  );
  return failures.flat();
}

/** Only a node that is still running gets more than the usual time for its start. */
async function abortOnceStopped(node: Node, { clock, system }: Run, wait: AbortController): Promise<void> {
  try {
    await clock.sleep(stretched(startLimitMs(system)), wait.signal);
    while ((await node.state()) !== 'stopped') await clock.sleep(STATE_POLL_MS, wait.signal);
  } catch {
    // The wait is over, or must run to its limit.
    return;
  }
  callOff(wait);
}

function indent(text: string): string {
  return text
    .trimEnd()
    .split('\n')
    .map((line) => `    ${line}`)
    .join('\n');
}
