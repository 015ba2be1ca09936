/** Reads histories that have one record for each operation, with the times of its call and return. */
import { FaultlineError } from '../../../src/errors.js';
import { isNumber } from '../../../src/history/exact-number.js';
import { isRecord } from '../../../src/history/is-record.js';
import { jsonOf } from '../../../src/history/json.js';
import { shorten } from '../../../src/history/call-text.js';
import type { IsOperation } from '../../../src/history/table/index.js';
import type { Ties } from '../../../src/history/ties.js';
import { STAND_INS } from '../../../src/history/table/op-table.js';
import { hasSendsOrPolls, READS, REFUSED_IF_FALSE } from '../broker-fields.js';
import type { Clock } from '../clock.js';
import type { OrderWatch } from '../event-order.js';
import { ARGUMENT_NAMES, FOUND, hasZone, NAMES, renamed, RESULT_NAMES, TIME_NAMES, type Fields } from '../fields.js';
import { isError, OUTCOME_NAMES, outcomeOf, splitFlags, typeCalled, type Claim } from '../outcome.js';
import type { Period } from '../period.js';
import { synonymProblemIn } from '../repeated-fields.js';
import { Calls, Origin, type Moment } from './calls.js';
import { eventOf, numberInText } from './event-of.js';
import type { ForeignEvent } from './foreign-event.js';
import { formatError, type Place } from './text-error.js';

export const NAMES_OF_F = [...NAMES.f, 'optype', 'kind', 'action'];
/** The fields of an operation, each with the names that it may have in a file. */
const FIELDS = {
  type: NAMES.type,
  process: NAMES.process,
  f: NAMES_OF_F,
  key: NAMES.key,
  node: NAMES.node,
  error: NAMES.error,
  value: ARGUMENT_NAMES,
  result: RESULT_NAMES,
  ...TIME_NAMES,
  ...FOUND,
  ok: OUTCOME_NAMES.ok,
  unknown: ['unknown', 'timedout', 'indeterminate'],
};
const FLAGS = ['ok', 'found', 'unknown'] as const;
/** The fields of Porcupine's events, each of which is half of an operation. Go writes them as `Kind` and `Id`. */
const HALF = { kind: ['kind'], id: ['id'] };
const HALF_VALUE = { value: ['value'] };
/** The fields within the input and the output of Porcupine's operations. */
const INPUT = { f: [...NAMES.f, 'type'], key: NAMES.key, value: ARGUMENT_NAMES };
const OUTPUT = {
  result: ['value', 'val', 'result'],
  error: NAMES.error,
  unknown: ['unknown'],
  ...FOUND,
};
/** How Porcupine's own tests, and the courses that use them, number the operations of a key-value store. */
const NUMBERED = ['get', 'put', 'append'];
/** Programs write such an end, or a negative one, for a call that never returned. */
export const NEVER = 2 ** 62;
/** What Go writes for a `time.Time` that was never set. */
const ZERO_DATE = '0001-01-01T00:00:00Z';
const HINT =
  'An operation is {"f":"write","key":"x","value":3,"result":null,"start":10,"end":12,"process":0}, with no end if ' +
  'its outcome is unknown. Only f and start are needed.';
const UNCLEAR_HINT =
  'Add an error such as "key not found", or a type: "fail" if it had no effect, "info" if that is unknown.';

interface OperationsOptions extends Pick<OrderWatch, 'period' | 'ties'> {
  readonly source: string;
  readonly isOperation?: IsOperation;
  readonly clock: Clock;
}

/** The events of a record, and its times as it gives them. */
interface Call {
  readonly invoke: ForeignEvent;
  readonly start: number;
  /** Undefined if the call never returned. */
  readonly completion: ForeignEvent | undefined;
  readonly end: number | undefined;
  /** For the start and the end, whether they have a zone. Undefined for a number. */
  readonly zones: readonly [boolean | undefined, boolean | undefined];
}

/** Collects operations, which may come in any order, and turns them into events. Throws FaultlineError (usage). */
export class Operations {
  /** A scanner adds to these too. The content of its calls is not negative, and that of the nth parsed one is `~n`. */
  readonly calls = new Calls();
  /** Takes an event of a scanned call, or returns it. */
  scanned: ((moment: Moment) => ForeignEvent | undefined) | undefined;
  /** The start of the first record. */
  origin: Origin | undefined;
  /** Whether any read has a field for its answer. */
  hasAnswers = false;
  /** Whether any record has the input of Porcupine. */
  isNested = false;
  readonly clock: Clock;
  readonly #source: string;
  readonly #isOperation: IsOperation;
  readonly #period: Period | undefined;
  readonly #ties: Ties | undefined;
  readonly #parsed: Call[] = [];
  /** Porcupine's events of calls that have not returned, by their ID. */
  readonly #called = new Map<string, { readonly fields: Fields; readonly place: Place }>();
  /** Counts Porcupine's events, which have an order but no times. */
  #logicalTime = 0;

