import type { StatementGate } from '../../../src/internal.js';
import { allOf } from '../async.js';
import type { Handlers } from '../helpers/requests.js';
import { run } from '../helpers/run-tool.js';
import { StatementProxy } from '../statements/proxy.js';
import { PROXY_PORT, redirectRules } from './redirect.js';
import type { TAP_REQUESTS, TapEvent, TapSetup } from './requests.js';

type Fate = Awaited<ReturnType<StatementGate['answered']>>;
type Release = (fate: Fate) => void;

/** The agent's side of a tap: the proxy in front of its node's database, with a gate that asks the controller. */
export class NodeTap {
  readonly #proxy: StatementProxy;
  readonly #tell: (event: TapEvent) => void;
  /** By the statement's ID. Both can wait at once, because an error also answers the rest of a pipeline. */
  readonly #waiting = { sent: new Map<string, Release>(), answered: new Map<string, Release>() };
  #watch: AsyncDisposable | undefined;

  constructor(node: string, tell: (event: TapEvent) => void) {
    this.#proxy = new StatementProxy({ idPrefix: `${node}.` });
    this.#tell = tell;
  }

  readonly handlers: Handlers<typeof TAP_REQUESTS> = {
    tap: (setup) => this.#open(setup),
    tapObstacles: () => this.#proxy.obstacles(),
    watchStatements: async () => {
      this.#watch = await this.#proxy.watch(this.#gate);
    },
    unwatchStatements: () => this.unwatch(),
    release: ({ step, statementId, fate }) => {
      this.#waiting[step].get(statementId)?.(fate);
      this.#waiting[step].delete(statementId);
    },
  };

  /** Releases all that waits. The proxy goes on relaying. Idempotent. */
  async unwatch(): Promise<void> {
    const watch = this.#watch;
    this.#watch = undefined;
    await watch?.[Symbol.asyncDispose]();
    this.#waiting.sent.clear();
    this.#waiting.answered.clear();
  }

  readonly #gate: StatementGate = {
    sent: async (statement) => {
      await this.#ask(statement.id, { event: 'tap', step: 'sent', statement });
    },
    answered: ({ id }, reply) => this.#ask(id, { event: 'tap', step: 'answered', statementId: id, reply }),
  };

  #ask(statementId: string, event: TapEvent): Promise<Fate> {
    this.#tell(event);
    return new Promise((resolve) => this.#waiting[event.step].set(statementId, resolve));
  }

  /** The rules come last and in one transaction, so after a failure the clients still reach the database itself. */
  async #open({ database, protocol, addresses, port, endsTls, clients }: TapSetup): Promise<void> {
    const byAddress = new Map(clients.map((client) => [client.address, client]));
    // It dials the address that the client has dialed. A client at 127.0.0.1 would have other rights.
    const openAt = (host: string) =>
      this.#proxy.open({
        database,
        protocol,
        endsTls,
        nodeOf: (address) => byAddress.get(address)?.node,
        nameOf: (address) => byAddress.get(address)?.service,
        listen: { host, port: PROXY_PORT },
        target: { host, port },
        waitsForTarget: true,
      });
    try {
      await allOf(addresses.map(openAt));
      await run(['nft', '-f', '-'], redirectRules(port, [...byAddress.keys()]));
    } catch (error) {
      await this.#proxy[Symbol.asyncDispose]();
      throw error;
    }
  }
}
