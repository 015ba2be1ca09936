import {
  NS_PER_S,
  plural,
  type Fault,
  type FaultEnd,
  type FaultValue,
  type LinkFault,
  type LinkName,
  type MessageFault,
  type MessageHit,
  type Run,
} from '../../src/internal.js';
import { ALL, linksInScope } from '../shared/link-disturbance.js';
import { changes, linkKey, onceMet, seenPassing, snapshot } from '../shared/link-evidence.js';
import { recordedHits } from '../shared/recorded-hits.js';

const OWNER = 'nemesis/request';
/** How long the traffic is measured before a fault begins. */
const SAMPLE_MS = 200;
/** A broken connection gets this long to come back, even if the traffic has grown since it was measured. */
const REST_MS = 100;

interface Settings extends Omit<MessageFault, 'restMs'> {
  /** The most hits per second on all links together, on average. */
  readonly perSecond: number;
}

/** Cuts or holds some messages on all links of some nodes. */
export class RequestFault implements Fault {
  readonly #run: Run;
  readonly #settings: Settings;
  readonly #links: readonly LinkName[];
  #value: FaultValue;
  #hits: readonly MessageHit[] = [];
  inForce = false;

  constructor(run: Run, targets: readonly string[], settings: Settings) {
    const { action, ...details } = settings;
    this.#run = run;
    this.#settings = settings;
    this.#links = linksInScope(run, ALL, targets);
    this.#value = { kind: action, targets, ...details };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { net } = this.#run.cluster;
    const faults = await this.#linkFaults(signal);
    // These belong to an earlier fault.
    await net.takeHits?.();
    this.inForce = true;
    this.#value = { ...this.#value, ...(await net.apply(OWNER, faults)) };
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const { cluster, clock } = this.#run;
    try {
      await onceMet(this.#run, () => this.#look(), signal);
    } finally {
      await cluster.net.clear(OWNER);
      this.inForce = false;
    }
    const endNs = clock.now();
    const effect = await this.#look();
    const hits = recordedHits(this.#hits, endNs);
    return { ...this.#value, hits, effect, healed: await seenPassing(this.#run, this.#links, signal) };
  }

  /**
   * On a link with thousands of messages a second, the whole share would amount to a partition. So the links that are
   * in use divide `perSecond` among themselves, and each lowers its share to fit.
   */
  async #linkFaults(signal: AbortSignal): Promise<readonly LinkFault[]> {
    const { perSecond, ...fault } = this.#settings;
    const { clock } = this.#run;
    const startNs = clock.now();
    const before = await snapshot(this.#run);
    await clock.sleep(SAMPLE_MS, signal);
    const seconds = (clock.now() - startNs) / NS_PER_S;
    const traffic = changes(this.#links, before, await snapshot(this.#run));
    const inUse = traffic.filter(({ deliveredChunks }) => deliveredChunks > 0).length;
    const hitsPerSample = (perSecond * seconds) / Math.max(1, inUse);
    return traffic.map(({ from, to, deliveredChunks }) => {
      const share = deliveredChunks > 0 ? Math.min(fault.share, hitsPerSample / deliveredChunks) : fault.share;
      return { from, to, messages: { ...fault, share, restMs: REST_MS } };
    });
  }

  /** Collects the new hits, and describes all so far. */
  async #look(): Promise<FaultEnd['effect']> {
    const taken = (await this.#run.cluster.net.takeHits?.()) ?? [];
    this.#hits = [...this.#hits, ...taken];
    const hits = this.#hits;
    const done = this.#settings.action === 'cut' ? 'cut' : 'held';
    const links = `${new Set(hits.map(linkKey)).size} of ${this.#links.length} links`;
    return { observed: hits.length > 0, evidence: `${plural(hits.length, 'message')} ${done} on ${links}` };
  }
}
