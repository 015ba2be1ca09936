/** The rows of the table that describes a system, and the types that follow from it. */
import { z } from 'zod';
import { METHOD } from '../shapes.js';

/**
 * One field of a system. Users write a `Given`, and the runner gets a `Used`. The doc comment of a row is its text in
 * the reference.
 */
export interface Field<Given = unknown, Used = Given> {
  readonly schema: z.ZodType;
  /** A valid value, as source code. */
  readonly example: string;
  /** What to say about an invalid value, if the example is not enough. */
  readonly hint?: string;
  /** For a method: whether the runner awaits it, or needs its result at once. */
  readonly call?: 'awaited' | 'direct';
  /** Set if a client file adds to the list or the record of the system that it tests, and does not replace it. */
  readonly adds?: true;
  /** Never set. It carries the types. */
  readonly types?: { readonly given: Given; readonly used: Used };
}

type Table = Readonly<Record<string, Field>>;
export type GivenFields<T extends Table> = { readonly [K in keyof T]?: NonNullable<T[K]['types']>['given'] };
export type UsedFields<T extends Table> = { readonly [K in keyof T]?: NonNullable<T[K]['types']>['used'] };

/** Unlike a plain function type, a method accepts an implementation that narrows its parameters. */
export type Method<Args extends readonly unknown[], Result> = { method(...args: Args): Result }['method'];
export type Awaitable<T> = T | Promise<T>;
type AwaitedField<Args extends readonly unknown[], T> = Field<Method<Args, Awaitable<T>>, Method<Args, Promise<T>>>;
type Notes = Pick<Field, 'hint' | 'adds'>;

/** A client file may take its numbers from environment variables. */
const NUMBER = z.union([z.number(), z.string().min(1).transform(Number)], 'expected a number');
const IN_MS = 'expected a positive number of milliseconds';

/** A value. If `Used` differs from `Given`, `defineSystem` converts it. */
export function value<Given, Used = Given>(schema: z.ZodType, example: string, notes?: Notes): Field<Given, Used> {
  return { schema, example, ...notes };
}

export function flag(example: boolean): Field<boolean> {
  return value(z.boolean(), String(example));
}

export function count(example: string): Field<number> {
  return value(z.int().positive(), example);
}

export function timeout(example: string): Field<number> {
  return value(z.number(IN_MS).positive(IN_MS), example);
}

/** A time of the system itself. A small number is probably meant as seconds, and would cause false alarms. */
export function duration(example: string): Field<number> {
  return value(NUMBER.pipe(z.number(IN_MS).min(100, 'expected at least 100 milliseconds')), example);
}

/** A method that may return a promise. */
export function awaited<Args extends readonly unknown[], Result>(example: string): AwaitedField<Args, Result> {
  return { schema: METHOD, example, call: 'awaited' };
}

/** A method that must be synchronous, because it is called while planning or in the middle of a decision. */
export function direct<Args extends readonly unknown[], Result>(example: string): Field<Method<Args, Result>> {
  return { schema: METHOD, example, call: 'direct' };
}
