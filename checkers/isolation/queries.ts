/** What queries by a predicate add to a history of registers. `checkers/predicates` expands them into reads of rows. */
import type { Violation } from './decision.js';
import type { IsolationLevel } from './levels.js';
import type { Observed } from './observed.js';
import { MARK, NONE } from './steps.js';
import type { Tally } from './tally.js';

/** The weakest levels at which a query sees each transaction wholly or not at all. */
const ATOMIC: readonly IsolationLevel[] = ['read-atomic', 'prefix', 'consistent-view'];

/** Reports a read that is wrong by its mark. Returns whether it was, in which case it has seen no state. */
export function isWrongRow(history: Observed, read: number, tally: Tally): boolean {
  const { queries, value, writerOf } = history;
  const mark = queries?.mark[read];
  if (mark === MARK.foreign) {
    const isWritten = writerOf[value[read]!] !== NONE;
    tally.add(isWritten ? 'read-committed' : 'read-uncommitted', 'foreign-row', [read]);
  } else if (mark === MARK.repeated) {
    tally.add('read-committed', 'duplicate-row', [read]);
  } else if (mark === MARK.missed) {
    const levels = wasReturnedBefore(history, read) ? [...ATOMIC, 'repeatable-read' as const] : ATOMIC;
    tally.add(levels, 'missed-row', [read, writerOf[value[read]!]!]);
  } else {
    return false;
  }
  return true;
}

/** Whether an earlier query of the same transaction returned the row. */
function wasReturnedBefore({ queries, firstStep, rowOf, key, isWrite }: Observed, read: number): boolean {
  for (let step = firstStep[rowOf[read]!]!; step < read; step++)
    if (key[step] === key[read] && isWrite[step] === 0 && queries?.mark[step] === MARK.plain) return true;
  return false;
}

/** Puts the states of each row in order: a row is inserted before it is changed. */
export function orderRows(history: Observed): void {
  const { queries, steps, key, value, isWrite, rowOf, committed, writerOf, lastWrite, shownBy, next } = history;
  if (queries === undefined) return;
  const writes: number[] = [];
  for (let step = 0; step < steps; step++) {
    const isUnproven = queries.mark[step] === MARK.doubtful && shownBy[step] === NONE;
    if (isUnproven) lastWrite[step] = NONE;
    else if (isWrite[step] === 1) writes.push(step);
  }
  const insertOf = (write: number): number => writerOf[queries.insertOf[value[write]!]!] ?? NONE;
  // A change that committed shows that the insert of its row did too, and so did that transaction's other changes.
  for (let isGrowing = true; isGrowing;) {
    isGrowing = false;
    for (const write of writes) {
      const insert = insertOf(write);
      if (insert === NONE || committed[rowOf[write]!] === 0 || committed[rowOf[insert]!] === 1) continue;
      committed[rowOf[insert]!] = 1;
      isGrowing = true;
    }
  }
  for (const write of writes) {
    const insert = insertOf(write);
    if (committed[rowOf[write]!] === 1) next[insert === NONE ? steps + key[write]! : insert] = write;
  }
}

/** Gives a cycle the name that it has if it rests on a row that a query did not return. */
export function namedByPredicate({ queries }: Observed, violation: Violation): Violation {
  if (queries === undefined) return violation;
  const { kind, code, cycle, steps } = violation;
  const isAbsent = (step: number | undefined): boolean => step !== undefined && queries.mark[step] === MARK.absent;
  if (kind === 'internal') {
    const [first = 0, second = 0] = steps;
    if (queries.place[first] === queries.place[second]) return { kind: 'duplicate-row', steps, cycle };
    return steps.some(isAbsent) ? { ...violation, kind: 'phantom', code: 'PMP' } : violation;
  }
  if (code === undefined || !cycle.some(({ why, fromStep }) => why === 'rw' && isAbsent(fromStep))) return violation;
  const renamed = kind === 'write-skew' ? 'predicate-write-skew' : kind;
  return { ...violation, kind: renamed, code: code.replace('G2-item', 'G2') };
}
