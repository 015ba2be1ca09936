import type { Op, OpType, ProcessId } from '../../../src/history/op.js';
import { isNamedClient } from '../../../src/history/table/index.js';
import { errorIn } from '../broker-fields.js';
import type { ForeignEvent } from './foreign-event.js';
import { errorOf } from '../broker-fields.js';
import { Assembler, type ImportOptions } from './assemble.js';
import { EdnReader, plain } from './edn.js';
import { opType } from './event-of.js';
import { formatError, type Place } from './text-error.js';

/** Matches the console output of old Jepsen versions: `INFO  jepsen.util - 1 :invoke :cas [0 1]`. */
const LOG_EVENT = /^INFO\s+jepsen\.util\s+-\s+("[^"]+"|\S+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s+(.*)$/;
/**
 * `94  :fail :write  0 :conn-not-ready`, `1	:info	:txn	[[:append 9 2]]	:timeout`: Jepsen's history.txt, and Knossos's.
 */
const TEXT_EVENT = /^(\d+|:\S+|"[^"]+"|[A-Za-z]\S*)\s+:([a-z]+)\s+:(\S+)\s*(.*)$/;
const REASON = /^:[a-z]/;
/** The end of an event whose reason is prose, such as the message of an exception. That can run over several lines. */
const PROSE = /\t:(info|fail)\t[^\t]*\t[^\t]*\t[A-Za-z][^\t]*$/;
const BEGINS_LIKE_EVENT = /^\S+\t:/;

/** A reader for histories with one event per line. */
export interface LineEvents {
  /** Returns the line's event, if any. Throws FaultlineError `history-format` (usage) with the position. */
  read(line: string, number: number): Op | undefined;
  /** Throws FaultlineError `history-format` (usage) if there was no event at all. */
  end(): void;
}

/**
 * Reads events from the console log of an old Jepsen version, as in Porcupine's etcd corpus. Other lines (startup,
 * nemesis, the final report) are skipped.
 */
export function logEvents(options: ImportOptions): LineEvents {
  const assembler = new Assembler(options);
  let found = 0;
  return {
    read: (line, number) => {
      const text = line.trimEnd();
      const match = LOG_EVENT.exec(text);
      if (match === null) return undefined;
      found++;
      const [, who = '', type = '', f = '', rest = ''] = match;
      const process = processNamed(who);
      if (isOther(process, f, options)) return undefined;
      const place = { line: number, column: text.length - rest.length + 1 };
      // An error keyword may replace the value.
      const { value, error } = REASON.test(rest)
        ? { value: null, error: rest.slice(1) }
        : valueAndReason(rest, options.source, place);
      return assembler.add(
        event(process, opType(type, options.source, { line: number }), f, value, error, { line: number }),
      );
    },
    end: () => {
      if (found === 0)
        throw formatError(
          options.source,
          { line: 1 },
          'no event line',
          'Event lines look like "INFO  jepsen.util - 1 :invoke :cas [0 1]".',
        );
    },
  };
}

/**
 * Reads Jepsen's history.txt (tab-separated) and Knossos logs (space-separated). The fields are process, type, name,
 * value and an optional reason.
 */
export function textEvents(options: ImportOptions): LineEvents {
  const assembler = new Assembler(options);
  let isInProse = false;
  return {
    read: (line, number) => {
      const text = line.trimEnd();
      if (text === '' || text.startsWith(';') || (isInProse && !BEGINS_LIKE_EVENT.test(text))) return undefined;
      isInProse = PROSE.test(text);
      const match = TEXT_EVENT.exec(text);
      if (match === null)
        throw formatError(
          options.source,
          { line: number, column: 1 },
          `expected "process :type :name value", found ${JSON.stringify(text.slice(0, 60))}`,
          'An event line looks like "1  :invoke  :write  3".',
        );
      const [, who = '', type = '', f = '', rest = ''] = match;
      const process = processNamed(who);
      // Nemesis values are often not valid EDN.
      const { value, error } = isOther(process, f, options)
        ? { value: rest === '' ? null : rest, error: undefined }
        : valueAndReason(rest, options.source, { line: number, column: text.length - rest.length + 1 });
      return assembler.add(
        event(process, opType(type, options.source, { line: number }), f, value, error, { line: number }),
      );
    },
    end: () => undefined,
  };
}

/** `3`, `:nemesis`, `"worker 1"`, `worker-1` */
function processNamed(who: string): ProcessId {
  return /^\d+$/.test(who) ? Number(who) : who.replace(/^:|^"|"$/g, '');
}

/** Whether a process is not a client. */
function isOther(process: ProcessId, f: string, { isOperation = () => false }: ImportOptions): boolean {
  return typeof process === 'string' && !isNamedClient(process, { type: 'invoke', f }, false, isOperation);
}

function event(
  process: ProcessId,
  type: OpType,
  f: string,
  value: unknown,
  reason: unknown,
  place: Place,
): ForeignEvent {
  const error = errorOf(errorIn({ type, f, value, error: reason }));
  return { process, type, f, value, place, ...(error === undefined ? {} : { error }) };
}

function valueAndReason(
  text: string,
  source: string,
  begins: Required<Place>,
): { readonly value: unknown; readonly error: unknown } {
  const reader = new EdnReader(text, { source, begins });
  const [value = null, error] = [take(reader), take(reader)];
  return { value, error };
}

function take(reader: EdnReader): unknown {
  return reader.peek() === undefined ? undefined : plain(reader.next());
}