  constructor({ source, isOperation = () => false, period, clock, ties }: OperationsOptions) {
    this.#ties = ties;
    this.clock = clock;
    this.#period = period;
    this.#source = source;
    this.#isOperation = isOperation;
  }

  /** Whether the first record starts at a date. */
  get hasDates(): boolean {
    return this.#parsed[0]?.zones[0] !== undefined;
  }

  add(record: Fields, place: Place): void {
    const fields = renamed(record, HALF);
    if (isHalf(fields)) this.#addHalf(renamed(fields, HALF_VALUE), place);
    else this.#addWhole(record, place);
  }

  /** What a record means, without adding it. Undefined if it is refused, or only half of an operation. */
  sampleCall(record: Fields): Call | undefined {
    try {
      return isHalf(renamed(record, HALF)) ? undefined : this.#callOf(record, { line: 1 });
    } catch (error) {
      if (error instanceof FaultlineError) return undefined;
      throw error;
    }
  }

  /** The events in the order of their times. */
  *events(): Generator<ForeignEvent> {
    for (const moment of this.moments()) {
      const event = this.eventFor(moment);
      if (event !== undefined) yield event;
    }
  }

  /** The starts and ends of all operations, in order. Call it once, after the last `add`. */
  moments(): IterableIterator<Moment> {
    for (const { fields, place } of this.#called.values()) this.add(fields, place);
    this.#assertAnswers();
    this.#notePeriod();
    return this.calls.moments(this.#ties);
  }

  #notePeriod(): void {
    if (this.#period === undefined || this.origin === undefined) return;
    this.#period.operations = { origin: this.origin.exact, isLogical: this.#logicalTime > 0, ...this.calls.summary() };
  }

  eventFor(moment: Moment): ForeignEvent | undefined {
    return moment.content < 0 ? this.#parsedEvent(moment) : this.scanned?.(moment);
  }

  #parsedEvent(moment: Moment): ForeignEvent | undefined {
    const call = this.#parsed[~moment.content];
    const event = moment.isInvoke ? call?.invoke : call?.completion;
    return event && eventAt(moment, event);
  }

  /** Porcupine can record a call and its return as two events with the same ID, in the order of real time. */
  #addHalf({ kind: isReturn, id, value, ...others }: Fields, place: Place): void {
    const name = jsonOf(id);
    const call = this.#called.get(name);
    if (isReturn === true) {
      if (call === undefined) throw this.#error(place, `a return without a call with the ID ${name}`);
      this.#called.delete(name);
      this.add({ ...call.fields, result: value, end: this.#logicalTime++ }, call.place);
    } else {
      if (call !== undefined) throw this.#error(place, `a second call with the ID ${name}`);
      this.#called.set(name, { fields: { ...others, value, start: this.#logicalTime++ }, place });
    }
  }

  #addWhole(record: Fields, place: Place): void {
    const call = this.#callOf(record, place);
    this.#assertSameClock(call, place);
    const origin = (this.origin ??= new Origin(call.start));
    const end = call.end === undefined ? Infinity : origin.sinceExact(call.end);
    this.calls.add(origin.sinceExact(call.start), end, call.invoke.process, ~this.#parsed.length);
    this.#parsed.push(call);
  }

  #callOf(record: Fields, place: Place): Call {
    const named = renamed(record, FIELDS);
    this.#assertOneMeaning(record, named, place);
    const fields = this.#withUsualSpelling(named, place);
    this.#assertFlags(fields, place);
    const start = this.#time(fields.start, 'start', place);
    const end = hasReturned(fields) ? this.#time(fields.end, 'end', place) : undefined;
    if (end === undefined) this.#assertPending(fields, place);
    else this.#assertInOrder(start, end, place);
    this.#assertOperation(fields, place);

    const { claim, others: callFields } = splitFlags(callFieldsOf(fields));
    const invoke = eventOf({ ...callFields, type: 'invoke' }, this.#source, place);
    const completion = end === undefined ? undefined : this.#completionOf(fields, claim, callFields, invoke);
    const hasAnswer = fields.result !== undefined || fields.value !== undefined;
    if (hasAnswer && READS.includes(invoke.f)) this.hasAnswers = true;
    return { invoke, start, completion, end, zones: [hasZone(fields.start), hasZone(fields.end)] };
  }

  #assertOneMeaning(record: Fields, named: Fields, place: Place): void {
    const ignored = Object.keys(named).filter((name) => !Object.hasOwn(FIELDS, name));
    const hasSucceeded = (typeCalled(named.type) ?? 'ok') === 'ok';
    const problem = synonymProblemIn(record, { type: hasSucceeded ? 'operation' : 'unsuccessful operation', ignored });
    if (problem !== undefined) throw formatError(this.#source, place, ...problem);
    this.clock.noteNames(record, this.#source, place);
  }

  /** Gives an operation the name and type that the models know, where it has another spelling. */
  #withUsualSpelling(record: Fields, place: Place): Fields {
    const hasNameAsType = isMissing(record.f) && typeof record.type === 'string' && !typeCalled(record.type);
    const named = hasNameAsType ? { ...record, f: record.type, type: null } : record;
    const isOfPorcupine = isMissing(named.f) && isMap(named.value);
    this.isNested ||= isOfPorcupine;
    const fields = isOfPorcupine ? this.#unwrapped(named, place) : named;
    return { ...fields, f: this.#usualName(fields.f), type: typeCalled(fields.type) ?? fields.type };
  }

  /** The first spelling that a model knows: as written, in lower case, or `put` for `set`. */
  #usualName(f: unknown): unknown {
    if (typeof f !== 'string') return f;
    const lower = f.toLowerCase();
    const spellings = lower === 'set' ? [f, lower, 'put'] : [f, lower];
    return spellings.find((name) => this.#isOperation(name)) ?? f;
  }

  /** Takes the name, key and value out of Porcupine's input, and the result out of its output. */
  #unwrapped({ value: input, result: output, ...others }: Fields, place: Place): Fields {
    const { f = null, key, value = null, ...otherInputs } = renamed(input as Fields, INPUT);
    const outputFields = isMap(output) ? renamed(output, OUTPUT) : { result: output };
    const { result = null, error, unknown, found, ...otherOutputs } = outputFields;

    const strangeField = Object.entries({ ...otherInputs, ...otherOutputs }).find(([, field]) => !isEmpty(field));
    if (strangeField !== undefined) throw this.#unknownMeaning(place, `the field ${strangeField[0]}`);
    const name = porcupineName(f, key, value);
    if (name === undefined) throw this.#unknownMeaning(place, `the input ${shorten(jsonOf(input), 60)}`);

    // Go writes the empty value of each field that an operation does not use.
    const isRead = READS.includes(name);
    return {
      ...others,
      f: name,
      key: key ?? others.key,
      value: isRead && isEmpty(value) ? null : value,
      result: !isRead && result === '' ? null : result,
      error: error || others.error,
      found: isRead || found === true ? found : undefined,
      unknown,
    };
  }

  #assertFlags(fields: Fields, place: Place): void {
    for (const name of FLAGS) {
      const flag = fields[name];
      if (isMissing(flag) || typeof flag === 'boolean') continue;
      throw this.#error(place, `${name}: expected true or false, found ${shorten(jsonOf(flag), 60)}`);
    }
  }

  #time(field: unknown, name: string, place: Place): number {
    const time = typeof field === 'string' ? numberInText(field, 'time') : field;
    if (!isNumber(time) || !Number.isFinite(Number(time))) {
      const shown = field === undefined ? 'nothing' : shorten(jsonOf(field), 60);
      throw this.#error(place, `${name}: expected a number or a date, found ${shown}`);
    }
    return time;
  }

