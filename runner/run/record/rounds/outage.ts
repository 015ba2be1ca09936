import type { Reaction } from '../../../../src/history/rounds.js';
import { NS_PER_MS, NS_PER_S } from '../../../../src/time/clock.js';

/** A shorter time without an acknowledged write is no pause. */
const PAUSE_NS = 250 * NS_PER_MS;
/** Events that lie this close together can have the same cause. */
const NEAR_NS = NS_PER_S;
/** Writes succeed while at most a quarter of the latest twenty have failed. Some shards may be down otherwise. */
const LATEST = 20;
const MOST_FAILED = 5;

/** A write that has ended, with the node that its client was given. */
export interface Write {
  readonly node: string;
  readonly endNs: number;
  readonly ok: boolean;
}

/**
 * Follows the writes during a fault in a system that names no leader. A successful write proves nothing, because a
 * driver may have routed it to a primary that is cut off only from its peers. Only a pause that ends is a reaction.
 */
export class Outage {
  /** The latest acknowledgment and failure among the clients of the fault's targets, and among the others. */
  readonly #inside: { okNs: number; failedNs: number };
  readonly #outside: { okNs: number; failedNs: number };
  readonly #latest: boolean[] = [];
  /** The longest pause so far. */
  #pause: { readonly endNs: number; readonly ns: number; readonly hadFailures: boolean } | undefined;

  /** `waitingSince` returns when the oldest open write of the matching nodes' clients began. */
  constructor(
    private readonly fault: { readonly timeNs: number; readonly targets: readonly string[] },
    private readonly waitingSince: (matches: (node: string) => boolean) => number,
  ) {
    this.#inside = { okNs: fault.timeNs, failedNs: 0 };
    this.#outside = { okNs: fault.timeNs, failedNs: 0 };
  }

  /** Call it while the write still counts as open. */
  observe({ node, endNs, ok }: Write): void {
    const isInside = this.fault.targets.includes(node);
    if (!isInside && ok) this.#notePause(endNs);
    if (!isInside && this.#latest.push(ok) > LATEST) this.#latest.shift();
    (isInside ? this.#inside : this.#outside)[ok ? 'okNs' : 'failedNs'] = endNs;
  }

  #notePause(endNs: number): void {
    const { okNs, failedNs } = this.#outside;
    if (!this.#isPaused(endNs)) return;
    const hadFailures = failedNs > okNs;
    // A busy machine also causes pauses. One that comes later must have failures, and must hit both sides together.
    const isCaused = okNs - this.fault.timeNs < PAUSE_NS || (hadFailures && okNs - this.#inside.okNs < NEAR_NS);
    if (isCaused && endNs - okNs > (this.#pause?.ns ?? 0)) this.#pause = { endNs, ns: endNs - okNs, hadFailures };
  }

  #isPaused(nowNs: number): boolean {
    const { okNs, failedNs } = this.#outside;
    const waitedNs = nowNs - this.waitingSince((node) => !this.fault.targets.includes(node));
    return nowNs - okNs >= PAUSE_NS && (failedNs > okNs || waitedNs >= PAUSE_NS);
  }

  #isDown(nowNs: number): boolean {
    return this.#isPaused(nowNs) || this.#latest.filter((ok) => !ok).length > MOST_FAILED;
  }

  /**
   * Whether the spared nodes have clearly taken over: their clients write again, and those of the targets cannot. If
   * all clients write again, the old primary may just have stopped waiting for its replicas.
   */
  hasMoved(nowNs: number): boolean {
    const { okNs, failedNs } = this.#inside;
    if (this.#pause === undefined || nowNs - this.#pause.endNs < NEAR_NS || this.#isDown(nowNs)) return false;
    const waitedNs = nowNs - this.waitingSince((node) => this.fault.targets.includes(node));
    return okNs < this.#pause.endNs - PAUSE_NS && (failedNs > okNs || waitedNs >= NEAR_NS);
  }

  reaction(nowNs: number): Omit<Reaction, 'fault'> {
    const msUntil = (ns: number): number => Math.round((ns - this.fault.timeNs) / NS_PER_MS);
    if (this.#isDown(nowNs)) return { writes: 'stopped', ms: msUntil(nowNs) };
    return this.#pause !== undefined && (this.#pause.hadFailures || this.hasMoved(nowNs))
      ? { writes: 'resumed', ms: msUntil(this.#pause.endNs) }
      : { writes: 'continued', ms: msUntil(nowNs) };
  }
}
