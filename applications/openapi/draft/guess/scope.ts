/** Where in a test a guessed value is used, and the resources and entities that it may refer to. */
import { ID, type Place, type Step, text, type Value } from '../plan/plan.js';
import type { Route } from '../routes.js';

export interface Scope {
  /** Only an action has an `n`. */
  readonly stage: 'login' | 'setup' | 'action';
  /** Tells the entities of one resource apart within a round. Setup uses slot 0, and actions refer to slot 1. */
  readonly slot: number;
  /** The entity below which the request goes. */
  readonly within: Entity | undefined;
}

/** The scope of a parent that all rounds share, and that of the entity under test. */
export const SHARED: Scope = { stage: 'login', slot: 0, within: undefined };
export const SUBJECT: Scope = { stage: 'setup', slot: 0, within: undefined };

/** One way to fill a field, wherever its request is used. */
export type Guess = (scope: Scope) => Value;

/** A kind of entity that the draft has learned to create. */
export interface Resource {
  /** That of its variable, such as `label`. */
  readonly name: string;
  readonly noun: string;
  readonly parent: Resource | undefined;
  readonly producer: Route;
  /** One of the routes that have the path of an entity. Some resources have none. */
  readonly item: Route | undefined;
  /** The GET of an entity. */
  readonly get: Route | undefined;
  /** The GET of the collection. */
  readonly list: Route | undefined;
  /** The record of an entity that was created on trial. */
  readonly sample: unknown;
  /** The values of the parameters in that entity's path. */
  readonly sampleKeys: readonly unknown[];
  /** Whether the name that creates an entity is all that its path needs. */
  readonly isKeyedByName: boolean;
  /** The fields that create an entity, and all that could be sent. */
  readonly choice: Choice;
  readonly fields: readonly Field[];
  entityIn(scope: Scope): Entity;
  /** The rows of its collection that have the round's id, if a list can be relied on to show them. */
  readonly ownRows: Value | undefined;
}

export interface Entity {
  readonly resource: Resource;
  readonly parent: Entity | undefined;
  readonly creation: Step;
  /** Without a tail. It is undefined if the resource has no item route. */
  readonly path: Step | undefined;
  /** The values of the parameters that its path adds to that of its parent. */
  readonly keys: readonly Value[];
  /** Its fields, as they were after its creation. */
  readonly record: Value;
}

/** The user whose credentials the requests have. */
export interface CurrentUser {
  readonly record: Value;
  readonly sample: unknown;
}

/** What the draft has learned so far. */
export interface Knowledge {
  readonly resources: Resource[];
  /** The routes of all collections and their entities. */
  readonly collections: readonly Route[];
  /** Their nouns. A field of such a name is taken for a reference. */
  readonly nouns: ReadonlySet<string>;
  user?: CurrentUser | undefined;
}

/** A part of a request that needs a value. */
export interface Field {
  readonly in: 'path' | 'query' | 'body';
  /** Its place in the body. A parameter has only its name here. */
  readonly at: Place;
  readonly name: string;
  readonly isRequired: boolean;
  /** An update repeats a `kept` field, such as an id or a version. An `email` is sent only if the server insists. */
  readonly kind: (typeof SETTABLE_KINDS)[number] | 'kept' | 'email';
  /** The likeliest first. */
  readonly guesses: readonly Guess[];
}

/** The kinds of fields that an update sets, the best first. */
export const SETTABLE_KINDS = ['list', 'user', 'reference', 'name', 'choice', 'plain', 'switch'] as const;

/** The fields that a request has, each with the index of its guess. */
export type Choice = ReadonlyMap<Field, number>;

/** A text that no other round, slot or `n` has. */
export function uniqueText({ stage, slot }: Scope): Value {
  if (stage === 'action') return text(ID, '-', { kind: 'n', plus: 0 });
  return slot === 0 ? ID : text(ID, `-${String.fromCharCode(97 + slot)}`);
}

/** The entity and its ancestors, the nearest first. */
export function lineOf<T extends { readonly parent: T | undefined }>(first: T | undefined): readonly T[] {
  return first === undefined ? [] : [first, ...lineOf(first.parent)];
}
