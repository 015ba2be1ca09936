import { clientNodes, labelOf, type Cluster, type Node } from '../../src/control/cluster.js';
import { hasDisposableData, type Owned } from '../../src/control/ownership.js';
import { SeparateServers } from '../../src/control/separate-servers.js';
import { FaultlineError, isUsageError, messageOf, hintOf } from '../../src/errors.js';
import { Schedule } from '../../src/generator/schedule.js';
import { changesData } from '../../src/history/changes.js';
import { usageError } from '../../src/options/option-spec.js';
import type { DeployedSystem } from '../../src/plugin/known-database.js';
import { PATIENCE_MS, recoveryLimitMs } from '../../src/plugin/limits.js';
import type { Run } from '../../src/plugin/system.js';
import { trialKey } from '../../src/plugin/trial-key.js';
import type { TrialStep } from '../../src/plugin/workload.js';
import { NS_PER_MS, realClock, type Clock } from '../../src/time/clock.js';
import { retry } from '../../src/time/retry.js';
import { heeding } from '../../src/time/within.js';
import { stretched } from '../../src/time/timeout-factor.js';
import { ownershipOn } from '../../runner/registry/cluster-facts.js';
import { describeExit, exitWords } from '../../runner/shared/exits.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { setUpClient } from '../../runner/shared/client-hooks.js';
import { formatDuration } from '../../runner/shared/text.js';

/** Long enough to try every handshake on a server that stays silent. */
const ATTEMPT_MS = 20_000;
const PAUSE_MS = 250;
const CALL_MS = 5000;
/** A system that cannot say whether it is complete counts as complete after working for this long. */
const STEADY_MS = 10_000;
/** How long the servers of a new copy may take to join each other once its jobs are done. */
const FORMING_MS = 20_000;

/** How long the nodes of a deployment may take to answer for the first time. */
export function firstAnswerMs(provider: string, startMs?: number): number {
  return ownershipOn(provider).data === 'disposable' ? firstStartMs(startMs) : ATTEMPT_MS;
}

/** The same for nodes that faultline has just started. They may have to create their database first. */
export function firstStartMs(startMs = 0): number {
  return Math.max(PATIENCE_MS, startMs);
}

/** Says what the start waits for. Returns a function that adds the error of the last attempt. */
export function waitFor(what: string, { waiting }: Pick<Run, 'waiting'>) {
  waiting?.(what);
  return (error: unknown): void => waiting?.(`${what}: ${messageOf(error)}`);
}

/** `retry` for a deployment, which may never answer: each attempt has a time limit too. */
export function keepTrying<T>(
  attempt: (signal: AbortSignal) => Promise<T>,
  clock: Clock,
  limit: AbortSignal,
  onError?: (error: unknown) => void,
  pauseMs = PAUSE_MS,
): Promise<T> {
  const bounded = (): Promise<T> => {
    const signal = clock.within(ATTEMPT_MS, limit);
    return heeding(signal, attempt(signal));
  };
  return retry(bounded, { clock, signal: limit, pauseMs, onError });
}

function reportsSeparateServers(error: unknown): error is FaultlineError {
  // A plug-in cannot import the class, so it says so in its message.
  return error instanceof SeparateServers || (isUsageError(error) && error.message.includes('one cluster'));
}

/**
 * Wraps an attempt for `keepTrying`. Members join a new copy one by one, so the refusal of separate servers is final
 * only once it has stayed the same for a while, with no job at work.
 */
export function whileForming<T>(
  cluster: Owned & Pick<Cluster, 'jobs'>,
  attempt: (signal: AbortSignal) => Promise<T>,
  clock: Pick<Clock, 'now'> = realClock(),
): (signal: AbortSignal) => Promise<T> {
  let first: { readonly message: string; readonly atNs: number } | undefined;
  return (signal) =>
    attempt(signal).catch(async (error: unknown) => {
      if (!hasDisposableData(cluster) || !reportsSeparateServers(error)) throw error;
      const { message, hint } = error;
      if (first?.message !== message) first = { message, atNs: clock.now() };
      const { running = [] } = (await cluster.jobs?.().catch(() => undefined)) ?? {};
      const patienceMs = stretched(running.length > 0 ? 2 * FORMING_MS : FORMING_MS);
      if (clock.now() - first.atNs >= patienceMs * NS_PER_MS) throw error;
      throw new FaultlineError('forming', message, { hint, cause: error });
    });
}

