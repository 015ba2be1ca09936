/** Finds out whether a service keeps its data on a tmpfs, which the engine empties whenever the container stops. */
import { posix } from 'node:path';
import type { Capability, Instance } from '../../../src/internal.js';
import type { Candidate } from './candidate.js';
import type { MountFacts } from './facts.js';
import { settingOf } from './settings.js';

/** How a service uses its tmpfs mounts. */
export interface TmpfsUse {
  /** A mount that holds data. */
  readonly dataOnTmpfs?: string;
  /** Mounts that may hold data, because the data folder is not known for certain. */
  readonly tmpfs?: readonly string[];
}

/** The faults that can end a program. Many databases exit when fsync fails. */
export const ENDING: readonly Capability[] = ['kill', 'terminate', 'out-of-memory', 'slow-disk'];

/** Every container has this tmpfs. */
const SHARED_MEMORY: MountFacts = { target: '/dev/shm', isTmpfs: true };
/** The options and variables that commonly set the data folder of an unknown program. */
const ANY_SERVER = ['--data-dir', '--datadir', '--data-path', '--data', 'DATA_DIR', 'DATA_PATH'];
/** A path with a part such as `tmp` or `pg_stat_tmp`, whose contents no program expects after a restart. */
const SCRATCH = /(?<![a-z])(te?mp|run|cache|logs?|shm|sockets?|secrets?|conf(ig)?)(?![a-z])/;
const DATA_NAME = /^\/var\/lib\/|(data|datadir|storage|store|\bdb)\d*$/;
const LOG_OF_WRITES = /(?<![a-z])(wal|journal|commitlog)$/;
/** The path in a value such as `"/data",` or `path=/data,size=1G`. */
const PATH_IN_VALUE = /^(?:path=)?["']?([^"',;}]+)/;

export function tmpfsUseOf(service: Candidate): TmpfsUse {
  const mounts = service.storage?.mounts ?? [];
  const tmpfs = mounts.filter(({ isTmpfs }) => isTmpfs).map(({ target }) => target);
  const withoutScratch = tmpfs.filter((target) => !SCRATCH.test(target));
  // A watcher, such as a sentinel, holds none of the clients' data.
  if (service.watches !== undefined) return possibly(withoutScratch);

  const configured = configuredFolder(service);
  const folders = configured === undefined ? likelyFolders(service, mounts) : [configured];
  const covering = folders.map((folder) => mountOf(folder, [...mounts, SHARED_MEMORY]));
  const parts = mounts.filter(({ target }) => isPartOfData(target, folders) || isLogOfWrites(target, service));
  const withData = [...covering, ...parts].find((mount) => mount?.isTmpfs);
  if (withData !== undefined) return { dataOnTmpfs: withData.target };

  // apache/kafka declares a volume, but by default keeps its data in /tmp.
  const hasOwnVolume = folders.some((folder) => service.storage?.imageVolumes.includes(folder) !== true);
  const alternatives = configured !== undefined || hasOwnVolume ? [] : usualFolders(service);
  const inMemory = alternatives.map((folder) => mountOf(folder, mounts)).find((mount) => mount?.isTmpfs);
  if (inMemory !== undefined) return possibly([inMemory.target]);

  const isInUsualVolume = !service.hasUnreadFiles && usualOnDisk(service, mounts).length > 0;
  const isFolderKnown = configured !== undefined || isInUsualVolume;
  if (isFolderKnown) return possibly(withoutScratch.filter((target) => LOG_OF_WRITES.test(target)));
  const hasDataVolume = mounts.some(({ target, isTmpfs }) => !isTmpfs && !SCRATCH.test(target));
  return possibly(hasDataVolume ? withoutScratch : tmpfs);
}

/** Whether a mount can be where a service keeps its data, if its settings name no folder. */
export function mayHoldData(target: string, service: Candidate): boolean {
  if (SCRATCH.test(target)) return false;
  const isUsual = usualFolders(service).some((folder) => folder === target || isBelow(folder, target));
  return service.database === undefined || isUsual || DATA_NAME.test(target);
}

function possibly(tmpfs: readonly string[]): TmpfsUse {
  return tmpfs.length === 0 ? {} : { tmpfs };
}

/** Why a node must not be stopped, if it must not. */
export function whyNotStopped(node: TmpfsUse & Pick<Instance, 'label' | 'whyNotStopped'>): string | undefined {
  const { label, dataOnTmpfs } = node;
  if (node.whyNotStopped !== undefined) return node.whyNotStopped;
  return dataOnTmpfs && `${label} keeps its data on a tmpfs (${dataOnTmpfs}), which is emptied when it stops`;
}

type TierMember = TmpfsUse & Pick<Instance, 'tier' | 'hasClients' | 'whyNotStopped'>;

/** Returns the nodes that faults may stop: those of the tiers in which no node would lose its data. */
export function stoppable<Node extends TierMember>(nodes: readonly Node[]): readonly Node[] {
  const tierOf = ({ tier, hasClients }: TierMember): string | boolean => tier ?? hasClients;
  const spared = nodes.filter((node) => (node.dataOnTmpfs ?? node.whyNotStopped) !== undefined).map(tierOf);
  return nodes.filter((node) => !spared.includes(tierOf(node)));
}

/** The data folder that the service's settings or its image's variables name. */
export function configuredFolder(service: Candidate): string | undefined {
  const { imageEnv, workingDir = '/' } = service.storage ?? {};
  const withImage = { ...service, env: { ...imageEnv, ...service.env } };
  for (const setting of service.database?.dataVariables ?? ANY_SERVER) {
    const path = PATH_IN_VALUE.exec(settingOf(withImage, setting, 'any level'))?.[1];
    if (path !== undefined) return posix.resolve('/', workingDir, path);
  }
  return undefined;
}

/** The usual folders of a known database. For other programs, the image's volumes and the mounts named like data. */
function likelyFolders(service: Candidate, mounts: readonly MountFacts[]): readonly string[] {
  const onDisk = usualOnDisk(service, mounts);
  if (onDisk.length > 0) return onDisk;
  const imageVolumes = service.storage?.imageVolumes ?? [];
  const named = mounts.map(({ target }) => target).filter((target) => DATA_NAME.test(target));
  const guessed = [...imageVolumes, ...named].filter((folder) => !SCRATCH.test(folder));
  // The data is in the inner one of two such folders.
  const innermost = guessed.filter((folder) => !guessed.some((other) => isBelow(other, folder)));
  const trusted = innermost.filter((folder) => imageVolumes.includes(folder) || trustsNames(service));
  return [...usualFolders(service), ...trusted];
}

/** A mount's name alone counts only if the service has no volume that could hold the data instead. */
function trustsNames({ storage }: Candidate): boolean {
  return storage?.mounts.every(({ isTmpfs }) => isTmpfs) ?? true;
}

function usualFolders({ database, tier, storage }: Candidate): readonly string[] {
  const folders = tier?.dataFolders ?? database?.dataFolders;
  return folders?.map((folder) => posix.resolve('/', storage?.workingDir ?? '', folder)) ?? [];
}

/** A volume at one of the usual folders shows that the image uses that one. */
function usualOnDisk(service: Candidate, mounts: readonly MountFacts[]): readonly string[] {
  return usualFolders(service).filter((folder) => mountOf(folder, mounts)?.isTmpfs === false);
}

/** Whether a mount is inside a data folder, and takes a part of the data elsewhere. */
function isPartOfData(target: string, folders: readonly string[]): boolean {
  return folders.some((folder) => isBelow(target, folder) && !SCRATCH.test(posix.relative(folder, target)));
}

/** Whether a mount holds the write-ahead log, which may be outside the data folder. */
function isLogOfWrites(target: string, service: Candidate): boolean {
  if (!LOG_OF_WRITES.test(target)) return false;
  const settings = [...service.argv, ...Object.values(service.env), ...Object.values(service.files)];
  return trustsNames(service) || settings.some((text) => text?.includes(target));
}

/** The innermost mount that contains a folder. */
function mountOf(folder: string, mounts: readonly MountFacts[]): MountFacts | undefined {
  const around = mounts.filter(({ target }) => target === folder || isBelow(folder, target));
  return around.toSorted((a, b) => b.target.length - a.target.length)[0];
}

function isBelow(path: string, folder: string): boolean {
  return path.startsWith(`${folder}/`);
}
