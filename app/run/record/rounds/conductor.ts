import { clientNodes } from '../../../../src/control/cluster.js';
import type { Generator } from '../../../../src/generator/types.js';
import type { RoundEnd, RoundStart } from '../../../../src/history/rounds.js';
import { loadMsOf, type Round } from '../../../store/rounds.js';
import type { Recording } from '../recording.js';
import { reviveNodes } from '../run-nodes.js';
import { LeaderWatch } from './leader-watch.js';
import { RunningRound, type Stage } from './round.js';
import { Service } from './service.js';
import { Standby } from './standby.js';
import { Tempo } from './tempo.js';

const WARM_UP_MS = 300;
/** The longest wait between rounds for nodes that lag behind and for the share of successes, in elections. */
const RECOVERY = 3;
/** Rounds pause while a smaller share of all operations has succeeded, relative to the time without faults. */
const MIN_SHARE = 0.85;
const MAX_CRASHES_PER_NODE = 2;

/** The service before the first fault: how many nodes answered at all and to reads, and the share of successes. */
type Usual = Readonly<Record<'serving' | 'reading' | 'share', number>>;

/** Plays the rounds of a plan one after the other, and lets the service recover between them. */
export class Conductor {
  readonly #stage: Stage;
  readonly #end = new AbortController();
  readonly #startNs: number;
  #number = 0;
  #crashes = 0;

  constructor(private readonly recording: Recording) {
    const { run, halted } = recording;
    const tempo = new Tempo(run, AbortSignal.any([this.#end.signal, halted]));
    const standby = new Standby(clientNodes(run.cluster).map(({ name }) => name));
    this.#stage = { recording, tempo, standby, leaders: new LeaderWatch(run), service: new Service() };
    this.#startNs = run.clock.now();
  }

  /** Whether the load phase is over. */
  get isOver(): boolean {
    return this.#stage.tempo.signal.aborted;
  }

  /** Wraps the load, so that it spares the clients on standby and ends with the rounds. */
  steer(load: Generator): Generator {
    return {
      next: (context) => {
        const next = this.isOver ? ({ kind: 'done' } as const) : this.#stage.standby.next(load, context);
        return next.kind === 'done' ? next : { ...next, rest: this.steer(next.rest) };
      },
      update: (context, event) => this.steer(load.update?.(context, event) ?? load),
    };
  }

  stop(): void {
    this.#end.abort(new Error('the load has ended'));
  }

  /** Resolves when the load phase is over and no nemesis call is in progress. */
  async conduct(rounds: readonly Round[]): Promise<void> {
    const { tempo, service } = this.#stage;
    const { plan, run } = this.recording;
    const cancel = run.clock.after(plan.timeMs, () => this.stop());
    this.recording.observer = (op) => service.observe(op);
    try {
      await this.#playAll(rounds);
      await tempo.sleep(this.#leftMs / tempo.unitMs);
    } catch (error) {
      if (!this.isOver) throw error;
    } finally {
      cancel();
      this.stop();
      this.recording.observer = undefined;
    }
  }

  get #leftMs(): number {
    const { tempo } = this.#stage;
    return loadMsOf(this.recording.plan, tempo.unitMs) - tempo.msSince(this.#startNs);
  }

  async #playAll(rounds: readonly Round[]): Promise<void> {
    const { tempo, service, leaders } = this.#stage;
    const { cluster, clock, system } = this.recording.run;
    await this.#served();
    // Some systems answer reads before their first election.
    const isLed = async (): Promise<boolean> => (await leaders.current(tempo.signal)) !== undefined;
    if (system.primaries !== undefined) await tempo.until(isLed, RECOVERY * tempo.unitMs);
    await clock.sleep(WARM_UP_MS, tempo.signal);
    const usual = {
      serving: service.servedSince(0).length,
      reading: service.readSince(0).length,
      share: service.share,
    };
    // A round that starts later could not have an effect.
    for (let i = 0; i === 0 || this.#leftMs > tempo.unitMs; i++) {
      const round = rounds[i % rounds.length];
      if (round === undefined) return;
      // If the system names no leader, the first round tries one node after the other until writes pause.
      for (const { name } of cluster.nodes) {
        await this.#play(round, i === 0 ? name : undefined);
        await this.#recover(round, usual);
        if (i > 0 || leaders.hasSeen || tempo.unitFrom !== 'guess' || this.#leftMs < 3 * tempo.msSince(this.#startNs))
          break;
      }
      await tempo.sleep(round.calm);
    }
  }

  async #play(round: Round, first: string | undefined): Promise<void> {
    const { tempo, leaders } = this.#stage;
    const { recorder, run } = this.recording;
    leaders.reset();
    let leader: string | undefined;
    const isLed = async (): Promise<boolean> => (leader = await leaders.current(tempo.signal)) !== undefined;
    await tempo.until(isLed, leaders.hasSeen ? RECOVERY * tempo.unitMs : 0);
    const start: RoundStart = { number: ++this.#number, sequence: round.sequence, leader: leader ?? null };
    recorder.note('runner', 'round', start);
    const running = new RunningRound(this.#stage, round, run.random.fork(`round ${start.number}`), first);
    await running.play().finally(() => {
      const { unitMs, unitFrom } = tempo;
      const end: RoundEnd = {
        elections: running.elections,
        unitMs,
        unitFrom,
        ...(this.isOver ? { cutShort: true } : {}),
      };
      recorder.note('runner', 'round-end', end);
    });
  }

  /** Waits until the service is about as good as before the first fault. */
  async #recover({ patient }: Round, { serving, reading, share }: Usual): Promise<void> {
    const { tempo, service } = this.#stage;
    const { cluster, clock } = this.recording.run;
    await this.#reviveCrashed();
    const endNs = clock.now();
    await this.#served();
    const states = await Promise.all(clientNodes(cluster).map((node) => node.state()));
    const running = states.filter((state) => state === 'running').length;
    // A run with time for few elections must not spend it waiting.
    const limitMs = Math.min(RECOVERY * tempo.unitMs, this.recording.plan.timeMs / 10);
    const allServe = (): boolean => service.servedSince(endNs).length >= Math.min(serving, running);
    await tempo.until(() => allServe() && service.share >= MIN_SHARE * share, limitMs);
    // A node that cannot catch up may still forward writes.
    const allRead = (): boolean => allServe() && service.readSince(endNs).length >= Math.min(reading, running);
    // Further faults could free a node that is stuck, so the final phase judges this state.
    if (patient === true && !(await tempo.until(allRead, this.recording.plan.livenessBoundMs))) this.stop();
  }

  /** A node that has crashed would miss all further rounds. One that keeps crashing stays down until the healing. */
  async #reviveCrashed(): Promise<void> {
    const { tempo } = this.#stage;
    const { run, plan } = this.recording;
    const crashes = run.cluster.unexpectedExits().length;
    if (crashes === this.#crashes || crashes > MAX_CRASHES_PER_NODE * plan.nodes) return;
    // A nemesis with its own pace may be keeping nodes down.
    if (plan.nemeses.some((name) => this.recording.hasFault(name))) return;
    this.#crashes = crashes;
    await reviveNodes(run, run.clock.within(RECOVERY * tempo.unitMs, tempo.signal));
  }

  /** Waits for the next successful operation. A system that is stuck gets further faults eventually. */
  async #served(): Promise<void> {
    const { tempo, service } = this.#stage;
    const { plan, run } = this.recording;
    const nowNs = run.clock.now();
    await tempo.until(() => service.servedSince(nowNs).length > 0, Math.min(plan.livenessBoundMs, plan.timeMs / 3));
  }
}
