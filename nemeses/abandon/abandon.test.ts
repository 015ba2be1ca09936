import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { testClock } from '../../clusters/sim/testing/clock.js';
import {
  isAbandoned,
  NS_PER_MS,
  realClock,
  type Call,
  type Client,
  type FaultEnd,
  type Outcome,
} from '../../src/internal.js';
import { interceptorOf } from '../../src/plugin/call-interceptor.js';
import { stubRun } from '../testing/stub-run.js';
import { MAX_ABANDONED } from './impatience.js';
import { abandonNemesis } from './index.js';
import { atMoment } from './moment.js';

const NEVER = new AbortController().signal;
const OK = { type: 'ok', value: null } as const;

/** Starts a fault that chooses every write, and returns how to make calls under it. */
async function begin(more: object = {}) {
  const run = stubRun({ nodes: 1 }, { concurrency: 4, system: { client: {} }, ...more });
  const nemesis = abandonNemesis.create(run);
  await nemesis.invoke({ f: 'start', value: { kind: 'writes', order: ['n1'], share: 1, seed: 1 } }, NEVER);
  onTestFinished(async () => void (await nemesis.heal(NEVER)));
  let serial = 0;
  return {
    call(invoke: Client['invoke'], call: Partial<Call> = {}, thread = 0): Promise<Outcome> {
      const client = { invoke, [Symbol.asyncDispose]: async () => undefined };
      const whole = { f: 'write', key: 'k', value: ++serial, ...call };
      return interceptorOf(run)?.(client, whole, NEVER, thread) ?? invoke(whole, NEVER);
    },
    stop: async () => (await nemesis.invoke({ f: 'stop', value: null }, NEVER)) as FaultEnd,
  };
}

describe('in virtual time', () => {
  /** Makes calls of one length, 25 ms apart. Returns their outcomes and how long each took. */
  async function play(count: number, latencyMs: number, call: Partial<Call> = {}, more: object = {}) {
    const clock = testClock();
    const fault = await begin({ clock, ...more });
    const calls: { outcome: Outcome; ms: number; signal: AbortSignal | undefined }[] = [];
    for (let i = 0; i < count; i++) {
      const startNs = clock.now();
      let signal: AbortSignal | undefined;
      const outcome = await fault.call((_, limit) => {
        signal = limit;
        return clock.sleep(latencyMs).then(() => OK);
      }, call);
      calls.push({ outcome, ms: (clock.now() - startNs) / NS_PER_MS, signal });
      await clock.sleep(25);
    }
    return { calls, abandoned: calls.filter(({ outcome }) => isAbandoned(outcome)), end: await fault.stop() };
  }

  it.each([0.3, 40])('gives up writes of %d ms midway, and leaves alone those that end first', async (latencyMs) => {
    const { calls, abandoned, end } = await play(50, latencyMs);
    const fractions = abandoned.map(({ ms }) => ms / latencyMs);
    expect(Math.min(...fractions)).toSatisfy((least: number) => least >= 0.3 && least < 0.5);
    expect(Math.max(...fractions)).toSatisfy((most: number) => most > 0.8 && most <= 1);
    expect(abandoned.length).toBeLessThan(48);
    for (const { outcome, signal } of calls) expect(signal?.aborted).toBe(isAbandoned(outcome));
    expect(end).toMatchObject({ targets: [], abandoned: abandoned.length, effect: { observed: true } });
  });

  it('prefers the keys that have something to lose', async () => {
    let keys = 0;
    const onNewKeys = await play(60, 5, {
      get key() {
        return ++keys;
      },
    });
    expect(onNewKeys.abandoned.length).toBeGreaterThan(0);
    expect(2 * onNewKeys.abandoned.length).toBeLessThan((await play(60, 5)).abandoned.length);
  });

  it('causes a limited number of unknown outcomes', async () => {
    expect((await play(200, 5)).abandoned).toHaveLength(MAX_ABANDONED);
  });

  it.each<[string, Partial<Call>]>([
    ['reads', { f: 'read', value: null }],
    ['calls that take data out', { f: 'dequeue', value: null }],
  ])('spares %s, and then has no effect', async (_, call) => {
    const { abandoned, end } = await play(20, 5, call, { operations: { dequeue: { meaning: '', result: 'number' } } });
    expect([abandoned, end.effect.observed]).toEqual([[], false]);
  });

  it('keeps half of the clients working, and spares a write that outlasts the fault', async () => {
    const clock = testClock();
    const fault = await begin({ clock });
    const write = (ms: number, thread: number) => fault.call(() => clock.sleep(ms).then(() => OK), {}, thread);
    await write(5, 0);
    const types = [];
    for (const thread of [0, 1, 2, 0]) {
      types.push((await write(50, thread)).type);
      await clock.sleep(25);
    }
    expect(types).toEqual(['info', 'info', 'ok', 'info']);
    const last = write(50, 0);
    await fault.stop();
    expect(await last).toEqual(OK);
  });
});

describe('on real connections', () => {
  /** A connection to a server that answers only "now". */
  async function connection(): Promise<{ socket: Socket; closed: Promise<unknown> }> {
    const server = createServer((peer) => peer.on('data', (data) => String(data) === 'now' && peer.write('ok')));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    const accepted = new Promise<Socket>((resolve) => server.once('connection', resolve));
    await once(socket, 'connect');
    onTestFinished(() => {
      socket.destroy();
      server.close();
    });
    return { socket, closed: once(await accepted, 'close') };
  }

  /** A client function that ignores its signal. */
  const ask = (socket: Socket, text: string) => async (): Promise<Outcome> => {
    socket.write(text);
    await once(socket, 'data');
    return OK;
  };

  it('closes the connection of a function that ignores its signal', async () => {
    const { socket, closed } = await connection();
    const fault = await begin();
    await fault.call(ask(socket, 'now'));
    expect(await fault.call(ask(socket, 'never'))).toMatchObject({ type: 'info', error: { code: 'abandoned' } });
    await closed;
    expect((await fault.stop()).effect.evidence).toBe('the clients abandoned 1 of 2 writes after sending the request');
  });

  it('leaves a connection open on which another call waits', async () => {
    const { socket } = await connection();
    const fault = await begin();
    await fault.call(ask(socket, 'now'));
    void fault.call(ask(socket, 'never'), { f: 'read' }, 1);
    expect((await fault.call(ask(socket, 'never'))).type).toBe('info');
    expect(socket.destroyed).toBe(false);
  });

  it('waits for a write that has not been sent by its moment', async () => {
    const { socket } = await connection();
    // With this clock, every moment comes at once.
    const clock = { ...realClock(), now: () => 0 };
    const fault = await begin({ clock });
    await fault.call(ask(socket, 'now'));
    expect(await fault.call(() => clock.sleep(1).then(ask(socket, 'now')))).toEqual(OK);
  });
});

it('reaches a moment within a millisecond without a timer, and never early', async () => {
  const clock = { ...realClock(), after: () => expect.unreachable() };
  const dueNs = clock.now() + 0.3 * NS_PER_MS;
  await atMoment(clock, dueNs).reached;
  expect(clock.now()).toBeGreaterThanOrEqual(dueNs);
});
