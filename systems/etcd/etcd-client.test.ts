import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { realClock, type Call, type Client, type ClientContext, type Outcome } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { etcdClients } from './etcd-client.js';

interface Asked {
  readonly path: string;
  readonly body: Readonly<Record<string, unknown>>;
}
/** The node answers with a status and a body, hangs, or breaks the connection. */
type Reply = readonly [status: number, body: unknown] | 'hang' | 'break';

// No time limit is reached unless a test lets the time pass.
vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

interface Setting {
  readonly options?: unknown;
  readonly workload?: string;
  readonly promise?: string;
}

/** Returns a client of a scripted node, and the requests that the node receives. */
async function clientOf(
  script: (asked: Asked, count: number) => Reply,
  setting: Setting = {},
): Promise<{ readonly client: Client; readonly asked: readonly Asked[] }> {
  const asked: Asked[] = [];
  const server = createServer((request, response) => {
    let text = '';
    request.on('data', (chunk: Buffer) => (text += chunk.toString()));
    request.on('end', () => {
      asked.push({ path: request.url ?? '', body: JSON.parse(text) as Asked['body'] });
      const reply = script(asked.at(-1) as Asked, asked.length);
      if (reply === 'break') request.socket.destroy();
      else if (reply === 'hang') vi.advanceTimersByTime(2000);
      else response.writeHead(reply[0], { 'content-type': 'application/json' }).end(JSON.stringify(reply[1]));
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { client: await open((server.address() as AddressInfo).port, setting), asked };
}

function open(port: number, { options = {}, workload = 'register', promise }: Setting = {}): Promise<Client> {
  const context = { process: 0, node: { endpoint: () => ({ host: '127.0.0.1', port }) } } as unknown as ClientContext;
  return etcdClients.open(
    context,
    testRun({
      system: { name: 'etcd' },
      id: 'a',
      cluster: { nodes: [context.node] },
      systemOptions: options,
      workload,
      promise,
    }),
    new AbortController().signal,
  );
}

const done = (more: object = {}, revision = 7): Reply => [
  200,
  { header: { revision: String(revision), raft_term: '2', member_id: '9' }, ...more },
];
const refused = (message: string, status = 503): Reply => [status, { error: message, message, code: 14 }];
const base64 = (text: string): string => Buffer.from(text).toString('base64');
const entry = (value: unknown, modRevision = 5): object => ({
  key: '',
  value: base64(JSON.stringify(value)),
  mod_revision: String(modRevision),
});

function invoke(client: Client, f: string, value: unknown = null): Promise<Outcome> {
  return client.invoke({ f, key: 'k', value } satisfies Call, realClock().within(2000));
}

describe('the outcome of a write', () => {
  it.each<[string, Reply, Outcome['type'], string]>([
    ['a time-out of etcd', refused('etcdserver: request timed out'), 'info', 'etcd-error'],
    [
      'a time-out that it explains',
      refused('etcdserver: request timed out, possibly due to previous leader failure'),
      'info',
      'etcd-error',
    ],
    [
      'a full disk, which it says also after the write',
      refused('etcdserver: mvcc: database space exceeded', 429),
      'info',
      'etcd-error',
    ],
    ['a connection that breaks', 'break', 'info', 'connection-lost'],
    ['an answer of somebody else', [200, { hello: 1 }], 'info', 'bad-answer'],
    ['a proposal that Raft did not take', refused('raft proposal dropped', 500), 'fail', 'proposal-dropped'],
    ['too many requests', refused('etcdserver: too many requests', 429), 'fail', 'too-many-requests'],
  ])('after %s', async (_, reply, type, code) => {
    const { client, asked } = await clientOf(() => reply);
    expect(await invoke(client, 'write', 5)).toMatchObject({ type, error: { code } });
    expect(asked).toHaveLength(1);
  });

  it('is unknown after a timeout, and failed if the connection was refused', async () => {
    const { client } = await clientOf(() => 'hang');
    expect(await invoke(client, 'write', 5)).toMatchObject({ type: 'info' });
    expect(await invoke(await open(1), 'write', 5)).toMatchObject({ type: 'fail', error: { code: 'not-connected' } });
  });
});

describe('an operation', () => {
  it('cas is a single transaction that fails if the value differs', async () => {
    const { client, asked } = await clientOf((_, count) => done(count === 1 ? { succeeded: true } : {}));
    expect(await invoke(client, 'cas', [1, 2])).toEqual({ type: 'ok', value: [1, 2] });
    expect(await invoke(client, 'cas', [1, 2])).toMatchObject({ type: 'fail', error: { code: 'cas-mismatch' } });
    expect(asked[0]).toEqual({
      path: '/v3/kv/txn',
      body: {
        compare: [{ key: base64('faultline-a/k'), result: 'EQUAL', target: 'VALUE', value: base64('1') }],
        success: [{ request_put: { key: base64('faultline-a/k'), value: base64('2') } }],
      },
    });
  });

  it('append updates the value it read, unless another client changed it first', async () => {
    const { client, asked } = await clientOf(({ path }, count) =>
      done(path === '/v3/kv/range' ? { kvs: [entry([3], 5)] } : { succeeded: count === 2 }),
    );
    expect(await invoke(client, 'append', 4)).toEqual({ type: 'ok', value: 2 });
    expect(asked[1]?.body).toMatchObject({
      compare: [{ target: 'MOD', mod_revision: '5' }],
      success: [{ request_put: { value: base64('[3,4]') } }],
    });
    expect(await invoke(client, 'append', 4)).toMatchObject({ type: 'fail', error: { code: 'conflict' } });
  });

  it('append fails if its initial read fails', async () => {
    const { client } = await clientOf(() => 'break');
    expect(await invoke(client, 'append', 4)).toMatchObject({ type: 'fail', error: { code: 'not-read' } });
  });

  it('add inserts an element into a set, or increments a counter', async () => {
    const set = await clientOf(({ path }) => done(path === '/v3/kv/range' ? { kvs: [entry(4), entry('x')] } : {}), {
      workload: 'set',
    });
    expect(await invoke(set.client, 'add', 4)).toEqual({ type: 'ok', value: 4 });
    expect(await invoke(set.client, 'read')).toEqual({ type: 'ok', value: [4, 'x'] });
    expect(set.asked[1]?.body).toMatchObject({ key: base64('faultline-a/k/'), range_end: base64('faultline-a/k0') });
    const counter = await clientOf(
      ({ path }) => done(path === '/v3/kv/range' ? { kvs: [entry(3)] } : { succeeded: true }),
      { workload: 'counter' },
    );
    expect(await invoke(counter.client, 'add', 4)).toEqual({ type: 'ok', value: 7 });
  });

  it('acquire requires a free lock, and release requires the matching grant', async () => {
    const { client, asked } = await clientOf((_, count) => done({ succeeded: count % 2 === 1 }, 12), {
      workload: 'lock',
    });
    expect(await invoke(client, 'acquire', 1)).toEqual({ type: 'ok', value: 12 });
    expect(await invoke(client, 'acquire', 2)).toMatchObject({ type: 'fail', error: { code: 'held' } });
    expect(await invoke(client, 'release', 1)).toMatchObject({ type: 'ok' });
    expect(await invoke(client, 'release', 1)).toMatchObject({ type: 'fail', error: { code: 'not-held' } });
    expect(asked[0]?.body).toMatchObject({ compare: [{ target: 'VERSION', version: '0' }] });
    expect(asked[2]?.body).toMatchObject({
      compare: [{ target: 'VALUE', value: base64('1') }],
      success: [{ request_delete_range: { key: base64('faultline-a/k') } }],
    });
  });
});

describe('a read', () => {
  it.each([
    [{}, false],
    [{ reads: 'serializable' }, true],
    [{ bugs: ['serializable-reads'] }, true],
  ])('with %j asks for serializable=%s', async (options, serializable) => {
    const { client, asked } = await clientOf(() => done(), { options });
    expect(await invoke(client, 'read')).toEqual({ type: 'ok', value: null });
    expect(asked[0]?.body).toMatchObject({ serializable });
  });

  it.each([
    [{ reads: 'serializable' }, { type: 'fail', error: { code: 'behind' } }],
    [{}, { type: 'ok', value: null }],
  ])('with %j from a node that restarted at an older revision is %j', async (options, outcome) => {
    const { client } = await clientOf((_, count) => done({}, count === 1 ? 9 : 8), { options });
    await invoke(client, 'write', 1);
    expect(await invoke(client, 'read')).toMatchObject(outcome);
  });

  it('is serializable under the promise eventual', async () => {
    const { client, asked } = await clientOf(() => done(), { workload: 'set', promise: 'eventual' });
    await invoke(client, 'read');
    expect(asked[0]?.body).toMatchObject({ serializable: true });
  });

  it('never has an unknown outcome', async () => {
    const { client } = await clientOf(() => refused('etcdserver: request timed out'));
    expect(await invoke(client, 'read')).toMatchObject({
      type: 'fail',
      error: { message: 'etcdserver: request timed out' },
    });
  });
});
