/** Orders the candidates for resources, so that each is tried after those that it needs. */
import { nounsIn } from '../guess/references.js';
import { type Slot, slotsOf } from '../guess/slots.js';
import { isWithin, nounOf } from '../routes.js';
import type { Candidate } from './candidates.js';

/** Parents come first. So do the targets of references, as far as they form no circle. */
export function inOrderOfNeed(candidates: readonly Candidate[]): readonly Candidate[] {
  const waiting = new Map(candidates.map((candidate) => [candidate, needsOf(candidate, candidates)]));
  const order = [];
  while (waiting.size > 0) {
    const isReady = (needed: readonly Candidate[] = []): boolean => !needed.some((other) => waiting.has(other));
    const entries = [...waiting];
    const ready = [0, 1, 2].map((level) => entries.find(([, needs]) => isReady(needs[level])));
    const [next] = ready.find((entry) => entry !== undefined) ?? entries[0] ?? [];
    if (next === undefined) break;
    waiting.delete(next);
    order.push(next);
  }
  return order;
}

/** All that a candidate could use, then what it requires, and then only its parents. */
function needsOf(candidate: Candidate, all: readonly Candidate[]): readonly (readonly Candidate[])[] {
  const [producer] = candidate.producers;
  const others = all.filter((other) => other !== candidate);
  const parents = others.filter(({ item }) => item !== undefined && isWithin(producer, item));
  const slots = slotsOf(producer.operation, '');
  const namedBy = (fields: readonly Slot[]): readonly Candidate[] => {
    const nouns = new Set(fields.flatMap(({ name }) => nounsIn(name)));
    return others.filter(({ item, producers }) => nouns.has(nounOf(item ?? producers[0])));
  };
  const required = slots.filter(({ isRequired }) => isRequired);
  return [[...parents, ...namedBy(slots)], [...parents, ...namedBy(required)], parents];
}
