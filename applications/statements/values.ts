/** Decides which values of a round may be stored, and gives the others stand-ins. */
import { clip } from '../../runner/index.js';
import type { StatementValue } from '../../src/control/statements.js';
import { hide, hideInData } from '../../src/secrets/hide.js';

const HARMLESS = /^(-?\d{1,2}|t|f|true|false|null|)$/i;
const NUMBER = /^-?\d+(\.\d+)?$/;
const ALPHANUMERIC = /[\p{L}\p{N}]/u;
const LONGEST_VALUE = 48;
/** Such as a UUID or the id of a round. */
const LONG_ID = /^(?=.*\d)(?=.*[a-z])[\w-]{17,}$/i;
const ID_ENDING = 6;

/** `<a>` to `<z>`, then `<aa>`. */
export function standInAt(index: number): string {
  return `<${lettersOf(index)}>`;
}

function lettersOf(index: number): string {
  const last = String.fromCodePoint(97 + (index % 26));
  return index < 26 ? last : lettersOf(Math.floor(index / 26) - 1) + last;
}

export class Values {
  readonly #seen: string;
  readonly #standIns = new Map<string, string>();
  readonly #idsByEnding = new Map<string, string>();

  /** `seen` is what the test has sent or read. */
  constructor(seen: readonly unknown[]) {
    this.#seen = seen
      .flatMap((item) => textsIn(hideInData(item)))
      .flatMap((text) => [text, decoded(text)])
      .map(hide)
      .join('\n');
  }

  mayShow(value: string): boolean {
    if (hide(value) !== value) return false;
    if (this.#isKnown(withoutZeros(value))) return true;
    // An application makes lists and objects of what it was sent.
    return /^[[{]/.test(value) && value.split(/\s*[[\]{}",:]\s*/).every((piece) => this.#isKnown(piece));
  }

  standIn(value: string): string {
    const standIn = this.#standIns.get(value) ?? standInAt(this.#standIns.size);
    this.#standIns.set(value, standIn);
    return standIn;
  }

  /** A value as SQL would have it, or its stand-in. */
  literal(value: StatementValue): string {
    if (value === null) return 'NULL';
    if (!this.mayShow(value)) return this.standIn(value);
    const text = this.#shortened(value);
    return NUMBER.test(value) || value === 'true' || value === 'false' ? text : `'${text.replaceAll("'", "''")}'`;
  }

  /** Like `literal`, but without quotes if it can be read without them. */
  bare(value: string): string {
    return /^[\w.:/@-]+$/.test(value) && this.mayShow(value) ? this.#shortened(value) : this.literal(value);
  }

  /** The requests show a long id in full, so its ending is enough here, unless another id ends alike. */
  #shortened(value: string): string {
    const ending = value.slice(-ID_ENDING);
    if (LONG_ID.test(value) && !this.#idsByEnding.has(ending)) this.#idsByEnding.set(ending, value);
    return this.#idsByEnding.get(ending) === value ? `…${ending}` : clip(value, LONGEST_VALUE);
  }

  /** A value counts as seen only as a whole: `123` is not in `/orders/41234`. */
  #isKnown(value: string): boolean {
    if (HARMLESS.test(value)) return true;
    for (let at = this.#seen.indexOf(value); at !== -1; at = this.#seen.indexOf(value, at + 1)) {
      const neighbors = this.#seen.charAt(at - 1) + this.#seen.charAt(at + value.length);
      if (!ALPHANUMERIC.test(neighbors)) return true;
    }
    return false;
  }
}

/** The names and values in JSON data. */
function textsIn(data: unknown): string[] {
  if (Array.isArray(data)) return data.flatMap(textsIn);
  if (typeof data === 'object' && data !== null) return Object.entries(data).flatMap(textsIn);
  return typeof data === 'string' || typeof data === 'number' ? [String(data)] : [];
}

/** A path or a form has its values in percent-encoding. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** A decimal column returns 5 as `5.00`. */
function withoutZeros(value: string): string {
  return /^-?\d+\.\d{1,30}$/.test(value) ? value.replace(/\.?0+$/, '') : value;
}
