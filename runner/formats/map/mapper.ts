import { types } from 'node:util';
import { FaultlineError, messageOf } from '../../../src/errors.js';
import { shorten } from '../../../src/history/call-text.js';
import { notData, withoutBigints } from '../../../src/history/data.js';
import { jsonOf } from '../../../src/history/json.js';
import { messageWithPlace } from '../../../src/plugin/client-errors.js';
import type { RecordPlace } from '../../../src/plugin/history-map.js';
import { show } from '../../../src/plugin/show.js';
import { OutOfOrder } from '../event-order.js';
import { isOperationRecord, withoutColons, type Fields } from '../fields.js';
import { Assembler, type ImportOptions } from '../import/assemble.js';
import type { Moment } from '../import/calls.js';
import type { ForeignEvent } from '../import/foreign-event.js';
import type { Operations } from '../import/operations.js';
import { positionText, shortened } from '../import/text-error.js';
import { isProcess } from '../parse-op.js';
import { step } from '../read-timer.js';
import { MappedCalls, type MappedOp } from './mapped-calls.js';
import { Numerals, type DecimalMark } from './numerals.js';
import { Origins, type OutputPlace } from './origins.js';
import { fieldsIn, outputsIn } from './returned.js';
import type { RecordBatches, SourceRecord } from './source-record.js';

/** For this many records, the time limit interrupts a function that never returns. That takes a thread each time. */
const WATCHED_RECORDS = 10_000;
const BATCH_EVENTS = 512;
/** The query that tells the instances of a module apart, as in `(map.mjs?2:14)`. */
const INSTANCE = /\?\w+(?=:\d+\)$)/;
const MAX_SHOWN = 400;
const HINT = 'The function must return an operation, an event, an array of them, or nothing to skip the record.';
const TEXT_LABEL = 'The file was read as plain text, not as JSON, EDN or a table, so the record is the string';
const BIGINT_HINT = 'An integer beyond 2^53 is a bigint. Convert what you combine it with: start + BigInt(duration).';

/** The function of a module for `--map`. */
export interface MapFunction {
  /** The module, as messages call it. */
  readonly name: string;
  readonly map: (record: unknown, place: RecordPlace) => unknown;
  readonly decimalMark?: DecimalMark | undefined;
  /** Receives the record of each output, in order. */
  readonly onOutput?: (record: SourceRecord) => void;
}

interface WholeOperations {
  readonly operations: Operations;
  readonly calls: MappedCalls;
}

/** Passes records through a map, and assembles the events. Its errors name the record and show it. */
export class Mapper {
  readonly origins = new Origins();
  readonly #module: MapFunction;
  readonly #options: ImportOptions;
  readonly #assembler: Assembler;
  readonly #numerals: Numerals;
  /** Set if the first output is a whole operation. */
  #whole: WholeOperations | undefined;
  #batch: MappedOp[] = [];
  #hasKeyField = false;
  #hasKeys = false;

  constructor(module: MapFunction, options: ImportOptions) {
    this.#module = module;
    this.#options = options;
    this.#assembler = new Assembler(options);
    this.#numerals = new Numerals(options.source, module.decimalMark);
  }

  /** Whether the map meant to return keys, but never had one. It may have misspelled a field. */
  get lacksKeys(): boolean {
    return this.#hasKeyField && !this.#hasKeys;
  }

