/** Drafts the tests whose only action creates something: the same name twice, or two orders for one product. */
import { isScalar, valueAt } from '../data.js';
import type { Drafting } from '../drafting.js';
import { fieldsFor } from '../guess/fields.js';
import { pathOf, requestOf, requestTo, valuesIn } from '../guess/requests.js';
import { type Choice, type Resource, type Scope, SUBJECT } from '../guess/scope.js';
import { choiceOf, firstChoice, search } from '../guess/search.js';
import { slotsOf } from '../guess/slots.js';
import { type Action, ID, partsOf, type Request, type Test, type Value } from '../plan/plan.js';
import { Round } from '../plan/round.js';
import { isOk } from '../plan/server.js';
import { orSetback, Setback } from '../plan/setback.js';
import { getOf } from '../resources/candidates.js';
import { scopeOfCreation } from '../resources/entities.js';
import { rowsIn } from '../resources/listing.js';
import { collectionOf, hasMethod, parametersOf, type Route, shapeOf, wordOf } from '../routes.js';
import { camelCase, keyOf, singularWords } from '../words.js';
import { Bench } from './bench.js';
import { titleOf } from './names.js';
import { routesOnCollection } from './on-collection.js';

const ATTEMPTS = 5;
/** No setup creates the entity of this slot. */
const SPARE_SLOT = 4;

type Reads = readonly (readonly [name: string, read: Value])[];

/** A child that its parent lists is created in a test of that parent instead. */
export async function creationTest(drafting: Drafting, resource: Resource): Promise<readonly Test[]> {
  const { producer, choice, parent } = resource;
  const name = titleOf(resource);
  const own = parent === undefined ? readOfNew(drafting, resource) : undefined;
  const reads: Reads = own === undefined ? [] : [[resource.name, own]];
  const scope = scopeOfCreation(parent, SUBJECT);
  return await noting(drafting, producer, () => testOf(drafting, { route: producer, name, reads, scope }, choice));
}

/** A read that finds a new entity by the round's id alone. */
function readOfNew({ routes }: Drafting, resource: Resource): Value | undefined {
  return resource.ownRows ?? readByName(resource) ?? readByLookup(resource, routes);
}

/** Such as `GET /variables/name/{name}` or `GET /posts/by-slug/{slug}`. */
function readByLookup({ producer, choice }: Resource, routes: readonly Route[]): Request | undefined {
  const named = valuesIn('body', choice, SUBJECT).filter(([, value]) => value === ID);
  const words = named.flatMap(([{ name }]) => [keyOf(name), `by${keyOf(name)}`]);
  const lookup = routes.find(
    (route) =>
      hasMethod(route, 'GET') &&
      route.shape === `${shapeOf(collectionOf(producer))}/${wordOf(route)}/{}` &&
      words.includes(keyOf(wordOf(route))),
  );
  return lookup && requestTo(lookup, pathOf(lookup, undefined, [ID]));
}

/** If no read finds a new entity, its answer can still show a race: two calls must not return two ids. */
export async function getOrCreateActions(drafting: Drafting, resource: Resource): Promise<readonly Action[]> {
  const { producer, choice, parent } = resource;
  if (parent !== undefined || readOfNew(drafting, resource) !== undefined || drafting.run.server.isSpent) return [];
  const request = requestOf(producer, choice, { ...SUBJECT, slot: SPARE_SLOT });
  const round = new Round(drafting.run);
  const idOfNext = async (): Promise<unknown> => {
    const response = await round.send(request);
    return isOk(response) ? valueAt(response.body, ['id']) : undefined;
  };
  const first = await orSetback(idOfNext);
  const second = await orSetback(idOfNext);
  return isScalar(first) && first === second ? [{ name: 'getOrCreate', request, isJudgedByAnswer: true }] : [];
}

function readByName({ get, isKeyedByName, sampleKeys }: Resource): Request | undefined {
  if (get === undefined || !isKeyedByName) return undefined;
  const keys = sampleKeys.map(() => ID);
  return requestTo(get, pathOf(get, undefined, keys));
}

