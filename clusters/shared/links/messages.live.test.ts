import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { realClock, type LinkFault, type MessageFault, type MessageHit } from '../../../src/internal.js';
import type { AgentNet } from './agent-net.js';
import { counter } from './testing/counter.js';
import { inside, stopResending, TestNetwork, type TestNode } from './testing/netns.js';
import { ipv6Obstacle, namespaceObstacle, titled } from './testing/obstacle.js';
import { streamEnd, tcpConnection } from './testing/stream.js';
import { probe } from './testing/traffic.js';

const obstacle = namespaceObstacle();
const THERE = { from: 'n1', to: 'n2' };
const BACK = { from: 'n2', to: 'n1' };
const CUT: MessageFault = { action: 'cut', share: 1, most: 1 };
/** It lasts until the fault ends. */
const HOLD: MessageFault = { action: 'hold', share: 1, most: 1, holdMs: [600_000, 600_000] };
const SPARED_PORT = 7900;
const clock = realClock();
let port = 7001;

describe.skipIf(obstacle !== undefined)(titled('faults for single messages', obstacle), () => {
  let network: TestNetwork;
  let net: AgentNet;
  let n1: TestNode, n2: TestNode;
  let taken: MessageHit[] = [];

  beforeAll(async () => {
    network = await TestNetwork.start({ spared: [SPARED_PORT] });
    [n1, n2] = [network.node('n1'), network.node('n2')];
    net = network.net(clock);
    // A reset that only a retransmission provokes would never come.
    await Promise.all([stopResending(n1), stopResending(n2)]);
    // Real nodes track connections.
    await inside(n2, 'iptables', '-A', 'INPUT', '-m', 'conntrack', '--ctstate', 'NEW');
  });
  afterEach(async () => {
    await net.heal();
    await net.takeHits();
    taken = [];
  });
  afterAll(() => network?.[Symbol.asyncDispose]());

  const arm = (messages: MessageFault, links = [THERE]) =>
    net.apply(
      'test',
      links.map((link) => ({ ...link, messages })),
    );
  const other = (fault: Partial<LinkFault>) => net.apply('other', [{ ...THERE, ...fault }]);
  const hits = async () => (taken.push(...(await net.takeHits())), taken);
  const link = async ({ to } = THERE) => (await net.stats()).find((each) => each.to === to) ?? expect.unreachable();
  const connection = () => tcpConnection(n1, n2, ++port);
  type Tcp = Awaited<ReturnType<typeof connection>>;
  const ends = ({ client, server }: Tcp) => [client.events.at(-1), server.events.at(-1)];

  test('a cut resets both ends of an earlier connection, and says what it hit and when', async () => {
    await using tcp = await connection();
    const { resets } = await link();
    expect((await arm(CUT)).by).toBe('nfqueue');
    const sentNs = clock.now();
    tcp.client.send(300);
    await expect.poll(() => ends(tcp)).toEqual(['broken', 'broken']);
    const brokenNs = clock.now();
    await clock.sleep(200);
    await expect.poll(hits).toMatchObject([{ ...THERE, isReply: false, port, head: '\0'.repeat(200) }]);
    expect(taken[0]).not.toHaveProperty('holdMs');
    // The clocks are related through an exchange with the agent, which a busy machine makes less exact.
    expect(taken[0]?.timeNs).toBeGreaterThan(sentNs - 50e6);
    expect(taken[0]?.timeNs).toBeLessThan(brokenNs + 50e6);
    expect(tcp.server.bytes()).toBe(0);
    expect(await link()).toMatchObject({ cut: false, resets: resets + 1 });
  });

  test.for([
    ['small messages', { requestBytes: 20, replyBytes: 20 }],
    ['large segments', { requestBytes: 200_000, replyBytes: 200_000 }],
    ['TLS', { requestBytes: 40_000, replyBytes: 20, isTls: true }],
    ['IPv6', { requestBytes: 20, replyBytes: 20, address: 'fd77::2' }],
  ] as const)(
    'a server executes just the acknowledged requests and those with a cut reply: %s',
    async (row, { skip }) => {
      const options = { address: n2.address, port: ++port, isTls: false, ...row[1] };
      if (row[0] === 'IPv6') {
        skip(ipv6Obstacle() !== undefined, ipv6Obstacle());
        await inside(n1, 'ip', 'addr', 'add', 'fd77::1/64', 'dev', 'eth0', 'nodad');
        await inside(n2, 'ip', 'addr', 'add', 'fd77::2/64', 'dev', 'eth0', 'nodad');
      }
      await using server = await counter(n2, options);
      await arm({ action: 'cut', share: 0.15, most: Infinity }, [THERE, BACK]);
      const broken = await server.increment(n1, 150);
      await net.heal();
      const replies = (await hits()).filter(({ isReply }) => isReply);
      // The other replies are part of a handshake.
      const answers = replies.filter(({ head }) => !options.isTls || head.startsWith('\x17'));
      await expect.poll(server.state).toEqual({ count: 150 + answers.length, open: 0 });
      // A TLS server sends an alert after the client has left.
      expect(taken.filter(({ head }) => !head.startsWith('\x15'))).toHaveLength(broken);
      expect(answers.length).toBeGreaterThan(0);
      expect(replies.length).toBeLessThan(broken);
      expect(taken.filter((hit) => hit.port !== port || hit.isReply !== (hit.from === 'n2'))).toEqual([]);
    },
  );

  test('a cut request never arrives, although its sender misses the reset and resends it', async () => {
    await using lossy = await TestNetwork.start();
    const [from, to] = [lossy.node('n1'), lossy.node('n2')];
    await using tcp = await tcpConnection(from, to, ++port);
    const links = lossy.net(clock);
    await links.apply('partition', [{ ...BACK, drop: 'stall' }]);
    await links.apply('test', [{ ...THERE, messages: CUT }]);
    tcp.client.send(100);
    await expect.poll(() => inside(from, 'ss', '-ti')).toContain('retrans:');
    await links.clear('test');
    await expect.poll(() => ends(tcp)).toEqual(['open', 'broken']);
    await links.heal();
    await expect.poll(() => ends(tcp)).toEqual(['broken', 'broken']);
    expect(tcp.server.bytes()).toBe(0);
  });

  test('a held message and what follows it are overtaken by another connection, and arrive in the end', async () => {
    await using held = await connection();
    await using free = await connection();
    const { delayedChunks } = await link();
    await arm(HOLD);
    held.client.send(100);
    await expect.poll(hits).toMatchObject([{ ...THERE, holdMs: 600_000 }]);
    held.client.send(200_000);
    held.client.send('end');
    free.client.send(5);
    await expect.poll(free.server.bytes).toBe(5);
    // This needs the acknowledgments of the held direction.
    held.server.send(5_000_000);
    await expect.poll(held.client.bytes).toBe(5_000_000);
    expect([held.server.bytes(), held.server.events]).toEqual([0, ['open']]);
    expect(await link()).toMatchObject({ delayedChunks: delayedChunks + 1 });
    await net.clear('test');
    await expect.poll(() => [held.server.bytes(), held.server.events]).toEqual([200_100, ['open', 'end']]);
  });

  test('a hold ends by itself after the length that it reports', async () => {
    await using tcp = await connection();
    await arm({ ...HOLD, holdMs: [200, 400] });
    const sentNs = clock.now();
    tcp.client.send(100);
    await expect.poll(tcp.server.bytes, { interval: 5 }).toBe(100);
    const tookMs = (clock.now() - sentNs) / 1e6;
    const [hit] = await hits();
    expect(hit?.holdMs).toBeGreaterThan(200);
    expect(hit?.holdMs).toBeLessThan(Math.min(400, tookMs));
  });

  test('a link rests after a hit and stops after the most, until the fault changes', async () => {
    await using server = await counter(n2, { address: n2.address, port: ++port, requestBytes: 9, replyBytes: 9 });
    await arm({ ...CUT, most: 3 });
    expect(await server.increment(n1, 10)).toBe(3);
    await other({ delayMs: 1 });
    expect(await server.increment(n1, 10)).toBe(0);
    await arm({ ...CUT, most: 3, restMs: 600_000 });
    expect(await server.increment(n1, 10)).toBe(1);
    expect((await hits()).map(({ head }) => head)).toEqual(Array(4).fill('request r'));
  });

  test('later messages of a one-way connection are hit too', async () => {
    await using tcp = await connection();
    await arm({ ...HOLD, most: 3, holdMs: [1, 1] });
    await expect.poll(() => (tcp.client.send(10), hits())).toHaveLength(3);
  });

  test('a cut reply resets a connection at once, although its next request is held', async () => {
    await using tcp = await connection();
    await net.apply('test', [
      { ...THERE, messages: HOLD },
      { ...BACK, messages: CUT },
    ]);
    tcp.client.send(100);
    await expect.poll(hits).toHaveLength(1);
    tcp.server.send(100);
    await expect.poll(() => ends(tcp)).toEqual(['broken', 'broken']);
  });

  test.for([{ drop: 'stall' }, { drop: 'stall', hold: true }] as const)(
    "a held message waits for the end of another owner's %j",
    async (cut) => {
      await using tcp = await connection();
      await arm(HOLD);
      tcp.client.send(100);
      await expect.poll(hits).toHaveLength(1);
      await other(cut);
      await net.clear('test');
      await probe(network, 'n1', 'n2', { awaited: 0 });
      expect(tcp.server.bytes()).toBe(0);
      await net.clear('other');
      await expect.poll(tcp.server.bytes).toBe(100);
    },
  );

  test("a held message is discarded by another owner's reset", async () => {
    await using tcp = await connection();
    await arm(HOLD);
    tcp.client.send(100);
    await expect.poll(hits).toHaveLength(1);
    await other({ drop: 'reset' });
    await net.heal();
    await probe(network, 'n1', 'n2');
    expect([tcp.server.bytes(), n2.events.map(({ event }) => event)]).toEqual([0, ['ready']]);
  });

  test('cuts go on after more connections than the program remembers', { tags: 'long' }, async () => {
    await using server = await counter(n2, { address: n2.address, port: ++port, requestBytes: 9, replyBytes: 9 });
    await arm({ ...CUT, most: 6000 });
    expect(await server.increment(n1, 1)).toBe(6000);
    await expect.poll(server.state).toEqual({ count: 1, open: 0 });
  });

  test("a cut combines with another owner's delay, and spares probes, datagrams and spared ports", async () => {
    await using spared = await tcpConnection(n1, n2, SPARED_PORT);
    await using tcp = await connection();
    await using sender = await streamEnd(n1, 'udp', 9000, n2.address);
    await using receiver = await streamEnd(n2, 'udp', 9000);
    await other({ delayMs: 30 });
    await arm({ ...CUT, most: 100 });
    spared.client.send(10);
    sender.send(10);
    tcp.client.send(10);
    await expect
      .poll(() => [spared.server.bytes(), receiver.bytes(), ...ends(tcp)])
      .toEqual([10, 10, 'broken', 'broken']);
    expect((await probe(network, 'n1', 'n2')).meanMs).toBeGreaterThanOrEqual(30);
    expect(await hits()).toMatchObject([{ port }]);
  });

  test('on hosts, whose rules match addresses, only connections at the ports of the system are cut', async () => {
    await using hosts = await TestNetwork.start({ hidesMacs: true, ownPorts: [7001] });
    const [from, to] = [hosts.node('n1'), hosts.node('n2')];
    await using ours = await tcpConnection(from, to, 7001);
    await using foreign = await tcpConnection(from, to, 7002);
    await hosts.net(clock).apply('test', [{ ...THERE, messages: CUT }]);
    foreign.client.send(10);
    await expect.poll(foreign.server.bytes).toBe(10);
    ours.client.send(10);
    await expect.poll(() => ends(ours)).toEqual(['broken', 'broken']);
  });

  test('a held message is delivered when the controller dies', async () => {
    await using orphaned = await TestNetwork.start();
    const [from, to] = [orphaned.node('n1'), orphaned.node('n2')];
    await stopResending(from);
    await using tcp = await tcpConnection(from, to, ++port);
    const links = orphaned.net(clock);
    await links.apply('test', [{ ...THERE, messages: HOLD }]);
    tcp.client.send(100);
    await expect.poll(() => links.takeHits()).toHaveLength(1);
    to.process.stdin.end();
    await expect.poll(tcp.server.bytes).toBe(100);
  });
});
