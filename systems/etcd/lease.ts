import { createHash } from 'node:crypto';
import { failed, FaultlineError, isRecord, messageOf, unstretched, type Clock } from '../../src/internal.js';
import { etcdOptions } from './etcd-options.js';
import { textOf, type Gateway } from './gateway.js';

/**
 * Keeps one lease alive at a time. Like etcd's client library, it renews after each third of the TTL and keeps trying
 * when a renewal fails.
 */
export class LeaseKeeper {
  readonly #gateway: Gateway;
  readonly #seconds: number;
  readonly #clock: Clock;
  #keeping: AbortController | undefined;

  constructor(gateway: Gateway, seconds: number, clock: Clock) {
    this.#gateway = gateway;
    this.#seconds = seconds;
    this.#clock = clock;
  }

  /** Obtains a new lease, which expires unless it is passed to `keep`. */
  async grant(signal: AbortSignal): Promise<string> {
    const { body } = await this.#gateway.ask('/v3/lease/grant', { TTL: String(this.#seconds) }, signal);
    const id = textOf(body['ID']);
    if (id === '0') throw new FaultlineError('bad-answer', 'the lease has no ID');
    return id;
  }

  keep(id: string): void {
    this.drop();
    const keeping = new AbortController();
    this.#keeping = keeping;
    void this.#renew(id, keeping.signal);
  }

  /** Lets the lease expire. Idempotent. */
  drop(): void {
    this.#keeping?.abort();
    this.#keeping = undefined;
  }

  async #renew(id: string, signal: AbortSignal): Promise<void> {
    const pauseMs = (this.#seconds * 1000) / 3;
    while (!signal.aborted) {
      // This is the bug: a client that cannot renew its lease is not notified that it has lost the lock.
      await this.#gateway
        .ask('/v3/lease/keepalive', { ID: id }, this.#clock.within(unstretched(pauseMs), signal))
        .catch(() => undefined);
      await this.#clock.sleep(pauseMs, signal).catch(() => undefined);
    }
  }
}

/** How long a lock lasts with these options, if it has a lease that the workload renews. */
export function leaseFor(options: unknown): number | undefined {
  const { leases, leaseSeconds } = etcdOptions.parse(options);
  return leases === true ? leaseSeconds * 1000 : undefined;
}

/** The lease of one grant of a lock. Its ID follows from the grant, so that a new connection can renew it too. */
export class GrantLease {
  readonly #id: string;

  constructor(
    private readonly gateway: Gateway,
    lock: string,
    grant: unknown,
  ) {
    const digest = createHash('sha256')
      .update(JSON.stringify([lock, grant]))
      .digest();
    this.#id = String(digest.readBigUInt64BE() >> 1n);
  }

  /** Returns the ID. */
  async create(leaseMs: number, signal: AbortSignal): Promise<string> {
    const request = { ID: this.#id, TTL: String(leaseMs / 1000) };
    await this.gateway.ask('/v3/lease/grant', request, signal).catch((error: unknown) => {
      throw failed('no-lease', messageOf(error));
    });
    return this.#id;
  }

  async renew(signal: AbortSignal): Promise<void> {
    const { result, error } = await this.gateway.post('/v3/lease/keepalive', { ID: this.#id }, signal);
    if (!isRecord(result)) throw new FaultlineError('etcd-error', `the renewal failed: ${JSON.stringify(error)}`);
    if (Number(textOf(result['TTL'])) <= 0) throw failed('not-held', 'the lease has ended');
  }
}
