import { showOperation } from '../../shared/words.js';
import { operationOf, PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { ElementIds } from './element-ids.js';
import { about, argumentOf, elementsIn, foundNothing, notApplicable } from './shared.js';
import type { Brief } from '../../shared/brief.js';

/**
 * Bounds on when each unique element entered and left a container. Bounds are history positions plus `start`, which
 * leaves room for the initial elements to enter first, in order. An element with no known removal leaves after the last
 * position.
 *
 * In every linearization an element enters before it leaves, so `cameBy` is clamped to at most `goneBy`, and `goesFrom`
 * to at least `comesFrom`. If a removal returned the element of an indeterminate insertion, that insertion happened
 * before `goneBy`. Otherwise the insertion is omitted. It may not have happened, and if it did, the order stays legal
 * without it and without any indeterminate removal that took its element, because every other removal finds the same
 * elements apart from this one.
 */
export interface Lifetimes {
  readonly count: number;
  /** The operation that inserted each element, or -1 for an initial element. */
  readonly insert: Int32Array;
  /** The operation that returned it, or -1. */
  readonly remove: Int32Array;
  /** It entered after this position and before `cameBy`. */
  readonly comesFrom: Int32Array;
  readonly cameBy: Int32Array;
  /** It left after this position and before `goneBy`. */
  readonly goesFrom: Int32Array;
  readonly goneBy: Int32Array;
  readonly start: number;
  /** The first position after the history. */
  readonly end: number;
  /** Removals that found nothing. */
  readonly empties: readonly number[];
  /** Removals that may have taken any element, or none. */
  readonly open: readonly number[];
}

export type Bounds = Pick<Lifetimes, 'comesFrom' | 'cameBy' | 'goesFrom' | 'goneBy'>;

/** How a container names its operations: `push` and `pushed`. */
export interface Words {
  readonly insert: string;
  readonly inserted: string;
  readonly remove: string;
  readonly removed: string;
}

/** A violation, or the reason why an algorithm does not apply. */
export type Refusal = Exclude<Quick, { kind: 'valid' }>;

/**
 * Computes the lifetimes. Refuses if elements repeat, or if an element was returned twice, too early, or without ever
 * being inserted.
 */
export function lifetimesOf(history: ObjectHistory, initial: unknown, words: Words): Lifetimes | Refusal {
  const initialElements = elementsIn(initial);
  const ids = new ElementIds(history);
  const insert: number[] = initialElements.map(() => -1);
  if (initialElements.some((value) => value === null || value === undefined))
    return notApplicable('null was there from the beginning');
  if (!initialElements.every((value, element) => ids.setValue(value, element)))
    return notApplicable('an element was there twice from the beginning');
  const reason = readInsertions(history, words, ids, insert);
  if (reason !== undefined) return notApplicable(reason);
  const remove = new Int32Array(insert.length).fill(-1);
  const rest: Rest = { start: 2 * initialElements.length, empties: [], open: [] };
  return readRemovals(history, words, ids, insert, remove, rest) ?? boundsOf(history, words, insert, remove, rest);
}

/** Builds a violation. `say` receives the formatted operations, with an empty string for each index of -1. */
export function violation(
  history: ObjectHistory,
  kind: string,
  brief: Brief,
  operations: readonly number[],
  say: (texts: readonly string[]) => string,
): Refusal {
  const known = [...new Set(operations)].filter((op) => op >= 0).sort((a, b) => a - b);
  const texts = operations.map((op) => (op < 0 ? '' : showOperation(operationOf(history, op))));
  return { kind: 'invalid', violation: { kind, ...brief, message: say(texts), operations: known } };
}

/** Names an element in a brief: `{0}` and its value, unless it was there from the beginning. */
export function nameElement(
  history: ObjectHistory,
  { insert }: Lifetimes,
  element: number,
): readonly [string, unknown] {
  const op = insert[element] as number;
  return op < 0 ? ['an initial element', null] : ['{0}', argumentOf(history, op)];
}

/** The brief of a removal that found nothing while the elements `there` were in the container, one after another. */
export function notEmptyBrief(
  history: ObjectHistory,
  lifetimes: Lifetimes,
  removal: number,
  there: readonly number[],
): Brief {
  const [name, value] = nameElement(history, lifetimes, there[0] as number);
  return foundNothing(history, removal, there.length, value, name);
}

interface Rest {
  readonly start: number;
  readonly empties: number[];
  readonly open: number[];
}

/** Numbers the inserted elements. Returns the reason if that is not possible. */
function readInsertions(
  { size, names, f, argument, argument2, values }: ObjectHistory,
  words: Words,
  ids: ElementIds,
  insert: number[],
): string | undefined {
  const nothing = values.find(null);
  for (let op = 0; op < size; op++) {
    const name = names[f[op] as number];
    if (name === words.remove) continue;
    if (name !== words.insert) return `there is an operation that is neither ${words.insert} nor ${words.remove}`;
    const first = argument[op] as number;
    const second = argument2[op] as number;
    if (first === nothing && second < 0) return `null was ${words.inserted}`;
    if (!ids.set(first, second, insert.length)) return `an element was ${words.inserted} twice`;
    insert.push(op);
  }
  return undefined;
}

/** Matches each removal with the element that it returned. */
function readRemovals(
  history: ObjectHistory,
  words: Words,
  ids: ElementIds,
  insert: readonly number[],
  remove: Int32Array,
  { empties, open }: Rest,
): Refusal | undefined {
  const { size, names, f, ret, result, result2, values } = history;
  const nothing = values.find(null);
  for (let op = 0; op < size; op++) {
    if (names[f[op] as number] !== words.remove) continue;
    const first = result[op] as number;
    const second = result2[op] as number;
    if (ret[op] === PENDING) {
      open.push(op);
      continue;
    }
    if (first < 0 || (second < 0 && values.value(first) === undefined))
      return notApplicable(`the answer of a ${words.remove} is not known`);
    if (first === nothing && second < 0) {
      empties.push(op);
      continue;
    }
    const element = ids.get(first, second);
    if (element < 0) {
      return violation(
        history,
        `never-${words.inserted}`,
        about(history, op, `{node} {did}, although it was never successfully ${words.inserted}.`),
        [op],
        ([text]) => `${text} returned an element that was never ${words.inserted}.`,
      );
    }
    const before = remove[element] as number;
    if (before >= 0) {
      const by = insert[element] as number;
      return violation(
        history,
        `${words.removed}-twice`,
        about(
          history,
          op,
          `{node} returned {result} {from key} a second time, although it was ${words.inserted} only once.`,
        ),
        [before, op, by],
        ([one, two, come]) =>
          `${one} and ${two} both returned an element that was ${words.inserted} ` +
          `once${come === '' ? ', before the history began' : `, by ${come}`}.`,
      );
    }
    remove[element] = op;
  }
  return undefined;
}

function boundsOf(
  history: ObjectHistory,
  words: Words,
  insertOf: readonly number[],
  removeOf: Int32Array,
  rest: Rest,
): Lifetimes | Refusal {
  const { inv, ret } = history;
  const { start } = rest;
  const end = start + history.positions;
  const elements: number[] = [];
  for (let element = 0; element < removeOf.length; element++) {
    const insert = insertOf[element] as number;
    if ((removeOf[element] as number) >= 0 || insert < 0 || ret[insert] !== PENDING) elements.push(element);
  }
  const column = (): Int32Array => new Int32Array(elements.length);
  const made = {
    count: elements.length,
    insert: column(),
    remove: column(),
    comesFrom: column(),
    cameBy: column(),
    goesFrom: column(),
    goneBy: column(),
    end,
    ...rest,
  };
  for (let i = 0; i < elements.length; i++) {
    const element = elements[i] as number;
    const insert = insertOf[element] as number;
    const remove = removeOf[element] as number;
    const comesFrom = insert < 0 ? 2 * element : start + (inv[insert] as number);
    const goneBy = remove < 0 ? end + 1 : start + (ret[remove] as number);
    if (goneBy < comesFrom) {
      return violation(
        history,
        `${words.removed}-too-early`,
        about(history, remove, `{node} {did} before it was ${words.inserted}.`),
        [remove, insert],
        ([went, came]) => `${went} returned an element before ${came} began.`,
      );
    }
    let inserted = goneBy;
    if (insert < 0) inserted = comesFrom + 1;
    else if (ret[insert] !== PENDING) inserted = start + (ret[insert] as number);
    made.insert[i] = insert;
    made.remove[i] = remove;
    made.comesFrom[i] = comesFrom;
    made.goneBy[i] = goneBy;
    made.cameBy[i] = Math.min(inserted, goneBy);
    made.goesFrom[i] = Math.max(comesFrom, remove < 0 ? end : start + (inv[remove] as number));
  }
  return made;
}

/** Lists the operations on some elements, plus the first indeterminate removal if it may have taken one of them. */
export function operationsOf({ insert, remove, open }: Lifetimes, elements: readonly number[]): readonly number[] {
  const known = elements
    .flatMap((element) => [insert[element] as number, remove[element] as number])
    .filter((op) => op >= 0);
  return elements.some((element) => (remove[element] as number) < 0) ? [...known, ...open.slice(0, 1)] : known;
}
