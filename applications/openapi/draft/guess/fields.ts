/** Gives each field of a request the values that are worth a try. */
import type { Schema } from '../../document/types.js';
import { constant } from '../plan/plan.js';
import { Setback } from '../plan/setback.js';
import { anyOf, isPlural, keyOf, singularWords, wordsOf } from '../words.js';
import { anEmail, isEmailField } from './contacts.js';
import { holderOf, withEndsNamed } from './ends.js';
import {
  isIdWord,
  mayRefer,
  namesUser,
  referenceGuesses,
  type Surroundings,
  resourceNamedBy,
  userGuesses,
} from './references.js';
import { isAmount, isNameWord, isNumeric, isStateWord, scalarGuesses, unusedIds, usable } from './scalars.js';
import { type Field, type Guess, uniqueText } from './scope.js';
import { MAX_DEPTH, simplest, type Slot, writable } from './slots.js';

const MAX_PARTS_OF_OBJECT = 10;
const MAX_ITEMS = 3;
const isProseWord = anyOf('content body text message comment note description');
const isVersionWord = anyOf('version revision rev etag sha');

const NO_ITEMS: Guess = () => ({ kind: 'list', items: [] });

type Filling = Pick<Field, 'kind' | 'guesses'>;

/** Throws if a required field cannot be filled. */
export function fieldsFor(slots: readonly Slot[], around: Surroundings): readonly Field[] {
  const holder = around.within === undefined ? holderOf(slots, around.knowledge) : undefined;
  return (holder === undefined ? slots : withEndsNamed(slots, holder)).flatMap((slot): readonly Field[] => {
    if (!slot.isRequired && isEmailField(slot.name, slot.schema))
      return [{ ...slot, kind: 'email', guesses: [anEmail] }];
    const filling = fillingOf(slot, around, 0);
    if (filling.guesses.length > 0) return [{ ...slot, ...filling }];
    if (!slot.isRequired) return [];
    throw new Setback('unsupported', `no value for ${slot.name}`);
  });
}

/** A field, or a part of one. */
type Described = Pick<Slot, 'name' | 'schema' | 'isRequired'>;

function fillingOf(slot: Described, around: Surroundings, depth: number): Filling {
  const { name, schema, isRequired } = slot;
  if (isEmailField(name, schema)) return { kind: 'plain', guesses: isRequired ? [anEmail] : [] };
  if (schema.format === 'binary' || depth > MAX_DEPTH)
    return { kind: 'plain', guesses: isRequired && schema.type === 'array' ? [NO_ITEMS] : [] };
  if (schema.type === 'array') return { kind: 'list', guesses: lists(slot, around, depth) };
  if (schema.properties.size > 0) return { kind: 'plain', guesses: objects(slot, around, depth) };
  if (schema.type === 'object' && name !== 'name') return { kind: 'plain', guesses: maps(slot) };
  return scalars(slot, around);
}

function scalars(slot: Described, around: Surroundings): Filling {
  const { name, schema } = slot;
  const guesses = (): readonly Guess[] => scalarGuesses(name, schema);
  if (schema.enum !== undefined) return { kind: 'choice', guesses: guesses() };
  if (isOwnId(name)) return { kind: 'kept', guesses: unusedIds(schema) };
  if (schema.type === 'boolean') return { kind: 'switch', guesses: guesses() };
  const reference = isPlain(name, schema) ? undefined : references(slot, around);
  return reference ?? { kind: kindOf(name), guesses: guesses() };
}

/** `comment` is a text and `rating` is an amount, even if the API has comments and ratings. */
function isPlain(name: string, schema: Schema): boolean {
  const { type, format } = schema;
  if (isNumeric(schema)) return isAmount(name);
  if (type !== 'string' || format === 'uuid') return false;
  return /^(date|time|byte|decimal)/.test(format ?? '') || isProseWord(wordsOf(name).at(-1));
}

export function isOwnId(name: string): boolean {
  return isIdWord(keyOf(name)) && !isPlural(name);
}

function kindOf(name: string): Field['kind'] {
  const last = wordsOf(name).at(-1);
  if (isVersionWord(last)) return 'kept';
  if (isStateWord(last)) return 'choice';
  return isNameWord(last) ? 'name' : 'plain';
}