/** Throws a usage error if a node has exited. Before the load, nothing restarts it, and no fault can be the cause. */
export function refuseExited(cluster: Pick<Cluster, 'nodes' | 'unexpectedExits'>): void {
  const [exit] = cluster.unexpectedExits();
  const node = cluster.nodes.find(({ name }) => name === exit?.node);
  if (exit === undefined || node === undefined) return;
  const { tail } = exit;
  if (tail.endsWith('out of memory)')) {
    throw usageError(
      `${labelOf(node)} ran out of memory during startup, and the kernel killed it`,
      'Raise its mem_limit, or give the engine more memory.',
    );
  }
  const note = describeExit(exit);
  if (note.isCrash && note.mayBeDeliberate !== true) {
    const hint = 'No fault was injected. Check the settings that the message concerns, or report it as a bug.';
    throw usageError(`${labelOf(node)} crashed before the load ${exitWords(note)}. Last output:\n${tail}`, hint);
  }
  throw usageError(
    `${labelOf(node)} exited during startup (${exit.signal ?? `exit code ${exit.code}`}):\n${tail}`,
    'Check that the project starts with empty volumes and without the internet.',
  );
}

async function assertComplete(system: DeployedSystem, { cluster }: Run, signal: AbortSignal): Promise<void> {
  for (const node of cluster.nodes) {
    const state = await node.state();
    if (state !== 'running') throw new Error(`${labelOf(node)} is ${state}`);
    if ((await node.instance?.isHealthy()) === false) throw new Error(`${labelOf(node)} fails its health check`);
  }
  await system.complete?.(cluster.nodes, signal);
}

/** Runs the client's `setup` once the cluster is complete, and tries it. Throws a usage error if either fails. */
export async function setUpWhenComplete(system: DeployedSystem, run: Run, signal: AbortSignal): Promise<void> {
  const { clock, cluster } = run;
  const limitMs = firstAnswerMs(cluster.provider, run.system.startMs);
  try {
    await requireComplete(system, run, limitMs, signal);
    run.waiting?.("the client's setup");
    await setUpClient(system.client, run, signal);
    if (system.probe === undefined) await requireTrial(system, run, clock.within(limitMs, signal));
  } catch (error) {
    refuseExitedCopy(run);
    throw error;
  }
  if (system.complete === undefined && run.nemeses.length > 0 && cluster.nodes.length > 1)
    await untilSteady(system, run, signal);
}

/** The containers of --attach keep their restart policy, so they may come back. */
function refuseExitedCopy({ cluster }: Run): void {
  if (hasDisposableData(cluster)) refuseExited(cluster);
}

async function requireComplete(system: DeployedSystem, run: Run, limitMs: number, signal: AbortSignal): Promise<void> {
  const { clock, cluster } = run;
  const attempt = (inTime: AbortSignal): Promise<void> => {
    refuseExitedCopy(run);
    return assertComplete(system, run, inTime);
  };
  try {
    const onError = waitFor('the cluster to be complete', run);
    await keepTrying(whileForming(cluster, attempt, clock), clock, clock.within(limitMs, signal), onError);
  } catch (cause) {
    if (isUsageError(cause)) throw cause;
    const message = `the cluster is not complete after ${formatDuration(stretched(limitMs))}: ${messageOf(cause)}`;
    const hint = "No fault was injected. Check the nodes' logs, and that the chosen nodes form one cluster.";
    throw new FaultlineError('incomplete', message, { kind: 'usage', hint: hintOf(cause) ?? hint, cause });
  }
}

