/**
 * `--start` runs an application on this machine, as the first node of `--at` (alone.ts) or of `--compose`
 * (with-copy.ts). See docs/guide/applications.md.
 */
import { defineCluster, OWN_NODES, type ClusterProvider, type Deployment } from '../../src/internal.js';
import { loadProject } from '../docker/compose/choose/source.js';
import { layoutAlone, provisionAlone } from './alone.js';
import { capabilitiesOf } from './capabilities.js';
import { instanceOfApp } from './plan.js';
import { forCopy, layoutWithCopy, provisionWithCopy } from './with-copy.js';

/** Makes the provider of `--at` or `--compose` start the application of a deployment that has a command for that. */
export function withStart(plain: ClusterProvider): ClusterProvider {
  const starting = plain.containers === true ? besideCopy(plain) : alone(plain);
  const providerOf = (deployment?: Deployment): ClusterProvider => (deployment?.start === undefined ? plain : starting);
  return {
    ...plain,
    ownership: (deployment) => {
      const ownership = plain.ownership?.(deployment) ?? OWN_NODES;
      // The application is faultline's to stop, but it keeps its data wherever it would without `--start`.
      return deployment?.start === undefined ? ownership : { ...ownership, processes: 'ours' };
    },
    layout: (deployment, ...rest) => (providerOf(deployment) as Required<ClusterProvider>).layout(deployment, ...rest),
    examine: (options) => providerOf(options.deployment).examine(options),
    provision: (request) => providerOf(request.deployment).provision(request),
  };
}

function alone({ name, description }: ClusterProvider): ClusterProvider {
  return defineCluster({
    name,
    description,
    layout: layoutAlone,
    examine: async ({ deployment = {} }) => {
      return { provider: name, facts: [], capabilities: capabilitiesOf([instanceOfApp(deployment)]) };
    },
    provision: provisionAlone,
  });
}

function besideCopy(compose: ClusterProvider): ClusterProvider {
  return defineCluster({
    name: compose.name,
    description: compose.description,
    layout: layoutWithCopy,
    examine: async (options) => {
      const { deployment = {}, signal } = options;
      const report = await compose.examine({ ...options, deployment: forCopy(deployment) });
      const { layout } = await loadProject(forCopy(deployment), signal);
      return { ...report, capabilities: capabilitiesOf([instanceOfApp(deployment), ...layout.instances]) };
    },
    provision: provisionWithCopy,
  });
}
