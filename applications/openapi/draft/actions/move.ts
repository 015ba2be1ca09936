/** A move is an operation applied to an entity. One that works on the bench becomes an action. */
import { requestOf, requestTo, restOf } from '../guess/requests.js';
import type { Choice, Entity, Field, Scope } from '../guess/scope.js';
import type { Request } from '../plan/plan.js';
import { collectionOf, hasMethod, lastWordOf, type Route, type Segment } from '../routes.js';
import { camelCase } from '../words.js';
import type { Bench } from './bench.js';
import { actionName } from './names.js';
import { lookupKeyOf } from './on-collection.js';

export interface Move {
  readonly route: Route;
  /** The entity under test. */
  readonly subject: Entity;
  /** The one that the operation changes: the subject, or a child of it. */
  readonly target: Entity;
  /** Whether the request goes to the collection, and names the entity in one of its fields. */
  readonly isOnCollection?: boolean;
}

/** An action that has worked. */
export interface Found {
  readonly move: Move;
  readonly name: string;
  readonly choice: Choice;
  readonly request: Request;
}

/** An action has an `n`, and refers to other entities than setup does. */
export function scopeOf({ target }: Move, stage: 'setup' | 'action'): Scope {
  return { stage, slot: stage === 'action' ? 1 : 0, within: target };
}

/** Tries a choice of fields. `field` is the one that an update is meant to set. */
export function attemptOf(bench: Bench, move: Move, field?: Field): (choice: Choice) => Promise<Found> {
  const { route, subject } = move;
  const { get } = subject.resource;
  const isDelete = hasMethod(route, 'DELETE');
  const removes = isDelete || lastWordOf(route.segments) === 'delete';
  // Unless the entity is removed, its path must still find it afterwards.
  const survivor = removes || get === undefined ? undefined : subject.path && requestTo(get, subject.path);
  return async (choice) => {
    // A removal names what setup has added.
    const request = requestOf(route, choice, scopeOf(move, isDelete ? 'setup' : 'action'));
    return {
      move,
      choice,
      name: nameOf(move, field),
      request: await bench.probe(request, survivor),
    };
  };
}

function nameOf(move: Move, field: Field | undefined): string {
  const part = tellingPartOf(move);
  const key = move.isOnCollection === true ? lookupKeyOf(move.route, move.subject.resource) : undefined;
  // A lookup begins with a word and its key.
  return key === undefined
    ? actionName(move.route, part, field)
    : camelCase(actionName(move.route, part.slice(2)), 'by', key);
}

/** The segments that say what the move does to the entity under test. */
export function tellingPartOf({ route, subject, target, isOnCollection }: Move): readonly Segment[] {
  const collection = collectionOf(target.resource.item ?? route);
  if (isOnCollection === true) return route.segments.slice(collection.length);
  // The path of a child is named from its collection on.
  return target === subject ? restOf(route, subject.resource) : route.segments.slice(collection.length - 1);
}