/** An account that may not write or read, or a full database, would make a correct system look stuck. */
async function requireTrial({ client }: DeployedSystem, run: Run, limit: AbortSignal): Promise<void> {
  const workload = workloads[run.workload];
  if (workload === undefined) return;
  const first = new Schedule({ generator: workload.generator(run), threads: run.concurrency, seed: 0 }).decide(0);
  const hasKeys = first.kind === 'invoke' && first.op.key !== undefined;
  const node = clientNodes(run.cluster)[0] as Node;
  let attempts = 0;
  const perform = async ({ f, value }: TrialStep, signal: AbortSignal): Promise<void> => {
    refuseExitedCopy(run);
    await using opened = await client.open({ node, process: 0, thread: 0 }, run, signal);
    const call = { f, value, ...(hasKeys && { key: trialKey(attempts++) }) };
    const outcome = await opened.invoke(call, run.clock.within(CALL_MS, signal));
    if (outcome.type !== 'ok') throw new Error(outcome.error.message ?? outcome.error.code);
  };
  const steps = workload.trial?.filter(({ f }) => workload.operations[f]?.optional !== true) ?? [];
  const write = steps.find((step) => changesData(step, workload.operations));
  const read = steps.find((step) => !changesData(step, workload.operations));
  // Calls without keys share their data, so a value would turn up in the history. The client's setup must try those.
  if (write !== undefined && hasKeys) await requireFirst(WRITING, (signal) => perform(write, signal), run, limit);
  if (read !== undefined) await requireFirst(READING, (signal) => perform(read, signal), run, limit);
}

/** The words for a kind of access to the database. */
interface Access {
  readonly first: string;
  readonly refusal: string;
  readonly hint: string;
}

const WRITING: Access = {
  first: 'a first write',
  refusal: 'the database accepts no writes',
  hint: "Check that it has room for more data, and that the account may write the run's keys.",
};
const READING: Access = {
  first: 'a first read',
  refusal: 'the database accepts no reads',
  hint: "Check that the account may read the run's keys.",
};

async function requireFirst(
  access: Access,
  attempt: (signal: AbortSignal) => Promise<void>,
  run: Run,
  limit: AbortSignal,
): Promise<void> {
  try {
    await keepTrying(attempt, run.clock, limit, waitFor(access.first, run));
  } catch (error) {
    throw usageError(`${access.refusal}: ${messageOf(error)}`, hintOf(error) ?? access.hint);
  }
}

/** Members may still be finding each other after every health check has passed. */
async function untilSteady(system: DeployedSystem, run: Run, signal: AbortSignal): Promise<void> {
  if (system.probe === undefined) return;
  const { clock } = run;
  const limit = clock.within(recoveryLimitMs(run.system), signal);
  const onError = waitFor(`${formatDuration(STEADY_MS)} without an error (export ready to skip this)`, run);
  for (let sinceNs = clock.now(); !limit.aborted && clock.now() - sinceNs < STEADY_MS * NS_PER_MS;) {
    try {
      await heeding(limit, system.probe(run, limit));
    } catch (error) {
      if (!limit.aborted) onError(error);
      sinceNs = clock.now();
    }
    await clock.sleep(2 * PAUSE_MS, limit).catch(() => undefined);
  }
}

/** Waits until the cluster is complete again after its faults. */
export function untilComplete(system: DeployedSystem, run: Run, limit: AbortSignal): Promise<void> {
  const attempt = async (signal: AbortSignal): Promise<void> => {
    await assertComplete(system, run, signal);
    await system.probe?.(run, signal);
  };
  return keepTrying(attempt, run.clock, limit);
}

/** The same without the probe, whose writes would be missing from the history. */
export function untilRejoined(system: DeployedSystem, run: Run, limit: AbortSignal): Promise<void> {
  return keepTrying((signal) => assertComplete(system, run, signal), run.clock, limit);
}
