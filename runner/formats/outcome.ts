/** What a record says about the outcome of its operation: by a word such as `aborted`, by flags, and by its error. */
import { reportsError } from '../../src/history/answered.js';
import type { OpType } from '../../src/history/op.js';
import { errorOf, MAY_FIND_NOTHING, READS } from './broker-fields.js';

type Fields = Readonly<Record<string, unknown>>;

/** The fields that may override the type `ok`, each with the names that it may have in a file. */
export const OUTCOME_NAMES = {
  ok: ['ok', 'success', 'succeeded', 'successful', 'isok', 'issuccess', 'swapped', 'applied'],
  failed: ['failed', 'failure'],
  committed: ['committed', 'commit', 'iscommitted'],
  aborted: ['aborted', 'abort', 'isaborted', 'rolledback', 'rollback'],
  unknown: ['unknown', 'timedout', 'indeterminate', 'timeout'],
  status: ['status', 'outcome', 'state', 'result'],
} as const;
type Flag = keyof typeof OUTCOME_NAMES;
const FLAG_OF_NAME = new Map<string, Flag>(
  Object.entries(OUTCOME_NAMES).flatMap(([flag, names]) => names.map((name) => [name, flag as Flag])),
);
/** These may be written as 0 and 1. A number in another field may be a count of retries, an index or a code. */
const NUMERIC_FLAGS: readonly string[] = ['ok', 'success', 'committed'];

/**
 * `unsuccessful` may be a refusal or a timeout, whereas `aborted` certainly had no effect. A later claim in this list
 * overrides an earlier one: a request may succeed although its transaction aborts.
 */
const CLAIMS = ['successful', 'unsuccessful', 'aborted', 'unknown'] as const;
export type Claim = (typeof CLAIMS)[number];

const WORDS: Readonly<Record<Claim, readonly string[]>> = {
  successful: ['ok', 'success', 'succeeded', 'successful', 'committed', 'commit'],
  unsuccessful: ['fail', 'failed', 'failure', 'unsuccessful'],
  aborted: ['aborted', 'abort', 'rolledback', 'rollback'],
  unknown: ['info', 'unknown', 'timeout', 'timedout', 'indeterminate', 'error'],
};
const CLAIM_OF_WORD = new Map(CLAIMS.flatMap((claim) => WORDS[claim].map((word) => [word, claim] as const)));
const TYPE_OF_CLAIM = { successful: 'ok', unsuccessful: 'fail', aborted: 'fail', unknown: 'info' } as const;

/** What each field claims if it is true, and if it is false. */
const FLAG_CLAIMS: Readonly<Record<Flag, readonly [Claim, Claim]>> = {
  ok: ['successful', 'unsuccessful'],
  failed: ['unsuccessful', 'successful'],
  committed: ['successful', 'aborted'],
  aborted: ['aborted', 'successful'],
  unknown: ['unknown', 'successful'],
  status: ['successful', 'unsuccessful'],
};

const PUNCTUATION = /[\W_]/g;
/** Errors that say that nothing is there, without their punctuation: `ErrNoKey`, `key not found`, `queue is empty`. */
const NOTHING_THERE = /^(err)?(key|queue(is)?)?(notfound|doesnotexist|empty|no(such)?(key|element))$/;
/** Errors with which a database aborts a transaction. 40001 and 40P01 are their SQLSTATE codes. */
const ABORT = /serialization.?failure|could not serialize|deadlock|conflict|\b40(001|P01)\b|^abort(ed)?\s*$/i;

/** The type of event that a word such as `OK`, `aborted` or `timeout` stands for. */
export function typeCalled(word: unknown): OpType | undefined {
  if (typeof word !== 'string') return undefined;
  if (word.toLowerCase() === 'invoke') return 'invoke';
  const claim = claimOfWord(word);
  return claim && TYPE_OF_CLAIM[claim];
}

function claimOfWord(word: string): Claim | undefined {
  return CLAIM_OF_WORD.get(bare(word));
}

const bare = (text: string): string => text.toLowerCase().replace(PUNCTUATION, '');

/** The same few names of fields come in every record. */
const BARE_FIELDS = new Map<string, string>();
const MAX_BARE_FIELDS = 1000;

function bareField(name: string): string {
  const known = BARE_FIELDS.get(name);
  if (known !== undefined) return known;
  if (BARE_FIELDS.size < MAX_BARE_FIELDS) BARE_FIELDS.set(name, bare(name));
  return bare(name);
}

/** Whether the value of a field with this name may say how an operation ended. */
export const isFlagName = (name: string): boolean => FLAG_OF_NAME.has(bareField(name));

/** What a record's flags say together, and its other fields. */
export function splitFlags(fields: Fields): { readonly claim: Claim | undefined; readonly others: Fields } {
  if (!Object.keys(fields).some(isFlagName)) return { claim: undefined, others: fields };
  const claims: Claim[] = [];
  const others: [string, unknown][] = [];
  for (const [name, value] of Object.entries(fields)) {
    const claim = claimOf(bareField(name), value);
    if (claim === undefined) others.push([name, value]);
    else claims.push(claim);
  }
  if (claims.length === 0) return { claim: undefined, others: fields };
  return { claim: CLAIMS.findLast((claim) => claims.includes(claim)), others: Object.fromEntries(others) };
}

function claimOf(name: string, value: unknown): Claim | undefined {
  const flag = FLAG_OF_NAME.get(name);
  if (flag === undefined) return undefined;
  const [ifTrue, ifFalse] = FLAG_CLAIMS[flag];
  const isNumeric = NUMERIC_FLAGS.includes(name);
  const text = typeof value === 'string' ? value.toLowerCase() : undefined;
  if (value === true || text === 'true' || (isNumeric && value === 1)) return ifTrue;
  if (value === false || text === 'false' || (isNumeric && value === 0)) return ifFalse;
  return flag === 'status' && text !== undefined ? claimOfWord(text) : undefined;
}

/** Whether the field for an error reports one. It may also be empty, or have a word for "no error". */
export function isError(field: unknown): boolean {
  const error = errorOf(field);
  return error !== undefined && reportsError(error);
}

/** The outcome of an operation named `f` that has returned. An error leaves it open, unless its meaning is certain. */
export function outcomeOf(f: unknown, claim: Claim | undefined, reason: unknown): OpType {
  const error = errorOf(reason);
  if (error === undefined) return TYPE_OF_CLAIM[claim ?? 'successful'];
  // Any read can safely count as failed, as it has no effect.
  if (READS.includes(f)) return 'fail';
  if (MAY_FIND_NOTHING.includes(f) && NOTHING_THERE.test(bare(error.code))) return 'fail';
  // Programs also write `committed: false` if they never heard the answer.
  const deniesEffect = claim === 'aborted' || claim === 'unsuccessful';
  return deniesEffect && ABORT.test(`${error.code} ${error.message ?? ''}`) ? 'fail' : 'info';
}
