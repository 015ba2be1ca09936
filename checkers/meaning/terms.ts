/** What the operations of the built-in models do, and the words in which clients report their outcomes. */
import { isRecord, isRefusal, type OpError } from '../../src/index.js';

/** The operations of a model by what they do. */
export interface Terms {
  /** Returns the state, or takes an element. */
  readonly finds?: string;
  /** Replaces the state, and so stands in for a delete. */
  readonly replaces?: string;
  /** Those that put their argument where `finds` can see it. */
  readonly stores?: readonly string[];
  /** The other changes. */
  readonly changes?: readonly string[];
  /** The type of the results of changes that the model checks by itself. */
  readonly checks?: 'number' | 'boolean';
  /** Set if `finds` returns a list of what was stored. */
  readonly isList?: true;
  /** Set if "empty" proves nothing, because the object may hold elements back. */
  readonly mayWithhold?: true;
}

const REGISTER: Terms = { finds: 'read', replaces: 'write', stores: ['write', 'cas'] };
const STRING: Terms = { finds: 'get', replaces: 'put', stores: ['put'], changes: ['append'] };
const COUNTER: Terms = { finds: 'read', changes: ['add'], checks: 'number' };
const QUEUE: Terms = { finds: 'dequeue', stores: ['enqueue'] };
const LOCK: Terms = { changes: ['acquire', 'release'] };

export const TERMS: Readonly<Record<string, Terms>> = {
  register: REGISTER,
  'cas-register': REGISTER,
  'append-string': STRING,
  kv: STRING,
  'append-list': { finds: 'read', stores: ['append'], checks: 'number', isList: true },
  set: { finds: 'read', stores: ['add'], changes: ['remove'], checks: 'boolean', isList: true },
  counter: COUNTER,
  'grow-only-counter': COUNTER,
  'fifo-queue': QUEUE,
  'unordered-queue': QUEUE,
  queue: { ...QUEUE, changes: ['ack', 'nack'], mayWithhold: true },
  stack: { finds: 'pop', stores: ['push'] },
  'priority-queue': { finds: 'extract-min', stores: ['insert'] },
  mutex: LOCK,
  'owner-mutex': LOCK,
  'fenced-mutex': { ...LOCK, checks: 'number' },
};

export const DELETES: readonly string[] = ['delete', 'del', 'remove'];
export const TAKES: readonly string[] = ['dequeue', 'pop', 'extract-min'];

/** Whether the operations named `f` delete a key of the model. */
export function isDelete(model: string, f: string): boolean {
  return DELETES.includes(f) && TERMS[model]?.replaces !== undefined;
}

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
/** 20 is Maelstrom's code. Clients of Kafka say `exhausted` when a poll has timed out. */
const MAYBE = /^(20|(http|status)?404|missing|exhausted|nothing|no(message|job)s?|nonode)$/;

/**
 * Whether an error says that there is no such key, or for an operation that takes elements, that there is none.
 * The clients of a run return null for that, and their failed reads hold whatever a driver or a proxy said. So there
 * an error counts only if it says what is missing, or if it is a bare code, which the client has chosen.
 */
export function saysNothingThere(f: string, { code, message = '' }: OpError, isRun = false): Certainty {
  const text = `${code} ${message}`.toLowerCase().replaceAll('_', ' ');
  const says = (...patterns: readonly RegExp[]): boolean => patterns.some((pattern) => pattern.test(text));
  // An error that is a list or a map has its JSON text as its code.
  const first = /^\["?([^",]*)|^\{.*"(?:type|code|name|status)":"?([^",}]*)/.exec(code);
  const reason = /^(err(or)?|exception|fail(ed|ure)?)$/i.test(code) ? message : (first?.[1] ?? first?.[2] ?? code);
  if (says(/timed?\W*out|unavailable|refused/, ...OTHER_KEY) || UNSENT.test(first?.[1] ?? first?.[2] ?? code))
    return undefined;
  const isTake = TAKES.includes(f);
  if (!isTake && says(NO_KEY, NO_SUCH_KEY)) return 'surely';
  const word = reason.toLowerCase().replace(/[^a-z\d]/g, '');
  const isVague = isRun && message !== '';
  if ((isTake ? NO_ELEMENT : NO_KEY_CODE).test(word) && !(isVague && word === 'empty')) return 'surely';
  if (isVague || says(...OTHER_THING)) return undefined;
  if (NOT_FOUND.test(word) && !isTake) return 'surely';
  return !isRun && (NOT_FOUND.test(word) || MAYBE.test(word) || word === 'empty') ? 'maybe' : undefined;
}

/** What the result of a change says about it. `other` is anything else, such as a revision or the value stored. */
export type Reply = 'done' | 'refused' | 'error' | 'other';

const FLAGS = /^\[?(ok|success|succeeded|applied|swapped|acquired|granted|acknowledged)[?\]]?$/i;

export function replyOf(f: string, result: unknown): Reply {
  if (result === null || typeof result === 'boolean') return result === false ? 'refused' : 'done';
  if (typeof result === 'string') {
    if (/^:?(ok|true|done|success|ack|stored|\w+[_-]ok|)$/i.test(result)) return 'done';
    if (/^:?(false|refused|rejected)$/i.test(result)) return 'refused';
    if (/^:?(err(or)?\b|fail(ed|ure)?$|timed?.?out$|busy$|unknown$)/i.test(result)) return 'error';
    return (f === 'cas' || f === 'acquire' || f === 'release') && isRefusal(f, { code: result }) ? 'refused' : 'other';
  }
  if (Array.isArray(result) || !isRecord(result)) return 'other';
  const [, flag] = Object.entries(result).find(([name, field]) => FLAGS.test(name) && typeof field === 'boolean') ?? [];
  return flag === false ? 'refused' : flag === true ? 'done' : result['error'] ? 'error' : 'other';
}
