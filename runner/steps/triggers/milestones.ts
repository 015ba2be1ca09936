/** The points that every step passes. */
import { defineTrigger, stepName } from './trigger.js';

const milestone = (words: string) =>
  defineTrigger({ fields: {}, words: ({ step }) => `${stepName(step)} ${words}`, usualWait: 0 });

export const started = milestone('is in force');
export const ending = milestone('begins to heal');
export const ended = milestone('is healed');
