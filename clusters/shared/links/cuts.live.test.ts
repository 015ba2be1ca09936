import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { realClock, type LinkFault, type Net } from '../../../src/internal.js';
import { AgentNet } from './agent-net.js';
import { ALL_MEANS, inside, processesIn, TestNetwork, type TestNode } from './testing/netns.js';
import { namespaceObstacle, titled } from './testing/obstacle.js';
import { chat, datagram, dial, echo, probe } from './testing/traffic.js';

const obstacle = namespaceObstacle();

describe.skipIf(obstacle !== undefined).each(['nftables', 'ip rule'] as const)(titled('cuts by %s', obstacle), (by) => {
  let network: TestNetwork;
  let net: Net;
  let n1: TestNode, n2: TestNode, n3: TestNode;

  beforeAll(async () => {
    network = await TestNetwork.start({ size: 3, cuts: by });
    [n1, n2, n3] = [network.node('n1'), network.node('n2'), network.node('n3')];
    const support = { ok: true, by } as const;
    net = new AgentNet(network.nodes, realClock(), { ...ALL_MEANS, nft: support, packets: support });
    await Promise.all([echo(n2, 7001), echo(n2, 7002)]);
  });
  afterEach(() => net.heal());
  afterAll(() => network?.[Symbol.asyncDispose]());

  const link = async (from = 'n1', to = 'n2') =>
    (await net.stats()).find((each) => each.from === from && each.to === to) ?? expect.unreachable();
  const apply = (fault: Partial<LinkFault>) => net.apply('test', [{ from: 'n1', to: 'n2', ...fault }]);

  test('stop one direction of one link, and do not count probes', async () => {
    await apply({ drop: 'stall' });
    expect(await probe(network, 'n1', 'n2', { awaited: 0 })).toMatchObject({ received: 0 });
    expect(await probe(network, 'n2', 'n1')).toMatchObject({ received: 20 });
    expect(await probe(network, 'n3', 'n2')).toMatchObject({ received: 20 });
    await net.heal();
    expect(await probe(network, 'n1', 'n2')).toMatchObject({ received: 20 });
    expect((await net.stats()).filter((each) => each.deliveredChunks + each.stalledChunks > 0)).toEqual([]);
    expect(processesIn(n2.namespace, 'nft')).toHaveLength(by === 'nftables' ? 1 : 0);
  });

  test('count datagrams and connections to undeclared ports on their own link', async () => {
    await apply({ from: 'n3', drop: 'stall' });
    await Promise.all([datagram(n1, n2), datagram(n3, n2)]);
    expect(await link('n3')).toMatchObject({ stalledChunks: 1, deliveredChunks: 0 });
    expect(await link('n1')).toMatchObject({ stalledChunks: 0, deliveredChunks: 1 });
    expect((await dial(n3, n2, 7002, { patienceMs: 300 })).end).toBe('silence');
    expect((await link('n3')).stalledChunks).toBeGreaterThan(1);
  });

  test('stall an open connection, which continues after healing', async () => {
    await using open = await chat(n1, n2);
    await apply({ drop: 'stall' });
    const before = await link();
    await expect.poll(() => inside(n1, 'ss', '-ti')).toContain('backoff');
    expect((await link()).stalledChunks).toBeGreaterThan(before.stalledChunks);
    expect((await link()).deliveredBytes).toBe(before.deliveredBytes);
    const echoes = open.echoes();
    await net.heal();
    await expect.poll(open.echoes).toBeGreaterThan(echoes);
  });

  test('reset an open connection even if the way back is cut, and leave others alone', async () => {
    await using open = await chat(n1, n2);
    await using other = await chat(n3, n2);
    await net.apply('test', [
      { from: 'n1', to: 'n2', drop: 'reset' },
      { from: 'n2', to: 'n1', drop: 'reset' },
    ]);
    await expect.poll(open.isBroken).toBe(true);
    expect((await link()).resets).toBeGreaterThan(0);
    await expect.poll(other.echoes).toBeGreaterThan(other.echoes());
  });

  test('leave delays working', async () => {
    await apply({ delayMs: 50 });
    const { end, ms } = await dial(n1, n2, 7001);
    expect([end, ms > 95]).toEqual(['echoed', true]);
    expect((await link()).delayedChunks).toBeGreaterThan(0);
  });

  if (by === 'nftables') return;

  test('heal after a change that failed midway', async () => {
    await apply({ drop: 'stall' });
    await inside(n2, 'ip', 'rule', 'del', 'from', n1.address);
    await expect(apply({ from: 'n3', drop: 'stall' })).rejects.toThrow(/ip -batch/);
    await n2.agent.heal();
    expect(await probe(network, 'n3', 'n2')).toMatchObject({ received: 20 });
  });
});
