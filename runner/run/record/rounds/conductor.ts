import { DONE } from '../../../../src/generator/ask.js';
import { clientNodes } from '../../../../src/control/cluster.js';
import type { Generator } from '../../../../src/generator/types.js';
import { changesData } from '../../../../src/history/changes.js';
import { MEMBERS_MISSING } from '../../../../src/history/notes.js';
import type { RoundEnd, RoundStart } from '../../../../src/history/rounds.js';
import { unstretched } from '../../../../src/time/timeout-factor.js';
import { defined } from '../../../shared/defined.js';
import { budgetLeftMs, withBudgetFrom } from '../../../store/budget.js';
import { REQUEST_SEQUENCES, type Round } from '../../../store/rounds.js';
import { isOpenEnded } from '../../../store/timing.js';
import { gated } from '../gates.js';
import type { Intervals } from '../intervals.js';
import type { Recording } from '../recording.js';
import { reviveNodes } from '../run-nodes.js';
import { AdminWatch } from './admin-watch.js';
import type { Bursts } from './bursts.js';
import { Effects } from './effects.js';
import { Placement } from './placement.js';
import { Places } from './places.js';
import { Prober } from './prober.js';
import type { Outcome, PlacedRound } from './round-queue.js';
import { RunningRound, type RoundContext } from './round.js';
import { Scheduler } from './scheduler.js';
import { ClientProgress } from './client-progress.js';
import { Standby } from './standby.js';
import { RECOVERY, RoundTimer } from './round-timer.js';
import { Talks } from './talks.js';

const WARM_UP_MS = 300;
/** How often a load without --time asks whether it may end. */
const END_POLL_MS = 500;
/** Rounds pause while a smaller share of all operations has succeeded, relative to the time without faults. */
const MIN_SHARE = 0.85;
const MAX_CRASHES_PER_NODE = 2;
/** The writes that show how the service works without faults, if nothing else can show a failover. */
const USUAL_WRITES = 60;
const USUAL_MS = 3000;
/** The load between two power cycles, during which the clients also read what the cut has left. */
const BETWEEN_CUTS = { writes: 5, mostMs: 500, pollMs: 10 };

/** The service before the first fault: how many nodes answered at all and to reads, and the share of successes. */
type Usual = Readonly<Record<'serving' | 'reading' | 'share', number>>;

/** Plays the rounds that the scheduler picks, and lets the service recover between them. */
export class Conductor {
  readonly #context: RoundContext & { readonly recording: Recording };
  readonly #end = new AbortController();
  readonly #places: Places;
  readonly #effects = new Effects();
  readonly #prober: Prober;
  readonly #scheduler: Scheduler;
  readonly #talks: Talks;
  #usual: Usual = { serving: 0, reading: 0, share: 0 };
  #number = 0;
  #crashes = 0;

