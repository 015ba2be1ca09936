import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  realClock,
  type Call,
  type Client,
  type ClientContext,
  type Outcome,
  type Capability,
} from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { BREAK, FakeNats, NO_RESPONDERS, SILENCE, type Behaviour, type Published } from './testing/fake-server.js';
import { natsClients } from './nats-client.js';

// No time limit is reached unless a test lets the time pass.
vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });

let server: FakeNats;
beforeEach(async () => {
  server = new FakeNats();
  await server.listen();
});
afterEach(() => server[Symbol.asyncDispose]());

function open({
  workload = 'register',
  options = {},
  needs = [] as Capability[],
  clock = realClock(),
} = {}): Promise<Client> {
  const node = { endpoint: () => ({ host: '127.0.0.1', port: server.port }) };
  const context = { process: 0, thread: 0, node } as unknown as ClientContext;
  return natsClients.open(
    context,
    testRun({
      id: 'r',
      clock,
      needs,
      cluster: { nodes: [node] },
      log: vi.fn(),
      workload,
      system: { name: 'nats' },
      systemOptions: options,
    }),
    new AbortController().signal,
  );
}

function invoke(client: Client, f: string, value: unknown = null): Promise<Outcome> {
  return client.invoke({ f, key: 'k', value } satisfies Call, realClock().within(5000));
}

const ack = (sequence: number): string => JSON.stringify({ stream: 'faultline', seq: sequence });
const refusal = (code: number, description: string): string =>
  JSON.stringify({ error: { code: 400, err_code: code, description } });
const message = (sequence: number, value: unknown): string =>
  JSON.stringify({ message: { seq: sequence, data: Buffer.from(JSON.stringify(value)).toString('base64') } });
const isRead = ({ subject }: Published): boolean => subject.startsWith('$JS.API.STREAM.MSG.GET.');

describe('a message', () => {
  it.each<[string, ReturnType<Behaviour>, Outcome['type'], string]>([
    ['that nobody took', NO_RESPONDERS, 'fail', 'no-responders'],
    ['that a server refused that does not lead', refusal(0, 'raft: not leader'), 'fail', 'not-leader'],
    ['that a server could not store', refusal(10077, 'disk is full'), 'info', 'nats-error'],
    ['on a connection that broke', BREAK, 'info', 'connection-lost'],
    ['with a malformed answer', '[1]', 'info', 'bad-answer'],
  ])('%s', async (_, behaviour, type, code) => {
    server.behaviour = () => behaviour;
    await using client = await open();
    expect(await invoke(client, 'write', 5)).toMatchObject({ type, error: { code } });
    expect(server.asked).toHaveLength(1);
  });

  it('has an unknown outcome after a timeout, and fails if the connection is refused', async () => {
    server.behaviour = () => (vi.advanceTimersByTime(5000), SILENCE);
    await using client = await open();
    expect(await invoke(client, 'write', 5)).toMatchObject({ type: 'info' });
    await server[Symbol.asyncDispose]();
    await using late = await open();
    expect(await invoke(late, 'write', 5)).toMatchObject({ type: 'fail', error: { code: 'not-connected' } });
  });
});

describe('a read that finds no stream', () => {
  const GONE = refusal(10059, 'stream not found');
  const LEADERLESS = refusal(10008, 'JetStream system temporarily unavailable');
  const created = (sequence: number): string => JSON.stringify({ state: { last_seq: sequence } });
  const isCreation = ({ subject }: Published): boolean => subject.includes('STREAM.CREATE');
  /** Its timeouts never expire, so a slow machine cannot change an answer. */
  const clockAt = (now: () => number) => ({ ...realClock(), now, within: () => new AbortController().signal });

  it.each<[string, Capability[], ReturnType<typeof ack>[], boolean]>([
    ['creates it and returns nothing if it stays missing', ['power-loss'], [GONE, GONE], true],
    ['fails in a run without power failures', ['kill'], [GONE, GONE], false],
    ['fails at the first denial', ['power-loss'], [GONE], false],
    ['fails while the cluster has no leader', ['power-loss'], [LEADERLESS, LEADERLESS], false],
    ['fails if the denials were interrupted', ['power-loss'], [GONE, LEADERLESS, GONE], false],
    ['fails if the stream was back in between', ['power-loss'], [GONE, ack(1), GONE], false],
  ])('%s', async (_, needs, answers, isCreated) => {
    let now = 0;
    await using client = await open({ needs, clock: clockAt(() => now) });
    let outcome: Outcome | undefined;
    for (const answer of answers) {
      server.behaviour = (asked) => (isCreation(asked) ? created(0) : answer);
      outcome = await invoke(client, 'read');
      now += 4e9;
    }
    expect(outcome).toMatchObject(isCreated ? { type: 'ok', value: null } : { type: 'fail' });
    expect(server.asked.some(isCreation)).toBe(isCreated);
  });

  it.each([
    ['it had messages after all', created(7)],
    ['it cannot be created', LEADERLESS],
  ])('fails if %s', async (_, answer) => {
    let now = 0;
    server.behaviour = (asked) => (isCreation(asked) ? answer : GONE);
    await using client = await open({ needs: ['power-loss'], clock: clockAt(() => now) });
    for (now of [0, 4e9]) expect(await invoke(client, 'read')).toMatchObject({ type: 'fail' });
    expect(server.asked.some(isCreation)).toBe(true);
  });

  it('comes before a write, which creates it later and still fails', async () => {
    let now = 0;
    server.behaviour = ({ subject }) => (subject === 'faultline.k' ? NO_RESPONDERS : GONE);
    const clock = { ...clockAt(() => now), sleep: async () => undefined };
    await using client = await open({ needs: ['power-loss'], clock });
    for (now of [0, 4e9, 10e9]) {
      expect(await invoke(client, 'write', 1)).toMatchObject({ type: 'fail', error: { code: 'no-responders' } });
      expect(server.asked.at(-1)?.subject).toContain(now < 10e9 ? 'STREAM.INFO' : 'STREAM.CREATE');
    }
  });
});

