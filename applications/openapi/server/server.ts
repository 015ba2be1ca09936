/** The application at which a draft tries its guesses. Requests are made like those of a test. */
import { defined } from '../../../runner/index.js';
import type { Cluster, Endpoint, Node } from '../../../src/control/cluster.js';
import { isAddressedByUser, ownershipOf } from '../../../src/control/ownership.js';
import { isUsageError } from '../../../src/errors.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { AppResponse } from '../../../src/plugin/app-tests.js';
import { type Clock, NS_PER_S } from '../../../src/time/clock.js';
import { learnFromBody, learnFromHeaders } from '../../requests/credentials.js';
import { Connections } from '../../requests/http.js';
import { Identity } from '../../requests/identity.js';
import { draftOf, requestOf } from '../../requests/request.js';
import { endpointOf, Routes } from '../../requests/routes.js';
import { isBelow, isPlainPath } from '../document/paths.js';
import { reasonOf, type Site } from '../download.js';
import type { Settings } from '../settings.js';
import { NoAnswer, type Send, type SendOptions, type Transport } from '../transport.js';
import { logIn } from './login.js';

const UNAUTHORIZED = 401;
const REQUEST_S = 30;
/** Some operations refuse every session, and must not each cause a login. */
const LEAST_SESSION_NS = 30 * NS_PER_S;
/** After this many requests in a row without an answer, the server counts as gone. */
const MAX_SILENCES = 5;

export interface Place {
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly settings: Settings;
  readonly signal: AbortSignal;
}

interface Options extends SendOptions {
  readonly signal?: AbortSignal;
  readonly identity?: Identity;
}

export class Server implements Disposable {
  readonly #connections: Connections;
  readonly #exported = new Identity();
  readonly #identity = new Identity(this.#exported);
  #loggedInNs = Infinity;
  #silences = 0;

  constructor(
    readonly node: Node,
    private readonly place: Place,
  ) {
    this.#connections = new Connections(isAddressedByUser(ownershipOf(place.cluster)));
    this.#exported.add(place.settings.headers ?? {});
    learnFromHeaders(this.#exported.headers);
  }

  get endpoint(): Endpoint {
    return endpointOf(this.node) ?? this.node.endpoint('client');
  }

  get site(): Site {
    const identity = this.#identity;
    const cookieFor = (path: string): string | undefined => identity.cookieFor(path, this.place.clock.wallMs());
    const headersFor = (path: string) => ({ ...identity.headers, ...defined({ cookie: cookieFor(path) }) });
    return { endpoint: this.endpoint, connections: this.#connections, headersFor };
  }

  /** Calls the user's `login`, if there is one. */
  async logIn(): Promise<void> {
    const { cluster, clock, settings } = this.place;
    if (settings.login === undefined) return;
    const routes = new Routes(this.node, cluster, settings);
    const identities = { exported: this.#exported, identity: this.#identity };
    await logIn({ ...this.place, ...identities, routes, connections: this.#connections });
    learnFromHeaders(this.#identity.headers);
    this.#loggedInNs = clock.now();
  }

  /** Returns a transport that reaches nothing outside `basePath`. */
  transportBelow(basePath: string): Transport {
    const requireBelow = (path: string): void => {
      const [route = ''] = path.split('?');
      if (!isPlainPath(route) || !isBelow(route, basePath)) throw new NoAnswer('the path leaves the API');
    };
    const look: Transport['look'] = async (path, as) => {
      requireBelow(path);
      return await this.send('GET', path, undefined, as === 'nobody' ? { identity: new Identity() } : {});
    };
    const send: Send = async (method, path, body, options) => {
      requireBelow(path);
      const response = await this.#sendOrGiveUp(method, path, body, options);
      const mayHaveExpired = this.place.clock.now() - this.#loggedInNs > LEAST_SESSION_NS;
      if (response.status !== UNAUTHORIZED || !mayHaveExpired) return response;
      await this.logIn();
      return await this.#sendOrGiveUp(method, path, body, options);
    };
    return { send, look, logIn: () => this.#logInAgain() };
  }

  async #logInAgain(): Promise<boolean> {
    try {
      await this.logIn();
      return this.place.settings.login !== undefined;
    } catch (error) {
      if (isUsageError(error)) return false;
      throw error;
    }
  }

  async #sendOrGiveUp(method: string, path: string, body: unknown, options?: SendOptions): Promise<AppResponse> {
    try {
      const response = await this.send(method, path, body, options);
      this.#silences = 0;
      return response;
    } catch (error) {
      if (!(error instanceof NoAnswer) || ++this.#silences < MAX_SILENCES) throw error;
      throw usageError(
        `the server has stopped answering. The last request was ${method} ${path}: ${error.message}`,
        'Look into its log, and start it again.',
      );
    }
  }

  /** Throws NoAnswer, or the reason of the signal. */
  async send(method: string, path: string, body?: unknown, given: Options = {}): Promise<AppResponse> {
    const { signal = this.place.signal, identity = this.#identity, ...options } = given;
    const { clock } = this.place;
    const limit = clock.within(REQUEST_S * 1000, signal);
    try {
      const { endpoint } = this;
      const draft = draftOf(method, path, [body, options], identity);
      const { message } = await requestOf(draft, endpoint.basePath ?? '', clock.wallMs());
      signal.throwIfAborted();
      const response = await this.#connections.send(endpoint, message, limit);
      learnFromHeaders(response.headers);
      learnFromBody(response.body);
      return response;
    } catch (error) {
      signal.throwIfAborted();
      throw new NoAnswer(limit.aborted ? `no response within ${REQUEST_S} s` : reasonOf(error), { cause: error });
    }
  }

  [Symbol.dispose](): void {
    this.#connections[Symbol.dispose]();
  }
}
