/** Finds the line of an application's log that says what went wrong. */
import { stripVTControlCharacters } from 'node:util';
import { isRecord } from '../history/is-record.js';
import { isLine } from '../line-kinds.js';
import { lastOutput } from '../log-tail.js';
import { hide } from '../secrets/hide.js';

export interface LoggedError {
  /** One line, without secrets. */
  readonly text: string;
  /** Whether it names an exception or a missing table. Otherwise only a word such as "error" marks it. */
  readonly isDefinite: boolean;
  /** Set if it is about a missing table: the usual command for migrations, as far as the log shows the framework. */
  readonly migration?: string;
}

const MAX_LINES = 2000;
/** How much of a line is searched, and how much is shown. */
const READ_CHARS = 2000;
const SHOWN_CHARS = 300;

const MISSING_TABLE = [
  /\b(relation|table|table or view) \S+ (does not|doesn't) exist|\bno such table\b|Could not find table/i,
  /UndefinedTable|ER_NO_SUCH_TABLE|Base table or view not found|Invalid object name|Migrations are pending/,
  /\bdatabase \S+ does not exist|\bUnknown database\b|NoDatabaseError|PendingMigrationError/,
];
const MIGRATIONS: readonly (readonly [RegExp, string])[] = [
  [/django/i, 'python manage.py migrate'],
  [/ActiveRecord/, 'bin/rails db:prepare'],
  [/Illuminate|\b(local|production)\.ERROR/, 'php artisan migrate --force'],
  [/Doctrine/, 'bin/console doctrine:migrations:migrate -n'],
  [/prisma/i, 'npx prisma migrate deploy'],
  [/sqlalchemy/i, 'alembic upgrade head'],
  [/Ecto|Postgrex/, 'mix ecto.migrate'],
];
/** What follows an exception: the version of Node.js, a frame of Ruby, the query of PostgreSQL. */
const TRAILER = /^Node\.js v\d|:\d+:in |^LINE \d+:|^\[stacktrace\]/;
/** The message of the exception is on a later line. */
const LEADS_ON = /[:(]$/;
/** Laravel appends the whole exception to its message. */
const CONTEXT = / \{"(userId|exception)":.*/;
/** The levels of errors in JSON logs. Those of pino and Bunyan are numbers. */
const ERROR_LEVEL = /^("(err|fatal|crit)|[56]0$)/i;

const lacksTable = (line: string): boolean => MISSING_TABLE.some((pattern) => pattern.test(line));
const isNamed = (line: string): boolean => isLine(line, 'exception') || lacksTable(line);
const isNoise = (line: string): boolean => isLine(line, 'noise', 'aside', 'link', 'trailer');

/** The last exception in a log, or else the last line that speaks of an error. */
export function loggedError(log: string): LoggedError | undefined {
  const all = hide(stripVTControlCharacters(log)).split(/\r?\n/).slice(-MAX_LINES);
  const lines = all.map(plainLine).filter((line) => line.trim() !== '' && !isNoise(line));
  // An indented line is usually a detail of the one above it.
  const isDefinite = (line: string): boolean => /^\S/.test(line) && isNamed(line);
  const isError = (line: string): boolean => isLine(line, 'error', 'complaint') || isNamed(line);
  const definite = lines.findLastIndex(isDefinite);
  const at = definite >= 0 ? definite : lines.findLastIndex(isError);
  const [line, next = ''] = lines.slice(at).map((text) => text.trim());
  if (at < 0 || line === undefined) return undefined;
  const text = (LEADS_ON.test(line) ? `${line} ${next}` : line).replace(CONTEXT, '').trim();
  return {
    text: text.length > SHOWN_CHARS ? `${text.slice(0, SHOWN_CHARS)}…` : text,
    isDefinite: definite >= 0,
    ...(lacksTable(text) && { migration: migrationFor(log) }),
  };
}

function migrationFor(log: string): string {
  return MIGRATIONS.find(([framework]) => framework.test(log))?.[1] ?? 'npm run migrate';
}

/** Of a line in JSON, only an error's message is left. */
function plainLine(line: string): string {
  const entry = line.startsWith('{"') ? parsed(line) : undefined;
  if (!isRecord(entry)) return line.slice(0, READ_CHARS);
  const { level, severity, levelname, err, error, exception, stack, msg, message } = entry;
  const cause = err ?? error ?? exception ?? stack;
  const rank = level ?? severity ?? levelname;
  const isError = rank === undefined ? Boolean(cause) : ERROR_LEVEL.test(JSON.stringify(rank));
  if (!isError) return '';
  const text = firstString(isRecord(cause) ? cause['message'] : cause, msg, message);
  const kind = isRecord(cause) ? firstString(cause['type'], cause['name'], 'Error') : 'error';
  return text === undefined ? '' : `${kind}: ${text.trim().replace(/\s+/g, ' ').slice(0, READ_CHARS)}`;
}

const firstString = (...values: readonly unknown[]) => values.find((value) => typeof value === 'string');

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

/**
 * Continues a sentence about a program that has failed with the last lines of its output. Its error may be far above
 * them, because Ruby and Python flush their standard output last.
 */
export function quoteOfOutput(log: string, height: number): string {
  const tail = lastOutput(hide(stripVTControlCharacters(log)), height);
  if (tail === '') return '';
  const error = loggedError(log);
  const isAbove = error !== undefined && loggedError(tail)?.text !== error.text;
  const lines = tail.split('\n').map((line) => line.slice(0, SHOWN_CHARS));
  return ['. Its last output:', ...(isAbove ? [error.text, '…'] : []), ...lines].join('\n  ');
}

/** The same for a server. An exception replaces its trace, unless the server has gone on for long after it. */
export function quoteOfServer(log: string, height: number): string {
  const error = loggedError(log);
  if (error?.isDefinite !== true) return quoteOfOutput(log, height);
  const tail = lastOutput(log, height);
  if (loggedError(tail)?.text !== error.text) return quoteOfOutput(log, height);
  const last = tail.split('\n').map(plainLine).findLast(isMessage) ?? '';
  const isSame = last === '' || loggedError(last)?.text === error.text || error.text.includes(last.trim());
  const ending = isSame ? [] : [`and then: ${hide(last).slice(0, SHOWN_CHARS)}`];
  return ['. It logged:', error.text, ...ending].join('\n  ');
}

/** Whether a line says something of its own. */
const isMessage = (line: string): boolean => /^\[?\w/.test(line) && !isNoise(line) && !TRAILER.test(line);

/** The remedy for a table that a private copy lacks. */
export function hintForEmptyCopy(migration: string, isPrepared: boolean): string {
  const remedy = isPrepared
    ? 'The commands in prepare have run, but have not created this. Add the one that does.'
    : `Name the commands that prepare it in the test file, as in: export const prepare = '${migration}';`;
  return `The copy's database starts empty. ${remedy}`;
}
