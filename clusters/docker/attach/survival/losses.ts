/**
 * Judges by its files whether a container's data survives a stop. The engine keeps its volumes and its own layer, but
 * no tmpfs. So some data must be on a disk, and none in memory, whichever folder the settings name.
 */
import { posix } from 'node:path';
import { startsWithAppendOnly } from '../../../shared/choose/application/data.js';
import type { Candidate } from '../../../shared/choose/candidate.js';
import { whatStartDiscards } from '../../../shared/choose/fresh-start.js';
import type { Stopped } from '../project.js';
import type { SeenFile, SeenFiles, SeenMount } from './files.js';

/** What is known about a running container. */
export interface Sighting extends SeenFiles, Omit<Stopped, 'info'> {
  readonly createdMs: number;
  /** The mounts that belong to the host. They outlast the container even if they are in memory. */
  readonly hostMounts: readonly string[];
}

/** Files that no program expects to find again after a restart. */
const DISPOSABLE = [
  /[./](pid|lock)$/i,
  /^\/etc\/(hosts|hostname|resolv\.conf)$/,
  /^\/dev\/shm\/(PostgreSQL|sem)\./,
  /\/(hsperfdata_[^/]*|__pycache__|node-compile-cache)\/|pg_stat_tmp\//,
  /\.so$/,
];
/** Files that a server may write although it keeps its data in memory. */
const NO_SIGN_OF_DATA =
  /^\/(etc|run|var\/log)\/|\/\.(cache|npm)\/|\.(conf|cnf|cfg|ini|toml|ya?ml|pem|crt|key|sh|out)$|_history$/;
/** Other files that end in `.log` are taken for messages. */
const LOG_OF_WRITES = /wal|data|journal|commit|raft|append|write|^\d+\.log$/i;
const APPEND_ONLY_FILE = /\.aof$/;
/** PostgreSQL keeps an empty copy of each unlogged table, which replaces the table after a crash. */
const UNLOGGED_TABLE = /\/(base|PG_[\d_.]+)\/\d+\/\d+_init$/;

/** Says why the data is not shown to survive a stop, if it is not. The reason follows the container's name. */
export function whyStopMayLoseData(sighting: Sighting): string | undefined {
  const { mounts, hostMounts, mayKeepData } = sighting;
  const deleted = mounts.find(({ isDeleted }) => isDeleted);
  if (deleted !== undefined) return `mounts ${deleted.target}, which has since been removed or replaced on the host`;
  const volatile = mounts.filter(({ isInMemory, target }) => isInMemory && !hostMounts.includes(target));
  const erased = volatile.map(whatIsErased).find(Boolean);
  if (erased !== undefined || !mayKeepData) return erased;

  const kept = mounts.filter((mount) => !volatile.includes(mount)).flatMap(({ files }) => files);
  const data = kept.filter((file) => isSignOfData(file, sighting));
  const ofDatabase = whatRedisLoses(data, sighting) ?? whatPostgresLoses(kept);
  if (ofDatabase !== undefined) return ofDatabase;
  if (data.length === 0) return 'has written no data file, so its data may be only in memory';
  const paths = data.map(({ path }) => path);
  return whatStartDiscards(startCommandsOf(sighting.service), paths, sighting.service);
}

function whatIsErased({ target, files, isComplete }: SeenMount): string | undefined {
  const file = files.find(({ path, bytes }) => bytes > 0 && !isDisposable(path));
  if (file !== undefined) return `keeps ${file.path} on a tmpfs, which is emptied when it stops`;
  return isComplete ? undefined : `has a tmpfs whose files could not all be listed (${target})`;
}

function isDisposable(path: string): boolean {
  if (path.startsWith('/var/log/') && isLogOfMessages(path)) return true;
  return DISPOSABLE.some((pattern) => pattern.test(path));
}

function isLogOfMessages(path: string): boolean {
  return path.endsWith('.log') && !LOG_OF_WRITES.test(posix.basename(path));
}

function isSignOfData({ path, bytes, modifiedMs }: SeenFile, { open, createdMs }: Sighting): boolean {
  if (isDisposable(path) || isLogOfMessages(path) || NO_SIGN_OF_DATA.test(path)) return false;
  return (bytes > 0 && modifiedMs >= createdMs) || open.includes(path);
}

/** After CONFIG SET, the running server and its next start differ. Each must use the append-only file. */
function whatRedisLoses(data: readonly SeenFile[], { service, open }: Sighting): string | undefined {
  const isNamedRedis = service.database?.name === 'redis' && !service.isKnownByPort;
  const isRedis = isNamedRedis || data.some(({ path }) => path.endsWith('.rdb'));
  if (!isRedis) return undefined;
  if (!open.some((path) => APPEND_ONLY_FILE.test(path)))
    return 'writes no append-only file, so a stop loses every key that is not in a snapshot';
  if (!startsWithAppendOnly(service))
    return 'has no appendonly yes in its command or configuration file, so it may restart without its keys';
  return undefined;
}

function whatPostgresLoses(files: readonly SeenFile[]): string | undefined {
  return files.some(({ path }) => UNLOGGED_TABLE.test(path)) ? 'has unlogged tables, which a crash empties' : undefined;
}

function startCommandsOf(service: Candidate): readonly (readonly string[])[] {
  const scripts = Object.entries(service.files).filter(
    ([path]) => path.endsWith('.sh') && !path.includes('entrypoint'),
  );
  return [service.argv, ...scripts.map(([, text]) => ['sh', '-c', text])];
}
