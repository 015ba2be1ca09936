/** Finds the operations whose recorded outcome is at odds with their error. */
import { errorIn, OUTCOME, reportsError, type OpError, type OpTable } from '../../src/internal.js';
import { saysNothingThere } from '../meaning/replies.js';
import type { Rewrite } from './rewrites.js';

/** An operation that is `fail` although its error leaves the outcome open, or `ok` although it has an error. */
export interface OddOutcome {
  readonly row: number;
  readonly error: OpError;
}

/** Errors after which a client cannot know whether its request took effect. */
const NO_ANSWER = [
  /timed?[\W_]*out|deadline|no[\W_]*(answer|reply|response)|context[\W_]*cancel/i,
  /unknown[\W_]*(outcome|result|commit)|(outcome|result)[\W_]*unknown|indeterminate|indefinite|ambiguous|^unknown$/i,
  /conn\w*[\W_]*(was[\W_]*)?(reset|lost|closed|aborted|terminated)|lost[\W_]*connection|disconnected/i,
  /broken[\W_]*pipe|hang[\W_]*up|\b(epipe|eof|504)\b/i,
];
/** Timeouts that come before a request is sent, or with which a database rolls a transaction back. */
const NO_EFFECT = /(connect|lock|lock[\W_]*wait|pool|statement)[\W_]*timed?[\W_]*out|not[\W_]*sent|rolled[\W_]*back/i;
/** A failed operation of these names shows nothing, whatever its error. */
const READS: readonly string[] = ['read', 'get', 'contains', 'balances'];

export function oddOutcomesIn(table: OpTable): readonly OddOutcome[] {
  const { names, f, outcome, completed, errorsOfSuccesses, errorOf = (row) => errorIn(table, row) } = table;
  const mayChange = names.map((name) => !READS.includes(name));
  const leavesOpen = cachedByError(leavesOutcomeOpen);
  const odd: OddOutcome[] = [];
  for (let row = outcome.indexOf(OUTCOME.fail); row >= 0; row = outcome.indexOf(OUTCOME.fail, row + 1)) {
    const error = mayChange[f[row] as number] === true ? errorOf(row) : undefined;
    if (error !== undefined && leavesOpen(error)) odd.push({ row, error });
  }
  if (errorsOfSuccesses === undefined || errorsOfSuccesses.size === 0) return odd;
  for (const [row, event] of completed.entries()) {
    const error = errorsOfSuccesses.get(event);
    if (error === undefined || !reportsError(error)) continue;
    if (saysNothingThere(names[f[row] as number] as string, error) !== 'surely') odd.push({ row, error });
  }
  return odd;
}

/** Makes the outcomes of these operations unknown. */
export function asUnknown({ completed }: OpTable, odd: readonly OddOutcome[]): Rewrite {
  const events = new Set(odd.map(({ row }) => completed[row]));
  return (operations) =>
    operations.map((operation) => {
      const { invoke, completion } = operation;
      if (completion === undefined || !events.has(completion.index)) return operation;
      return { invoke, completion: { ...completion, type: 'info', value: invoke.value } };
    });
}

function leavesOutcomeOpen({ code, message = '' }: OpError): boolean {
  const says = (pattern: RegExp): boolean => pattern.test(code) || pattern.test(message);
  return NO_ANSWER.some(says) && !says(NO_EFFECT);
}

/** A history has few distinct errors, and matching the words of one is slow. */
function cachedByError(test: (error: OpError) => boolean): (error: OpError) => boolean {
  const known = new Map<string, boolean>();
  return (error) => {
    const text = error.message === undefined ? error.code : `${error.code} ${error.message}`;
    return known.getOrInsertComputed(text, () => test(error));
  };
}
