import { randomBytes } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { Random, realClock, type LinkStats } from '../../../src/internal.js';
import { LocalNet } from './net.js';
import { combineFaults, WHOLE } from '../../shared/links/link-state.js';
import { dial, digestOf, eventually, Listener, type Peer } from '../testing/sockets.js';

const clock = realClock();
let net: LocalNet;
let b: Listener;
let dialled: Peer[];

beforeEach(async () => {
  dialled = [];
  b = await Listener.open();
  net = new LocalNet(['a', 'b', 'c'], clock, Random.fromSeed('net'));
  await net.open('a', 'b', 'peer', b.endpoint);
});

afterEach(async () => {
  for (const { socket } of dialled) socket.destroy();
  await net[Symbol.asyncDispose]();
  await b[Symbol.asyncDispose]();
});

async function dialFromA(): Promise<Peer> {
  const peer = await dial(net.way('a', 'b', 'peer'));
  dialled.push(peer);
  return peer;
}

/** Returns both ends of a working connection from a to b through the relay. */
async function connected(): Promise<{ readonly a: Peer; readonly b: Peer }> {
  const before = b.accepted.length;
  const a = await dialFromA();
  const other = await b.peer(before);
  a.socket.write('?');
  await eventually('the first byte', () => other.text === '?');
  return { a, b: other };
}

function stats(from: string, to: string): LinkStats {
  const found = net.counters().find((link) => link.from === from && link.to === to);
  if (found === undefined) throw new Error(`no link ${from} ${to}`);
  return found;
}

/** Waits long enough for bytes to cross loopback if the link lets them. Each hop takes a turn of the event loop. */
async function settled(): Promise<void> {
  for (let turn = 0; turn < 6; turn++) await clock.sleep(10);
}

describe('a healthy link', () => {
  it('carries bytes both ways and counts them', async () => {
    const { a, b } = await connected();
    a.socket.write('hello');
    b.socket.write('world!');
    await eventually('both', () => b.text === '?hello' && a.text === 'world!');
    expect(stats('a', 'b')).toMatchObject({
      deliveredBytes: 6,
      cut: false,
      heldBytes: 0,
      stalledChunks: 0,
      delayedChunks: 0,
      resets: 0,
    });
    expect(stats('b', 'a').deliveredBytes).toBe(6);
    expect(stats('b', 'a').deliveredChunks).toBeGreaterThan(0);
    expect(stats('a', 'c')).toMatchObject({ deliveredBytes: 0 });
    expect(net.faulty()).toBe(false);
  });

  it('forwards a half-close and keeps the other direction open', async () => {
    const { a, b } = await connected();
    a.socket.end('last');
    await eventually('the end', () => b.ended && b.text === '?last');
    b.socket.end('still here');
    await eventually('the answer', () => a.ended && a.text === 'still here');
  });

  it('forwards a reset after the preceding bytes', async () => {
    const { a, b } = await connected();
    a.socket.resetAndDestroy();
    await eventually('the reset', () => b.error === 'ECONNRESET');
  });

  it('resets the caller if nothing is listening', async () => {
    await b[Symbol.asyncDispose]();
    const a = await dialFromA();
    await eventually('the reset', () => a.error === 'ECONNRESET');
    expect(stats('a', 'b').resets).toBe(0);
  });

  it('rejects unknown routes and links', async () => {
    expect(() => net.way('a', 'c', 'peer')).toThrow(/no route from a to port "peer" of c/);
    await expect(
      net.apply('x', [
        { from: 'a', to: 'b', drop: 'stall' },
        { from: 'a', to: 'z' },
      ]),
    ).rejects.toThrow(/"z"/);
    expect(net.faulty()).toBe(false);
  });
});

