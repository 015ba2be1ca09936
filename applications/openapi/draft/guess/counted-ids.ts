/**
 * Tells whether a field may get a counted id. The draft's account 31 is also somebody's book 31, so such an id is the
 * draft's own only in a field that the document ties to its resource.
 */
import { fieldsKeyed, HANDLES, ownIdsOf, valueAt } from '../data.js';
import { collectionOf, nounOf, parametersOf, type Route, shapeOf } from '../routes.js';
import { anyOf } from '../words.js';
import { type Knowledge, lineOf, type Resource } from './scope.js';

/** A UUID, an ObjectId and a ULID are at least this long. */
const RANDOM_ID_LENGTH = 16;
/** These words give an entity a role. Any other word may make it another kind of thing, as in `bank account`. */
const isRole = anyOf('other parent from to source target destination');

/** Whether no entity of any other resource has this id. */
export function isUnmistakable(id: unknown, resource: Pick<Resource, 'isMarked'>): boolean {
  return resource.isMarked(id) || String(id).length >= RANDOM_ID_LENGTH;
}

/** Whether these words of a field name the target, and no other collection of the API. */
export function namesOnly(
  words: readonly string[],
  target: Resource,
  within: Resource | undefined,
  { collections }: Knowledge,
): boolean {
  const noun = words.filter((word) => !isRole(word)).join('');
  if (noun !== target.noun) return false;
  const isBelowSameParent = target.parent !== undefined && lineOf(within).includes(target.parent);
  return isBelowSameParent || !collections.some((route) => isRival(route, target));
}

/** `/shop/tags` and `/product-tags` are rivals of `/blog/tags`. `/posts/{id}/tags` rather links to it. */
function isRival(route: Route, { noun, parent, item, producer, get }: Resource): boolean {
  const collection = collectionOf(route);
  if (!nounOf(route).endsWith(noun)) return false;
  if (parent === undefined && parametersOf(collection).length > 0) return false;
  if ([item, producer].some((ours) => ours && shapeOf(collectionOf(ours)) === shapeOf(collection))) return false;
  const { response } = route.operation;
  const schemaName = (response?.items ?? response)?.name;
  return schemaName === undefined || schemaName !== get?.operation.response?.name;
}

/** Whether an entity has both an id and a number, so that a field could mean either. */
export function hasTwoNumbers({ sample, noun }: Pick<Resource, 'sample' | 'noun'>): boolean {
  return countedKeysOf(sample, noun).length > 1;
}

export function countedKeysOf(record: unknown, noun: string): readonly unknown[] {
  const fields = [...ownIdsOf(record, noun), ...fieldsKeyed(record, HANDLES)];
  return fields.map((name) => valueAt(record, [name])).filter(isCounted);
}

export function isCounted(value: unknown): boolean {
  return /^\d+$/.test(String(value));
}
