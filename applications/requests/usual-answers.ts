/** Remembers what the successful writes of the trial were answered with, and tells where a later answer differs. */
import { isRecord } from '../../src/history/is-record.js';
import { jsonOf } from '../../src/history/json.js';
import type { RecordedRequest } from '../../src/history/requests.js';
import type { AppResponse } from '../../src/plugin/app-tests.js';
import { hashString } from '../../src/random/random.js';
import { isPage, titleOfPage } from '../proof/pages.js';
import type { Request } from './request.js';

const MAX_DEPTH = 3;
const MAX_DIFFERENCES = 16;
/** An id, a time or a token in a text. */
const WORD_WITH_DIGIT = /[\w-]*\d[\w-]*/g;
const MAX_TEXT_LENGTH = 500;
const ABSENT = 0;

/** The hash of each field's value, by the hash of its place. A hash keeps secrets out of the history. */
type Fields = ReadonlyMap<number, number>;

export class UsualAnswers {
  /** For each kind of request, the fields of its first answer, and the places in which a later one has differed. */
  readonly #known = new Map<string, { readonly fields: Fields; readonly varying: Set<number> }>();

  /** `kind` is equal for the requests whose answers are compared. */
  learn(kind: string, response: AppResponse): void {
    const fields = fieldsOf(response);
    const known = this.#known.get(kind);
    if (known === undefined) this.#known.set(kind, { fields, varying: new Set() });
    else for (const place of differingPlaces(known.fields, fields)) known.varying.add(place);
  }

  /** Undefined if the answer has all that was constant, and nothing new. */
  noveltyOf(kind: string, response: AppResponse): RecordedRequest['novelty'] {
    const known = this.#known.get(kind);
    if (known === undefined) return undefined;
    const fields = fieldsOf(response);
    const places = differingPlaces(known.fields, fields).filter((place) => !known.varying.has(place));
    if (places.length === 0) return undefined;
    return places.slice(0, MAX_DIFFERENCES).map((place) => [place, fields.get(place) ?? ABSENT]);
  }

  clear(): void {
    this.#known.clear();
  }
}

/** Requests of one function are of one kind if they differ only in their ids and numbers. */
export function kindOfRequest({ method, path, documents }: Request): string {
  return withoutIds([method, path.split('?')[0], ...documents].join(' '));
}

function differingPlaces(a: Fields, b: Fields): readonly number[] {
  return [...new Set([...a.keys(), ...b.keys()])].filter((place) => a.get(place) !== b.get(place));
}

function fieldsOf({ status, headers, body }: AppResponse): Fields {
  const fields = new Map<number, number>();
  const add = (place: string, value: unknown, depth: number): void => {
    // An object counts by itself too, because its id may vary and still be missing from a refusal.
    if (isRecord(value) && depth < MAX_DEPTH)
      for (const [name, part] of Object.entries(value)) add(`${place}.${withoutIds(name)}`, part, depth + 1);
    fields.set(hashString(place), hashString(outlineOf(value)));
    fields.set(hashString(`has ${place}`), Number(value !== null));
  };
  add('status', status, 0);
  add('location', headers['location'] ?? null, 0);
  add('body', isPage(body) ? titleOfPage(body) : body, 0);
  return fields;
}

function outlineOf(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? 'empty list' : 'list';
  if (isRecord(value)) return 'object';
  return typeof value === 'string' ? withoutIds(value.slice(0, MAX_TEXT_LENGTH)) : jsonOf(value ?? null);
}

function withoutIds(text: string): string {
  return text.replace(WORD_WITH_DIGIT, '#');
}