describe('a client', () => {
  it('reads by republishing the value, conditional on its sequence number', async () => {
    server.behaviour = (asked) => (isRead(asked) ? message(7, [3]) : ack(8));
    await using client = await open();
    expect(await invoke(client, 'read')).toEqual({ type: 'ok', value: [3] });
    expect(server.asked[1]).toMatchObject({
      subject: 'faultline.k',
      body: '[3]',
      head: 'NATS/1.0\r\nNats-Expected-Last-Subject-Sequence: 7\r\n\r\n',
    });
  });

  it('fails on a concurrent change or a value mismatch', async () => {
    server.behaviour = (asked) => (isRead(asked) ? message(7, 1) : refusal(10071, 'wrong last sequence: 8'));
    await using client = await open();
    expect(await invoke(client, 'read')).toMatchObject({ type: 'fail', error: { code: 'conflict' } });
    expect(await invoke(client, 'cas', [1, 2])).toMatchObject({ type: 'fail', error: { code: 'conflict' } });
    expect(await invoke(client, 'cas', [2, 3])).toMatchObject({ type: 'fail', error: { code: 'cas-mismatch' } });
  });

  it('reports a failure if the initial read fails', async () => {
    server.behaviour = () => BREAK;
    await using client = await open({ workload: 'counter' });
    expect(await invoke(client, 'add', 3)).toMatchObject({ type: 'fail', error: { code: 'not-read' } });
  });

  it('reconnects if the connection is lost between two operations', async () => {
    server.behaviour = () => ack(1);
    await using client = await open();
    await invoke(client, 'write', 1);
    server.hangUp();
    await expect.poll(async () => (await invoke(client, 'write', 2)).type).toBe('ok');
  });

  /** Reads a set whose marker gets the sequence number 6. Each delivery has a sequence number, a serial and a body. */
  async function readSet(reply: string, deliveries: readonly (readonly [number, number, string])[]) {
    const messages = deliveries.map(
      ([sequence, serial, body]) =>
        `MSG faultline.k s2 ${reply.replace('N', `${sequence}.${serial}`)} ${body.length}\r\n${body}\r\n`,
    );
    server.behaviour = ({ subject }) => {
      if (subject === 'faultline.k') return ack(6);
      if (subject.includes('CONSUMER.CREATE')) return JSON.stringify({ name: 'c' });
      return subject.includes('MSG.NEXT') ? { raw: messages.join('') } : SILENCE;
    };
    await using client = await open({ workload: 'set' });
    return await invoke(client, 'read');
  }

  const DELIVERIES = [
    [2, 1, '4'],
    [4, 2, ''],
    [5, 3, '"x"'],
    [6, 4, ''],
    [7, 5, '9'],
  ] as const;

  it.each([
    '$JS.ACK.faultline.c.1.N.0.0',
    '$JS.ACK._.szMpdrwD.faultline.c.1.N.0.0',
    '$JS.ACK.hub.szMpdrwD.faultline.c.1.N.0.0.more',
  ])('reads a set up to its own marker, and omits the markers, with the reply subject %s', async (reply) => {
    expect(await readSet(reply, DELIVERIES)).toEqual({ type: 'ok', value: [4, 'x'] });
  });

  it.each([0, 2])('fails to read a set if delivery %i is lost on a route', async (lost) => {
    const outcome = await readSet('$JS.ACK.faultline.c.1.N.0.0', DELIVERIES.toSpliced(lost, 1));
    expect(outcome).toMatchObject({ type: 'fail', error: { code: 'delivery-lost' } });
  });
});
