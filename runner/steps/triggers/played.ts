import { clientNodes } from '../../../src/control/cluster.js';
import { heeding } from '../../../src/time/within.js';
import { defineTrigger } from './trigger.js';

const READ_BACK_MS = 200;

/** The fault, which steers an election, has run its course. The clients pause once its writes are under way. */
export const played = defineTrigger({
  fields: {},
  words: () => 'its sequence is over',
  usualWait: 11,
  parameters: ({ timer }) => ({ electionMs: timer.unitMs }),
  async wait(_, { course, timer, clients }) {
    if (course === undefined) return;
    await heeding(timer.signal, course.written);
    clients.favor([]);
    await heeding(timer.signal, course.played);
  },
  /** Reads at every node before new writes hide what the election has lost, or a snapshot repairs it. */
  async afterHealing({ run, timer, progress, clients }) {
    const { clock, cluster, concurrency } = run;
    const healedNs = clock.now();
    clients.favorReaders(concurrency);
    const served = Math.min(concurrency, clientNodes(cluster).length);
    const allAnswer = (): boolean => progress.servedSince(healedNs).length >= served;
    await timer.until(allAnswer, 2 * timer.unitMs);
    await clock.sleep(READ_BACK_MS, timer.signal);
    clients.release();
  },
});
