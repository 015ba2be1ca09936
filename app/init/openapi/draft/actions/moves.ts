/** Finds the actions that one operation offers for an entity. */
import { isScalar, valueAt } from '../data.js';
import type { Drafting } from '../drafting.js';
import { fieldsFor, isOwnId, type Slot, slotsOf } from '../guess/fields.js';
import { isIdWord } from '../guess/references.js';
import { requestOf, requestTo, restOf } from '../guess/requests.js';
import { type Choice, type Entity, type Field, FIELD_KINDS, type Guess, type Scope } from '../guess/scope.js';
import { choiceOf, firstChoice, search } from '../guess/search.js';
import { pick, type Request } from '../plan/plan.js';
import { orSetback, Setback } from '../plan/setback.js';
import { mayDisplace } from '../risks.js';
import { collectionOf, hasMethod, literalsOf, nounOf, type Route, wordOf } from '../routes.js';
import { keyOf } from '../words.js';
import type { Bench } from './bench.js';
import { actionName } from './names.js';
import { parameterFields } from './parameters.js';

const ATTEMPTS = { request: 5, field: 4 };
/** Pairs of actions grow quadratically, so an update gets only this many. */
const MAX_FIELDS = { kept: 8, keptOfOneKind: 4, failed: 6 };

/** An operation, and the entity that it changes: the one under test, or a child of it. */
export interface Move {
  readonly route: Route;
  readonly subject: Entity;
  readonly target: Entity;
}

/** An action that has worked. */
export interface Found {
  readonly move: Move;
  readonly name: string;
  readonly choice: Choice;
  readonly request: Request;
}

/** An action has an `n`, and refers to other entities than setup does. */
export function scopeOf({ target }: Move, stage: 'setup' | 'action'): Scope {
  return { stage, slot: stage === 'action' ? 1 : 0, within: target };
}

/** Throws a setback if the operation gives no action. */
export async function actionsFor(drafting: Drafting, bench: Bench, move: Move): Promise<readonly Found[]> {
  drafting.checkBounds();
  const { route, target } = move;
  // Only below a parent of the draft are all the rivals of an entity the draft's own.
  const hasRivals = target.resource.parent === undefined;
  if (hasRivals && literalsOf(restOf(route, target.resource)).some(mayDisplace)) throw new Setback('foreign');
  const inPath = parameterFields(drafting, route, target.resource);
  if (inPath.some(({ guesses }) => guesses.length === 0)) throw new Setback('orphan');
  // The current user may only leave what setup has made them join.
  const removesUser = hasMethod(route, 'DELETE') && inPath.some(({ kind }) => kind === 'user');
  if (removesUser && bench.prelude.length === 0) throw new Setback('foreign');

  const around = { knowledge: drafting.knowledge, within: target.resource };
  const child = drafting.knowledge.resources.find(({ producer }) => producer === route);
  const isOfItem = route.shape === target.resource.item?.shape;
  // In a request to `/issues/{id}/labels`, a field `id` or `ids` refers to labels.
  const qualified = (slot: Slot): Slot =>
    !isOfItem && isIdWord(keyOf(slot.name)) ? { ...slot, name: `${nounOf(route)} ${slot.name}` } : slot;
  const displaces = ({ name, schema, isRequired }: Slot): boolean =>
    hasRivals && !isRequired && schema.type === 'boolean' && mayDisplace(name);
  const slots = slotsOf(route.operation, wordOf(route))
    .filter((slot) => !displaces(slot))
    .map(qualified);
  const fields = child?.fields ?? [...inPath, ...fieldsFor(slots, around)];
  const updates = !hasMethod(route, 'DELETE') && (isOfItem || hasMethod(route, 'PATCH'));
  if (updates && fields.some((field) => field.in === 'body')) return await updateActions(drafting, bench, move, fields);

  const usable = isOfItem ? fields.map((field) => kept(field, target)) : fields;
  const starts = [child?.choice ?? startOf(usable)];
  const attempts = child === undefined ? ATTEMPTS.request : 1;
  return [await search({ fields: usable, starts, attempts, attempt: attemptOf(bench, move) })];
}

/** A body with only one field is there to have it set. */
function startOf(fields: readonly Field[]): Choice {
  const inBody = fields.filter((field) => field.in === 'body');
  return inBody.length === 1 ? choiceOf(fields) : firstChoice(fields);
}

