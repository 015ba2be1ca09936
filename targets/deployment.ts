/** Completes a `Deployment` for its provider. */
import type { Deployment } from '../src/control/deployment.js';
import { databaseHints } from '../runner/registry/built-ins.js';
import type { StoredDeployed } from '../runner/store/deployed.js';

/** A deployment as its provider needs it. */
export function hinted(deployment: Deployment): Deployment {
  return { ...deployment, databases: databaseHints() };
}

/** The deployment of a plan. Its nodes are settled, so that a run, its replay and its shrinking all use the same. */
export function planned({ deployment, instances, database }: StoredDeployed): Deployment {
  return { ...(database === undefined ? forClientFile(deployment) : deployment), planned: instances };
}

/** Only `alsoStart` can tell which services the operations of a client file rely on. */
export function forClientFile(deployment: Deployment): Deployment {
  return { ...deployment, hasOperations: true, needsUsers: deployment.alsoStart === undefined };
}
