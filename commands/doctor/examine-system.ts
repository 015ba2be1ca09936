import { chmodSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf, hintOf } from '../../src/errors.js';
import type { Run } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import { realClock } from '../../src/time/clock.js';
import type { ControllerTask } from '../../runner/run/controller/protocol.js';
import { partsOf } from '../../runner/run/plan/parts.js';
import { provision } from '../../runner/run/record/provision.js';
import { reviveNodes, setUp, startNodes } from '../../runner/run/record/run-nodes.js';
import type { Target } from '../../runner/run/target.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { admitClients, unlessBreached, type Admission } from '../../runner/shared/breach.js';
import { tearDownClient } from '../../runner/shared/client-hooks.js';
import {
  checkAnswers,
  checkClosing,
  checkErrors,
  checkOperations,
  checkRestart,
  checkTimeouts,
  checkUnreachable,
  WRONG,
} from './checks.js';
import { checkControl, controlsOf, type Control } from './controls.js';
import { failure, isFailure, notChecked, ok, type DoctorFinding } from './finding.js';
import { checkLeader, hasLeader } from './leaders.js';
import { checkLinks, watchLinks } from './links.js';
import { checkOptional, OPTIONAL, optionalOperations } from './optional-operations.js';
import { DoctorTrial } from './trial.js';

/** All checks, in order. Each depends on the earlier ones. */
const CHECKS = [
  'starts',
  'operations',
  'leader',
  'answers',
  'closing',
  OPTIONAL,
  'compact',
  'transfer',
  'members',
  'time-outs',
  'deadlines',
  'retries',
  'restart',
  'stopping',
  'unreachable',
  'kill',
  'links',
  'errors',
  'removal',
] as const;

/** A plan to check an adapter with. The nodes' data and logs go to `runDir`. */
export interface Examination {
  readonly plan: StoredPlan;
  readonly runId: string;
  readonly runDir: string;
}

/** What the user's code offers besides the operations of the usual load. */
interface Extras {
  readonly operations: readonly string[];
  readonly controls: readonly Control[];
}

/** Creates a folder for the data and logs of the nodes. */
export function newFolder(): string {
  const dir = mkdtempSync(join(tmpdir(), 'faultline-doctor-'));
  // The system may run as another user, who must be able to reach its subfolder.
  chmodSync(dir, 0o711);
  return dir;
}

export function examinationOf(plan: StoredPlan, runDir: string): Examination {
  const runId = `fl-doctor-${process.pid.toString(36)}-${realClock().wallMs().toString(36)}`;
  // Local nodes' traffic and connections are observed only if a nemesis needs the links. No partition is injected.
  const nemeses = plan.links !== undefined && plan.nodes > 1 ? ['partition'] : plan.nemeses;
  return { plan: { ...plan, nemeses, concurrency: Math.max(2, plan.nodes), timeMs: 1000, rate: 0 }, runId, runDir };
}

export const examineTask: ControllerTask<Examination, DoctorFinding, void> = {
  name: 'examine',
  async run(target, examination, send, signal) {
    for await (const finding of examineSystem(target, examination, signal)) send(finding);
  },
};

/**
 * Checks on real nodes that an adapter reports outcomes correctly and that its programs can be stopped and restarted.
 * Skipped checks are reported with a reason. Rejects only if the signal is aborted.
 */
async function* examineSystem(
  target: Target,
  examination: Examination,
  signal: AbortSignal,
): AsyncGenerator<DoctorFinding> {
  const { plan } = examination;
  const { workload } = plan;
  const reported = new Set(needlessChecks(target, plan));
  let why = 'an earlier check must pass first';
  try {
    for await (const finding of findings(target, examination, signal)) {
      reported.add(finding.check);
      yield { workload, ...finding };
    }
  } catch (error) {
    signal.throwIfAborted();
    const check = CHECKS.find((name) => !reported.has(name)) ?? 'removal';
    reported.add(check);
    why = 'an earlier check ended with an error';
    yield { workload, ...failure(check, messageOf(error), hintOf(error)) };
  }
  const unreported = CHECKS.filter((check) => !reported.has(check));
  for (const check of unreported) yield { workload, ...notChecked(check, why) };
}

function extrasOf({ system, traits }: Target, plan: StoredPlan): Extras {
  if (!traits.hasUsersDriver) return { operations: [], controls: [] };
  return { operations: optionalOperations(plan), controls: controlsOf(system, plan.nodes) };
}

