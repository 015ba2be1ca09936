/** Recognizes a creation whose answer leads to an existing entity. */
import { fieldsOf, isScalar, ownIdsOf, valueAt } from '../data.js';
import type { Field } from '../guess/scope.js';
import type { Round } from '../plan/round.js';

/** The fields of a request, with the values that were sent. */
export type Sent = readonly (readonly [Field, unknown])[];

/** An entity that has another name or other references than those that were sent has existed before. */
export function isOfOthers(record: unknown, sent: Sent, round: Round): boolean {
  if (round.isMarked(record)) return false;
  return sent.some(([{ name, kind }, value]) => {
    const echo = valueAt(record, [name]);
    if (kind === 'reference') return isScalar(echo) && typeof echo === typeof value && echo !== value;
    return typeof echo === 'string' && round.isMarked(value);
  });
}

/** `POST /ratings` may answer with the rated product, whose id is also that of somebody's rating. */
export function isReferredTo(answer: unknown, noun: string, sent: Sent, round: Round): boolean {
  const references = sent.filter(([{ kind }]) => kind === 'reference');
  const hasTheirId = ownIdsOf(answer, noun).some((id) =>
    references.some(([, value]) => value === valueAt(answer, [id])),
  );
  // In an empty database, the ids may be equal by chance.
  const hasOwnText = sent.some(([{ name }, value]) => round.isMarked(value) && valueAt(answer, [name]) === value);
  const hasReference = references.some(([{ name }]) => Object.hasOwn(fieldsOf(answer), name));
  const hasTheirName = Object.values(fieldsOf(answer)).some((value) => isScalar(value) && round.isMarked(value));
  return hasTheirId && hasTheirName && !hasOwnText && !hasReference;
}
