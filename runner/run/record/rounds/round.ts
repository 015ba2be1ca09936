import { loadOf } from '../../../steps/loads/index.js';
import { MOST } from '../../../steps/stage.js';
import { pausesClients, type Round } from '../../../store/rounds.js';
import { Milestones } from './milestones.js';
import type { Place } from './places.js';
import type { Probe, RoundContext, StepContext } from './round-context.js';
import { RoundRecord } from './round-record.js';
import { roundStage } from './step-stage.js';
import { RunningStep } from './step.js';

export type { Probe, RoundContext };

/** Carries out the steps of one round, which begin together and wait for each other. */
export class RunningRound {
  readonly record: RoundRecord;

  constructor(
    private readonly context: RoundContext,
    private readonly round: Round,
    private readonly place: Place,
    private readonly random: StepContext['random'],
    private readonly probe?: Probe,
  ) {
    this.record = new RoundRecord(round, place, { timer: context.timer, system: context.recording.run.system });
  }

  /** Settles when no call is in progress. If the load ends first, it rejects and leaves its faults in force. */
  async play(): Promise<void> {
    const { context, round } = this;
    if (pausesClients(round)) await this.#pauseClients();
    using loads = new DisposableStack();
    for (const load of new Set(round.steps.map(loadOf))) {
      if (load?.beforeRound !== undefined) loads.use((await load.beforeRound(roundStage(context))) ?? undefined);
    }
    await this.#playSteps();
  }

  /** Also waits for the open writes. Those that wait for each other would time out if slow links follow. */
  async #pauseClients(): Promise<void> {
    const { timer, progress, standby } = this.context;
    standby.allowOnly(() => false);
    await timer.until(() => !progress.isWriting, MOST * timer.unitMs);
  }

  async #playSteps(): Promise<void> {
    const { context, round, place, probe, random, record } = this;
    const { run } = context.recording;
    const shared: StepContext = {
      ...context,
      round,
      place,
      probe,
      random,
      record,
      milestones: new Milestones(run, context.timer),
      queues: new Map(),
      startNs: run.clock.now(),
    };
    const results = await Promise.allSettled(round.steps.map((step, i) => new RunningStep(shared, step, i).play()));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
  }
}
