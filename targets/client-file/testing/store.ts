import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished, type TestContext } from 'vitest';

/** A correct key-value server for the current or given test. Servers that share `data` form a cluster. */
export async function startStore(
  data = new Map<string, string>(),
  test: Pick<TestContext, 'onTestFinished'> = { onTestFinished },
) {
  const answer = (method: string, key: string, body: string): [number, string] => {
    const [from, to = ''] = body.split(' ');
    if (method === 'GET') return [data.has(key) ? 200 : 404, data.get(key) ?? 'not found'];
    if (method === 'POST' && (data.get(key) ?? '') !== from) return [409, data.get(key) ?? ''];
    if (method === 'DELETE') data.delete(key);
    else data.set(key, method === 'POST' ? to : method === 'PATCH' ? `${data.get(key) ?? ''}${body},` : body);
    return [200, data.get(key) ?? ''];
  };
  const server = createServer((request, response) => {
    const { method = '', url = '' } = request;
    void text(request).then(
      (body) => {
        const refusal = store.refuse(method);
        if (refusal === 'reset') return void request.socket.destroy();
        const [status, reply] = refusal === undefined ? answer(method, url.slice(1), body) : [refusal, ''];
        response.writeHead(status).end(reply);
      },
      () => undefined,
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const store = {
    data,
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    refuse: (_method: string): number | 'reset' | undefined => undefined,
    stop: () => server.close().closeAllConnections(),
  };
  test.onTestFinished(store.stop);
  return store;
}
