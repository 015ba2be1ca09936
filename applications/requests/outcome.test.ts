import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Node } from '../../src/control/cluster.js';
import type { AppApi } from '../../src/plugin/app-tests.js';
import { realClock } from '../../src/time/clock.js';
import { apiOf, Users } from './api.js';
import { Exchange } from './exchange.js';
import { Connections } from './http.js';
import { Identity } from './identity.js';
import { outcomeOf } from './outcome.js';
import { Routes } from './routes.js';

const TOKEN = 'a-long-enough-token';

/** `reset` breaks the connection. The last response is repeated. */
type Response = number | 'reset' | readonly [status: number, body: unknown];

/** Makes a call to a server that gives these responses in turn. Two nodes stand for it. */
async function called(responses: readonly Response[], work: (api: AppApi) => unknown, retries = false) {
  const received: IncomingHttpHeaders[] = [];
  const server = createServer((request, response) => {
    const next = responses[received.push(request.headers) - 1] ?? responses.at(-1);
    if (next === 'reset') return void request.socket.destroy();
    const [status, body] = typeof next === 'object' ? next : [next ?? 0, { status: next }];
    response.writeHead(status).end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const endpoint = () => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  const nodes = ['n1', 'n2'].map((name) => ({ name, endpoint }) as unknown as Node);
  const identity = new Identity();
  identity.add({ authorization: `Bearer ${TOKEN}` });
  using connections = new Connections(false);
  const { signal } = new AbortController();
  const setting = { connections, clock: realClock(), signal, retries, outcome: undefined, isUsual: () => false };
  const exchange = new Exchange({ ...setting, purpose: 'action' });
  const routes = new Routes(nodes[0] as Node, { nodes }, {});
  const api = apiOf({ exchange, routes, users: new Users(identity), identity });
  return { received, outcome: await outcomeOf(exchange, async () => work(api)) };
}

const post = (api: AppApi) => api.post('/a');

describe('the outcome of a call', () => {
  it.each<[string, readonly Response[], (api: AppApi) => unknown, string]>([
    ['a 4xx', [409], post, 'ok'],
    ['a 5xx', [500], post, 'info'],
    ['a broken connection', ['reset'], post, 'info'],
    ['a 429', [429], post, 'fail'],
    ['an expected 429', [429], (api) => api.post('/a', {}, { answeredBy: 429 }), 'ok'],
    ['refusedBy', [423], (api) => api.post('/a', {}, { refusedBy: 423 }), 'fail'],
    ['refusedBy in place of a body', [423], (api) => api.post('/a', { refusedBy: 423 }), 'fail'],
    ['a refusal after a GET', [200, 429], (api) => api.get('/a').then(() => post(api)), 'fail'],
    ['a refusal after a change', [200, 429], (api) => post(api).then(() => post(api)), 'info'],
    ['a refusal beside a change', [429, 200], (api) => Promise.all([post(api), post(api)]), 'info'],
    ['a GET without a response, which may count clicks', ['reset'], (api) => api.get('/a'), 'info'],
    ['an error that the test catches', [500], (api) => post(api).catch(() => 'fine'), 'info'],
    ['a request that the test does not await', [500], (api) => void post(api), 'info'],
  ])('after %s', async (_, responses, work, type) => {
    expect((await called(responses, work)).outcome.type).toBe(type);
  });
});

describe('with retry', () => {
  it('repeats a request with its key at the other replica', async () => {
    const { outcome, received } = await called(['reset', 201], post, true);
    expect(outcome).toMatchObject({ type: 'ok', node: 'n2', requests: [{ node: 'n1' }, { isRepeat: true }] });
    expect(received[0]?.['idempotency-key']).toMatch(/\w{8}-/);
    expect(received[1]?.['idempotency-key']).toBe(received[0]?.['idempotency-key']);
  });

  it('waits for a first attempt that is still at work', async () => {
    expect((await called(['reset', 409, 201], post, true)).outcome).toMatchObject({ value: { status: 201 } });
  });

  it('does not take an expected 409 for a refusal of the first attempt', async () => {
    const { outcome } = await called(['reset', 409], (api) => api.post('/a', {}, { answeredBy: 409 }), true);
    expect(outcome.type).toBe('info');
  });

  it('cannot tell from a 404 whether the first attempt to delete has worked', async () => {
    expect((await called(['reset', 404], (api) => api.delete('/a'), true)).outcome.type).toBe('info');
  });
});

it('hides secrets, but keeps different ones apart and leaves other data alone', async () => {
  const body = { echo: `it was ${TOKEN}`, accessToken: 'another-long-token', token: '17', password: 'hunter2' };
  const { outcome } = await called([[200, body]], (api) =>
    api.post('/a?api_key=a-third-long-token', { pwd: 'hunter2' }),
  );
  expect(JSON.stringify(outcome)).not.toMatch(/long|hunter2/);
  const value = (outcome.type === 'ok' ? outcome.value : {}) as typeof body;
  expect(value.token).toBe('17');
  expect(value.echo).not.toBe(`it was ${value.accessToken}`);
});

it('calls a container localhost', async () => {
  expect((await called([200], post)).received[0]?.host).toMatch(/^localhost:\d+$/);
});

it('refuses a response that is too large to store', async () => {
  await expect(called([[200, 'x'.repeat(1_100_000)]], post)).rejects.toThrow('larger than 1 MiB');
});
