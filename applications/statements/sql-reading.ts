/** What an SQL text does, and to which tables. */
import type { Verb } from '../../runner/index.js';
import type { Command, Placed } from './clauses.js';
import { isName, isValue, syntaxOf } from './tokens.js';

/** Stands for all the locks that an application takes by a name or a number. */
const ADVISORY_LOCK = 'advisory lock';

const TAKES_LOCK = /^(pg_(try_)?advisory_(xact_)?lock(_shared)?|get_lock)$/;
const RELEASES_LOCK = /^(pg_advisory_unlock\w*|release_lock|release_all_locks)$/;

const VERB_OF_KEYWORD = new Map<string, Verb>([
  ['select', 'select'],
  ['insert', 'insert'],
  ['replace', 'upsert'],
  ['merge', 'upsert'],
  ['update', 'update'],
  ['call', 'update'],
  ['do', 'update'],
  ['delete', 'delete'],
  ['truncate', 'delete'],
  ['lock', 'lock'],
  ['begin', 'begin'],
  ['start', 'begin'],
  ['commit', 'commit'],
  ['end', 'commit'],
  ['rollback', 'rollback'],
  ['abort', 'rollback'],
]);
/** A text with several commands gets the first of these verbs that one of them has. */
const RANKED: readonly Verb[] = [
  'upsert',
  'insert',
  'update',
  'delete',
  'lock',
  'commit',
  'rollback',
  'select',
  'begin',
];
const CHANGING = new Set<Verb>(['upsert', 'insert', 'update', 'delete']);

/** The clauses that begin with a table, and the words that may come before it. */
const TABLE_CLAUSES = new Set('from join using into update insert replace truncate lock copy call'.split(' '));
const MODIFIERS = new Set('only lateral table tables ignore low_priority high_priority delayed'.split(' '));
/** The commands whose next word is a name that the driver has made up. */
const NAMING = new Set(['savepoint', 'deallocate', 'declare', 'close', 'prepare']);
const CONSTANTS = new Set(['null', 'true', 'false', 'default']);

interface Effect {
  readonly verb: Verb;
  readonly tables: readonly string[];
  readonly writes: readonly string[];
}

export function effectOfSql(tokens: readonly Placed[]): Effect {
  const ctes = new Set(tokens.filter((token, i) => namesCte(token, tokens[i - 1])).map(nameOf));
  const found = new Set(tableTokens(tokens).filter((token) => !ctes.has(nameOf(token))));
  const effects = commandsOf(tokens).map((own) => effectOf(own, own.filter((token) => found.has(token)).map(nameOf)));
  return {
    verb: RANKED.find((verb) => effects.some((effect) => effect.verb === verb)) ?? 'other',
    tables: [...new Set(effects.flatMap(({ tables }) => tables))],
    writes: [...new Set(effects.flatMap(({ writes }) => writes))],
  };
}

/** The tokens of each command, without those in its parentheses. */
function commandsOf(tokens: readonly Placed[]): Placed[][] {
  const commands = new Map<Command, Placed[]>();
  for (const token of tokens) {
    const own = commands.get(token.command) ?? [];
    own.push(token);
    commands.set(token.command, own);
  }
  return [...commands.values()];
}

function effectOf(own: readonly Placed[], tables: readonly string[]): Effect {
  const words = own.map(syntaxOf);
  const lock = { tables: [...tables, ADVISORY_LOCK], writes: [ADVISORY_LOCK] };
  if (words.some((word) => TAKES_LOCK.test(word))) return { verb: 'lock', ...lock };
  if (words.some((word) => RELEASES_LOCK.test(word))) return { verb: 'other', ...lock };
  const keyword = own[0]?.command.keyword ?? '';
  if (keyword === 'do') return { verb: 'update', tables: ['DO block'], writes: ['DO block'] };
  const verb = verbOf(keyword, ` ${words.join(' ')} `);
  if (verb === 'lock') return { verb, tables, writes: tables };
  return { verb, tables, writes: CHANGING.has(verb) ? tables.slice(0, 1) : [] };
}

function verbOf(keyword: string, words: string): Verb {
  if (keyword === 'select' && / for (no key |key )?(update|share) | lock in share mode /.test(words)) return 'lock';
  if (keyword === 'insert' && / (do|duplicate key) update /.test(words)) return 'upsert';
  if (keyword === 'rollback' && words.includes(' to ')) return 'other';
  if (keyword === 'copy') return words.includes(' from ') ? 'insert' : 'select';
  return VERB_OF_KEYWORD.get(keyword) ?? 'other';
}

function nameOf({ kind, text }: Placed): string {
  return kind === 'word' ? text.toLowerCase() : text;
}

function namesCte(token: Placed, previous: Placed | undefined): boolean {
  return token.clause === 'with' && isName(token) && ['with', 'recursive', ','].includes(syntaxOf(previous));
}

/** The tokens that name a table or a called procedure. */
export function tableTokens(tokens: readonly Placed[]): Placed[] {
  const tables: Placed[] = [];
  let isExpected = false;
  for (const [i, token] of tokens.entries()) {
    const syntax = syntaxOf(token);
    const next = syntaxOf(tokens[i + 1]);
    if (token.startsClause) isExpected = beginsWithTable(token);
    else if (syntax === ',') isExpected = listsTables(token);
    else if (!isExpected || MODIFIERS.has(syntax) || syntax === '(' || syntax === '.' || next === '.') continue;
    else {
      if (isName(token) && !isFunction(token, next)) tables.push(token);
      isExpected = false;
    }
  }
  return tables;
}

function beginsWithTable({ clause, command }: Placed): boolean {
  if (clause === 'using') return command.keyword === 'delete' || command.keyword === 'merge';
  if (clause === 'from') return ['select', 'insert', 'update', 'delete'].includes(command.keyword);
  return TABLE_CLAUSES.has(clause);
}

function listsTables(comma: Placed): boolean {
  return comma.command.keyword !== '' && beginsWithTable(comma);
}

function isFunction({ clause }: Placed, next: string): boolean {
  return next === '(' && ['from', 'join', 'using'].includes(clause);
}

/** The names and keywords of each clause as a set, which no value, order of columns or length of a list changes. */
export function outlineOfSql(tokens: readonly Placed[]): string {
  const parts = tokens.filter((token, i) => isInOutline(token, tokens[i - 1], tokens[i + 1]));
  return [...new Set(parts.map((token) => `${token.clause} ${nameOf(token)}`))].toSorted().join('\n');
}

function isInOutline(token: Placed, previous: Placed | undefined, next: Placed | undefined): boolean {
  const syntax = syntaxOf(token);
  if (isValue(token) || CONSTANTS.has(syntax) || NAMING.has(syntaxOf(previous))) return false;
  if (token.command.keyword === 'release' || token.command.keyword === 'rollback')
    return token.startsClause || syntax === 'to';
  const isSign = syntax === '-' && next?.kind === 'number' && !isName(previous);
  return !isSign && syntax !== ',' && syntax !== ';';
}
