import { DONE } from '../../../../src/generator/ask.js';
import { clientNodes } from '../../../../src/control/cluster.js';
import type { Generator } from '../../../../src/generator/types.js';
import { changesData } from '../../../../src/history/changes.js';
import type { RoundEnd, RoundStart } from '../../../../src/history/rounds.js';
import { defined } from '../../../shared/defined.js';
import { GENTLE, isRace, PROBE, type Round, type Step } from '../../../store/rounds.js';
import { isOpenEnded } from '../../../store/timing.js';
import { gated } from '../gates.js';
import type { Intervals } from '../intervals.js';
import type { Recording } from '../recording.js';
import { reviveNodes } from '../run-nodes.js';
import { AdminWatch } from './admin-watch.js';
import { drawIn } from './aim.js';
import { LoadLength } from './load-length.js';
import { Places, type Place } from './places.js';
import { Playlist, type Turn } from './playlist.js';
import { Prober } from './prober.js';
import { RunningRound, type Probe, type RoundContext } from './round.js';
import { ClientProgress } from './client-progress.js';
import { Standby } from './standby.js';
import { RoundTimer } from './round-timer.js';
import { Talks } from './talks.js';

const WARM_UP_MS = 300;
/** The longest wait between rounds for nodes that lag behind and for the share of successes, in elections. */
const RECOVERY = 3;
/** Rounds pause while a smaller share of all operations has succeeded, relative to the time without faults. */
const MIN_SHARE = 0.85;
const MAX_CRASHES_PER_NODE = 2;
/** The writes that show how the service works without faults, if nothing else can show a failover. */
const USUAL_WRITES = 60;
const USUAL_MS = 3000;

/** The service before the first fault: how many nodes answered at all and to reads, and the share of successes. */
type Usual = Readonly<Record<'serving' | 'reading' | 'share', number>>;

/** Plays the rounds of a plan one after the other, and lets the service recover between them. */
export class Conductor {
  readonly #context: RoundContext & { readonly recording: Recording };
  readonly #end = new AbortController();
  readonly #places: Places;
  readonly #length: LoadLength;
  readonly #playlist: Playlist;
  readonly #talks: Talks;
  #usual: Usual = { serving: 0, reading: 0, share: 0 };
  #number = 0;
  #crashes = 0;
  #isProbing = false;

  constructor(
    private readonly recording: Recording,
    private readonly intervals: Intervals,
    rounds: readonly Round[],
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
    this.#context = { recording, timer, standby, admin: new AdminWatch(timer), progress: new ClientProgress() };
    this.#places = new Places(run);
    this.#length = new LoadLength(plan, timer, run.clock.now());
    this.#playlist = new Playlist(rounds, recording, this.#places, this.#length);
    this.#talks = new Talks(recording);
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
      const leftMs = isOpenEnded(plan) ? this.#length.leftMs : 0;
      if (leftMs > 0) cancel = run.clock.after(leftMs, endInTime);
      else this.stop();
    };
    let cancel = run.clock.after(plan.timeMs, endInTime);
    this.recording.observer = (op) => {
      progress.observe(op);
      admin.observe(op);
      this.#places.observe(op);
    };
    try {
      await this.#playAll();
      await timer.sleep(plan.playsOnce === true ? 1 : this.#length.leftMs / timer.unitMs);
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
    let goesOn = await this.#playNext();
    // A round that starts later could not have an effect.
    while (goesOn && this.#length.leftMs > timer.unitMs) goesOn = await this.#playNext();
  }

  /** Plays or skips the next round. Returns false if no further one can be played. */
  async #playNext(): Promise<boolean> {
    const { timer } = this.#context;
    const length = this.#length;
    const turn = this.#playlist.next();
    if (turn === undefined) return false;
    const { round } = turn;
    await this.#talks.update();
    if (this.#skips(turn)) return true;
    if (isRace(round) && length.isTooLateForRace) return false;
    if (GENTLE.includes(round.sequence)) await this.#written();
    const startNs = this.recording.run.clock.now();
    const isProbe = this.#number === 0 && round.sequence === PROBE && !this.#isProbing;
    if (isProbe && this.recording.run.system.failover !== false) await this.#probe(round);
    else await this.#playOrRetry(turn);
    length.count(round, timer.msSince(startNs));
    if (!this.#isProbing && !this.#playlist.isTouring) length.endOpening();
    await timer.sleep(round.calm);
    await this.intervals.auditIfDue(length.leftMs);
    timer.signal.throwIfAborted();
    return true;
  }

  #skips({ round, place }: Turn): boolean {
    const [a, b] = round.between ?? [];
    if (a !== undefined && b !== undefined) return !this.#talks.has(a, b);
    if (!isRace(round)) return false;
    const trial = this.recording.run.random.fork('trial');
    const fits = (step: Step): boolean => drawIn(place, step, trial, this.recording) !== undefined;
    if (place.scope !== undefined && !round.steps.every(fits)) return true;
    if (round.optional !== true) return false;
    return !place.leaders.hasSeen || this.#length.isTooLateForRace || this.#length.hasRacedEnough;
  }

  async #probe(round: Round): Promise<void> {
    const prober = new Prober(this.#context, this.#places, this.#length, {
      play: (cut, place, probe) => this.#play(cut, place, probe),
      playNext: () => this.#playNext(),
      allServeSince: (timeNs) => this.#context.progress.servedSince(timeNs).length >= this.#usual.serving,
      isTouring: () => this.#playlist.isTouring,
      recoveryMs: () => this.#recoveryMs,
    });
    this.#isProbing = true;
    await prober.probe(round);
    this.#isProbing = false;
  }

  /** A default run plays each sequence only once, and one late message can spoil a steered round. */
  async #playOrRetry({ round, place }: Turn): Promise<void> {
    const { isUnsteered } = await this.#play(round, place);
    const mayRetry = round.optional === true && isOpenEnded(this.recording.plan) && !this.#length.hasRacedEnough;
    if (isUnsteered && mayRetry) await this.#play(round, place);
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
  async #play(round: Round, place: Place, probe?: Probe): Promise<RunningRound> {
    const { timer } = this.#context;
    const { leaders, scope } = place;
    const { recorder, run } = this.recording;
    leaders.reset();
    let leader: string | undefined;
    const isLed = async (): Promise<boolean> => (leader = await leaders.current(timer.signal)) !== undefined;
    await timer.until(isLed, leaders.hasSeen ? RECOVERY * timer.unitMs : 0);
    const number = ++this.#number;
    const start: RoundStart = { number, sequence: round.sequence, leader: leader ?? null, ...defined({ scope }) };
    recorder.note('runner', 'round', start);
    const running = new RunningRound(this.#context, round, place, run.random.fork(`round ${number}`), probe);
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
    await this.#recover(round);
    if (running.elections.some(({ to }) => to !== null)) await this.#awaitReplicas();
    return running;
  }

  /** Waits until the service is about as good as before the first fault. */
  async #recover({ patient }: Round): Promise<void> {
    const { serving, reading, share } = this.#usual;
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
    // Many applications exit when a connection breaks, and count on being restarted.
    const isHopeless = plan.app === undefined && crashes > MAX_CRASHES_PER_NODE * plan.nodes;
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
