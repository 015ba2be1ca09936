import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { databaseHints } from '../../../runner/registry/built-ins.js';
import {
  Random,
  realClock,
  type Capability,
  type Cluster,
  type LinkFault,
  type Node,
  type Statement,
  type StatementGate,
} from '../../../src/internal.js';
import { composeObstacle } from '../testing/compose-images.js';
import { imageVariables } from '../testing/stand-in.js';
import { standIn as node } from '../testing/stand-ins/node.js';
import { standIn as redis } from '../testing/stand-ins/redis.js';
import { composeProvider } from './index.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const PATIENT = { timeout: 30_000, interval: 50 };
const API = readFileSync(join(import.meta.dirname, '../testing/redis-api.cjs'), 'utf8').replaceAll('$', '$$$$');
const PASSING: StatementGate = { sent: async () => undefined, answered: async () => 'pass' };

const folder = mkdtempSync(join(tmpdir(), 'fl-statements-'));
const logged: string[] = [];
let cluster: Cluster;

afterAll(() => rmSync(folder, { recursive: true }));

/** Starts a copy for the tests of a block. Its nodes are two replicas of an API, and then their Redis. */
function useCopy(needs: readonly Capability[]): void {
  beforeAll(async () => {
    const images = await imageVariables(node, redis);
    const api = { image: images['NODE_IMAGE'], command: ['node', '-e', API], expose: [3000], depends_on: ['cache'] };
    const cache = {
      image: images['REDIS_IMAGE'],
      command: 'redis-server --protected-mode no',
      healthcheck: { test: ['CMD', 'redis-cli', '-h', 'cache', 'ping'], interval: '200ms' },
    };
    const services = { api: { ...api, deploy: { replicas: 2 } }, cache };
    writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ services }));
    cluster = await composeProvider.provision({
      runId: `statements-${process.pid}-${needs.length}`,
      runDir: folder,
      nodeCount: 3,
      ports: ['client'],
      peerPorts: [],
      needs,
      tapsStatements: true,
      clock: realClock(),
      random: Random.fromSeed(1),
      log: (line) => logged.push(line),
      signal: new AbortController().signal,
      deployment: { compose: [folder], isApplication: true, databases: databaseHints(), pull: 'never' },
    });
    return () => cluster[Symbol.asyncDispose]();
  }, 300_000);
}

const nodeOf = (name: string): Node => cluster.nodes.find((one) => one.name === name) as Node;

/** Has a replica of the API send a command, and returns the reply. */
async function send(replica: string, command: string): Promise<string> {
  const { host, port } = nodeOf(replica).endpoint('client');
  return (await fetch(`http://${host}:${port}/${command.replaceAll(' ', '/')}`)).text();
}

/** Asks Redis without the API. */
async function stored(key: string): Promise<string> {
  return (await nodeOf('n3').exec(['redis-cli', '-h', 'cache', 'get', key])).stdout.trim();
}

async function watch(gate: Partial<StatementGate>): Promise<AsyncDisposable> {
  if (cluster.statements === undefined) throw new Error('the cluster has no tap');
  return cluster.statements.watch({ ...PASSING, ...gate });
}

/** The nodes that a gate sees while the work is done. */
async function sendersDuring(work: () => Promise<unknown>): Promise<unknown[]> {
  const seen: Statement[] = [];
  await using _ = await watch({ sent: async (statement) => void seen.push(statement) });
  await work();
  return seen.map((statement) => statement.node);
}

describe.skipIf(obstacle !== undefined)(`the statements in a copy without faults${skipped}`, () => {
  useCopy([]);

  it('reach a gate with their nodes, and only if they come from the application', async () => {
    const seen: unknown[] = [];
    await using _ = await watch({
      answered: async (statement, reply) => {
        seen.push({ ...statement, reply: reply.values });
        return 'pass';
      },
    });
    await send('n1', 'SET secret-key 1');
    await send('n2', 'INCR secret-key');
    expect(await stored('secret-key')).toBe('2');
    expect(seen).toMatchObject([
      { node: 'n1', database: 'cache', protocol: 'redis', text: 'SET', values: ['secret-key', '1'] },
      { node: 'n2', database: 'cache', protocol: 'redis', text: 'INCR', reply: ['2'] },
    ]);
    expect(await cluster.statements?.obstacles()).toEqual([]);
    expect(logged.join()).not.toContain('secret-key');
  });

  it('do not come to the database from its loopback address', async () => {
    const [, address] = / addr=([\d.]+):/.exec(await send('n1', 'CLIENT INFO')) ?? [];
    expect(nodeOf('n3').instance?.hosts()).toContain(address);
  });

  it('wait while they are held, and go on when the watch ends', async () => {
    const held: Statement[] = [];
    const watching = await watch({
      sent: async (statement) => {
        if (statement.node === 'n1') await new Promise(() => held.push(statement));
      },
    });
    const first = send('n1', 'INCR held');
    await expect.poll(() => held, PATIENT).toHaveLength(1);
    expect(await send('n2', 'INCR held')).toBe(':1');
    await watching[Symbol.asyncDispose]();
    expect(await first).toBe(':2');
  });

  it('take effect although their replies are cut', async () => {
    await using _ = await watch({ answered: async () => 'cut' });
    expect(await send('n1', 'INCR cut')).toBe('ECONNRESET');
    expect(await stored('cut')).toBe('1');
  });
});

