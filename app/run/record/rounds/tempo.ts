import type { RoundEnd } from '../../../../src/history/rounds.js';
import { noticedFaultMs } from '../../../../src/plugin/limits.js';
import type { Run } from '../../../../src/plugin/run-context.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';

/** In a shorter election, clients would get hardly any operations in. */
const MIN_UNIT_MS = 250;
const GUESSED_UNIT_MS = 1000;
/** How long the first election may take, unless the system needs longer to detect a lost member. */
const FIRST_ELECTION_MS = 10_000;
const MAX_SAMPLES = 9;

/** Measures time in elections: how long this system takes to replace a leader. */
export class Tempo {
  readonly #samples: number[] = [];
  #source: RoundEnd['unitFrom'] = 'guess';

  /** Every wait rejects once `signal` aborts. */
  constructor(
    private readonly run: Run,
    readonly signal: AbortSignal,
  ) {}

  /** The median of the first elections, unless --fault-length sets it. */
  get unitMs(): number {
    const { faultLengthMs, system } = this.run;
    const median = this.#samples.toSorted((a, b) => a - b)[(this.#samples.length - 1) >> 1];
    return faultLengthMs ?? Math.max(MIN_UNIT_MS, median ?? system.detectionMs ?? GUESSED_UNIT_MS);
  }

  get unitFrom(): RoundEnd['unitFrom'] {
    return this.run.faultLengthMs === undefined ? this.#source : 'option';
  }

  /** How long to wait for the first election. A system that never elects must leave time for other rounds. */
  get probeMs(): number {
    return Math.max(Math.min(FIRST_ELECTION_MS, this.run.timeMs / 3), noticedFaultMs(this.run.system) ?? 0);
  }

  sample(ms: number, source: 'leader' | 'outage'): void {
    // Without a known leader, most faults hit a follower and cause no outage.
    if (this.#samples.length >= MAX_SAMPLES || (source === 'outage' && ms < MIN_UNIT_MS)) return;
    this.#samples.push(ms);
    this.#source = source;
  }

  msSince(timeNs: number): number {
    return Math.round((this.run.clock.now() - timeNs) / NS_PER_MS);
  }

  async sleep(units: number): Promise<void> {
    this.signal.throwIfAborted();
    if (units > 0) await this.run.clock.sleep(units * this.unitMs, this.signal);
  }

  /** Polls until the condition holds or the time is up, and returns whether it held. */
  async until(condition: () => boolean | Promise<boolean>, limitMs: number, everyMs?: number): Promise<boolean> {
    const startNs = this.run.clock.now();
    while (!(await condition())) {
      if (this.msSince(startNs) >= limitMs) return false;
      await this.run.clock.sleep(everyMs ?? Math.max(25, this.unitMs / 25), this.signal);
    }
    return true;
  }
}
