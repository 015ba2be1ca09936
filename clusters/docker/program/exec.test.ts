import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import Docker from 'dockerode';
import { expect, onTestFinished, test } from 'vitest';
import { attach } from './exec.js';

const UPGRADED = 'HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n';

/** A container on an engine that answers the headers of a request. Like `cat`, it sends back all that follows them. */
async function echoingContainer(response = UPGRADED) {
  const folder = mkdtempSync(join(tmpdir(), 'fl-attach-'));
  const socketPath = join(folder, 'socket');
  const requests: string[] = [];
  const answer = (socket: Socket, bytes: Buffer): void => {
    const [headers = '', body = ''] = bytes.toString().split('\r\n\r\n');
    requests.push(headers);
    socket.write(response + body);
    socket.pipe(socket);
  };
  const server = createServer((socket) => socket.once('data', (bytes: Buffer) => answer(socket, bytes)));
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true, force: true });
  });
  await once(server.listen(socketPath), 'listening');
  const docker = new Docker({ socketPath, host: undefined, protocol: 'http' });
  return { container: docker.getContainer('c1'), requests };
}

test.each([true, false])("a container's input holds only what is written to it (stdin: %s)", async (stdin) => {
  const { container, requests } = await echoingContainer();
  const stream = await attach(container, stdin);
  stream.end('one line\n');
  expect(await text(stream)).toBe('one line\n');
  expect(requests[0]).toContain(`POST /containers/c1/attach?stream=true&stdin=${stdin}&stdout=true&stderr=true `);
  expect(requests[0]).toMatch(/^Content-Length: 0\r?$/m);
});

test('attaching to a missing container fails with the status of the engine', async () => {
  const { container } = await echoingContainer('HTTP/1.1 404 Gone\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}');
  await expect(attach(container, false)).rejects.toMatchObject({ statusCode: 404 });
});
