import type { Random } from '../../../src/random/random.js';

/** Schedules that mix several sequences. Those that a run does not allow are left out. */
export const BLENDS: Readonly<Record<string, { readonly description: string; readonly sequences: readonly string[] }>> =
  {
    mixed: {
      description: 'Mixes nine of the sequences with single faults of the remaining nemeses.',
      sequences: [
        'members',
        'restart-while-cut',
        'ignorant-quorum',
        'handover',
        'depose',
        'half-deaf',
        'leader-after-leader',
        'long-tail',
        'behind',
      ],
    },
  };

export const INDEPENDENT = 'independent';

/** The schedules through which several runs take turns. */
export const PORTFOLIO: readonly string[] = [
  'mixed',
  'members',
  'restart-while-cut',
  'leader-after-leader',
  INDEPENDENT,
  'ignorant-quorum',
  'long-tail',
  'handover',
];

/** Draws the load of a run with rounds. Their decisive moments are short, so many clients compete for few keys. */
export function loadOf(random: Random): { perNode: number; rate: number; keys?: number; together?: number } {
  return { perNode: 4, rate: 200, keys: 2, together: random.pick([1, 3]) };
}
