/** Makes an action of each field that an update can set. */
import { isScalar, valueAt } from '../data.js';
import type { Drafting } from '../drafting.js';
import { isOwnId } from '../guess/fields.js';
import { type Entity, type Field, type Guess, SETTABLE_KINDS } from '../guess/scope.js';
import { choiceOf, search } from '../guess/search.js';
import { pick } from '../plan/plan.js';
import { orSetback, Setback } from '../plan/setback.js';
import { hasMethod } from '../routes.js';
import type { Bench } from './bench.js';
import { attemptOf, type Found, type Move } from './move.js';

const ATTEMPTS = 4;
/** Pairs of actions grow quadratically, so an update gets only this many. */
const MAX_FIELDS = { kept: 8, keptOfOneKind: 4, failed: 6 };

/** Beside a PATCH for each field, one PUT is enough. */
export async function updateActions(drafting: Drafting, bench: Bench, move: Move, fields: readonly Field[]) {
  const patch = drafting.routes.find((route) => route.shape === move.route.shape && hasMethod(route, 'PATCH'));
  const isBesidePatch = patch !== undefined && patch !== move.route;
  const found = await fieldActions(bench, move, fields, isBesidePatch ? 1 : MAX_FIELDS.kept);
  return isBesidePatch ? found.map((action): Found => ({ ...action, name: 'replace' })) : found;
}

/** Each field of an update is an action of its own, so that one of them can undo another. */
async function fieldActions(
  bench: Bench,
  move: Move,
  fields: readonly Field[],
  most: number,
): Promise<readonly Found[]> {
  const others = new Map(fields.map((field) => [field, unchanged(field, move.target)]));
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
    const result = await orSetback(() => search({ fields: usable, starts, attempts: ATTEMPTS, focus, attempt }));
    if (result instanceof Setback) setbacks.push(result);
    else found.push({ ...result, field });
  }
  if (found.length > 0) return found;
  throw setbacks[0] ?? new Setback('unsupported', 'it has no field that may be set');
}

/** The best of each kind come first. */
function worthSetting(fields: readonly Field[]): readonly Field[] {
  const byKind = SETTABLE_KINDS.flatMap((kind) => fields.filter((field) => field.kind === kind && field.in !== 'path'));
  const turnOf = (field: Field): number => byKind.filter(({ kind }) => kind === field.kind).indexOf(field);
  return byKind.toSorted((a, b) => turnOf(a) - turnOf(b));
}

function isStored({ name }: Field, { resource }: Entity): boolean {
  return isScalar(valueAt(resource.sample, [name]));
}

/** The field for a request that must have it, but is not meant to change it. */
export function unchanged(field: Field, entity: Entity): Field {
  if (field.in === 'path') return field;
  // It repeats what the draft's entity has already.
  const stored = isStored(field, entity) ? [() => pick(entity.record, [field.name])] : [];
  const asInSetup = field.guesses.map(
    (guess): Guess =>
      (scope) =>
        guess({ ...scope, stage: 'setup', slot: 0 }),
  );
  return { ...field, guesses: field.kind === 'kept' && stored.length > 0 ? stored : [...stored, ...asInSetup] };
}
