/** Writes SQL the way a developer would quote it: with its values, and without what a mapper adds. */
import { clipWords } from '../../runner/index.js';
import type { StatementValue } from '../../src/control/statements.js';
import { hide } from '../../src/secrets/hide.js';
import type { Placed } from './clauses.js';
import { tableTokens } from './sql-reading.js';
import { isName, syntaxOf } from './tokens.js';
import type { Values } from './values.js';

const LONGEST_TEXT = 200;
const LONGEST_COLUMNS = 44;
const LONGEST_LIST = 72;
const SHORTEST_CLAUSE = 16;
/** Columns that begin with one of these are the point of their statement. */
const AGGREGATE = /^.{0,24}\b(count|sum|max|min)\(/i;

interface Clause {
  readonly keyword: string;
  /** It begins with its space, if it has one. */
  text: string;
}

export function textOfSql(tokens: readonly Placed[], parameters: readonly StatementValue[], values: Values): string {
  const needless = needlessIn(tokens);
  const texts = textsOf(tokens, parameters, values);
  const clauses: Clause[] = [];
  let space = '';
  for (const [i, token] of tokens.entries()) {
    if (token.isSpaced) space = ' ';
    if (needless.has(token)) continue;
    const text = (syntaxOf(token) === ',' ? '' : space) + texts[i];
    const last = clauses.at(-1);
    if (last === undefined || startsPart(token, last)) clauses.push({ keyword: token.clause, text });
    else last.text += text;
    space = syntaxOf(token) === ',' ? ' ' : '';
  }
  return fitted(clauses.map(shortened));
}

/** A subquery among the columns goes with them. Any other has clauses of its own, so that its `WHERE` survives. */
function startsPart({ startsClause, depth, clause }: Placed, last: Clause): boolean {
  return startsClause && (depth === 0 || last.keyword !== 'select' || clause === 'from');
}

/** The text of each token. In a batch, each statement numbers its parameters from 1. */
function textsOf(tokens: readonly Placed[], parameters: readonly StatementValue[], values: Values): string[] {
  let offset = 0;
  let used = 0;
  return tokens.map((token) => {
    if (syntaxOf(token) === ';') offset = used;
    if (token.kind === 'string') return values.literal(token.text);
    if (token.kind === 'number') return values.bare(token.text);
    if (token.kind === 'name') return /^[\w$]+$/.test(token.text) ? token.text : values.literal(token.text);
    if (token.kind !== 'parameter') return token.text;
    const position = token.text === '?' ? used + 1 : offset + Number(token.text.slice(1));
    used = Math.max(used, position);
    const value = parameters[position - 1];
    return value === undefined ? '?' : values.literal(value);
  });
}

/** Schemas, the aliases of columns, and the prefixes of columns if there is only one table. */
function needlessIn(tokens: readonly Placed[]): ReadonlySet<Placed> {
  const tables = new Set(tableTokens(tokens));
  // An upsert has the stored row and the new one, although it names one table.
  const isUpsert = tokens.some((token) => ['conflict', 'duplicate'].includes(syntaxOf(token)));
  const pairs = tokens.flatMap((token, i) => {
    const [next, afterNext, third] = tokens.slice(i + 1, i + 4);
    if (next === undefined) return [];
    if (syntaxOf(token) === 'as' && isName(next) && isAmongColumns(token)) return [token, next];
    if (!isName(token) || syntaxOf(next) !== '.' || afterNext === undefined) return [];
    const isSchema = tables.has(afterNext) || syntaxOf(third) === '.';
    const isObvious = tables.size === 1 && !isUpsert;
    return isSchema || isObvious ? [token, next] : [];
  });
  return new Set(pairs);
}

function isAmongColumns({ clause, command }: Placed): boolean {
  return command.keyword !== '' && (clause === 'select' || clause === 'returning');
}

function shortened({ keyword, text }: Clause, i: number, clauses: readonly Clause[]): string {
  const safe = hide(text);
  const isColumns = keyword === 'returning' || (keyword === 'select' && clauses[i + 1]?.keyword === 'from');
  if (isColumns && AGGREGATE.test(safe)) return clipClause(safe, LONGEST_LIST);
  if (isColumns && safe.length > LONGEST_COLUMNS) return safe.replace(/(?<=\w)\W.*/s, ' …');
  return keyword === 'into' || keyword === 'values' ? clipClause(safe, LONGEST_LIST) : safe;
}

/** Cuts the longest clauses, so that each keeps its beginning. */
function fitted(clauses: readonly string[]): string {
  let room = LONGEST_TEXT;
  const lengthWith = (limit: number): number => clauses.reduce((sum, { length }) => sum + Math.min(length, limit), 0);
  while (room > SHORTEST_CLAUSE && lengthWith(room) > LONGEST_TEXT) room -= 4;
  const text = clauses.map((clause) => clipClause(clause, room)).join('');
  return clipWords(hide(text.trim().replace(/;$/, '')), LONGEST_TEXT);
}

function clipClause(text: string, room: number): string {
  if (text.length <= room) return text;
  const start = clipWords(text, room - 2).slice(0, -1);
  const isOpen = start.split('(').length > start.split(')').length;
  return `${start} …${isOpen ? ')' : ''}`;
}
