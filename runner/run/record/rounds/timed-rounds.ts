import { harmOf } from '../../../../src/history/harm.js';
import type { Nemesis, NemesisCall, RunningNemesis } from '../../../../src/plugin/nemesis.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import type { Round, Step } from '../../../store/rounds.js';
import { playsSequences } from '../../../store/script.js';
import { giveNotice } from '../fault-notices.js';
import type { Intervals } from '../intervals.js';
import type { Recording } from '../recording.js';
import { Breathers } from './breathers.js';
import { faultSchedule, keepsOwnPace, PacedFaults, type PacedFault } from './paced-faults.js';
import type { Place } from './places.js';
import { RunningRound, type RoundContext } from './round.js';

const POLL_MS = 50;

/**
 * The rounds that follow the clock instead of the scheduler. A script is one such round. Otherwise, each fault of a
 * nemesis that keeps its own pace is one, and those of different nemeses overlap. They need no leader, measure
 * nothing, and the history does not number them.
 */
export class TimedRounds {
  /** For each nemesis that has faults left, whether it owed one before the fault that is now due or in force. */
  readonly #hasOwed = new Map<Nemesis, boolean>();
  /** By nemesis, the value with which its latest call has ended. */
  readonly #results = new Map<string, unknown>();
  readonly #breathers: Breathers;
  readonly #roundContext: RoundContext;

  /** `limitMs` is the longest that the load may last. */
  constructor(
    private readonly context: RoundContext & { readonly recording: Recording },
    private readonly setting: { readonly place: Place; readonly intervals: Intervals; readonly limitMs: number },
  ) {
    const { recording, timer } = context;
    const { run, activity } = recording;
    const { timeMs, livenessBoundMs: patienceMs } = recording.restOfPlan;
    this.#breathers = new Breathers({ clock: run.clock, signal: timer.signal, activity, timeMs, patienceMs });
    this.#roundContext = { ...context, callNemesis: (name, call) => this.#call(name, call) };
  }

  /** Whether a nemesis owes a fault, or its last owed fault has not ended. */
  get owesFaults(): boolean {
    const { run } = this.context.recording;
    return [...this.#hasOwed].some(([{ owesFaults }, hasOwed]) => hasOwed || owesFaults?.(run) === true);
  }

  /** Begins to play. Each promise settles when its calls have ended, and rejects if the load ends first. */
  play(): readonly Promise<void>[] {
    const { plan, parts, nemeses } = this.context.recording;
    if (plan.script?.round !== undefined) return [this.#playScript(plan.script.round)];
    const paced = parts.nemeses.filter((nemesis) => keepsOwnPace(nemesis, plan));
    return paced.map((nemesis) => this.#keepPace(nemesis, nemeses.get(nemesis.name) as RunningNemesis));
  }

  async #playScript(round: Round): Promise<void> {
    const { recording } = this.context;
    using _notices = giveNotice(recording);
    await new RunningRound(this.#roundContext, round, this.setting.place, recording.run.random.fork('script')).play();
  }

  async #keepPace(nemesis: Nemesis, running: RunningNemesis): Promise<void> {
    const { name } = nemesis;
    const { recording, timer } = this.context;
    const { run } = recording;
    const { clock } = run;
    const endNs = clock.now() + this.setting.limitMs * NS_PER_MS;
    const faults = new PacedFaults(name, faultSchedule(name, running, run), run.seed, endNs);
    for (let number = 0; ; number++) {
      this.#hasOwed.set(nemesis, nemesis.owesFaults?.(run) === true);
      const fault = faults.next(clock.now(), this.#results.get(name));
      if (fault === undefined) break;
      await clock.sleep(Math.max(0, fault.dueNs - clock.now()) / NS_PER_MS, timer.signal);
      await this.#playWhenReady(nemesis, fault, number);
    }
    this.#hasOwed.delete(nemesis);
  }

  /** On a single node, the nemeses that stop programs take turns. At their own pace, they would keep it down. */
  async #playWhenReady({ name, needs }: Nemesis, fault: PacedFault, number: number): Promise<void> {
    const { recording, timer } = this.context;
    const { run, parts, activity } = recording;
    const play = async (): Promise<void> => {
      // The other faults meet the usual load.
      if (number % 2 === 0) {
        const coming = { nemesis: name, f: 'start', value: fault.value, isFirst: activity.isQuiet } as const;
        await parts.workload.beforeFault?.(coming, run, timer.signal);
      }
      await this.#roundOf(name, fault, number).play();
    };
    await timer.until(() => !this.setting.intervals.holds('start'), Infinity, POLL_MS);
    if (run.cluster.nodes.length === 1 && harmOf({ needs }).part === 'programs') return this.#breathers.inTurn(play);
    await this.#breathers.outlastOutage(number === 0 ? undefined : run.random.fork(`spread ${name} ${number}`));
    await play();
  }

  /** If the plan aims the faults of a nemesis, some of them start or end at a message. */
  #roundOf(name: string, { value, lengthMs }: PacedFault, number: number): RunningRound {
    const { plan, run } = this.context.recording;
    const share = run.cluster.moment === undefined ? 0 : (plan.paces?.[name]?.aimed ?? 0);
    // Each call has one stream, which decides whether it waits, and then for what. Known seeds depend on that.
    const atStart = run.random.fork(`moment ${name} ${2 * number}`);
    const atStop = run.random.fork(`moment ${name} ${2 * number + 1}`);
    const streams = { fork: (label: string | number) => (String(label).startsWith('stop') ? atStop : atStart) };
    // The load ends before a fault that nothing stops.
    const ms = Math.min(lengthMs, 2 * this.setting.limitMs);
    const step: Step = {
      fault: name,
      value,
      at: 'any',
      from: atStart.float() < share ? { after: 'message' } : {},
      to: atStop.float() < share ? { after: 'message', afterMs: ms } : { ms },
    };
    const round = { sequence: 'independent', steps: [step], calm: 0 };
    return new RunningRound(this.#roundContext, round, this.setting.place, streams);
  }

  /** Makes a call once no audit is in its way. Unless there are sequences to make room for one, an audit may follow. */
  async #call(name: string, call: NemesisCall): Promise<unknown> {
    const { recording, timer } = this.context;
    const { intervals } = this.setting;
    while (intervals.holds(call.f)) await recording.run.clock.sleep(POLL_MS, timer.signal);
    timer.signal.throwIfAborted();
    const result = await recording.callNemesis(name, call);
    this.#results.set(name, result);
    if (!playsSequences(recording.plan)) await intervals.auditIfDue(recording.restOfPlan.timeMs - timer.elapsedMs);
    return result;
  }
}
