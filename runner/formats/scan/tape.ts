import type { Key, ProcessId } from '../../../src/history/op.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { doubled } from '../../../src/history/transactions/pairs.js';
import { COMMA } from '../ascii.js';
import { errorIn, errorOf } from '../broker-fields.js';
import type { EventScanner } from './event-scanner.js';
import { ABSENT, type Layout, type SampleEvent } from './layouts.js';
import { NOT_A_PAIR } from './record-scanner.js';
import { FIELD } from './sample.js';
import { PADDING } from './tokens.js';

/** Further steps are left to the full parser. */
const MAX_STEP_BYTES = 2 ** 30;

/** Keeps the codes of scanned records until their order is known, and then gives them to the scanner of events. */
export class Tape {
  /** The offset of the next code. */
  used = 0;
  readonly #events: EventScanner;
  readonly #builder: TableBuilder;
  /** It widens if a code needs that. */
  #codes: Int32Array | Float64Array;
  /** The text of the values that the model takes apart. Their code is their offset in it. */
  #steps = Buffer.alloc(PADDING);
  #stepsUsed = 0;
  /** The offset of the steps that `replay` read last. */
  #stepsOffset = ABSENT;

  /** `expected` is an estimate of the number of codes. Memory that is never touched costs nothing. */
  constructor(events: EventScanner, builder: TableBuilder, expected: number) {
    this.#events = events;
    this.#builder = builder;
    this.#codes = new Int32Array(expected);
  }

  /** Steps can be added only in the order of their events, so they are read again then. Returns their code, or NaN. */
  readSteps(): number {
    const { tokens } = this.#events.reader;
    const { bytes, at: from } = tokens;
    const offset = this.#stepsUsed;
    if (Number.isNaN(this.#events.readSteps()) || offset > MAX_STEP_BYTES) return NaN;
    const end = offset + tokens.at - from;
    if (end + PADDING >= this.#steps.length) this.#steps = widened(this.#steps, offset, 4 * end + PADDING);
    const steps = this.#steps;
    for (let at = offset; at < end; at++) steps[at] = bytes[from + at - offset] as number;
    steps[end] = COMMA;
    this.#stepsUsed = end + 1;
    return offset;
  }

  keep(code: number): void {
    if (this.used === this.#codes.length) this.#codes = doubled(this.#codes);
    if ((code | 0) !== code && this.#codes instanceof Int32Array) {
      const wide = new Float64Array(this.#codes.length);
      wide.set(this.#codes.subarray(0, this.used));
      this.#codes = wide;
    }
    this.#codes[this.used++] = code;
  }

  /** Keeps these fields of the record that was just scanned. */
  keepFields(kept: readonly number[]): void {
    const { fields } = this.#events.reader;
    for (let n = 0; n < kept.length; n++) this.keep(fields[kept[n] as number] as number);
  }

  at(offset: number): number {
    return this.#codes[offset] as number;
  }

  /** Gives the scanner back the fields that were kept at an offset, for `replay` or `eventOf`. */
  load(offset: number, kept: readonly number[], layout: Layout): void {
    const { fields } = this.#events.reader;
    const codes = this.#codes;
    for (let n = 0; n < kept.length; n++) fields[kept[n] as number] = codes[offset + n] as number;
    if (layout.hasSteps) this.#stepsOffset = fields[layout.value] as number;
  }

  /** Adds the loaded event to the table. Returns false if it needs the full reader. */
  replay(layout: Layout, process: ProcessId, time: number): boolean {
    const events = this.#events;
    if (layout.hasSteps) {
      this.#turnToSteps();
      const count = events.readSteps();
      if (Number.isNaN(count)) return false;
      events.reader.fields[layout.value] = count;
    }
    if (!events.addToTable(layout, process)) return false;
    const { circumstances } = this.#builder;
    if (circumstances !== undefined) events.addCircumstances(circumstances, layout, time);
    return true;
  }

  /** The loaded event. Its process, index and time are still those of the sample. */
  eventOf<Event extends SampleEvent>(layout: Layout<Event>): Event {
    const { errors, fields } = this.#events.reader;
    const { type, f } = layout.event;
    const value = this.#valueOf(layout);
    const reason = errorOf(errorIn({ type, f, value }));
    return {
      ...layout.event,
      value,
      error: layout.hasError ? errors.decode(fields[FIELD.error] as number) : reason,
      ...(layout.hasKey && { key: this.#decoded(FIELD.key) as Key }),
      ...(layout.hasNode && { node: this.#decoded(FIELD.node) as string }),
    };
  }

  #valueOf({ event, value, second, hasSteps }: Layout): unknown {
    const { tokens, fields } = this.#events.reader;
    if (value === ABSENT) return event.value;
    if (hasSteps) {
      this.#turnToSteps();
      return tokens.data();
    }
    const isPair = second !== ABSENT && fields[second] !== NOT_A_PAIR;
    return isPair ? [this.#decoded(value), this.#decoded(second)] : this.#decoded(value);
  }

  #turnToSteps(): void {
    const { tokens } = this.#events.reader;
    if (tokens.bytes !== this.#steps) tokens.look(this.#steps);
    tokens.at = this.#stepsOffset;
  }

  #decoded(field: number): unknown {
    const { codes, fields } = this.#events.reader;
    return codes.decode(fields[field] as number);
  }
}

/** The fields that an event needs, apart from its process and its time. */
export function fieldsOf({ value, second, hasKey, hasNode, hasError }: Layout): readonly number[] {
  const fields = [value, second];
  if (hasKey) fields.push(FIELD.key);
  if (hasNode) fields.push(FIELD.node);
  if (hasError) fields.push(FIELD.error);
  return fields.filter((field) => field !== ABSENT);
}

/** Unlike `Buffer.concat`, it leaves the new memory untouched. */
function widened(bytes: Buffer, used: number, length: number): Buffer<ArrayBuffer> {
  const wider = Buffer.alloc(Math.min(length, used + MAX_STEP_BYTES));
  bytes.copy(wider, 0, 0, used);
  return wider;
}
