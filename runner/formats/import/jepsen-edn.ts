import type { Op } from '../../../src/history/op.js';
import type { Fields } from '../fields.js';
import type { ForeignEvent } from './foreign-event.js';
import { Assembler, type ImportOptions } from './assemble.js';
import { EdnIncomplete, EdnName, EdnReader, plain } from './edn.js';
import { eventOf } from './event-of.js';
import { afterBlanks, endOfBrackets, type PieceEvents } from './pieces.js';
import { formatError, type Place } from './text-error.js';

const HINT =
  'Events are maps {:type :invoke, :f :write, :value 3, :process 0}, in one vector or one after the other; ' +
  'or tuples [0 :invoke :write 3].';
/** A longer event is parsed only once it is whole, because the value of one that is too long would fill the memory. */
const LONG = 1024 * 1024;
/** The first character of the process in a tuple such as `[0 :invoke :read nil]`. */
const BEGINS_PROCESS = /[\d:a-z"-]/i;

/** The bracket that closes the list of events, or 'none' if there is no list. */
type ListEnd = ']' | ')' | 'none';

/** Takes the maps and the tuples of a history, and returns the events that they complete. */
interface Receiver {
  read(fields: Fields, place: Place): Op | undefined;
  add(tuple: ForeignEvent): Op | undefined;
  end(): Iterable<Op>;
}

/**
 * Reads a Jepsen history in EDN. It accepts a vector or list of maps, a sequence of maps, or one [process type f value]
 * vector per line, as in old Knossos histories. Porcupine's key-value logs add a `:key`. Keywords become strings and
 * maps become objects. Only the incomplete form at the end of a chunk is buffered. Throws FaultlineError
 * `history-format` (usage) with the line and column.
 */
export class EdnEvents implements PieceEvents {
  held = '';
  begins: Required<Place> = { line: 1, column: 1 };
  isClosed = false;
  readonly #source: string;
  readonly #assembler: Receiver;
  /** Undefined until enough of the text has come to tell. */
  #listEnd: ListEnd | undefined;

  constructor(options: ImportOptions, assembler: Receiver = new Assembler(options)) {
    this.#source = options.source;
    this.#assembler = assembler;
  }

  *feed(piece: string, last: boolean): Generator<Op> {
    const text = this.held + piece;
    if (!last && this.#isWithinLongEvent(text)) {
      this.held = text;
      return;
    }
    const reader = new EdnReader(text, { source: this.#source, more: !last, begins: this.begins });
    /** The text from this offset on is held for the next piece. */
    let done = 0;
    try {
      this.#listEnd ??= enterList(reader, last);
      done = reader.at;
      while (this.#listEnd !== undefined) {
        const character = reader.peek();
        done = reader.at;
        if (character === undefined) break;
        const op = this.#readNext(reader, character);
        done = reader.at;
        if (op !== undefined) yield op;
      }
      if (last) this.#assertClosed(reader);
    } catch (error) {
      if (!(error instanceof EdnIncomplete)) throw error;
      done = afterBlanks(text, done);
    }
    this.begins = reader.placeAt(done);
    this.held = text.slice(done);
    if (last) yield* this.#assembler.end();
  }

  #isWithinLongEvent(text: string): boolean {
    return this.#listEnd !== undefined && this.held.length > LONG && endOfBrackets(text, 0, true) < 0;
  }

  /** Reads what begins with `character`: an event, the end of the list, or a byte order mark. */
  #readNext(reader: EdnReader, character: string): Op | undefined {
    // `cat` leaves a byte order mark between two files.
    if (character === '\uFEFF') {
      reader.at++;
      return undefined;
    }
    if (this.isClosed) throw reader.error('unexpected text after the list of events');
    if (character === this.#listEnd) {
      this.isClosed = true;
      reader.at++;
      return undefined;
    }
    const place = reader.placeAt(reader.at);
    const data = this.#readCollection(reader, place);
    if (Array.isArray(data)) return this.#assembler.add(tupleEvent(data, this.#source, place));
    return this.#assembler.read(data as Fields, place);
  }

  /** Reads the map or tuple of an event as JSON data. */
  #readCollection(reader: EdnReader, place: Place): object {
    const form = reader.next();
    if (form === null || typeof form !== 'object' || form instanceof EdnName)
      throw formatError(this.#source, place, `expected an event, found ${JSON.stringify(plain(form))}`, HINT);
    return plain(form) as object;
  }

  #assertClosed(reader: EdnReader): void {
    if (this.#listEnd === 'none' || this.isClosed) return;
    throw reader.error(`the list of events is not closed by "${this.#listEnd}"`);
  }
}

/**
 * Passes over the bracket that opens a list of events, if there is one. A tuple also begins with a bracket, so this
 * looks inside. Returns undefined if more input is needed.
 */
function enterList(reader: EdnReader, last: boolean): ListEnd | undefined {
  const bracket = reader.peek();
  if (bracket === undefined) return last ? 'none' : undefined;
  if (bracket !== '[' && bracket !== '(') return 'none';
  const start = reader.at++;
  const inner = reader.peek();
  if (inner === undefined && !last) {
    reader.at = start;
    return undefined;
  }
  if (inner !== undefined && BEGINS_PROCESS.test(inner)) {
    reader.at = start;
    return 'none';
  }
  return bracket === '[' ? ']' : ')';
}

/** `[81 :invoke :read [8 nil]]` */
function tupleEvent(form: readonly unknown[], source: string, place: Place): ForeignEvent {
  const [process, type, f, value, error] = form;
  const hasProcess = typeof process === 'number' || typeof process === 'string';
  const isEvent = hasProcess && typeof type === 'string' && typeof f === 'string' && form.length <= 5;
  if (!isEvent) {
    const message = `${JSON.stringify(form)} is not an event: expected [process type f value], and perhaps an error`;
    throw formatError(source, place, message, HINT);
  }
  return eventOf({ process, type, f, value, error }, source, place);
}
