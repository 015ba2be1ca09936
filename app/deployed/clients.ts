import { existsSync } from 'node:fs';
import type { Deployment } from '../../src/control/deployment.js';
import type { Ownership } from '../../src/control/ownership.js';
import { usageError } from '../../src/options/option-spec.js';
import type { Admin } from '../../src/plugin/admin.js';
import type { ClusterControls, DeployedSystem, KnownDatabase } from '../../src/plugin/known-database.js';
import { databaseHints, knownDatabases, workloads } from '../registry/built-ins.js';
import { ownershipOn } from '../registry/cluster-facts.js';
import { guess } from '../shared/suggest.js';
import type { StoredDeployed } from '../store/deployed.js';
import type { LoadedFile } from './client-file/load.js';

/** Why the members of other deployments never change. */
export const ONLY_COPIES = "faultline deletes a node's data only in a private copy (--compose)";

const files = new Map<string, LoadedFile>();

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

/** Loads the file that `--client` names, once. Returns undefined if it names none. */
export async function useClient(client: string | undefined): Promise<LoadedFile | undefined> {
  if (client === undefined || knownDatabase(client) !== undefined) return undefined;
  if (/^[\w-]+$/.test(client) && !existsSync(client)) {
    const known = [...new Set(knownDatabases().flatMap(({ names }) => names))];
    throw usageError(
      `--client ${client}: there is no such file or known database.${guess(client, known)}`,
      `Name a client file, such as client.mjs, or one of: ${known.join(', ')}.`,
    );
  }
  if (!files.has(client)) files.set(client, await (await import('./client-file/load.js')).loadClientFile(client));
  return files.get(client);
}

/** Says what a loaded file exports in vain, and for which of the chosen workloads it cannot be tried. */
export function warningsAbout(
  client: string | undefined,
  chosen: readonly string[] | undefined,
  cluster: string | undefined,
): readonly string[] {
  const ownership = cluster === undefined ? undefined : ownershipOn(cluster);
  const hasLogs = ownership?.processes !== 'out-of-reach';
  const { warnings = [], system, traits } = files.get(client ?? '') ?? {};
  const isChosen = (name: string): boolean => chosen?.some((each) => each === name || each === 'all') ?? true;
  const untried = (system?.workloads ?? []).filter((name) => isChosen(name) && !workloads[name]?.trial?.length);
  return [
    ...warnings,
    ...(hasLogs || !traits?.logPatterns?.length ? [] : ['ignoring logPatterns, because --at cannot read the logs']),
    ...unusableControls(files.get(client ?? '') ?? {}, ownership),
    ...untried.map(
      (name) => `the workload ${name} has no trial, so a mistake in this file may look like a bug of the system`,
    ),
  ].map((text) => `faultline: ${client}: ${text}`);
}

/** `ownership` is undefined without a deployment. */
function unusableControls(
  { controls = {}, system, status }: Partial<LoadedFile>,
  ownership: Ownership | undefined,
): readonly string[] {
  if (ownership?.processes === 'out-of-reach')
    return Object.keys(controls).map((name) => `ignoring ${name}, because --at injects no faults`);
  const warnings: string[] = [];
  if (controls.members !== undefined && ownership?.data !== 'disposable')
    warnings.push(`ignoring members, because ${ONLY_COPIES}`);
  // An adapter or a known database finds the leader by itself.
  const isOnItsOwn = ownership !== undefined && system !== undefined;
  if (controls.transfer !== undefined && isOnItsOwn && status === undefined && system.primaries === undefined)
    warnings.push('ignoring transfer, because it needs status or primary to find the leader');
  return warnings;
}

export function loadedFile(client: string | undefined): LoadedFile | undefined {
  return files.get(client ?? '');
}

export function loadedControls(client: string | undefined): ClusterControls {
  return files.get(client ?? '')?.controls ?? {};
}

/** What a loaded file says about the system. It overrules a known database. */
export function loadedTraits(client: string | undefined): LoadedFile['traits'] {
  return files.get(client ?? '')?.traits ?? {};
}

/** Gives a system the `status` of a loaded file, if that has one. */
export function withLoadedStatus<T extends Pick<DeployedSystem, 'client'>>(system: T, client: string | undefined): T {
  return files.get(client ?? '')?.status?.addTo(system) ?? system;
}

/** The administrative calls of a loaded file. `port` names the port that its clients use. */
export function loadedAdminCalls(client: string | undefined, port: string): Admin['calls'] {
  return files.get(client ?? '')?.adminCalls?.(port) ?? {};
}

/** Whether a loaded file names one service as the primary, and leaves open whether another can replace it. */
export function hasFixedPrimary(client: string | undefined): boolean {
  const file = files.get(client ?? '');
  return file?.system?.failover === false && file.traits.failover === undefined;
}

/** Returns the system of a file that `useClient` has loaded. */
export function loadedSystem(client: string | undefined): DeployedSystem {
  const file = files.get(client ?? '');
  if (file === undefined) throw new Error(`the client file ${client} has not been loaded`);
  if (file.system === undefined)
    throw usageError(`${client} exports no operations`, 'Export at least read(db, key) and write(db, key, value).');
  return file.system;
}