/** The checks for which the system has nothing to check. */
function needlessChecks(target: Target, plan: StoredPlan): readonly string[] {
  const { operations, controls } = extrasOf(target, plan);
  const isNeeded = {
    links: plan.nodes > 1,
    errors: target.system.client.examine !== undefined,
    leader: hasLeader(target.system, plan.nodes),
    [OPTIONAL]: operations.length > 0,
    compact: controls.includes('compact'),
    transfer: controls.includes('transfer'),
    members: controls.includes('members'),
  };
  return Object.entries(isNeeded).flatMap(([check, needed]) => (needed ? [] : check));
}

async function* findings(
  target: Target,
  { plan, ...place }: Examination,
  signal: AbortSignal,
): AsyncGenerator<DoctorFinding> {
  const parts = partsOf(target, plan);
  const { workload } = parts;
  const run = await provision(plan, parts, place, signal);
  Object.assign(run, { preparesForFaults: true } satisfies Partial<Run>);
  using clients = admitClients(run.cluster, run.system.ports, target.provider, parts.files);
  const fenced = (step: (run: Run, limit: AbortSignal) => Promise<unknown>): Promise<unknown> =>
    unlessBreached(run.cluster, signal, (limit) => clients.run(() => step(run, limit)));
  let disposed = false;
  try {
    await fenced(startNodes);
    await fenced(setUp);
    yield ok(
      'starts',
      run.cluster.nodes.length === 1 ? 'the node answers' : `all ${run.cluster.nodes.length} nodes answer`,
    );
    const trial = new DoctorTrial(run, workload, target.traits.remedies, signal);
    const links = await watchLinks(run);
    try {
      yield* eachWithin(clients, afterStart(trial, workload, extrasOf(target, plan), signal));
      if (links !== undefined) yield await checkLinks(trial, links, signal);
      if (run.system.client.examine !== undefined) {
        await reviveNodes(run, signal);
        yield await clients.run(() => checkErrors(trial, signal));
      }
    } finally {
      if (typeof links === 'object') await links[Symbol.asyncDispose]();
      await trial.close();
    }
    disposed = true;
    await clients.run(() => tearDownClient(run.system.client, run)).finally(() => run.cluster[Symbol.asyncDispose]());
    yield ok('removal', 'all programs were stopped');
  } finally {
    if (!disposed) {
      await clients.run(() => tearDownClient(run.system.client, run)).catch(() => undefined);
      await run.cluster[Symbol.asyncDispose]();
    }
  }
}

/** A generator resumes in the scope of whoever asks for its next value. */
function eachWithin<T>(clients: Admission, steps: AsyncGenerator<T>): AsyncIterable<T> {
  return { [Symbol.asyncIterator]: () => ({ next: () => clients.run(() => steps.next()) }) };
}

async function* afterStart(
  trial: DoctorTrial,
  workload: Workload,
  extras: Extras,
  signal: AbortSignal,
): AsyncGenerator<DoctorFinding> {
  const operations = await checkOperations(trial, workload);
  yield operations;
  const { run } = trial;
  if (hasLeader(run.system, trial.nodes.length)) yield await checkLeader(run, signal);
  yield await checkAnswers(trial);
  yield await checkClosing(trial, signal);
  if (isFailure(operations)) return;
  yield* checkExtras(trial, workload, extras, signal);
  const timeouts = await checkTimeouts(trial, workload);
  yield* timeouts;
  if (timeouts.some((finding) => finding.check === 'retries' && isFailure(finding))) return;
  const restart = trial.wrong ? notChecked('restart', WRONG) : await checkRestart(trial, 'SIGTERM', signal);
  yield restart;
  yield* await checkUnreachable(trial);
  const why = whyNoKill(trial, restart);
  yield why === undefined ? await checkRestart(trial, 'SIGKILL', signal) : notChecked('kill', why);
}

async function* checkExtras(
  trial: DoctorTrial,
  workload: Workload,
  { operations, controls }: Extras,
  signal: AbortSignal,
): AsyncGenerator<DoctorFinding> {
  if (operations.length > 0)
    yield trial.wrong ? notChecked(OPTIONAL, WRONG) : await checkOptional(trial.run, workload, operations, signal);
  for (const control of controls) yield await checkControl(control, trial, signal);
}

/** Explains why killing all nodes would tell nothing new, if that is so. */
function whyNoKill(trial: DoctorTrial, restart: DoctorFinding): string | undefined {
  if (trial.wrong) return WRONG;
  if (isFailure(restart)) return 'the restart check has already failed';
  const { durable, survivesOneLoss, unbearable = {} } = trial.run.system;
  if (survivesOneLoss === true) return unbearable['kill'];
  if (durable === false) return 'the system does not persist its data (durable is false)';
  return unbearable['kill'] ?? unbearable['kill/all'];
}
