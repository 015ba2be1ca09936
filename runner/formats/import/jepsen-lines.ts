import { stripVTControlCharacters } from 'node:util';
import { FaultlineError } from '../../../src/errors.js';
import { TRANSACTION } from '../../../src/history/changes.js';
import type { Op } from '../../../src/history/op.js';
import { isNamedClient } from '../../../src/history/table/index.js';
import { errorIn, errorOf } from '../broker-fields.js';
import type { ReadResult } from '../read-history.js';
import type { ForeignEvent } from './foreign-event.js';
import { Assembler, type ImportOptions } from './assemble.js';
import { EdnReader, plain } from './edn.js';
import { opType } from './event-of.js';
import { RunWatch } from './run-watch.js';
import { formatError, type Place } from './text-error.js';

/** Process, type and name, then the value and an optional error: `94  :fail :write  0 :conn-not-ready`. */
const EVENT = /^(\d+|:\S+|"[^"]+"|[A-Za-z]\S*)\s+:([a-z]+)(?:\s+(?::(\S+)|(nil)\b)|\t([^\t]+)(?=\t))\s*([^]*)$/;
/** A process and a type at the start of a text, even if the rest is damaged. */
const BEGINS_LIKE_EVENT = /^("[^"]+"|\S+)(\t:[a-z]+\t|\s+:(invoke|ok|fail|info)(\s|$))|^\d+\s+:/;
/** A process number, a type and a name, at the start of a text or separated by a tab anywhere in it. */
const HAS_EVENT = /(^\d+\s+|\d\t):(invoke|ok|fail|info)\s+:\S/;
/** The logger that Jepsen writes events with, in any layout. Some forks put a time in brackets before the event. */
const LOGGER = /\bj(?:epsen)?\.(?:util|print)(?::\d+)?[\]:]?\s+(?:[-:|]\s+)?(?:\[[\d\s]+\]\s*)?/;
/** What Jepsen logs before the first event of a run or after its last. */
const BOUNDARY = /\bj(?:epsen)?\.(?:core|util)\b\W+(?:Running test|Relative time begins|Run complete|Analyzing)/;
/** How old versions begin a final report that repeats events without any prefix. */
const REPORT = /linearizable|^\W*(FAIL in|Analysis|History)/i;
/** The beginning of an event in the middle of a line. */
const NEXT_EVENT = /(?<=\s)\d+\s+:(invoke|ok|fail|info)\s+:[a-z]/;
/** What CI services put before each line. */
const TIMESTAMP = /^\[?\d{4}-\d\d-\d\d[T ][\d:.,]+Z?\]?\s+/;
/** A failed or unknown operation: ` :info `. */
const UNSUCCESSFUL = /\s:(info|fail)\s/;
/** A fifth column, or Jepsen's words for an exception. */
const HAS_ERROR = /(\t[^\t]*){4}|\sindeterminate:/;
const ENDS_WITH_KEYWORD_COLUMN = /\t:\S+$/;
/** A successful event that ends before its value, or within nil, true or false: `3 :ok :read ni`. */
const ENDS_BEFORE_VALUE = /^\S+\s+:ok\s+\S+(\s+(-|:|ni?|tr?u?|fa?l?s?))?$/;
/** A number or keyword at the end, which may have been longer. */
const ENDS_WITH_OPEN_TOKEN = /(\d|:[^\s\])}"]+)$/;
const STRINGS = /"[^"]*"/g;
const STRINGS_AND_REST = /"[^"]*"|[^"]+/g;
const DIGITS = /^\d+$/;
const OUTER_QUOTES = /^"|"$/g;
const COLON_OR_OUTER_QUOTES = /^:|^"|"$/g;
/** After a value, a tab or a keyword begins an error. */
const BEGINS_ERROR = /^( *\t|\s+:)/;
/** One column that begins with a keyword: `:timed-out`. */
const KEYWORD_COLUMN = /^:[^\t]*$/;

const OWN_LINES = 'Put each event on a line of its own.';

/** A reader for histories with one event per line. */
export interface LineEvents {
  /** Returns the line's event, if any. Throws FaultlineError `history-format` (usage) with the position. */
  read(line: string, number: number, terminated?: boolean): Op | undefined;
  /** Returns the last line if it was cut off. Throws FaultlineError `history-format` (usage) if a log has no event. */
  end(): ReadResult['torn'];
}

/** Reads the events in jepsen.log or in the console output of a run, as text or as JSON. Other lines are skipped. */
export class LogEvents implements LineEvents {
  readonly #source: string;
  readonly #events: EventLines;
  #hasEvents = false;
  /** The line at which the run ended. */
  #endOfRun: number | undefined;
  /** The first line that has an event but not Jepsen's logger. */
  #strayLine: number | undefined;
  /** Whether a final report has begun since the last event. Its copies of events are harmless. */
  #isInReport = false;
  #lastEvent = '';