/** The POSTs, such as `/transfers` or `/checkout`, whose entities have no path. */
export function loosePosts(drafting: Drafting): readonly Route[] {
  const { routes, knowledge } = drafting;
  const posts = routes.filter((route) => hasMethod(route, 'POST') && parametersOf(route.segments).length === 0);
  const taken = knowledge.resources.flatMap((resource) => [
    resource.producer,
    ...routesOnCollection(drafting, resource),
  ]);
  return posts.filter((post) => !taken.includes(post));
}

/** Such a POST is sent only if it can name an entity of the draft, in which a read can see its effect. */
export async function loosePostTest(drafting: Drafting, route: Route): Promise<readonly Test[]> {
  const creation = { route, name: camelCase(...singularWords(wordOf(route))), reads: [], scope: SUBJECT };
  return await noting(drafting, route, () => {
    const fields = fieldsFor(slotsOf(route.operation, wordOf(route)), {
      knowledge: drafting.knowledge,
      within: undefined,
    });
    const references = fields.filter(({ kind }) => kind === 'reference');
    if (references.length === 0) throw new Setback('foreign');
    const start = new Map([...firstChoice(fields), ...choiceOf(references.slice(0, 1))]);
    const attempt = (choice: Choice): Promise<Test> => testOf(drafting, creation, choice);
    return search({ fields, starts: [start], attempts: ATTEMPTS, attempt });
  });
}

async function noting(drafting: Drafting, { operation }: Route, draft: () => Promise<Test>): Promise<readonly Test[]> {
  const result = await orSetback(draft);
  if (!(result instanceof Setback)) return [result];
  drafting.note(operation, result);
  return [];
}

interface Creation {
  readonly route: Route;
  readonly name: string;
  readonly scope: Scope;
  /** Those that find the new entity itself. */
  readonly reads: Reads;
}

async function testOf(drafting: Drafting, creation: Creation, choice: Choice): Promise<Test> {
  drafting.checkBounds();
  const request = requestOf(creation.route, choice, creation.scope);
  const own = creation.reads.length > 0 ? creation.reads : await listByReference(drafting, creation, choice);
  const reads = [...own, ...readsOfReferences(drafting, request)];
  const [first] = reads;
  if (first === undefined) throw new Setback(wasAccepted(drafting, creation.route) ? 'unseen' : 'lost');
  const read: Value = reads.length === 1 ? first[1] : { kind: 'object', entries: reads };
  await new Bench(drafting, read).probe(request);
  return { name: camelCase('new', creation.name), prelude: [], read, actions: [{ name: 'create', request }] };
}

function wasAccepted({ knowledge }: Drafting, route: Route): boolean {
  return knowledge.resources.some(({ producer }) => producer === route);
}

/** Such as `/bookings?room_id=7`. The filter works if it finds nothing for a new room. */
async function listByReference({ routes, run }: Drafting, { route, scope }: Creation, choice: Choice): Promise<Reads> {
  const list = getOf(route.shape, routes);
  if (list === undefined || scope.within !== undefined || parametersOf(list.segments).length > 0) return [];
  const query = list.operation.parameters.filter((parameter) => parameter.in === 'query');
  for (const [{ kind, name }, value] of valuesIn('body', choice, scope)) {
    const filter = query.find((parameter) => keyOf(parameter.name) === keyOf(name));
    if (kind !== 'reference' || filter === undefined) continue;
    const read = requestTo(list, pathOf(list, undefined), [[filter.name, value]]);
    if (rowsIn(await new Round(run).evaluate(read))?.length === 0) return [['list', read]];
  }
  return [];
}

/** A creation may change what it refers to, as an order changes the stock of a product. */
function readsOfReferences({ knowledge }: Drafting, request: Request): Reads {
  const named = partsOf(request).flatMap((part) => (part.kind === 'step' && !part.isShared ? [part] : []));
  const created = new Set(named.map((step) => (step.after ?? step).name));
  const entities = knowledge.resources.flatMap((resource) =>
    [0, 1].map((slot) => resource.entityIn({ ...SUBJECT, slot })),
  );
  return entities.flatMap(({ creation, path, resource: { get } }) =>
    created.has(creation.name) && get && path ? [[creation.name, requestTo(get, path)] as const] : [],
  );
}
