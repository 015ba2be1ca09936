import { z } from 'zod';
import type { Capability } from '../../../src/control/capability.js';
import { defineTrigger } from './trigger.js';

const PATIENCE_MS = 600;
/**
 * The probability of waiting for a disk event instead of a message, by what the nemesis needs. A power loss drops
 * unsynced data, and a kill drops unwritten data.
 */
const ON_DISK: readonly (readonly [Capability, number])[] = [
  ['power-loss', 0.7],
  ['kill', 0.4],
];
/** The share of the faults after a message that keep their targets. The others take its sender or receiver first. */
const UNAIMED = 0.4;

/**
 * A message of a random kind is sent or received, or a node changes its disk. Protocol bugs tend to hide between two
 * messages, and storage bugs between two disk calls.
 */
export const message = defineTrigger({
  fields: {
    /** Messages count only after this many milliseconds. */
    afterMs: z.number().min(0).optional(),
  },
  words: () => 'a certain message passes',
  usualWait: 0.1,
  needs: { words: 'see single messages', isMet: ({ cluster }) => cluster.moment !== undefined },
  isFleeting: true,
  async wait({ afterMs }, { run, timer, random, nemesis }) {
    if (afterMs !== undefined) await run.clock.sleep(afterMs, timer.signal);
    const onDisk = ON_DISK.find(([capability]) => nemesis?.needs.includes(capability))?.[1] ?? 0;
    const wanted = { random: random.fork('which'), patienceMs: PATIENCE_MS, onDisk };
    const event = await run.cluster.moment?.(wanted, timer.signal);
    if (event === undefined || (event.from !== event.to && random.float() < UNAIMED)) return { event };
    return { event, first: random.pick([event.from, event.to]) };
  },
});
