import { statSync } from 'node:fs';
import { isUsageError } from '../../src/errors.js';
import type { Admin } from '../../src/plugin/admin.js';
import type { ClusterControls, DeployedSystem } from '../../src/plugin/known-database.js';
import type { Run, System } from '../../src/plugin/system.js';
import { defined } from '../../runner/shared/defined.js';
import { fileCalls } from './admin.js';
import { controlsOf } from './controls.js';
import { readExports, type ClientFile } from './exports.js';
import { importUserFile } from './import-file.js';
import { mistake } from './mistake.js';
import { launchOf } from './program/launch.js';
import { loadProgram } from './program/load.js';
import { ownSystem } from './start.js';
import { FileStatus } from './status.js';
import { systemOf, tryFile } from './system.js';

export interface LoadedFile extends Pick<ClientFile, 'choice' | 'traits' | 'warnings'> {
  readonly system?: DeployedSystem;
  /** Set if the file has operations and exports `start`. */
  readonly ownNodes?: { readonly name: string; system(name: string): System };
  readonly status?: FileStatus;
  readonly controls?: ClusterControls;
  /** Returns its administrative calls, given the name of the port that its clients use. */
  readonly adminCalls?: (port: string) => Admin['calls'];
  /** Resolves if the nodes with clients answer the file's operations. A run that takes their copy has its id. */
  readonly tryOut: (run: Run, copyId: string, signal: AbortSignal) => Promise<void>;
}

/**
 * Loads the file of `--client`. It has no system if it only has settings for a known database. Throws
 * FaultlineError `bad-client` (usage), which says what to change.
 */
export async function loadClientFile(path: string): Promise<LoadedFile> {
  try {
    return partsOf(await readFile(path));
  } catch (error) {
    if (!isUsageError(error)) throw error;
    throw mistake(`${path}: ${error.message}`, error.hint ?? 'Correct the name.');
  }
}

/** Throws a usage error if an export about the file's own nodes is invalid. */
export function partsOf(file: ClientFile): LoadedFile {
  const { path, choice, traits, warnings, primary, admin, ownNodes: own } = file;
  const system = Object.keys(file.workloads).length === 0 ? undefined : withChoices(systemOf(file), file);
  const ownNodes = own && system && { name: own.name, system: (name: string) => ownSystem(name, own, system) };
  // Those exports are checked even if an option names other nodes.
  ownNodes?.system(ownNodes.name);
  const status = file.status && new FileStatus(path, file.status, (primary ?? traits.primaries) !== undefined);
  const adminCalls = admin && ((port: string) => fileCalls(admin, port));
  return {
    choice,
    traits,
    warnings,
    controls: controlsOf(file.controls),
    tryOut: (run, copyId, signal) => tryFile(file, run, copyId, signal),
    ...defined({ system, ownNodes, status, adminCalls }),
  };
}

/** The options of a file count for all its workloads, and those that it lists replace the usual choice. */
function withChoices(system: DeployedSystem, { workloads, traits }: ClientFile): DeployedSystem {
  const { workloadsIfNamed = [], options } = traits;
  const all = Object.keys(workloads);
  const withOptions = { ...system, ...(options && { optionWorkloads: all }) };
  if (traits.workloads === undefined && workloadsIfNamed.length === 0) return withOptions;
  const usual = traits.workloads ?? all.filter((name) => !workloadsIfNamed.includes(name));
  if (usual.length === 0) throw mistake('workloadsIfNamed leaves no workload', 'Remove one from it.');
  const { preferredWorkload: _, ...client } = system.client;
  return { ...withOptions, workloads: usual, client };
}

async function readFile(path: string): Promise<ClientFile> {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true)
    throw mistake('it is a folder', 'Name the main file of the client in it.');
  const launch = launchOf(path);
  if (launch !== undefined) return loadProgram(launch);
  return readExports(path, await importUserFile(path, 'client file'));
}
