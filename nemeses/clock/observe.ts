import { messageOf, NS_PER_MS, type Node, type NodeStatus, type Run } from '../../src/index.js';

const ANSWER_MS = 400;
/** A baseline is the best of so many readings, if they come within so many milliseconds. */
const BASELINE_READINGS = 5;
const BASELINE_MS = 600;
/** Both clocks are read in whole milliseconds. */
const ROUNDING_MS = 1;

/**
 * How far a node's wall clock is ahead of the controller's, milliseconds, and how much that may be wrong: half of the
 * round trip.
 */
export interface Reading {
  readonly offsetMs: number;
  readonly errorMs: number;
  /** The middle of the round trip, nanoseconds of the run. */
  readonly atNs: number;
}

/** What a clock shows before anybody moves it. */
export type Baseline = Omit<Reading, 'atNs'>;

/**
 * Asks a node for its clock: by its status; of a system whose status has none, as the node reads it from the program;
 * or else by a command on the node, which is told what the program is told. Undefined if it is down or paused, or does
 * not answer in time. `onFailure` gets the reason if a running node gives no reading.
 */
export async function readClock(
  run: Run,
  node: Node,
  signal: AbortSignal,
  onFailure?: (why: string) => void,
): Promise<Reading | undefined> {
  if ((await node.state()) !== 'running') return undefined;
  const inTime = run.clock.within(ANSWER_MS, signal);
  let status: NodeStatus | undefined;
  try {
    const reading = await timed(run, async () => (status = await run.system.status?.(node, run, inTime))?.wallMs);
    if (reading !== undefined) return reading;
    if (status !== undefined || run.system.status === undefined)
      return (await timed(run, async () => node.programWallMs?.())) ?? (await timed(run, () => dateOn(node)));
    onFailure?.(`it gave no status within ${ANSWER_MS} ms`);
  } catch (error) {
    onFailure?.(messageOf(error).replace(`${node.name}: `, ''));
  }
  return undefined;
}

/** What a question for the time gave, with how long it took. */
async function timed(run: Run, ask: () => Promise<number | undefined>): Promise<Reading | undefined> {
  const [askedMs, askedNs] = [run.clock.wallMs(), run.clock.now()];
  const wallMs = await ask();
  const takenNs = run.clock.now() - askedNs;
  if (wallMs === undefined || !Number.isFinite(wallMs)) return undefined;
  return {
    offsetMs: wallMs - (askedMs + takenNs / NS_PER_MS / 2),
    errorMs: takenNs / NS_PER_MS / 2 + ROUNDING_MS,
    atNs: askedNs + takenNs / 2,
  };
}

/**
 * Of several readings the one with the shortest round trip: it is no more wrong than that allows, which cannot be said
 * of a mean or a median on a busy machine. Of a node that gives none: that it is right.
 */
export async function baselineOf(run: Run, node: Node, signal: AbortSignal): Promise<Baseline> {
  const deadlineNs = run.clock.now() + BASELINE_MS * NS_PER_MS;
  let best: Baseline = { offsetMs: 0, errorMs: Infinity };
  for (let i = 0; i < BASELINE_READINGS && run.clock.now() < deadlineNs; i++) {
    const reading = await readClock(run, node, signal);
    if (reading === undefined) break;
    if (reading.errorMs < best.errorMs) best = reading;
  }
  return best.errorMs === Infinity ? { offsetMs: 0, errorMs: ROUNDING_MS } : best;
}

async function dateOn(node: Node): Promise<number> {
  const { exitCode, stdout } = await node.exec(['date', '+%s%3N'], { timeoutMs: ANSWER_MS });
  // BusyBox and BSD do not know %N, and print seconds.
  if (exitCode === 0 && /^\d{13}$/.test(stdout.trim())) return Number(stdout);
  throw new Error('the node has no date command that prints milliseconds');
}

/** Beyond what the round trip explains, milliseconds. */
const SLACK_MS = 5;
/** Of two offsets that alternate, so many readings see both, or one is missing. */
const ENOUGH = 10;
/** Two readings of a drifting clock are this far apart at least. */
const APART_MS = 250;
const MOST_READINGS = 120;

/** Whether a reading differs from the baseline by more than their round trips explain. */
export function hasMoved(reading: Reading, baseline: Baseline): boolean {
  return Math.abs(reading.offsetMs - baseline.offsetMs) > reading.errorMs + baseline.errorMs + SLACK_MS;
}

/** Gathers readings of one clock until they show what it is to show. */
export interface Watch {
  take(reading: Reading): void;
  readonly shown: boolean;
  /** Whether the clock shows it; undefined if the readings do not tell, or there are none. */
  readonly verdict: boolean | undefined;
  /** What was seen, in words; undefined if there are no readings. */
  readonly evidence: string | undefined;
}

/**
 * Waits for each of the expected offsets from the baseline. A reading counts for one if its round trip and the
 * baseline's explain the difference, and if neither another expected offset nor one of `others` is explained as well: a
 * slow answer proves nothing.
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
    return this.#telling >= (this.expected.length > 1 ? ENOUGH : 1) ? false : undefined;
  }

  get evidence(): string | undefined {
    if (this.shown) return `${this.word}: ${this.#met.join(' and ')} ms`;
    if (this.#best === undefined) return undefined;
    const [offset, error] = [
      Math.round(this.#best.offsetMs - this.baseline.offsetMs),
      Math.ceil(this.#errorOf(this.#best)),
    ];
    return this.verdict === false
      ? `shows ${offset} ms (give or take ${error}), not ${[...this.#missing].map(Math.round).join(' or ')}`
      : `answers too slowly to tell: ${offset} ms, give or take ${error}`;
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
 * Waits for two readings between which the clock has gained or lost what its rate (seconds it shows for each true one)
 * makes of the time, beyond what the round trips explain.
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
    return this.shown ? true : this.#telling === undefined ? undefined : false;
  }

  get evidence(): string | undefined {
    if (this.#readings.length === 0) return undefined;
    return this.#shown ?? this.#telling ?? 'was not seen long enough to tell';
  }

  take(reading: Reading): void {
    for (const before of this.#readings) this.#compare(before, reading);
    if (this.#readings.length < MOST_READINGS) this.#readings.push(reading);
  }

  #compare(before: Reading, after: Reading): void {
    const passedMs = (after.atNs - before.atNs) / NS_PER_MS;
    if (passedMs < APART_MS || this.shown) return;
    const excess = this.rate - 1;
    const grown = after.offsetMs - before.offsetMs;
    // What the clock gained while the question was under way is as uncertain as the moment of the answer.
    const error = (before.errorMs + after.errorMs) * (1 + Math.abs(excess)) + SLACK_MS;
    if (Math.abs(excess * passedMs) <= 2 * error) return;
    const words = `${grown < 0 ? 'lost' : 'gained'} ${Math.round(Math.abs(grown))} ms in ${Math.round(passedMs)} ms`;
    if (Math.abs(grown - excess * passedMs) <= error)
      this.#shown = `${words}, as ${this.rate} times the true speed does`;
    else this.#telling = `${words}, where ${this.rate} times the true speed makes ${Math.round(excess * passedMs)} ms`;
  }
}
