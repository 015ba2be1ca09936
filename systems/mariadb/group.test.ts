import { describe, expect, it } from 'vitest';
import { Failed, isUsageError } from '../../src/internal.js';
import type { Sql } from '../sql/session.js';
import { leadsGroup, membershipOf, viewOf, withOnlineReads } from './group.js';
import { topology, type MysqlServer } from './known.js';

/** The rows of replication_group_members as `a:ONLINE b:ERROR`, or the code of an error. */
type View = string;

function serverWith(id: string, view: View, settings: object = {}): Sql {
  const variables = { server_uuid: id, read_only: 'OFF', group_replication_group_name: 'g', ...settings };
  return async (statement) => {
    if (statement.includes('VARIABLES'))
      return {
        rows: Object.entries(variables).map(([Variable_name, Value]) => ({ Variable_name, Value })),
        matched: 0,
      };
    if (!statement.includes('replication_group_members')) return { rows: [], matched: 0 };
    if (view.startsWith('ER_')) throw Object.assign(new Error('denied'), { code: view });
    const rows = view.split(' ').map((member) => ({ id: member.split(':')[0], state: member.split(':')[1] }));
    return { rows, matched: 0 };
  };
}

/** The topology of the servers a, b and so on, of which the first is writable. */
async function groupWith(views: readonly View[], settings: object = {}, replica: Partial<MysqlServer> = {}) {
  const level = { product: 'MySQL', isolation: 'repeatable-read' } as const;
  const usual = {
    ...level,
    version: '',
    follows: true,
    volatile: undefined,
    risks: [],
    hasBinlog: true,
    hasReplicated: false,
    sources: [],
    syncWait: undefined,
  };
  const servers = views.map(async (view, id) => {
    const label = 'abc'.charAt(id);
    const membership = await membershipOf(serverWith(label, view, settings));
    return { ...usual, id, label, group: 'g', isPrimary: id === 0, membership, ...(id === 0 ? {} : replica) };
  });
  return topology(await Promise.all(servers));
}

const BOTH = 'a:ONLINE b:ONLINE';
const DENIED = 'ER_TABLEACCESS_DENIED_ERROR';

describe('a replication group', () => {
  it.each([
    ['a has not joined its replication group (its state is OFFLINE)', [':OFFLINE', ':OFFLINE']],
    ['b has not joined its replication group (its state is OFFLINE)', ['a:ONLINE', 'b:OFFLINE']],
    ['b has not joined its replication group (its state is ERROR)', ['a:ONLINE', 'b:ERROR']],
    ['b has not joined its replication group (its state is RECOVERING)', [BOTH, 'a:ONLINE b:RECOVERING']],
    ['b has not joined the replication group of a', ['a:ONLINE', 'b:ONLINE']],
    ['b sees a as UNREACHABLE in its replication group', [BOTH, 'a:UNREACHABLE b:ONLINE']],
  ])('is incomplete, but may still form: %s', async (message, views) => {
    const error: unknown = await groupWith(views).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ message });
    expect(isUsageError(error)).toBe(false);
  });

  it('waits for a server that a job has not configured yet', async () => {
    const unconfigured = { group: undefined, membership: undefined };
    await expect(groupWith(['a:ONLINE', ''], {}, unconfigured)).rejects.toThrow('b has not joined');
  });

  it.each([
    [{ group_replication_member_expel_timeout: '5' }, { durable: true, detectionMs: 10_000, expels: true }],
    [{ group_replication_start_on_boot: 'OFF' }, { durable: false }],
  ])('with %o has %o', async (settings, expected) => {
    expect(await groupWith([BOTH, BOTH], settings)).toMatchObject(expected);
  });

  it('ranks its primaries by the number of their view', async () => {
    expect(await viewOf(async () => ({ rows: [{ id: '17982751234567890:12' }], matched: 0 }))).toBe(12);
    expect(await viewOf(() => Promise.reject(new Error('no such table')))).toBe(0);
  });

  it('says so if the account cannot see its members', async () => {
    expect((await groupWith([DENIED, DENIED])).summary).toContain('goes unnoticed');
  });

  it('is no group if it was never started and the servers work without it', async () => {
    expect((await groupWith([':OFFLINE'])).summary).toContain('one server');
    expect((await groupWith([':OFFLINE', ':OFFLINE'], {}, { sources: [0] })).summary).toContain('one replica');
  });

  it.each([
    ['a:ONLINE b:ONLINE c:UNREACHABLE', true],
    ['a:ONLINE b:UNREACHABLE c:UNREACHABLE', false],
    ['a:OFFLINE', false],
    [DENIED, true],
  ])('is led by a writable server that sees %s: %s', async (view, leads) => {
    expect(await leadsGroup(serverWith('a', view))).toBe(leads);
  });
});

it.each([
  [true, ['ONLINE', 'ONLINE'], 7],
  [true, ['OFFLINE', 'ONLINE'], 'not-online'],
  [true, ['ONLINE', 'ERROR'], 'not-online'],
  [false, ['OFFLINE', 'OFFLINE'], 7],
])('an operation that only reads (%s), between the states %j, ends with %s', async (onlyReads, states, expected) => {
  const table = withOnlineReads({ name: 't', create: [], drop: '', perform: async () => 7 });
  const remaining = [...states];
  const sql = async () => ({ rows: [{ state: remaining.shift() }], matched: 0 });
  const result = table.perform(sql, { f: 'read', value: null }, () => expect.fail(), onlyReads);
  expect(await result.catch((error: unknown) => error instanceof Failed && error.error.code)).toBe(expected);
});
