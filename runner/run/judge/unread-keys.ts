import { isDeclaredRefusal } from '../../../src/history/answered.js';
import type { History } from '../../../src/history/history.js';
import { unreadNote } from '../../../src/history/notes.js';
import type { Checker, CheckResult } from '../../../src/plugin/checker.js';
import { plural, showCount } from '../../shared/text.js';

const IF_SLOW = 'Raise --liveness-bound, which gives the final reads more time.';
const IF_STALLED =
  'The final reads stopped reaching new keys, so look at their errors in the report. If the system is only slow, ' +
  'raise --call-timeout and --liveness-bound.';

export const FINAL_READS = {
  name: 'final-reads',
  description: 'The final phase reads every key.',
  judges: 'coverage',
} as const;

/** Keeps a run from being valid if its final phase ran out of time before it had read every key. */
export function unreadCheckers(history: History): readonly Checker[] {
  const note = history.notes.map(unreadNote).find((unread) => unread !== undefined);
  if (note === undefined) return [];
  const share = `${showCount(note.count)} of ${plural(note.total, 'key')}`;
  const result: CheckResult = {
    valid: 'unknown',
    summary: `the final phase ran out of time, and did not read ${share}, such as ${note.example}`,
    anomalies: [],
    reason: {
      kind: 'too-little-evidence',
      brief: `${share} were not read in the end, so a lost write may have gone unnoticed.`,
      advice: adviceAboutRefusal(history) ?? (note.hasStalled === true ? IF_STALLED : IF_SLOW),
    },
  };
  return [{ ...FINAL_READS, check: async () => result }];
}

/** More time does not help a final phase that was retrying a refused operation. */
function adviceAboutRefusal({ table }: History): string | undefined {
  const lastEnd = table.events.findLast((event) => event % 2 === 1);
  const last = lastEnd === undefined ? undefined : table.operation(lastEnd >> 1).completion;
  if (last === undefined || !isDeclaredRefusal(last.error)) return undefined;
  return (
    `The final phase kept retrying a refused ${last.f}. Let the client return false instead of throwing, ` +
    'and give the operation no refusal in the workload.'
  );
}