  constructor(
    private readonly recording: Recording,
    private readonly intervals: Intervals,
    private readonly bursts: Bursts,
  ) {
    const { run, loadOver } = recording;
    const plan = withBudgetFrom(recording.plan, run.clock.now());
    const timer = new RoundTimer(run, plan, AbortSignal.any([this.#end.signal, loadOver]));
    const finishing = Object.entries(run.forms ?? {}).flatMap(([f, { follows }]) =>
      follows !== undefined && changesData({ f, value: null }, run.readOnly) ? [f] : [],
    );
    const standby = new Standby(
      clientNodes(run.cluster).map(({ name }) => name),
      finishing,
    );
    this.#context = { recording, timer, standby, admin: new AdminWatch(timer), progress: new ClientProgress() };
    this.#places = new Places(run);
    this.#talks = new Talks(recording);
    this.#prober = new Prober(this.#context, this.#places, (timeNs) => this.#allServeSince(timeNs));
    const placement = new Placement(recording, this.#places, this.#talks, timer);
    this.#scheduler = new Scheduler({ plan, timer, placement, prober: this.#prober, effects: this.#effects });
  }

  /** Whether the load phase is over. */
  get isOver(): boolean {
    return this.#context.timer.signal.aborted;
  }

  /** Wraps the load, so that it spares the clients on standby and ends with the rounds. */
  steer(load: Generator): Generator {
    return gated(load, (rest, context) => (this.isOver ? DONE : this.#context.standby.next(rest, context)));
  }

  stop(): void {
    this.#end.abort(new Error('the load has ended'));
  }

  /** Resolves when the load phase is over and no nemesis call is in progress. */
  async conduct(): Promise<void> {
    const { timer, progress, admin } = this.#context;
    const { plan, run } = this.recording;
    const endInTime = (): void => {
      const leftMs = isOpenEnded(plan) ? this.#scheduler.leftMs : 0;
      if (leftMs > 0) cancel = run.clock.after(Math.min(leftMs, END_POLL_MS), endInTime);
      else this.stop();
    };
    let cancel = run.clock.after(Math.min(plan.timeMs, budgetLeftMs(plan, run.clock.now())), endInTime);
    this.recording.observer = (op) => {
      progress.observe(op);
      admin.observe(op);
      this.bursts.observe(op);
      this.#effects.observe(op);
      this.#places.observe(op);
    };
    try {
      await this.#playAll();
      await timer.sleep(plan.playsOnce === true ? 1 : this.#scheduler.leftMs / timer.unitMs);
    } catch (error) {
      if (!this.isOver) throw error;
    } finally {
      cancel();
      this.stop();
      this.recording.observer = undefined;
    }
  }

  async #playAll(): Promise<void> {
    const { timer } = this.#context;
    this.#usual = await this.#warmUp();
    await this.intervals.calm(timer.signal);
    await this.#prober.start();
    for (;;) {
      await this.#talks.update();
      const played = await this.#scheduler.playNext((placed) => this.#play(placed));
      if (played === undefined) return;
      await timer.sleep(played.round.calm);
      await this.intervals.auditIfDue(this.#scheduler.leftMs);
      timer.signal.throwIfAborted();
    }
  }

  async #warmUp(): Promise<Usual> {
    const { timer, progress } = this.#context;
    const { leaders } = this.#places.whole;
    const { clock, system } = this.recording.run;
    await this.#served();
    // Some systems answer reads before their first election.
    const isLed = async (): Promise<boolean> => (await leaders.current(timer.signal)) !== undefined;
    if (system.primaries !== undefined) await timer.until(isLed, RECOVERY * timer.unitMs);
    if (!leaders.hasSeen && system.failover !== false) {
      await timer.until(() => progress.writes > 0, this.#patienceMs);
      await timer.until(() => progress.writes >= USUAL_WRITES, Math.min(USUAL_MS, this.recording.plan.timeMs / 10));
    }
    await clock.sleep(WARM_UP_MS, timer.signal);
    await leaders.detectShards(timer.signal);
    return { serving: progress.servedSince(0).length, reading: progress.readSince(0).length, share: progress.share };
  }

  /** Plays a round, and lets the service recover from it. */
  async #play({ round, place, probe }: PlacedRound): Promise<Outcome> {
    const { timer } = this.#context;
    const { leaders, scope, node } = place;
    const { recorder, run, plan } = this.recording;
    await this.#prepare(round);
    if (REQUEST_SEQUENCES.includes(round.sequence)) await this.#written();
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
    const earlierEffects = this.#effects.count;
    recorder.note('runner', 'round', start);
    const running = new RunningRound(this.#context, round, place, run.random.fork(`round ${number}`), probe);
    const playing = this.bursts.during(round, timer.signal, () => running.play());
    await playing.finally(() => {
      running.learnLate();
      const { elections, reactions } = running;
      const { unitMs, unitFrom } = timer;
      const end: RoundEnd = {
        elections,
        ...(reactions.length > 0 ? { reactions } : {}),
        unitMs,
        unitFrom,
        ...(this.isOver ? { cutShort: true } : {}),
      };
      recorder.note('runner', 'round-end', end);
    });
    const endNs = run.clock.now();
    await this.#recover(round);
    if (running.elections.some(({ to }) => to !== null)) await this.#awaitReplicas();
    const hasRecovered = this.#context.progress.servedSince(endNs).length > 0;
    return { running, hadEffect: this.#effects.count > earlierEffects, hasRecovered };
  }

  /** It comes before the search for the leader, because it may freeze the nodes for a moment. */
  async #prepare({ steps }: Round): Promise<void> {
    const nemeses = new Set(steps.flatMap(({ fault }) => fault.split('/', 1)));
    await Promise.all([...nemeses].map((name) => this.recording.prepareNemesis(name, this.#context.timer.signal)));
  }

  #allServeSince(timeNs: number): boolean {
    return this.#context.progress.servedSince(timeNs).length >= this.#usual.serving;
  }

  /** Waits until the service is about as good as before the first fault. */
  async #recover({ patient }: Round): Promise<void> {
    const { serving, reading, share } = this.#usual;
    const { timer, progress } = this.#context;
    const { cluster, clock } = this.recording.run;
    this.#stopIfMembersMissing();
    await this.#reviveCrashed();
    const endNs = clock.now();
    await this.#served();
    // A single node is down for much of the load, so the usual share of successes is out of reach.
    if (cluster.nodes.length === 1) return this.#writeBriefly();
    const states = await Promise.all(clientNodes(cluster).map((node) => node.state()));
    const running = states.filter((state) => state === 'running').length;
    const allServe = (): boolean => progress.servedSince(endNs).length >= Math.min(serving, running);
    await timer.until(() => allServe() && progress.share >= MIN_SHARE * share, timer.recoveryMs);
    // A node that cannot catch up may still forward writes.
    const allRead = (): boolean => allServe() && progress.readSince(endNs).length >= Math.min(reading, running);
    // Further faults could free a node that is stuck, so the final phase judges this state.
    if (patient === true && !(await timer.until(allRead, this.recording.livenessBoundMs))) this.stop();
  }

  /** Further faults would keep a deployment incomplete. The healing tries again, and starts crashed nodes for that. */
  #stopIfMembersMissing(): void {
    const { parts, activity } = this.recording;
    if (this.isOver || !parts.traits.confirmsRemovals || !activity.hasFault('members')) return;
    this.recording.recorder.note('runner', MEMBERS_MISSING, null);
    this.recording.trouble('the load ended early, because a membership change could not be completed in time');
    this.stop();
  }

  async #writeBriefly(): Promise<void> {
    const { timer, progress } = this.#context;
    const goal = progress.writes + BETWEEN_CUTS.writes;
    await timer.until(() => progress.writes >= goal, BETWEEN_CUTS.mostMs, BETWEEN_CUTS.pollMs);
  }

  /** A new leader serves before its replicas follow it. Until they do, none could replace it. */
  async #awaitReplicas(): Promise<void> {
    const { parts, run } = this.recording;
    const { recoveryMs, signal } = this.#context.timer;
    await parts.rejoined?.(run, run.clock.within(unstretched(recoveryMs), signal)).catch(() => undefined);
  }

  /** A node that has crashed would miss all further rounds. One that keeps crashing stays down until the healing. */
  async #reviveCrashed(): Promise<void> {
    const { timer } = this.#context;
    const { run, plan, activity } = this.recording;
    const crashes = run.cluster.unexpectedExits().length;
    const isHopeless = run.system.countsOnRestarts !== true && crashes > MAX_CRASHES_PER_NODE * plan.nodes;
    if (crashes === this.#crashes || isHopeless) return;
    // A nemesis with its own pace may be keeping nodes down.
    if (plan.nemeses.some((name) => activity.hasFault(name))) return;
    this.#crashes = crashes;
    await reviveNodes(run, run.clock.within(RECOVERY * timer.unitMs, timer.signal));
  }

  /** Waits for the next successful operation. A system that is stuck gets further faults eventually. */
  async #served(): Promise<void> {
    const { timer, progress } = this.#context;
    const nowNs = this.recording.run.clock.now();
    await timer.until(() => progress.servedSince(nowNs).length > 0, this.#patienceMs);
  }

  /** Waits for the next successful write. A standby answers reads while its primary is still recovering. */
  async #written(): Promise<void> {
    const { timer, progress } = this.#context;
    const before = progress.writes;
    if (before > 0) await timer.until(() => progress.writes > before, this.#patienceMs);
  }

  get #patienceMs(): number {
    const { plan, livenessBoundMs } = this.recording;
    return isOpenEnded(plan) ? livenessBoundMs : Math.min(livenessBoundMs, plan.timeMs / 3);
  }
}
