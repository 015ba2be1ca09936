import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { REMOTE_NODES } from '../../src/control/ownership.js';
import {
  defineClient,
  failed,
  realClock,
  within,
  type FaultlineError,
  type Node,
  type Run,
} from '../../src/internal.js';
import { logResult } from '../../src/plugin/log-results.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { scratchFolder } from '../../tests/support/command.js';
import { PYTHON_PREAMBLE } from '../../tests/fixtures/programs/setting.js';
import { readExports } from './exports.js';
import type { FileNode } from './nodes.js';
import { launchOf, type Launch } from './program/launch.js';
import { Program } from './program/program.js';
import { standInsFor } from './program/stand-ins.js';
import { systemOf } from './system.js';
import { logBroker, queueBroker, type Db } from './testing/brokers.js';
import { transactionalLog, type Bug, type Slip } from './testing/transactional-log.js';

type Exports = Record<string, unknown>;
type Log = ReturnType<typeof logBroker>['functions'];
type Queue = ReturnType<typeof queueBroker>;

const { file } = scratchFolder();
const NODES = [1, 2].map(
  (port) => ({ name: `n${port}`, endpoint: () => ({ host: 'broker', port }) }) as unknown as Node,
);
const workloadsIn = (exports: Exports) => Object.keys(readExports('client.mjs', exports).workloads);

function runOf(exports: Exports, more: Partial<Run> = {}) {
  const { client, workloads: names } = systemOf(readExports('client.mjs', exports));
  const clock = {
    ...realClock(),
    within: (ms: number, ...all: AbortSignal[]) => within(ms === 5000 ? 60_000 : ms, ...all),
  };
  const system = { ports: ['client'], recoveryMs: 20, client };
  const parts = {
    id: 'run1',
    cluster: { nodes: NODES, provider: 'at', ownership: REMOTE_NODES },
    system,
    workload: names[0],
    clock,
    nemeses: [],
  };
  const run = testRun({ ...parts, log: () => undefined, livenessBoundMs: 150, ...more });
  onTestFinished(() => client.teardown?.(run));
  const open = async () => {
    const opened = await client.open({ process: 0, thread: 0, node: NODES[0] as Node }, run, within(60_000));
    return (f: string, value: unknown = null) => opened.invoke({ f, key: 'p0', value }, within(60_000));
  };
  const trial = async (): Promise<string> => {
    try {
      await client.setup?.(run, within(60_000));
      return 'passed';
    } catch (error) {
      const { message, hint, exitCode } = error as FaultlineError;
      expect(exitCode, message).toBe(254);
      return `${message} | ${hint}`;
    }
  };
  return { trial, open, teardown: () => client.teardown?.(run) };
}

describe('the exports', () => {
  const f = (): null => null;
  it.each<[Exports, string[]]>([
    [{ read: f, write: f, send: f, poll: f, commit: f, create: 5, ack: f, nack: f, pack: f }, ['register']],
    [{ enqueue: f, dequeue: f, drain: f, back: f, create: f }, ['queue']],
    [{ enqueue: f, dequeue: f, drain: f, send: f, commit: f, log: { send: f, poll: f } }, ['queue', 'log']],
  ])('%o have the workloads %o', (exports, names) => {
    expect(systemOf(readExports('client.mjs', exports)).workloads).toEqual(names);
  });

  it.each<[Exports, string]>([
    [{ send: f, poll: f }, 'only a group chooses the workload log'],
    [{ enqueue: f, dequeue: f, drain: f, ack: 'all' }, 'not a function'],
    [{ enqueue: f, dequeue: f, drain: f, create: 'a table' }, 'not a function'],
    [{ log: { send: f } }, 'log also needs poll'],
    [{ log: { send: f, poll: f, txn: f } }, 'log also needs join'],
    [{ log: { send: f, poll: f, seek: f } }, 'Did you mean assign?'],
  ])('%o are refused', (exports, text) => {
    expect(() => workloadsIn(exports)).toThrow(text);
  });
});

