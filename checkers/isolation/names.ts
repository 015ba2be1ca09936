import { andList, FaultlineError } from '../../src/internal.js';
import { implies, ISOLATION_LEVELS, strongestOf, type IsolationLevel } from './levels.js';

/** The level at which transactions are judged unless another is promised. */
export const STRICT = 'strict-serializable' satisfies IsolationLevel;

/** What each level guarantees, in one sentence. */
export const LEVEL_SENTENCES: Readonly<Record<IsolationLevel, string>> = {
  'strict-serializable': 'Transactions seem to run one at a time, in an order that agrees with real time.',
  'strong-session-serializable':
    "Transactions seem to run one at a time, in an order that agrees with each session's order.",
  'serializable+linearizable-keys': 'Serializable, and transactions that share a key are ordered as in real time.',
  'serializable+external-reads':
    'Serializable, and a transaction that writes is ordered after all those that ended before it began.',
  serializable: 'Transactions seem to run one at a time, in some order.',
  'strong-snapshot-isolation':
    'Snapshot isolation, and a snapshot includes everything committed before it was requested.',
  'strong-session-snapshot-isolation': "Snapshot isolation, and a snapshot holds the session's earlier transactions.",
  'update-serializable': 'The transactions that write, plus any single read-only transaction, are serializable.',
  'repeatable-read': "Serializable apart from phantoms. It forbids write skew, unlike most databases' REPEATABLE READ.",
  'snapshot-isolation': 'Each transaction reads one snapshot, and concurrent ones never both write a key and commit.',
  'parallel-snapshot-isolation': 'Causal, and no update is lost. Readers may see unrelated writes in different orders.',
  'consistent-view': 'A transaction sees all writes of the transactions on which it depends.',
  prefix: 'Each transaction reads a prefix of one order of commits. Updates may be lost.',
  causal: "A transaction sees its session's earlier writes, and everything seen by the transactions it reads from.",
  'read-atomic': "A transaction sees all of another one's writes or none, and the writes of its own session.",
  'monotonic-view': 'Once a transaction has seen another, its later reads see everything that the other depended on.',
  'cursor-stability': 'Read committed, and no update is lost between a read and a write of the same key.',
  'monotonic-atomic-view':
    "Once a transaction has seen one write of another, its later reads see all of the other's writes.",
  'strong-read-committed': 'Read committed, and no transaction sees or overwrites one that began after it ended.',
  'strong-session-read-committed': 'Read committed, and no transaction sees or overwrites a later one of its session.',
  'read-committed': 'Transactions read only what was committed.',
  'strong-read-uncommitted': 'Read uncommitted, and the order of writes agrees with real time.',
  'strong-session-read-uncommitted': "Read uncommitted, and the order of writes agrees with each session's order.",
  'read-uncommitted': 'The writes of two transactions are in the same order on every key.',
};

/** Whether this is the name of an isolation level. */
export function isLevel(name: string): name is IsolationLevel {
  return Object.hasOwn(LEVEL_SENTENCES, name);
}

/** Other names of the levels: Elle's, Adya's and the usual abbreviations. */
const ALIASES: ReadonlyMap<string, IsolationLevel> = new Map([
  ['strong-serializable', STRICT],
  ['strict', STRICT],
  ['pl-ss', STRICT],
  ['conflict-serializable', 'serializable'],
  // A history shows only what reads returned, so each of these levels is checked as its conflict-based variant.
  ['view-serializable', 'serializable'],
  ['1sr', 'serializable'],
  ['session-serializable', 'strong-session-serializable'],
  ['pl-3', 'serializable'],
  ['pl-3u', 'update-serializable'],
  ['pl-2.99', 'repeatable-read'],
  ['strong-si', 'strong-snapshot-isolation'],
  ['strong-session-si', 'strong-session-snapshot-isolation'],
  ['snapshot', 'snapshot-isolation'],
  ['si', 'snapshot-isolation'],
  ['pl-si', 'snapshot-isolation'],
  ['gsi', 'snapshot-isolation'],
  ['generalized-si', 'snapshot-isolation'],
  ['generalized-snapshot-isolation', 'snapshot-isolation'],
  ['psi', 'parallel-snapshot-isolation'],
  ['pl-2+', 'consistent-view'],
  ['pc', 'prefix'],
  ['causal-cerone', 'causal'],
  ['tcc', 'causal'],
  ['ra', 'read-atomic'],
  ['pl-2l', 'monotonic-view'],
  ['pl-cs', 'cursor-stability'],
  ['mav', 'monotonic-atomic-view'],
  ['pl-2', 'read-committed'],
  ['rc', 'read-committed'],
  ['ru', 'read-uncommitted'],
  ['pl-1', 'read-uncommitted'],
  ['strong-pl-2', 'strong-read-committed'],
  ['strong-session-pl-2', 'strong-session-read-committed'],
  ['strong-pl-1', 'strong-read-uncommitted'],
  ['strong-session-pl-1', 'strong-session-read-uncommitted'],
]);