  #assertInOrder(start: number, end: number, place: Place): void {
    const origin = this.origin ?? new Origin(start);
    if (origin.sinceExact(end) < origin.sinceExact(start))
      throw this.#error(place, 'the operation ends before it starts');
  }

  #assertSameClock({ start, end, zones }: Call, place: Place): void {
    // A start of 0 comes before all others on any clock.
    if (start === 0) return;
    this.clock.note({ field: 'start', time: start, hasZone: zones[0] }, this.#source, place);
    if (end !== undefined) this.clock.note({ field: 'end', time: end, hasZone: zones[1] }, this.#source, place);
  }

  /** An operation without an end can have no result, and no outcome but `info`. */
  #assertPending({ type, result }: Fields, place: Place): void {
    if (type === 'info') return;
    if (!isMissing(type)) throw this.#error(place, 'the operation has an outcome, but no end');
    if (!isEmpty(result)) throw this.#error(place, 'the operation has a result, but no end');
  }

  #assertOperation({ type, f, value }: Fields, place: Place): void {
    if (type === 'invoke') throw this.#error(place, 'an event among operations');
    // A list of steps is a transaction, which needs no name.
    if (isMissing(f) && !Array.isArray(value)) throw this.#error(place, 'the operation has no name');
  }

  #completionOf(fields: Fields, claim: Claim | undefined, call: Fields, { f, place }: ForeignEvent): ForeignEvent {
    const isUnsuccessful = fields.type === 'fail' || fields.type === 'info';
    const hasError = isUnsuccessful ? fields.error !== false : isError(fields.error);
    const error = hasError ? (fields.error ?? null) : null;
    const type = fields.type ?? (hasError ? outcomeOf(f, claim, error) : 'ok');
    const partialResult = hasSendsOrPolls(fields.result) ? fields.result : null;
    // As in an event, the result of a failure may be its reason.
    const value = type === 'fail' && typeof fields.result === 'string' ? fields.result : partialResult;
    if (type !== 'ok') return eventOf({ ...call, type, error, value }, this.#source, place);
    if (isMissing(fields.type) && claim === 'unsuccessful' && !explainsFailure(fields, f))
      throw formatError(this.#source, place, `this ${f} did not succeed, but nothing says why`, UNCLEAR_HINT);
    const completion = { ...call, ...(claim && { status: claim }), type, error, found: fields.found };
    const event = eventOf({ ...completion, value: answerOf(fields, f) }, this.#source, place);
    const lacksResult = fields.result === undefined && fields.found !== false && claim !== 'unsuccessful';
    if (!lacksResult || event.type !== 'ok') return event;
    return { ...event, standIn: fields.value === undefined ? STAND_INS.nothing : STAND_INS.value };
  }

  /** Reads whose answers are in an unknown field would all seem to have found nothing. */
  #assertAnswers(): void {
    if (this.hasAnswers) return;
    const completions = this.#parsed.flatMap(({ completion }) => completion ?? []);
    const reads = completions.filter(({ type, f, ignored }) => type === 'ok' && READS.includes(f) && ignored);
    if (reads.length === 0) return;
    // A read that found nothing may lack the field.
    const fullest = reads.reduce((most, read) => (fieldCount(read) > fieldCount(most) ? read : most));
    const others = shorten(fullest.ignored?.join(', ') ?? '', 60);
    const hint = 'Put the answer into the field result, or null if nothing was found.';
    throw formatError(this.#source, fullest.place, `no read has a result, and this one has only ${others}`, hint);
  }

  #unknownMeaning(place: Place, part: string): Error {
    const hint =
      'If no built-in model has such a part, export your own model from a file, and pass that file as --model.';
    return formatError(this.#source, place, `${part} of this operation is not known`, hint);
  }

  #error(place: Place, message: string): Error {
    return formatError(this.#source, place, message, HINT);
  }
}

/** Gives an event its process and time. An index numbers the records, and says nothing about their events' order. */
export function eventAt({ process, isStray, time }: Moment, event: ForeignEvent): ForeignEvent {
  return { ...event, index: undefined, process, time, isStray: isStray || undefined };
}

/** The name of an operation in Porcupine's input, which may be a number. Undefined if its meaning is unknown. */
function porcupineName(f: unknown, key: unknown, value: unknown): string | undefined {
  if (typeof f === 'string') return f.toLowerCase();
  if (key === undefined) return undefined;
  // An empty append is probably a delete from a model that numbers its operations differently.
  const isEmptyAppend = f === NUMBERED.indexOf('append') && isEmpty(value);
  return isEmptyAppend ? undefined : NUMBERED[f as number];
}

function hasReturned({ start, end }: Fields): boolean {
  if (isMissing(end) || end === '' || end === ZERO_DATE) return false;
  if (Number(end) < 0 || Number(end) >= NEVER) return false;
  // Go writes 0 for an end that was never set.
  return end !== 0 || start === 0;
}

/** The fields that both events of an operation get: all but its times, its type and its answer. */
function callFieldsOf(fields: Fields): Fields {
  const { start: _start, end: _end, type: _type, result: _result, error: _error, found: _found, ...call } = fields;
  return call;
}

/** Whether a lack of success means a refused change, or a read that found nothing. */
function explainsFailure({ found }: Fields, f: string): boolean {
  return REFUSED_IF_FALSE.includes(f) || (READS.includes(f) && found === false);
}

/** Without a result, the value may be the answer, as in Jepsen's events. `standIn` lets the judgment doubt that. */
function answerOf({ result, value }: Fields, f: string): unknown {
  return result === undefined || f === 'txn' ? (result ?? value) : result;
}

const fieldCount = ({ ignored = [] }: ForeignEvent): number => ignored.length;
const isHalf = (fields: Fields): boolean => typeof fields.kind === 'boolean' && 'id' in fields;
const isMissing = (value: unknown): boolean => value === undefined || value === null;
const isMap = (value: unknown): value is Fields => isRecord(value) && !isNumber(value);
/** Whether a value is one of Go's zero values, or holds only such values. */
const isEmpty = (value: unknown): boolean =>
  !value || (typeof value === 'object' && !isNumber(value) && Object.values(value).every(isEmpty));
