import type { OpError, ProcessId } from '../../../src/history/op.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import type { Fields } from '../fields.js';
import { Origin } from '../import/calls.js';
import { isProcess } from '../parse-op.js';
import type { EventScanner, Scan } from '../scan/event-scanner.js';
import type { Layout } from '../scan/layouts.js';
import { RecordScanner } from '../scan/record-scanner.js';
import { FIELD, SECOND_PART, type Sample } from '../scan/sample.js';
import { fieldsOf, Tape } from '../scan/tape.js';
import type { MarkedEvent } from './parsed-events.js';
import type { Part, ScannedEvents } from './part.js';

/** A layout, with the fields of it that are on the tape. */
interface HeldLayout {
  readonly id: number;
  readonly layout: Layout;
  readonly kept: readonly number[];
}

/** The file that is being scanned. */
export interface Position {
  readonly part: Part;
  /** The line of the record at an offset. */
  lineAt(from: number): number;
  /** The same, if the scanner takes each line as one record. */
  nextLine(): number;
}

/** Scans the events of all files that have one syntax, and holds them on a tape until they have been merged. */
export class HeldEvents extends RecordScanner<HeldLayout> implements ScannedEvents {
  events = 0;
  readonly adding: EventScanner;
  readonly #isKeyed: boolean;
  readonly #position: Position;
  readonly #layouts: HeldLayout[] = [];
  /** For each event, the ID of its layout and the codes of its `kept` fields. */
  readonly #tape: Tape;

  /** `expected` is an estimate of the number of events. */
  constructor(adding: EventScanner, builder: TableBuilder, { isKeyed }: Scan, position: Position, expected: number) {
    super(adding.reader, adding.sampling);
    this.adding = adding;
    this.#isKeyed = isKeyed;
    this.#position = position;
    this.#tape = new Tape(adding, builder, 4 * expected);
  }

  replay(content: number, process: ProcessId, time: number): boolean {
    return this.#tape.replay(this.#load(content), process, time);
  }

  /** With `--keyed`, the key is put back into the value, where a parsed event has it. */
  eventAt(content: number): MarkedEvent {
    const event = { ...this.#tape.eventOf(this.#load(content)), place: { line: 0 } };
    if (!this.#isKeyed || event.key === undefined) return event;
    return { ...event, key: undefined, value: [event.key, event.value] };
  }

  protected interpret(fields: Fields, sample: Sample, error: OpError | undefined): HeldLayout | undefined {
    const layout = this.adding.interpret(fields, sample, error);
    if (layout === undefined) return undefined;
    const held = { id: this.#layouts.length, layout, kept: fieldsOf(layout) };
    this.#layouts.push(held);
    return held;
  }

  protected readSteps(): number {
    return this.#tape.readSteps();
  }

  protected add({ id, layout, kept }: HeldLayout, from: number): boolean {
    const { part } = this.#position;
    const time = this.#timeIn(layout, part);
    const code = this.fields[FIELD.process] as number;
    const process = code >= 0 ? code : (this.reader.codes.decode(code) as ProcessId);
    if (time === undefined || (code < 0 && (!isProcess(process) || String(process).startsWith(':')))) return false;

    const tape = this.#tape;
    const { type, f } = layout.event;
    const line = this.reader.syntax === 'ndjson' ? this.#position.nextLine() : this.#position.lineAt(from);
    part.scanned = this;
    part.addOfProcess(time, type, f, process, tape.used, line);
    tape.keep(id);
    tape.keepFields(kept);
    this.events++;
    return true;
  }

  /** NaN if the event has none, and undefined if it needs the full parser. */
  #timeIn({ hasIndex, hasTime }: Layout, part: Part): number | undefined {
    const { fields } = this;
    if (part.clock === 'index' && hasIndex) {
      const index = fields[FIELD.index] as number;
      return (part.origin ??= new Origin(index)).sinceExact(index);
    }
    if (part.clock !== 'time' || !hasTime) return NaN;
    if (!this.reader.clock.fits(fields[FIELD.time] as number)) return undefined;
    const time = part.origin?.since(fields[FIELD.time] as number, fields[FIELD.time + SECOND_PART] as number) ?? NaN;
    return Number.isNaN(time) ? undefined : time;
  }

  #load(content: number): Layout {
    const { layout, kept } = this.#layouts[this.#tape.at(content)] as HeldLayout;
    this.#tape.load(content + 1, kept, layout);
    return layout;
  }
}
