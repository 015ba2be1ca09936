import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { connect as dial, type AddressInfo, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ownershipOn } from '../../runner/registry/cluster-facts.js';
import {
  defineWorkload,
  failed,
  isRefusal,
  realClock,
  within,
  type Endpoint,
  type FaultlineError,
  type Node,
  type Workload,
} from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { withDefaults } from '../../workloads/index.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { learnSecretsOfNodes } from '../../runner/shared/node-secrets.js';
import { readExports } from './exports.js';
import { nodesMatching, type FileNode } from './nodes.js';
import { systemOf, tryFile } from './system.js';
import { startStore } from './testing/store.js';
import { outcomeOf, withKeys } from './values.js';

type Exports = Record<string, unknown>;
const PASSWORD = 'p@ss "word"';
const FILE = 'system.live.test.ts';

const send = (method: string) => (node: Endpoint, key: string, body?: unknown) =>
  fetch(`http://${node.host}:${node.port}/${key}`, { method, body: method === 'GET' ? null : String(body) });
const [write, push] = [send('PUT'), send('PATCH')];
const read = async (node: Endpoint, key: string) => (await send('GET')(node, key)).text();
const cas = (node: Endpoint, key: string, from: unknown, to: unknown) => send('POST')(node, key, [from, to].join(' '));
const never = () => new Promise(() => undefined);
const fail = (message: string) => () => Promise.reject(new Error(message));
const connect = ({ host, port }: Endpoint) => ({ host, port, isClosed: false });
const close = (db: Db) => (db.isClosed = true);
type Db = ReturnType<typeof connect>;

function nodeAt({ host, port }: Endpoint, index: number): Node {
  const service = `db${index + 1}`;
  const hosts = () => [service, `127.0.9.${index + 1}`];
  const instance = { service, label: service, hasClients: true, env: { DB_PASSWORD: PASSWORD }, argv: [], hosts };
  return { name: `n${index + 1}`, endpoint: () => ({ host, port }), instance } as unknown as Node;
}

/** A run of the exports on two nodes. */
async function runOf(exports: Exports, { shared = true, provider = 'attach' } = {}) {
  const first = await startStore();
  const second = await startStore(shared ? first.data : undefined);
  const file = readExports(FILE, exports);
  const system = systemOf(file);
  const nodes = [first, second].map(nodeAt);
  learnSecretsOfNodes(nodes);
  const parts = {
    cluster: { nodes, provider, ownership: ownershipOn(provider), unexpectedExits: () => [] },
    system: { ports: ['client'], recoveryMs: 20 },
    workload: system.workloads[0],
    nemeses: [],
  };
  // Tests wait for the short limits. The long ones only end a hang, and a busy machine must not reach them.
  const clock = {
    ...realClock(),
    within: (ms: number, ...all: AbortSignal[]) => within(ms < 2000 ? ms : 60_000, ...all),
  };
  const run = testRun({ id: 'run1', clock, ...parts });
  const teardown = async () => system.client.teardown?.(run);
  onTestFinished(() => teardown().catch(() => undefined));
  const open = (ms = 60_000) => system.client.open({ process: 0, thread: 0, node: nodes[0] as Node }, run, within(ms));
  const call = async (f: string, value: unknown = null) =>
    (await open()).invoke({ f, key: 'k', value }, within(60_000));
  const routes = () => system.client.routes?.(run);
  /** Tries the file with clients at one node, or at both. */
  const tryAt = (index?: number) => {
    const views = nodes.map((node, i) => {
      const instance = { ...node.instance, hasClients: i === index, isImplied: true as const };
      return { name: node.name, endpoint: (port: string) => node.endpoint(port), instance };
    });
    const cluster = { provider, ownership: ownershipOn(provider), nodes: index === undefined ? nodes : views };
    return tryFile(file, testRun({ ...run, id: `trial${index}`, cluster }), run.id, within(60_000));
  };
  return {
    tryAt,
    routes,
    first,
    second,
    open,
    call,
    teardown,
    setup: async () => system.client.setup?.(run, within(60_000)),
    wrongAnswer: () => system.client.wrongAnswerInTrial?.(run),
    probe: async () => system.probe?.(run, within(60_000)),
  };
}

