// @module-tag waiting
import { connect as dial } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, it, type TestContext } from 'vitest';
import { defineClient, failed, messageOf, within, type Endpoint } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { registerWorkload } from '../../workloads/register/index.js';
import { withUsersRules } from '../client-file/adapter.js';
import { readExports } from '../client-file/exports.js';
import type { FileNode } from '../client-file/nodes.js';
import { systemOf } from '../client-file/system.js';
import { startStore } from '../client-file/testing/store.js';

interface Reply {
  readonly status: number;
  readonly body: string;
}
type Driver = (node: FileNode, method: string, key: string, body?: string) => Promise<Reply>;

/** A driver that faultline cannot watch. It connects for each call. */
const driver = ({ host, port }: Endpoint, method: string, key: string, body = ''): Promise<Reply> =>
  new Promise((resolve, reject) => {
    let text = '';
    const socket = dial({ host, port });
    socket.once('connect', () =>
      socket.write(`${method} /${key} HTTP/1.0\r\nContent-Length: ${body.length}\r\n\r\n${body}`),
    );
    socket.on('data', (chunk) => (text += String(chunk))).on('error', reject);
    socket.on('close', () => {
      if (text === '') reject(new Error('hung up'));
      else resolve({ status: Number(text.split(' ')[1]), body: text.split('\r\n\r\n')[1] ?? '' });
    });
  });

function functionsOf(send: Driver) {
  return {
    read: async (node: FileNode, key: string) => {
      const { status, body } = await send(node, 'GET', key);
      return status === 404 ? null : body;
    },
    write: async (node: FileNode, key: string, value: unknown) => void (await send(node, 'PUT', key, String(value))),
    cas: async (node: FileNode, key: string, from: unknown, to: unknown) =>
      (await send(node, 'POST', key, [from, to].join(' '))).status === 200,
  };
}
type Functions = ReturnType<typeof functionsOf>;
const { read, write, cas } = functionsOf(driver);

const ignoring = (words: RegExp) => (error: unknown) => {
  if (!words.test(messageOf(error))) throw error;
  return null;
};

async function runOn(test: TestContext, system: object) {
  const first = await startStore(undefined, test);
  const stores = [first, await startStore(first.data, test)];
  const nodes = stores.map(({ host, port }, index) => ({ name: `n${index + 1}`, endpoint: () => ({ host, port }) }));
  const lines: string[] = [];
  const run = testRun({
    id: test.task.id,
    log: (line: string) => lines.push(line),
    cluster: { nodes, provider: 'local' },
    system: { name: 'store', ports: ['client'], recoveryMs: 2000, ...system },
    workload: 'register',
    operations: registerWorkload.operations,
    concurrency: 2,
    nemeses: ['pause'],
    needs: ['pause'],
    callTimeoutMs: 2000,
  });
  return { run, stores, lines };
}

async function asFile(functions: Functions, test: TestContext): Promise<string> {
  const { run, lines } = await runOn(test, {});
  const { client } = systemOf(readExports('client.mjs', functions));
  test.onTestFinished(() => client.teardown?.(run));
  await client.setup?.(run, within(60_000));
  return lines.join('\n');
}

async function asAdapter(functions: Functions, test: TestContext): Promise<string> {
  const client = defineClient({
    connect: ({ node }, { cluster }) =>
      ({
        ...node.endpoint('client'),
        seeds: cluster.nodes.map((each) => each.endpoint('client')),
      }) as unknown as FileNode,
    operations: {
      read: (node, { key }) => functions.read(node, key),
      write: (node, { key, value }) => functions.write(node, key, value),
      cas: (node, { key, value: [from, to] }) => functions.cas(node, key, from, to),
    },
  });
  const { run, lines } = await runOn(test, { client });
  const ruled = withUsersRules(run.system).client;
  test.onTestFinished(() => ruled.teardown?.(run));
  await ruled.setup?.(run, within(60_000));
  return lines.join('\n');
}

describe.concurrent.for([
  ['a client file', asFile],
  ['an adapter', asAdapter],
] as const)('%s', ([, tryClient]) => {
  const later = async (...args: Parameters<typeof write>) => {
    await sleep(1);
    return void setTimeout(() => void write(...args).catch(() => undefined), 20);
  };
  it.for<[string, Partial<Functions>, string]>([
    ['a broken connection', { read: (db, key) => read(db, key).catch(ignoring(/hung up|RESET/)) }, 'read hides errors'],
    ['a refusal', { read: (db, key) => read(db, key).catch(ignoring(/REFUSED/)) }, 'its node was unreachable'],
    ['a timeout', { read: (db, key) => Promise.race([read(db, key), sleep(700, null)]) }, 'it got no answer'],
    ['a failed write', { write: (db, key, n) => write(db, key, n).catch(() => undefined) }, 'write hides errors'],
    ['a failed cas', { cas: (db, key, from, to) => cas(db, key, from, to).catch(() => false) }, 'cas hides errors'],
    ['that a write is still to be sent', { write: later }, 'write hides errors'],
  ])('is refused if it hides %s', { timeout: 60_000 }, async ([, slip, words], test) => {
    await test.expect(tryClient({ read, write, cas, ...slip }, test)).rejects.toThrow(words);
  });

  const failsOver: Driver = (node, ...request) =>
    driver(node, ...request).catch(() => driver(node.seeds.at(-1) as Endpoint, ...request));
  const retries: Driver = async (...request) => {
    for (let left = 30; left > 0; left--) {
      const reply = await driver(...request).catch(() => sleep(100));
      if (reply !== undefined) return reply;
    }
    throw new Error('gave up');
  };
  const knowsUnsent: Driver = (...request) =>
    driver(...request).catch((error: unknown) => {
      throw /REFUSED/.test(messageOf(error)) ? failed('unsent') : error;
    });
  it.for<[string, Driver]>([
    ['throws', driver],
    ['fails over', failsOver],
    ['retries', retries],
    ['reports a definite failure', knowsUnsent],
  ])('passes if it %s', { timeout: 60_000 }, async ([, send], test) => {
    test.expect(await tryClient(functionsOf(send), test)).toBe('');
  });

  it('passes if its driver finds a way around the outage', async (test) => {
    let discovered: Endpoint | undefined;
    const send: Driver = ({ host, port }, ...request) => driver((discovered ??= { host, port }), ...request);
    test
      .expect(await tryClient(functionsOf(send), test))
      .toBe('no outage has reached these operations: write, read, cas');
  });
});
