import { clientNodes } from '../../../../src/control/cluster.js';
import { NOT_RECOVERED } from '../../../../src/history/notes.js';
import { unstretched } from '../../../../src/time/timeout-factor.js';
import type { Round } from '../../../store/rounds.js';
import { isOpenEnded } from '../../../store/timing.js';
import type { Recording } from '../recording.js';
import { supervised } from '../restart-exited.js';
import { reviveNodes } from '../run-nodes.js';
import { RECOVERY } from './round-timer.js';
import type { RoundContext } from './round.js';

/** A node has recovered after this many successes, or after as many as it usually has in this time. */
const FRESH = { successes: 20, usualMs: 400, pollMs: 20 };
const MAX_CRASHES_PER_NODE = 2;
/** The load between two power cycles, during which the clients also read what the cut has left. */
const BETWEEN_CUTS = { writes: 5, mostMs: 500, pollMs: 10 };

/** The service before the first fault. */
interface Usual {
  /** The number of nodes that answered at all, and to reads. */
  readonly serving: number;
  readonly reading: number;
  /** The successes that show that a node has recovered. */
  readonly successes: number;
}

/** Waits between rounds until the clients' successes show that the service is back. */
export class Recovery {
  #usual: Usual = { serving: 0, reading: 0, successes: 1 };
  #crashes = 0;

  constructor(private readonly context: RoundContext & { readonly recording: Recording }) {}

  /** Call it just before the first fault. */
  learnUsual(): void {
    const { progress, timer } = this.context;
    const fewest = Math.min(...progress.successes);
    const atUsualPace = Math.floor((fewest * FRESH.usualMs) / timer.elapsedMs);
    this.#usual = {
      serving: progress.servedSince(0).length,
      reading: progress.readSince(0).length,
      successes: Math.min(FRESH.successes, Math.max(1, atUsualPace)),
    };
  }

  /** Whether as many nodes serve as before the first fault. */
  allServeSince(timeNs: number): boolean {
    return this.context.progress.servedSince(timeNs).length >= this.#usual.serving;
  }

  /** Waits until the service is as good as before. Returns false if the round has left it stuck. */
  after(round: Round): Promise<boolean> {
    return supervised(this.#awaitService(round), this.context.recording);
  }

  async #awaitService({ patient }: Round): Promise<boolean> {
    const { serving, reading, successes } = this.#usual;
    const { timer, progress, recording } = this.context;
    const { cluster, clock } = recording.run;
    await this.#reviveCrashed();
    const endNs = clock.now();
    progress.countFrom(endNs);
    const isServed = await this.served();
    if (cluster.nodes.length === 1) {
      if (!isServed && recording.patience !== undefined && !(await this.#getsUnstuck(endNs))) return false;
      await this.#writeBriefly();
      return true;
    }
    const states = await Promise.all(clientNodes(cluster).map((node) => node.state()));
    const running = states.filter((state) => state === 'running').length;
    const allHave = (least: number): boolean =>
      progress.successes.filter((count) => count >= least).length >= Math.min(serving, running);
    // A standby answers reads while its primary is still recovering.
    const takesWrites = (): boolean => progress.writes === 0 || progress.wroteSince(endNs).length > 0;
    await timer.until(() => allHave(successes) && takesWrites(), timer.recoveryMs, FRESH.pollMs);
    // A node that cannot catch up may still forward writes.
    const allRead = (): boolean => allHave(1) && progress.readSince(endNs).length >= Math.min(reading, running);
    if (patient === true && !(await timer.until(allRead, recording.livenessBoundMs))) return false;
    return this.#getsUnstuck(endNs);
  }

  /** The next fault could free a node that is stuck, so none comes while clients keep failing. */
  async #getsUnstuck(endNs: number): Promise<boolean> {
    if (!this.#mayWaitForBound) return true;
    const { timer, progress, recording } = this.context;
    const { patience } = recording;
    // The fault of a node that has not answered since its restart still counts as in force.
    const restartNs = patience?.sinceNs ?? endNs;
    const hasHung = patience?.hasRunOut(restartNs, endNs) === true;
    const isFree = async (): Promise<boolean> =>
      !progress.keepsFailingSince(endNs) || !(hasHung || (await this.#isUndisturbed()));
    const leftMs = (): number => recording.livenessBoundMs - timer.msSince(hasHung ? restartNs : endNs);
    let isUnstuck = await timer.until(isFree, leftMs());
    while (!isUnstuck && leftMs() > 0) isUnstuck = await timer.until(isFree, leftMs());
    if (isUnstuck) return true;
    recording.recorder.note('runner', NOT_RECOVERED, null);
    patience?.runOut();
    return false;
  }

  /** A simulated seed must keep its history, and an application's load decides for itself when to go on. */
  get #mayWaitForBound(): boolean {
    const { parts, usualBoundMs } = this.context.recording;
    if (parts.provider.virtual !== undefined || parts.workload.steersItself === true) return false;
    return this.patienceMs === usualBoundMs;
  }

  /** Whether all nodes run, and no nemesis with its own pace has a fault in force. */
  async #isUndisturbed(): Promise<boolean> {
    const { run, plan, activity } = this.context.recording;
    if (plan.nemeses.some((name) => activity.hasFault(name))) return false;
    const states = await Promise.all(run.cluster.nodes.map((node) => node.state()));
    return states.every((state) => state === 'running');
  }

  /** A new leader serves before its replicas follow it. Until they do, none could replace it. */
  async awaitReplicas(): Promise<void> {
    const { parts, run } = this.context.recording;
    const { recoveryMs, signal } = this.context.timer;
    await parts.rejoined?.(run, run.clock.within(unstretched(recoveryMs), signal)).catch(() => undefined);
  }

  /** Waits for the next successful operation, and returns whether it came in the usual time. */
  served(): Promise<boolean> {
    const { timer, progress, recording } = this.context;
    const nowNs = recording.run.clock.now();
    return timer.until(() => progress.servedSince(nowNs).length > 0, this.patienceMs);
  }

  /** Waits for the next successful write, if there has ever been one. */
  async written(): Promise<void> {
    const { timer, progress } = this.context;
    const before = progress.writes;
    if (before > 0) await timer.until(() => progress.writes > before, this.patienceMs);
  }

  /** The longest wait for a single success. */
  get patienceMs(): number {
    const { plan, usualBoundMs } = this.context.recording;
    return isOpenEnded(plan) ? usualBoundMs : Math.min(usualBoundMs, plan.timeMs / 3);
  }

  async #writeBriefly(): Promise<void> {
    const { timer, progress } = this.context;
    const goal = progress.writes + BETWEEN_CUTS.writes;
    await timer.until(() => progress.writes >= goal, BETWEEN_CUTS.mostMs, BETWEEN_CUTS.pollMs);
  }

  /** A node that has crashed would miss all further rounds. Unless it is supervised, it gets few restarts. */
  async #reviveCrashed(): Promise<void> {
    const { timer, recording } = this.context;
    const { run, plan, activity } = recording;
    const crashes = run.cluster.unexpectedExits().length;
    const isHopeless = plan.checksCrashes !== true && crashes > MAX_CRASHES_PER_NODE * plan.nodes;
    if (crashes === this.#crashes || isHopeless) return;
    // A nemesis with its own pace may be keeping nodes down.
    if (plan.nemeses.some((name) => activity.hasFault(name))) return;
    this.#crashes = crashes;
    await reviveNodes(run, run.clock.within(RECOVERY * timer.unitMs, timer.signal));
  }
}