async function complaint(work: () => unknown): Promise<string> {
  try {
    await work();
    return 'no complaint';
  } catch (error) {
    const { message, hint, exitCode } = error as FaultlineError;
    expect(exitCode, message).toBe(254);
    return `${message} | ${hint}`;
  }
}

describe('the exports', () => {
  async function forgetful(node: Endpoint, key: string) {
    await read(node, key);
  }

  it.each<[Exports, string]>([
    [{}, 'Export at least read(db, key)'],
    [{ nodes: 'db', promise: 'monotonic-reads' }, 'export nothing but nodes'],
    [{ raed: read, write }, 'Did you mean read?'],
    [{ read, set: write }, 'Did you mean write?'],
    [{ register: { read, write, compareAndSet: cas } }, 'Did you mean cas?'],
    [{ read, write, primay: 'db' }, 'Did you mean primary?'],
    [{ read, write, detectionMS: 5000 }, 'Did you mean detectionMs?'],
    [{ read, write, detectionTime: 5000 }, 'Did you mean detectionMs?'],
    [{ read, write, failOver: false }, 'Did you mean failover?'],
    [{ read, write, detectionMs: 10 }, 'detectionMs = 10_000'],
    [{ read, write, leaseMs: 10 }, 'leaseMs = 10_000'],
    [{ read, write, failover: 'false' }, 'failover = false'],
    [{ read, write, handledStatuses: [409] }, 'handledStatuses = { read: [409], setup: [400] }'],
    [{ read, write, handledStatuses: { read: [503] } }, 'handledStatuses cannot be'],
    [{ read, write, handledStatuses: { write: [429] } }, 'handledStatuses cannot be'],
    [{ read, write, handledStatuses: { raed: [409] } }, 'Did you mean read?'],
    [{ read }, 'also needs write'],
    [{ read, write, acquire: write }, 'lock also needs release'],
    [{ read, add: push }, 'export const set = { read, add };'],
    [{ read, write, append: push }, 'register or append'],
    [{ read: (key: string) => key, write }, 'Write it as read(db, key)'],
    [{ register: { read: forgetful, write } }, 'read has no return statement'],
    [{ read, write, port: 'db' }, 'export const port = 5432'],
    [{ read, write, promise: 'monotonic-read' }, 'Did you mean monotonic-reads?'],
    [{ command: ['python3', 'client.py'], operations: ['read', 'write'] }, 'name it with --client'],
    [{ default: class {} }, 'export default { read, write }'],
  ])('refuses %o', async (exports, text) => {
    expect(await complaint(() => readExports(FILE, exports))).toContain(text);
  });

  it('accepts groups, helpers and settings in their short form', () => {
    const exports = { read, write, append: { read, append: push }, ask: read, post: write, nodes: 'db', port: '80' };
    const { workloads, choice } = readExports(FILE, { default: exports });
    expect([Object.keys(workloads), choice]).toEqual([['register', 'append'], { nodes: ['db'], port: 80 }]);
  });
});

