/** Measures the machines of the nodes, if they are others than this one, as with a remote engine or over ssh. */
import { readFile } from 'node:fs/promises';
import type { Node } from '../../../src/control/cluster.js';
import { NS_PER_MS, type Clock } from '../../../src/time/clock.js';
import { callOff } from '../../../src/time/within.js';
import { isOverloaded, PRESSURE_FILES, stalledMsIn, type ProcessorTimes } from './overload-watch.js';

/** Most recoveries are over by then, and need no measurement. */
const DELAY_MS = 5000;
const INTERVAL_MS = 3000;
/** A container sees this file of its host. */
const STAT = '/proc/stat';
const MS_PER_TICK = 10;
/** The kernel derives the time of its boot from two clocks, so that varies a little. */
const BOOT_LEEWAY_S = 2;

type Host = Pick<Node, 'exec'>;

interface Stat extends ProcessorTimes {
  readonly bootS: number;
}

/** Calls `onOverload` with the length of each interval in which one of those machines was overloaded. */
export class HostWatch implements Disposable {
  readonly #over = new AbortController();

  constructor(
    nodes: readonly Host[],
    private readonly clock: Pick<Clock, 'now' | 'sleep'>,
    private readonly onOverload: (ms: number) => void,
    private readonly readOwn = () => readFile(STAT, 'utf8'),
  ) {
    // It ends with the abort of a sleep, or with a history that cannot be written, which fails the run anyway.
    this.#watch(nodes).catch(() => undefined);
  }

  [Symbol.dispose](): void {
    callOff(this.#over);
  }

  async #watch(nodes: readonly Host[]): Promise<void> {
    const { clock } = this;
    const { signal } = this.#over;
    await clock.sleep(DELAY_MS, signal);
    const own = statIn(await this.readOwn().catch(() => ''));
    const isOwn = (stat: Stat | undefined): boolean =>
      Math.abs(Number(stat?.bootS) - Number(own?.bootS)) <= BOOT_LEEWAY_S;
    let sinceNs = clock.now();
    let before = await Promise.all(nodes.map(statOf));
    // A node that is down has no answer, but the others tell where the nodes run.
    while (!before.some(isOwn) && !signal.aborted) {
      await clock.sleep(INTERVAL_MS, signal);
      const nowNs = clock.now();
      const after = await Promise.all(nodes.map(statOf));
      const ms = Math.round((nowNs - sinceNs) / NS_PER_MS);
      const wasOverloaded = before.some((earlier, i) => earlier && after[i] && isOverloaded(earlier, after[i], ms));
      if (wasOverloaded && !signal.aborted) this.onOverload(ms);
      [sinceNs, before] = [nowNs, after];
    }
  }
}

/** Undefined if the node is down, or cannot run the command. */
async function statOf(node: Host): Promise<Stat | undefined> {
  try {
    return statIn((await node.exec(['cat', STAT, ...PRESSURE_FILES])).stdout);
  } catch {
    return undefined;
  }
}

function statIn(text: string): Stat | undefined {
  const ticks = /^cpu +(.+)$/m.exec(text)?.[1]?.split(' ').map(Number);
  if (ticks === undefined) return undefined;
  const [user = 0, nice = 0, system = 0, idle = 0, waiting = 0, irq = 0, softIrq = 0, stolen = 0] = ticks;
  const spare = nice + idle + waiting;
  return {
    bootS: Number(/^btime (\d+)$/m.exec(text)?.[1]),
    processors: text.match(/^cpu\d/gm)?.length ?? 1,
    totalMs: MS_PER_TICK * (spare + user + system + irq + softIrq + stolen),
    spareMs: MS_PER_TICK * spare,
    waitedMs: 0,
    stalledMs: stalledMsIn(text),
  };
}
