/** Tries the candidates for resources, each after those that it needs. */
import type { Drafting } from '../drafting.js';
import { fieldsFor, slotsOf } from '../guess/fields.js';
import { namesUser, nounsIn, userGuesses } from '../guess/references.js';
import { restOf } from '../guess/requests.js';
import { unusedIds } from '../guess/scalars.js';
import { type Entity, type Field, type Resource, type Scope } from '../guess/scope.js';
import { choiceOf, search } from '../guess/search.js';
import { Round, Run } from '../plan/round.js';
import { orSetback, Setback } from '../plan/setback.js';
import {
  collectionOf,
  endsInParameter,
  isWithin,
  nounOf,
  parametersOf,
  type Route,
  shapeOf,
  wordOf,
} from '../routes.js';
import { anyOf, camelCase, Names, singularWords, wordsOf } from '../words.js';
import { type Candidate, candidatesIn, getOf } from './candidates.js';
import { type Learned, learnCreation, type Outline } from './creation.js';
import { type Recipe, scopeOfCreation, SHARED, stepsFor, SUBJECT, variablesOf } from './entities.js';
import { rowsOf } from './listing.js';
import { ownerIn } from './user.js';

const ATTEMPTS = 10;
const MAX_CANDIDATES = 300;
/** A parent that starts with its features switched on can have more kinds of children. */
const switchesOn = anyOf('init initialize initialise enable enabled active');

