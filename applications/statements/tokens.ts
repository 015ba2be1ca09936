/** Splits SQL into tokens. It accepts any text, and a string or comment that is not closed runs to the end. */

export type Dialect = 'postgres' | 'mysql';

export interface Token {
  /** A `name` was in quotes, and a `word` was not. */
  readonly kind: 'word' | 'name' | 'string' | 'number' | 'parameter' | 'symbol';
  /** Without the quotes of a name or a string. */
  readonly text: string;
  /** Whether a space or a comment comes before it. */
  readonly isSpaced: boolean;
}

/** If a pattern has the group `inner`, that is the text of its token. */
type Rule = readonly [kind: Token['kind'] | 'space', pattern: RegExp];

const LAST_RULES: readonly Rule[] = [
  ['number', /\.?\d(?:e[+-]\d|[\w.])*/iy],
  ['word', /[\p{L}_][\p{L}\p{N}_$]*/uy],
  ['symbol', /[^]/uy],
];

const RULES: Record<Dialect, readonly Rule[]> = {
  postgres: [
    ['space', /\s+|--[^\n\r]*/y],
    ['string', /e'(?<inner>(?:[^'\\]|\\[^]?|'')*)'?/iy],
    ['string', /(?:[bnx]|u&)?'(?<inner>(?:[^']|'')*)'?/iy],
    ['string', /(?<tag>\$(?:[\p{L}_][\p{L}\p{N}_]{0,62})?\$)(?<inner>[^]*?)(?:\k<tag>|$)/uy],
    ['name', /"(?<inner>(?:[^"]|"")*)"?/y],
    ['parameter', /\$\d+/y],
    ...LAST_RULES,
  ],
  mysql: [
    ['space', /\s+|(?:--(?!\S)|#)[^\n]*|\/\*[^]*?(?:\*\/|$)/y],
    ['string', /(?:[bnx]|_[a-z\d]{1,12})?'(?<inner>(?:[^'\\]|\\[^]?|'')*)'?/iy],
    ['string', /"(?<inner>(?:[^"\\]|\\[^]?|"")*)"?/y],
    ['name', /`(?<inner>(?:[^`]|``)*)`?/y],
    ['parameter', /\?/y],
    ...LAST_RULES,
  ],
};

/** Leaves out comments. */
export function tokensOf(sql: string, dialect: Dialect): Token[] {
  const tokens: Token[] = [];
  let isSpaced = false;
  let at = 0;
  while (at < sql.length) {
    const { kind, text, end } = pieceAt(sql, at, dialect);
    if (kind !== 'space') tokens.push({ kind, text, isSpaced });
    isSpaced = kind === 'space';
    at = end;
  }
  return tokens;
}

function pieceAt(sql: string, at: number, dialect: Dialect): { kind: Rule[0]; text: string; end: number } {
  if (dialect === 'postgres' && sql.startsWith('/*', at)) return { kind: 'space', text: '', end: commentEnd(sql, at) };
  for (const [kind, pattern] of RULES[dialect]) {
    pattern.lastIndex = at;
    const match = pattern.exec(sql);
    if (match === null) continue;
    const text = match.groups?.['inner'] ?? match[0];
    return { kind, text: kind === 'string' ? unescaped(text) : text, end: pattern.lastIndex };
  }
  return { kind: 'space', text: '', end: sql.length };
}

/** PostgreSQL's comments nest. */
function commentEnd(sql: string, start: number): number {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = start;
  let depth = 0;
  for (let mark = marks.exec(sql); mark !== null; mark = marks.exec(sql)) {
    depth += mark[0] === '/*' ? 1 : -1;
    if (depth === 0) return marks.lastIndex;
  }
  return sql.length;
}

/** Undoes the escapes of quotes, which is enough to recognize a value. */
function unescaped(text: string): string {
  return text.replace(/'(')|\\(['"\\])/g, '$1$2');
}

/**
 * A server can be set to treat backslashes the other way. Then a string seems to end at the wrong quote, and data would
 * pass for syntax. That shows in a token that touches the string, so the tokens end there.
 */
export function untilDoubt(tokens: readonly Token[]): readonly Token[] {
  const isOdd = (token: Token): boolean => !token.isSpaced && !/^[,;:|=)\]]$/.test(syntaxOf(token));
  const end = tokens.findIndex((token, i) => tokens[i - 1]?.kind === 'string' && isOdd(token));
  return end === -1 ? tokens : [...tokens.slice(0, end), { kind: 'symbol', text: '…', isSpaced: true }];
}

/** A word in lower case or a symbol, for comparing with the syntax. It is empty for names and values. */
export function syntaxOf(token: Token | undefined): string {
  return token?.kind === 'word' || token?.kind === 'symbol' ? token.text.toLowerCase() : '';
}

export function isName(token: Token | undefined): token is Token & { kind: 'word' | 'name' } {
  return token?.kind === 'word' || token?.kind === 'name';
}

export function isValue({ kind }: Token): boolean {
  return kind === 'string' || kind === 'number' || kind === 'parameter';
}
