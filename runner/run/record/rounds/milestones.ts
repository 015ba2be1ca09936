import type { Run } from '../../../../src/plugin/system.js';
import type { Timer } from '../../../steps/stage.js';
import type { TriggerName } from '../../../steps/triggers/index.js';

/** The longest wait for another step, in elections. It ends a deadlock between steps that share a nemesis. */
const MOST_FOR_STEP = 20;

/** Lets the steps of a round wait for what has happened to each other. */
export class Milestones {
  /** By the index of the step. A controller is aborted when the step reaches its milestone. */
  readonly #steps = new Map<number, Map<TriggerName, AbortController>>();
  readonly #finished = new Set<number>();

  constructor(
    private readonly run: Pick<Run, 'clock' | 'system'>,
    private readonly timer: Timer,
  ) {}

  reach(name: TriggerName, step: number): void {
    this.#milestone(name, step).abort(name);
  }

  /** Other steps stop waiting for a step that is over, even if it has failed or had no fault. */
  finish(step: number): void {
    this.#finished.add(step);
    for (const [name, controller] of this.#steps.get(step) ?? []) controller.abort(name);
  }

  async awaitStep(name: TriggerName, step: number): Promise<void> {
    const { timer } = this;
    const { clock, system } = this.run;
    if (this.#finished.has(step)) this.reach(name, step);
    const reached = AbortSignal.any([this.#milestone(name, step).signal, timer.signal]);
    const limitMs = MOST_FOR_STEP * timer.unitMs + (system.startMs ?? 0) + (system.members?.restoreMs ?? 0);
    await clock.sleep(limitMs, reached).catch(() => undefined);
  }

  #milestone(name: TriggerName, step: number): AbortController {
    return this.#steps
      .getOrInsertComputed(step, () => new Map())
      .getOrInsertComputed(name, () => new AbortController());
  }
}
