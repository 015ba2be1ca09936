/** Finds the followers of a log whose polls succeed but return nothing, although their own node confirms records. */
import type { SilentFollowerNote } from '../../../src/history/log/followers.js';
import type { Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';

/** A follower's empty polls since its latest record or error. */
interface Silence {
  /** When the first of them ended, and when the latest began. */
  readonly fromNs: number;
  untilNs: number;
  node: string | undefined;
  /** The records that were sent to the same node during the silence, and when the latest of those sends began. */
  records: number;
  sentNs: number;
  /** A restart may leave a connection half open, and noticing that is up to the client. */
  hasRestarted: boolean;
}

/** The first `nodes` threads are senders, and each further thread is the follower at the same node as one of them. */
export class FollowerSilences {
  readonly #silences = new Map<number, Silence>();
  readonly #invokedNs = new Map<number, number>();

  constructor(private readonly nodes: number) {}

  observe({ process, type, f, value, node, time }: Op): void {
    const thread = Number(process) % (2 * this.nodes);
    const place = thread % this.nodes;
    const invokedNs = this.#invokedNs.get(thread) ?? time;
    const silence = this.#silences.get(place);
    if (type === 'invoke') this.#invokedNs.set(thread, time);
    else if (thread < this.nodes) {
      if (type !== 'ok' || f === 'trim' || silence === undefined || invokedNs < silence.fromNs) return;
      silence.records++;
      silence.sentNs = invokedNs;
    } else if (type !== 'ok' || f !== 'poll' || !Array.isArray(value) || value.length > 0) this.#silences.delete(place);
    else if (silence !== undefined) Object.assign(silence, { untilNs: invokedNs, node });
    else this.#silences.set(place, { fromNs: time, untilNs: time, node, records: 0, sentNs: 0, hasRestarted: false });
  }

  noteRestart(node: string): void {
    for (const silence of this.#silences.values()) silence.hasRestarted ||= silence.node === node;
  }

  /** Whether a follower has been silent since before this time, and has missed a record. */
  isAnyBehind(sinceNs: number): boolean {
    return this.#behind(sinceNs).length > 0;
  }

  /** The followers that have stayed silent for `waitedMs` after this time, while their nodes confirmed records. */
  silentFor(waitedMs: number, sinceNs: number): SilentFollowerNote[] {
    return this.#behind(sinceNs)
      .filter(({ untilNs, sentNs }) => untilNs >= sinceNs + waitedMs * NS_PER_MS && sentNs >= sinceNs)
      .map(({ node, records, fromNs, untilNs }) => ({
        node: String(node),
        silentMs: Math.round((untilNs - fromNs) / NS_PER_MS),
        records,
      }));
  }

  #behind(sinceNs: number): Silence[] {
    return [...this.#silences.values()].filter((one) => one.fromNs <= sinceNs && one.records > 0 && !one.hasRestarted);
  }
}
