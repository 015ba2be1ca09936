import type { Deployment } from '../../src/control/deployment.js';
import type { KnownDatabase } from '../../src/plugin/known-database.js';
import { databaseHints, knownDatabases } from '../registry/built-ins.js';
import type { StoredDeployed } from '../store/deployed.js';

export function knownDatabase(name: string | undefined): KnownDatabase | undefined {
  const lowercase = name?.toLowerCase() ?? '';
  const matches = knownDatabases().filter(({ names }) => names.includes(lowercase));
  return matches.find(({ names }) => names[0] === lowercase) ?? matches[0];
}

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
