import { defineTrigger } from './trigger.js';

/** The nodes have compacted their logs, if the system can ask them to. */
export const compacted = defineTrigger({
  fields: {},
  words: ({ most }) => (most === undefined ? 'the logs are compacted' : 'a compaction has begun'),
  usualWait: 0.2,
  wait: ({ most }, stage) => stage.compactLogs(most),
});
