import { DONE } from '../../../../src/generator/ask.js';
import { clientNodes } from '../../../../src/control/cluster.js';
import { minoritySize } from '../../../../src/control/grudges.js';
import type { Generator } from '../../../../src/generator/types.js';
import { changesData } from '../../../../src/history/changes.js';
import type { RoundEnd, RoundStart } from '../../../../src/history/rounds.js';
import { isRace, type Round } from '../../../store/rounds.js';
import { isOpenEnded, loadMsOf, RACES_MS } from '../../../store/timing.js';
import { gated } from '../gates.js';
import type { Intervals } from '../intervals.js';
import type { Recording } from '../recording.js';
import { reviveNodes } from '../run-nodes.js';
import { LeaderWatch } from './leader-watch.js';
import { RunningRound, type Probe, type RoundContext } from './round.js';
import { ClientProgress } from './client-progress.js';
import { Standby } from './standby.js';
import { RoundTimer } from './round-timer.js';

const CUT_GROUP = 'partition/majority-minority';
const WARM_UP_MS = 300;
/** The longest wait between rounds for nodes that lag behind and for the share of successes, in elections. */
const RECOVERY = 3;
/** Rounds pause while a smaller share of all operations has succeeded, relative to the time without faults. */
const MIN_SHARE = 0.85;
const MAX_CRASHES_PER_NODE = 2;
/** A probe misses the leader if there is none at that moment. */
const LEADER_PROBES = 3;
/** The writes that show how the service works without faults, if nothing else can show a failover. */
const USUAL_WRITES = 60;
const USUAL_MS = 3000;
/** A steered round needs at least this many elections. */
const LEAST_RACE = 4;
/** Most take about this many. */
const USUAL_RACE = 10;
/** Optional rounds are skipped once steering has taken this share of the load, beyond its extra time. */
const RACES_SHARE = 0.25;

/** The service before the first fault: how many nodes answered at all and to reads, and the share of successes. */
type Usual = Readonly<Record<'serving' | 'reading' | 'share', number>>;

/** Plays the rounds of a plan one after the other, and lets the service recover between them. */
export class Conductor {
  readonly #context: RoundContext;
  readonly #end = new AbortController();
  readonly #startNs: number;
  #number = 0;
  #crashes = 0;
  /** The time that steered rounds have taken. */
  #racesMs = 0;
  /** How far into the load the probe ended. */
  #probedMs: number | undefined;