describe('a fault for single messages', () => {
  const CUT = { action: 'cut', share: 1, most: 1 } as const;
  const HOLD = { action: 'hold', share: 1, most: 1, holdMs: [600_000, 600_000] } as const;
  const nextHits = () => eventually('a hit', async () => net.takeHits().then((hits) => hits.length > 0 && hits));

  /** Both ends of a connection whose next data from a begins a request. */
  async function answered(): Promise<{ readonly a: Peer; readonly b: Peer }> {
    const ends = await connected();
    ends.b.socket.write('!');
    await eventually('the answer', () => ends.a.text === '!');
    return ends;
  }

  it('cuts a request before it arrives, and leaves other connections alone', async () => {
    const [hit, other] = [await answered(), await answered()];
    await net.apply('x', [{ from: 'a', to: 'b', messages: CUT }]);
    hit.a.socket.write('pay');
    await eventually('both resets', () => hit.a.error === 'ECONNRESET' && hit.b.error === 'ECONNRESET');
    other.a.socket.write('pay');
    await eventually('the other request', () => other.b.text === '?pay');
    expect(hit.b.text).toBe('?');
    expect(await net.takeHits()).toMatchObject([{ from: 'a', to: 'b', isReply: false, head: 'pay' }]);
    expect(await net.takeHits()).toEqual([]);
  });

  it('cuts a reply, and names its request', async () => {
    const { a, b } = await connected();
    await net.apply('x', [{ from: 'b', to: 'a', messages: CUT }]);
    b.socket.write('paid');
    await eventually('both resets', () => a.error === 'ECONNRESET' && b.error === 'ECONNRESET');
    expect(a.text).toBe('');
    expect(await net.takeHits()).toMatchObject([{ from: 'b', isReply: true, head: 'paid', requestHead: '?' }]);
  });

  it('holds a request and what follows it until the fault ends, while others overtake it', async () => {
    const [held, other] = [await answered(), await answered()];
    await net.apply('x', [{ from: 'a', to: 'b', messages: HOLD }]);
    held.a.socket.write('first');
    expect(await nextHits()).toMatchObject([{ holdMs: 600_000 }]);
    held.a.socket.end(' second');
    await net.apply('y', [{ from: 'a', to: 'b', bytesPerSecond: 1e9 }]);
    other.a.socket.write('later');
    await eventually('the other request', () => other.b.text === '?later');
    expect(held.b.text).toBe('?');
    await net.clear('x');
    await eventually('the held data', () => held.b.ended && held.b.text === '?first second');
    expect(stats('a', 'b').delayedChunks).toBe(0);
  });

  it('ends a hold after its length', async () => {
    const { a, b } = await answered();
    await net.apply('x', [{ from: 'a', to: 'b', messages: { ...HOLD, holdMs: [80, 80] } }]);
    const sentNs = clock.now();
    a.socket.write('late');
    await eventually('the request', () => b.text === '?late');
    expect(clock.now() - sentNs).toBeGreaterThanOrEqual(80e6);
  });

  it('hits no probes', async () => {
    await net.apply('x', [{ from: 'a', to: 'b', messages: CUT }]);
    const [probe] = await net.probe([{ from: 'a', to: 'b' }]);
    expect(probe?.received).toBeGreaterThan(0);
    expect(await net.takeHits()).toEqual([]);
  });
});

describe('a probe', () => {
  it('crosses every link while other work slows the event loop down', async () => {
    await using many = new LocalNet(['a', 'b', 'c', 'd', 'e', 'f', 'g'], clock, Random.fromSeed('net'));
    const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
    const work = setInterval(block);
    onTestFinished(() => clearInterval(work));
    const probes = await many.probe();
    expect(probes).toHaveLength(42);
    expect(probes.filter(({ received }) => received === 0)).toEqual([]);
  });
});

