/** The plain names of levels and anomalies, and what a level demands. */
import { capitalized } from '../../src/internal.js';
import type { Violation } from './decision.js';
import type { IsolationLevel } from './levels.js';

const NOUNS: Readonly<Partial<Record<IsolationLevel, string>>> = {
  'serializable+linearizable-keys': 'serializability with linearizable keys',
  'serializable+external-reads': 'serializability with external reads',
  prefix: 'prefix consistency',
  causal: 'causal consistency',
};

/** A level as a noun: "snapshot isolation", "strict serializability". */
export function levelName(level: IsolationLevel): string {
  return NOUNS[level] ?? level.replaceAll('-', ' ').replace('serializable', 'serializability');
}

const ONE_AT_A_TIME = 'the result must be as if these transactions had run one at a time';
const FINISHED_FIRST = 'a transaction must come after all that had finished before it began';

/** The levels that promise only part of the order in real time. */
const REAL_TIME: Readonly<Partial<Record<IsolationLevel, string>>> = {
  'serializable+linearizable-keys': `${FINISHED_FIRST} and share a key with it`,
  'serializable+external-reads': FINISHED_FIRST.replace('must', 'that writes must'),
};

/** For each kind, what every level that forbids it demands, and its plain name if that is not the kind itself. */
export const KINDS: Readonly<Record<Violation['kind'], readonly [demand: string, title?: string]>> = {
  'never-written': ['a read may return only what some transaction wrote', 'value never written'],
  duplicate: ['an append takes effect at most once', 'duplicate element'],
  'foreign-row': ['a query may return only rows that were written and that meet its condition'],
  'duplicate-row': ['a query must return each row once'],
  'missed-row': ['a query must see one state of the table, and return all of its rows that meet the condition'],
  phantom: ['the rows that meet a condition must not change while a transaction runs, except by its own writes'],
  'predicate-write-skew': [ONE_AT_A_TIME, 'write skew on a predicate'],
  'incompatible-order': ['reads show only committed appends, and those stay in the list, in one order'],
  'aborted-read': ['nobody may see what a failed transaction wrote'],
  'dirty-update': ['a failed transaction must leave nothing behind for others to build on'],
  'torn-transaction': ["others may see a transaction's writes to a key only in the state in which it committed them"],
  'future-read': ['a transaction cannot see a write before making it'],
  internal: ['a transaction must see its own writes', 'internal inconsistency'],
  'dirty-write': ["one transaction's writes must come wholly before or wholly after those of another"],
  'circular-reads': ['a transaction may see the writes of another only after that one has committed'],
  'lost-update': ['of two overlapping updates of a key, at most one may commit'],
  'fractured-read': ["a transaction's writes must become visible all at once"],
  'non-monotonic-view': ['a later read must not go back behind what its transaction has seen', 'non-monotonic view'],
  'causality-violation': ['whoever sees a write must also see the writes that led to it'],
  'read-skew': ['a transaction must work on one consistent state, not on a mix of older and newer ones'],
  'long-fork': ['all transactions must see commits happen in the same order'],
  'conflicting-snapshots': ['each transaction must see all commits up to some point in one common order'],
  'write-skew': [ONE_AT_A_TIME],
  'dependency-cycle': [ONE_AT_A_TIME],
  'stale-read': [FINISHED_FIRST],
  'read-your-writes': ['a session must see its own earlier writes', 'read-your-writes violation'],
  'monotonic-reads': ['a session must not lose sight of what it has seen', 'monotonic-reads violation'],
  'monotonic-writes': ["a session's writes must take effect in their order", 'monotonic-writes violation'],
  'writes-follow-reads': ["a session's writes must come after what it has read", 'writes-follow-reads violation'],
};

export function titleOf(kind: Violation['kind']): string {
  return KINDS[kind][1] ?? kind.replaceAll('-', ' ');
}

/** Why the level forbids a violation, in one sentence. */
export function ruleOf(violation: Violation, level: IsolationLevel): string {
  const { kind, cycle } = violation;
  const uses = (why: string): boolean => cycle.some((edge) => edge.why === why);
  const isAboutSessions = titleOf(kind).endsWith(' violation') && kind !== 'causality-violation';
  const orders = [
    ...(uses('rt') ? [REAL_TIME[level] ?? FINISHED_FIRST] : []),
    ...(uses('so') && !isAboutSessions ? ["a session's transactions must keep their order"] : []),
  ];
  // In these kinds, the order that was promised is all that is violated.
  const isOnlyOrder = orders.length > 0 && ['stale-read', 'dirty-write', 'circular-reads'].includes(kind);
  const demands = isOnlyOrder ? orders : [demandOf(violation), ...orders];
  return `${capitalized(levelName(level))} forbids this: ${demands.join(', and ')}.`;
}

function demandOf({ kind, cycle }: Violation): string {
  if (kind === 'internal' && cycle.length > 0) return "a transaction's view of others must not change while it runs";
  const overwrites = cycle.some(({ why }, i) => why === 'rw' && cycle.at(i - 1)?.why === 'ww');
  return overwrites && (kind === 'read-skew' || kind === 'non-monotonic-view')
    ? 'a transaction that writes a key after another must not miss what that one wrote or built on'
    : KINDS[kind][0];
}
