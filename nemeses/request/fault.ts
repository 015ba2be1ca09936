import {
  NS_PER_MS,
  type Fault,
  type FaultEnd,
  type FaultValue,
  type LinkName,
  type MessageFault,
  type MessageHit,
  type Run,
} from '../../src/index.js';
import { plural, type RecordedHit } from '../../src/internal.js';
import { ALL, linksInScope } from '../shared/link-disturbance.js';
import { linkKey, onceMet, seenPassing } from '../shared/link-evidence.js';
import { labelOf } from './label.js';

const OWNER = 'nemesis/request';
/** The most hits that one fault records. The evidence counts all. */
const MAX_RECORDED = 1000;

/** Cuts or holds some messages on all links of some nodes. */
export class RequestFault implements Fault {
  readonly #run: Run;
  readonly #messages: MessageFault;
  readonly #links: readonly LinkName[];
  #value: FaultValue;
  #hits: readonly MessageHit[] = [];
  inForce = false;

  constructor(run: Run, targets: readonly string[], messages: MessageFault) {
    const { action, ...parameters } = messages;
    this.#run = run;
    this.#messages = messages;
    this.#links = linksInScope(run, ALL, targets);
    this.#value = { kind: action, targets, ...parameters };
  }

  async begin(): Promise<FaultValue> {
    const { net } = this.#run.cluster;
    // These belong to an earlier fault.
    await net.takeHits?.();
    this.inForce = true;
    const faults = this.#links.map((link) => ({ ...link, messages: this.#messages }));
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
    const hits = this.#hits.slice(0, MAX_RECORDED).map((hit) => recorded(hit, endNs));
    return { ...this.#value, hits, effect, healed: await seenPassing(this.#run, this.#links, signal) };
  }

  /** Collects the new hits, and describes all so far. */
  async #look(): Promise<FaultEnd['effect']> {
    const taken = (await this.#run.cluster.net.takeHits?.()) ?? [];
    this.#hits = [...this.#hits, ...taken];
    const hits = this.#hits;
    const done = this.#messages.action === 'cut' ? 'cut' : 'held';
    const links = `${new Set(hits.map(linkKey)).size} of ${this.#links.length} links`;
    return { observed: hits.length > 0, evidence: `${plural(hits.length, 'message')} ${done} on ${links}` };
  }
}

/** Leaves out the message's bytes. A hold lasts no longer than its fault. */
function recorded(hit: MessageHit, endNs: number): RecordedHit {
  const { timeNs, from, to, isReply, holdMs } = hit;
  const label = labelOf(hit);
  const leftMs = Math.max(0, Math.round((endNs - timeNs) / NS_PER_MS));
  return {
    timeNs,
    from,
    to,
    ...(isReply !== undefined && { isReply }),
    ...(holdMs !== undefined && { holdMs: Math.min(Math.round(holdMs), leftMs) }),
    ...(label !== undefined && { label }),
  };
}
