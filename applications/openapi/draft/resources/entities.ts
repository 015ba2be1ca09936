/** Turns the recipe of a resource into the steps that create one of its entities. */
import { capitalized } from '../../../../src/text.js';
import { encoded, pathOf, requestOf, requestTo, valuesIn } from '../guess/requests.js';
import { type Choice, type Entity, type Field, lineOf, type Resource, type Scope, SHARED } from '../guess/scope.js';
import { call, pick, type Place, type Step, type Value } from '../plan/plan.js';
import { type Listing, rowsOf } from './listing.js';

const SLOT_PREFIXES = ['', 'other', 'third', 'fourth', 'fifth'];

/** Where a parameter of an entity's path comes from. */
export type Key = (
  | { readonly from: 'answer' | 'row'; readonly at: Place }
  /** The end of a name such as `books/101` in the answer. */
  | { readonly from: 'name'; readonly at: Place }
  | { readonly from: 'location' }
  | { readonly from: 'request'; readonly field: Field }
) & {
  /** It is a number or a UUID, and needs no encoding. */
  readonly isPlain?: boolean;
};

export interface Recipe extends Pick<Resource, 'name' | 'parent' | 'producer' | 'item' | 'get'> {
  readonly choice: Choice;
  /** That of an entity which all rounds share. */
  readonly sharedChoice: Choice;
  readonly keys: readonly Key[];
  readonly record: { readonly from: 'answer' | 'row' | 'get'; readonly at: Place };
  /** The list in which a new entity can be found. */
  readonly listing: Listing | undefined;
}

/** All variables that the entities of a resource may need. */
export function variablesOf(name: string): readonly string[] {
  const entities = [...SLOT_PREFIXES, 'shared'].map((prefix) => prefixed(prefix, name));
  return entities.flatMap((entity) => [entity, `${entity}Path`, `${entity}Row`, `${entity}Fields`]);
}

function prefixed(prefix: string, name: string): string {
  return prefix === '' ? name : prefix + capitalized(name);
}

/** The scope of the request that creates an entity. Unless the scope has a parent for it, that parent is shared. */
export function scopeOfCreation(parent: Resource | undefined, scope: Scope): Scope {
  const given = lineOf(scope.within).find(({ resource }) => resource === parent);
  const slot = scope.stage === 'login' ? 0 : Math.min(scope.slot, SLOT_PREFIXES.length - 1);
  return { stage: scope.stage, slot, within: given ?? parent?.entityIn(SHARED) };
}

export function stepsFor(recipe: Recipe, given: Scope): Omit<Entity, 'resource'> {
  const { producer, item, get, listing } = recipe;
  const scope = scopeOfCreation(recipe.parent, given);
  const isShared = scope.stage === 'login';
  const name = prefixed(isShared ? 'shared' : (SLOT_PREFIXES[scope.slot] ?? ''), recipe.name);
  const choice = isShared ? recipe.sharedChoice : recipe.choice;
  const isWhole = recipe.keys.some(({ from }) => from === 'location');
  const request = requestOf(producer, choice, scope);
  const creation: Step = { kind: 'step', name, isShared, value: { ...request, isWhole } };
  const step = (suffix: string, value: Value): Step => ({ ...creation, name: name + suffix, value, after: creation });

  const answer = pick(creation, isWhole ? ['body'] : []);
  const row = listing && step('Row', pick(rowsOf(listing, scope), [0]));
  const sent = new Map([...valuesIn('path', choice, scope), ...valuesIn('body', choice, scope)]);
  const valueOf = (key: Key): Value => {
    if (key.from === 'location') return call('lastSegment', pick(creation, ['headers', 'location']));
    if (key.from === 'name') return call('lastSegment', pick(answer, key.at));
    if (key.from === 'request') return sent.get(key.field) ?? answer;
    return pick(key.from === 'row' ? (row ?? answer) : answer, key.at);
  };
  const inPath = recipe.keys.map((key) => (key.isPlain === true ? valueOf(key) : encoded(valueOf(key))));
  const path = item && { ...step('Path', pathOf(item, scope.within, inPath)), isNew: true };
  const fetched = get && path && step('Fields', requestTo(get, path));
  const record = pick({ answer, row, get: fetched }[recipe.record.from] ?? answer, recipe.record.at);
  return { parent: scope.within, creation, path, keys: recipe.keys.map(valueOf), record };
}
