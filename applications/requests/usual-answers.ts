/** Remembers what the successful requests of the trial were answered with, and tells where a later answer differs. */
import { isNumber } from '../../src/history/exact-number.js';
import { isRecord } from '../../src/history/is-record.js';
import { jsonOf } from '../../src/history/json.js';
import type { RecordedRequest } from '../../src/history/requests.js';
import type { AppResponse } from '../../src/plugin/app-tests.js';
import { hashString } from '../../src/random/random.js';
import { isPage, titleOfPage } from '../proof/pages.js';
import type { Request } from './request.js';

const MAX_DEPTH = 8;
const MAX_DIFFERENCES = 16;
/** An id, a time or a token in a text. */
const WORD_WITH_DIGIT = /[\w-]*\d[\w-]*/g;
const MAX_TEXT_LENGTH = 500;
const NUMBER = 'number';
/** The place of a list's only item, such as the result of a batch with one request. */
const ONLY_ITEM = '[0]';

/** The outline of each field, by its place. A number has a second entry with its value. */
type Fields = ReadonlyMap<string, string>;

export class UsualAnswers {
  readonly #known = new Map<string, readonly Fields[]>();

  /** `kind` is equal for the requests whose answers are compared. */
  learn(kind: string, response: AppResponse): void {
    this.#known.set(kind, [...(this.#known.get(kind) ?? []), fieldsOf(response)]);
  }

  /** Undefined if the trial has seen each part of the answer. A number that has varied there may have any value. */
  noveltyOf(kind: string, response: AppResponse): RecordedRequest['novelty'] {
    const known = this.#known.get(kind) ?? [];
    const [first] = known;
    if (first === undefined) return undefined;
    const fields = fieldsOf(response);
    const isNew = (place: string): boolean => known.every((usual) => usual.get(place) !== fields.get(place));
    const isConstant = (place: string): boolean => known.every((usual) => usual.get(place) === first.get(place));
    // A list that is longer at times holds data.
    const isComparable = (place: string): boolean => {
      const item = place.slice(0, place.lastIndexOf(ONLY_ITEM) + ONLY_ITEM.length);
      return !place.includes(ONLY_ITEM) || [...known, fields].every((one) => one.has(item.replace(`${NUMBER} `, '')));
    };
    const places = [...new Set([...first.keys(), ...fields.keys()])].filter(
      (place) => isNew(place) && isComparable(place) && (!place.startsWith(NUMBER) || isConstant(place)),
    );
    if (places.length === 0) return undefined;
    // Hashes keep secrets out of the history.
    return places.slice(0, MAX_DIFFERENCES).map((place) => [hashString(place), hashString(fields.get(place) ?? '')]);
  }

  /**
   * The same for a read, whose values are data and may differ. Its answer is novel only if it is an object that has
   * nothing in common with the usual form, as a refusal is.
   */
  otherFormOf(kind: string, response: AppResponse): RecordedRequest['novelty'] {
    const known = this.#known.get(kind) ?? [];
    const places = placesInBody(fieldsOf(response));
    const hasForm =
      known.every((usual) => usual.get('body')?.endsWith('list')) ||
      known.flatMap(placesInBody).some((place) => known.every((usual) => usual.has(place)));
    const isOther = places.length > 0 && !places.some((place) => known.some((usual) => usual.has(place)));
    return known.length > 0 && hasForm && isOther ? [[hashString('body'), hashString(places.join())]] : undefined;
  }

  clear(): void {
    this.#known.clear();
  }
}

/** Requests of one function are of one kind if they differ only in their ids and numbers. */
export function kindOfRequest({ method, path, documents }: Request): string {
  return withoutIds([method, path.split('?')[0], ...documents].join(' '));
}

function fieldsOf({ status, headers, body }: AppResponse): Fields {
  const fields = new Map<string, string>();
  const add = (place: string, value: unknown, depth: number): void => {
    fields.set(place, outlineOf(value));
    if (isNumber(value)) fields.set(`${NUMBER} ${place}`, jsonOf(value));
    else if (Array.isArray(value) && value.length === 1 && depth < MAX_DEPTH)
      add(place + ONLY_ITEM, value[0], depth + 1);
    else if (isRecord(value) && depth < MAX_DEPTH)
      for (const [name, part] of Object.entries(value)) add(`${place}.${withoutIds(name)}`, part, depth + 1);
  };
  add('status', status, 0);
  add('location', headers['location'] ?? null, 0);
  add('body', isPage(body) ? titleOfPage(body) : body, 0);
  return fields;
}

/** Empty unless the body is an object. */
function placesInBody(fields: Fields): readonly string[] {
  return [...fields.keys()].filter((place) => place.startsWith('body.'));
}

function outlineOf(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? 'empty list' : 'list';
  if (isNumber(value)) return NUMBER;
  if (isRecord(value)) return 'object';
  return jsonOf(typeof value === 'string' ? withoutIds(value.slice(0, MAX_TEXT_LENGTH)) : (value ?? null));
}

function withoutIds(text: string): string {
  return text.replace(WORD_WITH_DIGIT, '#');
}
