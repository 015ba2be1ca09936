import type { Cluster } from './cluster.js';
import { exchangerFor, HttpClient, type Exchanger } from './http-client.js';

/** The connections close once no request has been under way for this long. */
const IDLE_MS = 1000;

/** Keeps its connections between the requests of many callers, none of whom has to close them. */
class Poller implements Pick<Exchanger, 'exchange'> {
  readonly #http = new HttpClient();
  #underWay = 0;
  #closing: NodeJS.Timeout | undefined;

  async exchange(...request: Parameters<Exchanger['exchange']>): ReturnType<Exchanger['exchange']> {
    this.#underWay++;
    try {
      return await this.#http.exchange(...request);
    } finally {
      this.#underWay--;
      this.#closing ??= setTimeout(() => this.#closeIfIdle(), IDLE_MS).unref();
      this.#closing.refresh();
    }
  }

  #closeIfIdle(): void {
    if (this.#underWay === 0) this.#http[Symbol.dispose]();
  }
}

const pollers = new WeakMap<object, Poller>();

/** Like `exchangerFor`, for a status that is read several times a second. A new connection costs more than a poll. */
export function pollerFor(cluster: Pick<Cluster, 'exchange'>): Pick<Exchanger, 'exchange'> {
  if (cluster.exchange !== undefined) return exchangerFor(cluster);
  const poller = pollers.get(cluster) ?? new Poller();
  pollers.set(cluster, poller);
  return poller;
}
