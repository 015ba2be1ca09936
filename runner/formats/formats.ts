import { stripVTControlCharacters } from 'node:util';
import { FaultlineError } from '../../src/errors.js';
import { jsonOf } from '../../src/history/json.js';
import type { Op } from '../../src/history/op.js';
import type { ReadOp } from '../../src/history/table/index.js';
import { gapMarkOf } from './gap-marks.js';
import { isOperationRecord, type Fields } from './fields.js';
import type { ImportOptions } from './import/assemble.js';
import type { LineEvents } from './import/jepsen-lines.js';
import { afterBlanks, endOfBrackets, piecewise } from './import/pieces.js';
import type { SessionList } from './import/session-list.js';
import { eachLine, readLines } from './lines.js';
import { readBatches, type ReadResult } from './read-history.js';

/** The beginning of a file, by which its format is detected. */
interface Sample {
  readonly name: string;
  readonly text: string;
  /** The text after leading white space, commas and EDN comments. */
  readonly start: string;
}

type Batches = AsyncIterable<readonly Op[]>;

interface Sessions {
  readonly read: (chunks: AsyncIterable<Uint8Array>, options: ImportOptions) => Promise<SessionList>;
  /** The value of a register before its first write. */
  readonly initial?: unknown;
}

/**
 * A history format. Readers and writers of other tools' formats are imported on demand, to keep the start of `check`
 * short.
 */
interface Format {
  /** Shown when no format matches a file. */
  readonly example: string;
  readonly looksLike: (sample: Sample) => boolean;
  /** Reads events as a stream. `onTorn` receives a last line that was cut off while it was written. */
  readonly open: (
    chunks: AsyncIterable<Uint8Array>,
    options: ImportOptions,
    onTorn: (torn: ReadResult['torn']) => void,
  ) => Promise<Batches>;
  /** Set if the format records sessions of transactions over registers, but no real time. */
  readonly sessions?: Sessions;
  /** Loads the function that writes one event as a line. Without it, `convert --to` does not offer the format. */
  readonly writer?: () => Promise<(op: Op) => string>;
}

