import {
  messageOf,
  NS_PER_MS,
  stretched,
  type Node,
  type NodeStatus,
  type ProgramState,
  type Run,
} from '../../src/internal.js';
import type { SeenClocks } from './use.js';

const ANSWER_MS = 400;
/** Both clocks are read in whole milliseconds. */
export const ROUNDING_MS = 1;

/** How far a node's wall clock is ahead of the controller's. The margin of error is half the round trip. */
export interface Reading {
  readonly offsetMs: number;
  readonly errorMs: number;
  /** The midpoint of the round trip, on the run's clock. */
  readonly atNs: number;
  /** Set if the program has reported this time by itself. */
  readonly isOwn?: true;
}

/** A clock's reading before the fault. */
export interface Baseline extends Omit<Reading, 'atNs'> {
  readonly seen?: SeenClocks | undefined;
}

/**
 * Reads a node's clock from the system's status, or failing that from the program's processes. `date` is only for a
 * cluster that omits `programWallMs`, and so vouches for it. Returns undefined if the node is stopped, paused or too
 * slow. If a running node yields no reading, `onFailure` receives the reason.
 */
export async function readClock(
  run: Run,
  node: Node,
  signal: AbortSignal,
  onFailure?: (why: string) => void,
): Promise<Reading | undefined> {
  if ((await stateOf(node)) !== 'running') return undefined;
  const inTime = run.clock.within(ANSWER_MS, signal);
  let status: NodeStatus | undefined;
  try {
    const reading = await timed(run, async () => {
      status = await run.system.status?.(node, run, inTime);
      return status?.wallMs;
    });
    if (reading !== undefined) return { ...reading, isOwn: true };
    if (status !== undefined || run.system.status === undefined)
      return await timed(run, () => node.programWallMs?.() ?? dateOn(node));
    onFailure?.(`it returned no status within ${stretched(ANSWER_MS)} ms`);
  } catch (error) {
    onFailure?.(messageOf(error).replace(`${node.name}: `, ''));
  }
  return undefined;
}

/** Times a request for the node's clock and converts the response to a reading. */
async function timed(run: Run, ask: () => Promise<number | undefined>): Promise<Reading | undefined> {
  const askedMs = run.clock.wallMs();
  const askedNs = run.clock.now();
  const wallMs = await ask();
  const takenNs = run.clock.now() - askedNs;
  if (wallMs === undefined || !Number.isFinite(wallMs)) return undefined;
  return {
    offsetMs: wallMs - (askedMs + takenNs / NS_PER_MS / 2),
    errorMs: takenNs / NS_PER_MS / 2 + ROUNDING_MS,
    atNs: askedNs + takenNs / 2,
  };
}

async function dateOn(node: Node): Promise<number> {
  const { exitCode, stdout } = await node.exec(['date', '+%s%3N'], { timeoutMs: ANSWER_MS });
  // BusyBox and BSD do not support %N, and print seconds.
  if (exitCode === 0 && /^\d{13}$/.test(stdout.trim())) return Number(stdout);
  throw new Error('the node has no date command that prints milliseconds');
}

/** The tolerance added to the error from the round trip. */
const SLACK_MS = 5;
/** If one of two alternating offsets has not appeared after this many readings, it counts as missing. */
const STROBE_READINGS = 10;
/** The minimum time between the two readings that measure a drift. */
const APART_MS = 250;
const MAX_READINGS = 120;

/** Whether a reading differs from the baseline by more than their round trips explain. */
export function hasMoved(reading: Reading, baseline: Baseline): boolean {
  return Math.abs(reading.offsetMs - baseline.offsetMs) > reading.errorMs + baseline.errorMs + SLACK_MS;
}

/** Collects readings of one clock until they confirm the expected change. */
export interface Watch {
  take(reading: Reading): void;
  readonly shown: boolean;
  /** Whether the change is confirmed. Undefined if the readings are inconclusive or there are none. */
  readonly verdict: boolean | undefined;
  /** A description of the readings, or undefined if there are none. */
  readonly evidence: string | undefined;
}

