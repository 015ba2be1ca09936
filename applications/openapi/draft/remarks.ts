/** Boils a refusal down to one short line that holds no secret. */
import { clip, printable } from '../../../runner/index.js';
import { isSecretLeaf } from '../../../src/secrets/fields.js';
import { leavesOf } from '../../../src/secrets/map-data.js';

const MAX_PARTS = 50;
const MAX_LENGTH = 100;
/** These parts of a refusal repeat its status or the request, or differ from one time to the next. */
const NOISE = /^(input|url|instance|timestamp|path|stack|trace|status|statusCode|type|(request|trace)_?id)$/i;
/** The names of these parts say nothing. */
const MESSAGE = /^(|message|msg|detail|errors?|title|loc)$/;
const URL_OR_LONG_WORD = /:\/\/\S+|[\w+/=.~-]{12,}/g;
const LONGEST_NAME = 32;

/** Hides the secrets that faultline knows of. */
export type Hide = (text: string) => string;

export function remarkOn(body: unknown, hide: Hide): string {
  if (typeof body === 'string' && body.trimStart().startsWith('<')) return 'a page';
  const leaves = leavesOf(body)
    .slice(0, MAX_PARTS)
    .filter(([name, text, parent]) => !NOISE.test(name) && !isSecretLeaf(text, name, parent));
  const isRepeat = (text: string): boolean =>
    leaves.some(([name, other]) => MESSAGE.test(name) && other !== text && other.includes(text));
  const texts = leaves
    .filter(([, text]) => !isRepeat(text))
    .map(([name, text]) => (MESSAGE.test(name) ? text : `${name}: ${text}`));
  const line = hide([...new Set(texts)].join(' ')).replace(/\s+/g, ' ');
  const harmless = line.replace(URL_OR_LONG_WORD, (word) => (mayBeSecret(word) ? '…' : word));
  return clip(printable(harmless.trim()), MAX_LENGTH);
}

function mayBeSecret(word: string): boolean {
  return word.startsWith('://') || /\d/.test(word) || word.length >= LONGEST_NAME;
}