describe('results', () => {
  it.each<[string, string, unknown[], unknown]>([
    ['register', 'read', [-5, -5n, '-5\n', '"-5"', Buffer.from('-5'), ['-5']], -5],
    ['register', 'read', [undefined, null, '', [], NaN, Buffer.alloc(0)], null],
    ['set', 'read', [['1', 2n], new Set([1, 2]), '1,2,', '[1, 2]', ['', '1', '2']], [1, 2]],
    ['append', 'append', [1, 'OK', { rowCount: 1 }, undefined], 9],
    ['register', 'cas', [true, 1, 'OK', { rowCount: 1 }, [{ affectedRows: 1 }, undefined]], 9],
    ['register', 'cas', [false, 0, '0', null, { rowCount: 0 }, { matchedCount: 0 }], 'fail'],
  ])('%s: %s returning %o is %o', (workload, f, results, expected) => {
    const outcomes = results.map((result) =>
      outcomeOf(workloads[workload]?.operations[f] ?? {}, { f, value: 9 }, result),
    );
    for (const outcome of outcomes) expect(outcome.type === 'ok' ? outcome.value : outcome.type).toEqual(expected);
  });

  it("records a plug-in's refusal as an answer", () => {
    const outcome = outcomeOf({ refusal: 'overdrawn' }, { f: 'withdraw', value: 9 }, { rowCount: 0 });
    expect(outcome).toMatchObject({ type: 'fail', error: { code: 'overdrawn' } });
    expect(outcome.type === 'fail' && isRefusal('withdraw', outcome.error)).toBe(true);
    expect(isRefusal('withdraw', { code: 'overdrawn' })).toBe(false);
  });

  it('prefixes the keys of a transaction, and records them without the prefix', () => {
    const steps = (key: string, seen: unknown) => [
      ['append', key, 1],
      ['r', key, seen],
    ];
    const call = { f: 'txn', value: steps('x', null) };
    expect(withKeys(call, '', (key) => `run-${key}`).value).toEqual(steps('run-x', null));
    for (const result of [steps('run-x', ['1']), ['OK', ['1']], [['1']]])
      expect(outcomeOf({}, call, result)).toEqual({ type: 'ok', value: steps('x', [1]) });
    expect(() => outcomeOf({}, call, undefined)).toThrow('txn returned undefined');
  });
});

