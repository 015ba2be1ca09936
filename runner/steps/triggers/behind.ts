import { defineTrigger } from './trigger.js';

/** The other nodes have acknowledged enough writes since the fault's start to compact their logs. */
export const behind = defineTrigger({
  fields: {},
  words: () => 'the others are far ahead',
  usualWait: 3,
  wait: ({ most }, stage) => stage.leaveBehind(most),
});
