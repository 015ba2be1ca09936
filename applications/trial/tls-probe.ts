/** Finds out why an entrance does not take plain HTTP, and where it speaks TLS instead. */
import { once } from 'node:events';
import { isIP } from 'node:net';
import { connect } from 'node:tls';
import type { Endpoint, Node } from '../../src/control/cluster.js';
import type { AppResponse } from '../../src/plugin/app-tests.js';
import type { Clock } from '../../src/time/clock.js';
import { Connections } from '../requests/http.js';

/** A redirect names the port that is published, which may be another than the one inside the container. */
const USUAL_PORTS = [443, 8443];
const PROBE_MS = 5000;
/** A proxy may open its port for TLS a moment after the plain one. */
const OPENING = { attempts: 4, pauseMs: 500 };
/** What servers say in the 400 with which they answer plain HTTP on a port for TLS. */
const ABOUT_TLS = /https|ssl|tls/i;

export const FORWARDED_PROTO = { 'x-forwarded-proto': 'https' };

export interface ProbeSetting {
  /** The headers by which a server chooses its site. */
  readonly headers: Readonly<Record<string, string>>;
  readonly isUsersAddress: boolean;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Asks one endpoint about one path. It sends only GET requests and handshakes, which change nothing. */
export class TlsProbe {
  constructor(
    private readonly endpoint: Endpoint,
    private readonly path: string,
    private readonly setting: ProbeSetting,
  ) {}

  /** Whether the endpoint is taken for a plain one, but speaks TLS. */
  async isTlsOnly(): Promise<boolean> {
    if (this.endpoint.usesTls) return false;
    const response = await this.#get();
    const complains = response?.status === 400 && ABOUT_TLS.test(String(response.body));
    // A plain server would log a handshake as an error.
    if (response !== undefined && !complains) return false;
    return this.#speaksTls(this.endpoint);
  }

  /** The address to which the endpoint redirects, if that has the same path under https. */
  async redirect(headers: ProbeSetting['headers'] = {}): Promise<URL | undefined> {
    const { status = 0, headers: { location } = {} } = (await this.#get(headers)) ?? {};
    if (status < 300 || status >= 400 || typeof location !== 'string' || !URL.canParse(location)) return undefined;
    const target = new URL(location);
    const isSamePath = target.pathname === new URL(this.path, target).pathname;
    return target.protocol === 'https:' && isSamePath ? target : undefined;
  }

  /** The port of this node to which a redirect leads. Undefined if none speaks TLS, or the node has only an address. */
  async portBehind(redirect: URL, { instance }: Node): Promise<number | undefined> {
    if (instance?.endpointAt === undefined) return undefined;
    const { clock, signal } = this.setting;
    const endpoints = new Map<number, Endpoint>();
    for (const port of new Set([portOf(redirect), ...USUAL_PORTS]))
      endpoints.set(port, await instance.endpointAt(port));
    for (let attempt = 0; attempt < OPENING.attempts; attempt++) {
      if (attempt > 0) await clock.sleep(OPENING.pauseMs, signal);
      for (const [port, endpoint] of endpoints) if (await this.#speaksTls(endpoint)) return port;
    }
    return undefined;
  }

  async #get(more: ProbeSetting['headers'] = {}): Promise<AppResponse | undefined> {
    const { headers, isUsersAddress } = this.setting;
    using connections = new Connections(isUsersAddress);
    const message = { method: 'GET', path: this.path, headers: { ...headers, ...more }, content: undefined };
    return await connections.send(this.endpoint, message, this.#deadline).catch(() => undefined);
  }

  async #speaksTls({ host, port }: Endpoint): Promise<boolean> {
    const name = (this.setting.headers['host'] ?? 'localhost').replace(/:\d+$/, '');
    // The handshake carries no data, so the certificate does not matter.
    const socket = connect({ host, port, rejectUnauthorized: false, ...(isIP(name) === 0 && { servername: name }) });
    try {
      await once(socket, 'secureConnect', { signal: this.#deadline });
      return true;
    } catch (error) {
      // A server that has no certificate for this name, or none yet, answers with an alert.
      return /^ERR_SSL_.*ALERT/.test((error as NodeJS.ErrnoException).code ?? '');
    } finally {
      socket.destroy();
    }
  }

  get #deadline(): AbortSignal {
    return this.setting.clock.within(PROBE_MS, this.setting.signal);
  }
}

export function portOf({ port }: URL): number {
  return port === '' ? 443 : Number(port);
}