describe('a stall', () => {
  it.each([
    ['a', 'b'],
    ['b', 'a'],
  ] as const)('of %s -> %s holds only that direction, and releases it when healed', async (from, to) => {
    const ends = await connected();
    const [sender, receiver] = from === 'a' ? [ends.a, ends.b] : [ends.b, ends.a];
    const heard = receiver.text;
    await net.apply('test', [{ from, to, drop: 'stall' }]);
    sender.socket.write('held');
    receiver.socket.write('free');
    await eventually('the other direction', () => sender.text.endsWith('free'));
    await eventually('the held chunk', () => stats(from, to).heldBytes === 4);
    const delivered = stats(from, to).deliveredBytes;
    await settled();
    expect(receiver.text).toBe(heard);
    expect(stats(from, to)).toMatchObject({ cut: true, stalledChunks: 1, deliveredBytes: delivered });
    await net.clear('test');
    await eventually('the held chunk', () => receiver.text === `${heard}held`);
    expect(stats(from, to)).toMatchObject({
      cut: false,
      heldBytes: 0,
      stalledChunks: 1,
      deliveredBytes: delivered + 4,
    });
  });

  it('holds the end of a stream and a reset too', async () => {
    const first = await connected();
    const second = await connected();
    await net.apply('test', [{ from: 'a', to: 'b', drop: 'stall' }]);
    first.a.socket.end('bye');
    second.a.socket.resetAndDestroy();
    await settled();
    expect([first.b.ended, first.b.text, second.b.error]).toEqual([false, '?', undefined]);
    await net.heal();
    await eventually('both ends', () => first.b.ended && first.b.text === '?bye' && second.b.error === 'ECONNRESET');
  });

  it('accepts new connections but hides them from the target until healed', async () => {
    await net.apply('test', [{ from: 'a', to: 'b', drop: 'stall' }]);
    const patient = await dialFromA();
    const hasty = await dialFromA();
    await eventually('two held attempts', () => stats('a', 'b').stalledChunks === 2);
    patient.socket.write('hello');
    await eventually('the held chunk', () => stats('a', 'b').stalledChunks === 3);
    hasty.socket.resetAndDestroy();
    await settled();
    expect(b.accepted).toHaveLength(0);
    await net.clear('test');
    const other = await b.peer();
    await eventually('the bytes', () => other.text === 'hello');
    await settled();
    expect(b.accepted).toHaveLength(1);
  });

  it('of the reverse link lets a new connection work in one direction', async () => {
    await net.apply('test', [{ from: 'b', to: 'a', drop: 'stall' }]);
    const a = await dialFromA();
    a.socket.write('one way');
    const other = await b.peer();
    await eventually('the bytes', () => other.text === 'one way');
    other.socket.write('no answer');
    await settled();
    expect(a.text).toBe('');
  });

  it('holds a refusal until the reverse link is healed', async () => {
    await net.apply('test', [{ from: 'b', to: 'a', drop: 'stall' }]);
    await b[Symbol.asyncDispose]();
    const a = await dialFromA();
    await settled();
    expect(a.error).toBeUndefined();
    await net.heal();
    await eventually('the refusal', () => a.error === 'ECONNRESET');
  });

  it('pushes back on the sender and buffers little', async () => {
    const { a } = await connected();
    await net.apply('test', [{ from: 'a', to: 'b', drop: 'stall' }]);
    for (let i = 0; i < 64; i++) a.socket.write(Buffer.alloc(1024 * 1024));
    await eventually('a full pipe', () => stats('a', 'b').heldBytes >= 512 * 1024);
    await settled();
    expect(stats('a', 'b').heldBytes).toBeLessThan(640 * 1024);
    expect(a.socket.writableLength).toBeGreaterThan(32 * 1024 * 1024);
  });

  it('loses none of 10 MB, however often it is repeated', async () => {
    const { a, b } = await connected();
    const bytes = randomBytes(10 * 1024 * 1024);
    const half = bytes.length / 2;
    let stalls = 0;
    b.socket.on('data', () => {
      if (stalls >= 20 || b.socket.bytesRead < (stalls * bytes.length) / 20) return;
      stalls += 1;
      void net
        .apply('test', [{ from: 'a', to: 'b', drop: 'stall' }])
        .then(() => setTimeout(() => void net.clear('test'), 5));
    });
    b.socket.write(bytes.subarray(0, half));
    a.socket.write(bytes);
    await eventually('all bytes', () => b.socket.bytesRead === bytes.length + 1 && a.socket.bytesRead === half);
    expect(stalls).toBe(20);
    expect(digestOf(b.received.subarray(1))).toBe(digestOf(bytes));
    expect(a.digest).toBe(digestOf(bytes.subarray(0, half)));
    expect(stats('a', 'b').deliveredBytes).toBe(bytes.length + 1);
  });
});

describe('a reset', () => {
  it('breaks connections, refuses new ones, and counts both', async () => {
    const { a, b } = await connected();
    await net.apply('test', [{ from: 'a', to: 'b', drop: 'reset' }]);
    await eventually('both ends broken', () => a.error === 'ECONNRESET' && b.error === 'ECONNRESET');
    expect(stats('a', 'b').resets).toBe(1);
    const again = await dialFromA();
    await eventually('the refusal', () => again.error === 'ECONNRESET');
    expect(stats('a', 'b').resets).toBe(2);
    await net.clear('test');
    await connected();
  });

  it('of the reverse link only holds bytes in that direction', async () => {
    const { a, b } = await connected();
    await net.apply('test', [{ from: 'b', to: 'a', drop: 'reset' }]);
    b.socket.write('held');
    a.socket.write('free');
    await eventually('the other direction', () => b.text === '?free' && stats('b', 'a').stalledChunks === 1);
    expect([a.text, a.error]).toEqual(['', undefined]);
    await net.heal();
    await eventually('the held bytes', () => a.text === 'held');
  });
});

