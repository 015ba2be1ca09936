/** Sorts the writing operations by the read that should show their effect. Each such topic becomes a test. */
import { groupBy } from '../../../../src/history/group-by.js';
import type { Drafting } from '../drafting.js';
import { pathOf, requestTo, restOf } from '../guess/requests.js';
import { type Entity, type Resource, SUBJECT } from '../guess/scope.js';
import type { Value } from '../plan/plan.js';
import { getOf } from '../resources/candidates.js';
import { ownerOf } from '../resources/owners.js';
import { hasMethod, parametersOf, type Route, shapeOf, wordOf } from '../routes.js';
import { camelCase } from '../words.js';
import type { Move } from './move.js';
import { routesOnCollection } from './on-collection.js';

export interface Topic {
  readonly subject: Entity;
  /** The GET of a part of the subject, such as its list of comments. */
  readonly part: Route | undefined;
  readonly read: Value;
  readonly moves: readonly Move[];
}

/** A child without a GET is read through the list of its parent. */
function isReadable({ get, parent }: Resource): boolean {
  return get !== undefined || parent === undefined;
}

export function topicsOf(drafting: Drafting, resource: Resource): readonly Topic[] {
  const { routes } = drafting;
  const { resources } = drafting.knowledge;
  const subject = resource.entityIn(SUBJECT);
  const own = isReadable(resource) ? ownRead(subject) : undefined;
  if (own === undefined) return [];
  const partOf = (route: Route): Route | undefined => partAbove(route, resource, routes);
  const family = resources.filter((other) => other === resource || other.parent === resource);
  const writes = routes.filter((route) => !hasMethod(route, 'GET') && ownerOf(route, family) !== undefined);
  const moves = writes.flatMap((route) => {
    const owner = ownerOf(route, resources);
    if (owner === resource && isSecondProducer(route, resource, routes)) return [];
    if (owner === resource) return [{ route, subject, target: subject, part: partOf(route) }];
    if (owner?.parent !== resource) return [];
    // A child with a GET has a test of its own. Its removal matters to the parent too.
    const isRemoval = hasMethod(route, 'DELETE') && route.shape === owner.item?.shape;
    if (isReadable(owner) && !isRemoval) return [];
    return [{ route, subject, target: owner.entityIn({ ...SUBJECT, within: subject }), part: partOf(owner.producer) }];
  });
  const onCollection = routesOnCollection(drafting, resource).map((route) => {
    return { route, subject, target: subject, part: undefined, isOnCollection: true };
  });
  return [...groupBy([...moves, ...onCollection], ({ part }) => part)].map(([part, group]) => {
    return { subject, part, moves: group, read: part === undefined ? own : readOfPart(subject, own, part) };
  });
}

/** A POST to the path of an entity is an update only if the path has no other. */
function isSecondProducer(route: Route, { item }: Resource, routes: readonly Route[]): boolean {
  const hasUpdate = routes.some((other) => other.shape === route.shape && hasMethod(other, 'PUT', 'PATCH'));
  return hasMethod(route, 'POST') && route.shape === item?.shape && hasUpdate;
}

function ownRead({ resource: { get, ownRows }, path }: Entity): Value | undefined {
  if (path === undefined) return undefined;
  return get === undefined ? ownRows : requestTo(get, path);
}

/** The innermost GET between the resource and the route that needs no further parameter. */
function partAbove(route: Route, resource: Resource, routes: readonly Route[]): Route | undefined {
  const rest = restOf(route, resource);
  const start = route.segments.length - rest.length;
  const lengths = rest
    .map((_, i) => rest.length - i)
    .filter((length) => parametersOf(rest.slice(0, length)).length === 0);
  const gets = lengths.flatMap((length) => getOf(shapeOf(route.segments.slice(0, start + length)), routes) ?? []);
  return gets.find(({ operation }) => !operation.parameters.some((each) => each.in !== 'path' && each.required));
}

function readOfPart(subject: Entity, own: Value, part: Route): Value {
  const name = camelCase(wordOf(part));
  const entries = [
    [subject.resource.name, own],
    [name === subject.resource.name ? 'part' : name, requestTo(part, pathOf(part, subject))],
  ] as const;
  return { kind: 'object', entries };
}
