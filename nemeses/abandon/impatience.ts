import {
  ABANDONED,
  canonical,
  changesData,
  FaultlineError,
  NS_PER_MS,
  Random,
  type Call,
  type Client,
  type Outcome,
  type Run,
} from '../../src/internal.js';
import { CallSockets, type WatchedCall } from './call-sockets.js';
import { atMoment } from './moment.js';

/** The random parameters of a fault. */
export interface Temper {
  readonly share: number;
  readonly seed: number;
}

/** When a write is given up, as a fraction of the recent latency. Before that, a server has hardly begun. */
const MOMENT = { least: 0.3, most: 1.4 };
/** A key without an acknowledged write has nothing to lose, so it gets only this part of the share. */
const EMPTY_KEY_FACTOR = 1 / 3;
/** How many latencies of each operation count as recent. */
const RECENT = 8;
/** Every unknown outcome makes a history harder to check, so one fault causes at most this many. */
export const MAX_ABANDONED = 60;
/** The least time between two abandoned writes. At a high rate, they would otherwise all fall on a few keys. */
const GAP_MS = 10;

/** What a successful write has shown. */
interface Sample {
  readonly latencyNs: number;
  /** Whether its request was seen to leave. That of a native driver or another program is not. */
  readonly wasSeen: boolean;
}

/** A write that will be given up unless it ends first. */
interface Choice {
  readonly afterNs: number;
  /** Whether its request would be seen to leave. */
  readonly isVisible: boolean;
}

/** Makes the calls of the clients during one fault, and gives some of their writes up. */
export class Impatience implements Disposable {
  /** `sent` counts the abandoned writes whose request was seen to leave. */
  readonly counts = { writes: 0, abandoned: 0, sent: 0 };
  readonly #run: Run;
  readonly #share: number;
  readonly #random: Random;
  readonly #sockets: CallSockets;
  /** By operation. They are taken during the fault, because the load may be different then. */
  readonly #samples = new Map<string, readonly Sample[]>();
  /** The keys on which a write has succeeded during the fault. */
  readonly #written = new Set<Call['key']>();
  /** How often each write has been drawn for. */
  readonly #draws = new Map<string, number>();
  /** The threads that have given a write up, and have made no call with a new client yet. */
  readonly #reopening = new Set<number>();
  #restsUntilNs = 0;
  #isOver = false;

  constructor({ share, seed }: Temper, run: Run) {
    this.#run = run;
    this.#share = share;
    this.#random = Random.fromSeed(seed);
    this.#sockets = new CallSockets(run);
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
    this.#sockets[Symbol.dispose]();
  }

  async invoke(client: Client, call: Call, signal: AbortSignal, thread: number): Promise<Outcome> {
    this.#reopening.delete(thread);
    using watched = this.#sockets.watch();
    if (!mayBeAbandoned(call, this.#run)) return await watched.run(() => client.invoke(call, signal));
    this.counts.writes++;
    const perform = (limit: AbortSignal): Promise<Outcome> => watched.run(() => client.invoke(call, limit));
    const choice = this.#choose(call);
    const outcome =
      choice === undefined
        ? await this.#measure(call, watched, () => perform(signal))
        : await this.#race(choice, watched, thread, (givenUp) => perform(AbortSignal.any([signal, givenUp])));
    if (outcome?.type === 'ok') this.#written.add(call.key);
    return outcome;
  }

  /** A write's luck depends on what it writes, so that it stays the same if shrinking removes other calls. */
  #choose({ f, key, value }: Call): Choice | undefined {
    const samples = this.#samples.get(f);
    if (samples === undefined || !this.#hasRoom) return undefined;
    const write = canonical([f, key, value]);
    const earlier = this.#draws.get(write) ?? 0;
    this.#draws.set(write, earlier + 1);
    const random = this.#random.fork(write).fork(earlier);
    if (random.float() >= this.#shareOf(key)) return undefined;
    const fraction = MOMENT.least + random.float() * (MOMENT.most - MOMENT.least);
    return { afterNs: fraction * medianLatencyNs(samples), isVisible: samples.every(({ wasSeen }) => wasSeen) };
  }

  #shareOf(key: Call['key']): number {
    // A short fault at a low rate has few chances to take effect.
    if (this.counts.abandoned === 0) return 1;
    return this.#written.has(key) ? this.#share : this.#share * EMPTY_KEY_FACTOR;
  }

  /** Half of the clients keep working, however long a new one takes to open. */
  get #hasRoom(): boolean {
    const { clock, concurrency } = this.#run;
    if (this.#isOver || this.counts.abandoned >= MAX_ABANDONED) return false;
    return clock.now() >= this.#restsUntilNs && 2 * this.#reopening.size < concurrency;
  }

  /** Only writes that are left alone are measured. Of the others, only the quick ones end. */
  async #measure({ f }: Call, watched: WatchedCall, perform: () => Promise<Outcome>): Promise<Outcome> {
    const { clock } = this.#run;
    const startNs = clock.now();
    const outcome = await perform();
    if (outcome?.type !== 'ok') return outcome;
    const sample = { latencyNs: clock.now() - startNs, wasSeen: watched.hasSent };
    this.#samples.set(f, [...(this.#samples.get(f) ?? []), sample].slice(-RECENT));
    return outcome;
  }

  /** Returns the outcome of a write if it ends before its moment, and otherwise gives it up. */
  async #race(
    { afterNs, isVisible }: Choice,
    watched: WatchedCall,
    thread: number,
    perform: (givenUp: AbortSignal) => Promise<Outcome>,
  ): Promise<Outcome> {
    const { clock } = this.#run;
    const startNs = clock.now();
    const givenUp = new AbortController();
    const calling = perform(givenUp.signal);
    using moment = atMoment(clock, startNs + afterNs);
    const isDue = await Promise.race([calling.then(() => false), moment.reached.then(() => true)]);
    const isUnsent = isVisible && !watched.hasSent;
    if (!isDue || isUnsent || !this.#hasRoom) return await calling;

    this.#count(thread, watched.hasSent);
    const message = `the client gave up after ${showMs((clock.now() - startNs) / NS_PER_MS)}`;
    watched.freeze();
    givenUp.abort(new FaultlineError(ABANDONED, message));
    // A client that heeds its signal says which node it asked. Its outcome may be a misreading of the abort.
    const late = await Promise.race([calling.catch(() => undefined), clock.turn() ?? clock.sleep(0)]);
    watched.hangUp();
    const { node, requests } = late ?? {};
    const error = { code: ABANDONED, message };
    return { type: 'info', error, ...(node !== undefined && { node }), ...(requests && { requests }) };
  }

  #count(thread: number, wasSent: boolean): void {
    this.counts.abandoned++;
    if (wasSent) this.counts.sent++;
    this.#reopening.add(thread);
    this.#restsUntilNs = this.#run.clock.now() + GAP_MS * NS_PER_MS;
  }
}

/** A call that takes data out, such as a dequeue, is spared. Each one with an unknown outcome would excuse a loss. */
function mayBeAbandoned(call: Call, { operations }: Run): boolean {
  const result = operations?.[call.f]?.result;
  const takesData = call.value === null && (result === 'number' || result === 'list');
  return changesData(call, operations) && !takesData;
}

function medianLatencyNs(samples: readonly Sample[]): number {
  const sorted = samples.map(({ latencyNs }) => latencyNs).sort((a, b) => a - b);
  return sorted[(sorted.length - 1) >> 1] ?? 0;
}

function showMs(ms: number): string {
  return `${ms < 10 ? ms.toPrecision(2) : Math.round(ms)} ms`;
}