/**
 * Waits for each expected offset from the baseline. A reading confirms an offset only if no other offset in `expected`
 * or `others` lies within the combined margin of error, so a slow response proves nothing.
 */
export class OffsetWatch implements Watch {
  readonly #missing: Set<number>;
  readonly #met: number[] = [];
  #telling = 0;
  #best: Reading | undefined;

  constructor(
    private readonly word: string,
    private readonly baseline: Baseline,
    private readonly expected: readonly number[],
    private readonly others: readonly number[],
  ) {
    this.#missing = new Set(expected);
  }

  get shown(): boolean {
    return this.#missing.size === 0;
  }

  get verdict(): boolean | undefined {
    if (this.shown) return true;
    return this.#telling >= (this.expected.length > 1 ? STROBE_READINGS : 1) ? false : undefined;
  }

  get evidence(): string | undefined {
    if (this.shown) return `${this.word}: ${this.#met.join(' and ')} ms`;
    if (this.#best === undefined) return undefined;
    const offset = Math.round(this.#best.offsetMs - this.baseline.offsetMs);
    const error = Math.ceil(this.#errorOf(this.#best));
    return this.verdict === false
      ? `shows ${offset} ms (give or take ${error}), not ${[...this.#missing].map(Math.round).join(' or ')}`
      : `responds too slowly to measure: ${offset} ms, give or take ${error}`;
  }

  take(reading: Reading): void {
    if (reading.errorMs < (this.#best?.errorMs ?? Infinity)) this.#best = reading;
    const offset = reading.offsetMs - this.baseline.offsetMs;
    const explained = [...new Set([...this.expected, ...this.others])].filter(
      (candidate) => Math.abs(offset - candidate) <= this.#errorOf(reading),
    );
    if (explained.length > 1) return;
    this.#telling += 1;
    const [only] = explained;
    if (only !== undefined && this.#missing.delete(only)) this.#met.push(Math.round(offset));
  }

  #errorOf({ errorMs }: Reading): number {
    return errorMs + this.baseline.errorMs + SLACK_MS;
  }
}

/**
 * Waits for two readings between which the clock gained or lost the time that `rate` predicts, and more than the round
 * trips could explain. `rate` is in clock seconds per true second.
 */
export class DriftWatch implements Watch {
  readonly #readings: Reading[] = [];
  #shown: string | undefined;
  #telling: string | undefined;

  constructor(private readonly rate: number) {}

  get shown(): boolean {
    return this.#shown !== undefined;
  }

  get verdict(): boolean | undefined {
    if (this.shown) return true;
    return this.#telling === undefined ? undefined : false;
  }

  get evidence(): string | undefined {
    if (this.#readings.length === 0) return undefined;
    return this.#shown ?? this.#telling ?? 'was not observed long enough to measure';
  }

  take(reading: Reading): void {
    for (const before of this.#readings) this.#compare(before, reading);
    if (this.#readings.length < MAX_READINGS) this.#readings.push(reading);
  }

  #compare(before: Reading, after: Reading): void {
    const passedMs = (after.atNs - before.atNs) / NS_PER_MS;
    if (passedMs < APART_MS || this.shown) return;
    const excess = this.rate - 1;
    const grown = after.offsetMs - before.offsetMs;
    // The clock also drifts during each round trip, which adds to the error.
    const error = (before.errorMs + after.errorMs) * (1 + Math.abs(excess)) + SLACK_MS;
    if (Math.abs(excess * passedMs) <= 2 * error) return;
    const words = `${grown < 0 ? 'lost' : 'gained'} ${Math.round(Math.abs(grown))} ms in ${Math.round(passedMs)} ms`;
    if (Math.abs(grown - excess * passedMs) <= error)
      this.#shown = `${words}, as expected at ${this.rate} times the true speed`;
    else this.#telling = `${words}, but ${this.rate} times the true speed predicts ${Math.round(excess * passedMs)} ms`;
  }
}

/** If the state cannot be read, the node counts as running, so that its clock is still watched and reset. */
export function stateOf(node: Node): Promise<ProgramState> {
  return node.state().catch(() => 'running');
}
