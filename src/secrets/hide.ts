/** The filter through which everything passes that faultline prints or stores. */
import { isClientOp, type Op } from '../history/op.js';
import { knownSecrets } from './known.js';
import { mapData, mapStrings, type Leaf } from './map-data.js';
import { isSecretField } from './names.js';
import { STAND_IN } from './password-list.js';
import { HIDDEN, LONG_PASSWORD, replaceSpans } from './passwords.js';
import { evidentIn, isPasswordLabel, type Span } from './search.js';
import { standInFor } from './stand-ins.js';
import { fieldsIn, tokensIn } from './tokens.js';

/** What may stand in the place of a password without being one: in hidden text, in an example, or in code. */
const PLACEHOLDER = new RegExp(
  String.raw`^((\\?\*){3}|${STAND_IN}|PASSWORD$|\.{3}|\$[A-Z_]+$|(process\.)?env\.|[[{]+$)`,
);
/** Every label has one of these. */
const PUNCTUATION = /[\s:=]/;
/** Such as `safety`, `list-append` or `partition/one`. */
const IDENTIFIER = /^[a-z][a-z\d/-]*$/;
const WORD = /^[a-z]{1,14}$/;

/** Where the secrets of a text are. */
export function secretSpans(text: string): Span[] {
  const labeled = PUNCTUATION.test(text) ? [...evidentIn(text), ...fieldsIn(text)] : [];
  return [...certainSpans(text), ...labeled.filter((span) => !PLACEHOLDER.test(text.slice(...span)))];
}

/** The secrets that are known or have an unmistakable form. */
function certainSpans(text: string): Span[] {
  return [...knownSecrets().findIn(text), ...tokensIn(text)];
}

/** Hides the secrets in a message or a log. */
export function hide(text: string): string {
  const filtered = knownSecrets().providerFilter?.(text) ?? text;
  return replaceSpans(filtered, secretSpans(filtered), () => HIDDEN);
}

/** Hides the secrets in code or settings, which must still work. There, a label may be followed by an expression. */
export function hideInCode(code: string): string {
  // A plain word may be the name of something.
  const spans = certainSpans(code).filter((span) => !WORD.test(code.slice(...span)));
  return replaceSpans(code, spans, () => STAND_IN);
}

/** Hides the secrets in one of faultline's own records. Its identifiers stay, even if a password is the same word. */
export function hideInRecord<T>(record: T): T {
  return mapStrings(record, (leaf, name) => {
    if (isSecretValue(name, leaf)) return HIDDEN;
    const isOwnWord = (span: Span): boolean => IDENTIFIER.test(leaf) && WORD.test(leaf.slice(...span));
    const spans = secretSpans(leaf).filter((span) => !isOwnWord(span));
    return replaceSpans(leaf, spans, () => HIDDEN);
  });
}

/** Puts stand-ins in the place of the secrets in a user's data, including the fields that are named like one. */
export function hideInData(data: unknown): unknown {
  const hideLeaf = (leaf: Leaf, name: string): Leaf => {
    if (isSecretValue(name, leaf)) return standInFor(leaf);
    return typeof leaf === 'string' ? withStandIns(leaf) : leaf;
  };
  return mapData(data, hideLeaf, withStandIns);
}

/**
 * Returns an event as it may be stored, which is the same object if it has no secret. Equal values stay equal for
 * checkers, so the name of a field does not count here.
 */
export function hideInEvent(op: Op): Op {
  const value = isClientOp(op) ? mapStrings(op.value, withStandIns, withStandIns) : hideInRecord(op.value);
  const error = mapStrings(op.error, (text, name) => (name === 'code' ? hideInRecord(text) : hide(text)));
  const requests = hideInRecord(op.requests);
  if (Object.is(value, op.value) && error === op.error && requests === op.requests) return op;
  return { ...op, value, ...(error && { error }), ...(requests && { requests }) };
}

/** Puts a stand-in in the place of each secret in a text. */
export function withStandIns(text: string): string {
  return replaceSpans(text, secretSpans(text), standInFor);
}

/** Whether the whole value of a field is a secret. */
function isSecretValue(name: string, value: Leaf): boolean {
  const text = String(value);
  if (PLACEHOLDER.test(text)) return false;
  if (isSecretField(name, text)) return true;
  if (!knownSecrets().hasPassword(text)) return false;
  if (typeof value === 'number') return text.length >= LONG_PASSWORD;
  return isPasswordLabel(name);
}