  constructor(options: ImportOptions) {
    this.#source = options.source;
    this.#events = new EventLines(options);
  }

  read(line: string, number: number, terminated = true): Op | undefined {
    const text = loggedText(line);
    const logger = LOGGER.exec(text);
    const from = logger === null ? 0 : logger.index + logger[0].length;
    const message = text.slice(from);
    const isEvent = logger !== null && BEGINS_LIKE_EVENT.test(message);
    if (!isEvent) {
      this.#noteOtherLine(text, number, terminated);
      return undefined;
    }
    this.#assertSameRun(message, number);
    this.#assertNoStray();
    if (hasSecondEvent(message)) throw this.#error(number, 'two events on one line', OWN_LINES);
    this.#hasEvents = true;
    this.#isInReport = false;
    this.#lastEvent = message;
    return this.#events.read(message, { line: number, column: from + 1 }, terminated);
  }

  end(): ReadResult['torn'] {
    if (!this.#isInReport) this.#assertNoStray();
    if (this.#hasEvents) return this.#events.torn;
    const hint =
      'The run may have ended before its first operation. Event lines look like ' +
      '"INFO [jepsen worker 1] jepsen.util: 1 :invoke :cas [0 1]".';
    throw this.#error(1, 'no event line', hint);
  }

  #noteOtherLine(text: string, number: number, terminated: boolean): void {
    if (this.#hasEvents && BOUNDARY.test(text)) this.#endOfRun ??= number;
    else if (terminated && this.#isStray(text)) this.#strayLine ??= number;
    else if (this.#strayLine === undefined && REPORT.test(text)) this.#isInReport = true;
    const isCutOff = !terminated && this.#endOfRun === undefined && text !== '';
    if (isCutOff) this.#events.torn = { line: number, text };
  }

  /** A bare copy of the last event says nothing new. */
  #isStray(text: string): boolean {
    return text !== this.#lastEvent && HAS_EVENT.test(text.replaceAll('\\t', '\t'));
  }

  /** Only the nemesis may go on after the end of the run. */
  #assertSameRun(message: string, number: number): void {
    if (this.#endOfRun === undefined || message.startsWith(':nemesis')) return;
    const hint = `Split the log at line ${this.#endOfRun}, and check each run separately.`;
    throw this.#error(number, 'the events of a second run begin here', hint);
  }

  #assertNoStray(): void {
    if (this.#strayLine === undefined) return;
    const isAfterRun = this.#endOfRun !== undefined && this.#endOfRun < this.#strayLine;
    if (isAfterRun) return;
    const hint = 'Restore the line, remove it if it only repeats an event, or pass the history.edn of this run.';
    throw this.#error(this.#strayLine, 'an event that is damaged or lacks the name of its logger, jepsen.util', hint);
  }

  #error(line: number, message: string, hint: string): Error {
    return formatError(this.#source, { line }, message, hint);
  }
}

function hasSecondEvent(message: string): boolean {
  const logger = message.search(LOGGER);
  return logger >= 0 && HAS_EVENT.test(message.slice(logger));
}

/** Returns a line of a log without colors, and a record of --logging-json or of Docker's logs as a line of text. */
function loggedText(line: string): string {
  const text = withoutColors(line).trimEnd();
  const start = text.endsWith('}') ? text.indexOf('{"') : -1;
  if (start < 0 || LOGGER.test(text.slice(0, start))) return text;
  try {
    const { logger_name, logger, message, log } = JSON.parse(text.slice(start)) as Readonly<Record<string, unknown>>;
    const parts = [logger_name ?? logger, message ?? log].filter((part) => typeof part === 'string');
    return parts.length === 0 ? text : withoutColors(parts.join(': ')).trimEnd();
  } catch {
    return text;
  }
}

/** An escape sequence within a string is part of a value, and stays. */
function withoutColors(line: string): string {
  if (!line.includes('\u001b')) return line;
  return line.replace(STRINGS_AND_REST, (part) => (part.startsWith('"') ? part : stripVTControlCharacters(part)));
}

/** Reads Jepsen's history.txt (tab-separated) and Knossos logs (space-separated). */
export class TextEvents implements LineEvents {
  readonly #events: EventLines;
  readonly #runs: RunWatch;
  /** Jepsen prints errors without quotes, so the message of an exception can run over several lines. */
  #isInError = false;

  constructor(options: ImportOptions) {
    this.#events = new EventLines(options);
    this.#runs = new RunWatch(options.source);
  }

  read(line: string, number: number, terminated = true): Op | undefined {
    const whole = withoutColors(line);
    const text = whole.replace(TIMESTAMP, '').trim();
    if (text === '' || text.startsWith(';')) return undefined;
    const continuesError = this.#isInError && !BEGINS_LIKE_EVENT.test(text) && !HAS_EVENT.test(text);
    if (continuesError) return undefined;
    // A keyword is a whole error.
    this.#isInError = UNSUCCESSFUL.test(text) && HAS_ERROR.test(whole) && !ENDS_WITH_KEYWORD_COLUMN.test(text);
    const op = this.#events.read(text, { line: number, column: whole.indexOf(text) + 1 }, terminated);
    if (op !== undefined) this.#runs.add(op, number);
    return op;
  }

  end(): ReadResult['torn'] {
    return this.#events.torn;
  }
}

/** Assembles events from their text. */
class EventLines {
  torn: ReadResult['torn'];
  readonly #options: ImportOptions;
  readonly #assembler: Assembler;

  constructor(options: ImportOptions) {
    this.#options = options;
    this.#assembler = new Assembler(options);
  }

  read(text: string, place: Required<Place>, terminated: boolean): Op | undefined {
    return terminated ? this.#assembler.add(this.#event(text, place)) : this.#readUnterminated(text, place);
  }

  /** Reads a last line without a line end, unless it was cut off. */
  #readUnterminated(text: string, place: Required<Place>): Op | undefined {
    // Several lines without their line ends would look like one that was cut off.
    if (NEXT_EVENT.test(text.replace(STRINGS, '""')))
      throw formatError(this.#options.source, { line: place.line }, 'two events on one line', OWN_LINES);
    const torn = { line: place.line, text: text.slice(0, 200) };
    const event = attempt(() => this.#event(text, place));
    if (event === undefined || ENDS_BEFORE_VALUE.test(text)) {
      this.torn = torn;
      return undefined;
    }
    // Editors also save files without a last line end, so a line that may be whole is kept.
    if (event.type === 'ok' && ENDS_WITH_OPEN_TOKEN.test(text.slice(-200))) this.torn = { ...torn, isKept: true };
    return this.#assembler.add(event);
  }

  #event(text: string, { line, column }: Required<Place>): ForeignEvent {
    const { source, isOperation = () => false } = this.#options;
    const [, who, kind = '', keyword, nil, other = '', rest = ''] = EVENT.exec(text) ?? [];
    if (who === undefined) {
      const message = `expected "process :type :name value", found ${JSON.stringify(text.slice(0, 60))}`;
      throw formatError(source, { line, column }, message, 'An event line looks like "1  :invoke  :write  3".');
    }
    const process = DIGITS.test(who) ? Number(who) : who.replace(COLON_OR_OUTER_QUOTES, '');
    const type = opType(kind, source, { line });
    const f = nil === undefined ? (keyword ?? other.replace(OUTER_QUOTES, '')) : TRANSACTION;
    const isClient = typeof process === 'number' || isNamedClient(process, { type: 'invoke', f }, false, isOperation);
    // Nemesis values are often not valid EDN.
    if (!isClient) return { process, type, f, value: rest === '' || rest === 'nil' ? null : rest, place: { line } };
    const reader = new EdnReader(rest, { source, begins: { line, column: column + text.length - rest.length } });
    const { value, reason } = type === 'fail' || type === 'info' ? failureIn(reader, rest) : valueIn(reader, rest);
    const error = errorOf(errorIn({ type, f, value, error: reason }));
    return { process, type, f, value, place: { line }, ...(error === undefined ? {} : { error }) };
  }
}

interface Outcome {
  readonly value: unknown;
  readonly reason?: unknown;
}

function valueIn(reader: EdnReader, text: string): Outcome {
  const value = reader.peek() === undefined ? null : plain(reader.next());
  const rest = text.slice(reader.at);
  if (reader.peek() === undefined) return { value };
  if (BEGINS_ERROR.test(rest)) return { value, reason: reasonIn(rest.trim()) };
  throw reader.error('unexpected text after the value', reader.at, 'A tab must separate an error from the value.');
}

/** The value of a failed or unknown operation is that of its invocation, so an error may stand in its place. */
function failureIn(reader: EdnReader, text: string): Outcome {
  if (text === '') return { value: null };
  const value = KEYWORD_COLUMN.test(text) ? undefined : attempt(() => plain(reader.next()));
  const rest = text.slice(value === undefined ? 0 : reader.at).trim();
  return { value: value ?? null, reason: rest === '' ? undefined : reasonIn(rest) };
}

/** Reads an error as EDN if it is one form, and as text otherwise. */
function reasonIn(text: string): unknown {
  const reader = new EdnReader(text, { source: '' });
  const form = attempt(() => plain(reader.next()));
  return reader.at === text.length && form !== undefined ? form : text;
}

/** Returns undefined if the text is malformed. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof FaultlineError) return undefined;
    throw error;
  }
}
