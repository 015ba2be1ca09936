/** The `api` that the functions of a test get. It says who sends a request where, and the exchange sends it. */
import type { AppApi, AppResponse } from '../../src/plugin/app-tests.js';
import { mistake, show } from '../../targets/client-file/mistake.js';
import type { Exchange, Sender } from './exchange.js';
import { Identity } from './identity.js';
import type { Routes } from './routes.js';

/** The users of a round, by their names. */
export class Users {
  readonly #identities = new Map<string, Identity>();

  /** `root` has the exported headers. */
  constructor(private readonly root: Identity) {}

  named(name: string): Identity {
    const identity = this.#identities.get(name) ?? new Identity(this.root);
    this.#identities.set(name, identity);
    return identity;
  }
}

export interface ApiSetting {
  readonly exchange: Exchange;
  readonly routes: Routes;
  readonly users: Users;
  /** That of the requests without `as`. */
  readonly identity: Identity;
}

export function apiOf(setting: ApiSetting, user?: string, service?: string): AppApi {
  const { exchange, routes, users } = setting;
  const route = service === undefined ? routes.own : routes.to(service);
  const usual = user === undefined ? setting.identity : users.named(user);
  const sender: Sender = { route, identity: route.isOutside ? new Identity() : usual, user, service };
  const bodyOf = (method: string, path: string, rest: readonly unknown[]): Promise<unknown> =>
    exchange.follow(exchange.send(sender, method, path, rest).then(({ body }: AppResponse): unknown => body));
  return {
    get: (path, ...rest) => bodyOf('GET', path, rest),
    post: (path, ...rest) => bodyOf('POST', path, rest),
    put: (path, ...rest) => bodyOf('PUT', path, rest),
    patch: (path, ...rest) => bodyOf('PATCH', path, rest),
    delete: (path, ...rest) => bodyOf('DELETE', path, rest),
    send: (method, path, ...rest) => exchange.follow(exchange.send(sender, method.toUpperCase(), path, rest)),
    as: (name, headers = {}) => {
      users.named(nameOf(name)).add(headers);
      return apiOf(setting, nameOf(name), service);
    },
    at: (name) => apiOf(setting, user, name),
    skip: () => exchange.skip(),
    get url() {
      return exchange.urlOf(route);
    },
  };
}

function nameOf(user: unknown): string {
  if (typeof user === 'number' || (typeof user === 'string' && user !== '')) return String(user);
  throw mistake(`api.as needs the name of a user, and not ${show(user)}`, "Write it like this: api.as('buyer')");
}
