/** Decides whether what a history saw and did not write is a sign of an earlier state, or more likely a bug. */
import { canonical, groupBy, type Operation } from '../../src/internal.js';
import { accessesOf, Writes } from './accesses.js';
import { surplusOf, type Sighting, type Surplus } from './surplus.js';

/** What stores commonly answer for a new key. */
const BLANK: readonly string[] = ['0', '-1', '""', 'false', '[]', '{}'];
const HAS_ELEMENTS = /^(set|append-list|stack)$|queue$/;
const MAX_STATES = 6;

/** A sighting that no write accounts for, with the writes to its key. */
interface Sign extends Sighting {
  readonly writes: Writes;
}

/** The states in which all objects of a history may have begun, the most likely first. Undefined is the model's own. */
export function initialStates(model: string, operations: readonly Operation[]): readonly unknown[] {
  const byKey = [...startsByKey(model, operations)].map(([key, { states }]) => [key, states] as const);
  const alike = groupBy(
    byKey.flatMap(([, ofKey]) => ofKey),
    (state) => canonical(state),
  );
  const common = [...alike.values()].toSorted((a, b) => b.length - a.length).map(([state]) => state);
  const likeliest = byKey.flatMap(([key, [state]]) => (state === undefined ? [] : [[String(key), state] as const]));
  const ofEachKey = model === 'multi-register' && likeliest.length > 0 ? [Object.fromEntries(likeliest)] : [];
  return [...common.slice(0, MAX_STATES), ...ofEachKey];
}

type Starts = ReadonlyMap<unknown, Surplus>;

/** Several guesses ask about the same sample. */
const knownStarts = new WeakMap<readonly Operation[], Map<string, Starts>>();

/**
 * How each key may have begun. Unless the history as a whole shows old data, that can only be the model's own state.
 */
export function startsByKey(model: string, operations: readonly Operation[]): Starts {
  return knownStarts.getOrInsert(operations, new Map()).getOrInsertComputed(model, () => startsOf(model, operations));
}

function startsOf(model: string, operations: readonly Operation[]): Starts {
  const all = operations.flatMap((operation) => accessesOf(operation, model));
  const keys = [...groupBy(all, ({ key }) => key)].map(([key, accesses]) => {
    const writes = new Writes(accesses);
    return { key, writes, ...surplusOf(model, accesses, writes) };
  });
  const signs = keys
    .flatMap(({ sightings = [], writes }) => sightings.map((sighting) => ({ ...sighting, writes })))
    .filter((sign) => !followsFailedWrite(sign));
  const hasOldData =
    keys.some((one) => one.isTelling) ||
    signs.length > 1 ||
    signs.some((sign) => isTelling(sign, model, new Writes(all)));
  return new Map(
    keys.map((one) => [one.key, hasOldData ? one : { states: one.states.filter((state) => state === undefined) }]),
  );
}

/** Whether stores commonly answer with this value for a new key. */
export function isBlank(value: unknown): boolean {
  return BLANK.includes(canonical(value));
}

/** A write that failed, and took effect all the same, is a finding however often it is seen. */
function followsFailedWrite({ value, reader, writes }: Sign): boolean {
  return writes.of(value).some(({ f, type, start }) => f !== 'cas' && type === 'fail' && start < reader.end);
}

/** Whether the only sign of a history is enough. It is not if one of the well-known bugs produces it too. */
function isTelling({ value, reader, writes }: Sign, model: string, everywhere: Writes): boolean {
  const hasElements = HAS_ELEMENTS.test(model);
  if (!hasElements && isBlank(value)) return true;
  // A second run of a test finds what it writes late. To see the very first write early is a read from the future.
  if (writes.of(value).length > 0) return canonical(writes.all[0]?.argument) !== canonical(value);
  // Each list of a transactional store may number its elements from 1, but other values belong to one key.
  if (model !== 'list-append' && everywhere.supplies(value, reader)) return false;
  // Garbage takes a write: any write to a collection, or one to a register that got no answer.
  if (hasElements) return reader.start < writes.firstEnd;
  return !writes.all.some(({ type = 'info', end }) => type === 'info' && end < reader.start);
}
