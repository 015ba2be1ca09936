import { atMost, type Budget } from '../../shared/budget.js';
import { PENDING, TOGETHER, type ObjectHistory, type Quick } from '../object-history.js';
import { ANYTHING, NOTHING, Replay, type Contents, type Discipline } from './replay.js';
import { argumentId, invalid, LocalIds, NONE, notApplicable, resultId, showOp } from './shared.js';

/** A container whose elements may be equal. */
export interface Container {
  /** What its insertions are called. */
  readonly insert: string;
  readonly discipline: (history: ObjectHistory, contents: Contents) => Discipline;
  /** Default: all are equal. */
  readonly priorityOf?: (element: unknown) => number | bigint;
}

/** Milliseconds spent at most on finding out which elements a violation takes, and on one value by itself. */
const EXPLAIN_MS = 1000;
const VALUE_MS = 100;
/** Values are looked at one by one if that takes no more steps. */
const MOST_STEPS = 1_000_000;

/**
 * Decides a container whose elements may be equal, see Replay. First every value by itself: an order of all operations
 * would still be one without the others, and few operations are refuted where many are too hard. Not applicable: the
 * answer of a removal is not known, or the budget was not enough.
 */
export function replayEqual(history: ObjectHistory, initial: unknown, container: Container, budget: Budget): Quick {
  const contents = contentsOf(history, initial, container);
  if (contents === undefined) return notApplicable('a removal succeeded, but it is not known with what');
  const discipline = container.discipline(history, contents);
  const values = contents.priorities.length;
  for (let value = 0; value < values && values * history.positions <= MOST_STEPS; value++) {
    const only = new Set([value]);
    const found = new Replay(history, contents, discipline, atMost(budget, VALUE_MS), only).run();
    if (found.kind === 'invalid') return explain(history, contents, discipline, found.at, budget, only);
  }
  const found = new Replay(history, contents, discipline, budget).run();
  if (found.kind === 'limit') return notApplicable('equal elements, and a limit was hit');
  return found.kind === 'valid' ? found : explain(history, contents, discipline, found.at, budget);
}

/**
 * Names the removal that nothing can serve, and the operations on as few values as make it impossible. The others can
 * be left out: an order of all would still be one without them.
 */
function explain(
  history: ObjectHistory,
  contents: Contents,
  discipline: Discipline,
  at: number,
  budget: Budget,
  only?: ReadonlySet<number>,
): Quick {
  const { element, wants, value: values } = contents;
  const last = (history.events[at] as number) >> 1;
  const valueOf = (op: number): number => (element[op] === NONE ? wants[op] : values[element[op] as number]) as number;
  const begun = Array.from(element.keys()).filter((op) => (history.inv[op] as number) < at);
  const kept = new Set(only ?? begun.map(valueOf).filter((value) => value >= 0));
  const effort = atMost(budget, EXPLAIN_MS);
  for (const value of [...kept]) {
    if (value === wants[last]) continue;
    kept.delete(value);
    if (new Replay(history, contents, discipline, effort, kept).run(at + 1).kind !== 'invalid') kept.add(value);
  }
  const operations = begun.filter((op) => valueOf(op) < 0 || kept.has(valueOf(op)));
  const message = `${showOp(history, last)} cannot take effect: no order of what it follows allows it.`;
  return invalid(TOGETHER, message, operations);
}

/** Reads a history of a container; undefined: a removal succeeded, but it is not known with what. */
function contentsOf(
  history: ObjectHistory,
  initial: unknown,
  { insert, priorityOf = () => 0 }: Container,
): Contents | undefined {
  const { size, inv, ret, values, names, f } = history;
  const ids = new LocalIds(history);
  const column = <T = number>(): T[] => [];
  const [priority, priorities] = [column<number | bigint>(), column<number | bigint>()];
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
  const initialElements = Array.isArray(initial) ? (initial as readonly unknown[]) : [];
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
