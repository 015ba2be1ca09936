/** The filter through which everything passes that faultline prints or stores. */
import { isUtf8 } from 'node:buffer';
import { isClientOp, type Op } from '../history/op.js';
import { FIELD_HINT, isSecretLeaf } from './fields.js';
import { knownSecrets } from './known.js';
import { SHORTEST_LITERAL } from './literals.js';
import { mapData, mapStrings, type Leaf } from './map-data.js';
import { isOrdinary } from './names.js';
import { STAND_IN } from './password-list.js';
import { HIDDEN, replaceSpans } from './passwords.js';
import { evidentIn, isPasswordLabel } from './search.js';
import type { Span } from './span.js';
import { standInFor } from './stand-ins.js';
import { fieldsIn, tokensIn } from './tokens.js';

/** What may stand in the place of a password without being one: in hidden text, in an example, or in code. */
const PLACEHOLDER = new RegExp(
  String.raw`^((\\?\*){3}|${STAND_IN}|PASSWORD$|\.{3}|\$[A-Z_]+$|(process\.)?env\.|[[{]+$)`,
);
/** A shorter password is hidden only after a label. */
const SHORTEST_SECRET = 4;
/** Every label has one of these. */
const LABEL_HINT = new RegExp(`${FIELD_HINT.source}|://|@|basic |bearer |identified `, 'i');
/** Such as `list-append` or `partition/one`. */
const COMPOUND = /^[a-z]+([/-][a-z\d]+)+$/;
/** The fields of faultline's records that hold one of its own words. */
const OWN_FIELDS = new Set(
  `after at beside broken by call code damage database earlier effect expected f fault faults follows goals judges
  kind kinds links mark miss model name named nemeses nemesis outcome phase played process protocol pull reason shortage
  side sort step stopsBy system tcpBackoff type valid verb verdict workload`.split(/\s+/),
);
const WORD = /^[a-z]{1,14}$/;

/** Where the secrets of a text are. */
export function secretSpans(text: string): Span[] {
  const wholes = wholeSpans(text);
  return text.length < SHORTEST_LITERAL ? wholes : wholes.concat(knownSecrets().findPiecesIn(text));
}

/**
 * For data that is filtered again when it is stored. A piece of a token may be an id that a test compares, and a token
 * that becomes known later would no longer be found if a piece of it were hidden.
 */
function wholeSpans(text: string): Span[] {
  if (text.length < SHORTEST_SECRET) return [];
  if (!LABEL_HINT.test(text)) return certainSpans(text);
  const labeled = [...evidentIn(text), ...fieldsIn(text)];
  return [...certainSpans(text), ...labeled.filter((span) => !PLACEHOLDER.test(text.slice(...span)))];
}

/** The secrets that are known or have an unmistakable form. */
function certainSpans(text: string): Span[] {
  return knownSecrets().findIn(text).concat(tokensIn(text));
}

/** Hides the secrets in a message or a log. */
export function hide(text: string): string {
  const filtered = knownSecrets().providerFilter?.(text) ?? text;
  return replaceSpans(filtered, secretSpans(filtered), () => HIDDEN);
}

/** Puts an asterisk in the place of each byte of a secret. Undefined if there is none. */
export function maskedBytes(bytes: Buffer): Buffer | undefined {
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1';
  const text = bytes.toString(encoding);
  const spans = secretSpans(text);
  if (spans.length === 0) return undefined;
  const mask = (secret: string): string =>
    secret.replace(/.+/g, (line) => '*'.repeat(Buffer.byteLength(line, encoding)));
  return Buffer.from(replaceSpans(text, spans, mask), encoding);
}

/** Hides the secrets in code or settings, which must still work. There, a label may be followed by an expression. */
export function hideInCode(code: string): string {
  return replaceSpans(code, secretSpansInCode(code), () => STAND_IN);
}

/** Leaves out plain words, which may be the name of something. */
export function secretSpansInCode(code: string): Span[] {
  return certainSpans(code).filter((span) => !WORD.test(code.slice(...span)));
}

function hideInName(name: string): string {
  return replaceSpans(name, secretSpansInCode(name), standInFor);
}

/** Hides the secrets in one of faultline's own records. Its identifiers stay, even if a password is the same word. */
export function hideInRecord<T>(record: T): T {
  return mapStrings(record, hideInField, hideInName);
}

function hideInField(text: string, name: string, parent: string): string {
  if (isSecretValue(text, name, parent)) return HIDDEN;
  const isIdentifier = COMPOUND.test(text) || (OWN_FIELDS.has(name) && WORD.test(text));
  return replaceSpans(text, isIdentifier ? secretSpansInCode(text) : secretSpans(text), () => HIDDEN);
}

/** Puts stand-ins in the place of the secrets in a user's data, including the fields that are named like one. */
export function hideInData(data: unknown): unknown {
  const hideLeaf = (leaf: Leaf, name: string, parent: string): Leaf => {
    if (isSecretValue(leaf, name, parent)) return standInFor(leaf);
    return typeof leaf === 'string' ? withStandIns(leaf) : leaf;
  };
  return mapData(data, hideLeaf, withStandIns);
}

/**
 * Returns an event as it may be stored, which is the same object if it has no secret. Equal values stay equal for
 * checkers, so the name of a field does not count here.
 */
export function hideInEvent(op: Op): Op {
  const value = isClientOp(op) ? mapStrings(op.value, hideInValue, hideInValue) : hideInNote(op.value);
  const key = typeof op.key === 'string' ? hideInName(op.key) : op.key;
  const error = mapStrings(op.error, (text, name) => (name === 'code' ? hideInName(text) : hide(text)));
  const requests = mapStrings(op.requests, hideInField);
  if (Object.is(value, op.value) && key === op.key && error === op.error && requests === op.requests) return op;
  return { ...op, value, ...(key !== undefined && { key }), ...(error && { error }), ...(requests && { requests }) };
}

function hideInValue(text: string): string {
  return replaceSpans(text, secretSpans(text), standInFor);
}

/** In the notes of nemeses and the runner, every single word is one of faultline's own. */
function hideInNote(note: unknown): unknown {
  return mapStrings(note, (text, name, parent) => (WORD.test(text) ? text : hideInField(text, name, parent)));
}

/** Puts a stand-in in the place of each secret in a text that has yet to be judged. */
export function withStandIns(text: string): string {
  return replaceSpans(text, wholeSpans(text), standInFor);
}

/** Whether the whole value of a field is a secret. */
function isSecretValue(value: Leaf, name: string, parent: string): boolean {
  const text = String(value);
  if (PLACEHOLDER.test(text)) return false;
  if (isSecretLeaf(text, name, parent)) return true;
  if (!knownSecrets().hasPassword(text)) return false;
  if (typeof value === 'number') return !isOrdinary(text);
  return isPasswordLabel(name);
}