describe('the trial', () => {
  const items = async (node: Endpoint, key: string) => (await read(node, key)).split(',').slice(0, -1);
  const drain = async (node: Endpoint, key: string) => await items(node, key).finally(() => write(node, key, ''));
  const total = async (node: Endpoint, key: string) => (await items(node, key)).reduce((sum, n) => sum + Number(n), 0);
  const acquire = (node: Endpoint, key: string, owner: number) => cas(node, key, '', owner);
  class Methods {
    readonly write = write;
    readonly #read = read;
    read(node: Endpoint, key: string) {
      return this.#read(node, key);
    }
  }

  it.each<[string, Exports]>([
    ['register', { connect, close, read, write, cas }],
    ['a class instance', { default: new Methods() }],
    ['append', { read, append: push }],
    ['set', { set: { read, add: push } }],
    ['counter', { counter: { read: total, add: push } }],
    ['queue', { enqueue: push, dequeue: drain, drain }],
    ['lock', { acquire, release: (node: Endpoint, key: string, owner: number) => cas(node, key, owner, '') }],
    ['consensus', { propose: async (...args: Parameters<typeof acquire>) => (await acquire(...args)).text() }],
  ])('passes %s, whose keys have the prefix and are removed', async (_, exports) => {
    const { setup, teardown, first } = await runOf({ ...exports, remove: send('DELETE') });
    await setup();
    expect(new Set([...first.data.keys()].map((key) => key.slice(0, 5)))).toEqual(new Set(['run1-']));
    await teardown();
    expect(first.data.size).toBe(0);
  });

  const early = 'write returned before the server answered';
  const pool = { end: () => undefined };
  const overSocket = {
    connect: (node: Endpoint) => Object.assign(dial(connect(node)).resume(), connect(node)),
    write: async (socket: Socket, _key: string, _value: number) => {
      socket.write('GET /begin HTTP/1.1\r\nHost: db\r\n\r\n');
      await once(socket, 'data');
      socket.write('GET /commit HTTP/1.1\r\nHost: db\r\n\r\n');
    },
  };
  it.each<[string, Exports, string]>([
    ['no return', { read: async (db: Db, key: string) => void (await read(db, key)) }, 'read has a return'],
    [
      'no await',
      { write: async (db: Db, key: string, value: number) => void write(db, key, value).catch(String) },
      early,
    ],
    ['no await for a queued request', { write: () => void never() }, early],
    ['no await for the last request', overSocket, early],
    ['a Response', { read: send('GET') }, 'return response.text()'],
    ['rows', { connect, read: () => [{ value: 1 }] }, 'rows[0]?.value'],
    ['Number(null)', { connect, read: () => 0 }, 'returned 0 instead of null'],
    ['a cas that does not compare', { cas: () => true }, 'returned true instead of false'],
    ['a cas without return', { cas: () => undefined }, 'returned false or nothing instead of true'],
    ['a typo', { read: (db: { gett(): void }, _key: string) => db.gett() }, `not a function (${FILE}:`],
    ['a missing table', { read: fail('relation "kv" does not exist') }, 'function setup(db)'],
    ['a connect without return', { connect: () => undefined }, 'connect returned nothing'],
    ['a shared connection', { connect: (node: Endpoint) => Object.assign(pool, connect(node)) }, 'already closed'],
    ['a fixed address', { connect: () => ({}) }, 'connect ignores the address'],
    ['a wrong password', { connect: fail(`${PASSWORD} is wrong`) }, 'cannot connect to db1: *** is wrong'],
    ['a broken setup', { setup: fail('syntax') }, 'setup failed at db'],
    ['a broken remove', { remove: fail('syntax') }, 'remove failed at db1: syntax'],
    ['an unknown primary', { primary: 'main' }, 'Choose from: db1, db2.'],
    ['a primary without return', { primary: () => undefined }, 'primary returned undefined'],
    ['Promise.any', { primary: () => Promise.any([fail('no sentinel')()]) }, 'no sentinel'],
    ['an incomplete cluster', { ready: () => false }, 'ready returned false'],
    [
      'a ready without await',
      { ready: ([node]: [Endpoint]) => void read(node, 'k').catch(String) },
      'got no complete response',
    ],
  ])('explains %s', async (_, exports, text) => {
    expect(await complaint((await runOf({ read, write, ...exports })).setup)).toContain(text);
  });

  it('accepts a ready that waits only for the first answer', async () => {
    const silent = createServer(() => undefined).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    onTestFinished(() => silent.close().closeAllConnections());
    const slow = { host: '127.0.0.1', port: (silent.address() as AddressInfo).port };
    const ready = ([node]: [Endpoint]) => Promise.any([read(slow, 'k'), read(node, 'k')]);
    await expect((await runOf({ read, write, ready })).setup()).resolves.toBeUndefined();
  });

  it('names the node that accepts writes', async () => {
    const { setup, second } = await runOf({ read, write });
    second.refuse = (method) => (method === 'PUT' ? 403 : undefined);
    expect(await complaint(setup)).toContain("export const primary = 'db1';");
  });

  it.each(['read', 'connect'])('refuses a %s that reaches the original instead of the copy', async (f) => {
    const original = await startStore();
    const misled = ({ host }: Endpoint) => ({ host, port: original.port });
    const login = (node: Endpoint) =>
      new Promise((resolve) => request(misled(node), (answer) => resolve(answer.resume())).end()).then(() =>
        misled(node),
      );
    const { setup } = await runOf(
      f === 'read'
        ? {
            read: (node: Endpoint, key: string) => read(misled(node), key),
            write: (node: Endpoint, key: string, value: number) => write(misled(node), key, value),
          }
        : { read, write, connect: login },
      { provider: 'compose' },
    );
    expect(await complaint(setup)).toContain(`${f} talks to 127.0.0.1:${original.port}, which is not a node`);
    expect(original.data.size).toBe(0);
  });

  it('accepts a file that reaches the copy', async () => {
    expect(await complaint((await runOf({ read, write }, { provider: 'compose' })).setup)).toBe('no complaint');
  });

  it('refuses servers that are no cluster', async () => {
    const { setup } = await runOf({ read, write, promise: 'monotonic-reads' }, { shared: false });
    expect(await complaint(setup)).toContain('do not seem to share their data');
  });
});

