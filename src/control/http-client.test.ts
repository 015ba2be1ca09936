import { getEventListeners, once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { HttpClient } from './http-client.js';
import { pollerFor } from './http-polls.js';

const LIMIT = { timeoutMs: 60_000 };

const echo: RequestListener = (request, response) => {
  const { method, url, headers } = request;
  void text(request).then((body) => response.end(JSON.stringify({ method, url, body, login: headers.authorization })));
};

async function serve(listener: RequestListener) {
  const sockets: Socket[] = [];
  const server = createServer(listener).on('connection', (socket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    server,
    sockets,
    endpoint: { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

describe('HttpClient', () => {
  it('sends its requests over one connection, and leaves no listener on their signal', async () => {
    using site = await serve(echo);
    using http = new HttpClient();
    const limit = { ...LIMIT, signal: new AbortController().signal };
    const long = 'é€😀'.repeat(50_000);
    expect(await http.exchange('POST', site.endpoint, '/a?b', long, limit, { authorization: 'me' })).toEqual({
      kind: 'answer',
      status: 200,
      body: { method: 'POST', url: '/a?b', body: `"${long}"`, login: 'me' },
    });
    for (const method of ['GET', 'POST'] as const)
      expect(await http.exchange(method, site.endpoint, '/', undefined, limit)).toMatchObject({ body: { method } });
    expect(site.sockets).toHaveLength(1);
    expect(getEventListeners(limit.signal, 'abort')).toEqual([]);
  });

  it('lets extra headers replace the usual ones', async () => {
    using site = await serve((request, response) => response.end(JSON.stringify(request.headersDistinct)));
    using http = new HttpClient();
    const extra = { Host: 'shop', 'Content-Type': 'application/x-amz-json-1.0' };
    expect(await http.exchange('POST', site.endpoint, '/', 1, LIMIT, extra)).toMatchObject({
      body: { host: ['shop'], 'content-type': ['application/x-amz-json-1.0'], 'content-length': ['1'] },
    });
  });

  it('keeps the answers of simultaneous requests apart', async () => {
    using site = await serve(echo);
    using http = new HttpClient();
    const paths = ['/1', '/2', '/3'];
    const answers = await Promise.all(paths.map((path) => http.exchange('GET', site.endpoint, path, undefined, LIMIT)));
    expect(answers).toMatchObject(paths.map((url) => ({ body: { url } })));
  });

  it('connects again after the server has closed the connection', async () => {
    using site = await serve(echo);
    using http = new HttpClient();
    await http.exchange('GET', site.endpoint, '/', undefined, LIMIT);
    await once((site.sockets[0] as Socket).end(), 'close');
    expect(await http.exchange('GET', site.endpoint, '/', undefined, LIMIT)).toMatchObject({ kind: 'answer' });
  });

  it('says that nothing was sent only if there was no connection', async () => {
    using site = await serve((request) => request.socket.destroy());
    using http = new HttpClient();
    const send = (signal?: AbortSignal) =>
      http.exchange('POST', site.endpoint, '/', 1, { ...LIMIT, ...(signal && { signal }) });
    expect(await send(AbortSignal.abort())).toMatchObject({ kind: 'not-sent' });
    expect(await send()).toMatchObject({ kind: 'lost', code: 'connection-lost' });
    await once(site.server.close(), 'close');
    expect(await send()).toEqual({ kind: 'not-sent', message: expect.stringContaining('ECONNREFUSED') as string });
  });

  it('hangs up when its signal aborts, so that no later request gets the answer', async () => {
    const patience = new AbortController();
    using site = await serve((request, response) => (request.url === '/' ? echo(request, response) : patience.abort()));
    using http = new HttpClient();
    const late = await http.exchange('GET', site.endpoint, '/slow', undefined, { ...LIMIT, signal: patience.signal });
    expect(late).toMatchObject({ kind: 'lost', code: 'timeout' });
    expect(await http.exchange('GET', site.endpoint, '/', undefined, LIMIT)).toMatchObject({ body: { url: '/' } });
    await expect.poll(() => site.sockets.map(({ closed }) => closed)).toEqual([true, false]);
  });

  it('gives up after its time, and when it is disposed of', async () => {
    using site = await serve((request, response) => request.url === '/' && echo(request, response));
    using http = new HttpClient();
    await http.exchange('GET', site.endpoint, '/', undefined, LIMIT);
    expect(await http.exchange('GET', site.endpoint, '/slow', undefined, { timeoutMs: 5 })).toMatchObject({
      code: 'timeout',
    });
    await http.exchange('GET', site.endpoint, '/', undefined, LIMIT);
    const waiting = http.exchange('GET', site.endpoint, '/slow', undefined, LIMIT);
    http[Symbol.dispose]();
    expect(await waiting).toMatchObject({ kind: 'lost', code: 'connection-lost' });
  });

  it('reports a body that is not JSON', async () => {
    using site = await serve((_, response) => response.writeHead(404).end('not found'));
    using http = new HttpClient();
    expect(await http.exchange('GET', site.endpoint, '/', undefined, LIMIT)).toEqual({
      kind: 'lost',
      code: 'bad-answer',
      message: 'status 404 with a body that is not JSON',
    });
  });

  it('refuses a path or a header that would break the request', async () => {
    using site = await serve(echo);
    using http = new HttpClient();
    await expect(http.exchange('GET', site.endpoint, '/a b', undefined, LIMIT)).rejects.toThrow('white space');
    await expect(http.exchange('GET', site.endpoint, '/', undefined, LIMIT, { a: '\r\nb: c' })).rejects.toThrow(
      'line break',
    );
  });
});

describe('pollerFor', () => {
  it('shares a connection between the polls of a cluster, and closes it when they end', async () => {
    using site = await serve(echo);
    const cluster = {};
    for (let i = 0; i < 3; i++) await pollerFor(cluster).exchange('GET', site.endpoint, '/', undefined, LIMIT);
    await expect.poll(() => site.sockets.map(({ closed }) => closed), { timeout: 4000 }).toEqual([true]);
  });
});
