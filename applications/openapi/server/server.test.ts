import { expect, it, onTestFinished } from 'vitest';
import { REMOTE_NODES } from '../../../src/control/ownership.js';
import type { Cluster, Node } from '../../../src/control/cluster.js';
import { NS_PER_S, realClock } from '../../../src/time/clock.js';
import { type Intercept, startNotes } from '../../../tests/fixtures/notes-api.js';
import type { Settings } from '../settings.js';
import { NoAnswer } from '../transport.js';
import { Server } from './server.js';

async function connect(intercept?: Intercept, settings: Settings = {}) {
  const { port, requests } = await startNotes(intercept);
  const node = { name: 'n1', index: 0, endpoint: () => ({ host: '127.0.0.1', port }) } as unknown as Node;
  const cluster = { provider: 'at', ownership: REMOTE_NODES, nodes: [node] } as unknown as Cluster;
  let nowNs = 0;
  const clock = Object.assign(realClock(), { now: () => nowNs });
  const server = new Server(node, { cluster, clock, settings, signal: new AbortController().signal });
  onTestFinished(() => server[Symbol.dispose]());
  const letPass = (seconds: number): void => void (nowNs += seconds * NS_PER_S);
  return { server, send: server.transportBelow('/api').send, requests, letPass };
}

it.each(['/admin', '/apis', '/api/notes/..', '/api/%2e%2e/admin', '/api//notes', '/api/a\\..\\..'])(
  'sends nothing to %s',
  async (path) => {
    const { send, requests } = await connect();
    await expect(send('DELETE', path)).rejects.toThrow(NoAnswer);
    expect(requests).toEqual([]);
  },
);

it('gives up after five requests in a row without an answer', async () => {
  const { send } = await connect(({ method }, response) => method === 'POST' && response.destroy());
  const failFourTimes = async (): Promise<void> => {
    for (let i = 0; i < 4; i++) await expect(send('POST', '/api/notes')).rejects.toThrow(NoAnswer);
  };
  await failFourTimes();
  await send('GET', '/api/notes/1');
  await failFourTimes();
  await expect(send('POST', '/api/notes')).rejects.toThrow('the server has stopped answering');
});

it('logs in again if an old session is refused, but not if a new one is', async () => {
  let logins = 0;
  const { server, send, letPass } = await connect(
    ({ headers }, response) => headers['x-login'] === '1' && response.writeHead(401).end(),
    { login: () => ({ 'x-login': String(++logins) }) },
  );
  await server.logIn();
  expect(await send('POST', '/api/notes')).toMatchObject({ status: 401 });
  letPass(60);
  expect(await send('POST', '/api/notes')).toMatchObject({ status: 201 });
});
