import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import {
  FaultlineError,
  hintOf,
  messageOf,
  realClock,
  type CleanOptions,
  type Leftover,
} from '../../../src/internal.js';
import { allOf } from '../../shared/async.js';
import { removalCommand } from '../../shared/links/removal.js';
import { sweepRun } from '../clean.js';
import { ENGINE_MS, ignoringGone, reasonOf, removeContainer, withDeadline } from '../deadline.js';
import { controllerLives, helperIdentity } from '../labels.js';
import { runOnce } from '../program/exec.js';
import { inspect, nameOf, upSince } from '../inspect.js';
import { locksOn, type Lock } from './lock.js';

/** How long a container may take to stop before a restart kills it. */
const STOP_SECONDS = 3;
/** In the JSON of the engine's events. */
const OTHER_THAN_SIGHUP = /"signal":"(?!1")/;

/**
 * Restores the project that a run has locked, if any, and unlocks it. This needs nothing but the lock, so the end of a
 * run, the guard and `faultline clean` all do the same. Throws FaultlineError `not-restored`, and then keeps the lock.
 */
export async function restoreRun(docker: Docker, runId: string): Promise<void> {
  const lock = (await locksOn(docker)).find((held) => held.runId === runId);
  if (lock === undefined) return;
  try {
    // Agents and tracers go first, so that they change nothing afterward. The second sweep reports failures.
    await sweepRun(docker, runId).catch(() => undefined);
    await allOf(lock.nodes.map((node) => restoreNode(docker, lock, node)));
    await sweepRun(docker, runId);
    await removeContainer(docker.getContainer(lock.id), 'the lock');
  } catch (cause) {
    const hint = `${hintOf(cause) ?? 'Fix the cause.'} Then run faultline clean --run ${runId}.`;
    // As the error's cause, a timeout would replace this hint with its own.
    throw new FaultlineError('not-restored', `could not restore "${lock.project}": ${reasonOf(cause)}`, { hint });
  }
}

/** Restores the projects of runs whose controller is gone, and returns a line for each. */
export async function restoreAbandoned(docker: Docker, options: CleanOptions): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const { project, runId, controller } of await locksOn(docker)) {
    const lives = controllerLives(controller);
    const isSelected = options.runId === undefined || options.runId === runId;
    if (lives === true || !isSelected) continue;
    const what = `the containers of "${project}" after run ${runId}`;
    if (lives === undefined && options.runId === undefined) {
      lines.push(`left alone: "${project}" may still be under test (to restore it: faultline clean --run ${runId})`);
    } else if (options.dryRun) {
      lines.push(`would restore ${what}`);
    } else {
      await restoreRun(docker, runId).then(
        () => lines.push(`restored ${what}`),
        (error: unknown) => options.onFailure?.(messageOf(error)),
      );
    }
  }
  return lines;
}

export async function abandonedOn(docker: Docker): Promise<readonly Leftover[]> {
  return (await locksOn(docker))
    .filter(({ controller }) => controllerLives(controller) === false)
    .map(({ runId, folder }) => ({ kind: 'unrestored project', runId, folder }));
}

/** Restarts the sidecars that are down or still in the namespaces of a node's earlier start. */
export async function reviveSidecars(docker: Docker, node: string, sidecars: readonly string[]): Promise<void> {
  for (const id of sidecars) {
    const nodeSince = upSince(await inspect(docker, node));
    const since = upSince(await inspect(docker, id));
    if (nodeSince === undefined) continue;
    const isStale = since === undefined || Date.parse(since) < Date.parse(nodeSince);
    if (isStale) await restart(docker, id);
  }
}

async function restoreNode(docker: Docker, lock: Lock, { id, sidecars, limits }: Lock['nodes'][number]): Promise<void> {
  if (limits !== undefined)
    await ignoringGone(withDeadline('restoring a memory limit', docker.getContainer(id).update(limits)));
  if ((await revive(docker, lock, id)) === 'survived') {
    const scrubbed = scrub(docker, lock, id);
    await scrubbed.catch(() => undefined);
    // The engine may have carried out a last request of a killed controller since. A new start needs no scrubbing.
    if ((await revive(docker, lock, id)) === 'survived') await scrubbed;
  }
  await reviveSidecars(docker, id, sidecars);
}

async function revive(docker: Docker, lock: Lock, id: string): Promise<'survived' | 'started' | 'gone'> {
  const info = await inspect(docker, id);
  if (info === undefined) return 'gone';
  if (info.State.Paused) await withDeadline(`resuming ${nameOf(info)}`, docker.getContainer(id).unpause());
  const since = upSince(info);
  // A signal of the owner's, such as one that rotates the logs, is no reason for a restart.
  if (since !== undefined && !lock.stops) return 'survived';
  if (since !== undefined && !(await isStopping(docker, id, Math.max(Date.parse(since) / 1000, lock.createdAt))))
    return 'survived';
  await restart(docker, id);
  return 'started';
}

/** Whether a container was sent a signal other than SIGHUP. It may still run, but its policy would not restart it. */
async function isStopping(docker: Docker, id: string, since: number): Promise<boolean> {
  const until = Math.max(since, realClock().wallMs() / 1000);
  const events = docker.getEvents({ since, until, filters: { container: [id], event: ['kill'] } });
  return OTHER_THAN_SIGHUP.test(await withDeadline("reading the engine's events", events.then(text)));
}

async function restart(docker: Docker, id: string): Promise<void> {
  const restarted = withDeadline('restarting a container', docker.getContainer(id).restart({ t: STOP_SECONDS }));
  // Status 404 can also mean that the container's network is gone.
  await restarted.catch(async (error: unknown) => {
    if ((await inspect(docker, id)) !== undefined) throw error;
  });
}

/** Removes the rules and the clock offset of a running container, from outside. */
async function scrub(docker: Docker, { runId, image, links, clocks }: Lock, id: string): Promise<void> {
  const run = async (argv: [string, ...string[]], access: Docker.HostConfig): Promise<void> => {
    const options = {
      Image: image,
      ...helperIdentity(runId, 'restore'),
      HostConfig: { CapDrop: ['ALL'], CpuShares: 8192, ...access },
    };
    const { exitCode, stderr } = await runOnce(docker, options, { argv, timeoutMs: ENGINE_MS });
    if (exitCode !== 0) throw new Error(`removing faults failed with exit code ${exitCode}: ${stderr.trim()}`);
  };
  const network = { NetworkMode: `container:${id}`, CapAdd: ['NET_ADMIN', 'NET_RAW'] };
  const processes = { NetworkMode: 'none', PidMode: `container:${id}`, CapAdd: ['SYS_PTRACE', 'DAC_OVERRIDE'] };
  await allOf([
    links ? run(removalCommand(runId), network) : undefined,
    clocks ? run(['node', '/opt/faultline/docker-clocks.js', '--reset'], processes) : undefined,
  ]);
}
