/** The words in which clients report that nothing is there, or that a change was done or refused. */
import { isRecord, isRefusal, type OpError } from '../../src/internal.js';
import { CONDITIONAL_CHANGES, TAKES } from './terms.js';

/** `maybe` marks words that clients also use for something else. */
export type Certainty = 'surely' | 'maybe' | undefined;

/** The key itself may appear between the words, if it is quoted or has a digit: `key "x" not found`. */
const NO_KEY = /(?<![a-z])(err)?key( (["']|\S{0,40}\d)\S{0,40})?\W*(does\W*n.?t\W*exist|((wa|i)s\W*)?not\W*found)/;
/** NoNode is ZooKeeper's missing key. NoNodeAvailable is an outage, and nonode@nohost an Erlang node. */
const NO_SUCH_KEY = /(?<![a-z])key\W*missing|no\W*such\W*key(?!space|store)|nonode(exception|error)?(?![a-z@])/;
const NO_KEY_CODE = /^((err)?no(key|value)|missingkey|(no)?(document|record|row|entry|item|object)notfound)$/;
const NOT_FOUND = /^(err)?(notfound|doesnotexist|nonexistent|absent)$/;
const NO_ELEMENT = /^((queue|stack|heap)?(is)?empty(queue|stack|heap)?|no(such)?(element|item)s?)(exception|error)?$/;
/** Keys that do not name data. MySQL's codes begin with ER_, and MongoDB's KeyNotFound is about HMACs. */
const OTHER_KEY = [
  /\b(api|ssh|tls|host|access|auth|secret|encryption|signing|private|public|license|session|config\w*)\W*key/,
  /\b(primary|foreign|shard|partition|routing|idempotency|leader|master)\W*key|^er\W|hmac/,
];
/** Things that may be missing although the key is not. */
const OTHER_THING = [
  /\b(table|column|relation|schema|bucket|database|keyspace|namespace|collection|index|topic|stream|page|file)s?\b/,
  /\b(host|route|service|endpoint|upstream|backend|session|lease|leader|member|replica|shard|tablet|region)s?\b/,
];
/** The codes of a request that never reached the data. Their messages may quote a failed look-up of the leader. */
const UNSENT = /open.?failed|not?.?(primary|master|leader|sent)|connect/i;
/** 20 is Maelstrom's code, `exhausted` a poll of Kafka that timed out, and the last two stand for `ok: false`. */
const MAYBE =
  /^(20|(http|status)?404(notfound)?|missing|exhausted|nothing|no(message|job)s?|nonode|unsuccessful|false)$/;
const OUTAGE = /timed?\W*out|unavailable|refused/;
/** Codes that leave everything to the message. */
const GENERIC_CODE = /^(err(or)?|exception|fail(ed|ure)?)$/i;
/** An error that is a list or a map has its JSON text as its code: `["not-found","x"]`, `{"type":"not-found"}`. */
const CODE_IN_JSON = /^\["?([^",]*)|^\{.*"(?:type|code|name|status)":"?([^",}]*)/;

/**
 * Whether an error says that there is no such key, or for an operation that takes elements, that there is none.
 * The clients of a run return null for that, and their failed reads hold whatever a driver or a proxy said. So there
 * an error counts only if it says what is missing, or if it is a bare code, which the client has chosen.
 */
export function saysNothingThere(f: string, { code, message = '' }: OpError, isRun = false): Certainty {
  const text = `${code} ${message}`.toLowerCase().replaceAll('_', ' ');
  const says = (...patterns: readonly RegExp[]): boolean => patterns.some((pattern) => pattern.test(text));
  const innerCode = innerCodeOf(code);
  if (says(OUTAGE, ...OTHER_KEY) || UNSENT.test(innerCode)) return undefined;

  const isTake = TAKES.includes(f);
  const word = lettersAndDigits(GENERIC_CODE.test(code) ? message : innerCode);
  const mayBeFromDriver = isRun && message !== '';
  if (mayBeFromDriver && word === 'empty' && isTake) return undefined;
  const saysWhatIsMissing = isTake ? NO_ELEMENT.test(word) : says(NO_KEY, NO_SUCH_KEY) || NO_KEY_CODE.test(word);
  if (saysWhatIsMissing) return 'surely';
  if (mayBeFromDriver || says(...OTHER_THING)) return undefined;
  return certaintyOfVagueWord(word, isTake, isRun);
}

/** Judges a word that does not say what is missing, such as `notfound` or `404`. */
function certaintyOfVagueWord(word: string, isTake: boolean, isRun: boolean): Certainty {
  if (!isTake && NOT_FOUND.test(word)) return 'surely';
  if (isRun) return undefined;
  const isAmbiguous = NOT_FOUND.test(word) || MAYBE.test(word) || word === 'empty';
  return isAmbiguous ? 'maybe' : undefined;
}

function innerCodeOf(code: string): string {
  const [, ofList, ofMap] = CODE_IN_JSON.exec(code) ?? [];
  return ofList ?? ofMap ?? code;
}

function lettersAndDigits(text: string): string {
  return text.toLowerCase().replace(/[^a-z\d]/g, '');
}

/** What the result of a change says about it. `other` is anything else, such as a revision or the value stored. */
export type Reply = 'done' | 'refused' | 'error' | 'other';

/** Also matches `write_ok` and the empty string. JSON made from EDN may keep the colon of a keyword. */
const DONE_WORD = /^:?(ok|true|done|success|ack|stored|\w+[_-]ok|)$/i;
const REFUSED_WORD = /^:?(false|refused|rejected)$/i;
const ERROR_WORD = /^:?(err(or)?\b|fail(ed|ure)?$|timed?.?out$|busy$|unknown$)/i;
/** The name of a field that says whether a change took effect: `succeeded`, `ok?`, `[applied]`. */
const SUCCESS_FIELD = /^\[?(ok|success|succeeded|applied|swapped|acquired|granted|acknowledged)[?\]]?$/i;

/** Interprets the result of a successful change named `f`. */
export function replyOf(f: string, result: unknown): Reply {
  if (result === null || result === true) return 'done';
  if (result === false) return 'refused';
  if (typeof result === 'string') return replyInText(f, result);
  if (isRecord(result)) return replyInFields(result);
  return 'other';
}

function replyInText(f: string, text: string): Reply {
  if (DONE_WORD.test(text)) return 'done';
  if (REFUSED_WORD.test(text)) return 'refused';
  if (ERROR_WORD.test(text)) return 'error';
  if (CONDITIONAL_CHANGES.includes(f) && isRefusal(f, { code: text })) return 'refused';
  return 'other';
}

function replyInFields(fields: Readonly<Record<string, unknown>>): Reply {
  for (const [name, value] of Object.entries(fields)) {
    if (typeof value === 'boolean' && SUCCESS_FIELD.test(name)) return value ? 'done' : 'refused';
  }
  return fields['error'] ? 'error' : 'other';
}
