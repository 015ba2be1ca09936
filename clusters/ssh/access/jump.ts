import type { Client } from 'ssh2';

interface Shared {
  readonly client: Promise<Client>;
  users: number;
}

/** One connection to a jump host for all nodes. By default, sshd drops logins once ten are in progress. */
export class SharedJump {
  #shared: Shared | undefined;

  constructor(private readonly connect: () => Promise<Client>) {}

  /** Returns the connection, which is reopened if it was lost. It ends when each user has called `release`. */
  async use(): Promise<{ readonly client: Client; readonly release: () => void }> {
    this.#shared ??= this.#open();
    const shared = this.#shared;
    shared.users += 1;
    const client = await shared.client;
    let isReleased = false;
    const release = (): void => {
      if (isReleased) return;
      isReleased = true;
      if (--shared.users > 0) return;
      this.#forget(shared);
      client.end();
    };
    return { client, release };
  }

  #open(): Shared {
    const shared = { client: this.connect(), users: 0 };
    const forget = (): void => this.#forget(shared);
    shared.client.then((client) => client.once('close', forget).once('end', forget).once('error', forget), forget);
    return shared;
  }

  #forget(shared: Shared): void {
    if (this.#shared === shared) this.#shared = undefined;
  }
}