describe('a slow link', () => {
  it('delays every chunk, keeps their order, and releases them when healed', async () => {
    const { a, b } = await connected();
    await net.apply('test', [{ from: 'a', to: 'b', delayMs: 40, jitterMs: 60 }]);
    const start = clock.now();
    for (let i = 0; i < 30; i++) {
      a.socket.write(`${i},`);
      await clock.sleep(2);
    }
    const expected = `?${Array.from({ length: 30 }, (_, i) => `${i},`).join('')}`;
    await eventually('all chunks', () => b.text === expected);
    expect(clock.now() - start).toBeGreaterThanOrEqual(40e6);
    expect(stats('a', 'b').delayedChunks).toBeGreaterThan(0);
    await net.apply('test', [{ from: 'a', to: 'b', delayMs: 3_600_000 }]);
    a.socket.end('late');
    await eventually('the delayed chunk', () => stats('a', 'b').delayedChunks > 1);
    await settled();
    expect([b.text, b.ended]).toEqual([expected, false]);
    await net.clear('test');
    await eventually('the end', () => b.ended && b.text === `${expected}late`);
  });

  it('never delivers early, however many owners slow it', async () => {
    const { a, b } = await connected();
    await net.apply('one', [{ from: 'a', to: 'b', delayMs: 60 }]);
    await net.apply('two', [{ from: 'a', to: 'b', delayMs: 60 }]);
    const start = clock.now();
    a.socket.write('slow');
    await eventually('the chunk', () => b.text === '?slow');
    expect(clock.now() - start).toBeGreaterThanOrEqual(120e6);
  });

  it('shares its bandwidth among all connections', async () => {
    const first = await connected();
    const second = await connected();
    await net.apply('test', [{ from: 'a', to: 'b', bytesPerSecond: 100_000 }]);
    const start = clock.now();
    first.a.socket.write(Buffer.alloc(15_000));
    second.a.socket.write(Buffer.alloc(15_000));
    await eventually('all bytes', () => first.b.received.length + second.b.received.length === 30_002);
    // 30 kB minus the 20 ms burst.
    expect(clock.now() - start).toBeGreaterThanOrEqual(250e6);
    expect(stats('a', 'b').delayedChunks).toBeGreaterThan(0);
    await net.apply('test', [{ from: 'a', to: 'b', bytesPerSecond: 10 }]);
    first.a.socket.write(Buffer.alloc(100_000));
    await eventually('a piece', () => first.b.received.length > 15_001);
    await net.clear('test');
    await eventually('the rest', () => first.b.received.length === 115_001);
  });
});

describe('faults of several owners', () => {
  it('add up and can be removed separately', async () => {
    const { a, b } = await connected();
    await net.apply('one', [{ from: 'a', to: 'b', drop: 'stall' }]);
    await net.apply('two', [{ from: 'a', to: 'b', drop: 'stall', delayMs: 5 }]);
    a.socket.write('x');
    await net.clear('one');
    await settled();
    expect([b.text, net.faulty()]).toEqual(['?', true]);
    await net.apply('two', [{ from: 'a', to: 'b', delayMs: 5 }]);
    await eventually('the chunk', () => b.text === '?x');
    await net.clear('two');
    expect(net.faulty()).toBe(false);
  });

  it('combine to the worst of all', () => {
    const link = { from: 'a', to: 'b' };
    expect(
      combineFaults([
        { ...link, delayMs: 5, jitterMs: 1 },
        { ...link, drop: 'reset' },
        { ...link, drop: 'stall', delayMs: 7 },
        { ...link, bytesPerSecond: 10 },
        { ...link, bytesPerSecond: 20 },
      ]),
    ).toMatchObject({
      drop: 'reset',
      delayMs: 12,
      jitterMs: 1,
      bytesPerSecond: 10,
    });
    expect(combineFaults([])).toEqual(WHOLE);
    expect(
      combineFaults([
        { ...link, lossRate: 0.5 },
        { ...link, lossRate: 0.5, duplicateRate: 0.25 },
      ]),
    ).toMatchObject({ lossRate: 0.75, duplicateRate: 0.25, reorderRate: 0 });
  });
});
