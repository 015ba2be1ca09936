/** Finds out where the containers of a private copy sit in their cluster, and how they can join it again. */
import { posix } from 'node:path';
import { z } from 'zod';
import type { ClusterControls, CommandChanges, Node } from '../../src/internal.js';
import { flag } from '../deployed.js';
import { etcdCommands, etcdMembers, membersAt, type Seat, type Seating } from './controls.js';
import type { Gateway } from './gateway.js';
import { variableFor } from './settings.js';

export const seatSchema = z.object({ name: z.string(), peerURLs: z.array(z.string()) });

/** Returns the seat of each node, given their member IDs. Undefined unless the account may administer the cluster. */
export async function seatsOf(
  gateway: Gateway,
  ids: readonly string[],
  signal: AbortSignal,
): Promise<readonly Seat[] | undefined> {
  try {
    // Like the controls, this needs the role root if authentication is on.
    await gateway.post('/v3/auth/user/list', {}, signal);
    const members = await membersAt(gateway, signal);
    return ids.map((id) => seatSchema.parse(members.find(({ ID }) => ID === id)));
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

/** Whether further flags and variables reach etcd. A script may not pass them on, and a file overrules them. */
export async function takesSettings(node: Node): Promise<boolean> {
  const { argv = [], env = {} } = node.instance ?? {};
  const file = (await flag(node, '--config-file', '-config-file')) ?? env['ETCD_CONFIG_FILE'];
  const discovers = [...argv, ...Object.keys(env)].some((word) => /^(--?|ETCD_)discovery/i.test(word));
  return posix.basename(argv[0] ?? '') === 'etcd' && file === undefined && !discovers;
}

/** `seats` has the order of the nodes. Once a member has a log, it ignores the `initial` settings of its command. */
export function controlsOf(seats: readonly Seat[], canRejoin: boolean): ClusterControls {
  const seatOf = ({ index }: Node): Seat => seats[index] as Seat;
  const join: Seating['join'] = async (node, initial, _run, untilServing) =>
    node.withOneOff?.(changesFor(node, initial), untilServing);
  return { ...etcdCommands(seatOf), ...(canRejoin && { members: etcdMembers({ seatOf, join }) }) };
}

/** etcd takes the last of two flags, but refuses a flag whose variable is set too. */
function changesFor({ instance }: Node, settings: Readonly<Record<string, string>>): CommandChanges {
  const args: string[] = [];
  const env: Record<string, string> = {};
  for (const [name, value] of Object.entries(settings)) {
    const variable = variableFor(name);
    if (instance?.env[variable] === undefined) args.push(`--${name}=${value}`);
    else env[variable] = value;
  }
  return { args, env };
}
