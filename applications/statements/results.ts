/** Puts the reply to a statement into a few words. */
import { clipWords, plural, type Verb } from '../../runner/index.js';
import type { Reply } from '../../src/control/statements.js';
import { hide } from '../../src/secrets/hide.js';
import { isCompound } from './redis-keys.js';
import type { Values } from './values.js';

const MOST_VALUES = 3;
const LONGEST_ERROR = 100;
const STATUS = /^(OK|QUEUED|PONG)$/;
/** The states of errors whose message the application's own code in the database has written. */
const RAISED = /^(P0|45)/;
const CONSTRAINT = /(?:constraint "|for key ')(?<name>[\w.]+)["']$/;

export function resultOfSql({ rows, values: row = [] }: Reply, verb: Verb, values: Values): string | undefined {
  if (rows === undefined || ['begin', 'commit', 'rollback'].includes(verb)) return undefined;
  if (rows === 0) return verb === 'other' ? undefined : 'no rows';
  const isRead = verb === 'select' || verb === 'lock';
  const isTelling = row.length === 1 || row.some((value) => value === null || values.mayShow(value));
  if (!isRead || rows > 1 || row.length > MOST_VALUES || !isTelling) return plural(rows, 'row');
  return row.map((value) => values.literal(value)).join(', ');
}

export function resultOfCommand({ values: all }: Reply, values: Values): string | undefined {
  if (all === undefined) return undefined;
  if (all.length === 0) return 'empty';
  const words = all.slice(0, MOST_VALUES).map((value) => {
    if (value === null) return 'nil';
    return STATUS.test(value) ? value : values.literal(value);
  });
  return [...words, ...(all.length > MOST_VALUES ? ['…'] : [])].join(', ');
}

/** A message can quote data in any way, so it is shown only as far as it consists of plain words. */
export function resultOfError({ code, message }: NonNullable<Reply['error']>, values: Values): string {
  const words = hide(message).split(' ');
  const end = RAISED.test(code) ? 0 : words.findIndex((word, i) => !isProse(word, i));
  if (end === -1) return `ERROR: ${clipWords(words.join(' '), LONGEST_ERROR)}`;
  const rest = words.slice(end).join(' ');
  const constraint = code.startsWith('23') ? CONSTRAINT.exec(hide(message))?.groups?.['name'] : undefined;
  const ending = constraint === undefined ? values.standIn(rest) : `(${constraint})`;
  return `ERROR: ${clipWords([...words.slice(0, end), ending].join(' '), LONGEST_ERROR)}`;
}

/** An error of Redis begins with a word in capitals. */
function isProse(word: string, position: number): boolean {
  if (position === 0 && /^[A-Z]{3,12}$/.test(word)) return true;
  return isCompound(word.replace(/[,;]$/, ''));
}
