/** Fills a field that refers to something with an entity of the draft, or with the current user. */
import type { Schema } from '../../document/types.js';
import { fieldsKeyed, HANDLES, ownIdsOf, valueAt } from '../data.js';
import { pick, text, type Value } from '../plan/plan.js';
import { parametersOf } from '../routes.js';
import { anyOf, keyOf, singular, singularWords } from '../words.js';
import { isNameWord, isNumeric } from './scalars.js';
import {
  type CurrentUser,
  type Entity,
  type Guess,
  type Knowledge,
  lineOf,
  type Resource,
  type Scope,
} from './scope.js';

export const isIdWord = anyOf('id uuid uid guid pk');
const isUserWord = anyOf(`user username assignee owner author member collaborator reviewer watcher follower subscriber
  participant creator manager approver assigned responsible`);
export const isSecondEnd = anyOf('to target destination recipient receiver');
const isOwnKind = anyOf('parent to into');

/** Where a request goes, and what is known by then. */
export interface Surroundings {
  readonly knowledge: Knowledge;
  /** The resource below which the request goes. */
  readonly within: Resource | undefined;
}

/** The words of what a field refers to: `parent` and `task` for `parent_task_ids`. */
function stemOf(name: string): readonly string[] {
  const words = singularWords(name);
  return words.length > 1 && isIdWord(words.at(-1)) ? words.slice(0, -1) : words;
}

/** The nouns that a field may refer to, the most specific first. */
export function nounsIn(name: string): readonly string[] {
  const stem = stemOf(name);
  const nouns = stem.map((_, i) => singular(stem.slice(i).join('')));
  return namesUser(name) ? [...nouns, 'user'] : nouns;
}

export function namesUser(name: string): boolean {
  const stem = stemOf(name);
  const isQualified = /^(name|login|to)$/.test(stem.at(-1) ?? '');
  return isUserWord(stem.at(isQualified ? -2 : -1));
}

/** Whether the field seems to be a reference. */
export function mayRefer(name: string, { nouns }: Knowledge): boolean {
  const last = singularWords(name).at(-1);
  return isIdWord(last) || isOwnKind(last) || namesUser(name) || nounsIn(name).some((noun) => nouns.has(noun));
}

/** The resource that a field names. One below an unrelated parent is a last resort, for a required field. */
export function resourceNamedBy(
  name: string,
  { knowledge, within }: Surroundings,
  isRequired: boolean,
): Resource | undefined {
  const line = lineOf(within);
  if (isOwnKind(stemOf(name).join(''))) return within;
  const distanceOf = ({ parent }: Resource): number => (parent === undefined ? line.length : line.indexOf(parent));
  for (const noun of nounsIn(name)) {
    const named = knowledge.resources.filter((resource) => resource.noun === noun);
    const near = named.filter((resource) => distanceOf(resource) >= 0).sort((a, b) => distanceOf(a) - distanceOf(b));
    const target = near[0] ?? (isRequired ? named[0] : undefined);
    if (target !== undefined) return target;
  }
  return line.find((resource) => isKeyNameOf(resource, name));
}

/** Whether the field has the telling name of the parameter by which a path finds the resource. */
function isKeyNameOf({ item }: Resource, name: string): boolean {
  const key = keyOf(name);
  const last = parametersOf(item?.segments ?? []).at(-1);
  return last !== undefined && keyOf(last) === key && !isIdWord(key) && !isNameWord(key);
}

/** An ancestor stands for itself. Anything else is created for the round, apart from the entity under test. */
function referredTo(target: Resource, name: string, scope: Scope): Entity {
  const [subject, ...ancestors] = lineOf(scope.within);
  const ancestor = ancestors.find(({ resource }) => resource === target);
  if (ancestor !== undefined) return ancestor;
  const isOwn = subject?.resource === target;
  if (isOwn && !mayBeOfOwnKind(name, target)) return subject;
  const firstFree = Math.max(scope.slot, isOwn ? 1 : 0);
  const slot = isSecondEnd(stemOf(name)[0]) ? firstFree + 1 : firstFree;
  return target.entityIn({ ...scope, stage: scope.stage === 'login' ? 'login' : 'setup', slot });
}

/** In a request below a project, `project_id` is that project, and `parent_project_id` is another one. */
function mayBeOfOwnKind(name: string, { noun }: Resource): boolean {
  return stemOf(name).join('') !== noun;
}

/** The ways to name an entity of the target in a field of this schema. */
export function referenceGuesses(name: string, schema: Schema, target: Resource): readonly Guess[] {
  const { sample, sampleKeys, noun } = target;
  const inRecord = (field: string): Naming<Entity> => ({
    sample: valueAt(sample, [field]),
    of: ({ record }) => pick(record, [field]),
  });
  const ids = ownIdsOf(sample, noun).map(inRecord);
  const keys = sampleKeys.slice(-1).map((key): Naming<Entity> => ({ sample: key, of: lastKeyOf }));
  const names = fieldsKeyed(sample, ['slug', 'name']).map(inRecord);
  const unique = isKeyNameOf(target, name) ? [...keys, ...ids] : [...ids, ...keys];
  const namings = isKeyNameOf(target, name) ? unique : [...unique, ...names];
  return typed(namings, schema).map((naming) => (scope) => naming.of(referredTo(target, name, scope)));
}

function lastKeyOf({ keys, record }: Entity): Value {
  return keys.at(-1) ?? record;
}

export function userGuesses(name: string, schema: Schema, user: CurrentUser | undefined): readonly Guess[] {
  if (user === undefined) return [];
  const ids = ownIdsOf(user.sample, 'user');
  const handles = fieldsKeyed(user.sample, HANDLES).slice(0, 1);
  const fields = isIdWord(singularWords(name).at(-1)) ? [...ids, ...handles] : [...handles, ...ids];
  const namings = fields.map((field) => ({
    sample: valueAt(user.sample, [field]),
    of: (record: Value) => pick(record, [field]),
  }));
  return typed(namings, schema).map((naming) => () => naming.of(user.record));
}

interface Naming<Of> {
  readonly sample: unknown;
  readonly of: (named: Of) => Value;
}

/** Keeps one naming for each value, in the type that the field takes. */
function typed<Of>(all: readonly Naming<Of>[], schema: Schema): readonly Naming<Of>[] {
  const namings = all.filter(({ sample }, i) => all.findIndex((other) => other.sample === sample) === i);
  const numeric = namings.filter(({ sample }) => typeof sample !== 'string');
  if (isNumeric(schema)) return numeric;
  if (schema.type !== 'string') return namings;
  const asText = numeric.map(({ sample, of }) => ({ sample, of: (named: Of) => text(of(named)) }));
  return [...namings.filter(({ sample }) => typeof sample === 'string'), ...asText];
}
