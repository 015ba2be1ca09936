import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { realClock } from '../../src/internal.js';
import { NatsConnection } from './connection.js';
import { NatsLog } from './log.js';
import { delivering, isPull } from './testing/fake-consumer.js';
import { BREAK, FakeNats, NO_RESPONDERS } from './testing/fake-server.js';

const { signal } = new AbortController();
let server: FakeNats;
let log: NatsLog;
let now: number;

beforeEach(async () => {
  server = new FakeNats();
  await server.listen();
  now = 0;
  const clock = { ...realClock(), now: () => now, sleep: async () => undefined };
  const target = { stream: 's', endpoint: () => ({ host: '127.0.0.1', port: server.port }) };
  log = new NatsLog(new NatsConnection(target, 'c', clock), clock);
});
afterEach(() => server[Symbol.asyncDispose]());

/** Answers the pulls in turn. Each is a list of `sequence:serial`, or `break`. */
function script(...pulls: string[]): void {
  server.behaviour = (asked) => {
    if (!isPull(asked)) return '{"name":"c"}';
    const next = pulls.shift() ?? '';
    const pairs = next.split(' ').filter(Boolean);
    return next === 'break'
      ? BREAK
      : delivering(
          asked,
          pairs.map((pair) => pair.split(':').map(Number)),
        );
  };
}

const creations = () => server.asked.filter(({ subject }) => subject.includes('CONSUMER.CREATE'));
const starts = () => creations().map(({ body }) => Number(/"opt_start_seq":(\d+)/.exec(body)?.[1] ?? 0));
const poll = async (offset: number) => (await log.poll('p0', offset, signal)).map(([at]) => at);

describe('a poll', () => {
  it('returns a tombstone as the record that its header names', async () => {
    const head = 'NATS/1.0\r\nKV-Operation: DEL\r\nFaultline-Record: 7\r\n\r\n';
    server.behaviour = (asked) => {
      if (!isPull(asked)) return '{"name":"c"}';
      const subscription = `s${asked.inbox.split('.').at(-1)}`;
      const tombstone = `HMSG s.k ${subscription} $JS.ACK.s.c.1.3.1.0.0 ${head.length} ${head.length}\r\n${head}\r\n`;
      return { raw: tombstone + delivering(asked, []).raw };
    };
    expect(await log.poll('p0', 0, signal)).toEqual([[3, 7]]);
  });

  it('keeps its consumer until the position jumps', async () => {
    script('2:1 5:2', '', '9:3', '5:1');
    expect(await log.poll('p0', 0, signal)).toEqual([2, 5].map((offset) => [offset, offset * 10]));
    expect([await poll(6), await poll(6), await poll(4)]).toEqual([[], [9], [5]]);
    expect(starts()).toEqual([0, 4]);
  });

  it.each([
    ['its first delivery is lost', '7:3'],
    ['a later delivery is lost', '5:2 9:4'],
    ['the consumer has restarted', '2:1 5:2'],
    ['the connection breaks', 'break'],
  ])('fails if %s, and the next one has a new consumer', async (_, deliveries) => {
    script('2:1', deliveries, '5:1 7:2');
    await poll(0);
    await expect(poll(3)).rejects.toThrow();
    expect(await poll(3)).toEqual([5, 7]);
    expect(starts()).toEqual([0, 3]);
  });

  it('omits what a lagging replica delivers below the offset', async () => {
    script('4:1', '5:2 8:3');
    expect([await poll(7), await poll(7)]).toEqual([[], [8]]);
    expect(starts()).toEqual([7]);
  });

  it('replaces a consumer that has long delivered nothing', async () => {
    script();
    for (now of [0, 3e9, 6e9]) await poll(0);
    expect(starts()).toEqual([0, 0]);
  });
});

describe('a group', () => {
  const consume = async () => (await log.consume('p0', 'g', signal)).map(([at]) => at);

  it.each([
    ['stream', 10059, 0],
    ['consumer', 10014, 1],
  ])('is created only if the server denies the consumer: %s not found', async (_, code, count) => {
    server.behaviour = ({ subject }) => (subject.includes('INFO') ? `{"error":{"err_code":${code}}}` : BREAK);
    await expect(consume()).rejects.toThrow();
    expect(creations().map(({ body }) => body.includes('"max_ack_pending":1,'))).toEqual(Array(count).fill(true));
  });

  it('acknowledges each record, and returns them even if a later pull fails', async () => {
    script('2:1', '5:2', 'break');
    expect(await consume()).toEqual([2, 5]);
    expect(server.asked.filter(({ body }) => body === '+ACK')).toHaveLength(2);
  });

  it.each([BREAK, NO_RESPONDERS] as const)('returns a record whose acknowledgment fails (%#)', async (answer) => {
    server.behaviour = (asked) => (isPull(asked) ? delivering(asked, [[2, 1]]) : asked.body === '+ACK' ? answer : '{}');
    expect(await consume()).toEqual([2]);
  });
});
