/** Says at how many of its points a run has crashed a node, or let an operation fail. */
import { plural, showCount } from '../shared/text.js';
import type { StoredCrashPoints } from '../store/crash-points.js';
import type { StoredResults } from '../store/schema.js';

const MORE_TIME = 'To try them all, use --schedule crash-points.';
const MORE_ERRORS = 'To try them all, use --nemesis disk/file-error.';

type WithPoints = Pick<StoredResults, 'crashPoints' | 'errorPoints'>;

/** "crashed at 52 of 54 points". Undefined if the run knows none. */
export function crashedText({ crashPoints }: WithPoints): string | undefined {
  return crashPoints && countText('crashed', crashPoints);
}

/** "disk errors at 12 of 14 points" */
export function errorsText({ errorPoints }: WithPoints): string | undefined {
  return errorPoints && countText('disk errors', errorPoints);
}

function countText(what: string, { table, isUnfinished }: StoredCrashPoints): string | undefined {
  if (table.length === 0) return undefined;
  const crashed = table.filter(({ crashes }) => crashes > 0);
  const known = plural(table.length, 'point');
  return `${what} at ${showCount(crashed.length)} of ${isUnfinished === true ? `the first ${known}` : known}`;
}

/** The sentence for a run that lacks crash points, or some of them. The report also has the remedy. */
export function noPointsText({ crashPoints }: WithPoints): string | undefined {
  if (crashPoints?.isUnfinished === true) return `There may be more crash points. ${MORE_TIME}`;
  const why = crashPoints?.note?.replace(/\. .*/s, '.');
  return why && `Crash points were not tested, because ${why}`;
}

interface Gap {
  readonly what: string;
  readonly why: string;
}

/** The entries for the table of what was not tested. */
export function pointGaps(results: WithPoints): readonly Gap[] {
  const errors = { what: 'disk errors at further points', why: `Their time ended before the last. ${MORE_ERRORS}` };
  return [...crashGaps(results), ...(results.errorPoints?.isUnfinished === true ? [errors] : [])];
}

function crashGaps({ crashPoints }: WithPoints): readonly Gap[] {
  const { table = [], note, isUnfinished = false } = crashPoints ?? {};
  if (note !== undefined) return [{ what: 'crash points', why: `Left out because ${note}` }];
  if (isUnfinished) return [{ what: 'further crash points', why: `The crashes ended before the last. ${MORE_TIME}` }];
  const left = table.filter(({ crashes }) => crashes === 0);
  if (left.length === 0) return [];
  const what = `${showCount(left.length)} of ${plural(table.length, 'crash point')}`;
  return [{ what, why: 'No node came back to these while it was watched.' }];
}
