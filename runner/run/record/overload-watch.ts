import { readFileSync } from 'node:fs';
import { cpus, getPriority } from 'node:os';
import { NS_PER_MS, type Clock } from '../../../src/time/clock.js';
import type { Plan } from '../../store/schema.js';

/** Counters of the machine, in milliseconds since any fixed moment. */
export interface ProcessorTimes {
  readonly processors: number;
  /** The time of all processors together, and the part of it that was to be had. */
  readonly totalMs: number;
  readonly spareMs: number;
  /** How long this process has waited for a processor while it was ready to run. */
  readonly waitedMs: number;
  /** How long all work on the machine has stood still for lack of memory or of disk time, if that is known. */
  readonly stalledMs?: number;
}

const INTERVAL_MS = 1000;
/** An average over this time discounts short bursts, such as an engine's last work on the removed nodes. */
const SAMPLE_MS = 4000;
/** With less spare time than this share of one processor, nodes have to queue. */
export const LEAST_SPARE = 0.2;
/** Under a container's limit, this process waits for such a share of the time although processors are idle. */
export const MOST_WAITING = 0.25;
/** A machine that swaps, or whose disk is saturated, stands still for such a share of the time with idle processors. */
export const MOST_STALLED = 0.5;
/** See the Linux kernel's "Pressure Stall Information". A container sees these files of its host. */
export const PRESSURE_FILES = ['/proc/pressure/memory', '/proc/pressure/io'] as const;

/** Measures the machine once a second, and calls `onOverload` with the length of each interval of overload. */
export class OverloadWatch implements Disposable {
  #since: number;
  #before: ProcessorTimes;
  #cancel: () => void;

  constructor(
    private readonly clock: Pick<Clock, 'now' | 'after'>,
    private readonly onOverload: (ms: number) => void,
    private readonly read = machineTimes,
  ) {
    this.#since = clock.now();
    this.#before = read();
    this.#cancel = clock.after(INTERVAL_MS, () => this.#measure());
  }

  [Symbol.dispose](): void {
    this.#cancel();
  }

  #measure(): void {
    const now = this.clock.now();
    const times = this.read();
    const ms = (now - this.#since) / NS_PER_MS;
    const wasOverloaded = isOverloaded(this.#before, times, ms);
    this.#since = now;
    this.#before = times;
    this.#cancel = this.clock.after(INTERVAL_MS, () => this.#measure());
    if (wasOverloaded) this.onOverload(Math.round(ms));
  }
}

/** Whether a run can still measure the machine once its nodes are gone, and before it is judged. */
export function canMeasureWithoutNodes(plan: Plan, isInterrupted: boolean): boolean {
  return plan.ownership.processes === 'ours' && plan.keepRunning !== true && !isInterrupted;
}

/** Measures the machine for a few seconds, and returns whether it was overloaded on average. */
export async function staysOverloaded(clock: Pick<Clock, 'now' | 'sleep'>, read = machineTimes): Promise<boolean> {
  const since = clock.now();
  const before = read();
  await clock.sleep(SAMPLE_MS);
  return isOverloaded(before, read(), (clock.now() - since) / NS_PER_MS);
}

export function isOverloaded(before: ProcessorTimes, after: ProcessorTimes, ms: number): boolean {
  if (after.waitedMs - before.waitedMs > MOST_WAITING * ms) return true;
  if (Number(after.stalledMs) - Number(before.stalledMs) > MOST_STALLED * ms) return true;
  const totalMs = after.totalMs - before.totalMs;
  // Some sandboxes report no times.
  if (totalMs <= 0) return false;
  const spareProcessors = (after.processors * (after.spareMs - before.spareMs)) / totalMs;
  return spareProcessors < LEAST_SPARE;
}

/** Adds up the time of complete stalls in the text of PRESSURE_FILES. */
export function stalledMsIn(text: string): number {
  return text.matchAll(/^full .* total=(\d+)$/gm).reduce((sum, [, us]) => sum + Number(us) / 1000, 0);
}

function machineTimes(): ProcessorTimes {
  return { ...processorTimes(), stalledMs: stalledMsIn(PRESSURE_FILES.map(readOrEmpty).join('')) };
}

/** Leaves out memory and disks. */
export function processorTimes(): ProcessorTimes {
  const all = cpus().map(({ times }) => times);
  const sum = (kind: keyof (typeof all)[number]): number => all.reduce((total, times) => total + times[kind], 0);
  // Programs with a low priority give way, unless the run has one too.
  const yieldingMs = getPriority() <= 0 ? sum('nice') : 0;
  return {
    processors: all.length,
    totalMs: sum('user') + sum('nice') + sum('sys') + sum('irq') + sum('idle'),
    spareMs: sum('idle') + yieldingMs,
    waitedMs: waitedMs(),
  };
}

/** How long the main thread has waited for a processor. Only Linux tells. */
export function waitedMs(): number {
  const [, waitedNs = 0] = readOrEmpty('/proc/self/schedstat').split(' ');
  return Number(waitedNs) / NS_PER_MS;
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
