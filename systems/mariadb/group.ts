import { failed } from '../../src/internal.js';
import type { Table } from '../sql/client.js';
import { codeOf, type Sql } from '../sql/session.js';
import { mysqlDialect, show } from './dialect.js';

/** A server's place in Group Replication, as it sees it. The name of the group is only a setting, and says nothing. */
export interface Membership {
  readonly id: string;
  /** Such as ONLINE, RECOVERING, ERROR or OFFLINE. Undefined if the account may not ask. */
  readonly state: string | undefined;
  /** The state of each member by its ID, including this server. */
  readonly members: Readonly<Record<string, string>>;
  readonly startsOnBoot: boolean;
  readonly expelSeconds: number;
}

const MEMBERS = 'SELECT MEMBER_ID AS id, MEMBER_STATE AS state FROM performance_schema.replication_group_members';
const OWN_STATE = `${MEMBERS} WHERE MEMBER_ID = @@server_uuid`;
const VIEW =
  'SELECT VIEW_ID AS id FROM performance_schema.replication_group_member_stats WHERE MEMBER_ID = @@server_uuid';

/** Returns undefined unless the server is configured for Group Replication. */
export async function membershipOf(sql: Sql): Promise<Membership | undefined> {
  const { server_uuid: id = '', ...settings } = await show(sql, 'VARIABLES', [
    'server_uuid',
    'group_replication_group_name',
    'group_replication_start_on_boot',
    'group_replication_member_expel_timeout',
  ]);
  if (!settings.group_replication_group_name) return undefined;
  const result = await sql(MEMBERS).catch((error: unknown) => {
    if (!mysqlDialect.denials.test(codeOf(error))) throw error;
  });
  const members = Object.fromEntries(result?.rows.map((row) => [String(row['id']), String(row['state'])]) ?? []);
  return {
    id,
    state: result === undefined ? undefined : (members[id] ?? 'OFFLINE'),
    members,
    startsOnBoot: settings.group_replication_start_on_boot !== 'OFF',
    expelSeconds: Number(settings.group_replication_member_expel_timeout ?? 0),
  };
}

/** Whether a server may be its group's primary. One that has left the group, or lost its majority, can be writable. */
export async function leadsGroup(sql: Sql): Promise<boolean> {
  if (!(await mysqlDialect.isPrimary(sql))) return false;
  const { state, members = {} } = (await membershipOf(sql)) ?? {};
  if (state === undefined) return true;
  const states = Object.values(members);
  return state === 'ONLINE' && 2 * states.filter((each) => each !== 'UNREACHABLE').length > states.length;
}

/**
 * Lets a read count only if its node is online before and after it, as a router would. A member that is starting or
 * rejoining ignores group_replication_consistency, and answers from old data.
 */
export function withOnlineReads(table: Table): Table {
  return {
    ...table,
    perform: async (sql, call, transaction, onlyReads) => {
      if (onlyReads) await requireOnline(sql);
      const result = await table.perform(sql, call, transaction, onlyReads);
      if (onlyReads) await requireOnline(sql);
      return result;
    },
  };
}

async function requireOnline(sql: Sql): Promise<void> {
  const state = (await sql(OWN_STATE)).rows[0]?.['state'];
  if (state !== 'ONLINE') throw failed('not-online', 'the server is not an online member of its group');
}

/** Counts the changes of the group that a server knows. An expelled primary may not learn of its own for some time. */
export async function viewOf(sql: Sql): Promise<number> {
  // Galera has no such table, and a restricted account may not read it.
  const result = await sql(VIEW).catch(() => undefined);
  return Number(String(result?.rows[0]?.['id']).split(':')[1]) || 0;
}

/** Says why the servers are not all online in one group. Undefined if they are, or if the account cannot tell. */
export function whyIncomplete(
  servers: readonly { readonly label: string; readonly membership: Membership | undefined }[],
): string | undefined {
  for (const { label, membership } of servers) {
    const state = membership === undefined ? 'OFFLINE' : (membership.state ?? 'ONLINE');
    if (state !== 'ONLINE') return `${label} has not joined its replication group (its state is ${state})`;
  }
  for (const { label, membership } of servers)
    for (const other of membership?.state === undefined ? [] : servers) {
      const state = membership?.members[other.membership?.id ?? ''];
      if (state === undefined) return `${other.label} has not joined the replication group of ${label}`;
      if (state !== 'ONLINE') return `${label} sees ${other.label} as ${state} in its replication group`;
    }
  return undefined;
}