describe('the results of a log', () => {
  it.each<['offset' | 'records', unknown[], unknown]>([
    ['offset', [12, 12n, '12', '12\n', Buffer.from('12')], 12],
    ['offset', [2n ** 60n, String(2n ** 60n)], 2n ** 60n],
    ['offset', [undefined, null, '', -1, '-1'], null],
    ['records', [[[3, -7]], [['3', '-7']], [{ offset: 3n, value: Buffer.from('-7'), key: null }]], [[3, -7]]],
    ['records', [undefined, null, []], []],
  ])('%s: %o is %o', (kind, results, expected) => {
    for (const result of results) expect(logResult(kind, 'f', result)).toEqual(expected);
  });

  it('mean the same in an adapter', async () => {
    const run = testRun({ system: { name: 'broker' }, cluster: {}, operations: workloads['log']?.operations });
    const operations = { send: () => undefined, assign: () => undefined, poll: () => [{ offset: '3', value: '7' }] };
    const adapter = defineClient({ connect: () => 'db', operations, routes: false });
    const client = await adapter.open({ process: 0, thread: 0, node: NODES[0] as Node }, run, within(60_000));
    const results = Object.keys(operations).map((f) => client.invoke({ f, key: 'p0', value: 1 }, within(60_000)));
    expect(await Promise.all(results)).toMatchObject([{ value: null }, { value: 1 }, { value: [[3, 7]] }]);
  });
});

describe('the transactions of a log', () => {
  const STEPS = [['send', 'p1', 5], ['poll']];
  const f = (): null => null;

  it('are not those that a file has for another workload', () => {
    const { workloads: found } = readExports('client.mjs', { txn: f, join: f, log: { send: f, poll: f } });
    expect(Object.keys(found['log'] ?? {})).toEqual(['send', 'poll']);
  });

  it.each<[Slip | Bug | undefined, string]>([
    [undefined, 'passed'],
    ['goes-on', 'passed'],
    ['reads-uncommitted', 'txn polls records that are not committed'],
    ['polls-uncommitted', 'poll returned the record 13, whose transaction was aborted'],
    ['ignores-abort', 'txn did not abort'],
    ['no-offsets', 'txn does not commit its offsets'],
    ['offsets-outside', 'txn commits its offsets outside the transaction'],
  ])('are tried with the flaw %s', async (flaw, text) => {
    expect(await runOf({ log: transactionalLog({ flaw }) }).trial()).toContain(text);
  });

  it.each<[(results: unknown[]) => unknown, string]>([
    [() => undefined, 'instead of one result for each step'],
    [(results) => results.map((result) => (typeof result === 'number' ? result + 1 : result)), 'returned the offset'],
    [(results) => results.map((result) => (typeof result === 'number' ? result : [])), '[] for a poll'],
    [(results) => results.map((result) => (typeof result === 'number' ? result : { 0: [] })), 'has not joined'],
  ])('must have the right results: %#', async (change, text) => {
    const log = transactionalLog();
    const txn = (...args: Parameters<typeof log.txn>) => change(log.txn(...args));
    expect(await runOf({ log: { ...log, txn } }).trial()).toContain(text);
  });

  it('keep their results in a program', async () => {
    const source = `${PYTHON_PREAMBLE}
def txn(db, steps):
    _, partition, value = steps[0]
    results = [4, {partition: [[3, 7]]}]
    if value == 6: raise faultline.Partial(OSError("lost"), results)
    return results
nothing = lambda *args: None
faultline.serve(connect=nothing, log={"send": nothing, "poll": nothing, "join": nothing, "txn": txn})`;
    const program = new Program(launchOf(file('log.py', source)) as Launch);
    await using _held = program.hold({ isOnTrial: false, log: () => undefined });
    const call = await runOf(standInsFor(program, await program.describe())).open();
    const done = (value: number) => [
      ['send', 'p1', [4, value]],
      ['poll', { p1: [[3, 7]] }],
    ];
    expect(await call('txn', STEPS)).toMatchObject({ type: 'ok', value: done(5) });
    expect(await call('txn', [['send', 'p1', 6], ['poll']])).toMatchObject({ type: 'info', partial: done(6) });
  });

  describe.each([
    ['a client file', 'run1-'],
    ['an adapter', ''],
  ])('in %s', (kind, prefix) => {
    async function outcomeOf(txn: () => unknown, value: unknown = STEPS) {
      if (kind === 'a client file') return (await runOf({ log: { ...transactionalLog(), txn } }).open())('txn', value);
      const run = testRun({ system: { name: 'broker' }, cluster: {}, operations: workloads['log']?.operations });
      const adapter = defineClient({ connect: () => 'db', operations: { txn }, routes: false });
      const client = await adapter.open({ process: 0, thread: 0, node: NODES[0] as Node }, run, within(60_000));
      return client.invoke({ f: 'txn', value }, within(60_000));
    }
    const results = () => ['4', { [`${prefix}p0`]: [{ offset: 3n, value: '7' }], rebalanced: [`${prefix}p2`] }];
    const SENT = ['send', 'p1', [4, 5]];
    const DONE = [SENT, ['poll', { p0: [[3, 7]] }, { rebalanced: ['p2'] }]];

    it('are recorded in the form of the checker', async () => {
      expect(await outcomeOf(results)).toMatchObject({ type: 'ok', value: DONE });
    });

    it('fail with all their results if they were asked to abort', async () => {
      const outcome = await outcomeOf(results, [...STEPS, ['abort']]);
      expect(outcome).toMatchObject({ type: 'fail', partial: [...DONE, ['abort']] });
    });

    it.each([
      ['fail', failed('fenced')],
      ['info', new Error('no answer')],
    ])('keep their partial results after %s', async (type, error) => {
      const outcome = await outcomeOf(() => Promise.reject(Object.assign(error, { partial: [4] })));
      expect(outcome).toMatchObject({ type, partial: [SENT, ['poll']] });
    });
  });
});

