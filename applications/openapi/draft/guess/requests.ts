/** Builds paths and requests from routes and chosen fields. */
import { groupBy } from '../../../../src/history/group-by.js';
import { call, constant, partsOf, type Request, text, type Value } from '../plan/plan.js';
import { Setback } from '../plan/setback.js';
import { isWithin, type Route, type Segment } from '../routes.js';
import { type Choice, type Entity, type Field, lineOf, type Resource, type Scope } from './scope.js';

/** The segments that the route adds to the path of the nearest resource that it lies below. */
export function restOf(route: Route, within: Resource | undefined): readonly Segment[] {
  const outer = lineOf(within).find(({ item }) => item !== undefined && isWithin(route, item));
  return route.segments.slice(outer?.item?.segments.length ?? 0);
}

/** The path of a route without its tail. `keys` fill the parameters that `within` leaves open. */
export function pathOf(route: Route, within: Entity | undefined, keys: readonly Value[] = []): Value {
  const outer = lineOf(within).find(({ resource: { item } }) => item !== undefined && isWithin(route, item));
  const unused = [...keys];
  const rest = restOf(route, within?.resource).flatMap((segment) => {
    if ('literal' in segment) return [escaped(segment.literal)];
    const key = unused.shift();
    if (key === undefined) throw new Setback('orphan');
    return ['/', key];
  });
  if (outer?.path !== undefined && rest.length === 0) return outer.path;
  return text(outer?.path ?? escaped(route.base), ...rest);
}

function escaped(literal: string): string {
  return encodeURI(literal).replace(/%25(?=[\da-f]{2})/gi, '%');
}

/** Encodes a value for a path or a query, unless it is the round's own id or a number. */
export function encoded(value: Value): Value {
  const isPlain = (part: Value): boolean => {
    if (part.kind === 'text') return part.parts.every((piece) => typeof piece !== 'string' || /^[\w-]*$/.test(piece));
    return part.kind === 'id' || part.kind === 'n';
  };
  return partsOf(value).every(isPlain) ? value : call('encode', value);
}

/** A request without a body. */
export function requestTo(route: Route, path: Value, query: readonly (readonly [string, Value])[] = []): Request {
  const pairs = query.flatMap(([name, value], i) => [i === 0 ? '?' : '&', nameInQuery(name), '=', encoded(value)]);
  const end = [route.tail, ...pairs].filter((part) => part !== '');
  return { kind: 'request', operation: route.operation, path: end.length === 0 ? path : text(path, ...end) };
}

function nameInQuery(name: string): string {
  return new URLSearchParams({ [name]: '' }).toString().slice(0, -1);
}

/** The values of the chosen fields in one part of the request. */
export function valuesIn(part: Field['in'], choice: Choice, scope: Scope): readonly (readonly [Field, Value])[] {
  const chosen = [...choice].filter(([field]) => field.in === part);
  return chosen.flatMap(([field, i]) => field.guesses.slice(i, i + 1).map((guess) => [field, guess(scope)] as const));
}

export function requestOf(route: Route, choice: Choice, scope: Scope): Request {
  const keys = valuesIn('path', choice, scope).map(([, value]) => encoded(value));
  const query = valuesIn('query', choice, scope).map(([{ at }, value]) => [String(at[0]), value] as const);
  const path = pathOf(route, scope.within, keys);
  const request = requestTo(route, path, query);
  const { body } = route.operation;
  if (body === undefined) return request;
  const values = valuesIn('body', choice, scope);
  if (body.kind === 'patch') return { ...request, body: { kind: 'list', items: values.map(replacement) } };
  return { ...request, body: body.kind === 'form' ? call('form', nested(values, 0)) : nested(values, 0) };
}

/** A step of a JSON Patch. */
function replacement([{ at }, value]: readonly [Field, Value]): Value {
  const pointer = at.map((name) => `/${String(name).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
  return { kind: 'object', entries: Object.entries({ op: constant('replace'), path: constant(pointer), value }) };
}

function nested(values: readonly (readonly [Field, Value])[], depth: number): Value {
  const whole = values.find(([{ at }]) => at.length === depth);
  if (whole !== undefined) return whole[1];
  const groups = groupBy(values, ([{ at }]) => String(at[depth]));
  return { kind: 'object', entries: [...groups].map(([name, group]) => [name, nested(group, depth + 1)]) };
}
