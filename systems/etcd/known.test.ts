import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { EXIT, within, type Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { knownEtcd } from './known.js';

// No time limit is reached, however slow the machine is.
vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });

const soon = (): AbortSignal => within(20_000);

/** The state of a cluster whose only account is app:secret, without the root role. */
interface Cluster {
  hasAuth: boolean;
  readonly rootOnly?: readonly string[];
  readonly version?: string;
  readonly cmdline?: readonly string[];
  /** The Raft state in /debug/vars, by member. */
  readonly raft?: Record<number, object>;
  /** The size of the cluster, of which two members are tested. */
  readonly members?: number;
  puts?: number;
}

/** Starts a stand-in for a member. Member 2 leads. */
async function member(cluster: Cluster, id: number, instance = {}): Promise<Node> {
  const header = { cluster_id: '7', member_id: `${id}`, revision: '1', raft_term: '4' };
  const answer = (path: string, body: string, token?: string): string | object => {
    if (path === 'auth/authenticate')
      return body === '{"name":"app","password":"secret"}'
        ? { token: 'app' }
        : 'authentication failed, invalid user ID or password';
    if (cluster.hasAuth && token === undefined) return 'user name is empty';
    if (cluster.rootOnly?.includes(path) === true) return 'permission denied';
    if (path === 'kv/put') cluster.puts = (cluster.puts ?? 0) + 1;
    const members = Array.from({ length: cluster.members ?? 2 }, () => ({}));
    const { version = '3.6.9' } = cluster;
    return path === 'maintenance/status' ? { version, leader: '2', raftTerm: '4' } : { members };
  };
  const server = createServer(({ url = '', headers }, response) => {
    void text(response.req).then((body) => {
      if (url === '/debug/vars')
        return response.end(JSON.stringify({ cmdline: cluster.cmdline, 'raft.status': cluster.raft?.[id] }));
      if (url === '/metrics')
        return response.end(
          `etcd_server_is_leader ${Number(id === 2)}\netcd_server_version{server_version="3.6.9"} 1\n`,
        );
      const found = answer(url.slice('/v3/'.length), body, headers.authorization);
      return typeof found === 'string'
        ? response.writeHead(400).end(JSON.stringify({ message: `etcdserver: ${found}` }))
        : response.end(JSON.stringify({ header, ...found }));
    });
  }).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  return {
    name: `n${id}`,
    endpoint: () => endpoint,
    instance: { env: {}, argv: ['etcd'], ...instance },
  } as unknown as Node;
}

/** Inspects two members, of which only the second has the variables. Clients use the first. */
async function start(cluster: Cluster, env: object = { ETCDCTL_USER: 'app:secret' }) {
  const nodes = [await member(cluster, 1), await member(cluster, 2, { env })] as const;
  const facts = await knownEtcd.inspect(nodes, soon());
  const system = knownEtcd.system(facts, () => false);
  const run = testRun({ id: 'a', system, cluster: { nodes } });
  const client = await system.client.open({ node: nodes[0], process: 0, thread: 0 }, run, soon());
  onTestFinished(async () => client[Symbol.asyncDispose]());
  return {
    summary: facts.summary,
    oneLeaderPerTerm: system.oneLeaderPerTerm,
    statuses: () => Promise.all(nodes.map(async (node) => system.status?.(node, run, soon()))),
    leaders: async () => system.primaries?.(run, soon()),
    write: () => client.invoke({ f: 'write', key: 'x', value: 1 }, soon()),
  };
}

it.each([[[]], [['maintenance/status']], [['maintenance/status', 'cluster/member/list']]])(
  'finds the version and the leader if only root may call %j',
  async (rootOnly) => {
    const { summary, leaders } = await start({ hasAuth: true, rootOnly });
    expect(summary).toContain('etcd 3.6.9, 2 members:');
    expect(await leaders()).toEqual(['n2']);
  },
);

