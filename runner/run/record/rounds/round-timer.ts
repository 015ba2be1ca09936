import type { RoundEnd } from '../../../../src/history/rounds.js';
import { noticedFaultMs } from '../../../../src/plugin/limits.js';
import type { Run } from '../../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { defined } from '../../../shared/defined.js';
import type { When } from '../../../store/rounds.js';
import type { Plan } from '../../../store/schema.js';
import { awaitsFailover, GUESSED_ELECTION_MS, QUIET_MS } from '../../../store/timing.js';

/** In a shorter election, clients would get hardly any operations in. */
const MIN_UNIT_MS = 250;
const MAX_SAMPLES = 9;
/** The longest wait between rounds for nodes that lag behind, in elections. */
export const RECOVERY = 3;
/** The share of a probe that its cuts take up. The rest is recovery. */
const CUTS_SHARE = 0.9;

/** How long the fault of a probe lasts if clients notice nothing, and if the service is down or the leader known. */
export interface Patience {
  readonly quietMs: number;
  readonly mostMs: number;
}

/** Measures time in elections: how long this system takes to replace a leader. */
export class RoundTimer {
  /** How long the system needed to recover after the last node that was stopped had begun to answer, if it says so. */
  rejoinMs: number | undefined;
  readonly #startNs: number;
  readonly #samples: number[] = [];
  #boundMs: number | undefined;
  #source: RoundEnd['unitFrom'] = 'guess';

  /** Every wait rejects once `signal` aborts. */
  constructor(
    private readonly run: Run,
    private readonly plan: Plan,
    readonly signal: AbortSignal,
  ) {
    this.#startNs = run.clock.now();
    const inherited = plan.life?.election;
    if (inherited !== undefined) this.sample(inherited.ms, inherited.from);
  }

  /** The time that the nodes and the clients took to start. */
  get startMs(): number {
    return this.#startNs / NS_PER_MS;
  }

  /** The time since the load began. */
  get elapsedMs(): number {
    return this.msSince(this.#startNs);
  }

  /** The longest wait for the service to recover. A run with time for few elections must not spend it waiting. */
  get recoveryMs(): number {
    return Math.min(RECOVERY * this.unitMs, this.plan.timeMs / 10);
  }

  /** The median of the first elections, unless --fault-length sets it. */
  get unitMs(): number {
    const { faultLengthMs, system } = this.run;
    const median = this.#samples.toSorted((a, b) => a - b)[(this.#samples.length - 1) >> 1];
    return faultLengthMs ?? Math.max(MIN_UNIT_MS, median ?? this.#boundMs ?? system.detectionMs ?? GUESSED_ELECTION_MS);
  }

  get unitFrom(): RoundEnd['unitFrom'] {
    return this.run.faultLengthMs === undefined ? this.#source : 'option';
  }

  get hasMeasured(): boolean {
    return this.#samples.length > 0;
  }

  /** How long to wait for the first successor of a known leader. */
  get leaderPatience(): Patience {
    const { faultLengthMs = 0, system } = this.run;
    const mostMs = Math.max(Math.min(2 * this.#quietMs, this.#probeMs), 2 * faultLengthMs, noticedFaultMs(system) ?? 0);
    return { quietMs: mostMs, mostMs };
  }

  /** How long to cut off each of several groups of nodes, if no leader is known. */
  groupPatience(groups: number): Patience & { readonly isShortened: boolean } {
    const { timeMs, timing } = this.plan;
    const declared = timing?.declared;
    const noticedMs =
      declared?.by === '--fault-length' ? declared.ms : noticedFaultMs(defined({ detectionMs: declared?.ms }));
    const fullMs = noticedMs ?? this.#quietMs;
    const isShortened = declared === undefined && !awaitsFailover(this.plan) && groups * fullMs > CUTS_SHARE * timeMs;
    const quietMs = isShortened ? Math.min(this.#probeMs, timeMs / 2) / groups : fullMs;
    return { quietMs, mostMs: 2 * fullMs, isShortened };
  }

  get #quietMs(): number {
    return this.plan.timing?.quietMs ?? QUIET_MS;
  }

  /** With --time, the probe leaves room for other rounds. It needs less if the verdict does not depend on it. */
  get #probeMs(): number {
    const { timeMs, timing } = this.plan;
    if (awaitsFailover(this.plan)) return Infinity;
    return (timing !== undefined && timing.declared === undefined ? 2 : 1) * (timeMs / 3);
  }

  sample(ms: number, source: 'leader' | 'outage'): void {
    if (this.#samples.length >= MAX_SAMPLES) return;
    this.#samples.push(ms);
    this.#source = source;
  }

  /** Notes that a successor was seen only after the healing. That counts until an election is measured. */
  bound(ms: number): void {
    if (this.#source === 'guess') [this.#boundMs, this.#source] = [ms, 'healing'];
  }

  msSince(timeNs: number): number {
    return Math.round((this.run.clock.now() - timeNs) / NS_PER_MS);
  }

  /** The delay of a point in a round, in elections. */
  unitsOf({ plus = 0, ms, rejoins, leastMs = 0, mostMs = Infinity }: When): number {
    if (ms !== undefined) return ms / this.unitMs;
    if (rejoins !== undefined) return (rejoins * (this.rejoinMs ?? this.unitMs)) / this.unitMs;
    return Math.min(Math.max(plus, leastMs / this.unitMs), mostMs / this.unitMs);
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
