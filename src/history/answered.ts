import type { Operation, OpError } from './op.js';
import { isUnclear } from './refused-calls.js';

/**
 * Errors by which an object refuses an operation that its rules forbid in its current state. Such a refusal is an
 * answer; a refused connection is not. Where the pattern matches the empty text, a failure without an error counts as a
 * refusal too: Jepsen's clients record it that way.
 */
const REFUSALS: Readonly<Record<string, RegExp>> = {
  cas: anyOf(
    /^$|mismatch|not.?match|did.?not.?succeed|precondition|condition.*failed|compar|differ|not.?equal/,
    /(wrong|unexpected|current).?value|\bexpected.*(found|got|was|is)\b/,
    /key.?not.?found|^(cas.?(fail(ed|ure)?|conflict|rejected|refused)|not.?found|conflict|409|412)$/,
  ),
  acquire: anyOf(
    /^$|^(locked|taken|owned|in.?use)$|^held/,
    /(?<!(database|table|file).)(already|is|lock).?(held|locked|taken|owned|acquired)|not.?(acquired|granted)/,
  ),
  release: /^$|^free$|not.?(held|locked|acquired|granted|(the.|lock.)?(owner|holder))|held.by/i,
  dequeue: /^$|^(empty|exhausted|nothing)$|(queue|is|was).?empty|no.?(element|message|item|job)/i,
  pop: /^$|^(empty|exhausted|nothing)$|(stack|is|was).?empty|no.?(element|item)/i,
  'extract-min': /^$|^(empty|exhausted|nothing)$|(queue|heap|is|was).?empty|no.?(element|item)/i,
  add: /exists|duplicate|^(present|there)$|(already|was|is).?(there|present|added|a.?member)/i,
  remove: anyOf(
    /^$|^(absent|missing|not.?found|does.?not.?exist)$|not.?(there|present|a.?member)/,
    /(element|member|item|value).*(not.?found|not.?exist)/,
  ),
};

/** Errors of the transport or the server, which may contain words of a refusal: "expected 200, got 503". */
const FAILURE =
  /timed?.?out|connect|unavailable|protocol|checksum|certificate|leader|\b(200|http|status)\b.*\b5\d\d\b/i;
/** Generic error codes, for which the message is examined instead. */
const VAGUE_CODE = /^(err(or)?|exception|fail(ed|ure)?)$/i;

/** What programs put in the place of an error after a success: `OK`, `<nil>`, `NO_ERROR`, `ErrNone`, 0. */
const NO_ERROR = /^(err(or)?|status|k)?(ok|okay|success(ful)?|none|nil|null|undefined|noerr(or)?)$|^(0|false)$/;

/** Starts the message of a refusal whose code does not show that it is one. */
const REFUSED = 'the operation was refused';

/** Whether an operation was answered: it succeeded, or the rules of its object forbade it. */
export function isAnswered({ invoke, completion }: Operation): boolean {
  return completion?.type === 'ok' || (completion?.type === 'fail' && isRefusal(invoke.f, completion.error));
}

/** Whether an operation succeeded. A booking may report a refusal by answering `false`, or an error with status 200. */
export function isAcknowledged(operation: Operation): boolean {
  if (isUnclear(operation)) return false;
  const { invoke, completion } = operation;
  // The completion of a write repeats its argument.
  return completion?.type === 'ok' && (completion.value !== false || invoke.value === false);
}

/** Whether an operation failed because the rules of its object forbade it. */
export function isRefusal(f: string, error: OpError = { code: '' }): boolean {
  if (isDeclaredRefusal(error)) return true;
  const { code, message } = error;
  const reason = VAGUE_CODE.test(code) ? message || code : code;
  return Object.hasOwn(REFUSALS, f) && REFUSALS[f]?.test(reason) === true && !FAILURE.test(reason);
}

/** Whether an error is the refusal of an operation that no built-in rule knows. See `asRefusal`. */
export function isDeclaredRefusal(error: OpError | undefined): boolean {
  return error?.message?.startsWith(REFUSED) === true;
}

/** Marks an error so that it counts as a refusal, also in a stored history. */
export function asRefusal(f: string, error: OpError): OpError {
  if (isRefusal(f, error)) return error;
  return { code: error.code, message: error.message === undefined ? REFUSED : `${REFUSED}: ${error.message}` };
}

/** Whether an error reports one. It may also be a word for "no error". */
export function reportsError({ code, message }: OpError): boolean {
  // In Maelstrom, the code 0 comes with a text and is a timeout.
  const word = code === '0' ? message || code : code;
  return !NO_ERROR.test(word.toLowerCase().replace(/[\W_]/g, ''));
}

/** Whether the code or the message of an error blames the transport or the server. */
export function looksLikeFailure({ code, message = '' }: OpError): boolean {
  return FAILURE.test(code) || FAILURE.test(message);
}

/** Matches what any of the patterns matches, ignoring case. */
function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'), 'i');
}

/** The error code of an answer that has the wrong form, if the client is trusted to have passed it on faithfully. */
export const MALFORMED = 'malformed-answer';

/** The error code of an answer with a value that was written, but whose text has changed since. */
export const DAMAGED_VALUE = 'damaged-value';
