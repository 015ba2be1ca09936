/** The drafted tests as plain data. `round.ts` evaluates it against the server, and `print/` turns it into code. */
import type { Operation } from '../../document/types.js';
import type { HelperName } from './helpers.js';

export type Scalar = string | number | boolean;
/** The way into a body, such as `['data', 'id']`. */
export type Place = readonly (string | number)[];

/** An expression of the test file. */
export type Value =
  | { readonly kind: 'constant'; readonly value: Scalar }
  | { readonly kind: 'id' }
  | { readonly kind: 'n'; readonly plus: number; readonly modulo?: number }
  | { readonly kind: 'cycle'; readonly options: readonly Scalar[] }
  | { readonly kind: 'text'; readonly parts: readonly (string | Value)[] }
  | { readonly kind: 'list'; readonly items: readonly Value[] }
  | { readonly kind: 'object'; readonly entries: readonly (readonly [string, Value])[] }
  | { readonly kind: 'pick'; readonly from: Value; readonly at: Place }
  | { readonly kind: 'call'; readonly helper: HelperName; readonly inputs: readonly Value[] }
  | Request
  | Step;

export interface Request {
  readonly kind: 'request';
  readonly operation: Operation;
  readonly path: Value;
  readonly body?: Value | undefined;
  /** Whether its value is the whole response, and not only the body. */
  readonly isWhole?: boolean;
}

/** A variable that is set before the actions begin. Steps of the same name are the same step. */
export interface Step {
  readonly kind: 'step';
  readonly name: string;
  readonly value: Value;
  /** `login` sets it for all rounds. Otherwise `setup` sets it. */
  readonly isShared: boolean;
  /** It names a new entity, so no two rounds may get the same value. */
  readonly isNew?: boolean;
  /** A step that must come first, although the value does not use it. */
  readonly after?: Step;
}

export interface Action {
  readonly name: string;
  readonly request: Request;
  /** Any other action must change the read. */
  readonly isJudgedByAnswer?: boolean;
  /** Whether its path is that of a collection, so that it may concern more entities than the one that it names. */
  readonly isOnCollection?: boolean;
}

export interface Test {
  readonly name: string;
  /** What `setup` does besides the steps that the actions and the read use. */
  readonly prelude: readonly Step[];
  readonly actions: readonly Action[];
  readonly read: Value;
}

/** The id of the round. */
export const ID: Value = { kind: 'id' };

export function constant(value: Scalar): Value {
  return { kind: 'constant', value };
}

export function text(...parts: readonly (string | Value)[]): Value {
  const flattened = parts.flatMap((part) => (isText(part) ? part.parts : [part]));
  return { kind: 'text', parts: flattened.filter((part) => part !== '') };
}

function isText(part: string | Value): part is Value & { kind: 'text' } {
  return typeof part !== 'string' && part.kind === 'text';
}

export function pick(from: Value, at: Place): Value {
  if (at.length === 0) return from;
  return from.kind === 'pick' ? { ...from, at: [...from.at, ...at] } : { kind: 'pick', from, at };
}

export function call(helper: HelperName, ...inputs: readonly Value[]): Value {
  return { kind: 'call', helper, inputs };
}

/** The content type that a request must name, such as `application/merge-patch+json`. Plain JSON needs none. */
export function contentTypeOf({ operation, body }: Request): string | undefined {
  return body && /^application\/[\w.-]+\+json/i.exec(operation.body?.mediaType ?? '')?.[0];
}

function childrenOf(value: Value): readonly Value[] {
  switch (value.kind) {
    case 'text':
      return value.parts.filter((part) => typeof part !== 'string');
    case 'list':
      return value.items;
    case 'object':
      return value.entries.map(([, entry]) => entry);
    case 'pick':
      return [value.from];
    case 'call':
      return value.inputs;
    case 'request':
      return value.body === undefined ? [value.path] : [value.path, value.body];
    default:
      return [];
  }
}

/** The value and all that is written inside it. It does not look into steps. */
export function partsOf(value: Value): readonly Value[] {
  return [value, ...childrenOf(value).flatMap(partsOf)];
}

/** The steps that the values need, each after those that it needs itself. */
export function stepsOf(values: readonly Value[]): readonly Step[] {
  const steps = new Map<string, Step>();
  const visit = (value: Value): void => {
    for (const part of partsOf(value)) {
      if (part.kind !== 'step' || steps.has(part.name)) continue;
      if (part.after !== undefined) visit(part.after);
      visit(part.value);
      steps.set(part.name, part);
    }
  };
  values.forEach(visit);
  return [...steps.values()];
}

/** The values of a test, in the order in which their steps are taken. */
export function valuesOf({ prelude, read, actions }: Test): readonly Value[] {
  return [read, ...prelude, ...actions.map(({ request }) => request)];
}

/** Everything that is written for these values, including their steps. */
export function everythingIn(values: readonly Value[]): readonly Value[] {
  return [...values, ...stepsOf(values).map(({ value }) => value)].flatMap(partsOf);
}
