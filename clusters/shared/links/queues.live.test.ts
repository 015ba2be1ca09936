// @module-tag waiting
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { processesIn, TestNetwork } from './testing/netns.js';
import { namespaceObstacle, titled } from './testing/obstacle.js';
import { dial, echo, probe, probeInParts } from './testing/traffic.js';

const obstacle = namespaceObstacle();

describe.skipIf(obstacle !== undefined)(titled('packets held back between network namespaces', obstacle), () => {
  let network: TestNetwork;

  beforeAll(async () => {
    network = await TestNetwork.start();
    await echo(network.node('n2'), 7001);
  });
  afterEach(() => network.apply({}));
  afterAll(() => network?.[Symbol.asyncDispose]());

  const counts = async () => (await network.node('n2').agent.stats()).find((link) => link.from === 'n1');
  /** The process of the queue program in n2's namespace. */
  const program = (): number | undefined => processesIn(network.node('n2').namespace, 'python3')[0];
  const running = (): number => program() ?? expect.unreachable('the queue program is not running');

  test('a delay has the requested length and applies in one direction', async () => {
    await network.apply({ 'n1>n2': { delayMs: 60 } });
    const { sum, least } = await probeInParts(10, network, 'n1', 'n2', { count: 5, settleMs: 40 });
    expect([sum('received'), sum('reordered')]).toEqual([50, 0]);
    expect(least('meanMs')).toBeGreaterThanOrEqual(60);
    expect(least('meanMs')).toBeLessThan(75);
    const back = await probeInParts(5, network, 'n2', 'n1', { count: 4, settleMs: 40 });
    expect(back.least('meanMs')).toBeLessThan(15);
    await dial(network.node('n1'), network.node('n2'), 7001);
    expect((await counts())?.delayedPackets).toBeGreaterThan(0);
  });

  test('jitter is uniform above the delay and keeps the order', async () => {
    await network.apply({ 'n1>n2': { delayMs: 20, jitterMs: 40 } });
    const { sum, least } = await probeInParts(4, network, 'n1', 'n2', { count: 20, gapMs: 50 });
    expect([sum('received'), sum('reordered')]).toEqual([80, 0]);
    expect(sum('meanMs') / 4).toBeGreaterThan(32);
    expect(least('meanMs')).toBeLessThan(55);
    expect(least('maxMs')).toBeLessThan(250);
  });

  test('some packets are lost', async () => {
    await network.apply({ 'n1>n2': { lossRate: 0.3 } });
    const { sum } = await probeInParts(4, network, 'n1', 'n2', { count: 250, gapMs: 0, awaited: 135 });
    // Five standard deviations of a binomial distribution.
    expect(Math.abs(sum('received') - 700)).toBeLessThan(73);
    expect((await dial(network.node('n1'), network.node('n2'), 7001)).end).toBe('echoed');
  });

  test('some packets are reordered', async () => {
    await network.apply({ 'n1>n2': { reorderRate: 0.3 } });
    const { received, reordered } = await probe(network, 'n1', 'n2', { count: 300, settleMs: 200 });
    expect(received).toBe(300);
    expect(reordered).toBeGreaterThan(45);
    expect(reordered).toBeLessThan(140);
    expect((await dial(network.node('n1'), network.node('n2'), 7001, { bytes: 200_000 })).end).toBe('echoed');
  });

  test('a throttled link keeps to its rate', async () => {
    await network.apply({ 'n1>n2': { bytesPerSecond: 250_000 } });
    const { end, ms } = await dial(network.node('n1'), network.node('n2'), 7001, { bytes: 500_000 });
    expect(end).toBe('echoed');
    expect(ms).toBeGreaterThan(1700);
    expect(ms).toBeLessThan(5000);
  });

  test('large segments pass quickly', async () => {
    await network.apply({ 'n1>n2': { delayMs: 5 } });
    const { end, ms } = await dial(network.node('n1'), network.node('n2'), 7001, {
      bytes: 20_000_000,
      patienceMs: 15_000,
    });
    expect(end).toBe('echoed');
    process.stderr.write(`20 MB there and back through a queue of 5 ms: ${ms.toFixed(0)} ms\n`);
  });

  test('reducing a delay does not reorder packets', async () => {
    await network.apply({ 'n1>n2': { delayMs: 400 } });
    const result = probe(network, 'n1', 'n2', { count: 200, gapMs: 2, settleMs: 700 });
    await sleep(150);
    await network.apply({ 'n1>n2': { delayMs: 50 } });
    expect(await result).toMatchObject({ received: 200, reordered: 0 });
  });

  test('if the queue program dies, packets pass, it is reported and restarted, and counts survive', async () => {
    await network.apply({ 'n1>n2': { delayMs: 300 } });
    await dial(network.node('n1'), network.node('n2'), 7001);
    const before = (await counts())?.delayedPackets ?? 0;
    expect(before).toBeGreaterThan(0);
    const pid = running();
    process.kill(pid, 'SIGKILL');
    await expect.poll(() => network.node('n2').events.map(({ event }) => event)).toContain('queue-died');
    expect((await probe(network, 'n1', 'n2', { settleMs: 500 })).received).toBe(20);
    await expect.poll(() => program() ?? pid).not.toBe(pid);
    // Packets pass until the new program has bound its queues.
    await expect.poll(async () => (await probe(network, 'n1', 'n2')).meanMs).toBeGreaterThan(290);
    expect((await counts())?.delayedPackets).toBeGreaterThanOrEqual(before);
  });

  test('a cut and delayed link heals even if its queue failed', async () => {
    await network.apply({ 'n1>n2': { delayMs: 50 } });
    const pid = running();
    process.kill(pid, 'SIGSTOP');
    try {
      await expect(network.apply({ 'n1>n2': { drop: 'stall', delayMs: 80 } })).rejects.toThrow();
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await network.apply({});
    expect((await probe(network, 'n1', 'n2')).received).toBe(20);
  });

  test('a kernel that rejects queue rules is reported immediately', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'faultline-iptables-'));
    try {
      await writeFile(join(folder, 'iptables'), '#!/bin/sh\necho "Extension NFQUEUE is not supported" >&2\nexit 2\n', {
        mode: 0o755,
      });
      await using broken = await TestNetwork.start({ path: folder });
      const trial = await broken.node('n1').agent.setup({ peers: [], peerPorts: [] });
      expect('by' in trial ? trial.by : trial.why).toMatch(
        /^netem$|^nfqueue: iptables .*NFQUEUE is not supported; netem: /,
      );
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  });

  test('a program that dies immediately fails the trial, and is not restarted in a tight loop', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'faultline-python-'));
    try {
      await writeFile(join(folder, 'python3'), '#!/bin/sh\nexit 3\n', { mode: 0o755 });
      await using broken = await TestNetwork.start({ path: folder, packets: { by: 'nfqueue' } });
      const began = performance.now();
      await expect(broken.apply({ 'n1>n2': { delayMs: 20 } })).rejects.toMatchObject({ code: 'agent-nfqueue' });
      await sleep(1000);
      const deaths = broken.node('n2').events.filter(({ event }) => event === 'queue-died').length;
      expect(deaths / (performance.now() - began), 'deaths per millisecond').toBeLessThan(10 / 1000);
      const trial = await broken.node('n1').agent.setup({ peers: [], peerPorts: [] });
      expect('by' in trial ? trial.by : trial.why).toMatch(/^netem$|^nfqueue: python3: exit code 3/);
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  });
});
