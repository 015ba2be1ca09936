import { once } from 'node:events';
import { DONE } from '../../../../src/generator/ask.js';
import { clientNodes } from '../../../../src/control/cluster.js';
import { timeLimit, type Generator } from '../../../../src/generator/index.js';
import { changesData } from '../../../../src/history/changes.js';
import { MEMBERS_MISSING } from '../../../../src/history/notes.js';
import type { RoundEnd, RoundStart } from '../../../../src/history/rounds.js';
import { defined } from '../../../shared/defined.js';
import { budgetLeftMs, withBudgetFrom } from '../../../store/budget.js';
import { crashesAtPoints, MESSAGE_SEQUENCES, type Round } from '../../../store/rounds.js';
import { playsSequences } from '../../../store/script.js';
import { isOpenEnded, loadLimitMs } from '../../../store/timing.js';
import { gated } from '../gates.js';
import type { Intervals } from '../intervals.js';
import { hasTriedLittle, mostOvertimeMs } from '../overtime.js';
import type { Recording } from '../recording.js';
import { supervised } from '../restart-exited.js';
import { AdminWatch } from './admin-watch.js';
import type { Bursts } from './bursts.js';
import { review } from './goals.js';
import { awaitRedundancy } from './one-loss.js';
import { Placement } from './placement.js';
import { Places } from './places.js';
import { PointRound } from './point-round.js';
import { PointTours } from './point-tours.js';
import { Prober } from './prober.js';
import { Recovery } from './recovery.js';
import type { Outcome, PlacedRound } from './round-queue.js';
import type { RoundRecord } from './round-record.js';
import { RunningRound, type RoundContext } from './round.js';
import { Scheduler } from './scheduler.js';
import { ClientProgress } from './client-progress.js';
import { Standby } from './standby.js';
import { RECOVERY, RoundTimer } from './round-timer.js';
import { Talks } from './talks.js';
import { TimedRounds } from './timed-rounds.js';

const WARM_UP_MS = 300;
/** How often a load without --time asks whether it may end. */
const END_POLL_MS = 500;
/** The writes that show how the service works without faults, if nothing else can show a failover. */
const USUAL_WRITES = 60;
const USUAL_MS = 3000;

/**
 * Plays all faults of a load, and decides when it ends. The scheduler picks the rounds of sequences one by one, and the
 * service recovers between them. Timed rounds play beside those, or alone.
 */
export class Conductor {
  readonly #context: RoundContext & { readonly recording: Recording };
  readonly #end = new AbortController();
  readonly #places: Places;
  readonly #prober: Prober;
  readonly #scheduler: Scheduler;
  readonly #talks: Talks;
  readonly #recovery: Recovery;
  readonly #tours: PointTours;
  readonly #timed: TimedRounds;
  /** Whether the scheduler decides how long the load lasts. */
  readonly #isOpenEnded: boolean;
  /** The longest that the load may last. */
  readonly #limitMs: number;
  #number = 0;

