import { canonical } from '../../../src/internal.js';
import type { Budget } from '../../shared/budget.js';
import { decide } from '../decide.js';
import { Kinds } from '../kinds.js';
import type { Model } from '../model.js';
import { type ObjectHistory, type Quick } from '../object-history.js';
import { partOf } from '../part.js';
import { States } from '../states.js';
import { Members } from './members.js';
import { argumentId, elementsIn, nameOf, notApplicable, together } from './shared.js';

/** Elements are checked one by one only if full reads × elements is at most this. */
const MAX_VIEWS = 100_000;

/**
 * Without full reads, a set is the product of its elements, so it is linearizable if each element is (Herlihy & Wing).
 * Each element that Members leaves open is searched separately, because it has two states while the set has one per
 * subset. A full read is projected onto each element as a membership test. Only one direction then holds: if any
 * element is impossible, so is the set.
 */
export function eachElement(history: ObjectHistory, initial: unknown, set: Model<unknown>, budget: Budget): Quick {
  const read = nameOf(history, 'read');
  const reads: number[] = [];
  const elements = new Map<number, number[]>();
  const members = history.f.includes(read) ? undefined : new Members(history, initial);
  for (let op = 0; op < history.size; op++) {
    if (members?.standingOf(members.elementOf(op)) === 'possible') continue;
    const id = argumentId(history, op);
    const ofElement = elements.get(id);
    if (history.f[op] === read) reads.push(op);
    else if (ofElement === undefined) elements.set(id, [op]);
    else ofElement.push(op);
  }
  if (reads.length * elements.size > MAX_VIEWS) return notApplicable('the set is often read as a whole');
  const shown = new Map<unknown, ReadonlySet<string>>();
  const initialIds = new Set(elementsIn(initial).map((element) => history.values.id(element)));
  for (const [id, ofElement] of elements) {
    const element = history.values.value(id);
    const model = reads.length === 0 ? set : memberOf(set, element, shown);
    const kinds = new Kinds(model, history.values);
    const operations = [...ofElement, ...reads].sort((a, b) => a - b);
    const part = partOf(history, operations, () => true);
    const context = { model, initial: initialIds.has(id) ? [element] : [], kinds, states: new States(model, kinds) };
    const decision = decide(part, context, budget, false);
    if (decision.valid === 'unknown') return notApplicable('a limit was hit');
    if (!decision.valid) return together(operations);
  }
  return reads.length === 0 ? { kind: 'valid' } : notApplicable('the set is read as a whole');
}

/** Projects the set model onto one element, so that a full read tests membership. `shown` caches the reads as sets. */
function memberOf(set: Model<unknown>, element: unknown, shown: Map<unknown, ReadonlySet<string>>): Model<unknown> {
  const name = canonical(element);
  const [absent, present] = [set.init([]), set.init([element])].map((state) => set.key(state));
  const shows = (read: unknown): boolean => {
    const elements = shown.get(read) ?? new Set(((read ?? []) as readonly unknown[]).map(canonical));
    shown.set(read, elements);
    return elements.has(name);
  };
  return {
    ...set,
    step: (state, op) => {
      if (op.f !== 'read') return set.step(state, op);
      return op.result === undefined || set.key(state) === (shows(op.result) ? present : absent) ? state : undefined;
    },
  };
}
