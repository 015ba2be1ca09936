import { harmOf } from '../../../src/history/harm.js';
import { AUDIT, AUDIT_END } from '../../../src/history/notes.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { unstretched } from '../../../src/time/timeout-factor.js';
import { auditReads } from './final-phase.js';
import { HEAL_MS, untilSettled } from './heal-phase.js';
import type { InterimCheck } from './interim-check.js';
import type { Load } from './load.js';
import type { Recording } from './recording.js';

/** After an audit, faults get this many times as long before the next one, so audits take a twentieth of the load. */
const PAUSE_FACTOR = 19;
/** If less of the load is left, the final phase comes soon enough. */
const LEAST_LEFT_MS = 10_000;
/** The next fault waits this long, so that it meets clients at work and a queue that is not empty. */
const RESUME_MS = 300;
/** How long the audit for a fault waits for the node that this fault has restarted. */
const REJOIN_MS = 10_000;
/** The `round` of the first and the last audit. The values of a final phase are distinct only for 100 rounds. */
const FIRST_ROUND = 2;
const LAST_ROUND = 90;

/**
 * Looks for losses that only a drain or the final reads can show. Between two faults, the load pauses for the
 * workload's final phase. If that shows a violation, the run ends there. Otherwise the load goes on. A fault
 * that `awaitsReads` gets an audit before it is healed.
 */
export class Audits {
  #round = FIRST_ROUND;
  #lastNs = 0;
  #dueNs = 0;

  constructor(
    private readonly recording: Recording,
    private readonly load: Load,
    private readonly interim: InterimCheck,
  ) {}

  /** Makes an audit if one is due. `leftMs` is the time until the load ends. */
  async ifDue(leftMs: number): Promise<void> {
    const isAwaited = this.#round <= LAST_ROUND && this.recording.activity.takeAwaitedReads();
    if (!isAwaited && (leftMs < LEAST_LEFT_MS || !this.#isDue)) return;
    const { clock } = this.recording.run;
    const startNs = clock.now();
    this.load.holdsFaults = true;
    this.load.holdsHealing = isAwaited;
    if ((await this.#hasSettled(isAwaited)) && (await this.load.pause())) {
      await this.#audit();
      this.load.resume();
      await clock.sleep(RESUME_MS, this.load.ended).catch(() => undefined);
    }
    this.load.holdsFaults = false;
    this.load.holdsHealing = false;
    this.#dueNs = clock.now() + PAUSE_FACTOR * (clock.now() - startNs);
  }

  get #isDue(): boolean {
    const { plan, parts, run, activity, isViolated } = this.recording;
    if (this.#round > LAST_ROUND || !activity.isQuiet) return false;
    // It would delay the faults of a script.
    if (plan.script?.round !== undefined) return false;
    const suspects = parts.nemeses.filter(mayLoseData);
    if (!suspects.some(({ name }) => activity.hasStartedSince(name, this.#lastNs))) return false;
    // The load goes on only for the finding that a suite expects, which may be a loss.
    if (isViolated) return true;
    return parts.needsAudits === true && run.clock.now() >= this.#dueNs;
  }

  /** During a failover, a write may be missing from the node that answers, and still survive. */
  async #hasSettled(isAwaited: boolean): Promise<boolean> {
    const { plan, parts, run, loadOver, isViolated } = this.recording;
    const states = await Promise.all(run.cluster.nodes.map((node) => node.state()));
    if (states.some((state) => state !== 'running')) return false;
    const settle = parts.rejoined ?? untilSettled;
    const patienceMs = isAwaited ? REJOIN_MS : unstretched(plan.timeMs / 10);
    const limit = run.clock.within(isViolated ? HEAL_MS : patienceMs, loadOver, this.load.ended);
    try {
      await settle(run, limit);
      return true;
    } catch {
      // As before the final phase, a node that has diverged may never rejoin.
      return isViolated;
    }
  }

  async #audit(): Promise<void> {
    const { recording } = this;
    const { recorder, run } = recording;
    const start = recorder.note('runner', AUDIT, null);
    const isWhole = await auditReads(recording, this.#round++);
    recording.hasFinalReads = isWhole && (await this.interim.check(true));
    this.#lastNs = run.clock.now();
    run.log(`audit: ${Math.round((this.#lastNs - start.time) / NS_PER_MS)} ms${isWhole ? '' : ', incomplete'}`);
    if (!recording.hasFinalReads) recorder.note('runner', AUDIT_END, null);
  }
}

/** Slow links and wrong clocks lose nothing by themselves. */
function mayLoseData(nemesis: Nemesis): boolean {
  const { part, state } = harmOf(nemesis);
  const isMild = state === 'disturbed' && (part === 'links' || part === 'clocks');
  return !isMild;
}
