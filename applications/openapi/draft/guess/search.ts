/** Searches for fields and values that the server accepts, guided by its refusals. */
import { isList, isObject } from '../../../serial/variation.js';
import { orSetback, Setback } from '../plan/setback.js';
import { anyOf, wordsOf } from '../words.js';
import { type Choice, type Field, SUBJECT } from './scope.js';

/** No other body helps against these. */
const FINAL_STATUSES = [0, 401, 405, 415, 429, 501];
const MAX_DEPTH = 5;
const MAX_REFUSAL_LENGTH = 4000;
/** These parts of a refusal repeat the request or lead to a manual. */
const isEcho = anyOf('input url instance timestamp stack trace');
/** Without these, there may be nothing to buy or to book. */
const isSupply = anyOf('stock balance quantity capacity inventory');
const isEnvelopeOfError = anyOf('message error detail title type status code name path');

export interface Search<T> {
  readonly fields: readonly Field[];
  /** The choices to begin with. */
  readonly starts: readonly Choice[];
  readonly attempts: number;
  /** The field that the request is about. Others are then added or changed only if a refusal names them. */
  readonly focus?: Field | undefined;
  /** Throws a setback if the choice does not work. */
  readonly attempt: (choice: Choice) => Promise<T>;
}

export function choiceOf(fields: readonly Field[]): Choice {
  return new Map(fields.map((field) => [field, 0]));
}

/** The required fields and supplies, and a text for the round's id, which proves that an entity is new. */
export function firstChoice(fields: readonly Field[]): Choice {
  const required = fields.filter(({ isRequired, name }) => isRequired || isSupply(wordsOf(name).at(-1)));
  const isText = ({ kind, guesses }: Field): boolean => kind !== 'kept' && guesses[0]?.(SUBJECT).kind === 'id';
  if (required.some(isText)) return choiceOf(required);
  const names = fields.filter((field) => field.kind === 'name' && field.in !== 'path');
  const texts = fields.filter((field) => isText(field) && field.in !== 'query');
  return choiceOf([...required, ...[...names, ...texts].slice(0, 1)]);
}

/** Returns the result of the first choice that works. Otherwise it throws the most telling setback. */
export async function search<T>(options: Search<T>): Promise<T> {
  const { fields, starts, attempts, attempt } = options;
  const tried = new Set<string>();
  const idOf = (choice: Choice): string => fields.map((field) => choice.get(field)).join();
  const setbacks: Setback[] = [];
  let queue = starts;
  for (let choice = queue[0]; choice !== undefined && tried.size < attempts; choice = queue[0]) {
    const current = choice;
    tried.add(idOf(current));
    const result = await orSetback(() => attempt(current));
    if (!(result instanceof Setback)) return result;
    if (result.reason === 'cut') throw result;
    setbacks.push(result);
    if (isFinal(result)) break;
    const named = result.reason === 'refused' ? namedIn(result.response?.body, fields) : [];
    const blind = blindTries(current, result, options);
    queue = [...repairs(current, named), ...queue, ...blind].filter((next) => !tried.has(idOf(next)));
  }
  const accepted = setbacks.find(({ reason }) => reason === 'unseen' || reason === 'lost');
  throw accepted ?? setbacks[0] ?? new Setback('cut');
}

/** What to try if the response gives no hint. */
function blindTries(choice: Choice, { reason }: Setback, { fields, focus }: Search<unknown>): readonly Choice[] {
  const chosen = focus === undefined ? [...choice.keys()] : [focus];
  if (reason !== 'unseen')
    return [...(focus === undefined ? additions(choice, fields) : []), ...variations(choice, chosen)];
  // The server has accepted the request. Another text would have no more effect than this one.
  const limited = chosen.filter(({ kind }) => kind !== 'name' && kind !== 'plain');
  const isEmpty = !chosen.some((field) => field.in === 'body');
  const wanted = fields.filter(({ kind }) => kind !== 'email');
  return [...variations(choice, limited), ...(isEmpty ? additions(choice, wanted) : [])];
}

function isFinal({ reason, response }: Setback): boolean {
  return ['lost', 'logout', 'stop', 'unwanted'].includes(reason) || FINAL_STATUSES.includes(response?.status ?? -1);
}

/** Adds the named fields that are missing, gives the others another value, or drops them. */
function repairs(choice: Choice, named: readonly Field[]): readonly Choice[] {
  const missing = named.filter((field) => !choice.has(field));
  const present = named.filter((field) => choice.has(field));
  const varied = present.filter((field) => hasNext(choice, field));
  const dropped = present.filter(({ isRequired }) => !isRequired);
  return [
    new Map([...choice, ...choiceOf(missing)]),
    new Map([...choice, ...varied.map((field) => next(choice, field))]),
    ...variations(choice, varied),
    ...dropped.map((field) => new Map([...choice].filter(([other]) => other !== field))),
  ];
}

function hasNext(choice: Choice, field: Field): boolean {
  return next(choice, field)[1] < field.guesses.length;
}

function next(choice: Choice, field: Field): readonly [Field, number] {
  return [field, (choice.get(field) ?? 0) + 1];
}

function variations(choice: Choice, fields: readonly Field[]): readonly Choice[] {
  return fields.filter((field) => hasNext(choice, field)).map((field) => new Map([...choice, next(choice, field)]));
}

/** All the other fields at once, and then each by itself. */
function additions(choice: Choice, fields: readonly Field[]): readonly Choice[] {
  const missing = fields.filter((field) => !choice.has(field) && field.kind !== 'switch' && field.kind !== 'kept');
  return [missing, ...missing.map((field) => [field])].map((added) => new Map([...choice, ...choiceOf(added)]));
}

function namedIn(refusal: unknown, fields: readonly Field[]): readonly Field[] {
  const words = ` ${wordsOf(textsIn(refusal, 0).join(' ').slice(0, MAX_REFUSAL_LENGTH)).join(' ')} `;
  const isNamed = ({ name }: Field): boolean => {
    const own = wordsOf(name);
    const withoutId = own.length > 1 && own.at(-1) === 'id' ? own.slice(0, -1) : own;
    return [own.join(' '), own.join(''), withoutId.join(' ')].some((form) => words.includes(` ${form} `));
  };
  return fields.filter(isNamed);
}

/** The texts of a refusal, and those of its keys that may be the names of fields. */
function textsIn(data: unknown, depth: number): readonly string[] {
  if (typeof data === 'string') return [data];
  if (depth === MAX_DEPTH) return [];
  if (isList(data)) return data.flatMap((item) => textsIn(item, depth + 1));
  if (!isObject(data)) return [];
  return Object.entries(data).flatMap(([key, value]) => {
    if (isEcho(key)) return [];
    const isEnvelope = depth === 0 && isEnvelopeOfError(key) && !isList(value);
    return [...(isEnvelope ? [] : [key]), ...textsIn(value, depth + 1)];
  });
}
