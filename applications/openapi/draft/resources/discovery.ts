/** Tries the candidates for resources, each after those that it needs. */
import { isDeepStrictEqual } from 'node:util';
import type { Drafting } from '../drafting.js';
import { fieldsFor } from '../guess/fields.js';
import { namesUser, userGuesses } from '../guess/references.js';
import { restOf } from '../guess/requests.js';
import { unusedIds } from '../guess/scalars.js';
import { type Entity, type Field, type Resource, type Scope, SHARED, SUBJECT } from '../guess/scope.js';
import { firstChoice, search } from '../guess/search.js';
import { slotsOf } from '../guess/slots.js';
import { constant } from '../plan/plan.js';
import { Round, Run } from '../plan/round.js';
import { orSetback, Setback } from '../plan/setback.js';
import {
  collectionOf,
  endsInParameter,
  isWithin,
  nounOf,
  openParameters,
  type Route,
  shapeOf,
  wordOf,
} from '../routes.js';
import { anyOf, camelCase, Names, singularWords, wordsOf } from '../words.js';
import { type Candidate, candidatesIn, getOf } from './candidates.js';
import { type Learned, learnCreation, type Outline } from './creation.js';
import { type Recipe, scopeOfCreation, stepsFor, variablesOf } from './entities.js';
import { rowsOf } from './listing.js';
import { inOrderOfNeed } from './order.js';
import { ownerOf } from './owners.js';
import { ownerIn } from './user.js';

const ATTEMPTS = 10;
const MAX_CANDIDATES = 300;
/** A parent that starts with its features switched on can have more kinds of children. */
const switchesOn = anyOf('init initialize initialise enable enabled active');

/** Adds the resources that work to the knowledge of the draft. */
export async function discoverResources(drafting: Drafting): Promise<void> {
  const { knowledge } = drafting;
  const names = Names.forVariables(variablesOf);
  const candidates = candidatesIn(drafting.routes, drafting.knowledge.collections);
  for (const { producers } of candidates.slice(MAX_CANDIDATES))
    drafting.note(producers[0].operation, new Setback('cut'));
  for (const candidate of inOrderOfNeed(candidates.slice(0, MAX_CANDIDATES))) {
    for (const producer of candidate.producers) {
      const resource = await orSetback(() => tryProducer(drafting, candidate, producer, names));
      if (resource instanceof Setback) {
        if (!isUpdateOfNothing(candidate, producer, resource)) drafting.note(producer.operation, resource);
        noteOrphans(drafting, candidate, resource);
        continue;
      }
      names.take(resource.name);
      knowledge.resources.push(resource);
      knowledge.user ??= ownerIn(resource);
      break;
    }
  }
}

/** Beside a likelier producer, a 404 for a new name shows only that the operation needs an existing entity. */
function isUpdateOfNothing({ producers }: Candidate, producer: Route, { response }: Setback): boolean {
  return producer !== producers[0] && endsInParameter(producer) && response?.status === 404;
}

function noteOrphans(drafting: Drafting, { item }: Candidate, { reason }: Setback): void {
  const below = drafting.routes.filter((route) => item !== undefined && isWithin(route, item));
  for (const { operation } of below) drafting.note(operation, new Setback(reason === 'cut' ? 'cut' : 'orphan'));
}

async function tryProducer(drafting: Drafting, candidate: Candidate, producer: Route, names: Names): Promise<Resource> {
  drafting.checkBounds();
  const { knowledge, routes, run } = drafting;
  const { item, get } = candidate;
  const parent = ownerOf(producer, knowledge.resources);
  const inPath = pathFields(drafting, producer, parent);
  const slots = slotsOf(producer.operation, wordOf(producer), [get?.operation.response]);
  const fields = [...inPath, ...fieldsFor(slots, { knowledge, within: parent })];
  if (fields.some((field) => field.at.length === 0)) throw new Setback('unsupported', 'its body is no single entity');

  const route = item ?? producer;
  drafting.progress(`creating ${wordOf(route)}`);
  const own = singularWords(wordOf(route));
  const name = names.free(camelCase(...own), parent ? camelCase(parent.name, ...own) : camelCase(...own, 'item'));
  const list = getOf(shapeOf(collectionOf(producer)), routes);
  const outline: Outline = { name, noun: nounOf(route), parent, producer, item, get, list };
  const learned = await search({
    fields,
    starts: [firstChoice(fields)],
    attempts: ATTEMPTS,
    attempt: (choice) => {
      drafting.checkBounds();
      return learnCreation(run, outline, choice);
    },
  });
  const hasChildren = item !== undefined && routes.some((other) => other.shape !== item.shape && isWithin(other, item));
  const recipe = hasChildren ? await withFeatures(run, learned.recipe, fields) : learned.recipe;
  return resourceOf(outline, { ...learned, recipe }, fields);
}

/** A parameter that no parent fills is the name of the new entity, or the current user. */
function pathFields({ knowledge }: Drafting, producer: Route, parent: Resource | undefined): readonly Field[] {
  const rest = restOf(producer, parent);
  return openParameters(producer, rest).map(({ name, schema, collection, isLast }) => {
    const ofUser = namesUser(name) || collection === 'users' ? userGuesses(name, schema, knowledge.user) : [];
    const guesses = isLast ? unusedIds(schema) : ofUser;
    if (guesses.length === 0) throw new Setback('orphan');
    return { in: 'path', at: [name], name, isRequired: true, kind: 'name', guesses };
  });
}

async function withFeatures({ server, sentry }: Run, recipe: Recipe, fields: readonly Field[]): Promise<Recipe> {
  const isOn = (field: Field): number =>
    field.guesses.findIndex((guess) => isDeepStrictEqual(guess(SHARED), constant(true)));
  const switches = fields.filter(({ kind, name }) => kind === 'switch' && wordsOf(name).some(switchesOn));
  if (switches.length === 0) return recipe;
  const sharedChoice = new Map([...recipe.choice, ...switches.map((field) => [field, isOn(field)] as const)]);
  const { creation } = stepsFor({ ...recipe, sharedChoice }, SHARED);
  const failure = await orSetback(() => new Round(new Run(server, sentry)).prepare([creation]));
  return failure instanceof Setback ? recipe : { ...recipe, sharedChoice };
}

function resourceOf(outline: Outline, { recipe, ...samples }: Learned, fields: readonly Field[]): Resource {
  const ownRows = recipe.listing && rowsOf(recipe.listing, scopeOfCreation(outline.parent, SUBJECT));
  // Without this, a chain of references would take exponential time.
  const known = new Map<Entity | undefined, Map<string, Entity>>();
  const entityIn = (scope: Scope): Entity => {
    const ofParent = known.get(scope.within) ?? new Map<string, Entity>();
    const role = `${scope.stage} ${scope.slot}`;
    const entity = ofParent.get(role) ?? { resource, ...stepsFor(recipe, scope) };
    known.set(scope.within, ofParent.set(role, entity));
    return entity;
  };
  const resource: Resource = { ...outline, ...samples, choice: recipe.choice, fields, ownRows, entityIn };
  return resource;
}
