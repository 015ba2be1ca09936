/** Runs the `pre_start` hooks of a service. Compose's own containers for them would lack the run's labels. */
import type Docker from 'dockerode';
import { formatDuration, hide, quoteOfOutput, stretched, type ProvisionRequest } from '../../../../src/internal.js';
import { reasonOf, removeContainer, statusOf, withDeadline } from '../../deadline.js';
import type { Inspected } from '../../inspect.js';
import { helperIdentity } from '../../labels.js';
import { readLog } from '../../program/log.js';
import { exitStatusOf } from '../../program/wait.js';
import { unescaped, type Hook, type Project, type Service } from '../read/project.js';
import { TOTAL_MS } from './prepare.js';

const SHOWN_LINES = 15;

interface Site extends Pick<ProvisionRequest, 'runId' | 'signal' | 'clock' | 'waiting'> {
  readonly docker: Docker;
  readonly project: Project;
}

/**
 * Runs the hooks one after the other, with the volumes and networks of the service's containers, which have not started
 * yet. Like Compose, it uses only the first of them, unless a hook is `per_replica`. Says what has gone wrong, if
 * anything has.
 */
export async function runHooks(
  name: string,
  containers: readonly Inspected[],
  site: Site,
): Promise<string | undefined> {
  const service = site.project.file.services[name] ?? {};
  for (const [i, hook] of (service.pre_start ?? []).entries()) {
    const what = `hook ${i + 1} in the pre_start of ${name}`;
    site.waiting?.(what);
    for (const info of hook.per_replica === true ? containers : containers.slice(0, 1)) {
      const problem = await runHook(optionsOf(hook, service, info, site), info, site).catch((error: unknown) => {
        if (statusOf(error) === undefined) throw error;
        return `cannot be run: ${reasonOf(error)}`;
      });
      if (problem !== undefined) return `${what} ${problem}`;
    }
  }
  return undefined;
}

async function runHook(options: Docker.ContainerCreateOptions, info: Inspected, site: Site) {
  const { docker, clock, signal } = site;
  const container = await withDeadline('creating a hook', docker.createContainer(options));
  const limit = clock.within(TOTAL_MS);
  try {
    const others = Object.keys(info.NetworkSettings.Networks).filter((name) => name !== info.HostConfig.NetworkMode);
    for (const network of others)
      await withDeadline('connecting a hook', docker.getNetwork(network).connect({ Container: container.id }));
    await withDeadline('starting a hook', container.start());
    const ending = exitStatusOf(container, clock, AbortSignal.any([signal, limit]));
    const status = await ending.catch((error: unknown) => {
      if (!limit.aborted) throw error;
      return undefined;
    });
    if (status === 0) return undefined;
    const late = `did not end within ${formatDuration(stretched(TOTAL_MS))}`;
    const output = quoteOfOutput(await readLog(container, { redact: hide }), SHOWN_LINES);
    return (limit.aborted ? late : `exited with code ${status}`) + output;
  } finally {
    await removeContainer(container, 'a hook');
  }
}

/** A hook gets no privileges, whatever it asks for. */
function optionsOf(hook: Hook, service: Service, info: Inspected, site: Site): Docker.ContainerCreateOptions {
  const { image, entrypoint, command, working_dir = service.working_dir ?? '' } = hook;
  const { user = image === undefined ? (service.user ?? '') : '' } = hook;
  const variables = Object.entries({ ...service.environment, ...hook.environment });
  return {
    ...helperIdentity(site.runId, 'hook'),
    Image: image === undefined ? info.Image : (site.project.built?.[image] ?? image),
    ...(entrypoint && { Entrypoint: entrypoint.map(unescaped) }),
    ...(command && { Cmd: command.map(unescaped) }),
    Env: variables.flatMap(([key, value]) => (value === null ? [] : `${key}=${unescaped(value)}`)),
    User: user,
    WorkingDir: unescaped(working_dir),
    HostConfig: {
      VolumesFrom: [info.Id],
      NetworkMode: info.HostConfig.NetworkMode,
      LogConfig: { Type: 'json-file', Config: {} },
    },
  };
}
