/** A token under a harmless name shows itself only when a later call uses it. Until then, only its looks tell. */
import { isClientOp, type Op } from '../history/op.js';
import { LEAST_TOKEN_LENGTH } from './fields.js';
import { mapStrings } from './map-data.js';
import { replaceSpans } from './passwords.js';
import { isMadeUp } from './random.js';
import type { Span } from './span.js';
import { standInFor } from './stand-ins.js';

/** A shorter token would be found in other data. */
export const SHORTEST_TOKEN = 8;
/** The id of a round of an application's test. */
export const ROUND_ID = /[a-z]{1,10}-[a-z\d]{1,7}-\d{6}/;

const NO_TOKEN = new RegExp(String.raw`${ROUND_ID.source}|\d{4}-\d\d-\d\d(T[\d:.]+Z?)?|\*\*\*_[a-z\d]{8}`, 'g');
const UNBROKEN = new RegExp(String.raw`[^\s"\\]{${SHORTEST_TOKEN},}`, 'g');
const WORD = /[\w+~-]+/g;
const LONGER_THAN_A_WORD = /[a-z]{16}|[A-Z]{16}/;

/** Puts stand-ins in the place of everything in an event that may turn out to be a token. */
export function hidePossibleTokens(op: Op): Op {
  // In a note, a single word is one of faultline's own.
  const value = isClientOp(op)
    ? mapStrings(op.value, withoutTokens, withoutTokens)
    : mapStrings(op.value, (text) => (text.includes(' ') ? withoutTokens(text) : text));
  const error = mapStrings(op.error, withoutTokens);
  const requests = mapStrings(op.requests, (text, name) => (name === 'service' ? text : withoutTokens(text)));
  if (Object.is(value, op.value) && error === op.error && requests === op.requests) return op;
  return { ...op, value, ...(error && { error }), ...(requests && { requests }) };
}

function withoutTokens(text: string): string {
  return replaceSpans(text, possibleTokensIn(text), standInFor);
}

export function possibleTokensIn(text: string): Span[] {
  if (text.length < SHORTEST_TOKEN) return [];
  const rest = text.replace(NO_TOKEN, (found) => ' '.repeat(found.length));
  return [...rest.matchAll(UNBROKEN)].flatMap(({ index, 0: unbroken }): Span[] => {
    // Slashes and other punctuation may be part of a token, so it reaches from its first odd word to its last.
    const odd = [...unbroken.matchAll(WORD)].filter(([word]) => isOdd(word));
    const first = odd.at(0);
    const last = odd.at(-1);
    if (first === undefined || last === undefined) return [];
    const end = last.index + last[0].length;
    return end - first.index < SHORTEST_TOKEN ? [] : [[index + first.index, index + end]];
  });
}

function isOdd(word: string): boolean {
  return isMadeUp(word) || (word.length >= LEAST_TOKEN_LENGTH && (/\d/.test(word) || LONGER_THAN_A_WORD.test(word)));
}
