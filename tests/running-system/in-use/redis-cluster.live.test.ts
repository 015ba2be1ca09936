// @module-tag waiting
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { EXIT, within, type Node } from '../../../src/internal.js';
import { ask, askAll, infoOf } from '../../../systems/redis/known/servers.js';
import { owns, slotOf, viewsAt } from '../../../systems/redis/known/slots.js';
import { listIn, type Command } from '../../../systems/redis/resp.js';
import { freePorts } from '../../../systems/shared/testing/free-ports.js';
import { eventually, HOST, isInstalled, launch, serve } from './programs.js';

const env = { REDISCLI_AUTH: 'open-sesame' };
const soon = (): AbortSignal => within(60_000);
const TAG_BY_SLOT = new Map(Array.from({ length: 110_000 }, (_, tag) => [slotOf(`${tag}`), tag]));
const YEAR_2100 = '4102444800000';

/** The commands that fill a slot. The key begins like a serialized Java string. */
type Seed = (key: Buffer, slot: number) => readonly Command[];
const expiring: Seed = (key) => [['SET', key, key, 'PXAT', YEAR_2100]];

async function startCluster(seed: Seed) {
  const ports = await freePorts(6);
  const nodes = ports.slice(0, 3).map((port, i) => {
    const cluster = `--cluster-enabled yes --cluster-port ${ports[3 + i]}`;
    serve(`redis-server --bind ${HOST} --port ${port} --requirepass ${env.REDISCLI_AUTH} ${cluster}`);
    return {
      name: `${HOST}:${port}`,
      endpoint: () => ({ host: HOST, port }),
      instance: { argv: [], env },
    } as unknown as Node;
  });
  const addresses = nodes.map(({ name }) => name);
  await eventually(() => viewsAt(nodes, soon()));
  await execa({ env })`redis-cli --cluster create ${addresses} --cluster-yes`;
  for (const { node, self } of await viewsAt(nodes, soon())) {
    const tags = [...TAG_BY_SLOT].filter(([slot]) => owns(self, slot));
    const commands = tags.flatMap(([slot, tag]) => seed(Buffer.from(`\xac\xed\0\r\n{${tag}}`, 'latin1'), slot));
    await eventually(async () => expect(await ask(node, ['CLUSTER', 'INFO'], soon())).toContain('state:ok'));
    await askAll(node, commands, soon());
  }
  const test = (time: string) =>
    launch(`test --at ${addresses.join()} --nemesis admin/reshard --workload register --time ${time}`, env);
  return { nodes, test };
}

/** Every key with its value and its time of expiry. */
async function dataOf(nodes: readonly Node[]): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const node of nodes) {
    const [listed] = await askAll(node, [['KEYS', '*']], soon(), 'latin1');
    const keys = listIn(listed).map(String);
    const askEach = (name: string) =>
      askAll(
        node,
        keys.map((key) => [name, Buffer.from(key, 'latin1')]),
        soon(),
        'latin1',
      );
    const [values, expiries] = await Promise.all([askEach('DUMP'), askEach('EXPIRETIME')]);
    // MIGRATE sends the time that is left, so a key expires a little later.
    lines.push(...keys.map((key, i) => JSON.stringify([key, values[i], Math.round(Number(expiries[i]) / 60)])));
  }
  return lines.sort();
}

async function rangesOf(nodes: readonly Node[]) {
  return (await viewsAt(nodes, soon())).map(({ self }) => self.ranges);
}

async function openSlots(nodes: readonly Node[]): Promise<readonly number[]> {
  return (await viewsAt(nodes, soon())).flatMap(({ self }) => [...self.migrating.keys(), ...self.importing]);
}

const hasServer = await isInstalled('redis-server');

describe.skipIf(!hasServer)("a Redis Cluster with a user's keys (needs redis-server)", { timeout: 240_000 }, () => {
  it('has its keys and slots where they were, if some slots are empty', async () => {
    const { nodes, test } = await startCluster((key, slot) => (slot % 10 === 0 ? [] : expiring(key, slot)));
    const before = [await dataOf(nodes), await rangesOf(nodes)];
    const { exitCode, text } = await test('4s').ended;
    expect(exitCode, text).toBe(EXIT.valid);
    expect(text).toMatch(/admin calls? succeeded/);
    expect([await dataOf(nodes), await rangesOf(nodes)]).toEqual(before);
  });

  it('has its keys after two runs have moved them at once', { tags: 'long' }, async () => {
    const { nodes, test } = await startCluster(expiring);
    const data = await dataOf(nodes);
    for (const { exitCode, text } of await Promise.all([test('15s').ended, test('15s').ended]))
      expect(exitCode, text).toBe(EXIT.valid);
    expect([await openSlots(nodes), await dataOf(nodes)]).toEqual([[], data]);
  });

  it('has its binary keys and no open slot, after Ctrl-C during a move', async () => {
    const { nodes, test } = await startCluster(expiring);
    const [data, ranges] = [await dataOf(nodes), await rangesOf(nodes)];
    const run = test('2m');
    await eventually(async () => expect(await rangesOf(nodes)).not.toEqual(ranges));
    await eventually(async () => expect(await openSlots(nodes)).toHaveLength(2));
    const { exitCode, text } = await run.interrupt();
    expect(exitCode, text).toBe(EXIT.interrupted);
    expect(text).toContain('small keys of yours may move too');
    expect(await openSlots(nodes)).toEqual([]);
    expect(await dataOf(nodes)).toEqual(data);
  });

  it('moves slots while their keys expire', { tags: 'long' }, async () => {
    const shortLived: Seed = (key, slot) => [['SET', Buffer.concat([key, key]), '1', 'PX', `${1 + (slot % 9000)}`]];
    const { nodes, test } = await startCluster((key, slot) => [...expiring(key, slot), ...shortLived(key, slot)]);
    const { exitCode, text } = await test('10s').ended;
    expect(exitCode, text).toBe(EXIT.valid);
    expect(await openSlots(nodes)).toEqual([]);
    expect(await dataOf(nodes)).toHaveLength(TAG_BY_SLOT.size);
  });

  it('keeps large keys in their place', { tags: 'long' }, async () => {
    const kept = [0, 1, 6000, 6001, 12_000, 12_001];
    const { nodes, test } = await startCluster((key, slot) =>
      kept.includes(slot) ? [['SETRANGE', key, '20000000', 'x']] : [],
    );
    const others = [...TAG_BY_SLOT.keys()].filter((slot) => !kept.includes(slot)).map(String);
    for (const node of nodes) await ask(node, ['CONFIG', 'SET', 'cluster-require-full-coverage', 'no'], soon());
    for (const node of nodes) await ask(node, ['CLUSTER', 'DELSLOTS', ...others], soon());
    const ranges = await rangesOf(nodes);
    const { exitCode, text } = await test('4s').ended;
    expect(exitCode, text).toBe(EXIT.unknown);
    expect(text).toContain('your keys in it take more than 4 MiB');
    expect([await openSlots(nodes), await rangesOf(nodes)]).toEqual([[], ranges]);
    for (const node of nodes) expect((await infoOf(node, soon())).get('db0')).toContain('keys=2,');
  });
});