// How the formats begin.
const JSON_OBJECT = /^\{\s*"/;
const EMPTY_OBJECT_OR_NOTHING = /^(\{\s*\}|$)/;
const LIST_OF_JSON_OBJECTS = /^\[\s*\{\s*"/;
/** `[[{"name":`, which is not EDN. The first inner lists may be empty. */
const NESTED_JSON_OBJECTS = /^\[\s*(\[\s*\]\s*,\s*)*(\[\s*)+\{\s*"[^"]*"\s*:/;
/** The fields that dbcop's command writes before its sessions, up to the first bracket of those. */
const DBCOP_WRAPPER = /^\{\s*("(params|info|start|end)"\s*:[^[]{0,2000})?"data"\s*:\s*(?=\[)/;
/** The first transaction of dbcop's sessions. */
const DBCOP_SESSIONS = /^\[\s*(\[\s*\]\s*,\s*)*\[\s*\{[^[{]{0,200}"events"\s*:/;
const EMPTY_LIST = /^\[\s*\]/;
/** A line after which JSON must go on. */
const OPEN_LINE = /[{[,]$/;
/** A collection, a tag, metadata, a comment, or nothing. */
const EDN_FORM = /^([{[(#^;]|$)/;
/** `0 :invoke :write`, perhaps after the time stamp of a CI service. */
const TEXT_EVENT = /^(\[?\d{4}-[\d\-T :.,]+Z?\]?\s+)?[\w:"]\S*\s+:[a-z]+\s+(:\S|nil\b)/;
/** An event as a tuple or a map. Its error may quote a line of a log. */
const FIRST_EVENT = /^[[(\s]*([\w:]+\s+:[a-z]+\s+:|(#[\w.]+\s*)?\{\s*:|\{[^]{0,4000}?"(f|value)"\s*:)/;
/** `w(` */
const PLUME_STEP = /^[rw]\s*\(/;
/** `w 7 1`, perhaps after separators. */
const AWDIT_STEP = /^([-=]+\s+)*[rw]\s+-?\d+\s+-?\d/;
/** At least four names with the same separator: `process,type,f,value`. */
const TABLE_HEADER = /^"?[\w ]+"?([,;\t])("?[\w ]+"?\1){2,}"?[\w ]+"?\r?\n/;
/** A line with which any of the formats could begin. */
const MAY_BEGIN_HISTORY = /^\s*(\[\s*$|[[{]+\s*[":{]|\{\s*$|[\drw])/;

function isNdjson({ start, name }: Sample): boolean {
  if (JSON_OBJECT.test(start)) return true;
  return EMPTY_OBJECT_OR_NOTHING.test(start) && !name.endsWith('.edn');
}

function isJson({ start, name }: Sample): boolean {
  if (LIST_OF_JSON_OBJECTS.test(start) || NESTED_JSON_OBJECTS.test(start)) return true;
  if (isIndentedJson(start) || hasOperations(start)) return true;
  return EMPTY_LIST.test(start) && name.endsWith('.json');
}

/** Whether the first object goes on in the next line, as jq prints it. */
function isIndentedJson(start: string): boolean {
  const firstLine = start.slice(0, start.indexOf('\n') + 1).trimEnd();
  return JSON_OBJECT.test(start) && OPEN_LINE.test(firstLine);
}

/** Whether the first line is a whole operation, which the reader of NDJSON does not take. */
function hasOperations(start: string): boolean {
  try {
    return isOperationRecord(JSON.parse(start.slice(0, endOfBrackets(start, 0))) as Fields);
  } catch {
    return false;
  }
}

function isEdn(sample: Sample): boolean {
  return EDN_FORM.test(sample.start) && !isNdjson(sample) && !isJson(sample);
}

function isJepsenText({ start }: Sample): boolean {
  return TEXT_EVENT.test(stripVTControlCharacters(start.slice(0, 1000)));
}

function isJepsenLog(sample: Sample): boolean {
  if (FIRST_EVENT.test(sample.start.slice(0, 5000))) return false;
  // `jepsen.util ` or `j.core:`. It is built only here, because a Unicode class would slow the start of every check.
  const jepsenLogger = /j(epsen)?\.(util|print|core|cli)([ "\]\p{Cc}]|:[\s\d\p{Cc}])/u;
  return jepsenLogger.test(sample.text) && !isJepsenText(sample);
}

const EVENT_FORMATS = {
  ndjson: {
    example: '{"process":0,"type":"invoke","f":"write","value":3}, one per line',
    looksLike: isNdjson,
    open: async (chunks, options, onTorn) => {
      if (options.keyed !== true) return readBatches(chunks, options.source, onTorn, options);
      const { keySplitter } = await import('./import/keyed-lines.js');
      return readBatches(chunks, options.source, onTorn, options, keySplitter(options));
    },
    writer: async () => ndjsonLine,
  },
  json: {
    example: '[{"process":0,"type":"invoke","f":"write","value":3}, ...]',
    looksLike: isJson,
    open: async (chunks, options) => {
      const { JsonEvents } = await import('./import/jepsen-json.js');
      return piecewise(chunks, new JsonEvents(options), options.source, options.timer);
    },
  },
  edn: {
    example:
      '{:process 0, :type :invoke, :f :write, :value 3}, one after the other or in one vector; or [0 :invoke :write 3]',
    looksLike: isEdn,
    open: async (chunks, options) => {
      const { EdnEvents } = await import('./import/jepsen-edn.js');
      return piecewise(chunks, new EdnEvents(options), options.source, options.timer);
    },
    writer: async () => (await import('./write-edn.js')).ednLine,
  },
  'jepsen-log': {
    example: 'INFO [jepsen worker 0] jepsen.util: 0 :invoke :write 3, among other lines',
    looksLike: isJepsenLog,
    open: async (chunks, options, onTorn) => {
      const { LogEvents } = await import('./import/jepsen-lines.js');
      return linewise(chunks, new LogEvents(options), options, onTorn);
    },
  },
  'jepsen-txt': {
    example: '0 :invoke :write 3, one per line',
    looksLike: isJepsenText,
    open: async (chunks, options, onTorn) => {
      const { TextEvents } = await import('./import/jepsen-lines.js');
      return linewise(chunks, new TextEvents(options), options, onTorn);
    },
  },
} satisfies Record<string, Format>;

function ofSessions(sessions: Sessions): Pick<Format, 'open' | 'sessions'> {
  async function* batches(chunks: AsyncIterable<Uint8Array>, options: ImportOptions): Batches {
    yield* (await sessions.read(chunks, options)).events(options.timer);
  }
  return { sessions, open: async (chunks, options) => batches(chunks, options) };
}

const SESSION_FORMATS = {
  plume: {
    example: 'w(7,1,0,3) for key, value, session and transaction, one per line',
    looksLike: ({ start }) => PLUME_STEP.test(start),
    ...ofSessions({ read: async (...input) => (await import('./import/sessions.js')).readPlume(...input), initial: 0 }),
  },
  awdit: {
    example: 'w 7 1 for key and value, one per line, with ----- between transactions and ===== between sessions',
    looksLike: ({ start }) => AWDIT_STEP.test(start),
    ...ofSessions({
      read: async (...input) => (await import('./import/sessions.js')).readAwdit(...input),
      initial: null,
    }),
  },
  dbcop: {
    example: '[[{"events":[{"Write":{"variable":7,"version":1}}],"committed":true}, ...], ...], a list of sessions',
    looksLike: ({ start }) => DBCOP_SESSIONS.test(start.replace(DBCOP_WRAPPER, '')),
    ...ofSessions({ read: async (...input) => (await import('./import/dbcop.js')).readDbcop(...input), initial: null }),
  },
} satisfies Record<string, Format>;

/** The formats that list events in the order in which they happened. */
export type EventFormat = keyof typeof EVENT_FORMATS;
export type HistoryFormat = EventFormat | keyof typeof SESSION_FORMATS;

/** The formats whose records have no meaning without a map. */
export const MAPPED_FORMATS = ['csv', 'lines'] as const;
export type RecordFormat = HistoryFormat | (typeof MAPPED_FORMATS)[number];

/** The history formats by name. If several match a file, the last one wins: add a more specific format at the end. */
export const FORMATS: Readonly<Record<HistoryFormat, Format>> = { ...EVENT_FORMATS, ...SESSION_FORMATS };
export const FORMAT_NAMES = Object.keys(FORMATS) as readonly HistoryFormat[];

/** How to read a format that records sessions, but no real time. Undefined for any other. */
export function sessionsOf(format: RecordFormat): Sessions | undefined {
  return format === 'csv' || format === 'lines' ? undefined : FORMATS[format].sessions;
}

/** The number of bytes that is first used to detect a format. */
export const SAMPLE_BYTES = 64 * 1024;
/** How many characters a sample needs after its blanks and comments to tell the formats apart. */
const MIN_SAMPLE_CHARS = 256;

function sampleOf(bytes: Buffer, name: string): Sample {
  const text = bytes.toString();
  return { name, text, start: text.slice(afterBlanks(text, 0)) };
}

/** The format of a plain text with these first bytes, or undefined if none matches or more bytes are needed. */
export function formatIn(bytes: Buffer, name: string, isAll: boolean): HistoryFormat | undefined {
  const sample = sampleOf(bytes, name);
  const isTooShort = sample.start.length < MIN_SAMPLE_CHARS || sample.start.startsWith(';');
  if (isTooShort && !isAll) return undefined;
  return FORMAT_NAMES.findLast((format) => FORMATS[format].looksLike(sample));
}

/** Detects the format of a plain text by its first bytes. Throws FaultlineError `history-format` (usage). */
export function detectFormat(bytes: Buffer, name: string): HistoryFormat {
  const detected = formatIn(bytes, name, true);
  if (detected !== undefined) return detected;
  const { text, start } = sampleOf(bytes, name);
  const message = `${name}: unrecognized history format; the file begins with ${JSON.stringify(start.slice(0, 40))}`;
  throw new FaultlineError('history-format', message, {
    kind: 'usage',
    hint: titleHint(text, name) ?? formatHint(start),
  });
}

function formatHint(start: string): string {
  if (TABLE_HEADER.test(start.slice(0, 1000))) return TABLE_HINT;
  const examples = FORMAT_NAMES.map((format) => `${format}: ${FORMATS[format].example}`).join('; ');
  return `Specify the format with --format, or rewrite the history in a supported one. The formats are ${examples}.`;
}

const TABLE_HINT = 'It looks like a table, which can be read with --map.';

/** The remedy if a history begins after a few other lines, such as a title or the fence of Markdown. */
function titleHint(text: string, name: string): string | undefined {
  const lines = text.slice(0, SAMPLE_BYTES).split('\n', 20);
  for (const [i, line] of lines.entries()) {
    if (!MAY_BEGIN_HISTORY.test(line)) continue;
    const format = formatIn(Buffer.from(lines.slice(i).join('\n')), name, true);
    if (format) return `From line ${i + 1} it looks like ${format}. Remove the lines around the history.`;
  }
  return undefined;
}

/** An event as one JSON object, its fields always in the same order. */
export function ndjsonLine(op: ReadOp): string {
  const { index, time, process, type, f, value, key, node, routed, readOnly, final, pauseMs, error } = op;
  const gap = gapMarkOf(op);
  const marks = { routed, readOnly, final, pauseMs, ...(gap && { [gap]: true }) };
  return jsonOf({ index, time, process, type, f, value, key, node, ...marks, error, requests: op.requests });
}

async function* linewise(
  chunks: AsyncIterable<Uint8Array>,
  events: LineEvents,
  { source, timer }: ImportOptions,
  onTorn: (torn: ReadResult['torn']) => void,
): Batches {
  for await (const lines of readLines(chunks, source))
    yield eachLine(lines, timer, (line) => events.read(line.text, line.number, line.terminated));
  onTorn(events.end());
}