describe('outcomes', () => {
  const viaHttp = ({ host, port }: Endpoint, key: string, value: number) =>
    new Promise((resolve) => {
      const options = { host, port, path: `/${key}`, method: 'PUT' };
      request(options, (response) => resolve(response.resume()))
        .on('error', () => resolve('ignored'))
        .end(`${value}`);
    });
  const isOk = (...args: Parameters<typeof cas>) =>
    cas(...args).then(
      ({ ok }) => ok,
      () => false,
    );

  it.each([503, 429, 307, 'reset'] as const)('are unknown after %s, even if the file ignores it', async (refusal) => {
    const { setup, call, first } = await runOf({ read, write: viaHttp, cas: isOk });
    await setup();
    expect(await call('cas', [1, 2])).toEqual({ type: 'fail', error: { code: 'cas-mismatch' } });
    first.refuse = () => refusal;
    const outcomes = [await call('read'), await call('write', 1), await call('cas', [1, 2])];
    expect(outcomes.map(({ type }) => type)).toEqual(['info', 'info', 'info']);
  });

  it('are what a function returns after a status that it handles', async () => {
    const readByConflict = async (node: Endpoint, key: string) => (await cas(node, key, 'never', 0)).text();
    const { call, first } = await runOf({ read: readByConflict, write, handledStatuses: { read: [409] } });
    await call('write', 7);
    expect(await call('read')).toMatchObject({ type: 'ok', value: 7 });
    first.refuse = () => 409;
    expect(await call('write', 8)).toMatchObject({ type: 'info', error: { code: 'http-409' } });
    first.refuse = () => 400;
    expect(await call('read')).toMatchObject({ type: 'info', error: { code: 'http-400' } });
  });

  it('suggest handledStatuses in the trial, which then passes', async () => {
    const exports = { read, write, setup: (node: Endpoint) => send('PATCH')(node, 'table') };
    const setUp = async (more = {}) => {
      const run = await runOf({ ...exports, ...more });
      for (const store of [run.first, run.second]) store.refuse = (method) => (method === 'PATCH' ? 400 : undefined);
      await run.setup();
    };
    expect(await complaint(setUp)).toContain('export const handledStatuses = { setup: [400] };');
    expect(await complaint(() => setUp({ handledStatuses: { setup: [400] } }))).toBe('no complaint');
  });

  it('contain no password', async () => {
    const leak = fail(`${JSON.stringify(PASSWORD)} ?p=${encodeURIComponent(PASSWORD)} db://me:other@db1`);
    const { call } = await runOf({ read, write: leak });
    expect(await call('write', 1)).toMatchObject({ error: { message: '"***" ?p=*** db://me:***@db1' } });
  });

  it.each([
    [undefined, 'n2'],
    ['monotonic-reads', undefined],
  ])('name the primary; promise %s', async (promise, reader) => {
    const { setup, call, second } = await runOf({ read, write, promise, primary: (nodes: FileNode[]) => nodes[1] });
    await setup();
    expect([(await call('write', 1)).node, (await call('read')).node]).toEqual(['n2', reader]);
    second.stop();
    expect(await call('write', 2)).toMatchObject({ type: 'fail', error: { code: 'open-failed' } });
  });
});

