import { canonical } from '../../../src/index.js';
import type { Budget } from '../../shared/budget.js';
import { decide } from '../decide.js';
import { Kinds } from '../kinds.js';
import type { Model } from '../model.js';
import { type ObjectHistory, type Quick } from '../object-history.js';
import { partOf } from '../part.js';
import { States } from '../states.js';
import { argumentId, nameOf, notApplicable, together } from './shared.js';

/** Reads of the whole, times elements: more are not looked at one by one. */
const MOST_VIEWS = 100_000;

/**
 * A set without whole reads: a product of its elements, which is linearizable if each of them is (Herlihy & Wing).
 * Each is searched by itself, as it has two states only, where the whole set has as many as it has subsets. With whole
 * reads, of which each element sees whether it was there, only the opposite holds: if one is impossible, all are.
 */
export function eachElement(history: ObjectHistory, initial: unknown, set: Model<unknown>, budget: Budget): Quick {
  const read = nameOf(history, 'read');
  const reads: number[] = [];
  const elements = new Map<number, number[]>();
  for (let op = 0; op < history.size; op++) {
    const id = argumentId(history, op);
    const ofElement = elements.get(id);
    if (history.f[op] === read) reads.push(op);
    else if (ofElement === undefined) elements.set(id, [op]);
    else ofElement.push(op);
  }
  if (reads.length * elements.size > MOST_VIEWS) return notApplicable('the set is often read as a whole');
  const shown = new Map<unknown, ReadonlySet<string>>();
  const initialIds = new Set(Array.isArray(initial) ? initial.map((element) => history.values.id(element)) : []);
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

/** A set with one element at most, of which a read of the whole tells whether it is there. `shown`: what reads show. */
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