describe('the trial of a log', () => {
  const keepsPosition = ({ poll }: Log) => ({
    poll: (db: Db, key: string) => poll(db, key, db.position).filter(([at]) => (db.position = at + 1n)),
  });
  const assign = (db: Db, _key: string, offset: number) => (db.position = BigInt(offset));
  const sends = (change: (offset: bigint) => unknown) => (log: Log) => ({
    send: (...args: Parameters<Log['send']>) => change(log.send(...args)),
  });
  const polls = (change: (entries: ReturnType<Log['poll']>) => unknown) => (log: Log) => ({
    poll: (...args: Parameters<Log['poll']>) => change(log.poll(...args)),
  });
  const exclusive = ({ poll }: Log) => ({ poll: (db: Db, key: string, at: number) => poll(db, key, BigInt(at) + 1n) });
  const OFFSETS = [{}, { first: 1n }, { first: 500n, step: 3n }, { first: 2n ** 60n, step: 1000n }];

  it.each<[string, (log: Log) => Exports, string]>([
    ['a correct client', () => ({}), 'passed'],
    ['no offsets from send', sends(() => undefined), 'passed'],
    ['a position with assign', (log) => ({ ...keepsPosition(log), assign }), 'passed'],
    ['a position without assign', keepsPosition, 'add assign(db, partition, offset)'],
    ['an assign that does nothing', (log) => ({ ...keepsPosition(log), assign: () => null }), 'assign must move'],
    ['an exclusive offset', exclusive, 'poll must begin with the record at its offset'],
    ['a Redis ID', sends((offset) => `${offset}-0`), 'Convert an ID such as "1712-0"'],
    ['Number of a Redis ID', sends(() => NaN), 'Convert an ID such as "1712-0"'],
    ['a whole response', sends((baseOffset) => [{ baseOffset }]), '[{ baseOffset }] instead of an offset'],
    ['a length', sends((offset) => offset + 1n), 'Both must return the same offset'],
    ['plain values', polls((entries) => entries.map(([, value]) => value)), '7 instead of a record'],
    ['other fields', polls((entries) => entries.map(([seq, data]) => ({ seq, data }))), '{ seq, data } instead of'],
    ['the newest first', polls((entries) => entries.toReversed()), 'oldest first'],
    ['no create', () => ({ create: undefined }), 'put create(db, key) in the group'],
    ['no consume', () => ({ consume: undefined }), 'needs both subscribe and consume'],
    ['no commit', ({ poll }) => ({ consume: (db: Db, key: string) => poll(db, key, 0) }), 'consume never returned'],
    [
      'a commit of more than was returned',
      ({ consume }) => ({ consume: (...args: Parameters<Log['consume']>) => consume(...args).slice(0, 1) }),
      'may commit only the records that it returns',
    ],
    [
      'hidden errors',
      ({ send }) => ({ send: (db: Db, key: string, value: number) => (db.isClosed ? null : send(db, key, value)) }),
      'send hides errors',
    ],
  ])('with %s', async (_, change, text) => {
    for (const offsets of OFFSETS) {
      const { functions } = logBroker(offsets);
      expect(await runOf({ log: { ...functions, ...change(functions) } }).trial()).toContain(text);
    }
  });

  it('explains a poll that blocks', async () => {
    const clock = { ...realClock(), within: (ms: number) => within(Math.min(ms, 100)) };
    const log = { ...logBroker().functions, poll: () => new Promise(() => undefined) };
    expect(await runOf({ log }, { clock }).trial()).toContain('poll must not block until a record arrives');
  });

  it('explains a poll that waits longer than a call may take', async () => {
    const { functions } = logBroker();
    const poll = (...args: Parameters<Log['poll']>) =>
      realClock()
        .sleep(30)
        .then(() => functions.poll(...args));
    const { trial } = runOf({ log: { ...functions, poll } }, { callTimeoutMs: 20 });
    expect(await trial()).toMatch(/poll with nothing to return takes .* raise --call-timeout/);
  });

  it('explains the time of an ID without its sequence number', async () => {
    const { functions } = logBroker({ first: 1_700_000_000_000n });
    const send = (db: Db, key: string, value: number) => Math.min(Number(functions.send(db, key, value)), 1.7e12 + 2);
    expect(await runOf({ log: { ...functions, send } }).trial()).toContain('looks like a time in milliseconds');
  });

  it('creates the partitions, prefixes them and the groups, and removes them', async () => {
    const { functions, topics, groups } = logBroker();
    const { trial, open, teardown } = runOf({ log: functions });
    await trial();
    expect([...topics.keys()]).toEqual(expect.arrayContaining(['run1-p0', 'run1-p1', 'run1-p2']));
    expect(await (await open())('subscribe', 'g1')).toEqual({ type: 'ok', value: 'g1' });
    expect(groups.has('run1-g1 run1-p0')).toBe(true);
    await teardown();
    expect(topics.size).toBe(0);
  });

  it('keeps a promise of delivery from other workloads and from replicas', async () => {
    const exports = { log: logBroker().functions, promise: 'exactly-once' };
    expect(
      readExports('client.mjs', { ...exports, read: () => null, write: () => null }).promise('register'),
    ).toBeUndefined();
    const { trial, open } = runOf({ ...exports, primary: 'n2' });
    await trial();
    expect(await (await open())('poll', 0)).toMatchObject({ type: 'ok', node: 'n2' });
  });

  it('reads a group at the primary, and polls where it has assigned', async () => {
    const { functions } = logBroker();
    let leader = 1;
    const primary = (nodes: FileNode[]) => nodes[leader];
    const { trial, open } = runOf({ log: { ...functions, ...keepsPosition(functions), assign }, primary });
    await trial();
    const call = await open();
    await Promise.all([call('assign', 0), call('subscribe', 'g1')]);
    leader = 0;
    await expect.poll(async () => (await call('send', 1)).node).toBeUndefined();
    expect([(await call('poll', 0)).node, (await call('consume', 'g1')).node]).toEqual(['n2', 'n2']);
  });
});