/** Such a field gets no small number or example, which could be the id of another round's entity. */
function references({ name, schema, isRequired }: Described, around: Surroundings): Filling | undefined {
  const target = resourceNamedBy(name, around, isRequired);
  const own = target === undefined ? [] : referenceGuesses(name, schema, target);
  const users = namesUser(name) ? userGuesses(name, schema, around.knowledge.user) : [];
  if (own.length === 0 && !mayRefer(name, around.knowledge)) return undefined;
  // A text such as `author` or `username` may be just a text.
  const isText = !isNumeric(schema) && schema.format !== 'uuid' && !isIdWord(singularWords(name).at(-1));
  const unused = isText || isRequired ? unusedIds(schema).slice(0, 1) : [];
  if (isText && isNameWord(keyOf(name))) return { kind: 'name', guesses: [...unused, ...own, ...users] };
  if (own.length > 0) return { kind: 'reference', guesses: [...own, ...users, ...unused] };
  return { kind: users.length > 0 ? 'user' : 'plain', guesses: [...users, ...unused] };
}

function lists(list: Described, around: Surroundings, depth: number): readonly Guess[] {
  const { name, schema, isRequired } = list;
  const item = simplest(schema.items ?? { ...schema, type: undefined });
  // A list of numbers is nearly always a list of ids.
  const itemName = isNumeric(item) && !isIdWord(wordsOf(name).at(-1)) ? `${singularWords(name).join(' ')} id` : name;
  const { guesses } = fillingOf({ ...list, name: itemName, schema: item }, around, depth + 1);
  const length = Math.min(Math.max(schema.minItems ?? 1, 1), MAX_ITEMS);
  const filled = guesses.map((guess): Guess => (scope) => {
    const items = Array.from({ length }, (_, i) => guess({ ...scope, slot: scope.slot + i }));
    return { kind: 'list', items };
  });
  const examples = mayRefer(name, around.knowledge) ? [] : exampleLists(schema);
  return [...examples, ...filled, ...(isRequired ? [NO_ITEMS] : [])];
}

/** A list of texts often takes only certain words, which its example shows. */
function exampleLists({ examples }: Schema): readonly Guess[] {
  const words = usable(examples.flat()).filter((example) => typeof example === 'string' && !/\d/.test(example));
  const items = words.map(constant);
  return items.length === 0
    ? []
    : [({ stage }) => ({ kind: 'list', items: stage === 'action' ? items : items.slice(0, 1) })];
}

/** An object is either a reference, as in `category: { id }`, or a value with fields of its own. */
function objects(slot: Described, around: Surroundings, depth: number): readonly Guess[] {
  const references = objectReferences(slot, around, depth);
  const values = objectValues(slot, around, depth);
  const needsMore = [...slot.schema.required].some((key) => !isIdWord(keyOf(key)));
  const isKnown = [slot.name, slot.schema.name ?? ''].some((word) => resourceNamedBy(word, around, true) !== undefined);
  return needsMore && !isKnown ? [...values, ...references] : [...references, ...values];
}

function objectReferences({ name, schema, isRequired }: Described, around: Surroundings, depth: number) {
  const id = [...schema.properties].find(([key]) => isIdWord(keyOf(key)));
  const noun = [name, schema.name ?? ''].find((word) => mayRefer(word, around.knowledge));
  if (id === undefined || noun === undefined) return [];
  const { guesses } = fillingOf({ name: `${noun} id`, schema: id[1], isRequired }, around, depth + 1);
  return guesses.map((guess) => objectOf([[id[0], guess]]));
}

/** It has its required fields, or else its first ones. */
function objectValues({ schema, isRequired }: Described, around: Surroundings, depth: number): readonly Guess[] {
  const properties = writable(schema);
  const required = properties.filter(([key]) => schema.required.has(key));
  const wanted = required.length > 0 ? required : properties.filter(([key]) => !isIdWord(keyOf(key))).slice(0, 2);
  const parts = wanted.slice(0, MAX_PARTS_OF_OBJECT).map(([key, property]) => {
    const part = { name: key, schema: property, isRequired: isRequired && schema.required.has(key) };
    return { key, ...fillingOf(part, around, depth + 1) };
  });
  const known = parts.flatMap(({ key, guesses: [guess] }) => (guess === undefined ? [] : [[key, guess] as const]));
  const isComplete = known.length >= Math.max(1, required.length);
  return isComplete ? [objectOf(known)] : [];
}

function objectOf(entries: readonly (readonly [string, Guess])[]): Guess {
  return (scope) => ({ kind: 'object', entries: entries.map(([key, guess]) => [key, guess(scope)]) });
}

function maps({ isRequired }: Described): readonly Guess[] {
  // Nothing is known about its keys, so it is better left out.
  return isRequired ? [objectOf([]), objectOf([['note', uniqueText]])] : [];
}
