/** Finds the commands of an SQL text and the clause of each token, from keywords and parentheses alone. */
import { syntaxOf, type Token } from './tokens.js';

/** A statement of a batch, a subquery or the body of a CTE. */
export interface Command {
  /** Its first keyword in lower case, not counting `WITH`. It is empty for other text in parentheses. */
  keyword: string;
}

export interface Placed extends Token {
  readonly command: Command;
  /** The last keyword that began a clause, such as `where`. Text in parentheses is in the clause around it. */
  readonly clause: string;
  readonly startsClause: boolean;
  /** The number of open parentheses. */
  readonly depth: number;
}

interface Scope {
  readonly command: Command;
  clause: string;
}

const COMMANDS = new Set(['select', 'insert', 'update', 'delete', 'merge']);
const CLAUSES = new Set(
  'from join using into set values where on group having order limit for returning union except intersect'.split(' '),
);

export function placed(tokens: readonly Token[]): Placed[] {
  const outer: Scope[] = [];
  let scope = newScope('');
  return tokens.map((token, i) => {
    const syntax = syntaxOf(token);
    if (syntax === ')') scope = outer.pop() ?? scope;
    const startsClause = token.kind === 'word' && enter(scope, syntax, tokens[i - 1]);
    const result = { ...token, ...scope, startsClause, depth: outer.length };
    if (syntax === ';') scope = newScope('');
    if (syntax === '(') {
      outer.push(scope);
      scope = newScope(scope.clause);
    }
    return result;
  });
}

function newScope(clause: string): Scope {
  return { command: { keyword: '' }, clause };
}

/** Moves on to the clause that a word begins, if it begins one. */
function enter(scope: Scope, word: string, previous: Token | undefined): boolean {
  const before = syntaxOf(previous);
  if (before === '.') return false;
  const isFirst = previous === undefined || before === ';';
  const isCommand = scope.command.keyword === '' && (isFirst || startsCommand(word, before, scope));
  if (isCommand && word !== 'with') scope.command.keyword = word;
  if (!isCommand && !continuesCommand(word, before, scope)) return false;
  scope.clause = word;
  return true;
}

function startsCommand(word: string, before: string, { clause }: Scope): boolean {
  if (word === 'with') return before === '(';
  // Only a CTE can change data. Elsewhere these words may be columns.
  return word === 'select' || (COMMANDS.has(word) && clause === 'with');
}

/** The `FROM` in `EXTRACT(day FROM due)` is in no command, and that of `IS DISTINCT FROM` is an operator. */
function continuesCommand(word: string, before: string, { command }: Scope): boolean {
  if (command.keyword === '') return word === 'join';
  if (word === 'from') return before !== 'distinct';
  if (word === 'values') return before !== '=';
  return word === 'select' || CLAUSES.has(word);
}
