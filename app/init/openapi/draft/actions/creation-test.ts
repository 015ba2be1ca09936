/** Drafts the test that creates an entity of the same name twice. */
import type { Drafting } from '../drafting.js';
import { pathOf, requestOf, requestTo } from '../guess/requests.js';
import { type Resource, SUBJECT } from '../guess/scope.js';
import { ID, type Request, stepsOf, type Test, type Value } from '../plan/plan.js';
import { orSetback, Setback } from '../plan/setback.js';
import { scopeOfCreation } from '../resources/entities.js';
import { camelCase } from '../words.js';
import { Bench } from './bench.js';

type Reads = readonly (readonly [name: string, read: Value])[];

/** A child that its parent lists is created in a test of that parent instead. */
export async function creationTest(drafting: Drafting, resource: Resource): Promise<readonly Test[]> {
  const { producer, choice, parent, ownRows, name } = resource;
  const scope = scopeOfCreation(parent, SUBJECT);
  const request = requestOf(producer, choice, scope);
  const own = parent === undefined ? (ownRows ?? readByName(resource)) : undefined;
  const reads: Reads = [...(own === undefined ? [] : [[name, own] as const]), ...readsOfReferences(drafting, request)];
  const [first] = reads;
  if (first === undefined) {
    drafting.note(producer.operation, new Setback('unseen'));
    return [];
  }
  const read: Value = reads.length === 1 ? first[1] : { kind: 'object', entries: reads };
  const result = await orSetback(() => new Bench(drafting, read).probe(request));
  if (result instanceof Setback) drafting.note(producer.operation, result);
  const test = { name: camelCase('new', name), prelude: [], read, actions: [{ name: 'create', request }] };
  return result instanceof Setback ? [] : [test];
}

function readByName({ get, isKeyedByName, sampleKeys }: Resource): Request | undefined {
  if (get === undefined || !isKeyedByName) return undefined;
  const keys = sampleKeys.map(() => ID);
  return requestTo(get, pathOf(get, undefined, keys));
}

/** A creation may change what it refers to, as an order changes the stock of a product. */
function readsOfReferences({ knowledge }: Drafting, request: Request): Reads {
  const created = new Set(stepsOf([request]).flatMap(({ name, isShared }) => (isShared ? [] : [name])));
  const entities = knowledge.resources.flatMap((resource) =>
    [0, 1].map((slot) => resource.entityIn({ ...SUBJECT, slot })),
  );
  return entities.flatMap(({ creation, path, resource: { get } }) =>
    created.has(creation.name) && get && path ? [[creation.name, requestTo(get, path)] as const] : [],
  );
}
