import { defineTrigger, stepName } from './trigger.js';

/** Another node leads than when the fault started. */
export const replaced = defineTrigger({
  fields: {},
  words: ({ step }) => (step === undefined ? 'another node leads' : `${stepName(step)} has replaced the leader`),
  usualWait: 1,
  wait: ({ most }, stage) => stage.awaitSuccessor(most),
});