  constructor(
    private readonly recording: Recording,
    private readonly intervals: Intervals,
  ) {
    const { run, plan, loadOver } = recording;
    const timer = new RoundTimer(run, plan, AbortSignal.any([this.#end.signal, loadOver]));
    const finishing = Object.entries(run.forms ?? {}).flatMap(([f, { follows }]) =>
      follows !== undefined && changesData({ f, value: null }, run.readOnly) ? [f] : [],
    );
    const standby = new Standby(
      clientNodes(run.cluster).map(({ name }) => name),
      finishing,
    );
    this.#context = { recording, timer, standby, leaders: new LeaderWatch(run), progress: new ClientProgress() };
    this.#startNs = run.clock.now();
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
  async conduct(rounds: readonly Round[]): Promise<void> {
    const { timer, progress, leaders } = this.#context;
    const { plan, run } = this.recording;
    const endInTime = (): void => {
      const leftMs = isOpenEnded(plan) ? this.#leftMs : 0;
      if (leftMs > 0) cancel = run.clock.after(leftMs, endInTime);
      else this.stop();
    };
    let cancel = run.clock.after(plan.timeMs, endInTime);
    this.recording.observer = (op) => {
      progress.observe(op);
      leaders.observe(op);
    };
    try {
      await this.#playAll(rounds);
      await timer.sleep(plan.playsOnce === true ? 1 : this.#leftMs / timer.unitMs);
    } catch (error) {
      if (!this.isOver) throw error;
    } finally {
      cancel();
      this.stop();
      this.recording.observer = undefined;
    }
  }

  get #leftMs(): number {
    const { timer } = this.#context;
    const elapsedMs = timer.msSince(this.#startNs);
    const probedMs = this.#probedMs ?? elapsedMs;
    return loadMsOf(this.recording.plan, { unitMs: timer.unitMs, probedMs }) + this.#extraMs - elapsedMs;
  }

  /** Without --time, steered rounds extend the load, so that the other rounds keep most of their time. */
  get #extraMs(): number {
    return isOpenEnded(this.recording.plan) ? Math.min(RACES_MS, this.#racesMs) : 0;
  }

  /** Whether the steered rounds have used up their share of the load. */
  get #hasRacedEnough(): boolean {
    const { timer } = this.#context;
    const shareMs = RACES_SHARE * (this.#leftMs + timer.msSince(this.#startNs));
    // In a short load of a fixed length, even the first one would crowd out the other rounds.
    const isTooShort = !isOpenEnded(this.recording.plan) && shareMs < USUAL_RACE * timer.unitMs;
    return isTooShort || this.#racesMs - this.#extraMs >= shareMs;
  }

  /** A default run plays each sequence only once, and one late message can spoil a steered round. */
  #mayRetry({ optional }: Round): boolean {
    return optional === true && isOpenEnded(this.recording.plan) && !this.#hasRacedEnough;
  }

  async #playAll(rounds: readonly Round[]): Promise<void> {
    const { timer } = this.#context;
    const usual = await this.#warmUp();
    await this.intervals.calm(timer.signal);
    // A round that starts later could not have an effect.
    for (let i = 0; i === 0 || this.#leftMs > timer.unitMs; i++) {
      const round = rounds[this.recording.plan.playsOnce === true ? i : i % rounds.length];
      if (round === undefined) return;
      const isTooLate = isRace(round) && this.#racesMs > 0 && this.#leftMs < LEAST_RACE * timer.unitMs;
      if (round.optional === true && (isTooLate || this.#hasRacedEnough)) continue;
      if (isTooLate) return;
      const startNs = this.recording.run.clock.now();
      const isProbe = i === 0 && round.sequence === 'probe' && this.recording.run.system.failover !== false;
      if (isProbe) await this.#probe(round, usual);
      else await this.#playOrRetry(round, usual);
      if (isRace(round)) this.#racesMs += timer.msSince(startNs);
      this.#probedMs ??= timer.msSince(this.#startNs);
      await timer.sleep(round.calm);
      await this.intervals.auditIfDue(this.#leftMs);
      timer.signal.throwIfAborted();
    }
  }

  async #playOrRetry(round: Round, usual: Usual): Promise<void> {
    const { isUnsteered } = await this.#play(round, usual);
    if (isUnsteered && this.#mayRetry(round)) await this.#play(round, usual);
  }

  async #warmUp(): Promise<Usual> {
    const { timer, progress, leaders } = this.#context;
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

  /** Finds out how long a failover takes. */
  async #probe(round: Round, usual: Usual): Promise<void> {
    const { timer, leaders } = this.#context;
    const { plan, run } = this.recording;
    const nodes = run.cluster.nodes.map(({ name }) => name);
    const isLed = async (): Promise<boolean> => {
      if (!leaders.hasSeen && (await leaders.current(timer.signal)) !== undefined)
        await leaders.detectShards(timer.signal);
      return leaders.hasSeen;
    };
    await this.#tryAll(nodes, round, usual, isLed);
    for (let i = 0; leaders.hasSeen && i < LEADER_PROBES; i++) {
      const running = await this.#play(round, usual, timer.leaderPatience);
      const isKnown = await timer.until(() => running.learnLate(), this.#recoveryMs);
      const leader = running.elections[0]?.from;
      if (leader === undefined) continue;
      // Without an election, the other rounds stay short. The followers may still react to a long cut.
      const followers = isKnown || !isOpenEnded(plan) ? [] : nodes.filter((node) => node !== leader);
      return this.#tryAll(followers, round, usual);
    }
  }

  /** Takes each of the nodes away once, a minority at a time, and watches the clients' writes. */
  async #tryAll(all: readonly string[], round: Round, usual: Usual, isOver?: () => Promise<boolean>): Promise<void> {
    const { timer, progress } = this.#context;
    const { run } = this.recording;
    const groups = this.#groups(all, round);
    const { quietMs, mostMs, isShortened } = timer.groupPatience(groups.length);
    for (let nodes = groups.shift(); nodes !== undefined && (await isOver?.()) !== true; nodes = groups.shift()) {
      const isGroup = nodes.length > 1;
      // The clients of an old primary must keep writing, so none waits.
      const steps = round.steps.map((step) => ({ ...step, standby: false, ...(isGroup ? { fault: CUT_GROUP } : {}) }));
      const probe = { nodes, quietMs, mostMs: isGroup ? quietMs : mostMs };
      const { reactions } = await this.#play({ ...round, steps }, usual, probe);
      // Shortened cuts cannot earn a verdict. They only measure an election for the other rounds.
      if (isShortened && timer.hasMeasured) return;
      // The group may contain a primary together with its only replica.
      if (isGroup && reactions[0]?.writes === 'stopped') groups.unshift(...nodes.map((node) => [node]));
      // The nodes that come back must be ready to take over.
      const healedNs = run.clock.now();
      await run.clock.sleep(quietMs / 10, timer.signal);
      await timer.until(() => progress.servedSince(healedNs).length >= usual.serving, quietMs);
    }
  }

  /** Divides the nodes into minorities. Neighbors in a list often have the same role or shard, so they stay apart. */
  #groups(nodes: readonly string[], { steps }: Round): (readonly string[])[] {
    const { cluster, system, paces } = this.recording.run;
    const isAllowed =
      paces?.['partition'] === undefined && system.unbearable?.[CUT_GROUP.replace('/', ' ')] === undefined;
    const size = isAllowed && steps[0]?.fault.startsWith('partition/') ? minoritySize(cluster.nodes.length) : 1;
    const length = Math.ceil(nodes.length / Math.max(1, size));
    return Array.from({ length }, (_, i) => nodes.filter((_, n) => n % length === i));
  }

  /** Plays a round, and lets the service recover from it. */
  async #play(round: Round, usual: Usual, probe?: Probe): Promise<RunningRound> {
    const { timer, leaders } = this.#context;
    const { recorder, run } = this.recording;
    leaders.reset();
    let leader: string | undefined;
    const isLed = async (): Promise<boolean> => (leader = await leaders.current(timer.signal)) !== undefined;
    await timer.until(isLed, leaders.hasSeen ? RECOVERY * timer.unitMs : 0);
    const start: RoundStart = { number: ++this.#number, sequence: round.sequence, leader: leader ?? null };
    recorder.note('runner', 'round', start);
    const running = new RunningRound(this.#context, round, run.random.fork(`round ${start.number}`), probe);
    await running.play().finally(() => {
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
    await this.#recover(round, usual);
    if (running.elections.some(({ to }) => to !== null)) await this.#awaitReplicas();
    return running;
  }

  /** Waits until the service is about as good as before the first fault. */
  async #recover({ patient }: Round, { serving, reading, share }: Usual): Promise<void> {
    const { timer, progress } = this.#context;
    const { cluster, clock } = this.recording.run;
    await this.#reviveCrashed();
    const endNs = clock.now();
    await this.#served();
    const states = await Promise.all(clientNodes(cluster).map((node) => node.state()));
    const running = states.filter((state) => state === 'running').length;
    const allServe = (): boolean => progress.servedSince(endNs).length >= Math.min(serving, running);
    await timer.until(() => allServe() && progress.share >= MIN_SHARE * share, this.#recoveryMs);
    // A node that cannot catch up may still forward writes.
    const allRead = (): boolean => allServe() && progress.readSince(endNs).length >= Math.min(reading, running);
    // Further faults could free a node that is stuck, so the final phase judges this state.
    if (patient === true && !(await timer.until(allRead, this.recording.livenessBoundMs))) this.stop();
  }

  /** A new leader serves before its replicas follow it. Until they do, none could replace it. */
  async #awaitReplicas(): Promise<void> {
    const { parts, run } = this.recording;
    await parts.rejoined?.(run, run.clock.within(this.#recoveryMs, this.#context.timer.signal)).catch(() => undefined);
  }

  /** A run with time for few elections must not spend it waiting. */
  get #recoveryMs(): number {
    return Math.min(RECOVERY * this.#context.timer.unitMs, this.recording.plan.timeMs / 10);
  }

  /** A node that has crashed would miss all further rounds. One that keeps crashing stays down until the healing. */
  async #reviveCrashed(): Promise<void> {
    const { timer } = this.#context;
    const { run, plan, activity } = this.recording;
    const crashes = run.cluster.unexpectedExits().length;
    if (crashes === this.#crashes || crashes > MAX_CRASHES_PER_NODE * plan.nodes) return;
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

  get #patienceMs(): number {
    const { plan, livenessBoundMs } = this.recording;
    return isOpenEnded(plan) ? livenessBoundMs : Math.min(livenessBoundMs, plan.timeMs / 3);
  }
}
