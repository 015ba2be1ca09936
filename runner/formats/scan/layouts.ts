import type { Key, OpError, OpType, ProcessId } from '../../../src/history/op.js';
import { marksOf, type Marks } from '../../../src/history/table/circumstances.js';
import type { StandIn } from '../../../src/history/table/op-table.js';
import { COLON, HASH, isDigit, LIST, QUOTE } from '../ascii.js';
import { isFlagName } from '../outcome.js';
import { FIELD, SECOND_PART, type Sample } from './sample.js';

export const TYPE = { invoke: 0, ok: 1, fail: 2, info: 3 } as const;
/** Marks a field that the layout does not have. */
export const ABSENT = -1;

/** What the full reader makes of a sample. */
export interface SampleEvent extends Marks {
  readonly type: OpType;
  readonly f: string;
  readonly value: unknown;
  readonly process: ProcessId | undefined;
  readonly key?: Key | undefined;
  readonly index?: number | undefined;
  readonly time?: number | undefined;
  readonly node?: string | undefined;
  readonly error?: OpError | undefined;
  readonly standIn?: StandIn | undefined;
  readonly isStray?: true | undefined;
  readonly ignored?: readonly string[] | undefined;
}

export const isText = (head: number): boolean => head === QUOTE || head === COLON;
export const isName = (head: number): boolean => isDigit(head) || isText(head);
export const isTime = (head: number): boolean => isDigit(head) || head === QUOTE || head === HASH;

/** The fields of an event that are read as they are, and the first bytes that they may have. */
const PLAIN_FIELDS = [
  ['index', isDigit],
  ['time', isTime],
  ['process', isName],
  ['key', isName],
  ['node', isText],
] as const;

/** What all events have in common that differ only in their variable values. */
export class Layout<Event extends SampleEvent = SampleEvent> {
  readonly event: Event;
  readonly type: number;
  /** The ID of the operation's name, once the scanner has met such an event of a client. */
  f = -1;
  /** The field that has the value, or ABSENT if all events have the value of the sample. */
  readonly value: number;
  /** In that case, the code of the value. The scanner sets it together with `f`. */
  constant = NaN;
  /** The field that has the second half, if the value may be a pair. */
  readonly second: number;
  readonly hasSteps: boolean;
  readonly hasIndex: boolean;
  readonly hasTime: boolean;
  readonly hasKey: boolean;
  readonly hasNode: boolean;
  readonly hasError: boolean;
  readonly marks: number;
  /** Whether the value says why the operation failed, such as `:exhausted`. */
  readonly hasReason: boolean;
  /** Whether only some texts would. */
  readonly mayHaveReason: boolean;
  readonly standIn: StandIn | undefined;
  readonly isStray: boolean;

  private constructor(event: Event, sample: Sample) {
    const variable = sample.variableOf(event.value);
    this.event = event;
    this.type = TYPE[event.type];
    this.value = variable?.field ?? ABSENT;
    this.hasSteps = this.value >= FIELD.steps;
    this.second = variable?.head === LIST && !this.hasSteps ? this.value + SECOND_PART : ABSENT;
    this.hasIndex = event.index !== undefined;
    this.hasTime = event.time !== undefined;
    this.hasKey = event.key !== undefined;
    this.hasNode = event.node !== undefined;
    this.marks = marksOf(event);
    this.hasReason = event.error !== undefined && variable !== undefined && event.error.code === event.value;
    this.mayHaveReason = event.type === 'fail' && !event.error && typeof event.value === 'string' && !this.hasSteps;
    this.standIn = event.standIn;
    this.isStray = event.isStray === true;
    this.hasError = event.error !== undefined && !this.hasReason;
  }

  /** The layout of an event that was made from a sample with this error. Undefined if it needs the full parser. */
  static of<Event extends SampleEvent>(event: Event, sample: Sample, error?: OpError): Layout<Event> | undefined {
    for (const [name, fits] of PLAIN_FIELDS)
      if (event[name] !== undefined && !sample.assign(event[name], FIELD[name], fits)) return undefined;
    const layout = new Layout(event, sample);
    const isUsual = layout.#hasUsualValue() && layout.#hasUsualError(error) && !mayHaveFlag(event, sample);
    return isUsual ? layout : undefined;
  }

  #hasUsualValue(): boolean {
    const { value } = this.event;
    // Any other value that is not a marker was built from markers, so it is not constant.
    if (this.value === ABSENT) return !value || value === true;
    return this.value !== FIELD.other && this.value !== FIELD.error;
  }

  #hasUsualError(written: OpError | undefined): boolean {
    if (!this.hasError) return true;
    const mayHaveError = this.type === TYPE.fail || this.type === TYPE.info;
    return mayHaveError && this.event.error?.code === written?.code;
  }
}

/** Whether a field such as `result` is ignored, although another text in it could say how the operation ended. */
function mayHaveFlag({ ignored = [] }: SampleEvent, sample: Sample): boolean {
  const isVariableText = (value: unknown): boolean =>
    typeof value === 'string' && sample.variableOf(value) !== undefined;
  return ignored.some((name) => isFlagName(name) && isVariableText(sample.fields[name]));
}