/** The levels that only Elle has, each with the nearest weaker and stronger ones in Elle's hierarchy. */
const ONLY_IN_ELLE: ReadonlyMap<string, readonly [weaker: IsolationLevel, stronger: IsolationLevel]> = new Map([
  ['update-atomic', ['read-atomic', 'parallel-snapshot-isolation']],
  ['forward-consistent-view', ['consistent-view', 'snapshot-isolation']],
  ['pl-fcv', ['consistent-view', 'snapshot-isolation']],
  ['monotonic-snapshot-read', ['read-committed', 'snapshot-isolation']],
  ['pl-msr', ['read-committed', 'snapshot-isolation']],
]);

const SQL_REPEATABLE_READ = /^\s*(?:repeatable\s+read|REPEATABLE[-_]READ)\s*$/;
/** What separates the names in `a,b` and `[:a :b]`. */
const LIST_PUNCTUATION = /[,[\]]|\s(?=:)/;
const KEYWORD_COLON = /^:/;
/** Where two words meet in `readCommitted`. */
const CAMEL_HUMP = /([a-z])([A-Z])/g;
const SPACED_PLUS = /\s*\+\s*/;
const SPACES_OR_UNDERSCORES = /[\s_]+/g;
/** The ending of `serializability` and `serialisability`. */
const NOUN_ENDING = /([sz])ability\b/;
const CONSISTENCY_SUFFIX = /-consistency$/;

/**
 * The usual spelling of a promise that was typed as "Snapshot Isolation", `:strong-serializable` or `PL-2`. It need not
 * exist. A list of levels, as elle-cli takes it, stands for the one that implies the others. Throws FaultlineError
 * `unknown-level` (usage) if there is none, for a level that only Elle has, and for SQL's REPEATABLE READ, which would
 * accuse correct databases.
 */
export function spelledPromise(text: string): string {
  const names = text
    .split(LIST_PUNCTUATION)
    .filter((part) => part.trim() !== '')
    .map(spelledName);
  if (names.length < 2 || !names.every(isLevel)) return names.join(',');
  const strongest = strongestOf([...new Set(names)]);
  if (strongest.length === 1) return strongest[0]!;
  const above = ISOLATION_LEVELS.findLast((level) => strongest.every((listed) => implies(level, listed)));
  throw levelError(
    `a check has one promise, but of ${andList(strongest)}, none implies another`,
    `Check each in turn. A history that keeps ${above ?? STRICT} keeps them all.`,
  );
}

function spelledName(text: string): string {
  // With a space, it is SQL in any case. Without one, only in capitals: `repeatable-read` is the name of a level.
  const spelling = text.includes(' ') ? text.toLowerCase() : text;
  if (SQL_REPEATABLE_READ.test(spelling)) {
    throw levelError(
      `"${text}" is a setting of SQL, and databases differ in what it means`,
      'For PostgreSQL, MySQL and MariaDB, use snapshot-isolation. ' +
        'The level repeatable-read is stronger: it also forbids write skew.',
    );
  }
  const name = text
    .trim()
    .replace(KEYWORD_COLON, '')
    .replace(CAMEL_HUMP, '$1-$2')
    .toLowerCase()
    .replace(SPACED_PLUS, '+')
    .replace(SPACES_OR_UNDERSCORES, '-')
    .replace(NOUN_ENDING, '$1able')
    .replace('isable', 'izable')
    .replace(CONSISTENCY_SUFFIX, '');
  const [weaker, stronger] = ONLY_IN_ELLE.get(name) ?? [];
  if (weaker === undefined) return ALIASES.get(name) ?? name;
  throw levelError(
    `Elle has the level ${text.trim()}, but faultline does not`,
    `The nearest weaker level is ${weaker}, and the nearest stronger one is ${stronger}.`,
  );
}

function levelError(message: string, hint: string): FaultlineError {
  return new FaultlineError('unknown-level', message, { kind: 'usage', hint });
}