  constructor(
    private readonly recording: Recording,
    private readonly intervals: Intervals,
    private readonly bursts: Bursts,
  ) {
    const { run, loadOver } = recording;
    const plan = withBudgetFrom(recording.restOfPlan, run.clock.now());
    const timer = new RoundTimer(run, plan, AbortSignal.any([this.#end.signal, loadOver]));
    const finishing = Object.entries(run.operations ?? {}).flatMap(([f, { follows }]) =>
      follows !== undefined && changesData({ f, value: null }, run.operations) ? [f] : [],
    );
    const standby = new Standby(
      clientNodes(run.cluster).map(({ name }) => name),
      finishing,
    );
    this.#context = {
      recording,
      callNemesis: (name, call) => recording.callNemesis(name, call),
      timer,
      standby,
      bursts,
      admin: new AdminWatch(timer),
      progress: new ClientProgress(),
    };
    this.#places = new Places(run, recording.parts.workload.fixedKeys);
    this.#tours = new PointTours(recording);
    this.#talks = new Talks(recording);
    this.#recovery = new Recovery(this.#context);
    this.#prober = new Prober(this.#context, this.#places, this.#recovery);
    const placement = new Placement(recording, this.#places, this.#talks, timer);
    this.#scheduler = new Scheduler({ plan, timer, placement, prober: this.#prober });
    this.#isOpenEnded = playsSequences(plan) && isOpenEnded(plan);
    // A script has its own times, which a budget must not cut short.
    const budgetMs = plan.script === undefined ? budgetLeftMs(plan) : Infinity;
    const mostMs = Math.min(plan.timeMs + mostOvertimeMs(recording), budgetMs);
    this.#limitMs = this.#isOpenEnded ? loadLimitMs(plan) : mostMs;
    this.#timed = new TimedRounds(this.#context, { place: this.#places.whole, intervals, limitMs: this.#limitMs });
  }

  /** Whether the load phase is over. */
  get isOver(): boolean {
    return this.#context.timer.signal.aborted;
  }

  /** Wraps the load, so that it spares the clients on standby and ends with the rounds. */
  steer(load: Generator): Generator {
    const limited = this.#isOpenEnded ? load : timeLimit(this.#limitMs, load);
    return gated(limited, (rest, context) => (this.isOver ? DONE : this.#context.standby.next(rest, context)));
  }

  stop(): void {
    this.#end.abort(new Error('the load has ended'));
  }

  /**
   * Resolves when the load phase is over and no nemesis call is in progress. `clientsDone` aborts once the clients have
   * nothing more to do.
   */
  async conduct(clientsDone: AbortSignal): Promise<void> {
    const { recording } = this;
    using _observer = this.#observeEvents();
    using _end = this.#endInTime();
    const timed = this.#timed.play().map((playing) => this.#untilOver(playing));
    const main = playsSequences(recording.plan)
      ? this.#playSequences()
      : supervised(this.#awaitTimed(timed, clientsDone), recording);
    const results = await Promise.allSettled([this.#untilOver(main).then(() => this.stop()), ...timed]);
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
  }

  #observeEvents(): Disposable {
    const { recording } = this;
    const { progress, admin } = this.#context;
    const hasSequences = playsSequences(recording.plan);
    return recording.observe((op) => {
      this.intervals.observe(op);
      this.bursts.observe(op);
      if (!hasSequences) return;
      progress.observe(op);
      admin.observe(op);
      this.#places.observe(op);
    });
  }

  /** The end of the load is no failure of this work. Any failure ends the load. */
  async #untilOver(work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      if (this.isOver) return;
      this.stop();
      throw error;
    }
  }

  #endInTime(): Disposable {
    const { clock } = this.recording.run;
    const endIfDue = (): void => {
      const leftMs = this.#isOpenEnded ? this.#scheduler.leftMs : this.#overtimeMs;
      if (leftMs > 0) cancel = clock.after(Math.min(leftMs, END_POLL_MS), endIfDue);
      else this.stop();
    };
    let cancel = clock.after(Math.min(this.recording.restOfPlan.timeMs, this.#limitMs), endIfDue);
    return { [Symbol.dispose]: () => cancel() };
  }

  /** How much longer a load may go on whose usual time is up. */
  get #overtimeMs(): number {
    const { recording } = this;
    const isNeeded = mostOvertimeMs(recording) > 0 && (this.#timed.owesFaults || hasTriedLittle(recording));
    return isNeeded ? this.#limitMs - this.#context.timer.elapsedMs : 0;
  }

  /** Without sequences, a load also ends when neither its clients nor its faults have anything left to do. */
  async #awaitTimed(timed: readonly Promise<void>[], clientsDone: AbortSignal): Promise<void> {
    const { signal } = this.#context.timer;
    const over = AbortSignal.any([signal, clientsDone]);
    const calm = this.intervals.calm(timed.length === 0 ? over : signal).catch((error: unknown) => {
      if (!over.aborted) throw error;
    });
    await Promise.all([calm, ...timed]);
    if (!over.aborted) await once(over, 'abort');
  }

  async #playSequences(): Promise<void> {
    const { timer } = this.#context;
    await this.#playAll();
    await timer.sleep(this.recording.plan.playsOnce === true ? 1 : this.#scheduler.leftMs / timer.unitMs);
  }

  async #playAll(): Promise<void> {
    const { timer } = this.#context;
    await this.#warmUp();
    await this.intervals.calm(timer.signal);
    this.#recovery.learnUsual();
    await this.#prober.start();
    for (;;) {
      if (!(await awaitRedundancy(this.recording, timer))) return this.stop();
      await this.#talks.update();
      const played = await this.#scheduler.playNext((placed) => this.#play(placed));
      if (played === undefined) return;
      await this.intervals.auditIfDue(this.#scheduler.leftMs);
      timer.signal.throwIfAborted();
    }
  }

  async #warmUp(): Promise<void> {
    const { timer, progress } = this.#context;
    const { leaders } = this.#places.whole;
    const { clock, system } = this.recording.run;
    await this.#recovery.served();
    // Some systems answer reads before their first election.
    const isLed = async (): Promise<boolean> => (await leaders.current(timer.signal)) !== undefined;
    if (system.primaries !== undefined) await timer.until(isLed, RECOVERY * timer.unitMs);
    if (!leaders.hasSeen && system.failover !== false) {
      await timer.until(() => progress.writes > 0, this.#recovery.patienceMs);
      await timer.until(() => progress.writes >= USUAL_WRITES, Math.min(USUAL_MS, this.recording.plan.timeMs / 10));
    }
    await clock.sleep(WARM_UP_MS, timer.signal);
    await leaders.detectShards(timer.signal);
  }

  /** Plays a round, and lets the service recover from it. */
  async #play({ round, place, probe }: PlacedRound): Promise<Outcome> {
    const { timer } = this.#context;
    const { leaders, scope, node } = place;
    const { recorder, run, plan } = this.recording;
    await this.#prepare(round);
    if (MESSAGE_SEQUENCES.includes(round.sequence)) await this.#recovery.written();
    leaders.reset();
    let leader: string | undefined;
    const isLed = async (): Promise<boolean> => (leader = await leaders.current(timer.signal)) !== undefined;
    await timer.until(isLed, leaders.hasSeen ? RECOVERY * timer.unitMs : 0);
    const number = ++this.#number;
    const planned = round.family === undefined || probe !== undefined ? undefined : plan.rounds?.indexOf(round);
    const loadMs = isOpenEnded(plan) ? Math.round(timer.elapsedMs + this.#scheduler.leftMs) : undefined;
    const start: RoundStart = {
      number,
      sequence: round.sequence,
      leader: leader ?? null,
      ...defined({ scope, node, planned, loadMs }),
    };
    recorder.note('runner', 'round', start);
    const random = run.random.fork(`round ${number}`);
    const running = crashesAtPoints(round)
      ? new PointRound(this.#context, { round, place, leader, random, tours: this.#tours })
      : new RunningRound(this.#context, round, place, random, probe);
    const { record } = running;
    const earlierExits = run.cluster.unexpectedExits().length;
    await running.play().finally(() => this.#noteEnd(round, record));
    const endNs = run.clock.now();
    this.#stopIfMembersMissing();
    if (!(await awaitRedundancy(this.recording, timer, round))) this.stop();
    if (record.isStuck || !(await this.#recovery.after(round))) this.#stopWhileStuck(round);
    // A controller appoints only replicas that are in sync, and any fault may have dropped one.
    const mayLackReplicas = run.system.appointsLeaders === true || record.elections.some(({ to }) => to !== null);
    if (mayLackReplicas) await this.#recovery.awaitReplicas();
    await timer.sleep(round.calm - timer.msSince(endNs) / timer.unitMs);
    const hasExit = run.cluster.unexpectedExits().length > earlierExits;
    if (hasExit && crashesAtPoints(round)) await this.intervals.judgeExit(timer.signal);
    const hasRecovered = this.#context.progress.servedSince(endNs).length > 0;
    const { observed, isUnfinished } = record;
    return { record, review: review(round.goals ?? [], observed), hasRecovered, isUnfinished };
  }

  #noteEnd({ goals = [] }: Round, record: RoundRecord): void {
    record.learnLate();
    const { elections, reactions, observed, points } = record;
    const { unitMs, unitFrom } = this.#context.timer;
    const { reached, missed } = review(goals, observed);
    const late = observed.faults.flatMap(({ event, isLate }) => (isLate ? event : []));
    const end: RoundEnd = {
      elections,
      ...(reactions.length > 0 && { reactions }),
      unitMs,
      unitFrom,
      ...(reached.length > 0 && { reached }),
      ...(missed.length > 0 && !this.isOver && { missed }),
      ...(late.length > 0 && { late }),
      ...defined({ points }),
      ...(this.isOver && { cutShort: true }),
    };
    this.recording.recorder.note('runner', 'round-end', end);
  }

  /** It comes before the search for the leader, because it may freeze the nodes for a moment. */
  async #prepare({ steps }: Round): Promise<void> {
    const nemeses = new Set(steps.flatMap(({ fault }) => fault.split('/', 1)));
    await Promise.all([...nemeses].map((name) => this.recording.prepareNemesis(name, this.#context.timer.signal)));
  }

  /** Further faults could free a node that is stuck, so the final phase judges this state. */
  #stopWhileStuck({ sequence }: Round): void {
    const round = `round ${this.#number} (${sequence})`;
    this.recording.trouble(`the load ended early, because the system did not recover from ${round} in time`);
    this.stop();
  }

  /** Further faults would keep a deployment incomplete. The healing tries again, and starts crashed nodes for that. */
  #stopIfMembersMissing(): void {
    const { parts, activity } = this.recording;
    if (this.isOver || !parts.traits.confirmsRemovals || !activity.hasFault('members')) return;
    this.recording.recorder.note('runner', MEMBERS_MISSING, null);
    this.recording.trouble('the load ended early, because a membership change could not be completed in time');
    this.stop();
  }
}
