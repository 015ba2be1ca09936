import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Cluster, Endpoint, Node } from '../../src/control/cluster.js';
import type { Instance } from '../../src/control/deployment.js';
import { hintOf, messageOf } from '../../src/errors.js';
import type { RecordedRequest } from '../../src/history/requests.js';
import { realClock } from '../../src/time/clock.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { Entrances } from './entrances.js';
import { endpointOf } from '../requests/routes.js';

const NEW_KEY = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout -';
const { stdout: pem, failed: lacksOpenssl } = await execa('openssl', NEW_KEY.split(' '), { reject: false });

const accept: RequestListener = (_, response) => response.end('0');
const redirectTo =
  (origin: string): RequestListener =>
  ({ url }, response) =>
    response.writeHead(308, { location: origin + url }).end();

async function listening(server: Server): Promise<Endpoint> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

const plain = (listener: RequestListener) => listening(createServer(listener));
const secure = (listener = accept) => listening(createSecureServer({ key: pem, cert: pem }, listener));

/** A container whose clients go to `client`. Its other ports speak plain HTTP, unless they are in `ports`. */
function container(name: string, client: Endpoint, ports: Record<number, Endpoint> = {}, more?: Partial<Instance>) {
  const endpointAt = async (port: number): Promise<Endpoint> => ports[port] ?? client;
  const instance = { service: name, label: name, hasClients: true, endpointAt, ...more };
  return { name, instance, endpoint: () => client } as unknown as Node;
}

const backEnd = (name: string, more: Partial<Instance>): Node =>
  container(name, { host: '127.0.0.1', port: 0 }, {}, { hasClients: false, ...more });

function entrancesOf(...nodes: Node[]): Entrances {
  const run = { cluster: { nodes, provider: 'compose' } as unknown as Cluster, clock: realClock(), log: () => {} };
  return new Entrances({}, run, new AbortController().signal);
}

const got = (status?: number): RecordedRequest => ({
  node: 'front',
  method: 'POST',
  path: '/votes/1?at=2',
  ...(status !== undefined && { status }),
});
const textOf = (error: unknown): string => `${messageOf(error)}\n${hintOf(error)}`;

describe.skipIf(lacksOpenssl)('a trial that fails without TLS', () => {
  it.each([
    ['https://localhost', 443],
    ['https://localhost:4443', 4443],
    ['https://localhost:4443', 443],
  ])('follows a redirect to %s, at port %d of each replica', async (origin, port) => {
    const tls = [await secure(), await secure()] as const;
    const first = container('front', await plain(redirectTo(origin)), { [port]: tls[0] }, { tier: 'web' });
    const second = container('twin', await plain(redirectTo(origin)), { [port]: tls[1] }, { tier: 'web' });
    expect(await entrancesOf(first, second).switchToTls([got(308)])).toBe(true);
    expect([first, second].map(endpointOf)).toEqual(tls.map((endpoint) => ({ ...endpoint, usesTls: true })));
  });

  it('notices a port that speaks only TLS, once', async () => {
    const front = container('front', await secure());
    const entrances = entrancesOf(front);
    expect(await entrances.switchToTls([got()])).toBe(true);
    expect(endpointOf(front)?.usesTls).toBe(true);
    expect(await entrances.switchToTls([got()])).toBe(false);
  });

  it('stays plain after a redirect to another path', async () => {
    const front = container('front', await plain(redirectTo('https://localhost/login')), { 443: await secure() });
    expect(await entrancesOf(front).switchToTls([got(308), got(400)])).toBe(false);
  });

  it('asks for the port of the service behind a proxy that speaks no TLS', async () => {
    const front = container('front', await plain(redirectTo('https://localhost')));
    const refused = entrancesOf(front, backEnd('app', { isBehindProxy: true })).switchToTls([got(308)]);
    expect(await refused.catch(textOf)).toMatch(/does not speak TLS on port 443\n.*service = 'app'.*const port/);
  });

  it('names the header that a server expects from its proxy', async () => {
    const endpoint = await plain((request, response) => {
      const listener = request.headers['x-forwarded-proto'] === 'https' ? accept : redirectTo('https://localhost');
      listener(request, response);
    });
    const refused = entrancesOf(container('front', endpoint)).switchToTls([got(308)]);
    expect(await refused.catch(textOf)).toContain("headers = { 'x-forwarded-proto': 'https' }");
  });

  it('names the host to which a server redirects even under TLS', async () => {
    const entrances = entrancesOf(container('front', await secure(redirectTo('https://shop.test'))));
    await entrances.switchToTls([got()]);
    expect(await entrances.switchToTls([got(308)]).catch(textOf)).toContain("host: 'shop.test'");
  });

  it('sends nothing to another port of a mere address', async () => {
    const endpoint = await plain(redirectTo('https://localhost:3443'));
    const address = { name: 'front', endpoint: () => endpoint } as unknown as Node;
    expect(
      await entrancesOf(address)
        .switchToTls([got(308)])
        .catch(textOf),
    ).toContain('--at https://localhost:3443');
  });
});

describe('the mistake that ends a trial', () => {
  const hintAfter = (requests: RecordedRequest[], other: Node): string | undefined => {
    const entrances = entrancesOf(backEnd('front', { hasClients: true, hasHttpPort: true }), other);
    return hintOf(entrances.withAlternatives(mistake('it failed', 'Check it.'), requests));
  };

  it('names another service that may know the path', () => {
    const tally = backEnd('tally', { hasHttpPort: true });
    expect(hintAfter([got(200), { ...got(404), method: 'GET' }], tally)).toContain("api.at('tally').get(path)");
    expect(hintAfter([got(404), got(200)], tally)).toBe('Check it.');
    expect(hintAfter([got(200), got(500)], tally)).toBe('Check it.');
    expect(hintAfter([got(404)], backEnd('db', {}))).toBe('Check it.');
  });

  it('suspects a proxy only if it has accepted no request', () => {
    const app = backEnd('app', { isBehindProxy: true });
    expect(hintAfter([got(404)], app)).toMatch(/another host name[^]*straight to app/);
    expect(hintAfter([got(200), got(404)], app)).toBe('Check it.');
  });
});
