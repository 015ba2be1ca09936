/**
 * The one rule for clients and for the commands of `--start`: they reach what belongs to the run, and what their
 * permissions cover. Nothing here knows what a server speaks, or whose original it is.
 */
import type { Attempt } from './kernel-fence.js';
import { fencedListeners, ownerOf } from './listeners.js';
import type { Permissions } from './permissions.js';
import { isAddress, isThisMachine, realPathOf, type Place } from './places.js';

/** Nothing listens at an `absent` place, so the attempt fails as it would without a fence. */
export type Ruling = 'allowed' | 'absent' | 'foreign';

const DNS_PORT = 53;
/** The C library looks up hosts and users there, and writes to the system's log. */
const SYSTEM_SOCKET = /^(\/var)?\/(run\/(nscd|systemd|avahi-daemon|dbus)\/|lib\/sss\/)|^\/dev\/log$/;
/** These download packages, and run the user's code only in other processes. */
const PACKAGE_MANAGERS = ['go', 'cargo', 'rustup', 'uv'];
/** The settings of a process, and the hidden caches of tools. */
const DISPOSABLE_FILE = /^\/proc\/\d+\/|\/\.[^/]*cache(\/|$)/;
const RULING_BY_OWNER = { run: 'allowed', nobody: 'absent', user: 'foreign' } as const;

export function ruleOn(place: Place, ...lists: readonly Permissions[]): Ruling {
  if (lists.some((list) => list.cover(place))) return 'allowed';
  if (place.kind === 'file') return DISPOSABLE_FILE.test(place.path) ? 'allowed' : 'foreign';
  if (place.kind === 'socket') return isOfSystem(place.path) ? 'allowed' : RULING_BY_OWNER[ownerOf(place)];
  if (place.port === DNS_PORT || PACKAGE_MANAGERS.includes(place.program ?? '')) return 'allowed';
  if (!isThisMachine(place.host)) return 'foreign';
  const ruling = RULING_BY_OWNER[ownerOf(place)];
  // A UDP socket may be connected before its server of the run has started.
  return place.kind === 'udp' && ruling === 'absent' ? 'allowed' : ruling;
}

/** The same for what the kernel reports, which has IP addresses in place of names. */
export async function ruleOnAttempt(
  attempt: Exclude<Attempt, { kind: 'unreadable' | '32-bit' }>,
  ...lists: readonly Permissions[]
): Promise<Ruling> {
  if (attempt.kind === 'listen') {
    fencedListeners.add(attempt.inode);
    return 'allowed';
  }
  const ruling = ruleOn(attempt, ...lists);
  if (ruling === 'allowed' || !isAddress(attempt)) return ruling;
  await Promise.all(lists.map((list) => list.resolveNames()));
  return lists.some((list) => list.cover(attempt)) ? 'allowed' : ruling;
}

function isOfSystem(path: string): boolean {
  return SYSTEM_SOCKET.test(path) || path === realPathOf(process.env['SSH_AUTH_SOCK'] ?? '/');
}
