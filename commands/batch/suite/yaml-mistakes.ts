import {
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  Lexer,
  Parser,
  visit,
  type Document,
  type Scalar,
  type YAMLError,
} from 'yaml';
import { showCount } from '../../../runner/shared/text.js';

/** A mistake in the YAML of a suite, as opposed to its settings. */
export interface TextMistake {
  readonly offset: number;
  readonly what: string;
  readonly hint: string;
}

export const MAX_DEPTH = 50;
export const MAX_ALIASES = 2000;
export const MAX_TOKENS = 200_000;
/** When an alias is expanded, this many characters count as one more token. */
const TOKEN_LENGTH = 20;

const TOO_LARGE = `the suite has more than ${showCount(MAX_TOKENS)} keys, values and punctuation marks`;
const SHARE_IT = 'Put what the entries share under defaults, or use a matrix.';
const NOT_YAML =
  'This is not valid YAML. Look for wrong indentation, unclosed quotes or brackets, and Markdown fences.';
const QUOTE_IT = 'If it is meant as text, put it in quotes.';

const COMMENT = /(?<=^|[ \t])#.*/gm;
/** A space outside ASCII, or one without width. */
const SPACES = '[\\u00A0\\u2000-\\u200B\\u202F\\u2060\\u3000]';
/** Such a space at the edge of a key or value. Within a value, it does no harm. */
const ODD_SPACE = new RegExp(`(?<=^|[\\s:,[{-])${SPACES}|${SPACES}(?=$|[\\s:,#\\]}])`, 'm');

/** Finds what would overflow the stack or fill the memory while the document is built. */
export function excessIn(text: string): TextMistake | undefined {
  const parser = new Parser();
  let tokens = 0;
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    const { offset, stack } = parser;
    if (/^[^\s\p{Cc}#]/u.test(token) && ++tokens > MAX_TOKENS) return { offset, what: TOO_LARGE, hint: SHARE_IT };
    // The document and the innermost value are on the stack too.
    if (stack.length > MAX_DEPTH + 2)
      return { offset, what: `nested deeper than ${MAX_DEPTH} levels`, hint: 'Look for unclosed brackets.' };
  }
  return undefined;
}

/** Finds a space that came along from a web page or a chat. It is valid YAML, but changes the meaning. */
export function oddSpaceIn(text: string, document: Document): TextMistake | undefined {
  const space = ODD_SPACE.exec(withoutFreeText(text, document));
  if (space === null) return undefined;
  const code = `U+${space[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
  const what = `an unusual space (${code}) is used here, which YAML takes for a letter`;
  return {
    offset: space.index,
    what,
    hint: 'Type the line again. If the character is meant, put the value in quotes.',
  };
}

/** Blanks out what may hold any character: comments, quoted values and blocks. */
function withoutFreeText(text: string, document: Document): string {
  let kept = '';
  visit(document, {
    Scalar: (_, { type, range }) => {
      if (type === 'PLAIN' || !range || range[0] < kept.length) return;
      kept += text.slice(kept.length, range[0]) + text.slice(range[0], range[1]).replace(/./g, 'x');
    },
  });
  return (kept + text.slice(kept.length)).replace(COMMENT, (comment) => ' '.repeat(comment.length));
}

/** The first syntax error, or else the first thing that is valid YAML but would be misread or take too much memory. */
export function textMistakeIn(document: Document): TextMistake | undefined {
  const error = document.errors[0] ?? document.warnings.find(({ code }) => code === 'TAG_RESOLVE_FAILED');
  if (error !== undefined) return syntaxMistake(error);
  const walk = new Walk();
  walk.visit(document.contents);
  return walk.mistake;
}

function syntaxMistake({ code, message, pos }: YAMLError): TextMistake {
  const [offset] = pos;
  // The parser's own message for this one is advice for programmers.
  if (code === 'MULTIPLE_DOCS')
    return { offset, what: 'a second document begins here', hint: 'Remove this line, or split the file.' };
  return { offset, what: message, hint: code === 'TAG_RESOLVE_FAILED' ? QUOTE_IT : NOT_YAML };
}

/** Counts the values that aliases stand for without expanding them. The parser's own checks take quadratic time. */
class Walk {
  mistake: TextMistake | undefined;
  /** The number of values under each anchor. Undefined while it is still open. */
  readonly #sizes = new Map<string, number | undefined>();
  readonly #maps = new Set<string>();
  #values = 0;
  #aliases = 0;

  visit(node: unknown, key?: unknown): void {
    if (isPair(node)) {
      const name = isScalar(node.key) ? node.key.source : undefined;
      if (isCollection(node.key)) this.#fail(node.key, 'a key is a list or map, as in {{ name }}', QUOTE_IT);
      if (name === '<<' && !this.#canMerge(node.value))
        this.#fail(node.key, '<< is not followed by a map', 'Write <<: *name, after a map that is marked &name.');
      this.visit(node.key);
      return this.visit(node.value, name);
    }
    if (!isNode(node) || this.mistake !== undefined) return;
    if (isAlias(node)) return this.#alias(node, node.source);
    const { anchor } = node;
    const before = this.#values++;
    if (anchor !== undefined) this.#sizes.set(anchor, undefined);
    if (isMap(node)) this.#uniqueKeys(node.items.map((pair) => pair.key));
    if (isCollection(node)) for (const item of node.items) this.visit(item);
    else this.#scalar(node, key);
    if (anchor === undefined) return;
    this.#sizes.set(anchor, this.#values - before);
    if (isCollection(node) && this.#canMerge(node)) this.#maps.add(anchor);
    else this.#maps.delete(anchor);
  }

  #scalar(node: Scalar, key: unknown): void {
    const { source = '', type } = node;
    this.#values += Math.floor(source.length / TOKEN_LENGTH);
    if (type !== 'PLAIN') return;
    if (key !== 'name' && /^[“„‘].*[“”’]$/.test(source))
      this.#fail(
        node,
        'the value is in curly quotes',
        'Use straight quotes ("). A word processor may have replaced them.',
      );
  }

  #alias(node: unknown, name: string): void {
    const size = this.#sizes.get(name);
    if (size === undefined)
      return this.#fail(node, `*${name} does not refer to an anchor that ends before this line`, QUOTE_IT);
    this.#values += size;
    if (++this.#aliases > MAX_ALIASES)
      this.#fail(node, `the suite has more than ${showCount(MAX_ALIASES)} aliases`, SHARE_IT);
    if (this.#values > MAX_TOKENS) this.#fail(node, `with its aliases expanded, ${TOO_LARGE}`, SHARE_IT);
  }

  #uniqueKeys(keys: readonly unknown[]): void {
    const seen = new Set<string | undefined>();
    for (const key of keys.filter(isScalar)) {
      if (seen.has(key.source) && key.source !== '<<')
        this.#fail(
          key,
          `the key ${key.source ?? ''} occurs twice`,
          'Remove one of them. A new entry begins with "- ".',
        );
      seen.add(key.source);
    }
  }

  #canMerge(node: unknown): boolean {
    if (isAlias(node)) return this.#maps.has(node.source);
    return isMap(node) || (isCollection(node) && node.items.every((item) => this.#canMerge(item)));
  }

  #fail(node: unknown, what: string, hint: string): void {
    this.mistake ??= { offset: (isNode(node) ? node.range?.[0] : undefined) ?? 0, what, hint };
  }
}
