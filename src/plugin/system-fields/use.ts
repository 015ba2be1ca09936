/** Applies the table of a system's fields to what users write. */
import { FaultlineError } from '../../errors.js';
import type { SystemTable } from '../system.js';
import type { UsedFields } from './field.js';
import { SYSTEM_FIELDS } from './table.js';

type SomeFields = UsedFields<SystemTable>;
type Values = Readonly<Record<string, unknown>>;
type UserMethod = (...args: readonly unknown[]) => unknown;

/**
 * Turns the valid values of some fields into what the runner uses, where that takes no other field. `owner` begins the
 * message if a method breaks its rule, and `self` is the `this` of the methods.
 */
export function usedFields(given: Values, owner: string, self: object = given): SomeFields {
  const entries = Object.entries(SYSTEM_FIELDS).flatMap(([name, { schema, call }]): [string, unknown][] => {
    if (given[name] === undefined) return [];
    const parsed = schema.parse(given[name]);
    if (call === undefined) return [[name, typeof parsed === 'number' ? parsed : given[name]]];
    const method = (parsed as UserMethod).bind(self);
    if (call === 'awaited') return [[name, async (...args: unknown[]) => method(...args)]];
    return [[name, (...args: unknown[]) => atOnce(method(...args), `${owner}: ${name}`)]];
  });
  const fields: SomeFields = Object.fromEntries(entries);
  const { primaries, survivesPower } = fields;
  return {
    ...fields,
    // In JavaScript, it may return one name, or nothing.
    ...(primaries && { primaries: async (run, signal) => [(await primaries(run, signal)) ?? []].flat() }),
    ...(survivesPower && { survivesPower: powerAnswerOf(survivesPower, owner, self) }),
  };
}

function powerAnswerOf(given: unknown, owner: string, self: object): NonNullable<SomeFields['survivesPower']> {
  const answer = (...args: unknown[]): unknown => (typeof given === 'function' ? given.apply(self, args) : given);
  return (...args) => atOnce(answer(...args), `${owner}: survivesPower`) as true | string;
}

function atOnce(answer: unknown, method: string): unknown {
  if (typeof (answer as { readonly then?: unknown } | undefined)?.then !== 'function') return answer;
  // Its rejection would end the process before the message is shown.
  Promise.resolve(answer).catch(() => undefined);
  const hint = 'It must be synchronous. Write it without async and await.';
  throw new FaultlineError('bad-plugin', `${method} returned a promise`, { kind: 'usage', hint });
}

/** Lets further fields overrule those of a system, or add to them where the table says so. */
export function withFields<Base extends object, More extends object>(system: Base, more: More): Base & More {
  const sums = Object.entries(more).flatMap(([name, added]: [string, unknown]) => {
    const own = (system as Values)[name];
    if (SYSTEM_FIELDS[name]?.adds !== true || own === undefined || added === undefined) return [];
    return [[name, Array.isArray(own) ? own.concat(added) : { ...own, ...added }] as const];
  });
  return { ...system, ...more, ...Object.fromEntries(sums) };
}
