import type { Op } from '../../../src/history/op.js';
import type { Fields } from '../fields.js';
import type { ForeignEvent } from './foreign-event.js';
import { Assembler, type ImportOptions } from './assemble.js';
import { EdnIncomplete, EdnName, EdnReader, plain, type EdnValue } from './edn.js';
import { OrdinaryForms } from './edn-ordinary.js';
import { eventOf } from './event-of.js';
import { afterBlanks, endOfBrackets, type PieceEvents } from './pieces.js';
import { formatError, type Place } from './text-error.js';

const HINT =
  'Events are maps {:type :invoke, :f :write, :value 3, :process 0}, in one vector or one after the other; ' +
  'or tuples [0 :invoke :write 3].';
/** A longer event is parsed only once it is whole, because the value of one that is too long would fill the memory. */
const LONG = 1024 * 1024;

/**
 * Reads a Jepsen history in EDN. It accepts a vector or list of maps, a sequence of maps, or one [process type f value]
 * vector per line, as in old Knossos histories. Porcupine's key-value logs add a `:key`. Keywords become strings and
 * maps become objects. Only the incomplete form at the end of a chunk is buffered. Throws FaultlineError
 * `history-format` (usage) with the line and column.
 */
export class EdnEvents implements PieceEvents {
  held = '';
  begins: Required<Place> = { line: 1, column: 1 };
  readonly #source: string;
  readonly #assembler: Assembler;
  readonly #ordinary = new OrdinaryForms();
  /** The bracket that closes the list of events, 'none' if there is no list, or undefined until that is known. */
  #close: ']' | ')' | 'none' | undefined;
  #closed = false;

  constructor(options: ImportOptions) {
    this.#source = options.source;
    this.#assembler = new Assembler(options);
  }

  *feed(piece: string, last: boolean): Generator<Op> {
    const text = this.held + piece;
    if (!last && this.#close !== undefined && this.held.length > LONG && endOfBrackets(text, 0, true) < 0) {
      this.held = text;
      return;
    }
    const reader = new EdnReader(text, { source: this.#source, more: !last, begins: this.begins });
    let from = 0;
    try {
      if (this.#close === undefined) {
        const found = containerOf(reader, text, last);
        if (found !== undefined) this.#close = found;
        from = reader.at;
      }
      while (this.#close !== undefined) {
        const next = reader.peek();
        from = reader.at;
        if (next === undefined) break;
        // `cat` leaves a byte order mark between two files.
        if (next === '\uFEFF') {
          from = ++reader.at;
          continue;
        }
        if (this.#closed) throw reader.error('unexpected text after the list of events');
        if (next === this.#close) {
          this.#closed = true;
          from = ++reader.at;
          continue;
        }
        const begun = from;
        const usual = this.#ordinary.event(text, begun);
        if (usual !== undefined) reader.at = this.#ordinary.end;
        const data = usual ?? this.#dataOf(reader.next(), reader.placeAt(begun));
        from = reader.at;
        const op = this.#read(data, reader.placeAt(begun));
        if (op !== undefined) yield op;
      }
      if (last && (this.#close === ']' || this.#close === ')') && !this.#closed)
        throw reader.error(`the list of events is not closed by "${this.#close}"`);
    } catch (error) {
      if (!(error instanceof EdnIncomplete)) throw error;
      from = afterBlanks(text, from);
    }
    this.begins = reader.placeAt(from);
    this.held = text.slice(from);
    if (last) yield* this.#assembler.end();
  }

  #dataOf(form: EdnValue, place: Place): object {
    if (form === null || typeof form !== 'object' || form instanceof EdnName)
      throw formatError(this.#source, place, `expected an event, found ${JSON.stringify(plain(form))}`, HINT);
    return plain(form) as object;
  }

  #read(data: object, place: Place): Op | undefined {
    return Array.isArray(data)
      ? this.#assembler.add(tupleEvent(data, this.#source, place))
      : this.#assembler.read(data as Fields, place);
  }
}

/** Looks inside the first bracket to detect a list of events. Returns undefined if more input is needed. */
function containerOf(reader: EdnReader, text: string, last: boolean): ']' | ')' | 'none' | undefined {
  const first = reader.peek();
  if (first === undefined) return last ? 'none' : undefined;
  if (first !== '[' && first !== '(') return 'none';
  const start = reader.at++;
  let inner: string | undefined;
  try {
    inner = reader.peek();
  } catch (error) {
    reader.at = start;
    throw error;
  }
  const isEvent = inner !== undefined && /[\d:a-z"-]/i.test(inner);
  if (inner === undefined && !last) reader.at = start;
  if (inner === undefined) return last ? (text[start] === '[' ? ']' : ')') : undefined;
  if (isEvent) reader.at = start;
  return isEvent ? 'none' : first === '[' ? ']' : ')';
}

/** `[81 :invoke :read [8 nil]]` */
function tupleEvent(form: readonly unknown[], source: string, place: Place): ForeignEvent {
  const [process, type, f, value, error] = form;
  if (
    (typeof process !== 'number' && typeof process !== 'string') ||
    typeof type !== 'string' ||
    typeof f !== 'string' ||
    form.length > 5
  ) {
    throw formatError(
      source,
      place,
      `${JSON.stringify(form)} is not an event: expected [process type f value], and perhaps an error`,
      HINT,
    );
  }
  return eventOf({ process, type, f, value, error }, source, place);
}
