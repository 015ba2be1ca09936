/** Finds the parts of a setting that look randomly generated. Data is full of such values, so it is not searched. */
import { partsOf, PUBLIC } from './names.js';

const LEAST_LENGTH = 16;
/** A value of such a name identifies something. Readers need it, and a server may refuse a stand-in for it. */
const IDENTIFYING = new RegExp(
  '(^|_)(IDS?|UUID|GUID|SHA|MD|DIGEST|CHECKSUM|FINGERPRINT|COMMIT|(COMMIT|GIT)_HASH|REV|REF|BRANCH|TAG|IMAGE|HOST|' +
    'NAME|HOSTNAME|NAMESPACE|BUCKET|PREFIX|CONTROLLERS|[A-Z]*VERSION|REVISION)$',
);
const URL_PARTS = /:\/\/[^/?#]*(.*)/;
/** A path, or an image with its registry or owner. Base64 has slashes too, but hardly ever around a word. */
const PATH = /^(?:file:|[~.]{0,2}\/)?(?:[a-z_.][a-z\d_.-]+(?::\d+)?|Users|Volumes|Library)\/|^[~.]{1,2}\/|^[A-Z]:\\/;
/** Base64 with a character that paths lack. */
const BASE64 = /^(?=.*[+=])[A-Za-z\d+/]+={0,2}$/;
const HOST_OR_FILE = /^[a-z\d_.-]+\.[a-z]{2,12}$/;
const DIGEST = /\bsha\d{1,3}[:-][\w+/=]+/g;
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
const HEX = /^(?=.*\d)(?=.*[a-f])[\da-f]+$/i;
/** One word with the punctuation that password generators add. */
const PUNCTUATED = /^(?=.*[!#$%^&*])(?=.*\d)(?!.*(?:\$\{|:\/\/|\w=\w))\S{16,128}$/;
/** Where a digit meets a letter, or a capital follows a small letter or ends a run of capitals. */
const BREAK = /\d(?=[a-zA-Z])|[a-zA-Z](?=\d)|[a-z](?=[A-Z])|[A-Z](?=[A-Z][a-z])/g;
const WORD = /[A-Z]?[a-z]{3,}|[A-Z][a-z]{2}/g;

export function randomPartsOf(name: string, value: string): string[] {
  if (value.length < LEAST_LENGTH) return [];
  const parts = value
    .replace(DIGEST, '')
    .split(/[\s,;"']+/)
    .flatMap(candidatesIn)
    .filter(isRandom);
  if (PUNCTUATED.test(value) && isRandom(value)) parts.unshift(value);
  return parts.length > 0 && !value.includes('://') && namesNoSecret(name) ? [] : parts;
}

function namesNoSecret(name: string): boolean {
  const whole = partsOf(name).join('_');
  return IDENTIFYING.test(whole) || PUBLIC.test(whole);
}

/** The pieces of one word of a setting, without its hosts and paths. */
function candidatesIn(word: string): string[] {
  const afterHost = URL_PARTS.exec(word)?.[1];
  if (afterHost === undefined) return word.split(/=(?=[^=])/).flatMap(piecesOf);
  if (/^(file|sqlite\d?|unix):/.test(word)) return [];
  const [path = '', ...parameters] = afterHost.split(/[?#&]/);
  return [...path.split(/[/:@]/), ...parameters.flatMap(candidatesIn)];
}

function piecesOf(text: string): string[] {
  if (BASE64.test(text)) return [text];
  if (PATH.test(text)) return [];
  return text.split(/[:@?&|()[\]{}<>]/).filter((piece) => !HOST_OR_FILE.test(piece) && !PATH.test(piece));
}

/** Words and numbers are long runs of one kind of character, whereas random text keeps changing the kind. */
function isRandom(text: string): boolean {
  if (text.length < LEAST_LENGTH) return false;
  if (UUID.test(text)) return true;
  if (/[a-z]/.test(text) && /[A-Z]/.test(text) && isJumbled(text)) return true;
  // In a single case, short pieces are usual in names, as in that of a pod.
  const pieces = text.match(/[a-z\d]{16,}|[A-Z\d]{16,}/g) ?? [];
  return pieces.some((piece) => HEX.test(piece) || breaksIn(piece) >= 0.2);
}

/** Whether a short text is more than words and a number, as `s3cr3t` is, but neither `postgres17` nor `createdAt`. */
export function isMadeUp(text: string): boolean {
  const breaks = text.match(BREAK)?.length ?? 0;
  return breaks >= 2 && (/\d/.test(text) || wordsIn(text) < 0.65);
}

/** Names in camel case change often too, but they consist of words. */
function isJumbled(text: string): boolean {
  const breaks = breaksIn(text);
  return breaks >= 0.35 || (breaks >= 0.15 && wordsIn(text) < 0.65);
}

/** Per character. */
function breaksIn(text: string): number {
  return (text.match(BREAK)?.length ?? 0) / text.length;
}

/** The share of the letters that stand in what could be words. */
function wordsIn(text: string): number {
  const words = (text.match(WORD) ?? []).filter((word) => /[aeiouy]/i.test(word));
  return words.join('').length / text.replace(/[^a-z]/gi, '').length;
}
