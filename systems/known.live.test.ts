import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { EXIT, realClock, within, type KnownDatabase, type LiveInstance, type Node } from '../src/internal.js';
import { testRun } from '../src/plugin/testing/run.js';
import { knownEtcd } from './etcd/known.js';
import { knownNats } from './nats/known.js';
import { knownRabbitmq } from './rabbitmq/known.js';
import { knownRedis } from './redis/known/index.js';
import { ask } from './redis/known/servers.js';
import { freePorts } from './shared/testing/free-ports.js';

const HOST = '127.0.0.1';
const soon = (): AbortSignal => within(20_000);
const eventually = <T>(attempt: () => Promise<T>): Promise<T> =>
  vi.waitFor(attempt, { timeout: 60_000, interval: 100 });
const portOf = (node: Node): number => node.endpoint('client').port;
const changed = (node: Node, change: Partial<LiveInstance>): Node =>
  ({ ...node, instance: { ...node.instance, ...change } }) as Node;

function needs(program: string): void {
  const isMissing = spawnSync(program, ['--version']).status !== 0;
  beforeEach(({ skip }) => skip(isMissing, `there is no ${program} on the PATH`));
}

/** Starts a server for one test. PORT, PEER and DIR stand for free ports and a folder with the file `a.conf`. */
async function start(database: KnownDatabase, command: string, config = ''): Promise<Node> {
  const [port = 0, peer = 0] = await freePorts(2);
  const cwd = mkdtempSync(join(tmpdir(), 'faultline-known-'));
  writeFileSync(join(cwd, 'a.conf'), config);
  const argv = command.replaceAll('PORT', `${port}`).replaceAll('PEER', `${peer}`).replaceAll('DIR', cwd).split(' ');
  const server = spawn(argv[0] as string, argv.slice(1), { cwd, stdio: 'ignore' });
  const exited = once(server, 'exit');
  onTestFinished(async () => {
    server.kill('SIGKILL');
    await exited;
    rmSync(cwd, { recursive: true, force: true, maxRetries: 3 });
  });
  const endpoint = { host: HOST, port };
  await eventually(async () => expect(await database.recognizes(endpoint, soon())).toBe(true));
  const instance = { argv, env: {}, hosts: () => [HOST], readFile: (path: string) => readFile(path, 'utf8') };
  return { name: `n${port}`, endpoint: () => endpoint, instance } as unknown as Node;
}

/** Prepares a run with one client at the first node, and writes the value 7. */
async function use(database: KnownDatabase, nodes: readonly [Node, ...Node[]], id = 'a') {
  const facts = await eventually(() => database.inspect(nodes, soon()));
  expect(JSON.stringify(facts)).not.toContain('secret');
  const system = database.system(facts, () => false);
  await eventually(async () => system.complete?.(nodes, soon()));
  const parts = {
    id,
    system,
    cluster: { nodes },
    clock: realClock(),
    workload: 'register',
    systemOptions: {},
    needs: [],
    log: vi.fn(),
  };
  const run = testRun(parts);
  await system.client.setup?.(run, soon());
  const client = await system.client.open({ node: nodes[0], process: 0, thread: 0 }, run, soon());
  onTestFinished(async () => client[Symbol.asyncDispose]());
  const call = (f: string, value: unknown = null) => client.invoke({ f, key: 'x', value }, soon());
  expect(await call('read')).toMatchObject({ type: 'ok', value: null });
  expect(await call('write', 7)).toMatchObject({ type: 'ok' });
  return {
    ...facts,
    system,
    call,
    read: (key: string) => client.invoke({ f: 'read', key, value: null }, soon()),
    leaders: async () => system.primaries?.(run, soon()),
    end: async () => system.client.teardown?.(run),
  };
}

/** Checks that only the right handshake succeeds, and that a run removes its own data and no other. */
async function checkBasics(database: KnownDatabase, node: Node): Promise<void> {
  for (const other of [knownRedis, knownEtcd, knownNats])
    expect(await other.recognizes(node.endpoint('client'), soon())).toBe(other === database);
  const [one, two] = [await use(database, [node], 'a'), await use(database, [node], 'ab')];
  expect(await one.leaders()).toEqual([node.name]);
  await one.end();
  expect(await one.call('read')).not.toMatchObject({ value: 7 });
  expect(await two.call('read')).toMatchObject({ value: 7 });
}

/** Leaves the keys k1 and k3, with the values 4 and 3. */
async function checkBatches({ call, read }: Awaited<ReturnType<typeof use>>): Promise<void> {
  const writes = [1, 2, 3].map((n) => ['write', `k${n}`, n]);
  const changes = [
    ['write', 'k1', 4],
    ['deleteKey', 'k2'],
  ];
  for (const steps of [writes, changes]) expect(await call('batch', steps)).toMatchObject({ type: 'ok', value: steps });
  expect([await read('k1'), await read('k2'), await read('k3')]).toMatchObject([
    { value: 4 },
    { value: null },
    { value: 3 },
  ]);
}