it.each([
  [undefined, 'n2'],
  ['linearizable', undefined],
])('sends a transaction that only reads where reads go; promise %s', async (promise, reader) => {
  const step = (node: Endpoint, [f, key, value]: [string, string, number]) =>
    f === 'r' ? read(node, key).then((text) => text.replace('not found', '')) : push(node, key, value);
  const txn = async (node: Endpoint, steps: Parameters<typeof step>[1][]) => {
    const results = [];
    for (const each of steps) results.push(await step(node, each));
    return (await read(node, 'ping'), results);
  };
  const { setup, call, first } = await runOf({ txn, promise, primary: (nodes: FileNode[]) => nodes[1] });
  first.data.set('ping', '1');
  first.refuse = (method) => (method === 'GET' ? undefined : 403);
  await setup();
  const [wrote, saw] = [await call('txn', [['append', 'x', 1]]), await call('txn', [['r', 'x', null]])];
  expect([wrote.node, saw.node, saw]).toMatchObject(['n2', reader, { value: [['r', 'x', [1]]] }]);
});

it('finds the primary by any of its names', () => {
  const nodes = [1, 2].map((port, index) => nodeAt({ host: '127.0.0.1', port }, index));
  for (const answer of ['db2', 'n2', 'localhost:2', ['127.0.9.2', '6379'], 'http://db2:80/', { host: 'db2' }])
    expect(nodesMatching(answer, nodes, 'client')).toEqual([nodes[1]]);
});

it('gives up on a hanging connect, and closes the connection if it comes late', async () => {
  const end = vi.fn();
  let finish = (_db: unknown): void => undefined;
  const { open } = await runOf({ read, write, connect: () => new Promise((resolve) => (finish = resolve)) });
  await expect(open(10)).rejects.toThrow('10 ms');
  finish({ end });
  await expect.poll(() => end).toHaveBeenCalled();
});

it('resolves service names, and gives up on a hanging close', async () => {
  const client = await (await runOf({ read, write, connect, close: never })).open();
  expect(await lookup('db2')).toEqual({ address: '127.0.9.2', family: 4 });
  await client[Symbol.asyncDispose]();
});

it('keeps the process alive while a call hangs', async () => {
  const timers = () => process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
  const { open } = await runOf({ read, write, connect: never });
  const before = timers();
  const opening = open(10);
  expect(timers()).toBe(before + 1);
  await expect(opening).rejects.toThrow('10 ms');
});

it('never adds an element twice when it probes the nodes', async () => {
  const { probe, first } = await runOf({
    set: { add: push, read: async (...args: [Endpoint, string]) => [await read(...args)].slice(1) },
  });
  await probe();
  await probe();
  expect([...first.data.values()].map((elements) => elements.split(',').length - 1)).toEqual([1, 1, 1, 1]);
});

it('keeps ioredis from repeating commands', async () => {
  const options = { autoResendUnfulfilledCommands: true };
  await (await runOf({ read, write, connect: (node: Endpoint) => ({ ...node, options }) })).open();
  expect(options.autoResendUnfulfilledCommands).toBe(false);
});

describe('the node that answered', () => {
  it('is the given one for a file that talks to no other', async () => {
    const { setup, call, routes } = await runOf({ read, write });
    await setup();
    expect([await call('write', 1), routes()]).toEqual([{ type: 'ok', value: 1 }, false]);
  });

  it('is the one that a file went to by itself, and unknown if it went to several', async () => {
    const viaLeader = async (node: Endpoint, key: string): Promise<string> => (
      await read(node, key),
      read(second, key)
    );
    const { second, setup, call, routes } = await runOf({
      read: viaLeader,
      write: (node: Endpoint, key: string, value: number): Promise<Response> =>
        write({ host: node.host, port: second.port }, key, value),
    });
    await setup();
    expect([routes(), (await call('write', 1)).node, (await call('read')).node]).toEqual([true, 'n2', undefined]);
  });
});

it('gives the copy of a cluster time to serve its first operation', async () => {
  let attempts = 0;
  const forming = {
    read,
    write,
    connect: (node: Endpoint) => (++attempts > 10 ? connect(node) : fail('no primary')()),
  };
  expect(await complaint(async () => (await runOf(forming)).setup())).toContain('no primary');
  attempts = 0;
  await (await runOf(forming, { provider: 'compose' })).setup();
  expect(attempts).toBeGreaterThan(10);
});

