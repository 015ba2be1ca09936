import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Session } from './session.js';

const NOT_SENT = { error: { code: 'open-failed' } };

async function sessionWith(accept: (socket: Socket) => void): Promise<Session> {
  const server = createServer(accept).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return new Session({ host: '127.0.0.1', port, user: 'user', password: '', database: 'test' });
}

it('fails definitely if the server hangs up before the login, and connects again for the next statement', async () => {
  let connections = 0;
  using session = await sessionWith((socket) => {
    connections++;
    socket.end();
  });
  const { signal } = new AbortController();
  await expect(session.change('DO 1', [], signal)).rejects.toMatchObject(NOT_SENT);
  await expect(session.change('DO 1', [], signal)).rejects.toMatchObject(NOT_SENT);
  expect(connections).toBe(2);
});

it('stops waiting for a silent server when the signal aborts', async () => {
  const deadline = new AbortController();
  using session = await sessionWith(() => deadline.abort());
  await expect(session.change('DO 1', [], deadline.signal)).rejects.toMatchObject(NOT_SENT);
});
