import { noOrder, type Brief } from '../../shared/brief.js';
import { showValue } from '../../shared/words.js';
import { operationOf, PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { about, argumentId, invalid, LocalIds, nameOf, NONE, notApplicable, resultId, showOp } from './shared.js';

/** The operations on one element. Missing ones are NONE. */
interface Member {
  readonly value: number;
  adds: number;
  removes: number;
  add: number;
  remove: number;
  /** Among the lookups that found it, the first to end and the last to begin. */
  firstFound: number;
  lastFound: number;
  /** The lookups that missed it. */
  readonly missed: number[];
}

/**
 * Without full reads, a set is the product of its elements, so it is linearizable if each element is (Herlihy & Wing).
 * An element that is added and removed at most once each is decided exactly, in linear time. Let A be its addition, R
 * its removal, F the lookups that found it, and M those that missed it. The element starts absent, so every order has
 * one of three forms:
 *
 * 1. There is no A. Neither a lookup nor R found the element.
 * 2. No R follows A. The order is M and R in any order, then A, then F.
 * 3. A precedes R. The order is some of M, then A, F, R, and the rest of M.
 *
 * Any order works within a part, and the order of the parts respects real time if no operation ended before one in an
 * earlier part began. In case 3, a miss goes in front if none of A, F and R ended before it began, and at the back
 * otherwise. A miss m2 at the back cannot have ended before a miss m1 in front began: m1 began before any of A, F and R
 * ended, so m2 would have too and would be in front.
 *
 * An indeterminate operation never ends and may be omitted (A in case 1, R in case 2). A returns true in cases 2 and 3,
 * since the element was absent. R returns true only in case 3, and false only in cases 1 and 2. Elements with more
 * additions or removals are left to the search, but any element without an order makes the set invalid.
 */
export function membersQuick(history: ObjectHistory): Quick {
  let skipped: string | undefined;
  for (const member of membersOf(history)) {
    if (member.adds > 1 || member.removes > 1)
      skipped ??= `${showValue(history.values.value(member.value))} is added or removed more than once`;
    else if (!possible(history, member)) return explain(history, member);
  }
  return skipped === undefined ? { kind: 'valid' } : notApplicable(skipped);
}

function membersOf(history: ObjectHistory): readonly Member[] {
  const [add, remove] = [nameOf(history, 'add'), nameOf(history, 'remove')];
  const yes = history.values.find(true);
  const ids = new LocalIds(history);
  const members: Member[] = [];
  for (let op = 0; op < history.size; op++) {
    const value = argumentId(history, op);
    const member = (members[ids.of(value)] ??= {
      value,
      adds: 0,
      removes: 0,
      add: NONE,
      remove: NONE,
      firstFound: NONE,
      lastFound: NONE,
      missed: [],
    });
    if (history.f[op] === add) {
      member.adds++;
      member.add = op;
    } else if (history.f[op] === remove) {
      member.removes++;
      member.remove = op;
    } else if (history.ret[op] !== PENDING && resultId(history, op) !== NONE) {
      if (resultId(history, op) === yes) found(history, member, op);
      else member.missed.push(op);
    }
  }
  return members;
}

function found({ ret }: ObjectHistory, member: Member, op: number): void {
  if (member.firstFound === NONE || (ret[op] as number) < (ret[member.firstFound] as number)) member.firstFound = op;
  // Operations come in order of invocation.
  member.lastFound = op;
}

function possible(history: ObjectHistory, member: Member): boolean {
  const [added, removed] = [answer(history, member.add), answer(history, member.remove)];
  const optional = (op: number): boolean => op === NONE || history.ret[op] === PENDING;
  if (optional(member.add) && member.firstFound === NONE && removed !== true) return true;
  if (member.add === NONE || added === false) return false;
  return (
    (removed !== true && staysIn(history, member, optional(member.remove))) ||
    (member.remove !== NONE && removed !== false && comesAndGoes(history, member))
  );
}

/** Case 2: the misses and the removal (unless it can be omitted), then the addition, then the finds. */
function staysIn(
  { inv, ret }: ObjectHistory,
  { add, remove, firstFound, missed }: Member,
  withoutRemoval: boolean,
): boolean {
  const lastMissed = Math.max(inv[missed.at(-1) ?? NONE] ?? -1, withoutRemoval ? -1 : (inv[remove] as number));
  const firstFoundEnd = ret[firstFound] ?? PENDING;
  return lastMissed < Math.min(ret[add] as number, firstFoundEnd) && (inv[add] as number) < firstFoundEnd;
}

/** Case 3: some misses, the addition, the finds, the removal, and the other misses. */
function comesAndGoes({ inv, ret }: ObjectHistory, { add, remove, firstFound, lastFound, missed }: Member): boolean {
  const firstFoundEnd = ret[firstFound] ?? PENDING;
  const lastFoundBegin = inv[lastFound] ?? -1;
  if ((inv[add] as number) > Math.min(firstFoundEnd, ret[remove] as number) || lastFoundBegin > (ret[remove] as number))
    return false;
  const firstEnd = Math.min(ret[add] as number, firstFoundEnd, ret[remove] as number);
  const lastBegin = Math.max(inv[add] as number, lastFoundBegin, inv[remove] as number);
  return missed.every((op) => (inv[op] as number) < firstEnd || (ret[op] as number) > lastBegin);
}

/** Returns an operation's result if it is a boolean that must be checked. */
function answer(history: ObjectHistory, op: number): unknown {
  const result = op === NONE ? NONE : resultId(history, op);
  const value = result === NONE ? undefined : history.values.value(result);
  return typeof value === 'boolean' ? value : undefined;
}

/** Reports a small impossible set of the element's operations. Misses are tried singly and then in pairs. */
function explain(history: ObjectHistory, member: Member): Quick {
  const { add, remove, firstFound, lastFound, missed } = member;
  const name = showValue(history.values.value(member.value));
  const kind =
    add === NONE && (firstFound !== NONE || remove !== NONE)
      ? 'never-added'
      : firstFound === NONE && missed.length === 0
        ? 'wrong-answer'
        : missed.length > 0
          ? 'lost-element'
          : 'stale-read';
  const culprits = missed.length <= 2 ? missed : fewestMissed(history, member);
  const operations = [add, remove, firstFound, lastFound, ...culprits].filter(
    (op, i, all) => op !== NONE && all.indexOf(op) === i,
  );
  const words = operations.map((op) => showOp(history, op)).join('; ');
  const why =
    kind === 'never-added'
      ? 'was never added'
      : 'has results that no real-time order of its addition, removal and lookups explains';
  return invalid(kind, briefOf(history, member, operations), `Element ${name} ${why}: ${words}.`, operations);
}

function briefOf(history: ObjectHistory, member: Member, operations: readonly number[]): Brief {
  const { add, remove, firstFound, lastFound } = member;
  const precedes = (a: number, b: number): boolean => (history.ret[a] ?? PENDING) < (history.inv[b] ?? -1);
  const found = (op: number, why: string): Brief => about(history, op, `{node} found {argument} {in key}${why}.`);
  if (add === NONE)
    return found(firstFound === NONE ? remove : firstFound, ', although it was never successfully added');
  if (answer(history, add) === false) return found(add, ' already present, although nothing else had added it');
  if (precedes(firstFound, add)) return found(firstFound, ' before it was added');
  if (precedes(add, remove) && precedes(remove, lastFound)) return found(lastFound, ', although it had been removed');
  const missed = operations.find(
    (op) =>
      answer(history, op) === false &&
      (precedes(add, op) || precedes(firstFound, op)) &&
      (remove === NONE || remove === op || precedes(op, remove)),
  );
  return missed === undefined
    ? noOrder(operations.map((op) => operationOf(history, op)))
    : about(history, missed, '{node} did not find {argument} {in key}, although it had been added and not removed.');
}

/**
 * Looks for at most two misses that are impossible together with the other operations: a single one, or one paired with
 * the miss that began last. Falls back to all of them.
 */
function fewestMissed(history: ObjectHistory, member: Member): readonly number[] {
  const impossible = (missed: number[]): boolean => !possible(history, { ...member, missed });
  const last = member.missed.at(-1) as number;
  if (impossible([])) return [];
  const alone = member.missed.find((op) => impossible([op]));
  if (alone !== undefined) return [alone];
  const other = member.missed.find((op) => impossible(op === last ? [op] : [op, last]));
  return other === undefined ? member.missed : [other, last];
}
