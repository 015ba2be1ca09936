import type { Op } from '../../../src/history/op.js';
import type { NemesisCall } from '../../../src/plugin/nemesis.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { callOff, heeding } from '../../../src/time/within.js';
import { Audits } from './audits.js';
import type { Contention } from './contention.js';
import { EXIT_POLL_MS } from './exit-watch.js';
import { InterimCheck } from './interim-check.js';
import type { Load } from './load.js';
import { needsMoreCalm } from './longer-calm.js';
import type { Recording } from './recording.js';

/** The longest that a fault waits for the check of the time before it. */
const CHECK_MS = 2000;
const POLL_MS = 50;

/**
 * The times of a load without faults: the calm at its start with its contention, and the audits. It also owns the
 * interim check.
 */
export class Intervals implements AsyncDisposable {
  readonly #startNs: number;
  readonly #calmMs: number | undefined;
  readonly #interim: InterimCheck | undefined;
  readonly #audits: Audits | undefined;
  readonly #over = new AbortController();
  readonly #contending: Promise<void> | undefined;

  /** Create it before the load starts. */
  constructor(
    private readonly recording: Recording,
    private readonly load: Load,
    private readonly contention?: Contention,
  ) {
    const { plan, parts, run } = recording;
    this.#startNs = run.clock.now() - recording.firstPassMs * NS_PER_MS;
    this.#interim = parts.interim && new InterimCheck(recording, parts.interim);
    // A script has its own times.
    this.#calmMs = plan.script?.round === undefined ? plan.calmMs : undefined;
    load.holdsFaults = this.#calmMs !== undefined;
    const needsAudits = this.#calmMs !== undefined || plan.script?.round !== undefined;
    if (needsAudits && this.#interim !== undefined && parts.mayAudit === true)
      this.#audits = new Audits(recording, load, this.#interim);
    this.#contending = contention
      ?.play(AbortSignal.any([this.#over.signal, recording.loadOver]))
      .catch((error: unknown) => recording.halt(error));
  }

  observe(op: Op): void {
    this.contention?.observe(op);
  }

  /** Waits until the first fault may start. A bug that needs no fault ends the load before that. */
  async calm(signal: AbortSignal): Promise<void> {
    const { run } = this.recording;
    if (this.#calmMs === undefined) return;
    await run.clock.sleep(Math.max(0, this.#calmMs - this.#elapsedMs), signal);
    while (needsMoreCalm(this.recording, this.#elapsedMs)) await run.clock.sleep(POLL_MS, signal);
    if (this.#contending !== undefined) await this.#endContention(this.#contending, signal);
    await this.#check(signal);
    this.load.holdsFaults = false;
  }

  /** Has an exit judged before the next fault, whose own damage would make the crash look like a mere symptom. */
  async judgeExit(signal: AbortSignal): Promise<void> {
    await this.recording.run.clock.sleep(EXIT_POLL_MS, signal);
    await this.#check(signal);
  }

  /** Whether a timed round must postpone this call, because of the calm or an audit. */
  holds(f: NemesisCall['f']): boolean {
    return f === 'start' ? this.load.holdsFaults : this.load.holdsHealing;
  }

  /** Makes an audit if one is due and none is in progress. `leftMs` is the time until the load ends. */
  async auditIfDue(leftMs: number): Promise<void> {
    if (!this.load.holdsFaults) await this.#audits?.ifDue(leftMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    callOff(this.#over);
    if (this.#contending !== undefined) await this.#contending;
    await this.#interim?.[Symbol.asyncDispose]();
  }

  /** The pause closes the connections of spare clients, which a system with a limit on those may need for others. */
  async #endContention(contending: Promise<void>, signal: AbortSignal): Promise<void> {
    await heeding(signal, contending);
    if (this.contention?.hadSpareClients === true && (await this.load.pause())) this.load.resume();
  }

  async #check(signal: AbortSignal): Promise<void> {
    const limit = (): AbortSignal => this.recording.run.clock.within(CHECK_MS, signal);
    if (this.#interim !== undefined) await heeding(limit(), this.#interim.check()).catch(() => undefined);
    signal.throwIfAborted();
  }

  get #elapsedMs(): number {
    return (this.recording.run.clock.now() - this.#startNs) / NS_PER_MS;
  }
}
