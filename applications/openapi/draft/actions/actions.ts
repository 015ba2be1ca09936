/** Finds the actions that one operation offers for an entity. */
import type { Drafting } from '../drafting.js';
import { fieldsFor } from '../guess/fields.js';
import { isIdWord } from '../guess/references.js';
import type { Choice, Field, Knowledge } from '../guess/scope.js';
import { choiceOf, firstChoice, search } from '../guess/search.js';
import { type Slot, slotsOf } from '../guess/slots.js';
import { Setback } from '../plan/setback.js';
import { hasMethod, nounOf, wordOf } from '../routes.js';
import { keyOf } from '../words.js';
import type { Bench } from './bench.js';
import { attemptOf, type Found, type Move } from './move.js';
import { fieldsOnCollection } from './on-collection.js';
import { parameterFields } from './parameters.js';
import { unchanged, updateActions } from './updates.js';

const ATTEMPTS = 5;

/** Throws a setback if the operation gives no action. */
export async function actionsFor(drafting: Drafting, bench: Bench, move: Move): Promise<readonly Found[]> {
  drafting.checkBounds();
  const { route, target } = move;
  const inPath = move.isOnCollection === true ? [] : parameterFields(drafting, route, target.resource);
  if (inPath.some(({ guesses }) => guesses.length === 0)) throw new Setback('orphan');

  const child = drafting.knowledge.resources.find(({ producer }) => producer === route);
  const fields = child?.fields ?? [...inPath, ...fieldsOf(move, drafting.knowledge)];
  const hasValues = fields.some((field) => field.in !== 'path');
  if (isUpdate(move) && hasValues) return await updateActions(drafting, bench, move, fields);

  const usable = isOfWhole(move) ? fields.map((field) => unchanged(field, target)) : fields;
  const starts = [child?.choice ?? startOf(usable)];
  const attempts = child === undefined ? ATTEMPTS : 1;
  return [await search({ fields: usable, starts, attempts, attempt: attemptOf(bench, move) })];
}

function isUpdate(move: Move): boolean {
  if (isOfWhole(move)) return !hasMethod(move.route, 'DELETE');
  return hasMethod(move.route, 'PATCH') && move.isOnCollection !== true;
}

/** Whether the operation concerns the entity as a whole, and not a part of it or a verb such as `close`. */
function isOfWhole({ route, target: { resource }, isOnCollection }: Move): boolean {
  return route.shape === (isOnCollection === true ? resource.producer : resource.item)?.shape;
}

/** The fields of the query and the body. */
function fieldsOf(move: Move, knowledge: Knowledge): readonly Field[] {
  const { route } = move;
  const { resource } = move.target;
  const isOfItem = route.shape === resource.item?.shape;
  const standIns = isOfItem ? [resource.producer.operation.body?.schema, resource.get?.operation.response] : [];
  const slots = slotsOf(route.operation, wordOf(route), standIns);
  if (route.operation.body?.kind === 'patch' && slots.length === 0)
    throw new Setback('unsupported', 'the document does not say which fields its JSON Patch may set');
  const around = { knowledge, within: resource };
  if (move.isOnCollection === true) return fieldsOnCollection(route, slots, around);
  // In a request to `/issues/{id}/labels`, a field `id` or `ids` refers to labels.
  const qualified = (slot: Slot): Slot =>
    isIdWord(keyOf(slot.name)) ? { ...slot, name: `${nounOf(route)} ${slot.name}` } : slot;
  return fieldsFor(isOfItem ? slots : slots.map(qualified), around);
}

/** A body with only one field is there to have it set. */
function startOf(fields: readonly Field[]): Choice {
  const inBody = fields.filter((field) => field.in === 'body');
  if (inBody.length !== 1) return firstChoice(fields);
  return choiceOf(fields);
}