async function checkRefused(database: KnownDatabase, nodes: readonly Node[], reason: string): Promise<void> {
  const inspection = database.inspect(nodes, soon());
  await expect(inspection).rejects.toThrow(reason);
  await expect(inspection).rejects.toMatchObject({ exitCode: EXIT.usage });
}

describe('a deployed Redis', () => {
  needs('redis-server');
  const redis = (flags = '', config = 'repl-diskless-sync-delay 0'): Promise<Node> =>
    start(knownRedis, `redis-server DIR/a.conf --bind ${HOST} --port PORT ${flags}`.trim(), config);

  it('applies batches, and removes their keys', async () => {
    const node = await redis();
    const used = await use(knownRedis, [node]);
    await checkBatches(used);
    await used.end();
    expect(await ask(node, ['DBSIZE'], soon())).toBe(0);
  });

  it('takes the password from the command line or a variable, or asks for it', async () => {
    const node = await redis('--requirepass secret');
    await checkBasics(knownRedis, node);
    await checkRefused(knownRedis, [changed(node, { argv: [] })], 'requires a password');
    await checkRefused(knownRedis, [changed(node, { argv: [], env: { REDIS_PASSWORD: 'x' } })], 'rejects the');
    const { system } = await use(knownRedis, [changed(node, { argv: [], env: { REDIS_PASSWORD: 'secret' } })]);
    expect(system).toMatchObject({ durable: false, failover: false });
  });

  it('takes the password from the configuration file, and reads the persistence settings', async () => {
    const node = await redis('--appendonly yes --appendfsync always', '# requirepass no\nrequirepass "a secret"');
    const { system, summary } = await use(knownRedis, [node]);
    expect(system.durable).toBe(true);
    expect(summary).toContain('1 server: every write is synced');
    expect(system.survivesPower?.({})).toBe(true);
    await ask(node, ['CONFIG', 'SET', 'no-appendfsync-on-rewrite', 'yes'], soon());
    const lax = await use(knownRedis, [node], 'lax');
    expect(lax.summary).toContain('a power failure (no-appendfsync-on-rewrite yes) can lose writes');
    expect(lax.system.survivesPower?.({})).toContain('with no-appendfsync-on-rewrite yes');
  });

  it('refuses a cluster that was never created, and unrelated servers', async () => {
    await checkRefused(knownRedis, [await redis('--cluster-enabled yes --cluster-port PEER')], 'neither slots');
    await checkRefused(knownRedis, [await redis(), await redis()], 'each is a primary');
  });

  it('follows a failover, whether servers, sentinels or both are listed', async () => {
    const primary = await redis();
    const replica = await redis(`--replicaof ${HOST} ${portOf(primary)}`);
    await checkRefused(knownRedis, [replica], 'every node is a replica');
    const servers = await use(knownRedis, [replica, primary], 'servers');
    const config = `sentinel monitor shop ${HOST} ${portOf(primary)} 1\nsentinel down-after-milliseconds shop 7000`;
    const sentinel = await redis('--sentinel', config);
    const both = await use(knownRedis, [primary, replica, sentinel], 'both');
    const sentinels = await use(knownRedis, [changed(sentinel, { argv: [] })], 'sentinels');
    expect(both.system.detectionMs).toBe(9000);
    expect(await both.leaders()).toEqual([primary.name]);

    await eventually(() => ask(sentinel, ['SENTINEL', 'FAILOVER', 'shop'], soon()));
    await eventually(async () => expect((await both.leaders())?.[0]).toBe(replica.name));
    expect(await both.call('read')).toMatchObject({ type: 'ok', node: replica.name });
    await ask(primary, ['REPLICAOF', HOST, `${portOf(replica)}`], soon());
    for (const { call, end } of [servers, both, sentinels]) {
      await eventually(async () => expect(await call('write', 8)).toMatchObject({ type: 'ok' }));
      await end();
    }
    expect(await ask(replica, ['DBSIZE'], soon())).toBe(0);
  });

  it('is incomplete while a sentinel has not found a replica', async () => {
    const primary = await redis();
    const sentinel = await redis('--sentinel', `sentinel monitor shop ${HOST} ${portOf(primary)} 1`);
    const [closed] = await freePorts(1);
    const nodes = [
      primary,
      await redis(`--replicaof ${HOST} ${portOf(primary)} --replica-announce-port ${closed}`),
      sentinel,
    ];
    const system = knownRedis.system(await eventually(() => knownRedis.inspect(nodes, soon())), () => false);
    await eventually(() => expect(system.complete?.(nodes, soon())).rejects.toThrow('knows 0 of 1 replicas'));
  });
});

