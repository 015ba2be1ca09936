/**
 * Raises the load while a round begins, so that its first fault meets a busy system.
 *
 * A burst adds no clients, and each client has one call at a time, so no rate can pile up more calls than the usual one
 * does in an outage. What remains to protect is the runner's punctuality, the timeouts, and the length of the history.
 */
import { isClientOp, isLongReader, type Op, type ProcessId } from '../../../../src/history/op.js';
import { NS_PER_MS, NS_PER_S, type Clock } from '../../../../src/time/clock.js';
import { BURST, type BurstNote } from '../../../store/burst-note.js';
import { hasBurst, type Round } from '../../../store/rounds.js';
import { OverloadWatch, processorTimes, type ProcessorTimes } from '../overload-watch.js';
import type { Recorder } from '../recorder.js';

/** A burst ends at the first of these limits, even if its round goes on. */
export const LONGEST_BURST = { ms: 3000, operations: 5000 };
/** All bursts of a run have this many operations, and this share of what the usual rate allows. */
export const ALL_BURSTS = { operations: 30_000, share: 0.5 };
/** A burst begins at more operations a second than the runner can make. */
const FIRST_RATE = 20_000;
/** How often the rate is adjusted. A timer that takes twice as long shows that the faults would be late too. */
const TICK_MS = 50;
/** A call that takes this share of its timeout shows that the system is near its limit. */
export const SLOW_SHARE = 0.25;

export interface BurstSetting {
  readonly clock: Clock;
  readonly recorder: Pick<Recorder, 'note'>;
  /** The operations a second outside of bursts. */
  readonly usualRate: number;
  readonly callTimeoutMs: number;
  /** Defaults to the counters of this machine. */
  readonly readProcessors?: () => ProcessorTimes;
}

/** The bursts of one load. */
export class Bursts {
  readonly #startNs: number;
  #current: Burst | undefined;
  #sustained: Burst | undefined;
  #operations = 0;

  constructor(private readonly setting: BurstSetting) {
    this.#startNs = setting.clock.now();
  }

  /** The operations a second that the clients should begin now. Undefined outside of a burst. */
  get rate(): number | undefined {
    return (this.#current ?? this.#sustained)?.rate;
  }

  observe(op: Op): void {
    this.#current?.observe(op);
    this.#sustained?.observe(op);
  }

  /** Begins a burst, which ends when the result is disposed of. Returns undefined if the history has no room for it. */
  begin(): Disposable | undefined {
    if (!this.#hasRoom) return undefined;
    const burst = new Burst(this.setting, (note) => this.#ended(note));
    this.#current = burst;
    return { [Symbol.dispose]: () => burst.end() };
  }

  /** Lets one burst follow another until the result is disposed of, unless it is for a round without bursts. */
  sustain(round?: Pick<Round, 'steps'>): Disposable {
    let goesOn = round === undefined || hasBurst(round);
    const renew = (): void => {
      this.#sustained = goesOn ? new Burst(this.setting, renew) : undefined;
    };
    renew();
    return {
      [Symbol.dispose]: () => {
        goesOn = false;
        this.#sustained?.end();
      },
    };
  }

  get #hasRoom(): boolean {
    const { clock, usualRate } = this.setting;
    const usualOperations = (usualRate * (clock.now() - this.#startNs)) / NS_PER_S;
    return this.#operations < ALL_BURSTS.operations + ALL_BURSTS.share * usualOperations;
  }

  #ended(note: BurstNote): void {
    this.#current = undefined;
    this.#operations += note.operations;
    this.setting.recorder.note('runner', BURST, note);
  }
}

/** Asks for twice as many operations as have just succeeded, or for half as many after a sign of strain. */
class Burst {
  rate = FIRST_RATE;
  readonly #startNs: number;
  readonly #overload: OverloadWatch;
  readonly #invokedNs = new Map<ProcessId, number>();
  #cancelTick: (() => void) | undefined;
  #operations = 0;
  #successes = 0;
  #hasSuffered = false;
  /** The rate of successes until the first fault began. */
  #reached: number | undefined;

  constructor(
    private readonly setting: BurstSetting,
    private readonly onEnd: (note: BurstNote) => void,
  ) {
    this.#startNs = setting.clock.now();
    // A burst may take all processors, but only for the second that it takes to notice that.
    this.#overload = new OverloadWatch(setting.clock, () => this.end(), setting.readProcessors ?? processorTimes);
    this.#awaitTick();
  }

  observe(op: Op): void {
    if (isClientOp(op)) this.#observeCall(op);
    else if (op.f === 'start') this.#reached ??= this.#okPerSecond;
  }

  /** Does nothing if the burst has ended already. */
  end(): void {
    if (this.#cancelTick === undefined) return;
    this.#cancelTick();
    this.#cancelTick = undefined;
    this.#overload[Symbol.dispose]();
    const okPerSecond = Math.round(this.#reached ?? this.#okPerSecond);
    this.onEnd({ okPerSecond, ms: Math.round(this.#elapsedMs), operations: this.#operations });
  }

  #observeCall(op: Op): void {
    const { type, process, time } = op;
    if (isLongReader(op)) return;
    if (type === 'invoke') {
      this.#operations++;
      this.#invokedNs.set(process, time);
      return;
    }
    if (type === 'ok') this.#successes++;
    const latencyMs = (time - (this.#invokedNs.get(process) ?? time)) / NS_PER_MS;
    const isSlow = latencyMs > SLOW_SHARE * this.setting.callTimeoutMs;
    if (type !== 'info' && !isSlow) return;
    // This cannot wait for the tick: a dead node may end calls at once, and each unknown outcome slows the check down.
    this.rate = this.setting.usualRate;
    this.#hasSuffered = true;
  }

  #awaitTick(): void {
    const sinceMs = this.#elapsedMs;
    const earlier = this.#successes;
    this.#hasSuffered = false;
    this.#cancelTick = this.setting.clock.after(TICK_MS, () =>
      this.#tick(this.#elapsedMs - sinceMs, this.#successes - earlier),
    );
  }

  #tick(tookMs: number, successes: number): void {
    if (this.#elapsedMs >= LONGEST_BURST.ms || this.#operations >= LONGEST_BURST.operations) return this.end();
    const served = (1000 * successes) / tookMs;
    const isStrained = this.#hasSuffered || tookMs > 2 * TICK_MS;
    this.rate = Math.max(this.setting.usualRate, isStrained ? served / 2 : served * 2);
    this.#awaitTick();
  }

  get #okPerSecond(): number {
    return (1000 * this.#successes) / Math.max(1, this.#elapsedMs);
  }

  get #elapsedMs(): number {
    return (this.setting.clock.now() - this.#startNs) / NS_PER_MS;
  }
}
