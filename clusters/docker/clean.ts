import type Docker from 'dockerode';
import { FaultlineError, messageOf, type CleanOptions, type Leftover } from '../../src/internal.js';
import { ignoringGone, reasonOf, removeContainer, withDeadline } from './deadline.js';
import { controllerLives, LABEL } from './labels.js';

/** A container, volume or network that carries a run's labels. */
export interface Left {
  readonly kind: 'container' | 'volume' | 'network';
  readonly what: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The order of removal: programs, holders, and then volumes and networks. */
  readonly rank: number;
  remove(): Promise<unknown>;
}

/**
 * Removes the containers (including paused ones), networks and volumes of runs whose controller is gone. Packet rules
 * and fake clocks go with them. A run from another host is removed only if it is named. Returns a line per item.
 */
export async function cleanEngine(docker: Docker, options: CleanOptions): Promise<readonly string[]> {
  const lines: string[] = [];
  const foreign = new Map<string, string>();
  for (const left of [...(await everythingLabelled(docker))].sort((a, b) => a.rank - b.rank)) {
    const runId = left.labels[LABEL.run] ?? '';
    const controller = left.labels[LABEL.controller] ?? '';
    if (options.runId !== undefined && options.runId !== runId) continue;
    const lives = controllerLives(controller);
    if (lives === true) continue;
    if (lives === undefined && options.runId === undefined) {
      foreign.set(runId, controller.split(' ')[0] ?? '');
      continue;
    }
    if (options.dryRun) lines.push(`would remove ${left.what} of run ${runId}`);
    else
      await ignoringGone(withDeadline(`removing ${left.what}`, left.remove())).then(
        () => lines.push(`removed ${left.what} of run ${runId}`),
        (error: unknown) => options.onFailure?.(`could not remove ${left.what} of run ${runId}: ${messageOf(error)}`),
      );
  }
  for (const [runId, host] of foreign)
    lines.push(
      `left alone: run ${runId} was started on ${host}, and may still be running ` +
        `(to remove it: faultline clean --run ${runId})`,
    );
  return lines;
}

/** Lists the items that `cleanEngine` removes when no run is named. */
export async function leftoversOn(docker: Docker): Promise<readonly Leftover[]> {
  return (await everythingLabelled(docker))
    .filter(({ labels }) => controllerLives(labels[LABEL.controller] ?? '') === false)
    .map(({ kind, labels }) => ({ kind, runId: labels[LABEL.run] ?? '', folder: labels[LABEL.folder] }));
}

/**
 * Removes everything that belongs to a run, even if its controller is alive. Throws FaultlineError `left-behind` with
 * the items that could not be removed.
 */
export async function sweepRun(docker: Docker, runId: string): Promise<void> {
  const all = await everythingLabelled(docker);
  const ours = all.filter(({ labels }) => labels[LABEL.run] === runId).sort((a, b) => a.rank - b.rank);
  const failures: string[] = [];
  const remove = (left: Left): Promise<unknown> =>
    ignoringGone(withDeadline(`removing ${left.what}`, left.remove())).catch((error: unknown) =>
      failures.push(`${left.what}: ${reasonOf(error)}`),
    );
  for (const rank of new Set(ours.map((left) => left.rank)))
    await Promise.all(ours.filter((left) => left.rank === rank).map(remove));
  if (failures.length > 0)
    throw new FaultlineError('left-behind', `could not remove some Docker resources: ${failures.join('; ')}`);
}

/** Everything on the engine that carries a run's label. */
export async function everythingLabelled(docker: Docker): Promise<readonly Left[]> {
  const filters = { label: [LABEL.run] };
  const [containers, networks, volumes] = await withDeadline(
    'listing leftovers',
    Promise.all([
      docker.listContainers({ all: true, filters }),
      docker.listNetworks({ filters }),
      docker.listVolumes({ filters: JSON.stringify(filters) as unknown as Record<string, string[]> }),
    ]),
  );
  return [
    ...containers.filter(isOurs).map((info): Left => ({
      kind: 'container',
      what: `container ${(info.Names[0] ?? info.Id).replace(/^\//, '')} (${info.State})`,
      labels: info.Labels,
      rank: info.Labels[LABEL.role] === 'holder' ? 1 : 0,
      remove: () => removeContainer(docker.getContainer(info.Id)),
    })),
    ...volumes.Volumes.map((info): Left => ({
      kind: 'volume',
      what: `volume ${info.Name}`,
      labels: info.Labels ?? {},
      rank: 2,
      remove: () => docker.getVolume(info.Name).remove({ force: true }),
    })),
    ...networks.map((info): Left => ({
      kind: 'network',
      what: `network ${info.Name}`,
      labels: info.Labels ?? {},
      rank: 2,
      remove: () => docker.getNetwork(info.Id).remove(),
    })),
  ];
}

/**
 * After `docker commit` of a node, the user's containers inherit the run's labels, so the name must match too. Compose
 * writes the run's ID in lower case, and puts a prefix before the name while it replaces a container.
 */
function isOurs({ Names, Labels }: Docker.ContainerInfo): boolean {
  const stem = `faultline-${Labels[LABEL.run] ?? ''}`.toLowerCase();
  return Names.some((name) => name.toLowerCase().includes(stem));
}
