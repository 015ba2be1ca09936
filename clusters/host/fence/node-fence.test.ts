import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { NodeFence } from './node-fence.js';

/** The start of a greeting of MySQL, up to its last required field. */
const GREETING = Buffer.concat([
  Buffer.from('\x0a8.0\0\x01\0\0\0saltsalt\0\xff\xf7\x21\x02\0\0\0\0', 'latin1'),
  Buffer.alloc(10),
  Buffer.from('saltsaltsalt\0'),
]);
const CLIENTS = {
  postgres: "new (require('pg').Client)({ host, port, user: 'me' }).connect()",
  mysql: "require('mysql2/promise').createConnection({ host, port, user: 'me' })",
  mongodb: "new (require('mongodb').MongoClient)(`mongodb://${host}:${port}/?serverSelectionTimeoutMS=500`).connect()",
  redis: "require('events').once(require('net').connect(port, host).once('connect', ping), 'close')",
  http: 'fetch(`http://${host}:${port}`)',
};

/** Runs a client against a server that hangs up at the first message. */
async function visit(client: keyof typeof CLIENTS, kind: 'closed' | 'relay' | 'unknown') {
  const seen = { connections: 0, hasData: false };
  const server = createServer((socket) => {
    seen.connections++;
    if (client === 'mysql') socket.write(Buffer.concat([Buffer.from([GREETING.length, 0, 0, 0]), GREETING]));
    socket.on('error', () => undefined);
    socket.on('data', () => {
      seen.hasData = true;
      socket.destroy();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const folder = mkdtempSync(join(tmpdir(), 'a fence-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const closed = { local: kind === 'closed' ? [port] : [], remote: [] };
  const fence = new NodeFence(folder, { closed, relays: kind === 'relay' ? [port] : [] });
  const script = `const [host, port] = ['127.0.0.1', ${port}];
    function ping() { this.write('*1\\r\\n$4\\r\\nPING\\r\\n'); }
    ${CLIENTS[client]}.catch(() => {}).then(() => process.exit());`;
  await execa(process.execPath, ['-e', script], { cwd: import.meta.dirname, env: fence.around({}) });
  await once(server.close(), 'close');
  return { ...seen, wasRefused: fence.firstAttempt() === `127.0.0.1:${port}` };
}

describe('the fence around a Node.js program', { timeout: 60_000 }, () => {
  it('allows no connection to a closed port', async () => {
    expect(await visit('postgres', 'closed')).toEqual({ connections: 0, hasData: false, wasRefused: true });
  });

  it.each(['postgres', 'mysql', 'mongodb', 'redis'] as const)('silences %s at an unknown port', async (client) => {
    expect(await visit(client, 'unknown')).toMatchObject({ hasData: false, wasRefused: true });
  });

  it.each([
    ['postgres', 'relay'],
    ['http', 'unknown'],
  ] as const)('lets %s through to a port of the kind %s', async (client, kind) => {
    expect(await visit(client, kind)).toMatchObject({ hasData: true, wasRefused: false });
  });
});
