/** Learns to create the entities of a resource, and makes sure that they are new and can be found again. */
import type { AppResponse } from '../../../../src/plugin/app-tests.js';
import { fieldsKeyed, fieldsOf, HANDLES, ownIdsOf, recordPlace, valueAt } from '../data.js';
import { pathOf, requestOf, requestTo, restOf, valuesIn } from '../guess/requests.js';
import { type Choice, type Resource, SUBJECT } from '../guess/scope.js';
import { constant } from '../plan/plan.js';
import { Round, type Run } from '../plan/round.js';
import { isOk } from '../plan/server.js';
import { orSetback, Setback } from '../plan/setback.js';
import { endsInParameter, parametersOf } from '../routes.js';
import { linkBetween } from './candidates.js';
import { type Key, type Recipe, scopeOfCreation, stepsFor } from './entities.js';
import { keysFor } from './keys.js';
import { listingOf, rowsIn, rowsOf } from './listing.js';
import { isOfOthers, isReferredTo, type Sent } from './strangers.js';

const PLAIN_KEY = /^(\d+|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12})$/i;

export type Outline = Pick<Resource, 'name' | 'noun' | 'parent' | 'producer' | 'item' | 'get' | 'list'>;

/** An entity that was created on trial. */
interface Specimen {
  readonly round: Round;
  readonly response: AppResponse;
  readonly sent: Sent;
}

export interface Learned extends Pick<Resource, 'sample' | 'sampleKeys' | 'isKeyedByName'> {
  readonly recipe: Recipe;
}

/** Tries one choice of fields. Throws a setback unless it gives a new entity twice. */
export async function learnCreation(run: Run, outline: Outline, choice: Choice): Promise<Learned> {
  const { producer, item, get, noun, list, parent } = outline;
  const scope = scopeOfCreation(parent, SUBJECT);
  const specimen = await create(run, outline, choice);
  const { round, response } = specimen;
  const listed = list && (await orSetback(() => listingOf(list, round, scope)));
  const listing = listed instanceof Setback ? undefined : listed;
  const row = listing && valueAt(await round.evaluate(rowsOf(listing, scope)), [0]);

  const link = item && linkBetween(producer, item)?.parameters;
  const clues = { round, noun, choice, response, row, link, isChecked: get !== undefined };
  const parameters = item === undefined ? [] : parametersOf(restOf(item, parent));
  for (const keys of keysFor(parameters, clues)) {
    const record = { from: 'answer', at: [] } as const;
    const recipe: Recipe = { ...outline, choice, sharedChoice: choice, keys, record, listing };
    const located = await orSetback(() => locate(recipe, specimen, row, noun));
    if (located instanceof Setback) continue;
    await confirm(run, outline, located.recipe, round);
    return located;
  }
  throw new Setback('lost');
}

async function create(run: Run, { producer, get, parent }: Outline, choice: Choice): Promise<Specimen> {
  const round = new Round(run);
  const scope = scopeOfCreation(parent, SUBJECT);
  const request = requestOf(producer, choice, scope);
  await round.prepare([request]);
  if (get !== undefined && endsInParameter(producer)) {
    const { status } = await round.send({ kind: 'request', operation: get.operation, path: request.path });
    if (status !== 404) throw new Setback('lost', `a name that nothing has gets the status ${status}, and not 404`);
  }
  const values = valuesIn('body', choice, scope);
  const sent = await Promise.all(values.map(async ([field, value]) => [field, await round.evaluate(value)] as const));
  const response = await round.send(request);
  const saysNo = ['success', 'ok'].some((name) => valueAt(response.body, [name]) === false);
  if (!isOk(response) || saysNo) throw new Setback('refused', response);
  return { round, response, sent };
}

