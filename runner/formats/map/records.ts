/** Splits a file into records, without interpreting them. */
import { withExactIntegers } from '../../../src/history/data.js';
import type { ReadOp } from '../../../src/history/table/index.js';
import { usageError } from '../../../src/options/option-spec.js';
import { MAP } from '../ascii.js';
import { formatIn, type HistoryFormat, type RecordFormat } from '../formats.js';
import { EdnEvents } from '../import/jepsen-edn.js';
import { LogEvents, TextEvents, type LineEvents } from '../import/jepsen-lines.js';
import { afterBlanks, endOfBrackets, piecewise } from '../import/pieces.js';
import type { Place } from '../import/text-error.js';
import { locateJsonError, tornLine } from '../json-error.js';
import { readLines, type Line } from '../lines.js';
import { peeked } from '../plain-text.js';
import type { ReadResult } from '../read-history.js';
import type { ReadTimer } from '../read-timer.js';
import { firstLineAsHeader, headerIn } from './csv-header.js';
import { csvRecords } from './csv-records.js';
import { JsonRecords } from './json-records.js';
import { parseRecord } from './parse-record.js';
import type { RecordBatches, SourceRecord } from './source-record.js';

type Chunks = AsyncIterable<Uint8Array>;

/** A first object that is longer than this is taken for the whole file. */
const SAMPLE_BYTES = 2 ** 20;
const JSON_START = /^(\[[\s[\],]*)?\{\s*"[^"\n]*"\s*:|^\[\s*(\[\s*["\d][^\n\]]*,|\]\s*$)/;
/** A map with keywords, or a tuple such as `[0 :invoke`. Many logs begin their lines with a bracket too. */
const EDN_START = /^([[(\s]|;.*\n)*((#[\w./:-]+\s*)?\{\s*:|\[[\w:]+\s+:\w)/;
const EDN_NAME = /\.edn(\.gz)?$/;
const LIST_OF_RECORDS = /"\s*:\s*\[\s*[{[]/;

export interface RecordOptions {
  readonly name: string;
  readonly format?: RecordFormat | undefined;
  readonly timer?: ReadTimer | undefined;
  /** Receives a last line that was cut off, or may have been. */
  readonly onTorn?: (torn: ReadResult['torn']) => void;
}

/** Opens plain text as records. This and the iteration throw usage errors. */
export async function openRecords(
  chunks: Chunks,
  options: RecordOptions,
): Promise<{ readonly format: RecordFormat; readonly records: RecordBatches }> {
  const { head, all } = await peeked(chunks, SAMPLE_BYTES);
  const sample = head.toString();
  const format = options.format ?? recordFormatOf(sample, formatIn(head, options.name, true), options.name);
  return { format, records: recordsIn(all, format, sample, options) };
}

/** `usual` is the format as which the file would be read without a map. */
function recordFormatOf(sample: string, usual: HistoryFormat | undefined, name: string): RecordFormat {
  if (usual === 'jepsen-log' || usual === 'jepsen-txt') return usual;
  const start = sample.slice(afterBlanks(sample, 0));
  if (hasJsonLines(start)) return 'ndjson';
  if (JSON_START.test(start)) return 'json';
  if (EDN_START.test(start) || EDN_NAME.test(name)) return 'edn';
  return headerIn(sample) === undefined ? 'lines' : 'csv';
}

function hasJsonLines(start: string): boolean {
  const end = start.trimEnd().indexOf('\n');
  return end > 0 && '{['.includes(start.charAt(0)) && locateJsonError(start.slice(0, end)) === undefined;
}

/** Whether a JSON text is a single object with a list of records. */
function isWrapped(sample: string): boolean {
  const text = sample.trim();
  if (!text.startsWith('{') || !LIST_OF_RECORDS.test(text)) return false;
  const end = endOfBrackets(text, 0);
  return end < 0 || end === text.length;
}

function recordsIn(chunks: Chunks, format: RecordFormat, sample: string, options: RecordOptions): RecordBatches {
  const { name, timer, onTorn } = options;
  switch (format) {
    case 'ndjson':
      return lineRecords(chunks, name, (line) => {
        const torn = tornLine(line);
        if (torn === undefined) return parseRecord(line.text, name, line.number);
        onTorn?.(torn);
        return undefined;
      });
    case 'lines':
      return lineRecords(chunks, name, ({ text, number, terminated }) => {
        if (!terminated) onTorn?.({ line: number, text, isKept: true });
        return text;
      });
    case 'json':
      return piecewise(chunks, new JsonRecords(name, isWrapped(sample)), name, timer);
    case 'csv':
      return csvRecords(chunks, name, headerIn(sample) ?? firstLineAsHeader(sample), timer);
    case 'edn':
      return ednRecords(chunks, options);
    case 'jepsen-log':
      return jepsenRecords(chunks, new LogEvents({ source: name }), options);
    case 'jepsen-txt':
      return jepsenRecords(chunks, new TextEvents({ source: name }), options);
    default:
      throw usageError(`--map does not apply to the format ${format}`, 'Remove --map or --format.');
  }
}

/** `read` returns undefined for a line that is no record. */
async function* lineRecords(chunks: Chunks, name: string, read: (line: Line) => unknown): RecordBatches {
  for await (const lines of readLines(chunks, name)) yield recordsOfLines(lines, read);
}

function* recordsOfLines(lines: readonly Line[], read: (line: Line) => unknown): Generator<SourceRecord> {
  for (let n = 0; n < lines.length; n++) {
    const line = lines[n] as Line;
    const isBlank = line.text.charCodeAt(0) !== MAP && line.text.trim() === '';
    const data = isBlank ? undefined : read(line);
    if (data !== undefined) yield { data, line: line.number };
  }
}

async function* jepsenRecords(chunks: Chunks, events: LineEvents, { name, onTorn }: RecordOptions): RecordBatches {
  yield* lineRecords(chunks, name, ({ text, number, terminated }) => {
    const op = events.read(text, number, terminated);
    return op && withExactIntegers(withoutNotes(op));
  });
  onTorn?.(events.end());
}

/** What the reader has noted about an event is no field of its record. */
function withoutNotes({ isAlone: _isAlone, discrepancy: _discrepancy, ...event }: ReadOp): ReadOp {
  return event;
}

async function* ednRecords(chunks: Chunks, { name, timer }: RecordOptions): RecordBatches {
  const records: SourceRecord[] = [];
  const read = (fields: unknown, place: Place): undefined => {
    records.push({ data: withExactIntegers(fields), ...place });
  };
  const parser = new EdnEvents(
    { source: name },
    { read, add: ({ place, ...event }) => read(event, place), end: () => [] },
  );
  for await (const _ of piecewise(chunks, parser, name, timer)) yield records.splice(0);
}