describe('a deployed etcd', () => {
  needs('etcd');
  const urls = `--listen-client-urls=URL:PORT --advertise-client-urls=URL:PORT --listen-peer-urls=URL:PEER`;
  const etcd = (flags = '--bcrypt-cost=4'): Promise<Node> =>
    start(knownEtcd, `etcd ${urls.replaceAll('URL', `http://${HOST}`)} ${flags}`);

  it('applies batches unless they are too long, and scans in both directions', async () => {
    const used = await use(knownEtcd, [await etcd()]);
    await checkBatches(used);
    const tooLong = Array.from({ length: 129 }, (_, n) => ['write', `k${n}`, 5]);
    expect(await used.call('batch', tooLong)).toMatchObject({ type: 'fail', error: { code: 'too-many-operations' } });
    const scan = (range: object) => used.call('scan', { from: 'k0', to: 'k9', limit: 9, backward: false, ...range });
    const [first, last] = [
      ['k1', 4],
      ['k3', 3],
    ];
    expect(await scan({})).toMatchObject({ value: [first, last] });
    expect(await scan({ backward: true, limit: 1 })).toMatchObject({ value: [last] });
    expect(await scan({ from: 'k1', to: 'k3', backward: true })).toMatchObject({ value: [first] });
  });

  it('logs in once authentication is on, and again when the token is revoked', async () => {
    const node = await etcd();
    const auth = async (path: string, body: object, headers = {}) => {
      const request = { method: 'POST', body: JSON.stringify(body), headers };
      return (await (await fetch(`http://${HOST}:${portOf(node)}/v3/auth/${path}`, request)).json()) as {
        token: string;
      };
    };
    const root = { name: 'root', password: 'secret' };
    await use(knownEtcd, [node], 'open');
    await auth('user/add', root);
    await auth('user/grant', { user: 'root', role: 'root' });
    await auth('enable', {});
    await checkRefused(knownEtcd, [node], 'requires a password');
    await checkRefused(knownEtcd, [changed(node, { env: { ETCDCTL_USER: 'root:x' } })], 'rejects the');
    await checkBasics(knownEtcd, changed(node, { env: { ETCD_ROOT_PASSWORD: 'secret' } }));
    const { call } = await use(knownEtcd, [changed(node, { env: { ETCDCTL_USER: 'root:secret' } })]);
    await auth('user/changepw', root, { authorization: (await auth('authenticate', root)).token });
    expect([await call('read'), await call('read')]).toMatchObject([{ type: 'fail' }, { value: 7 }]);
  });

  it('refuses unrelated servers and one without the JSON API', async () => {
    const [plain, ...two] = await Promise.all([etcd('--enable-grpc-gateway=false'), etcd(), etcd()]);
    await checkRefused(knownEtcd, two, 'do not form one cluster');
    await checkRefused(knownEtcd, [plain], 'no JSON API');
  });
});

it.each([
  ['RabbitMQ', '\x01\x00\x00 product RabbitMQ\xce', true],
  ['another AMQP broker', '\x01\x00\x00 product Other\xce', false],
  ['the management port', 'HTTP/1.1 400 Bad Request\r\n\r\nRabbitMQ', false],
])('judges the answer of %s to the AMQP header', async (_, answer, isRabbitmq) => {
  const server = createServer((socket) => socket.once('data', () => socket.end(answer, 'latin1'))).listen(0, HOST);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await knownRabbitmq.recognizes({ host: HOST, port }, soon())).toBe(isRabbitmq);
});

describe('a deployed NATS', () => {
  needs('nats-server');
  const nats = (flags: string): Promise<Node> => start(knownNats, `nats-server -a ${HOST} -p PORT ${flags}`);

  it.each(['--user app --pass secret', '--auth secret'])('logs in with %s', async (flags) => {
    const node = await nats(`-js -sd DIR ${flags}`);
    await checkBasics(knownNats, node);
    await checkRefused(knownNats, [changed(node, { argv: [] })], 'requires a password');
  });

  it('passes over the system account in the configuration file', async () => {
    const config = `system_account: SYS
      accounts { SYS { users: [{ user: sys, password: a }] }
                 APP { jetstream: enabled, users: [{ user: app, password: secret }] } }`;
    await use(knownNats, [await start(knownNats, `nats-server -a ${HOST} -p PORT -js -sd DIR -c DIR/a.conf`, config)]);
  });

  it('refuses unrelated servers and one without JetStream', async () => {
    await checkRefused(knownNats, [await nats('-js -sd DIR'), await nats('-js -sd DIR')], 'do not form one cluster');
    await checkRefused(knownNats, [await nats('-n plain')], 'without JetStream');
  });
});