/** Follows the keys of the recipe, and throws unless they lead to the specimen. */
async function locate(recipe: Recipe, specimen: Specimen, row: unknown, noun: string): Promise<Learned> {
  const { round, response, sent } = specimen;
  const { get, parent } = recipe;
  const { creation, path, keys } = stepsFor(recipe, SUBJECT);
  round.record(creation, recipe.keys.some(({ from }) => from === 'location') ? response : response.body);
  const sampleKeys = await Promise.all(keys.map((key) => round.evaluate(key)));
  const target = path && String(await round.evaluate(path.value));
  const found = get && (await round.send(requestTo(get, constant(target ?? ''))));
  const [answerAt, foundAt] = [recordPlace(response.body, noun), recordPlace(found?.body, noun)];
  const answer = valueAt(response.body, answerAt);
  const stored = found === undefined ? row : valueAt(found.body, foundAt);

  if (found !== undefined && !(isOk(found) && isSame(stored, answer, recipe, specimen, noun)))
    throw new Setback('lost');
  if (isOfOthers(stored ?? answer, sent, round) || isReferredTo(answer, noun, sent, round)) throw new Setback('lost');
  // Below a parent, the list of a new parent will show the entity.
  if (stored === undefined && parent === undefined) throw new Setback('lost');

  const isAnswerEnough = Object.keys(fieldsOf(stored)).every((name) => Object.hasOwn(fieldsOf(answer), name));
  const elsewhere = { from: found === undefined ? 'row' : 'get', at: foundAt } as const;
  const isPlain = (key: Key, i: number): boolean => key.from !== 'request' && PLAIN_KEY.test(String(sampleKeys[i]));
  return {
    recipe: {
      ...recipe,
      keys: recipe.keys.map((key, i) => ({ ...key, isPlain: isPlain(key, i) })),
      record: isAnswerEnough ? { from: 'answer', at: answerAt } : elsewhere,
    },
    sample: isAnswerEnough ? answer : stored,
    sampleKeys,
    isKeyedByName: sampleKeys.length > 0 && sampleKeys.every((key) => key === round.id),
  };
}

/** A wrong key, such as a number where the id belongs, may lead to another entity. */
function isSame(stored: unknown, answer: unknown, { keys }: Recipe, { round }: Specimen, noun: string): boolean {
  if (round.isMarked(stored)) return true;
  const [id] = [...ownIdsOf(answer, noun), ...fieldsKeyed(answer, HANDLES)];
  if (id !== undefined && valueAt(stored, [id]) !== undefined) return valueAt(stored, [id]) === valueAt(answer, [id]);
  const namesItself = (key: Key): boolean =>
    key.from === 'answer' ? [undefined, ...ownIdsOf(answer, noun)].includes(key.at.at(-1) as string) : true;
  return keys.every(namesItself);
}

/** A second entity must have a path of its own, be new to the list, and leave the first in place. */
async function confirm(run: Run, { list, noun }: Outline, recipe: Recipe, first: Round): Promise<void> {
  const { path, record, parent, keys } = stepsFor(recipe, SUBJECT);
  if (path !== undefined) await first.evaluate(path);
  const second = new Round(run);
  const listed = list && (await orSetback(() => second.send(requestTo(list, pathOf(list, parent)))));
  const before = listed instanceof Setback ? [] : (rowsIn(listed?.body) ?? []);
  const failure = await orSetback(() => second.prepare([path ?? record, record]));
  if (failure instanceof Setback) throw failure.reason === 'orphan' ? new Setback('refused', failure.detail) : failure;

  if (await isGone(recipe, first)) throw new Setback('lost', 'its second call replaced the entity of the first');

  const created = await second.evaluate(record);
  const key = await second.evaluate(keys.at(-1) ?? record);
  const ids = [...ownIdsOf(created, noun), ...fieldsKeyed(created, HANDLES)];
  const id = ids.find((name) => valueAt(created, [name]) === key) ?? ids[0];
  if (id !== undefined && before.some((row) => valueAt(row, [id]) === valueAt(created, [id])))
    throw new Setback('lost', 'it returned an entity that had existed before');
}

/** Whether the entity that the round has created can no longer be read. */
async function isGone(recipe: Recipe, round: Round): Promise<boolean> {
  const { path } = stepsFor(recipe, SUBJECT);
  return recipe.get !== undefined && path !== undefined && !isOk(await round.send(requestTo(recipe.get, path)));
}
