// @module-tag long
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { clusters } from '../../runner/registry/built-ins.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const EXAMPLES = join(import.meta.dirname, '../../examples/adapter');

const hostServer = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
await once(hostServer, 'listening');
afterAll(() => void hostServer.close());

/**
 * An adapter that says nothing about links, under the names of bundled systems and of a bundled workload. Each option
 * adds a habit that works only on relays.
 */
const plugin = file(
  'released.mjs',
  `import { mkdirSync } from 'node:fs';
import { connect } from 'node:net';
import { defineSystem, defineWorkload, gen } from 'faultline';
const HOST_SERVER = { host: '127.0.0.1', port: ${(hostServer.address() as AddressInfo).port} };
export const mayReach = process.env.UNLISTED ? [] : ['127.0.0.1:' + HOST_SERVER.port];
export const queue = defineWorkload({ name: 'queue', description: 'Reads.', operations: { read: 'null', write: 'n' },
  generator: () => gen.repeat((context) =>
    context.draw(0) < 0.5 ? { f: 'read', key: 'k' } : { f: 'write', key: 'k', value: 1 }),
  final: () => gen.eachThread({ f: 'read', key: 'k', value: null }),
  checkers: [{ checker: 'linearizable', options: { model: 'register' } }] });
const ask = async ({ host, port }, request) => (await fetch('http://' + host + ':' + port, request)).json();
export default ['rabbitmq', 'mariadb'].map((name) => defineSystem({
  name, workloads: ['queue'], nodes: 1,
  options: { loopback: false, ports: false, download: false, emits: false },
  install: async (node, { systemOptions: { ports, download, emits } }) => {
    if (ports) mkdirSync(node.dataDir + '/../../port-' + node.listen('client').port);
    if (download) await fetch('http://127.0.0.1:' + HOST_SERVER.port);
    if (emits) await new Promise((resolve) => connect(HOST_SERVER, resolve).end());
  },
  start: (node, { systemOptions: { loopback } }) => [process.execPath,
    ${JSON.stringify(join(EXAMPLES, 'kv-server.mjs'))},
    String(node.listen('client').port), loopback ? '127.0.0.1' : node.listen('client').host, node.dataDir],
  client: {
    connect: (_, { cluster }) => cluster.nodes[0].endpoint('client'),
    operations: {
      read: (server, _, signal) => ask(server, { signal }),
      write: (server, { value }, signal) => ask(server, { signal, method: 'PUT', body: JSON.stringify({ value }) }),
    },
    isDefinite: ({ cause }) => cause?.code === 'ECONNREFUSED',
  },
}));`,
);

/** Returns the command's output as one line. */
async function output(line: string, code: number, env = {}): Promise<string> {
  const options = { cwd: folder, env: { TMPDIR: folder, ...env }, reject: false, all: true } as const;
  const { exitCode, all } = await execa(process.execPath, [BIN, ...line.split(' '), '--plugin', plugin], options);
  expect(exitCode, all).toBe(code);
  return all.replace(/\s+/g, ' ');
}

const support = clusters['local']?.namespaces?.support();
const TEST = 'test --system rabbitmq --nemesis none --time 1s --nodes 2';
const DOCTOR = 'doctor --system mariadb';

describe.concurrent('an adapter that says nothing about links', { timeout: 120_000 }, () => {
  it('stays on relays, with 127.0.0.1, a port for each node, a server on the host and bundled names', async () => {
    const text = await output(`${TEST} -o loopback=true -o ports=true -o download=true`, 0);
    expect(text).toContain('The nodes talk through TCP relays');
  });

  it('ends if an unhandled error keeps its install from returning', async () => {
    expect(await output(`${DOCTOR} -o emits=true`, 255, { UNLISTED: '1' })).toContain('which is no part of the run');
  });

  it.for([
    [DOCTOR, 0, /Ready: .* Add this line to defineSystem: links: 'packets',/],
    [`${DOCTOR} -o loopback=true`, 0, /Ready: .* stays on relays.* listens only on 127.0.0.1.* node.listen/],
    [`${DOCTOR} -o emits=true`, 0, /Ready: .* stays on relays.* ECONNREFUSED.* a server on this machine/],
    [`${DOCTOR} -o ports=true --nodes 2 --links packets`, 1, /links: packets.* a port does not identify a node/],
    [`${TEST} -o download=true --links packets`, 254, /install: .* on this machine.* --links relays/],
  ] as const)('learns about namespaces from %s', async ([line, code, message], { skip }) => {
    skip(support?.ok !== true, 'this machine does not allow namespaces');
    expect(await output(line, code)).toMatch(message);
  });
});