describe("an HTTP status after a plug-in's operation", () => {
  const post = (node: Endpoint, key: string) => send('POST')(node, key);
  const failingWith = (code: string, message?: string) => async (node: Endpoint, key: string) =>
    post(node, key).then(() => Promise.reject(failed(code, message)));
  const CLIENTS = {
    'returns response.ok': async (node: Endpoint, key: string) => (await post(node, key)).ok,
    'returns a word': async (node: Endpoint, key: string) => ((await post(node, key)).ok ? 'booked' : 'sold'),
    'returns nothing': async (node: Endpoint, key: string) => void (await post(node, key)),
    'returns an error': async (node: Endpoint, key: string) => post(node, key).then(() => ({ error: 'sold' })),
    'returns the body': async (node: Endpoint, key: string) => post(node, key).then(() => ({ message: 'retry' })),
    'throws "no leader"': async (node: Endpoint, key: string) => post(node, key).then(fail('no leader')),
    'fails with no-leader': failingWith('no-leader'),
    'fails with a message about the leader': failingWith('rejected', 'not the leader'),
    'fails with a message': failingWith('sold', 'seat 4 is taken'),
    'hides errors': async (node: Endpoint, key: string) => post(node, key).then(Boolean, () => false),
    throws: async (node: Endpoint, key: string) => post(node, key).then(fail('sold')),
    fails: failingWith('sold'),
  };

  async function callAfter(status: number | 'reset', client: keyof typeof CLIENTS, f = 'book', more = {}) {
    const seats = { ...(workloads['lock'] as Workload), name: 'seats', operations: { [f]: '' } };
    Object.assign(workloads, { seats: withDefaults(defineWorkload({ ...seats, trial: [], ...more })) });
    onTestFinished(() => void Reflect.deleteProperty(workloads, 'seats'));
    const { first, call } = await runOf({ seats: { [f]: CLIENTS[client] } });
    first.refuse = () => status;
    return await call(f);
  }

  async function outcomeAfter(status: number | 'reset', client: keyof typeof CLIENTS, f = 'book', more = {}) {
    const outcome = await callAfter(status, client, f, more);
    if (outcome.type === 'ok') return outcome.value;
    return isRefusal(f, outcome.error) ? 'refused' : `${outcome.type} ${outcome.error.code}`;
  }

  it.each<[number | 'reset', keyof typeof CLIENTS, unknown]>([
    [409, 'returns response.ok', false],
    [422, 'returns response.ok', false],
    [410, 'returns response.ok', false],
    [412, 'returns response.ok', false],
    [400, 'returns response.ok', 'info http-400'],
    [403, 'returns response.ok', 'info http-403'],
    [404, 'returns response.ok', 'info http-404'],
    [410, 'returns a word', 'info http-410'],
    [409, 'returns the body', 'info http-409'],
    [403, 'fails', 'fail sold'],
    [409, 'fails with no-leader', 'fail no-leader'],
    [409, 'fails with a message about the leader', 'fail rejected'],
    [409, 'fails with a message', 'refused'],
    [409, 'throws "no leader"', 'info exception'],
    [409, 'fails', 'refused'],
    [409, 'throws', 'info http-409'],
    [409, 'returns nothing', 'info http-409'],
    [409, 'returns an error', 'info http-409'],
    [401, 'returns response.ok', 'info http-401'],
    [408, 'returns response.ok', 'info http-408'],
    [429, 'returns response.ok', 'info http-429'],
    [503, 'returns response.ok', 'info http-503'],
    [503, 'fails', 'fail sold'],
    ['reset', 'hides errors', 'info exception'],
  ])('%s, if the function %s, gives %s', async (status, client, expected) => {
    expect(await outcomeAfter(status, client)).toBe(expected);
  });

  it('stays an error for the name of a built-in operation, or if the workload says so', async () => {
    expect(await outcomeAfter(409, 'returns response.ok', 'drain')).toBe('info http-409');
    const forms = { book: { mayBeRejected: false } };
    expect(await outcomeAfter(409, 'returns response.ok', 'book', { forms })).toBe('info http-409');
  });

  it('comes with a result if the workload lists it', async () => {
    const forms = { book: { statuses: { 400: 'result' } } };
    expect(await outcomeAfter(400, 'returns a word', 'book', { forms })).toBe('sold');
  });

  it.each<[keyof typeof CLIENTS, string]>([
    ['fails with a message', 'the operation was refused: seat 4 is taken'],
    ['throws', 'the server answered with HTTP status 409: sold'],
  ])('keeps the words of a function that %s', async (client, message) => {
    expect(await callAfter(409, client)).toMatchObject({ error: { message } });
  });

  it('means that a read found nothing if it is 404', async () => {
    expect(await outcomeAfter(404, 'returns a word', 'isSold', { readOnly: ['isSold'] })).toBeNull();
  });
});

