/*
 * What the user's programs write is unfiltered, and has names of their choice. It therefore never lies in the results,
 * which CI jobs publish even after a kill, but in a private folder for each run.
 */
import * as fs from 'node:fs';
import { homedir, hostname, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { PRIVATE_PREFIX } from '../shared/private-paths.js';
import { isInside } from '../shared/paths.js';
import { readStored } from './stored-json.js';

const OWNER_FILE = 'owner.json';
/** The types that `statfs` gives tmpfs and ramfs. */
const IN_MEMORY = [0x01_02_19_94, 0x85_84_58_f6];

const ownerSchema = z.object({
  runId: z.string(),
  cluster: z.string(),
  /** The run's folder in the results. */
  storedIn: z.string(),
  /** The working directory of the command. */
  startedIn: z.string(),
  pid: z.int(),
  /** Where those paths and that process exist. Containers and machines may share a folder. */
  machine: z.string(),
});
type Owner = z.infer<typeof ownerSchema>;

/** A private folder, and the run that it belongs to. */
export interface PrivateFolder extends Owner {
  readonly dir: string;
}

/**
 * Creates the private folder of a run outside the results folder `root`, and removes those of deleted runs. Returns its
 * path. Throws FaultlineError `private-folder`.
 */
export function createPrivateFolder(root: string, run: Pick<Owner, 'runId' | 'cluster' | 'storedIn'>): string {
  prune();
  const failures: string[] = [];
  for (const place of placesFor(fs.realpathSync(root))) {
    try {
      const dir = fs.mkdtempSync(join(place, PRIVATE_PREFIX));
      // Root may start a server as another user.
      if (process.getuid?.() === 0) fs.chmodSync(dir, 0o711);
      const owner: Owner = { ...run, startedIn: process.cwd(), pid: process.pid, machine: thisMachine() };
      fs.writeFileSync(join(dir, OWNER_FILE), JSON.stringify(owner));
      return dir;
    } catch (error) {
      failures.push(messageOf(error));
    }
  }
  throw new FaultlineError('private-folder', ["cannot create a folder for the nodes' files", ...failures].join(': '), {
    hint: 'Set TMPDIR to a writable folder outside the results.',
  });
}

/** This user's private folders whose command has ended. */
export function endedPrivateFolders(): readonly PrivateFolder[] {
  return places()
    .flatMap((place) => namesIn(place).flatMap((name) => (name.startsWith(PRIVATE_PREFIX) ? join(place, name) : [])))
    .flatMap((dir) => openPrivateFolder(dir) ?? [])
    .filter(({ machine, pid }) => machine === thisMachine() && !isRunning(pid));
}

/** Undefined if this is no private folder, or that of another user. */
export function openPrivateFolder(dir: string): PrivateFolder | undefined {
  try {
    const stats = fs.lstatSync(dir);
    if (!stats.isDirectory() || stats.uid !== (process.getuid?.() ?? stats.uid)) return undefined;
    return { dir, ...readStored(join(dir, OWNER_FILE), ownerSchema) };
  } catch {
    return undefined;
  }
}

/** Whether its run is no longer in the results. */
export function isOrphan({ storedIn }: PrivateFolder): boolean {
  return !fs.existsSync(storedIn);
}

/** Whether any node has left a file in its data folder. */
export function holdsData(dir: string): boolean {
  return namesIn(join(dir, 'nodes')).some((node) => namesIn(join(dir, 'nodes', node, 'data')).length > 0);
}

/** The file that names the owner goes last, so that a removal that fails can be repeated. */
export function removePrivateFolder(dir: string): void {
  const contents = namesIn(dir).filter((name) => name !== OWNER_FILE);
  for (const path of [...contents.map((name) => join(dir, name)), dir])
    fs.rmSync(path, { recursive: true, force: true });
}

function prune(): void {
  for (const { dir } of endedPrivateFolders().filter(isOrphan)) {
    try {
      removePrivateFolder(dir);
    } catch {
      // It is no concern of this run, and `clean` reports it.
    }
  }
}

/** The best comes first: a real disk, where fsync counts, then the user's choice, then the disk of the results. */
function placesFor(root: string): readonly string[] {
  const chosen = chosenPlace();
  const rank = (place: string): number => {
    if (IN_MEMORY.includes(fs.statfsSync(place).type)) return 3;
    if (place === chosen) return 0;
    return fs.statSync(place).dev === fs.statSync(root).dev ? 1 : 2;
  };
  return places()
    .filter((place) => !isInside(root, place))
    .sort((a, b) => rank(a) - rank(b));
}

function places(): readonly string[] {
  const usual = ['/var/tmp', tmpdir(), join(homedir(), '.cache')].map(realFolder);
  return [...new Set([chosenPlace(), ...usual])].filter((place) => place !== undefined);
}

function chosenPlace(): string | undefined {
  const { TMPDIR } = process.env;
  return TMPDIR ? realFolder(TMPDIR) : undefined;
}

function realFolder(path: string): string | undefined {
  return fs.existsSync(path) ? fs.realpathSync(resolve(path)) : undefined;
}

function namesIn(folder: string): readonly string[] {
  try {
    return fs.readdirSync(folder);
  } catch {
    return [];
  }
}

function thisMachine(): string {
  const processes = '/proc/self/ns/pid';
  return `${hostname()} ${fs.existsSync(processes) ? fs.readlinkSync(processes) : ''}`.trim();
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    // If it may not be signaled, the ID now belongs to another user.
    return false;
  }
}
