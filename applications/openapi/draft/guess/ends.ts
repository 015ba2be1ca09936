/** Tells what the two ends of a transfer refer to, if their names are only `from` and `to`. */
import { fieldsOf, ownIdsOf, valueAt } from '../data.js';
import { anyOf, singular, wordsOf } from '../words.js';
import { isIdWord, isSecondEnd, namesUser } from './references.js';
import { isAmount, isNumeric } from './scalars.js';
import type { Knowledge, Resource } from './scope.js';
import type { Slot } from './slots.js';

const isFirstEnd = anyOf('from source sender');
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** Their names may include the `noun`. Without an amount, `from` and `to` may as well be the bounds of a range. */
export function endsIn(slots: readonly Slot[], noun = ''): readonly [from: Slot, to: Slot] | undefined {
  const endOf = (isEnd: typeof isFirstEnd): Slot | undefined =>
    slots.find(({ name }) => {
      const [first, ...rest] = wordsOf(name).filter((word) => !isIdWord(word));
      return isEnd(first) && ['', noun].includes(rest.join(''));
    });
  const [from, to] = [endOf(isFirstEnd), endOf(isSecondEnd)];
  return from !== undefined && to !== undefined && slots.some(({ name }) => isAmount(name)) ? [from, to] : undefined;
}

/** With names such as `from account id`, the ends are ordinary references. */
export function withEndsNamed(slots: readonly Slot[], { noun }: Resource): readonly Slot[] {
  const ends: readonly Slot[] = endsIn(slots, noun) ?? [];
  return slots.map((slot) => {
    if (!ends.includes(slot)) return slot;
    return { ...slot, name: `${wordsOf(slot.name)[0]} ${noun} id`, isRequired: true };
  });
}

/** The resource between whose entities a transfer seems to move its amount. */
export function holderOf(slots: readonly Slot[], knowledge: Knowledge): Resource | undefined {
  const [from] = endsIn(slots) ?? [];
  if (from === undefined) return undefined;
  const resources = knowledge.resources.filter(({ parent }) => parent === undefined);
  const words = wordsOf(from.schema.description ?? '').map(singular);
  if (words.some(namesUser)) return undefined;
  const described = resources.filter(({ noun }) => words.includes(noun));
  if (described.length === 1) return described[0];
  // The API has no collection but this one and that of the transfers.
  if (resources.length === 1 && knowledge.nouns.size <= 2) return resources[0];
  if (isNumeric(from.schema)) return undefined;
  return resources.find((resource) => hasUuid(resource) && Object.keys(fieldsOf(resource.sample)).some(isAmount));
}

function hasUuid({ sample, noun }: Resource): boolean {
  const [id] = ownIdsOf(sample, noun);
  return id !== undefined && UUID.test(String(valueAt(sample, [id])));
}
