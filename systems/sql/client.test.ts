import type { Socket } from 'node:net';
import { expect, it } from 'vitest';
import type { Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { postgresDialect, postgresTable } from '../postgres/dialect.js';
import { sqlClients } from './client.js';
import type { Driver } from './session.js';

const { signal } = new AbortController();

/** A client at n2, with servers that record their statements. */
async function clientAtReplica(workload = 'register', promise?: string) {
  const state = {
    primary: 'n1',
    error: '',
    statements: [] as string[],
    missed: [] as string[],
    sockets: [] as Socket[],
  };
  const driver: Driver = async (socket, { host }) => {
    state.sockets.push(socket);
    return async (statement) => {
      if (!statement.startsWith('SHOW')) state.statements.push(`${host}: ${statement}`);
      if (/^(INSERT|CREATE)/.test(statement) && state.error)
        throw Object.assign(new Error('no'), { code: state.error });
      return { rows: [{ transaction_read_only: host === state.primary ? 'off' : 'on' }], matched: 1 };
    };
  };
  const adapter = sqlClients({
    dialect: { ...postgresDialect, driver: async () => driver },
    loginAt: ({ name }) => ({ host: name, port: 0, user: '', password: '' }),
    table: (name) => postgresTable(name),
    onPrimary: () => undefined,
    onNoPrimary: (asked) => state.missed.push(...asked.map(({ name }) => name)),
    lags: (run) => run.workload === 'register',
    readsEverywhere: (run) => run.workload === 'set',
  });
  const nodes = ['n1', 'n2'].map((name) => ({ name, instance: {} })) as Node[];
  const run = testRun({ id: 'fl-1', workload, promise, cluster: { nodes }, system: {} });
  const client = await adapter.open({ process: 0, thread: 0, node: nodes[1] as Node }, run, signal);
  const call = (f: string, value: unknown = 1) => client.invoke({ f, key: 'k', value }, signal);
  const disconnect = () => state.sockets.forEach((socket) => socket.destroy());
  return { state, adapter, run, call, disconnect };
}

it('ends a batch that deadlocks before its commit as a definite failure', async () => {
  const { state, call } = await clientAtReplica();
  state.error = '40P01';
  expect(await call('batch', [['write', 'k1', 1]])).toMatchObject({ type: 'fail' });
  expect(state.statements.at(-1)).toBe('n1: ROLLBACK');
});

it('locks the keys that a batch deletes by writing them first', async () => {
  const { state, call } = await clientAtReplica();
  expect(await call('batch', [['deleteKey', 'k1']])).toMatchObject({ type: 'ok' });
  expect(state.statements.map((line) => line.split(' ')[1])).toEqual(['BEGIN', 'INSERT', 'DELETE', 'COMMIT']);
});

it('writes to the current primary, and nowhere if there is none', async () => {
  const { state, call, disconnect } = await clientAtReplica();
  expect(await call('write')).toMatchObject({ type: 'ok', node: 'n1' });
  disconnect();
  state.primary = '';
  expect(await call('write')).toMatchObject({ type: 'fail', error: { code: 'no-primary' } });
  state.primary = 'n2';
  expect(await call('write')).toMatchObject({ type: 'ok', node: 'n2' });
  expect(state.statements.map((line) => line.slice(0, 10))).toEqual(['n1: INSERT', 'n2: INSERT']);
  expect(state.missed).toEqual(['n1', 'n2']);
});

it('ends its session with its connection to a replica, which may restart with older data', async () => {
  const { call, disconnect } = await clientAtReplica();
  expect(await call('read')).toMatchObject({ type: 'ok', node: 'n2' });
  disconnect();
  expect(await call('read')).toMatchObject({ type: 'info' });
});

it('reads a list at its replica only under the promise eventual', async () => {
  expect(await (await clientAtReplica('append')).call('read')).toMatchObject({ node: 'n1' });
  const { call } = await clientAtReplica('append', 'eventual');
  expect([(await call('read')).node, (await call('append')).node]).toEqual(['n2', 'n1']);
});

it('reads at a member that catches up first, even over a new connection', async () => {
  const { call, disconnect } = await clientAtReplica('set');
  expect([(await call('read')).node, (await call('write')).node]).toEqual(['n2', 'n1']);
  disconnect();
  expect(await call('read')).toMatchObject({ type: 'ok', node: 'n2' });
});

it('sends a transaction to the primary only if it writes', async () => {
  const { call } = await clientAtReplica();
  const nodeOf = async (f: string) => (await call('txn', [[f, 'x', null]])).node;
  expect([await nodeOf('r'), await nodeOf('append')]).toEqual(['n2', 'n1']);
});

it('reads at the primary if the workload needs linearizability', async () => {
  const { call } = await clientAtReplica('counter');
  expect(await call('read')).toMatchObject({ type: 'ok', node: 'n1' });
});

it.each([
  ['40001', 'fail'],
  ['40003', 'info'],
  ['57P01', 'info'],
])('records a write with the error %s as %s', async (code, type) => {
  const { state, call } = await clientAtReplica();
  state.error = code;
  expect(await call('write')).toMatchObject({ type });
});

it('creates its table at the primary, looks for it everywhere, and drops it', async () => {
  const { state, adapter, run } = await clientAtReplica();
  await adapter.setup?.(run, signal);
  await adapter.teardown?.(run);
  const verbs = state.statements.map((line) => /^(\S+ \w+) .* faultline_fl_1\b/.exec(line)?.[1]);
  expect(verbs).toEqual(['n1: CREATE', 'n1: SELECT', 'n2: SELECT', 'n1: DROP']);
});

it('does not try to drop a table that it was not allowed to create', async () => {
  const { state, adapter, run } = await clientAtReplica();
  state.error = '42501';
  await expect(adapter.setup?.(run, signal)).rejects.toThrow('cannot create the table');
  await adapter.teardown?.(run);
  expect(state.statements).toHaveLength(1);
});
