/** Leaves time between the faults that no scheduler keeps apart, to see how the service copes with them. */
import type { Random } from '../../../../src/random/random.js';
import { NS_PER_MS, type Clock } from '../../../../src/time/clock.js';
import type { Activity } from '../activity.js';

/** A longer outage is more than an election. */
const OUTAGE_MS = 1500;
/** Postponed faults are spread over this long after the first success. */
const SPREAD_MS = 6000;
/** The pause between two faults that take turns. It is shorter in a load of less than the usual length. */
const REST = { ms: 1200, leastMs: 400, usualLoadMs: 30_000 };
const POLL_MS = 50;

export interface BreatherSetting {
  readonly clock: Clock;
  /** Every wait rejects once it aborts. */
  readonly signal: AbortSignal;
  readonly activity: Pick<Activity, 'servedNs'>;
  /** The length of the load. */
  readonly timeMs: number;
  /** The longest wait for the service to recover. */
  readonly patienceMs: number;
}

export class Breathers {
  readonly #startNs: number;
  /** Resolves when the last fault in line has ended. */
  #line = Promise.resolve();
  #endedNs: number;

  /** Create it when the load starts. */
  constructor(private readonly setting: BreatherSetting) {
    this.#startNs = this.#endedNs = setting.clock.now();
  }

  /**
   * Waits during a long outage. Otherwise a system that takes seconds to restart would never be up, and the run would
   * show nothing. If it is still down after `patienceMs`, faults resume for a while and then pause again.
   *
   * With `spread`, the fault waits a little longer after the outage. The first fault of a nemesis must not, or the
   * other nemeses could begin the next outage before it, again and again.
   */
  async outlastOutage(spread?: Random): Promise<void> {
    const { clock, signal, activity } = this.setting;
    while (this.#isDown) {
      const { servedNs } = activity;
      await clock.sleep(POLL_MS, signal);
      if (spread !== undefined && activity.servedNs > servedNs) await clock.sleep(spread.float() * SPREAD_MS, signal);
    }
  }

  /** Plays a fault after those that are already in line, once the service has recovered from the last of them. */
  inTurn<T>(play: () => Promise<T>): Promise<T> {
    const playing = this.#line.then(() => this.#rest()).then(play);
    const noteEnd = (): void => void (this.#endedNs = this.setting.clock.now());
    this.#line = playing.then(noteEnd, noteEnd);
    return playing;
  }

  get #isDown(): boolean {
    const { activity, patienceMs } = this.setting;
    return this.#msSince(Math.max(this.#startNs, activity.servedNs)) % (OUTAGE_MS + patienceMs) > OUTAGE_MS;
  }

  async #rest(): Promise<void> {
    const { clock, signal, activity, timeMs, patienceMs } = this.setting;
    const endedNs = this.#endedNs;
    const restMs = Math.max(REST.leastMs, Math.min(1, timeMs / REST.usualLoadMs) * REST.ms);
    await clock.sleep(Math.max(0, restMs - this.#msSince(endedNs)), signal);
    while (activity.servedNs <= endedNs && this.#msSince(endedNs) < patienceMs) await clock.sleep(POLL_MS, signal);
  }

  #msSince(timeNs: number): number {
    return (this.setting.clock.now() - timeNs) / NS_PER_MS;
  }
}
