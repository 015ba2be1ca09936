import { describe, expect, it } from 'vitest';
import { realClock, type Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { knownSqlDatabase } from '../sql/known.js';
import { accounts, POSTGRES } from './known.js';

type Texts = Readonly<Record<string, string>>;

function container(env: Texts, files: Texts = {}, argv = ['/start.sh'], port = 0): Node {
  const readFile = async (path: string): Promise<string> => files[path] ?? Promise.reject(new Error('no such file'));
  const instance = { env, argv, readFile, label: `pg${port}` };
  return { name: `n${port}`, endpoint: () => ({ host: '127.0.0.1', port }), instance } as unknown as Node;
}

describe('the login', () => {
  const yaml = 'postgresql:\n  authentication:\n    superuser: { username: boss, password: 0123 }';

  it.each([
    ['postgres:s@postgres', container({ PATRONI_SUPERUSER_PASSWORD: 's', PGUSER: 'replicator' })],
    ['a:s@postgres', container({ PATRONI_SUPERUSER_USERNAME: 'a', PATRONI_SUPERUSER_PASSWORD: 's' })],
    ['a:s@postgres', container({ PGUSER_SUPERUSER: 'a', PGPASSWORD_SUPERUSER: 's' })],
    ['boss:0123@postgres', container({ PATRONI_CONFIGURATION: yaml })],
    ['boss:0123@postgres', container({ SPILO_CONFIGURATION: yaml })],
    ['boss:0123@postgres', container({}, { '/etc/patroni.yml': yaml, '/patroni.yml': '{{ broken' })],
    ['boss:0123@postgres', container({}, { '/cfg/a.yaml': yaml }, ['sh', '-c', 'sleep 1; patroni /cfg/a.yaml'])],
    ['repmgr:s@repmgr', container({ REPMGR_PASSWORD: 's' })],
  ])('%s comes first (%#)', async (expected, node) => {
    const [first] = await accounts([node]);
    expect(`${first?.user}:${first?.password}@${first?.database}`).toBe(expected);
  });

  it.each([
    [{ PATRONI_SCOPE: 'a' }, ['', 'postgres']],
    [{ PGROOT: '/home/postgres/pgdata/pgroot' }, ['', 'zalando']],
    [{}, ['']],
  ])("has an image's default password only for that image: %o", async (env, passwords) => {
    const found = await accounts([container(env)]);
    expect([...new Set(found.map(({ password }) => password))]).toEqual(passwords);
  });
});

describe('a primary and a standby under Patroni', () => {
  const signal = new AbortController().signal;

  /** `settings` is Patroni's file, or the error code for reading it. No variable mentions Patroni. */
  async function inspect(settings: object | string, waits: boolean, namesStandbys = waits) {
    const sent: string[] = [];
    const primary = { port: 0, timeline: '00000001' };
    const server = { version: 'PostgreSQL 17', follows: true, fsync: true, found: true, waits, namesStandbys };
    const connect = (port: number) => async (statement: string) => {
      sent.push(statement);
      if (typeof settings === 'string' && statement.includes('pg_read_file'))
        throw Object.assign(new Error('refused'), { code: settings });
      const role = { ...primary, isPrimary: port === 0, transaction_read_only: port === primary.port ? 'off' : 'on' };
      return { rows: [{ ...server, ...role, settings }], matched: 0 };
    };
    const database = knownSqlDatabase({
      ...POSTGRES,
      dialect: {
        ...POSTGRES.dialect,
        driver:
          async () =>
          async (_, { port }) =>
            connect(port),
      },
    });
    const nodes = [0, 1].map((port) => container({}, {}, ['/start.sh'], port));
    const facts = await database.inspect(nodes, signal);
    return {
      ...facts,
      nodes,
      sent,
      primary,
      system: database.system(facts, (workload, promise) => (workload === 'register') !== (promise === 'eventual')),
    };
  }

  it.each([
    [{ ttl: 60, loop_wait: 5 }, false, 65_000, 'can lose acknowledged writes, because synchronous_mode is off'],
    [{}, true, 40_000, 'can lose acknowledged writes, because synchronous_mode is off'],
    [{ ttl: '20', synchronous_mode: true }, true, 30_000, 'No acknowledged write may be lost'],
    [{ synchronous_mode: 'quorum' }, true, 40_000, 'No acknowledged write may be lost'],
    [{ synchronous_mode: 'on' }, false, 40_000, 'because commits do not wait'],
    ['42501', true, 40_000, 'only a superuser can read its settings'],
  ])('fails over with %o (commits wait: %s) within %i ms', async (settings, waits, detectionMs, promise) => {
    const { summary, system } = await inspect(settings, waits, true);
    expect(summary).toContain(promise);
    expect(system).toMatchObject({ failover: true, detectionMs, workloads: ['append', 'counter', 'register'] });
  });

  it('does not count the claim of a deposed primary as another failover', async () => {
    const { system, nodes, primary } = await inspect({}, false);
    const clock = { now: () => 0 };
    const run = testRun({ id: 'fl-1', system, workload: 'append', clock, cluster: { nodes } });
    const leaders: string[] = [];
    for (const port of [0, 1, 0]) {
      Object.assign(primary, { port, timeline: ['00000009', '0000000A'][port] });
      await using client = await system.client.open({ node: nodes[0] as Node, process: 0, thread: 0 }, run, signal);
      await client.invoke({ f: 'append', key: 'k', value: 1 }, signal);
      leaders.push(...((await system.primaries?.(run, signal)) ?? []));
    }
    expect(leaders).toEqual(['n0', 'n1', 'n1']);
  });

  it('does not fail over while Patroni is paused', async () => {
    expect((await inspect({ pause: true }, false)).system.failover).toBe(false);
  });

  it('is not ready before it has a synchronous standby', async () => {
    await expect(inspect({ synchronous_mode: true }, false)).rejects.toThrow('has not chosen a synchronous standby');
  });

  it('gets plain reads at the primary, which promise only that nothing is lost', async () => {
    const { system, nodes, sent } = await inspect({ synchronous_mode: true }, true);
    const promise = system.promise?.('append');
    const parts = { id: 'fl-1', system, workload: 'append', promise, nemeses: ['pause'] };
    const run = testRun({ ...parts, clock: realClock(), cluster: { nodes } });
    await using client = await system.client.open({ node: nodes[1] as Node, process: 0, thread: 0 }, run, signal);
    const { node } = await client.invoke({ f: 'read', key: 'k', value: null }, signal);
    expect([promise, node, sent.at(-1)]).toEqual(['eventual', 'n0', expect.stringMatching(/^SELECT value FROM/)]);
  });
});