it('promises less with -o reads=serializable, and names the cure for a stale read', () => {
  const system = knownEtcd.system({ summary: '', settings: { electionMs: 1000 } }, () => true);
  const options = system.options?.parse({ reads: 'serializable' });
  expect(['register', 'set'].map((name) => system.promise?.(name, options))).toEqual(['sequential', 'eventual']);
  expect(system.advice?.('register', options)?.['stale-read']).toContain('-o reads=linearizable');
  expect([system.promise?.('register'), system.advice?.('register', {})]).toEqual([undefined, undefined]);
});

const raftOf = (id: string, raftState: string, lead: string) => ({
  id,
  raftState,
  lead,
  term: 5,
  commit: 9,
  applied: 8,
});

it('reports the current term and the candidates, which the maintenance API does not show', async () => {
  const raft = { 1: raftOf('1', 'StateCandidate', '0'), 2: raftOf('2', 'StateLeader', '2') };
  const { statuses, oneLeaderPerTerm } = await start({ hasAuth: true, raft });
  const common = { term: '5', gauges: { commit: 9, applied: 8 } };
  expect(await statuses()).toEqual([
    { role: 'candidate', ...common },
    { role: 'leader', leader: 'n2', ...common },
  ]);
  expect(oneLeaderPerTerm).toBe(true);
  raft[1] = raftOf('1', 'StatePreCandidate', '0');
  expect((await statuses())[0]?.role).toBe('pre-candidate');
  // Both addresses now lead to the leader.
  raft[1] = raft[2];
  expect((await statuses()).map((status) => status?.role)).toEqual([undefined, 'leader']);
});

it.each([
  ['listed', { members: 3 }, '2'],
  ['hidden, but one of them leads', { rootOnly: ['cluster/member/list'] }, '3'],
])('does not check terms if members outside the test are %s', async (_, more, lead) => {
  const raft = { 1: raftOf('1', 'StateFollower', lead), 2: raftOf('2', 'StateFollower', lead) };
  const { statuses, oneLeaderPerTerm } = await start({ hasAuth: true, raft, ...more });
  expect((await statuses()).map((status) => status?.term)).toEqual(['5', '5']);
  expect(oneLeaderPerTerm).toBe(false);
});

it('does not vouch for the terms of the maintenance API', async () => {
  const { statuses, oneLeaderPerTerm } = await start({ hasAuth: false });
  expect((await statuses())[1]).toEqual({ role: 'leader', leader: 'n2', term: '4' });
  expect(oneLeaderPerTerm).toBe(false);
});

it('logs in when authentication begins after the settings were read, and writes once', async () => {
  const cluster: Cluster = { hasAuth: false };
  const { write } = await start(cluster);
  cluster.hasAuth = true;
  expect(await write()).toMatchObject({ type: 'ok' });
  expect(cluster.puts).toBe(1);
});

it('ends the run if authentication begins and there is no password', async () => {
  const cluster: Cluster = { hasAuth: false };
  const { write } = await start(cluster, {});
  cluster.hasAuth = true;
  await expect(write()).rejects.toMatchObject({ exitCode: EXIT.usage, message: 'n1 requires a password' });
});

const withConfig = (config: string) => ({ argv: ['etcd', '--config-file=/a.yml'], readFile: async () => config });

it.each<[object, string[], true | string]>([
  [{}, [], true],
  [{ argv: ['etcd', '--unsafe-no-fsync', '--name=a'] }, [], 'with --unsafe-no-fsync, n2 never syncs'],
  [{ argv: ['sh', '-c', 'exec etcd -unsafe-no-fsync=true'] }, [], 'with --unsafe-no-fsync'],
  [{ argv: ['etcd', '--unsafe-no-fsync=false'] }, [], true],
  [{ argv: ['/start.sh'] }, ['etcd', '--unsafe-no-fsync'], 'with --unsafe-no-fsync'],
  [{ env: { ETCD_UNSAFE_NO_FSYNC: '1' } }, [], 'with ETCD_UNSAFE_NO_FSYNC'],
  [{ env: { ETCD_UNSAFE_NO_FSYNC: 'False' } }, [], true],
  [withConfig('name: a\nunsafe-no-fsync: true'), [], 'with unsafe-no-fsync'],
  [withConfig('# unsafe-no-fsync: true\nunsafe-no-fsync: false'), [], true],
  [{ env: { ETCD_CONFIG_FILE: 'a.yml' } }, [], 'a.yml cannot be read'],
])('tells from %j and the arguments %j whether it survives a power failure', async (instance, cmdline, answer) => {
  const cluster = { hasAuth: false, cmdline };
  const facts = await knownEtcd.inspect([await member(cluster, 1), await member(cluster, 2, instance)], soon());
  expect(knownEtcd.system(facts, () => false).survivesPower?.({})).toEqual(
    answer === true || expect.stringContaining(answer),
  );
});

