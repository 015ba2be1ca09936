/** Reads the rows of a collection that belong to one round. */
import type { Parameter } from '../../document/types.js';
import { fieldsOf, rowsPlace, valueAt } from '../data.js';
import { pathOf, requestTo } from '../guess/requests.js';
import { type Entity, type Scope, uniqueText } from '../guess/scope.js';
import { call, pick, type Place, type Request, type Value } from '../plan/plan.js';
import type { Round } from '../plan/round.js';
import { isOk } from '../plan/server.js';
import type { Route } from '../routes.js';
import { anyOf, keyOf, wordsOf } from '../words.js';

const MAX_FILTERS = 2;
const isFilter = anyOf('q query search filter keyword term name title slug');
const isPagingWord = anyOf('page pagination pageable limit offset cursor next skip take size more');

export interface Listing {
  readonly route: Route;
  readonly at: Place;
  /** The parameter that searches for a name. Without one, the list has all rows. */
  readonly filter?: string | undefined;
}

function listRequest({ route, filter }: Omit<Listing, 'at'>, within: Entity | undefined, name: Value): Request {
  return requestTo(route, pathOf(route, within), filter === undefined ? [] : [[filter, name]]);
}

/** The rows that have the unique text of the scope. */
export function rowsOf(listing: Listing, scope: Scope): Value {
  const name = uniqueText(scope);
  return call('rowsWith', name, pick(listRequest(listing, scope.within, name), listing.at));
}

export function rowsIn(body: unknown): readonly unknown[] | undefined {
  const at = rowsPlace(body);
  return at && (valueAt(body, at) as readonly unknown[]);
}

/**
 * Finds a way to list the entity that the round has created. It must still work when there are thousands of rows, so a
 * list that has pages needs a search.
 */
export async function listingOf(route: Route, round: Round, scope: Scope): Promise<Listing | undefined> {
  const query = route.operation.parameters.filter((parameter) => parameter.in === 'query');
  const read = (filter: string | undefined, name: Value) =>
    round.send(listRequest({ route, filter }, scope.within, name));
  for (const { name: filter } of query.filter(isSearch).slice(0, MAX_FILTERS)) {
    const found = await read(filter, uniqueText(scope));
    const at = rowsPlace(found.body);
    if (!isOk(found) || at === undefined || !round.isMarked(rowsIn(found.body))) continue;
    const missed = await read(filter, uniqueText({ ...scope, stage: 'action' }));
    if (!round.isMarked(rowsIn(missed.body))) return { route, at, filter };
  }
  const all = await read(undefined, uniqueText(scope));
  const at = rowsPlace(all.body);
  const names = [...query.map(({ name }) => name), ...Object.keys(fieldsOf(all.body))];
  const hasPages = names.flatMap(wordsOf).some(isPagingWord);
  return isOk(all) && at !== undefined && !hasPages && round.isMarked(rowsIn(all.body)) ? { route, at } : undefined;
}

function isSearch({ name, schema }: Parameter): boolean {
  return isFilter(keyOf(name)) && schema.enum === undefined;
}
