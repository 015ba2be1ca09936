/** The text that stands for a number if a file exports `valueBytes`: the number, the text's length, and filler. */
import { createHash } from 'node:crypto';
import { FaultlineError } from '../../src/errors.js';
import { DAMAGED_VALUE } from '../../src/history/answered.js';
import { mix32 } from '../../src/random/random.js';
import { plural, showCount } from '../../src/text.js';
import { mistake, show } from './mistake.js';

/** No text is longer, whatever the system accepts. This is beyond 4 MiB, which is a common limit of messages. */
export const LONGEST_TEXT = 4_500_000;

const HEAD = /^(-?\d{1,10})_(\d{1,7})_/;
/** Each text takes its filler from the same noise, but starts at one of this many places. */
const OFFSETS = 2 ** 20;
const SHOWN_LENGTH = 20;
const HINT =
  'This file exports valueBytes, so values are text. Store that text whole, and return it unchanged. ' +
  'If the system cuts long values off, lower valueBytes.';

let noise: string | undefined;

/** Has only letters, digits, `-` and `_`. `bytes` must leave room for the two numbers. */
export function textFor(number: number, bytes: number): string {
  const head = `${number}_${bytes}_`;
  return head + fillerOf(number, bytes - head.length);
}

function fillerOf(number: number, length: number): string {
  // Base64 makes four characters of three bytes.
  const outputLength = Math.ceil(((LONGEST_TEXT + OFFSETS) * 3) / 4);
  noise ??= createHash('shake128', { outputLength }).digest('base64url');
  const start = mix32(number) % OFFSETS;
  return noise.slice(start, start + length);
}

/** Returns the number of an intact text, which may be in double quotes as in JSON. Otherwise throws a usage error. */
export function numberInText(f: string, returned: string): number {
  const isQuoted = returned.startsWith('"') && returned.endsWith('"');
  const text = isQuoted ? returned.slice(1, -1) : returned;
  const head = HEAD.exec(text);
  if (head === null) throw mistake(`${f} returned ${showStart(text)} instead of a value that was written`, HINT);
  const number = Number(head[1]);
  const damage = damageOf(text, number, Number(head[2]));
  if (damage === undefined) return number;
  throw new FaultlineError(DAMAGED_VALUE, `${f} returned the value ${number} ${damage}`, { kind: 'usage', hint: HINT });
}

function damageOf(text: string, number: number, bytes: number): string | undefined {
  if (text.length !== bytes) return `with ${showCount(text.length)} instead of ${plural(bytes, 'byte')}`;
  const expected = textFor(number, bytes);
  if (text === expected) return undefined;
  let offset = 0;
  while (text[offset] === expected[offset]) offset++;
  return `with a wrong byte at offset ${showCount(offset)} of ${showCount(bytes)}`;
}

function showStart(text: string): string {
  return text.length <= SHOWN_LENGTH ? show(text) : `${show(text.slice(0, SHOWN_LENGTH))}...`;
}