describe.skipIf(obstacle !== undefined)(`faults on the connections to a proxy${skipped}`, () => {
  useCopy(['kill', 'links', 'link-delay']);

  async function apply(fault: LinkFault): Promise<void> {
    await expect.poll(() => send('n1', 'PING'), PATIENT).toBe('+PONG');
    await cluster.net.apply('test', [fault]);
    onTestFinished(() => cluster.net.clear('test'));
  }
  const REQUESTS = { from: 'n1', to: 'n3' };
  const REPLIES = { from: 'n3', to: 'n1' };
  const statsOfRequests = async () => (await cluster.net.stats()).find(({ from, to }) => from === 'n1' && to === 'n3');

  it('reset a link, and no other', async () => {
    await apply({ ...REQUESTS, drop: 'reset' });
    expect(await send('n1', 'PING')).toBe('ECONNRESET');
    expect(await send('n1', 'PING')).toBe('ECONNREFUSED');
    expect(await send('n2', 'PING')).toBe('+PONG');
    expect((await statsOfRequests())?.resets).toBeGreaterThan(0);
  });

  it.each([
    ['drops', { drop: 'stall' }],
    ['holds', { drop: 'stall', hold: true }],
  ] as const)('stall a link that %s packets', async (key, fault) => {
    const before = (await statsOfRequests())?.stalledChunks ?? 0;
    await apply({ ...REQUESTS, ...fault });
    const reply = send('n1', `INCR ${key}`);
    await expect.poll(async () => (await statsOfRequests())?.stalledChunks, PATIENT).toBeGreaterThan(before);
    expect(await stored(key)).toBe('');
    await cluster.net.clear('test');
    expect(await reply).toBe(':1');
  });

  it.each([
    { action: 'cut', link: REQUESTS, isReply: false, reply: 'ECONNRESET', value: '' },
    { action: 'cut', link: REPLIES, isReply: true, reply: 'ECONNRESET', value: '1' },
    { action: 'hold', link: REQUESTS, isReply: false, reply: ':1', value: '1' },
    { action: 'hold', link: REPLIES, isReply: true, reply: ':1', value: '1' },
  ] as const)(
    '$action a message from $link.from, and name the port',
    async ({ action, link, isReply, reply, value }) => {
      const key = `${action}-${link.from}`;
      await apply({ ...link, messages: { action, share: 1, most: 1, holdMs: [50, 50] } });
      expect(await send('n1', `INCR ${key}`)).toBe(reply);
      expect(await stored(key)).toBe(value);
      expect(await cluster.net.takeHits?.()).toMatchObject([{ ...link, isReply, port: 6379 }]);
    },
  );

  it('refuse connections while the database is down, and leave the proxy in the path after restarts', async () => {
    // The name of a dead node does not resolve, so this replica must know the address.
    expect(await send('n2', 'PING')).toBe('+PONG');
    const victims = [nodeOf('n1'), nodeOf('n3')];
    await Promise.all(victims.map((victim) => victim.signal('SIGKILL')));
    await expect
      .poll(() => Promise.all(victims.map((victim) => victim.state())), PATIENT)
      .toEqual(['stopped', 'stopped']);
    await expect.poll(() => send('n2', 'PING'), PATIENT).toBe('ECONNREFUSED');
    await Promise.all(victims.map((victim) => victim.restart()));
    await expect.poll(() => send('n1', 'PING'), PATIENT).toBe('+PONG');
    expect(await sendersDuring(() => send('n1', 'INCR restarted'))).toEqual(['n1']);
  });
});