describe('the trial of tiers', () => {
  it('leaves no setup to the run that takes its copy over', async () => {
    const setup = vi.fn();
    const run = await runOf({ read, write, setup: (_db: unknown) => void setup() });
    await run.tryAt();
    await run.setup();
    expect(setup).toHaveBeenCalledTimes(1);
  });

  it('calls setup at one tier at a time, and shows ready no implied node', async () => {
    const events: string[] = [];
    const seen: string[] = [];
    const setup = async (node: Endpoint) => {
      events.push('begin');
      await write(node, 'schema', 1);
      events.push('end');
    };
    const ready = (nodes: readonly FileNode[]) => seen.push(nodes.map(({ name }) => name).join());
    const run = await runOf({ read, write, setup, ready });
    await Promise.all([run.tryAt(0), run.tryAt(1)]);
    expect(events).toEqual(['begin', 'end', 'begin', 'end']);
    expect(seen).toEqual(['n1', 'n2']);
    await run.setup();
  });
});

describe('trustClient', () => {
  const constant = async (node: Endpoint, key: string) => read(node, key).then(() => 42);

  it('is suggested for a wrong answer in the trial, which then no longer ends the run', async () => {
    expect(await complaint((await runOf({ read: constant, write })).setup)).toContain('trustClient = true');
    const { setup, wrongAnswer } = await runOf({ read: constant, write, trustClient: true });
    await setup();
    expect(wrongAnswer()).toContain('read at db1 returned 42');
  });

  it('does not excuse a call that fails in the trial', async () => {
    const { setup } = await runOf({ read, write: fail('denied'), trustClient: true });
    expect(await complaint(setup)).toContain('denied');
  });

  it('is suggested for a malformed answer in the load, which is then recorded', async () => {
    const readGarbage = async (trustClient: boolean) => {
      const { setup, call } = await runOf({ read, write, trustClient });
      await setup();
      await call('write', 'garbage');
      return call('read');
    };
    expect(await complaint(() => readGarbage(false))).toContain('trustClient = true');
    const error = { code: 'malformed-answer', message: 'read returned "garbage" instead of a number' };
    expect(await readGarbage(true)).toMatchObject({ type: 'info', error });
  });
});

describe('deletes and reads of replicas', () => {
  it('are tried before the load', async () => {
    const trialOf = async (more: Exports) => complaint((await runOf({ read, write, ...more })).setup);
    expect(await trialOf({ deleteKey: send('DELETE'), readReplica: read })).toBe('no complaint');
    expect(await trialOf({ deleteKey: read })).toContain('after deleteKey');
    expect(await trialOf({ readReplica: () => null })).toContain('readReplica must return what read does');
  });

  it('read at the own node, although the other reads go to the primary', async () => {
    const { first, call } = await runOf({ read, write, readReplica: read, primary: 'db2' }, { shared: false });
    first.data.set('run1-k', '5');
    expect([await call('read'), await call('readReplica')]).toMatchObject([{ value: null }, { value: 5 }]);
  });
});
