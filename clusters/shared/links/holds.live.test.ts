import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { realClock, type LinkFault, type Net } from '../../../src/internal.js';
import { AgentNet } from './agent-net.js';
import { ALL_MEANS, inside, stopResending, TestNetwork, type TestNode } from './testing/netns.js';
import { namespaceObstacle, titled } from './testing/obstacle.js';
import { streamEnd, tcpConnection } from './testing/stream.js';
import { probe } from './testing/traffic.js';

const obstacle = namespaceObstacle();
const THERE = { from: 'n1', to: 'n2' };
const BACK = { from: 'n2', to: 'n1' };
const held = (link: typeof THERE): LinkFault => ({ ...link, drop: 'stall', hold: true });

describe.skipIf(obstacle !== undefined)(titled('links that hold packets', obstacle), () => {
  let network: TestNetwork;
  let net: Net;
  let n1: TestNode, n2: TestNode;

  beforeAll(async () => {
    network = await TestNetwork.start();
    [n1, n2] = [network.node('n1'), network.node('n2')];
    net = network.net();
    await Promise.all([stopResending(n1), stopResending(n2)]);
    // Real nodes track connections, and a held packet's entry is not confirmed until it is released.
    await inside(n2, 'iptables', '-A', 'INPUT', '-m', 'conntrack', '--ctstate', 'NEW');
  });
  afterEach(() => net.heal());
  afterAll(() => network?.[Symbol.asyncDispose]());

  const hold = (...links: (typeof THERE)[]) => net.apply('test', links.map(held));
  const link = async ({ to } = THERE) => (await net.stats()).find((each) => each.to === to) ?? expect.unreachable();
  const waiting = async (which = THERE) => (await link(which)).heldBytes;
  let port = 7001;

  /** Gives the nodes IPv6 addresses, and returns n2's. */
  async function addIpv6(): Promise<string> {
    for (const [i, node] of [n1, n2].entries())
      await inside(node, 'ip', 'addr', 'add', `fd77::${i + 1}/64`, 'dev', 'eth0', 'nodad');
    return 'fd77::2';
  }

  /** A connection from n1 to n2. */
  const connection = (address = n2.address) => tcpConnection(n1, n2, ++port, address);

  test('deliver datagrams in order when they open, and count them', async () => {
    await using sender = await streamEnd(n1, 'udp', 9000, n2.address);
    await using receiver = await streamEnd(n2, 'udp', 9000);
    expect((await hold(THERE)).by).toBe('nfqueue');
    const before = await link();
    const sizes = Array.from({ length: 50 }, (_, i) => i + 1);
    for (const size of sizes) sender.send(size);
    await expect.poll(() => link()).toMatchObject({ cut: true, heldBytes: 50 * 28 + 1275 });
    expect(await probe(network, 'n1', 'n2', { awaited: 0 })).toMatchObject({ received: 0 });
    expect(await probe(network, 'n2', 'n1')).toMatchObject({ received: 20 });
    const { stalledChunks, deliveredChunks } = before;
    expect(await link()).toMatchObject({ stalledChunks: stalledChunks + 50, deliveredChunks });
    expect(receiver.sizes).toEqual([]);
    await net.heal();
    await expect.poll(() => receiver.sizes).toEqual(sizes);
    expect(await link()).toMatchObject({ cut: false, heldBytes: 0, deliveredChunks: deliveredChunks + 50 });
  });

  test('let a node connect, and hold its data and its close', async () => {
    await hold(THERE, BACK);
    await using tcp = await connection();
    tcp.client.send(100);
    tcp.client.send('end');
    await expect.poll(() => inside(n1, 'ss', '-t')).toContain('FIN-WAIT-1');
    await expect.poll(() => waiting()).toBeGreaterThan(100);
    expect([tcp.server.bytes(), tcp.server.events]).toEqual([0, ['open']]);
    await hold(BACK);
    await expect.poll(() => [tcp.server.bytes(), tcp.server.events]).toEqual([100, ['open', 'end']]);
    expect(tcp.client.events).toEqual(['open']);
  });

  test('let a node keep sending while it hears nothing, and deliver the old answers afterwards', async () => {
    await using tcp = await connection();
    await hold(BACK);
    tcp.server.send(10);
    await expect.poll(() => waiting(BACK)).toBeGreaterThan(0);
    tcp.client.send(20_000_000);
    await expect.poll(tcp.server.bytes).toBe(20_000_000);
    expect(tcp.client.bytes()).toBe(0);
    await hold();
    await expect.poll(tcp.client.bytes).toBe(10);
  });

  test.for(['IPv4', 'IPv6'])(
    'deliver an acknowledgment that travels with held data, over %s',
    async (family, { skip }) => {
      skip(family === 'IPv6' && !existsSync('/proc/sys/net/ipv6'), 'needs IPv6');
      const iptables = family === 'IPv6' ? 'ip6tables' : 'iptables';
      await hold(BACK);
      await using tcp = await connection(family === 'IPv6' ? await addIpv6() : n2.address);
      // Only the bare acknowledgments are lost.
      const rule = 'OUTPUT -p tcp -m length --length 0:100 -j DROP'.split(' ');
      await inside(n2, iptables, '-A', ...rule);
      try {
        tcp.client.send(100);
        await expect.poll(tcp.server.bytes).toBe(100);
        tcp.client.send(100);
        await expect.poll(() => inside(n1, 'ss', '-ti')).toContain('notsent:100');
        tcp.server.send(100);
        await expect.poll(tcp.server.bytes).toBe(200);
        expect(tcp.client.bytes()).toBe(0);
      } finally {
        await inside(n2, iptables, '-D', ...rule);
      }
    },
  );

  test('keep a connection to a node that is down waiting, instead of refusing it', async () => {
    await hold(THERE);
    await using client = await streamEnd(n1, 'connect', ++port, n2.address);
    await expect.poll(() => waiting()).toBeGreaterThan(0);
    await using server = await streamEnd(n2, 'listen', port);
    client.send(100);
    await hold(BACK);
    await expect.poll(server.bytes).toBe(100);
  });

  test('never let an answer through a link that closes in the same change', async () => {
    await using sender = await streamEnd(n1, 'udp', 9001, n2.address);
    const slowly: typeof n1.agent.applyLinks = async (question) => {
      await realClock().sleep(200);
      return n1.agent.applyLinks(question);
    };
    const uneven = new AgentNet([{ ...n1, agent: { ...n1.agent, applyLinks: slowly } }, n2], realClock(), ALL_MEANS);
    await uneven.apply('test', [held(THERE)]);
    sender.send(1);
    await expect.poll(() => waiting()).toBeGreaterThan(0);
    // Nothing listens on the port, so n2's kernel answers at once.
    await uneven.apply('test', [held(BACK)]);
    await expect.poll(() => waiting(BACK)).toBeGreaterThan(0);
  });

  test('discard what they hold and break both ends of a connection when they are reset', async () => {
    await using tcp = await connection();
    await hold(THERE, BACK);
    tcp.client.send(100);
    await expect.poll(() => waiting()).toBeGreaterThan(100);
    const { resets } = await link();
    await net.apply(
      'test',
      [THERE, BACK].map((each) => ({ ...each, drop: 'reset' })),
    );
    expect(await link()).toMatchObject({ heldBytes: 0, resets: resets + 1 });
    await hold(THERE, BACK);
    await expect.poll(() => [tcp.client.events.at(-1), tcp.server.events.at(-1)]).toEqual(['broken', 'broken']);
    expect(tcp.server.bytes()).toBe(0);
  });

  test("combine with other owners' stalls and delays", async () => {
    await using sender = await streamEnd(n1, 'udp', 9000, n2.address);
    await using receiver = await streamEnd(n2, 'udp', 9000);
    await net.apply('slow', [{ ...THERE, delayMs: 30 }]);
    await hold(THERE);
    sender.send(1);
    await expect.poll(() => waiting()).toBe(29);
    await net.apply('partition', [{ ...THERE, drop: 'stall' }]);
    const { stalledChunks } = await link();
    sender.send(2);
    await expect.poll(() => link()).toMatchObject({ stalledChunks: stalledChunks + 1 });
    await hold();
    expect(await waiting()).toBe(29);
    await net.clear('partition');
    sender.send(3);
    await expect.poll(() => receiver.sizes).toEqual([1, 3]);
    expect((await probe(network, 'n1', 'n2')).meanMs).toBeGreaterThanOrEqual(30);
  });

  test('hold at most 4 MiB', async () => {
    await using sender = await streamEnd(n1, 'udp', 9002, n2.address);
    await hold(THERE);
    const { stalledChunks } = await link();
    for (let sent = 1; sent <= 80; sent++) {
      sender.send(60_000);
      await expect.poll(() => link(), { interval: 1 }).toMatchObject({ stalledChunks: stalledChunks + sent });
    }
    expect(await waiting()).toBe(69 * 60_028);
  });

  test('switch without touching the rules', async () => {
    await hold(THERE);
    const rules = async () =>
      (await inside(n2, 'nft', '--handle', '--stateless', 'list', 'ruleset')).match(/handle \d+/g);
    const before = await rules();
    const times: number[] = [];
    for (let i = 0; i < 51; i++) {
      const { interval } = await hold(i % 2 === 0 ? BACK : THERE);
      times.push((interval[1] - interval[0]) / 1e6);
    }
    await hold();
    await hold(THERE);
    expect(await rules()).toEqual(before);
    process.stderr.write(`switching the held links: ${times.sort((a, b) => a - b)[25]?.toFixed(1)} ms\n`);
  });

  test('deliver what they hold when the controller dies', async () => {
    await using orphaned = await TestNetwork.start();
    const [from, to] = [orphaned.node('n1'), orphaned.node('n2')];
    await using sender = await streamEnd(from, 'udp', 9000, to.address);
    await using receiver = await streamEnd(to, 'udp', 9000);
    await orphaned.net().apply('test', [held(THERE)]);
    sender.send(1);
    await expect.poll(() => to.agent.stats()).toMatchObject([{ heldBytes: 29 }]);
    to.process.stdin.end();
    await expect.poll(() => receiver.sizes).toEqual([1]);
  });
});
