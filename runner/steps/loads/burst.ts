import type { StepLoad } from './load.js';

/** How long a burst lasts before the round's faults may begin. */
export const LEAD_MS = 250;

export const burst: StepLoad = {
  description: 'The round begins at the highest rate that the system and the machine allow.',
  async beforeRound(stage) {
    const raised = stage.beginBurst();
    if (raised === undefined) return undefined;
    using untilLed = new DisposableStack();
    untilLed.use(raised);
    await stage.run.clock.sleep(LEAD_MS, stage.timer.signal);
    return untilLed.move();
  },
};
