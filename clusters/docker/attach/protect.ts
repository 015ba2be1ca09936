import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import type Docker from 'dockerode';
import {
  FaultlineError,
  spawn,
  waitUntil,
  withTimeoutFactor,
  type ClusterContext,
  type ProvisionRequest,
} from '../../../src/internal.js';
import { allOf } from '../../shared/async.js';
import { bundleFolder } from '../../shared/programs/bundle-files.js';
import { inspect, startMsOf, upSince } from '../inspect.js';
import type { Project, Target } from './project.js';
import { takeLock, type LockRequest } from './lock.js';
import { restoreRun } from './restore.js';

/** The time that a restored node gets to become healthy, in addition to what its health check allows. */
const HEALTHY_MS = 15_000;

/** Locks a project and ensures that it is restored however the run ends. Must precede the first fault. */
export async function protect(
  docker: Docker,
  project: Project,
  image: string,
  request: LockRequest,
  { defer }: ClusterContext,
): Promise<void> {
  const guard = await startGuard(request.runId);
  defer('remove', async () => {
    await restoreRun(docker, request.runId).finally(() => guard.kill('SIGKILL'));
  });
  await takeLock(docker, project, image, request);
  defer('disconnect', async () => {
    await allOf(project.targets.map((target) => awaitHealth(docker, target, request)));
  });
}

/** The guard has its own session, so that it survives the end of the controller's process group. */
function startGuard(runId: string): Promise<ChildProcess> {
  const program = join(bundleFolder(), 'guard.js');
  const guard = spawn(process.execPath, [program, runId], {
    env: withTimeoutFactor(process.env),
    stdio: ['pipe', 'pipe', 'ignore'],
    detached: true,
  });
  return new Promise((resolve, reject) => {
    const fail = (cause: unknown): void => {
      const hint = 'Nothing was changed. Check the engine with faultline doctor --cluster docker.';
      reject(new FaultlineError('no-guard', 'the process that restores the project did not start', { cause, hint }));
    };
    guard.on('error', fail).on('exit', fail);
    guard.stdout.once('data', () => resolve(guard));
  });
}

async function awaitHealth(
  docker: Docker,
  { info, label }: Target,
  { clock, signal }: ProvisionRequest,
): Promise<void> {
  const isDone = async (): Promise<boolean> => {
    const now = await inspect(docker, info.Id);
    if (now === undefined || signal.aborted) return true;
    return upSince(now) !== undefined && (now.State.Health?.Status ?? 'healthy') === 'healthy';
  };
  const timeoutMs = HEALTHY_MS + startMsOf(info);
  await waitUntil(`${label} to be healthy again`, isDone, { clock, timeoutMs, intervalMs: 200 });
}