/** Adds the resources that work to the knowledge of the draft. */
export async function discoverResources(drafting: Drafting): Promise<void> {
  const { knowledge } = drafting;
  const names = Names.forVariables(variablesOf);
  const candidates = candidatesIn(drafting.routes);
  for (const { producers } of candidates.slice(MAX_CANDIDATES))
    drafting.note(producers[0].operation, new Setback('cut'));
  for (const candidate of inOrderOfNeed(candidates.slice(0, MAX_CANDIDATES))) {
    for (const producer of candidate.producers) {
      const resource = await orSetback(() => tryProducer(drafting, candidate, producer, names));
      if (resource instanceof Setback) {
        drafting.note(producer.operation, resource);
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

function noteOrphans(drafting: Drafting, { item }: Candidate, { reason }: Setback): void {
  const below = drafting.routes.filter((route) => item !== undefined && isWithin(route, item));
  for (const { operation } of below) drafting.note(operation, new Setback(reason === 'cut' ? 'cut' : 'orphan'));
}

/** Parents come first. So do the targets of references, as far as they form no circle. */
function inOrderOfNeed(candidates: readonly Candidate[]): readonly Candidate[] {
  const waiting = new Map(candidates.map((candidate) => [candidate, needsOf(candidate, candidates)]));
  const order = [];
  while (waiting.size > 0) {
    const isReady = (needed: readonly Candidate[] = []): boolean => !needed.some((other) => waiting.has(other));
    const entries = [...waiting];
    const ready = [0, 1, 2].map((level) => entries.find(([, needs]) => isReady(needs[level])));
    const [next] = ready.find((entry) => entry !== undefined) ?? entries[0] ?? [];
    if (next === undefined) break;
    waiting.delete(next);
    order.push(next);
  }
  return order;
}

/** All that a candidate could use, then what it requires, and then only its parents. */
function needsOf(candidate: Candidate, all: readonly Candidate[]): readonly (readonly Candidate[])[] {
  const [producer] = candidate.producers;
  const others = all.filter((other) => other !== candidate);
  const parents = others.filter(({ item }) => item !== undefined && isWithin(producer, item));
  const slots = slotsOf(producer.operation, '');
  const namedBy = (fields: typeof slots): readonly Candidate[] => {
    const nouns = new Set(fields.flatMap(({ name }) => nounsIn(name)));
    return others.filter(({ item, producers }) => nouns.has(nounOf(item ?? producers[0])));
  };
  const required = slots.filter(({ isRequired }) => isRequired);
  return [[...parents, ...namedBy(slots)], [...parents, ...namedBy(required)], parents];
}

/** The innermost of the resources that the route lies below. */
export function ownerOf(route: Route, resources: readonly Resource[]): Resource | undefined {
  const outer = resources.filter(({ item }) => item !== undefined && isWithin(route, item));
  return outer.toSorted((a, b) => (b.item?.segments.length ?? 0) - (a.item?.segments.length ?? 0))[0];
}

async function tryProducer(drafting: Drafting, candidate: Candidate, producer: Route, names: Names): Promise<Resource> {
  drafting.checkBounds();
  const { knowledge, routes, run } = drafting;
  const { item, get } = candidate;
  const parent = ownerOf(producer, knowledge.resources);
  const inPath = pathFields(drafting, producer, parent);
  const fields = [
    ...inPath,
    ...fieldsFor(slotsOf(producer.operation, wordOf(producer)), { knowledge, within: parent }),
  ];
  if (fields.some((field) => field.at.length === 0)) throw new Setback('unsupported', 'its body is no single entity');

  const route = item ?? producer;
  drafting.progress(`creating ${wordOf(route)}`);
  const own = singularWords(wordOf(route));
  const name = names.free(camelCase(...own), camelCase(parent?.name ?? 'a', ...own));
  const list = getOf(shapeOf(collectionOf(producer)), routes);
  const outline: Outline = { name, noun: nounOf(route), parent, producer, item, get, list };
  const learned = await search({
    fields,
    start: firstChoice(fields),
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

/** A parameter that no parent fills is the current user, or the name of the new entity. */
function pathFields({ knowledge }: Drafting, producer: Route, parent: Resource | undefined): readonly Field[] {
  const rest = restOf(producer, parent);
  const ofEntity = endsInParameter(producer) ? parametersOf(rest).at(-1) : undefined;
  return parametersOf(rest).map((name) => {
    const schema = producer.operation.parameters.find((each) => each.in === 'path' && each.name === name)?.schema;
    if (schema === undefined) throw new Setback('orphan');
    const ofUser = namesUser(name) || rest.some((segment, i) => isUserBefore(segment, rest[i + 1], name));
    const guesses = name === ofEntity ? unusedIds(schema) : ofUser ? userGuesses(name, schema, knowledge.user) : [];
    if (guesses.length === 0) throw new Setback('orphan');
    return { in: 'path', at: [name], name, isRequired: true, kind: 'name', guesses };
  });
}

function isUserBefore(segment: Route['segments'][number], next: typeof segment | undefined, name: string): boolean {
  return 'literal' in segment && segment.literal === '/users' && next !== undefined && parametersOf([next])[0] === name;
}

/** The required fields. One of the fields should have the round's id, which proves that the entity is new. */
export function firstChoice(fields: readonly Field[]) {
  const required = fields.filter(({ isRequired }) => isRequired);
  const isText = ({ kind, guesses }: Field): boolean =>
    /^(name|plain)$/.test(kind) && guesses[0]?.(SUBJECT).kind === 'id';
  if (required.some(isText)) return choiceOf(required);
  const names = fields.filter(({ kind }) => kind === 'name');
  return choiceOf([...required, ...[...names, ...fields.filter(isText)].slice(0, 1)]);
}

async function withFeatures({ server }: Run, recipe: Recipe, fields: readonly Field[]): Promise<Recipe> {
  const isOn = (field: Field): number =>
    field.guesses.findIndex((guess) => JSON.stringify(guess(SHARED)).includes('true'));
  const switches = fields.filter(({ kind, name }) => kind === 'switch' && wordsOf(name).some(switchesOn));
  if (switches.length === 0) return recipe;
  const sharedChoice = new Map([...recipe.choice, ...switches.map((field) => [field, isOn(field)] as const)]);
  const { creation } = stepsFor({ ...recipe, sharedChoice }, SHARED);
  const failure = await orSetback(() => new Round(new Run(server)).prepare([creation]));
  return failure instanceof Setback ? recipe : { ...recipe, sharedChoice };
}

function resourceOf(outline: Outline, { recipe, ...samples }: Learned, fields: readonly Field[]): Resource {
  const ownRows = recipe.listing && rowsOf(recipe.listing, scopeOfCreation(outline.parent, SUBJECT));
  const entityIn = (scope: Scope): Entity => ({ resource, ...stepsFor(recipe, scope) });
  const resource: Resource = { ...outline, ...samples, choice: recipe.choice, fields, ownRows, entityIn };
  return resource;
}
