import type { ClusterProvider } from '../../src/control/cluster.js';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { Random } from '../../src/random/random.js';
import type { Run } from '../../src/plugin/run-context.js';
import { setUp, startNodes } from '../run/record/run-nodes.js';
import type { System } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import { realClock } from '../../src/time/clock.js';
import {
  checkAnswers,
  checkClosing,
  checkOperations,
  checkRestart,
  checkTimeouts,
  checkUnreachable,
  WRONG,
  checkLeader,
} from './checks.js';
import { failure, notChecked, ok, type Finding } from './finding.js';
import { checkLinks, watchLinks } from './links.js';
import { Trial } from './trial.js';

/** What is examined, and on what. */
export interface SystemExamination {
  readonly system: System;
  /** As its schema parsed them. */
  readonly systemOptions: unknown;
  readonly workload: Workload;
  readonly provider: ClusterProvider;
  readonly nodeCount: number;
  /** For data and logs of the nodes. */
  readonly dir: string;
  readonly signal: AbortSignal;
}

/** All checks in their order; each needs those before it. `links` and `leader` are some of several nodes. */
const CHECKS = [
  'starts',
  'operations',
  'leader',
  'answers',
  'closing',
  'time-outs',
  'deadlines',
  'retries',
  'restart',
  'stopping',
  'unreachable',
  'kill',
  'links',
  'removal',
] as const;

/**
 * Checks an adapter on real nodes before any fault is injected: whether it tells the truth about what happened to an
 * operation, and whether its programs can be stopped and started. What could not be checked is said, with the reason.
 * Rejects only if the signal is aborted.
 */
export async function* examineSystem(examination: SystemExamination): AsyncGenerator<Finding> {
  const reported = new Set<string>(examination.nodeCount === 1 ? ['links'] : []);
  if (!hasLeader(examination)) reported.add('leader');
  let why = 'what comes before it has to work first';
  try {
    for await (const finding of findings(examination)) {
      reported.add(finding.check);
      yield { workload: examination.workload.name, ...finding };
    }
  } catch (error) {
    examination.signal.throwIfAborted();
    const check = CHECKS.find((name) => !reported.has(name)) ?? 'removal';
    reported.add(check);
    why = 'an error came before it';
    yield {
      workload: examination.workload.name,
      ...failure(check, messageOf(error), error instanceof FaultlineError ? error.hint : undefined),
    };
  }
  for (const check of CHECKS)
    if (!reported.has(check)) yield { workload: examination.workload.name, ...notChecked(check, why) };
}

/** Whether there is a leader to be found among several nodes. */
function hasLeader({ system, nodeCount }: Pick<SystemExamination, 'system' | 'nodeCount'>): boolean {
  return nodeCount > 1 && system.primaries !== undefined;
}

async function* findings(examination: SystemExamination): AsyncGenerator<Finding> {
  const { workload, signal } = examination;
  const run = await provision(examination);
  let disposed = false;
  try {
    await startNodes(run, signal);
    await setUp(run, signal);
    yield ok(
      'starts',
      run.cluster.nodes.length === 1 ? 'the node answers' : `all ${run.cluster.nodes.length} nodes answer`,
    );
    const trial = new Trial(run, workload, signal);
    const links = await watchLinks(run);
    try {
      yield* afterStart(trial, workload, signal);
      if (links !== undefined) yield await checkLinks(trial, links, signal);
    } finally {
      if (typeof links === 'object') await links[Symbol.asyncDispose]();
      await trial.close();
    }
    disposed = true;
    await run.system.client.teardown?.(run);
    await run.cluster[Symbol.asyncDispose]();
    yield ok('removal', 'every program was ended');
  } finally {
    if (!disposed) {
      await run.system.client.teardown?.(run).catch(() => undefined);
      await run.cluster[Symbol.asyncDispose]();
    }
  }
}

async function* afterStart(trial: Trial, workload: Workload, signal: AbortSignal): AsyncGenerator<Finding> {
  const operations = await checkOperations(trial, workload);
  yield operations;
  const { run } = trial;
  if (hasLeader({ system: run.system, nodeCount: trial.nodes.length })) yield await checkLeader(run, signal);
  yield await checkAnswers(trial);
  yield await checkClosing(trial, signal);
  if (operations.status === 'failed') return;
  const timeouts = await checkTimeouts(trial, workload);
  yield* timeouts;
  if (timeouts.some(({ check, status }) => check === 'retries' && status === 'failed')) return;
  const restart = trial.wrong ? notChecked('restart', WRONG) : await checkRestart(trial, 'SIGTERM', signal);
  yield restart;
  yield* await checkUnreachable(trial);
  const { durable = true } = run.system;
  const why = trial.wrong
    ? WRONG
    : restart.status === 'failed'
      ? 'a clean restart failed already: see restart'
      : durable
        ? undefined
        : 'it does not keep its data (durable: false)';
  yield why === undefined ? await checkRestart(trial, 'SIGKILL', signal) : notChecked('kill', why);
}

async function provision({
  system,
  workload,
  systemOptions,
  provider,
  nodeCount,
  dir,
  signal,
}: SystemExamination): Promise<Run> {
  const clock = realClock();
  const random = Random.fromSeed(1);
  const id = `fl-doctor-${process.pid.toString(36)}-${clock.wallMs().toString(36)}`;
  const log = (): void => undefined;
  const cluster = await provider.provision({
    runId: id,
    runDir: dir,
    nodeCount,
    ports: system.ports,
    peerPorts: system.peerPorts,
    clock,
    random: random.fork('cluster'),
    ...(system.image === undefined ? {} : { image: system.image }),
    ...(system.packages === undefined ? {} : { packages: system.packages }),
    needs: [],
    log,
    signal,
  });
  return {
    id,
    seed: 1,
    random: random.fork('run'),
    clock,
    cluster,
    system,
    workload: workload.name,
    concurrency: Math.max(2, nodeCount),
    nemeses: [],
    needs: [],
    timeMs: 1000,
    rate: 0,
    damage: 'minority',
    systemOptions,
    log,
  };
}