  async *events(batches: RecordBatches | Iterable<readonly SourceRecord[]>): AsyncGenerator<readonly MappedOp[]> {
    const isAsync = types.isAsyncFunction(this.#module.map);
    for await (const records of batches) {
      if (isAsync) await this.#mapInTurn(records);
      else if (this.origins.records >= WATCHED_RECORDS) this.#mapAll(records);
      else step(this.#options.timer, Infinity, 'events', () => this.#mapAll(records));
      yield this.#takeBatch();
    }
    const { refusal } = this.#numerals;
    if (refusal !== undefined) throw refusal;
    if (this.#whole === undefined) return;
    if (this.#options.collector !== undefined) return this.#options.collector.addOperations(this.#whole.operations);
    const moments = this.#whole.operations.moments();
    while (this.#fillBatch(moments, this.#whole)) yield this.#takeBatch();
  }

  #takeBatch(): readonly MappedOp[] {
    const batch = this.#batch;
    this.#batch = [];
    return batch;
  }

  /** Returns false if no event was left. */
  #fillBatch(moments: Iterator<Moment>, { operations, calls }: WholeOperations): boolean {
    const needsAssembler = this.#options.keyed === true || this.#options.onStamp !== undefined;
    while (this.#batch.length < BATCH_EVENTS) {
      const next = moments.next();
      if (next.done === true) break;
      const op = needsAssembler ? undefined : calls.plainOpAt(next.value, this.#assembler);
      if (op === undefined) this.#addEvent(operations.eventFor(next.value) as ForeignEvent);
      else this.#batch.push(op);
    }
    return this.#batch.length > 0;
  }

  #mapAll(records: Iterable<SourceRecord>): void {
    const { map } = this.#module;
    for (const record of records) {
      this.#numerals.prepare(record);
      let returned: unknown;
      try {
        returned = map(record.data, record);
        this.#addReturned(returned, record);
      } catch (error) {
        throw this.#failure(error, record, returned);
      }
    }
  }

  async #mapInTurn(records: Iterable<SourceRecord>): Promise<void> {
    const { map } = this.#module;
    for (const record of records) {
      this.#numerals.prepare(record);
      let returned: unknown;
      try {
        returned = await map(record.data, record);
        this.#addReturned(returned, record);
      } catch (error) {
        throw this.#failure(error, record, returned);
      }
      this.#options.timer?.check();
    }
  }

  #addReturned(returned: unknown, record: SourceRecord): void {
    const outputs = outputsIn(returned);
    this.origins.records++;
    if (outputs.length === 0) this.origins.skipped++;
    for (const output of outputs) {
      this.#addOutput(output, record);
      this.#numerals.noteOutput(output);
    }
  }

  #addOutput(output: Fields, record: SourceRecord): void {
    const number = this.origins.addOutput(record);
    this.#module.onOutput?.(record);
    if (number === 0) this.#begin(output);
    this.#hasKeys ||= output.key !== undefined;
    if (isConcatenated(output))
      throw new TypeError('end is start with more digits, so two strings were joined, not added');
    if (this.#whole?.calls.add(output, number) === true) return;
    const fields = withoutColons(fieldsIn(output));
    const place = this.origins.placeOf(number);
    if (this.#whole === undefined) this.#addOp(this.#assembler.readEvent(this.#withName(fields), place), place);
    else this.#whole.operations.add(fields, place);
  }

  #begin(first: Fields): void {
    this.#hasKeyField = 'key' in first;
    const lacksStart = 'start' in first && first.type !== 'invoke';
    if (!lacksStart && !isOperationRecord(first)) return;
    const operations = this.#assembler.beginOperations();
    this.#whole = { operations, calls: new MappedCalls(operations, this.origins) };
  }

  /** The record of a response often has only the ID of its request. */
  #withName(fields: Fields): Fields {
    const { f, type, process } = fields;
    if (f !== undefined || type === 'invoke' || !isProcess(process)) return fields;
    const name = this.#options.collector?.openCallOf(process) ?? this.#assembler.invocationOf(process)?.f;
    return name === undefined ? fields : { ...fields, f: name };
  }

  #addEvent(event: ForeignEvent): void {
    this.#addOp(this.#assembler.add(event), event.place as OutputPlace);
  }

  #addOp(op: MappedOp, { output }: OutputPlace): void {
    op.output = output;
    this.#batch.push(op);
  }

  #failure(cause: unknown, record: SourceRecord, returned: unknown): Error {
    if (cause instanceof OutOfOrder) return cause;
    const { name } = this.#module;
    const label = typeof record.data === 'string' ? TEXT_LABEL : 'The record is';
    const { refusal } = this.#numerals;
    const doubt = refusal === undefined ? '' : `The cause may be at ${refusal.message}. ${refusal.hint} `;
    const shown = `${doubt}${label}:\n    ${recordText(record.data)}`;
    if (cause instanceof FaultlineError && cause.code === 'history-format') {
      const hint = `${cause.hint} ${shown}\n  ${name} returned:\n    ${recordText(returned)}`;
      return new FaultlineError(cause.code, cause.message, { kind: 'usage', cause, hint });
    }
    const position = positionText(this.#options.source, record);
    const reason = shortened(messageWithPlace(cause).replace(INSTANCE, ''));
    const message = `${position}: ${name} failed on this record: ${reason}`;
    const hint = `${messageOf(cause).includes('BigInt') ? BIGINT_HINT : HINT} ${shown}`;
    return new FaultlineError('history-map', message, { kind: 'usage', cause, hint });
  }
}

/** `start + duration` on the strings of a table would make all operations overlap, and so hide every stale read. */
function isConcatenated({ start, end }: Fields): boolean {
  if (typeof start !== 'string' || typeof end !== 'string') return false;
  return start.length > 5 && end.length > start.length && end.startsWith(start) && /^\d+$/.test(end);
}

/** A record on one line, for a message. */
export function recordText(data: unknown): string {
  return notData(data) === undefined ? shorten(jsonOf(withoutBigints(data)), MAX_SHOWN) : show(data);
}
