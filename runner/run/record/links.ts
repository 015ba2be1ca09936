import type { Cluster } from '../../../src/control/cluster.js';
import type { Detour, LinkStats } from '../../../src/control/links.js';
import { messageOf } from '../../../src/errors.js';
import type { Run } from '../../../src/plugin/system.js';
import { NS_PER_MS, type Clock } from '../../../src/time/clock.js';
import { waitUntil } from '../../../src/time/wait.js';
import { defined } from '../../shared/defined.js';
import type { Recording } from './recording.js';

/** How the nodes used the links between them from the load phase to the end: the runner's note `links`. */
export interface LinksNote {
  /** Whether the nodes sent anything over the links. */
  readonly used: boolean;
  /** Connections between nodes that bypass the links. */
  readonly detours: readonly Detour[];
  /** Why there may have been others. See `Cluster.unwatched`. */
  readonly unwatched?: string;
}

/** Minimum pause between scans for connections that bypass the links, in milliseconds. */
const PAUSE_MS = 250;
/** The pause is this many times as long as the search before it, up to a maximum. */
const PAUSE_FACTOR = 30;
const MAX_PAUSE_MS = 3000;

/** Starts to watch the links, if the faults of a run act on them. */
export async function watchLinks(recording: Recording): Promise<LinkUse | undefined> {
  const { cluster, clock } = recording.run;
  const hasLinkFaults = recording.parts.nemeses.some(({ needs }) => needs.some((need) => need.startsWith('link')));
  if (!hasLinkFaults || cluster.nodes.length === 1) return undefined;
  return LinkUse.begin(cluster, clock).catch((error: unknown) => useUnknown(recording, error));
}

/** Notes in the history how the links were used. */
export async function noteLinks(recording: Recording, links: LinkUse): Promise<void> {
  const note = await links.seen().catch((error: unknown) => useUnknown(recording, error));
  if (note === undefined) return;
  // The adapters of the bundled systems are known to use only the links, so they need no watch.
  const { used, detours } = note;
  recording.recorder.note('runner', 'links', recording.parts.traits.isBundled ? { used, detours } : note);
}

function useUnknown(recording: Recording, error: unknown): undefined {
  recording.trouble(`could not determine whether the nodes use the links between them: ${messageOf(error)}`);
}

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

  /** Returns the observations so far. Rejects if the counters or connections cannot be read. */
  async seen(): Promise<LinksNote> {
    return {
      used: trafficOn(await this.#cluster.net.stats()) > this.#before,
      detours: (await this.#cluster.detours?.()) ?? [],
      ...defined({ unwatched: await this.#cluster.unwatched?.() }),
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
      await Promise.allSettled([this.#cluster.detours(), this.#cluster.unwatched?.()]);
      const tookMs = (this.#clock.now() - beganNs) / NS_PER_MS;
      await this.#clock
        .sleep(Math.min(MAX_PAUSE_MS, Math.max(PAUSE_MS, PAUSE_FACTOR * tookMs)), signal)
        .catch(() => undefined);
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

/** Time limit for probes to arrive on all links, in milliseconds. */
const PASS_MS = 5000;

/**
 * Probes every directed link until each delivers a message. Returns a description of the dead links or of the probe
 * error, or undefined if all work. Each fault verifies only its own links; this checks all of them while no fault is
 * active.
 */
export async function unhealthyLinks(run: Run, signal: AbortSignal): Promise<string | undefined> {
  let dead: readonly string[] = [];
  const allCarry = async (): Promise<boolean> => {
    dead = (await run.cluster.net.probe())
      .filter(({ received }) => received === 0)
      .map(({ from, to }) => `${from} -> ${to}`);
    return dead.length === 0;
  };
  try {
    await waitUntil('working links', allCarry, { clock: run.clock, timeoutMs: PASS_MS, intervalMs: 50, signal });
    return undefined;
  } catch (error) {
    return dead.length > 0
      ? `nothing arrives on ${dead.join(', ')}`
      : `the links could not be probed: ${messageOf(error)}`;
  }
}
