import type { Sequence } from './dice.js';

const LINE = '(?i:snapshot|checkpoint|compact)';
/** The longest wait for such a line, in elections. */
const MOST = 10;

/** It reaches the maintenance of a program whose file operations cannot be watched. */
export const LOGGED_SNAPSHOT: Sequence = {
  description: 'Crashes a node as soon as it logs a snapshot, a checkpoint or a compaction. Played only if named.',
  goals: ['trigger'],
  // Few systems do any of this within a run unless they are set up for it.
  suits: () => false,
  patient: true,
  steps: ({ fault, pick }) => [
    {
      fault: fault('kill/one', 'power/one'),
      at: 'any',
      from: { after: 'logged', line: LINE, most: MOST, ...pick({}, {}, { ms: 2 }, { ms: 20 }) },
      to: {},
    },
  ],
};
