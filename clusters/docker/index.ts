import { connectEngine } from './engine/connect.js';
import { cleanEngine, leftoversOn } from './clean.js';
import { examineDocker } from './examine.js';
import { provisionDocker } from './provision.js';
import { defineCluster, FaultlineError } from '../../src/index.js';

/**
 * Nodes as containers on the engine that DOCKER_HOST (or the local socket) names: real packets, real limits, unmodified
 * images. See docs/nodes/docker-cluster.md.
 */
export const dockerProvider = defineCluster({
  name: 'docker',
  description: 'Containers on a Docker engine; faults on packets, clocks, memory and disks, unmodified images.',
  containers: true,
  examine: examineDocker,
  provision: provisionDocker,
  leftovers: async () => leftoversOn((await connectEngine(process.env)).docker),
  clean: async (options) => {
    try {
      const { docker } = await connectEngine(process.env);
      return await cleanEngine(docker, options);
    } catch (error) {
      // An engine that DOCKER_HOST names must answer. The default one may not be meant for this user at all.
      const isDefault = (process.env['DOCKER_HOST'] ?? '') === '';
      if (!(isDefault && error instanceof FaultlineError && error.code === 'engine-down')) throw error;
      options.onUnchecked?.(error.message, error.hint);
      return [];
    }
  },
});
