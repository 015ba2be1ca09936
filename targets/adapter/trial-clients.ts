/** The clients with which an adapter is tried. No history has their calls. */
import { clientNodes, type Node } from '../../src/control/cluster.js';
import { messageOf } from '../../src/errors.js';
import { withRules, type CallRules } from '../../src/plugin/call-rules.js';
import type { Client } from '../../src/plugin/client.js';
import type { ClientAdapter } from '../../src/plugin/system.js';
import { heeding } from '../../src/time/within.js';
import { Watch } from '../client-file/watch.js';
import { closedConnections, type Outage } from '../outage/outage.js';
import { openRelays } from '../outage/relays.js';
import type { AdapterSession } from './session.js';

/** The trial's keys and processes look like those of the load, which an adapter may parse. No load counts this far. */
export const FAR_NUMBER = 2_000_000_000;
const CLOSE_MS = 500;

let clientCount = 0;

export class TrialClients {
  constructor(
    private readonly session: AdapterSession,
    private readonly adapter: ClientAdapter,
    private readonly rules: CallRules,
  ) {}

  /** The outages for clients at a node, best first. */
  async *outagesAt(home: Node): AsyncGenerator<Outage> {
    await using relays = await openRelays(this.session.run);
    yield { ...relays, open: (signal) => this.open(home, signal, relays.moved(home), relays.run) };
    yield closedConnections((signal) => this.open(home, signal));
  }

  /** `node` and `run` are what the adapter gets to see. */
  async open(home: Node, signal: AbortSignal, node = home, run = this.session.run): Promise<Client> {
    const { session, adapter } = this;
    // An adapter may derive the identity of a session from the process, so the load must never have this one.
    const process = FAR_NUMBER + clientCount++;
    const thread = clientNodes(session.run.cluster).indexOf(home) % run.concurrency;
    const context = withRules({ process, thread, node }, this.rules);
    const client = (await watchFor(session).run(() => adapter.open(context, run, signal))) as Client;
    if (signal.aborted) await this.#close(client);
    return { invoke: (call, limit) => client.invoke(call, limit), [Symbol.asyncDispose]: () => this.#close(client) };
  }

  async #close(client: Client): Promise<void> {
    const closing = watchFor(this.session).run(() => client[Symbol.asyncDispose]());
    await heeding(this.session.run.clock.within(CLOSE_MS), closing).catch(() => undefined);
  }
}

/** An outage may cause an error that the run would not, so one that nobody handles is only logged. */
export function watchFor({ run }: AdapterSession): Watch {
  return new Watch((error) => run.log(`unhandled error in the trial: ${messageOf(error)}`));
}
