/**
 * Finds the operations that do not use the path of their entity. They name it in a field, as `POST /limits/increment`
 * does with `{ names }`, or look it up by another key, as in `DELETE /variables/name/{name}`.
 */
import { fieldsKeyed, ownIdsOf, valueAt } from '../data.js';
import type { Drafting } from '../drafting.js';
import { endsIn, withEndsNamed } from '../guess/ends.js';
import { fieldsFor } from '../guess/fields.js';
import { type Surroundings } from '../guess/references.js';
import { isAmount, isNumeric } from '../guess/scalars.js';
import { type Field, type Resource, SUBJECT } from '../guess/scope.js';
import { simplest, type Slot } from '../guess/slots.js';
import { pick, text, type Value } from '../plan/plan.js';
import { Setback } from '../plan/setback.js';
import { getOf } from '../resources/candidates.js';
import { collectionOf, hasMethod, parametersOf, type Route, shapeOf, wordOf } from '../routes.js';
import { isPlural, keyOf, singularWords } from '../words.js';

/** The PUT of the collection itself, the verbs directly below it, and its lookups. */
export function routesOnCollection({ routes, knowledge }: Drafting, resource: Resource): readonly Route[] {
  const { item, parent, producer } = resource;
  if (item === undefined || parent !== undefined) return [];
  const collection = shapeOf(collectionOf(item));
  const isUpdate = (route: Route): boolean =>
    hasMethod(route, 'PUT') && route.shape === collection && route.shape === producer.shape;
  const isVerb = (route: Route): boolean =>
    !hasMethod(route, 'GET') &&
    route.shape === `${collection}/${wordOf(route)}` &&
    getOf(route.shape, routes) === undefined;
  const isLookup = (route: Route): boolean => !hasMethod(route, 'GET') && lookupKeyOf(route, resource) !== undefined;
  const producers = new Set(knowledge.resources.map((other) => other.producer));
  return routes.filter((route) => !producers.has(route) && (isUpdate(route) || isVerb(route) || isLookup(route)));
}

/** The field by which the route finds an entity: `slug` for `/posts/by-slug/{slug}/publish`. */
export function lookupKeyOf({ segments }: Route, { item, sample }: Resource): string | undefined {
  const collection = item === undefined ? [] : collectionOf(item);
  const [word, key] = segments.slice(collection.length);
  const isBelow = shapeOf(segments.slice(0, collection.length)) === shapeOf(collection);
  if (!isBelow || parametersOf(segments).length !== 1) return undefined;
  if (word === undefined || key === undefined || !('literal' in word) || !('parameter' in key)) return undefined;
  return fieldsKeyed(sample, [keyOf(word.literal).replace(/^by/, '')])[0];
}

/** Throws unless a field names the entity under test. */
export function fieldsOnCollection(
  route: Route,
  slots: readonly Slot[],
  around: Surroundings & { readonly within: Resource },
): readonly Field[] {
  const resource = around.within;
  const lookupKey = lookupKeyOf(route, resource);
  if (lookupKey !== undefined) {
    const guesses = [() => pick(resource.entityIn(SUBJECT).record, [lookupKey])];
    const inPath: Field = { in: 'path', at: [lookupKey], name: lookupKey, isRequired: true, kind: 'kept', guesses };
    return [inPath, ...fieldsFor(slots, around)];
  }
  const [from] = endsIn(slots, resource.noun) ?? [];
  const keyOfSlot = (slot: Slot): string | undefined =>
    slot === from ? ownIdsOf(resource.sample, resource.noun)[0] : keyNamedBy(slot, resource);
  const naming = from ?? slots.find((slot) => keyOfSlot(slot) !== undefined);
  const key = naming && keyOfSlot(naming);
  if (naming === undefined || key === undefined) throw new Setback('foreign');
  const isVerb = route.shape !== resource.producer.shape;
  const own: Field = { ...naming, isRequired: true, kind: 'kept', guesses: [() => valueFor(naming, key, resource)] };
  const others = withEndsNamed(slots, resource).filter(({ at }) => at !== naming.at);
  return [own, ...fieldsFor(isVerb ? others.map(withAmountRequired) : others, around)];
}

/** A verb without its amount would change nothing. */
function withAmountRequired(slot: Slot): Slot {
  return isNumeric(slot.schema) && isAmount(slot.name) ? { ...slot, isRequired: true } : slot;
}

/** The field of the entity that a slot such as `id`, `limit_id` or `names` takes, if only this entity has its value. */
function keyNamedBy({ name, schema }: Slot, { sample, sampleKeys, noun, choice }: Resource): string | undefined {
  const key = singularWords(name).join('');
  const ids = ownIdsOf(sample, noun);
  const item = simplest(schema.items ?? schema);
  // In `POST /messages/broadcast`, a text `message` is no id.
  const isId = item.format === 'uuid' || (isNumeric(item) && !isAmount(name));
  if (key === noun) return isId ? ids[0] : undefined;
  const names = [...choice.keys()].filter(({ kind }) => kind === 'name').map((field) => field.name);
  // A plain `name` may also be that of something new, as in `POST /notes/snapshot`.
  const isOfEntity = (field: string): boolean => isPlural(name) || sampleKeys.includes(valueAt(sample, [field]));
  const stored = names.filter((field) => typeof valueAt(sample, [field]) === 'string');
  return (
    [...ids, ...stored].find((field) => key === noun + keyOf(field)) ??
    [...ids, ...stored.filter(isOfEntity)].find((field) => key === keyOf(field))
  );
}

function valueFor({ schema }: Slot, key: string, resource: Resource): Value {
  const stored = pick(resource.entityIn(SUBJECT).record, [key]);
  const { type } = simplest(schema.items ?? schema);
  const value = type === 'string' && typeof valueAt(resource.sample, [key]) !== 'string' ? text(stored) : stored;
  return schema.type === 'array' ? { kind: 'list', items: [value] } : value;
}
