import { AsyncLocalStorage } from 'node:async_hooks';
import { clientFence } from '../../src/fence/client-fence.js';
import { onSocketWrite, whenConnected } from '../../src/plugin/socket-writes.js';
import type { Run } from '../../src/plugin/system.js';
import { portsOf } from './relays.js';

/** The ports that a client talks to. Those of a native driver or a container stay unseen. */
export class Peers implements Disposable {
  /** Those to which the watched work has written. */
  readonly written = new Set<number>();
  /** Those to which a program has connected for the first time. */
  readonly dialed = new Set<number>();
  readonly #scope = new AsyncLocalStorage<true>();
  readonly #stopWrites = onSocketWrite((socket) => {
    if (this.#scope.getStore()) whenConnected(socket, ({ port }) => this.written.add(port));
  });
  readonly #attempts = clientFence.onAttempt((attempt) => {
    if (attempt.kind === 'tcp') this.dialed.add(attempt.port);
  });

  watching<T>(work: () => Promise<T>): Promise<T> {
    return this.#scope.run(true, work);
  }

  /** Whether the client was seen to go around the relays at these ports. */
  hasDetour(relays: ReadonlySet<number>, run: Run): boolean {
    const others = this.dialed.difference(relays);
    return !this.written.isSubsetOf(relays) || portsOf(run).some(({ target }) => others.has(target.port));
  }

  [Symbol.dispose](): void {
    this.#stopWrites();
    this.#attempts[Symbol.dispose]();
  }
}