describe('the trial of a queue with ack', () => {
  const drainOnly = ({ dequeue }: Queue) => ({ drain: (db: Db, key: string) => [dequeue(db, key)] });
  const autoAck = ({ drain }: Queue) => ({ dequeue: drain, ack: () => null, nack: undefined });

  it.each<[string, (queue: Queue) => Exports, string]>([
    ['a correct client', () => ({}), 'passed'],
    ['an ack that does nothing', () => ({ ack: () => null }), 'ack has no effect'],
    ['a handle under another key', () => ({ ack: (db: Db) => (db.held.get(0) as () => void).name }), 'Number(...)'],
    ['a drain that does not acknowledge', drainOnly, 'drain does not acknowledge'],
    ['a dequeue that acknowledges', autoAck, 'dequeue must not acknowledge'],
    ['a nack that discards', ({ ack }) => ({ nack: ack }), 'nack must put the message back'],
    [
      'hidden errors',
      ({ enqueue }) => ({ enqueue: (db: Db, key: string, value: number) => db.isClosed || enqueue(db, key, value) }),
      'enqueue hides errors',
    ],
    ['nack alone', () => ({ ack: undefined }), 'nack but no ack'],
  ])('with %s', async (_, change, text) => {
    const queue = queueBroker();
    expect(await runOf({ ...queue, ...change(queue) }).trial()).toContain(text);
  });

  it('accepts an ack that the protocol does not answer', async () => {
    const server = createServer((peer) => peer.resume()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    onTestFinished(() => void (socket.destroy(), server.close()));
    await once(socket, 'connect');
    const queue = queueBroker();
    const ack = (...args: Parameters<Queue['ack']>) => (queue.ack(...args), void socket.write('+ACK'));
    expect(await runOf({ ...queue, ack }).trial()).toBe('passed');
  });

  it('refuses a visibility timeout that the final phase would not outlast', async () => {
    expect(await runOf(queueBroker({ leaseMs: 600_000 })).trial()).toContain('If the broker has a visibility timeout');
  });

  it('acknowledges on the connection that got the message, after the primary has changed', async () => {
    let leader = 1;
    const { open } = runOf({ ...queueBroker(), primary: (nodes: FileNode[]) => nodes[leader] });
    const call = await open();
    await call('enqueue', 1).then(() => call('dequeue'));
    leader = 0;
    await expect.poll(async () => (await call('enqueue', 2)).node).toBeUndefined();
    expect(await call('ack', 1)).toEqual({ type: 'ok', value: 1, node: 'n2' });
  });
});
