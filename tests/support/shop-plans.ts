/** The plans of an application in a compose project, for tests. */
import type { TestOptions } from '../../src/options/test-options.js';
import type { StoredDeployed } from '../../runner/store/deployed.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { planRun } from './implied-target.js';

export type Instances = StoredDeployed['instances'];

export function instance(service: string, more = {}): Instances[number] {
  return { service, label: service, tier: service, hasClients: false, ...more };
}

export const SHOP: Instances = [
  instance('api', { hasClients: true, isStateless: true }),
  instance('db'),
  instance('redis', { whyNotStopped: 'it has no appendonly' }),
  instance('worker', { isStateless: true }),
];

/** The file of `options.app` must have been loaded with `useCode`. */
export function planOfShop(options: Partial<TestOptions>, instances = SHOP): StoredPlan {
  const compose = ['compose.yaml'];
  const deployed = { name: 'shop', deployment: { compose, isApplication: true }, instances, spared: [] };
  return planRun({ cluster: 'compose', compose, nodes: instances.length, deployed, ...options }, 1, 0);
}
