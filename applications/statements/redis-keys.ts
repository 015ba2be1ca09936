/** Tells the constant words of a Redis key from the parts that may be an id or a token. */
import { hide } from '../../src/secrets/hide.js';

export interface KeyPart {
  readonly text: string;
  readonly isConstant: boolean;
}

const SEPARATOR = /([:{}|]+)/;
/** What follows one of these in a key is a secret, even if it looks like a word. */
const SECRET_LABEL = /(token|secret|sess|session|password|auth|key|code|otp|nonce|reset)s?[\W_]*$/i;
const LONGEST_WORD = 14;

/** Whether a text looks like something that a programmer wrote, such as `invoices` or `lineItems`. */
function isPlainWord(text: string): boolean {
  if (!/^[A-Za-z][a-z]*([A-Z][a-z]{2,}){0,3}$/.test(text) || /^[a-f]{8,}$/.test(text)) return false;
  return text.split(/(?=[A-Z])/).every((word) => word.length <= LONGEST_WORD && !/[^aeiouy]{5}/i.test(word));
}

/** One plain word, or several with hyphens. */
export function isCompound(text: string): boolean {
  return text.split('-').every(isPlainWord);
}

export function partsOfKey(key: string): readonly KeyPart[] {
  const pieces = key.split(SEPARATOR).filter((piece) => piece !== '');
  const parts = pieces.flatMap((piece, i) => partsOfPiece(piece, pieces[i - 2] ?? ''));
  // A key such as `user:alice` has its id at the end.
  const isAllWords = pieces.length > 2 && parts.every(({ isConstant }) => isConstant);
  const id = isAllWords ? parts.findLast(({ text }) => !SEPARATOR.test(text)) : undefined;
  return parts.map((part) => (part === id ? { ...part, isConstant: false } : part));
}

/** In a piece such as `price_list_7f3a`, the words at the start are constant. An id may have words and hyphens. */
function partsOfPiece(piece: string, before: string): readonly KeyPart[] {
  if (SEPARATOR.test(piece)) return [{ text: piece, isConstant: true }];
  // An email address may begin with a word, as in `mary.smith@`.
  const isPrivate = SECRET_LABEL.test(before) || hide(piece) !== piece || piece.includes('@');
  const length = isPrivate ? 0 : constantLength(piece);
  const parts = [
    { text: piece.slice(0, length), isConstant: true },
    { text: piece.slice(length), isConstant: false },
  ];
  return parts.filter(({ text }) => text !== '');
}

function constantLength(piece: string): number {
  let length = 0;
  for (const word of piece.split(/(?<=[_./])/)) {
    const letters = word.replace(/[_./]$/, '');
    if (!isCompound(letters) || (letters.length < 3 && word !== piece)) break;
    length += word.length;
    if (SECRET_LABEL.test(word)) break;
  }
  return length;
}

/** Such as `lock:invoices:*`. */
export function patternOfKey(key: string): string {
  return partsOfKey(key)
    .map(({ text, isConstant }) => (isConstant ? text : '*'))
    .join('');
}
