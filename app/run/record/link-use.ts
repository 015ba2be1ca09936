import type { Cluster } from '../../../src/control/cluster.js';
import type { Detour, LinkStats } from '../../../src/control/links.js';
import type { Clock } from '../../../src/time/clock.js';
import { NS_PER_MS } from '../../../src/time/clock.js';

/** How the nodes used the links between them from the load phase to the end: the runner's note `links`. */
export interface LinksNote {
  /** Whether the nodes sent anything over the links. */
  readonly used: boolean;
  /** Connections between nodes that bypass the links. */
  readonly detours: readonly Detour[];
}

/** Minimum pause between two searches for connections that bypass the links, milliseconds. */
const PAUSE_MS = 250;
/** The pause is at least this many times as long as the search before it. */
const PAUSE_FACTOR = 30;

/** Watches how the nodes use the links between them. */
export class LinkUse implements AsyncDisposable {
  readonly #cluster: Cluster;
  readonly #clock: Clock;
  readonly #before: number;
  readonly #stop = new AbortController();
  readonly #loop: Promise<void>;

  private constructor(cluster: Cluster, clock: Clock, before: number) {
    this.#cluster = cluster;
    this.#clock = clock;
    this.#before = before;
    this.#loop = this.#watch();
  }

  /** Starts to watch. Rejects if the links have no counters. */
  static async begin(cluster: Cluster, clock: Clock): Promise<LinkUse> {
    return new LinkUse(cluster, clock, trafficOn(await cluster.net.stats()));
  }

  /** What was seen so far. Rejects if the counters or the connections cannot be read. */
  async seen(): Promise<LinksNote> {
    return {
      used: trafficOn(await this.#cluster.net.stats()) > this.#before,
      detours: (await this.#cluster.detours?.()) ?? [],
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new Error('the links are no longer watched'));
    await this.#loop;
  }

  async #watch(): Promise<void> {
    const { signal } = this.#stop;
    while (this.#cluster.detours !== undefined && !signal.aborted) {
      const beganNs = this.#clock.now();
      // A search that fails now may work later. If none does, `seen` rejects with the reason.
      await this.#cluster.detours().catch(() => undefined);
      const tookMs = (this.#clock.now() - beganNs) / NS_PER_MS;
      await this.#clock.sleep(Math.max(PAUSE_MS, PAUSE_FACTOR * tookMs), signal).catch(() => undefined);
    }
  }
}

/** Everything the nodes sent since the start of the run, delivered or not. */
function trafficOn(links: readonly LinkStats[]): number {
  return links.reduce(
    (sum, { deliveredChunks, stalledChunks, resets, delayedChunks, disturbedChunks }) =>
      sum + deliveredChunks + stalledChunks + resets + delayedChunks + disturbedChunks,
    0,
  );
}
