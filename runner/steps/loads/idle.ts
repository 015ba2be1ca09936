import type { StepLoad } from './load.js';

/** Followers learn of the last commit from a heartbeat, which comes well within this part of an election. */
const UNTIL_IDLE = 0.5;

export const idle: StepLoad = {
  description: 'The clients pause until the step has ended, so that it meets nodes with nothing to do.',
  holds: 'all',
  beforeRound: ({ timer }) => timer.sleep(UNTIL_IDLE),
};
