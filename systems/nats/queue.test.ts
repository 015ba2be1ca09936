import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { realClock } from '../../src/internal.js';
import { NatsConnection } from './connection.js';
import { NatsQueue } from './queue.js';
import { delivering, isPull } from './testing/fake-consumer.js';
import { BREAK, FakeNats, NO_RESPONDERS, SILENCE, type Behaviour } from './testing/fake-server.js';

const { signal } = new AbortController();
let server: FakeNats;
let queue: NatsQueue;

beforeEach(async () => {
  server = new FakeNats();
  await server.listen();
  const clock = { ...realClock(), sleep: async () => undefined };
  const target = { stream: 's', endpoint: () => ({ host: '127.0.0.1', port: server.port }) };
  queue = new NatsQueue(new NatsConnection(target, 'c', clock), clock);
});
afterEach(() => server[Symbol.asyncDispose]());

function serve({
  messages = 2,
  last = 5,
  held = 0,
  delivered = 3,
  floor = 3,
  stored = [4, 5],
  ready = [] as number[],
  ack = '' as ReturnType<Behaviour>,
}) {
  const pairs = ready.map((sequence) => [sequence, sequence]);
  server.behaviour = (asked) => {
    if (isPull(asked)) return delivering(asked, pairs);
    if (asked.subject.startsWith('$JS.ACK')) return ack;
    if (asked.subject.includes('STREAM.INFO')) return JSON.stringify({ state: { messages, last_seq: last } });
    if (asked.subject.includes('MSG.GET')) {
      const { seq } = JSON.parse(asked.body) as { seq: number };
      return JSON.stringify(stored.includes(seq) ? { message: { seq } } : { error: { err_code: 10037 } });
    }
    const positions = { delivered: { stream_seq: delivered }, ack_floor: { stream_seq: floor } };
    return JSON.stringify({ num_ack_pending: held, num_pending: 0, ...positions });
  };
}

const answers = () => server.asked.flatMap(({ subject, body }) => (subject.startsWith('$JS.ACK') ? [body] : []));

it('answers for a message only when asked, and only once', async () => {
  serve({ ready: [4] });
  expect([await queue.dequeue(signal), answers()]).toEqual([40, []]);
  await queue.settle(40, '-NAK', signal);
  await expect(queue.settle(40, '+ACK', signal)).rejects.toMatchObject({ error: { code: 'not-held' } });
  expect(answers()).toEqual(['-NAK']);
});

describe('a drain', () => {
  it('acknowledges what it returns', async () => {
    serve({ ready: [4, 5] });
    expect([await queue.drain(signal), answers()]).toEqual([[40, 50], Array(2).fill('+ACK')]);
  });

  it.each([
    ['the stream is empty', { messages: 0 }],
    ['the stream holds only acknowledged messages', { delivered: 5 }],
  ])('is empty if %s', async (_, state) => {
    serve(state);
    expect(await queue.drain(signal)).toEqual([]);
  });

  it.each([
    ['a message awaits redelivery', { held: 1, delivered: 5 }],
    ['the consumer lags behind the stream', { delivered: 4 }],
    ['the consumer waits for a message beyond the end of the stream', { held: 1, delivered: 6, floor: 5 }],
  ])('fails if %s', async (_, state) => {
    serve(state);
    await expect(queue.drain(signal)).rejects.toMatchObject({ error: { code: 'in-use' } });
    expect(answers()).toEqual([]);
  });

  it('acknowledges a message that the consumer waits for although the stream has removed it', async () => {
    serve({ held: 1, delivered: 5, stored: [5] });
    await expect(queue.drain(signal)).rejects.toMatchObject({ error: { code: 'in-use' } });
    expect(server.asked.at(-1)).toMatchObject({ subject: '$JS.ACK.s.queue.1.4.0.0.0', body: '+ACK' });
  });

  it('searches far above an ack floor that is stuck, spares stored messages, and then starts over', async () => {
    const stored = Array.from({ length: 300 }, (_, i) => i + 1).filter((seq) => seq !== 7 && seq !== 290);
    serve({ held: 1, last: 310, delivered: 300, stored });
    for (let i = 0; i < 3; i++) await expect(queue.drain(signal)).rejects.toMatchObject({ error: { code: 'in-use' } });
    const acknowledged = server.asked.map(({ subject }) => subject).filter((subject) => subject.startsWith('$JS.ACK'));
    expect(acknowledged).toEqual([7, 290, 7].map((seq) => `$JS.ACK.s.queue.1.${seq}.0.0.0`));
  });

  it('fails if its time runs out during the pull', async () => {
    serve({});
    const [usual, time] = [server.behaviour, new AbortController()];
    server.behaviour = (asked) => (isPull(asked) ? (time.abort(), SILENCE) : usual(asked));
    await expect(queue.drain(time.signal)).rejects.toMatchObject({ error: { code: 'not-read' } });
  });

  it.each([BREAK, NO_RESPONDERS] as const)('is in doubt if an acknowledgment fails (%#)', async (ack) => {
    serve({ ready: [4, 5], ack });
    await expect(queue.drain(signal)).rejects.toMatchObject({ code: 'not-confirmed' });
  });
});
