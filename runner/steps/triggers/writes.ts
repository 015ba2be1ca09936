import { z } from 'zod';
import { plural } from '../../shared/text.js';
import { MOST, WRITES_POLL_MS } from '../stage.js';
import { defineTrigger } from './trigger.js';

/** The clients have had `count` further writes acknowledged. */
export const writes = defineTrigger({
  fields: { count: z.int().positive() },
  words: ({ count }) => `the clients have made ${plural(count, 'write')}`,
  usualWait: 0.2,
  async wait({ count, most = MOST }, { timer, progress }) {
    const goal = progress.writes + count;
    await timer.until(() => progress.writes >= goal, most * timer.unitMs, WRITES_POLL_MS);
  },
});