it('promises nothing about power failures in a plan of an earlier version', () => {
  expect(knownEtcd.system({ summary: '', settings: { electionMs: 1000 } }, () => false)).not.toHaveProperty(
    'survivesPower',
  );
});

const KEEP = '--snapshot-catchup-entries';
const OLD_KEEP = '--experimental-snapshot-catchup-entries';
const withFlags = (...flags: string[]) => ({ argv: ['etcd', ...flags] });

async function compactsAfter(cluster: Partial<Cluster>, first: object, second = first) {
  const whole = { hasAuth: false, ...cluster };
  const facts = await knownEtcd.inspect([await member(whole, 1, first), await member(whole, 2, second)], soon());
  return knownEtcd.system(facts, () => false).compactsAfter;
}

it.each<[string, object, number | undefined]>([
  ['3.6.9', {}, 5100],
  ['3.6.9', withFlags('--snapshot-count=100'), 5100],
  ['3.6.9', withFlags(`${KEEP}=50`), 150],
  ['3.6.9', withFlags(`${OLD_KEEP}=50`), 150],
  ['3.6.9', withFlags(`${KEEP}=0`), 5100],
  ['3.7.0', withFlags(KEEP, '50', '--snapshot-count', '20'), 70],
  ['3.10.0', { argv: ['sh', '-c', `exec etcd ${KEEP}=$KEEP`], env: { KEEP: '30' } }, 130],
  ['3.6.9', { env: { ETCD_SNAPSHOT_CATCHUP_ENTRIES: '50', ETCD_SNAPSHOT_COUNT: '1000' } }, 150],
  ['3.6.9', withConfig('snapshot-catchup-entries: 50 # short'), 150],
  ['3.6.9', { ...withConfig('name: a'), env: { ETCD_SNAPSHOT_CATCHUP_ENTRIES: '50' } }, 5100],
  ['3.6.9', withFlags('--config-file=/unreadable.yml', `${KEEP}=50`), undefined],
  ['3.5.30', withFlags(`${OLD_KEEP}=50`, '--snapshot-count=200'), 250],
  ['3.5.30', withFlags(`${OLD_KEEP}=50`), 100_050],
  ['3.5.30', withConfig('{"experimental-snapshot-catch-up-entries": 50, "snapshot-count": 10}'), 60],
  ['3.5.14', { env: { ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES: '50', ETCD_SNAPSHOT_COUNT: '10' } }, 60],
  // These versions ignore the variable.
  ['3.5.9', { env: { ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES: '50', ETCD_SNAPSHOT_COUNT: '10' } }, 5010],
  ['3.5.30', { env: { ETCD_SNAPSHOT_CATCHUP_ENTRIES: '50', ETCD_SNAPSHOT_COUNT: '10' } }, 5010],
  ['3.7.0', { env: { ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES: '50' } }, 5100],
])('knows that a follower of etcd %s with %j needs a snapshot after %s writes', async (version, instance, writes) => {
  expect(await compactsAfter({ version }, instance)).toBe(writes);
});

it('takes the length of the log from the real arguments, of which the last counts', async () => {
  const cmdline = ['etcd', `${KEEP}=10`, '-snapshot-catchup-entries', '70'];
  expect(await compactsAfter({ cmdline }, withFlags(`${KEEP}=10`))).toBe(170);
});

it('counts on a snapshot only if every possible leader would send one', async () => {
  const short = withFlags(`${KEEP}=50`);
  expect(await compactsAfter({}, short, withFlags(`${KEEP}=300`))).toBe(400);
  expect(await compactsAfter({}, short, {})).toBe(5100);
  expect(await compactsAfter({ members: 3 }, short)).toBeUndefined();
});
