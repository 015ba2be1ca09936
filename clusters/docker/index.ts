import { connectEngine } from './engine/connect.js';
import { abandonedOn, restoreAbandoned } from './attach/restore.js';
import { cleanEngine, leftoversOn } from './clean.js';
import { examineDocker } from './examine.js';
import { provisionDocker } from './provision.js';
import { defineCluster, FaultlineError, OWN_NODES, type ClusterProvider } from '../../src/internal.js';

/** What all providers of containers on a Docker engine have in common. */
export const ON_ENGINE: Pick<ClusterProvider, 'containers' | 'powerLayer' | 'leftovers' | 'clean'> = {
  containers: true,
  powerLayer: true,
  leftovers: async () => {
    const { docker } = await connectEngine(process.env);
    return (await Promise.all([abandonedOn(docker), leftoversOn(docker)])).flat();
  },
  clean: async (options) => {
    try {
      const { docker } = await connectEngine(process.env);
      return [...(await restoreAbandoned(docker, options)), ...(await cleanEngine(docker, options))];
    } catch (error) {
      // An engine that DOCKER_HOST names must answer. The default one may not be meant for this user at all.
      const isDefault = (process.env['DOCKER_HOST'] ?? '') === '';
      if (!(isDefault && error instanceof FaultlineError && /^(engine-down|bad-docker-)/.test(error.code))) throw error;
      options.onUnchecked?.(error.message, error.hint);
      return [];
    }
  },
};

/**
 * Runs nodes as containers on the engine that the docker command would use, with real packets, real limits and
 * unmodified images. See docs/guide/docker-host.md.
 */
export const dockerProvider = defineCluster({
  ...ON_ENGINE,
  name: 'docker',
  description: 'Docker containers from unmodified images, with packet, clock, memory and disk faults.',
  isolatesRuns: true,
  ownership: () => OWN_NODES,
  shellCommand: ({ runId, name }) => ['docker', 'exec', '-it', `faultline-${runId}-${name}`, 'sh'],
  examine: examineDocker,
  provision: provisionDocker,
});
