import type { Node } from '../../src/internal.js';
import { configOf, VALUE, valueAt } from './login.js';

/** `sync_interval` came with 2.10.0, but applies to the Raft logs only since this version. */
export const SYNCING_VERSION = '2.10.23';
export const UNSYNCED = 'by default, NATS syncs acknowledged messages only every two minutes';

const SYNC = new RegExp(String.raw`^[^#\n]*?\bsync(?:_interval)?"?${VALUE}`, 'gim');

export function canSyncAlways(version: string): boolean {
  return version.localeCompare(SYNCING_VERSION, 'en', { numeric: true }) >= 0;
}

/** Returns why a server may lose acknowledged messages in a power failure, and the cure. */
export async function powerRisk(node: Node, version: string): Promise<string | undefined> {
  const interval = valueAt(node, [...(await configOf(node)).matchAll(SYNC)].at(-1)?.[1]);
  const upgrade = canSyncAlways(version) ? '' : `use NATS ${SYNCING_VERSION} or newer`;
  if (interval.toLowerCase() === 'always')
    return upgrade === ''
      ? undefined
      : `NATS ${version} does not sync all its files with sync_interval always; ${upgrade}`;
  const why = interval === '' ? UNSYNCED : `NATS syncs acknowledged messages only every ${interval}`;
  return `${why}; ${upgrade && `${upgrade}, and `}set sync_interval: always in the jetstream block`;
}
