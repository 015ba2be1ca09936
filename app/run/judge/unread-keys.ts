import { unreadNote } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { Checker, CheckResult } from '../../../src/plugin/checker.js';
import { plural, showCount } from '../../shared/text.js';

/** Keeps a run from being valid if its final phase ran out of time before it had read every key. */
export function unreadCheckers(ops: readonly Op[]): readonly Checker[] {
  const note = ops.map(unreadNote).find((unread) => unread !== undefined);
  if (note === undefined) return [];
  const share = `${showCount(note.count)} of ${plural(note.total, 'key')}`;
  const result: CheckResult = {
    valid: 'unknown',
    summary: `the final phase ran out of time, and did not read ${share}, such as ${note.example}`,
    anomalies: [],
    reason: {
      kind: 'too-little-evidence',
      brief: `${share} were not read in the end, so a lost write may have gone unnoticed.`,
      advice: 'Raise --liveness-bound, which gives the final reads more time, or lower --time or --rate.',
    },
  };
  return [
    {
      name: 'final-reads',
      description: 'The final phase reads every key.',
      judges: 'coverage',
      check: async () => result,
    },
  ];
}
