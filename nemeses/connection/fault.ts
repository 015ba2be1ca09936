import {
  clientNodes,
  extendCalls,
  FaultlineError,
  NS_PER_MS,
  plural,
  stretched,
  type ClientLinkFault,
  type ClientLinks,
  type Fault,
  type FaultEnd,
  type FaultValue,
  type MessageFault,
  type MessageHit,
  type Run,
} from '../../src/internal.js';
import { onceMet } from '../shared/link-evidence.js';
import { recordedHits } from '../shared/recorded-hits.js';

/** The time that a driver gets for its retries, which often wait a few seconds. */
const RETRIES_MS = 5000;
/** Every cut may leave an unknown outcome, which makes a history harder to check. */
const MOST_CUTS = 24;
/** A held request blocks its client. Only some requests are writes, so most clients get one. */
const HELD_SHARE = 0.7;
const MOST_HOLDS = 8;
/** After a cut, its client gets this long to connect again and to repeat the request. */
const REST_MS = 50;

/** What a kind of fault does, and to which messages. */
export type Blow = Pick<ClientLinkFault, 'side'> & Pick<MessageFault, 'action'>;

interface Settings extends Blow {
  readonly kind: string;
  readonly share: number;
  readonly holdMs: number | undefined;
}

/** Cuts or holds some messages between the clients and their nodes. Meanwhile, calls get the time to be retried. */
export class ConnectionFault implements Fault {
  readonly #run: Run;
  readonly #settings: Settings;
  readonly #nodes: readonly string[];
  #value: FaultValue;
  #hits: readonly MessageHit[] = [];
  #extension: Disposable | undefined;

  constructor(run: Run, settings: Settings) {
    const { kind, share, holdMs } = settings;
    this.#run = run;
    this.#settings = settings;
    this.#nodes = clientNodes(run.cluster).map(({ name }) => name);
    this.#value = { kind, targets: this.#nodes, share, ...(holdMs !== undefined && { holdMs }) };
  }

  get inForce(): boolean {
    return this.#extension !== undefined;
  }

  async begin(): Promise<FaultValue> {
    const { side, holdMs = 0 } = this.#settings;
    // These belong to an earlier fault.
    await this.#links.takeHits();
    this.#extension = extendCalls(this.#run, holdMs + stretched(RETRIES_MS));
    const applied = await this.#links.apply({ nodes: this.#nodes, side, messages: this.#messageFault() });
    this.#value = { ...this.#value, ...applied };
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    try {
      await onceMet(this.#run, () => this.#look(), signal);
      await this.#awaitHolds(signal);
    } finally {
      this.#extension?.[Symbol.dispose]();
      await this.#links.clear();
      this.#extension = undefined;
    }
    const endNs = this.#run.clock.now();
    const effect = await this.#look();
    const healed = { observed: true, evidence: 'the nodes have confirmed that all messages pass again' };
    return { ...this.#value, hits: recordedHits(this.#hits, endNs), effect, healed };
  }

  get #links(): ClientLinks {
    const { clientLinks, provider } = this.#run.cluster;
    if (clientLinks !== undefined) return clientLinks;
    throw new FaultlineError('no-client-links', `the ${provider} cluster cannot reach the connections of clients`);
  }

  #messageFault(): MessageFault {
    const { action, share, holdMs = 0 } = this.#settings;
    const perNode = (count: number): number => Math.ceil(count / this.#nodes.length);
    if (action === 'cut') return { action, share, most: perNode(MOST_CUTS), restMs: REST_MS };
    // The other clients keep working, and a retry finds the limit used up.
    const most = perNode(Math.min(MOST_HOLDS, this.#run.concurrency * HELD_SHARE));
    return { action, share, most, holdMs: [holdMs, holdMs] };
  }

  /** The end of a fault delivers all messages, so it waits until those held so far have had their time. */
  async #awaitHolds(signal: AbortSignal): Promise<void> {
    const { clock } = this.#run;
    const leftMs = this.#hits.map(({ timeNs, holdMs = 0 }) => holdMs - (clock.now() - timeNs) / NS_PER_MS);
    await clock.sleep(Math.max(0, ...leftMs), signal).catch(() => undefined);
  }

  /** Collects the new hits, and describes all so far. */
  async #look(): Promise<FaultEnd['effect']> {
    const { side, action } = this.#settings;
    const taken = await this.#links.takeHits();
    this.#hits = [...this.#hits, ...taken];
    const count = plural(this.#hits.length, 'message');
    const way = side === 'requests' ? 'from' : 'to';
    const done = action === 'cut' ? 'cut' : 'held';
    return { observed: this.#hits.length > 0, evidence: `${count} ${way} clients ${done}` };
  }
}
