/**
 * Parses YAML in linear time. The library's own `toJS` searches for the anchor of every alias, and its limit on aliases
 * refuses ordinary documents, but does not cover merge keys.
 */
import { type Alias, Composer, type CST, isAlias, isMap, isScalar, isSeq, Lexer, Parser, type YAMLMap } from 'yaml';
import { lineAt } from '../../../runner/index.js';
import { isRecord } from '../../../src/history/is-record.js';
import { MEBIBYTE } from '../../../src/text-file.js';
import { MAX_DEPTH, MAX_VALUES, MAX_YAML_BYTES, tooDeep, tooMany } from './limits.js';
import { BadDocument, excerptOf } from './raw.js';

const MERGE_KEY = '<<';
const TO_CONVERT = 'Convert it to JSON, which may be larger.';
/** The search for repeated keys is quadratic. With the schema `core`, dates stay text. */
const OPTIONS = { uniqueKeys: false, schema: 'core', merge: false, resolveKnownTags: false } as const;

export function parseYaml(text: string): unknown {
  if (Buffer.byteLength(text) > MAX_YAML_BYTES)
    throw new BadDocument(`it is larger than the limit of ${MAX_YAML_BYTES / MEBIBYTE} MiB for YAML`, TO_CONVERT);
  let found: unknown = null;
  for (const { errors, contents } of composerFor(text).compose(tokensOf(text))) {
    const [error] = errors;
    if (error !== undefined) throw notYaml(text, error.pos[0], error.message);
    const value = new Conversion(text).valueOf(contents);
    if (value === null) continue;
    if (found !== null) throw new BadDocument('it has several YAML documents', 'Keep only the one with the API.');
    found = value;
  }
  return found;
}

/** A composer that gives up at its first error. Collecting a million of them would take a minute and gigabytes. */
function composerFor(text: string): Composer {
  let first: BadDocument | undefined;
  const onError = (place: Place, _code: string, message: string, isWarning = false): void => {
    // The composer catches the error at every level, and reports it again.
    if (!isWarning) throw (first ??= notYaml(text, offsetOf(place), message));
  };
  const composer = new Composer(OPTIONS);
  Object.assign(composer, { onError });
  return composer;
}

type Place = number | readonly [number, ...number[]] | { readonly offset: number };

function offsetOf(place: Place): number {
  if (typeof place === 'number') return place;
  return 'offset' in place ? place.offset : place[0];
}

/** Stops before the tokens fill the memory, or are too deep for the composer. */
function* tokensOf(text: string): Generator<CST.Token> {
  const parser = new Parser();
  let count = 0;
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      if (token.type === 'error') throw notYaml(text, token.offset, token.message);
      yield token;
    }
    // The stack also holds the document and a scalar.
    if (parser.stack.length > MAX_DEPTH + 2) throw tooDeep();
    if (++count > MAX_VALUES) throw new BadDocument('it has more than 2,000,000 tokens of YAML', TO_CONVERT);
  }
  yield* parser.end();
}

function notYaml(text: string, offset: number, reason: string): BadDocument {
  return new BadDocument(`line ${lineAt(text, offset)} is not YAML: ${excerptOf(reason)}`, 'Correct that line.');
}

interface Anchored {
  readonly value: unknown;
  readonly size: number;
}

/** Turns nodes into plain data. Aliases share their value. */
class Conversion {
  /** An anchor is undefined while its own node is being converted. */
  readonly #anchors = new Map<string, Anchored | undefined>();
  #count = 0;

  constructor(private readonly text: string) {}

  valueOf(node: unknown): unknown {
    if (isAlias(node)) return this.#aliased(node);
    if (!isScalar(node) && !isSeq(node) && !isMap(node)) return null;
    const before = this.#count++;
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, undefined);
    let value: unknown;
    if (isMap(node)) value = this.#recordOf(node);
    else value = isSeq(node) ? node.items.map((item) => this.valueOf(item)) : node.value;
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, { value, size: this.#count - before });
    return value;
  }

  #aliased({ source, range }: Alias): unknown {
    const anchored = this.#anchors.get(source);
    if (anchored === undefined) {
      const alias = `the alias *${excerptOf(source)} in line ${lineAt(this.text, range?.[0] ?? 0)}`;
      if (!this.#anchors.has(source)) throw new BadDocument(`${alias} has no anchor`, 'If it is text, quote it.');
      throw new BadDocument(`${alias} is circular`, 'Use $ref for a schema that contains itself.');
    }
    this.#count += anchored.size;
    if (this.#count > MAX_VALUES) throw tooMany(MAX_VALUES, 'values once its aliases are expanded');
    return anchored.value;
  }

  #recordOf({ items }: YAMLMap): unknown {
    const entries = items.map(({ key, value }) => [this.#keyOf(key), this.valueOf(value)] as const);
    const sources = entries.filter(([key]) => key === MERGE_KEY).flatMap(([, value]) => value);
    // Earlier sources win, and the map's own keys win over all.
    const inherited = sources.filter(isRecord).toReversed().flatMap<readonly [string, unknown]>(Object.entries);
    return Object.fromEntries([...inherited, ...entries.filter(([key]) => key !== MERGE_KEY)]);
  }

  /** A key may also be a collection, as an unquoted `{{name}}` is. It then names nothing. */
  #keyOf(node: unknown): string {
    const key = this.valueOf(node);
    return typeof key === 'string' || typeof key === 'number' || typeof key === 'boolean' ? String(key) : '';
  }
}
