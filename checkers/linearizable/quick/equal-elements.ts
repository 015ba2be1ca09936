import { withEffort, type Budget } from '../../shared/budget.js';
import { PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { decide } from '../decide.js';
import { Kinds } from '../kinds.js';
import type { Model } from '../model.js';
import { partOf } from '../part.js';
import { States } from '../states.js';
import { leastFirst } from './disciplines.js';
import { ANYTHING, NOTHING, Replay, type Contents, type Discipline } from './replay.js';
import { argumentId, elementsIn, LocalIds, NONE, notApplicable, resultId, together } from './shared.js';
import { toldApart } from './told-apart.js';

/** A container whose elements may be equal. */
export interface Container {
  /** The name of its insert operation. */
  readonly insert: string;
  readonly discipline: (history: ObjectHistory, contents: Contents) => Discipline;
  /** The algorithm for unique elements, and which of several equal ones a removal probably took. */
  readonly unique: (history: ObjectHistory, initial: unknown) => Quick;
  readonly takes: 'oldest' | 'newest';
  /** If the discipline may miss an order, the exact search confirms each violation with this model. */
  readonly confirmBy?: Model<unknown>;
  /** By default, all priorities are equal. */
  readonly priorityOf?: (element: unknown) => number | bigint;
}

/** The time limits for shrinking a violation and for checking a single value, in milliseconds. */
const EXPLAIN_MS = 1000;
const VALUE_MS = 100;
/** Values are checked one by one only if that takes at most this many steps. */
const MAX_STEPS = 1_000_000;

/**
 * Decides a container whose elements may be equal; see Replay. Each value is first checked alone. A legal order stays
 * legal when the other values are removed, and a few operations can be refuted where many are too hard. The result is
 * `not-applicable` if a successful removal has no known result or the budget runs out.
 */
export function replayEqual(history: ObjectHistory, initial: unknown, container: Container, budget: Budget): Quick {
  const contents = contentsOf(history, initial, container);
  if (contents === undefined) return notApplicable('a removal succeeded, but its result is unknown');
  // A replay slows down as the container fills, so a few repeats among many elements are better settled by a guess.
  const guess = toldApart(history, contents, container.takes);
  if (guess !== undefined && container.unique(guess, initial).kind === 'valid') return { kind: 'valid' };
  const discipline = container.discipline(history, contents);
  // With a single value, every container is a bag.
  const bag = leastFirst(history, contents);
  const values = contents.priorities.length;
  for (let value = 0; value < values && values * history.positions <= MAX_STEPS; value++) {
    const only = new Set([value]);
    const found = new Replay(history, contents, bag, withEffort(budget, VALUE_MS), only).run();
    if (found.kind === 'invalid') return violationAt(history, contents, found.at, only);
  }
  const found = new Replay(history, contents, discipline, budget).run();
  if (found.kind === 'limit') return notApplicable('equal elements, and a limit was hit');
  if (found.kind === 'valid') return found;
  const suspects = fewestValues(history, contents, discipline, found.at, withEffort(budget, EXPLAIN_MS));
  const model = container.confirmBy;
  if (model !== undefined) {
    const part = partOf(history, operationsOn(contents, suspects), () => true);
    const start = elementsIn(initial).filter((_, i) => suspects.has(contents.value[i] as number));
    const kinds = new Kinds(model, history.values);
    const { valid } = decide(part, { model, initial: start, kinds, states: new States(model, kinds) }, budget, false);
    if (valid !== false) return notApplicable('equal elements, and no order was found');
  }
  return violationAt(history, contents, found.at, suspects);
}

/**
 * Finds a small set of values that make the removal at a position impossible. Omitting the other values is sound,
 * because a legal order stays legal without them.
 */
function fewestValues(
  history: ObjectHistory,
  contents: Contents,
  discipline: Discipline,
  at: number,
  effort: Budget,
): ReadonlySet<number> {
  const last = (history.events[at] as number) >> 1;
  const begun = Array.from(contents.element.keys()).filter((op) => (history.inv[op] as number) < at);
  const initial = contents.value.filter((_, element) => (contents.from[element] as number) < 0);
  const kept = new Set([...initial, ...begun.map((op) => valueOf(contents, op)).filter((value) => value >= 0)]);
  for (const value of [...kept]) {
    if (value === contents.wants[last]) continue;
    kept.delete(value);
    if (new Replay(history, contents, discipline, effort, kept).run(at + 1).kind !== 'invalid') kept.add(value);
  }
  return kept;
}

/** Reports the impossible removal and the earlier operations on the values that make it impossible. */
function violationAt(history: ObjectHistory, contents: Contents, at: number, values: ReadonlySet<number>): Quick {
  const operations = operationsOn(contents, values).filter((op) => (history.inv[op] as number) < at);
  return together(operations);
}

/** Lists the operations on some values, plus all empty and indeterminate removals. */
function operationsOn(contents: Contents, values: ReadonlySet<number>): readonly number[] {
  return Array.from(contents.element.keys()).filter(
    (op) => valueOf(contents, op) < 0 || values.has(valueOf(contents, op)),
  );
}

function valueOf({ element, wants, value }: Contents, op: number): number {
  return (element[op] === NONE ? wants[op] : value[element[op] as number]) as number;
}

/** Parses a container's history. Returns undefined if a removal succeeded but its result is unknown. */
function contentsOf(
  history: ObjectHistory,
  initial: unknown,
  { insert, priorityOf = () => 0 }: Container,
): Contents | undefined {
  const { size, inv, ret, values, names, f } = history;
  const ids = new LocalIds(history);
  const column = <T = number>(): T[] => [];
  const priority = column<number | bigint>();
  const priorities = column<number | bigint>();
  const made = { value: column(), from: column(), to: column(), priority, priorities };
  const local = (id: number): number => {
    const number = ids.of(id);
    made.priorities[number] ??= priorityOf(values.value(id));
    return number;
  };
  const add = (id: number, from: number, to: number): void => {
    const value = local(id);
    made.value.push(value);
    made.from.push(from);
    made.to.push(to);
    made.priority.push(made.priorities[value] as number | bigint);
  };
  const initialElements = elementsIn(initial);
  for (const [i, element] of initialElements.entries()) {
    const position = 2 * (i - initialElements.length);
    add(values.id(element), position, position + 1);
  }
  const element = new Int32Array(size).fill(NONE);
  const wants = new Int32Array(size).fill(ANYTHING);
  const nothing = values.find(null);
  for (let op = 0; op < size; op++) {
    if (names[f[op] as number] === insert) {
      element[op] = made.value.length;
      add(argumentId(history, op), inv[op] as number, ret[op] as number);
    } else if (ret[op] !== PENDING) {
      const result = resultId(history, op);
      if (result === NONE || values.value(result) === undefined) return undefined;
      wants[op] = result === nothing ? NOTHING : local(result);
    }
  }
  return { ...made, element, wants };
}
