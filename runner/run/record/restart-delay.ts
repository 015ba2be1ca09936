import { labelOf, type Node } from '../../../src/control/cluster.js';
import type { Run } from '../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { interceptRestarts } from './intercept-restarts.js';

const POLL_MS = 500;
/** A shell reports SIGTERM as this exit code. */
const TERMINATED = 143;

/** Keeps each node down for the `restartDelayMs` of its system, whichever fault or phase wants to start it again. */
export class RestartDelay implements Disposable {
  /** When each stopped node was first seen to be down. */
  readonly #downNs = new Map<Node, number>();
  readonly #stop = new AbortController();
  readonly #over: AbortSignal;

  constructor(
    private readonly run: Pick<Run, 'cluster' | 'clock' | 'log'>,
    private readonly delayMs: number,
    signal: AbortSignal,
  ) {
    this.#over = AbortSignal.any([signal, this.#stop.signal]);
    for (const node of run.cluster.nodes.filter(({ restartsByItself }) => restartsByItself !== true)) {
      interceptRestarts(node, async (restart) => {
        await this.#wait(node);
        await restart();
        this.#downNs.delete(node);
      });
      void this.#watch(node);
    }
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #wait(node: Node): Promise<void> {
    const { clock, log } = this.run;
    const downNs = await this.#look(node);
    if (downNs === undefined || (await hasShutDown(node))) return;
    const leftMs = Math.ceil(this.delayMs - (clock.now() - downNs) / NS_PER_MS);
    if (leftMs <= 0) return;
    log(`${labelOf(node)} stays down for another ${leftMs} ms, because of restartDelayMs`);
    await clock.sleep(leftMs, this.#over).catch(() => undefined);
  }

  async #watch(node: Node): Promise<void> {
    while (!this.#over.aborted) {
      await this.#look(node).catch(() => undefined);
      await this.run.clock.sleep(POLL_MS, this.#over).catch(() => undefined);
    }
  }

  /** Returns since when a node is down, if it is. */
  async #look(node: Node): Promise<number | undefined> {
    if ((await node.state()) !== 'stopped') this.#downNs.delete(node);
    else if (!this.#downNs.has(node)) this.#downNs.set(node, this.run.clock.now());
    return this.#downNs.get(node);
  }
}

/** A program that shuts down cleanly gives up its sessions and leases. */
async function hasShutDown(node: Node): Promise<boolean> {
  const { code, signal } = (await node.lastEnd()) ?? {};
  return code === 0 || code === TERMINATED || signal === 'SIGTERM';
}