function attemptOf(bench: Bench, move: Move, field?: Field): (choice: Choice) => Promise<Found> {
  const { route, subject, target } = move;
  const { get } = subject.resource;
  const isDelete = hasMethod(route, 'DELETE');
  const survivor = isDelete || get === undefined ? undefined : subject.path && requestTo(get, subject.path);
  // The path of a child is named from its collection on.
  const ofChild = route.segments.slice(collectionOf(target.resource.item ?? route).length - 1);
  const rest = target === subject ? restOf(route, subject.resource) : ofChild;
  return async (choice) => {
    // A removal names what setup has added.
    const request = requestOf(route, choice, scopeOf(move, isDelete ? 'setup' : 'action'));
    return { move, choice, name: actionName(route, rest, field), request: await bench.probe(request, survivor) };
  };
}

/** Beside a PATCH for each field, one PUT is enough. */
async function updateActions({ routes }: Drafting, bench: Bench, move: Move, fields: readonly Field[]) {
  const patch = routes.find((route) => route.shape === move.route.shape && hasMethod(route, 'PATCH'));
  if (patch === undefined || patch === move.route) return await fieldActions(bench, move, fields, MAX_FIELDS.kept);
  const found = await fieldActions(bench, move, fields, 1);
  return found.map((action): Found => ({ ...action, name: 'replace' }));
}

/** Each field of an update is an action of its own, so that one of them can undo another. */
async function fieldActions(
  bench: Bench,
  move: Move,
  fields: readonly Field[],
  most: number,
): Promise<readonly Found[]> {
  const others = new Map(fields.map((field) => [field, kept(field, move.target)]));
  const replaces = hasMethod(move.route, 'PUT');
  const created = new Set([...move.target.resource.choice.keys()].map(({ name }) => name));
  const isNeeded = (field: Field): boolean =>
    field.isRequired ||
    (replaces && created.has(field.name)) ||
    (field.kind === 'kept' && isStored(field, move.target));
  const found: (Found & { readonly field: Field })[] = [];
  const setbacks: Setback[] = [];
  for (const field of worthSetting(fields)) {
    if (found.length === most || setbacks.length === MAX_FIELDS.failed) break;
    if (found.filter((action) => action.field.kind === field.kind).length === MAX_FIELDS.keptOfOneKind) continue;
    const focus = { ...field, isRequired: true };
    const usable = fields.map((other) => (other === field ? focus : (others.get(other) ?? other)));
    const needed = usable.filter(isNeeded);
    // A document often calls fields required that a PATCH can do without. To send them would hide a lost update.
    const isVersion = ({ kind, name }: Field): boolean => kind === 'kept' && !isOwnId(name);
    const least = needed.filter((other) => other === focus || other.in !== 'body' || isVersion(other));
    const starts = (hasMethod(move.route, 'PATCH') ? [least, needed] : [needed]).map(choiceOf);
    const attempt = attemptOf(bench, move, field);
    const result = await orSetback(() => search({ fields: usable, starts, attempts: ATTEMPTS.field, focus, attempt }));
    if (result instanceof Setback) setbacks.push(result);
    else found.push({ ...result, field });
  }
  if (found.length === 0) throw setbacks[0] ?? new Setback('unsupported', 'it has no field that may be set');
  return found;
}

/** The best of each kind come first. */
function worthSetting(fields: readonly Field[]): readonly Field[] {
  const settable = fields.filter((field) => field.in !== 'path' && field.kind !== 'kept');
  const rankOf = ({ kind }: Field): number => FIELD_KINDS.indexOf(kind);
  const byKind = settable.toSorted((a, b) => rankOf(a) - rankOf(b));
  const turnOf = (field: Field): number => byKind.filter(({ kind }) => kind === field.kind).indexOf(field);
  return byKind.toSorted((a, b) => turnOf(a) - turnOf(b));
}

function isStored({ name }: Field, { resource }: Entity): boolean {
  return isScalar(valueAt(resource.sample, [name]));
}

/** The field as a request has it that does not mean to change it. */
function kept(field: Field, entity: Entity): Field {
  if (field.in === 'path') return field;
  const stored: readonly Guess[] = isStored(field, entity) ? [() => pick(entity.record, [field.name])] : [];
  const asInSetup = field.guesses.map((guess): Guess => {
    return (scope) => guess({ ...scope, stage: 'setup', slot: 0 });
  });
  return { ...field, guesses: field.kind === 'kept' && stored.length > 0 ? stored : [...stored, ...asInSetup] };
}
