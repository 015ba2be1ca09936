/** Finds the operations that name their entity in a field, such as `POST /limits/increment` with `{ names }`. */
import { ownIdsOf, valueAt } from '../data.js';
import type { Drafting } from '../drafting.js';
import { isUnmistakable } from '../guess/counted-ids.js';
import { endsIn, withEndsNamed } from '../guess/ends.js';
import { fieldsFor, isOwnId } from '../guess/fields.js';
import { isTiedTo, namesUser, type Surroundings } from '../guess/references.js';
import { admitted, withSafety } from '../guess/safety.js';
import { isAmount, isNumeric } from '../guess/scalars.js';
import { type Field, labelOf, type Resource, SUBJECT } from '../guess/scope.js';
import { simplest, type Slot } from '../guess/slots.js';
import { pick, text, type Value } from '../plan/plan.js';
import { Setback } from '../plan/setback.js';
import { getOf } from '../resources/candidates.js';
import { mayWiden } from '../risks.js';
import { collectionOf, hasMethod, nounOf, type Route, shapeOf, wordOf } from '../routes.js';
import { anyOf, isPlural, keyOf, singularWords, wordsOf } from '../words.js';

/** In `POST /carts/add`, an `id` is rather that of a product. */
const takesOtherKind = anyOf('add remove');

/** The PUT of the collection itself, and the verbs directly below it. */
export function routesOnCollection({ routes, knowledge }: Drafting, resource: Resource): readonly Route[] {
  const { item, parent, producer, noun } = resource;
  if (item === undefined || parent !== undefined) return [];
  const collection = shapeOf(collectionOf(item));
  // `PUT /user` and `PUT /cart` may ignore the id, and change the current user or cart.
  const isSingleton = !isPlural(wordOf(item)) && getOf(collection, routes) !== undefined;
  if (isSingleton || namesUser(noun)) return [];

  const isUpdate = (route: Route): boolean =>
    hasMethod(route, 'PUT') && route.shape === collection && route.shape === producer.shape;
  const isVerb = (route: Route): boolean =>
    hasMethod(route, 'POST', 'PUT', 'PATCH') &&
    route.shape === `${collection}/${wordOf(route)}` &&
    !knowledge.nouns.has(nounOf(route)) &&
    getOf(route.shape, routes) === undefined &&
    !mayWiden(wordOf(route)) &&
    !wordsOf(wordOf(route)).some(takesOtherKind);
  const producers = new Set(knowledge.resources.map((other) => other.producer));
  return routes.filter((route) => !producers.has(route) && (isUpdate(route) || isVerb(route)));
}

/** Throws unless a field names the entity under test, and no other field can reach beyond it. */
export function fieldsOnCollection(
  route: Route,
  slots: readonly Slot[],
  around: Surroundings & { readonly within: Resource },
): readonly Field[] {
  const resource = around.within;
  const [from] = endsIn(slots, resource.noun) ?? [];
  const keyOfSlot = (slot: Slot): string | undefined =>
    slot === from ? ownIdsOf(resource.sample, resource.noun)[0] : keyNamedBy(slot, resource);
  const naming = from ?? slots.find((slot) => keyOfSlot(slot) !== undefined);
  const key = naming && keyOfSlot(naming);
  if (naming === undefined || key === undefined) throw new Setback('foreign');
  const isVerb = route.shape !== resource.producer.shape;
  const isOwn = !isVerb || namesOnlySubject(naming, key, around);
  const guess = withSafety(isOwn ? 'own' : undefined, () => valueFor(naming, key, resource));
  const values = admitted(labelOf(naming), [guess], around.knowledge.permission);
  const own: Field = { ...naming, isRequired: true, kind: 'kept', ...values };
  const others = withEndsNamed(slots, resource).filter(({ at }) => at !== naming.at);

  if (isVerb) return [own, ...fieldsFor(argumentsOfVerb(others), around)];
  // With a list of ids, or with only a name, a PUT may replace the whole collection.
  if (!isOwnId(naming.name)) throw new Setback('foreign');
  return [own, ...fieldsFor(others, around)];
}

/** A verb may keep the entities of a list and remove the rest. A bare `id` or `from` may be a number of anything. */
function namesOnlySubject({ name, schema }: Slot, key: string, around: Surroundings & { within: Resource }): boolean {
  const resource = around.within;
  if (schema.type === 'array') return false;
  return isUnmistakable(valueAt(resource.sample, [key]), resource) || isTiedTo(resource, name, around);
}

/** An optional field may be a filter or a switch that widens the request, so only an amount is sent. */
function argumentsOfVerb(slots: readonly Slot[]): readonly Slot[] {
  const sent = slots.filter(({ name, schema, isRequired }) => isRequired || (isNumeric(schema) && isAmount(name)));
  const isSingle = ({ schema }: Slot): boolean => schema.type !== 'array' && schema.type !== 'object';
  if (!sent.every((slot) => isSingle(slot) && !mayWiden(slot.name, slot.schema))) throw new Setback('foreign');
  return sent.map((slot) => ({ ...slot, isRequired: true }));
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
