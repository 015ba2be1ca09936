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
  /** Set if an answer that there is nothing shows nothing. */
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

const NO_KEY = /(?<![a-z])key\W*(does\W*n.?t\W*exist|(was\W*|is\W*)?not\W*found|missing)|no\W*such\W*key|nonode(?!@)/;
const NO_KEY_CODE = /^((err)?no(key|value)|missingkey|(no)?(document|record|row|entry|item|object)notfound)$/;
const NOT_FOUND = /^(err)?(notfound|doesnotexist|nonexistent|absent)$/;
const NO_ELEMENT = /^((queue|stack|heap)?(is)?empty(queue|stack|heap)?|no(such)?(element|item)s?)(exception|error)?$/;
/** Keys that are no data. MySQL's codes begin with ER_, and MongoDB says KeyNotFound of the key for an HMAC. */
const OTHER_KEY = /\b(api|ssh|host|access|encryption|signing|private|public|primary|foreign|shard)\W*key|^er\W|hmac/;
/** Things that may be missing although the key is not. */
const OTHER_THING =
  /\b(table|column|bucket|database|collection|index|host|route|service|session|lease|leader|shard|region|page|file)\b/;
/** 20 is Maelstrom's code. Clients of Kafka say `exhausted` when a poll has timed out. */
const MAYBE = /^(20|(http|status)?404|missing|exhausted|nothing|no(message|job)s?|nonode)$/;

/** Whether an error says that there is no such key, or for an operation that takes elements, that there is none. */
export function saysNothingThere(f: string, { code, message = '' }: OpError): Certainty {
  const text = `${code} ${message}`.toLowerCase().replaceAll('_', ' ');
  if (/timed?\W*out|unavailable|refused/.test(text) || OTHER_KEY.test(text)) return undefined;
  const isTake = TAKES.includes(f);
  if (!isTake && NO_KEY.test(text)) return 'surely';
  // An error that is a list or a map has its JSON text as its code.
  const first = /^\["?([^",]*)|^\{.*"(?:type|code|name|status)":"?([^",}]*)/.exec(code);
  const reason = /^(err(or)?|exception|fail(ed|ure)?)$/i.test(code) ? message : (first?.[1] ?? first?.[2] ?? code);
  const word = reason.toLowerCase().replace(/[^a-z\d]/g, '');
  if ((isTake ? NO_ELEMENT : NO_KEY_CODE).test(word)) return 'surely';
  if (OTHER_THING.test(text)) return undefined;
  if (NOT_FOUND.test(word)) return isTake ? 'maybe' : 'surely';
  return MAYBE.test(word) || word === 'empty' ? 'maybe' : undefined;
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
