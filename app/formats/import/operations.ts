/** Reads histories that have one record for each operation, with the times of its call and return. */
import { exactNumber, isNumber, wholeNumber } from '../../../src/history/exact-number.js';
import { isRecord } from '../../../src/history/is-record.js';
import { jsonOf } from '../../../src/history/json.js';
import { shorten } from '../../../src/history/call-text.js';
import type { ProcessId } from '../../../src/history/op.js';
import type { IsOperation } from '../../../src/history/table/index.js';
import { ASKING, errorOf, READS, REFUSABLE } from '../broker-fields.js';
import {
  ARGUMENT_NAMES,
  FLAG_NAMES,
  NAMES,
  nanosecondsOf,
  renamed,
  RESULT_NAMES,
  TIME_NAMES,
  typeCalled,
  type Fields,
} from '../fields.js';
import { eventOf } from './event-of.js';
import type { ForeignEvent } from './foreign-event.js';
import { formatError, type Place } from './text-error.js';

const { type, process, f, key, node, error } = NAMES;
const FIELDS = {
  ...{ type, process, f: [...f, 'optype', 'kind', 'action'], key, node, error },
  ...{ value: ARGUMENT_NAMES, result: RESULT_NAMES, ...TIME_NAMES, ...FLAG_NAMES },
  unknown: ['unknown', 'timedout', 'indeterminate'],
};
const HALF = { kind: ['kind'], id: ['id'] };
const INPUT = { f: [...f, 'type'], key, value: ARGUMENT_NAMES };
const OUTPUT = { result: ['value', 'val', 'result'], error, unknown: ['unknown'], found: FLAG_NAMES.found };
/** How Porcupine's own tests, and the courses that use them, number the operations of a key-value store. */
const NUMBERED = ['get', 'put', 'append'];
/** Programs write such an end, or a negative one, for a call that never returned. */
const NEVER = 2 ** 62;
const NOTHING = /^(err)?(key|queue(is)?)?(notfound|doesnotexist|empty|no(such)?(key|element))$/i;
const HINT =
  'An operation is {"f":"write","key":"x","value":3,"result":null,"start":10,"end":12,"process":0}, with no end if ' +
  'its outcome is unknown. Only f and start are needed.';
const UNCLEAR_HINT =
  'Add an error such as "key not found", or a type: "fail" if it had no effect, "info" if that is unknown.';

interface Call {
  readonly invoke: ForeignEvent;
  readonly start: number;
  /** Undefined if the call never returned. */
  readonly completion: ForeignEvent | undefined;
  readonly end: number;
  process?: ProcessId | undefined;
}

/** Collects operations, which may come in any order, and turns them into events. Throws FaultlineError (usage). */
export class Operations {
  readonly #source: string;
  readonly #isOperation: IsOperation;
  readonly #calls: Call[] = [];
  /** The first start, from which the times count so that they stay exact. */
  #origin: number | undefined;
  /** Porcupine's events of calls that have not returned, by their ID, and the number of its events so far. */
  readonly #called = new Map<string, readonly [Fields, Place]>();
  #events = 0;
  #hasAnswers = false;

  constructor(source: string, isOperation: IsOperation = () => false) {
    this.#source = source;
    this.#isOperation = isOperation;
  }

  add(record: Fields, place: Place): void {
    const fields = renamed(record, HALF);
    if (typeof fields.kind === 'boolean' && 'id' in fields) this.#addHalf(renamed(fields, { value: ['value'] }), place);
    else this.#add(renamed(record, FIELDS), place);
  }

  /** Porcupine's other form has a call and a return with the same ID, in the order of real time. */
  #addHalf({ kind: isReturn, id, value, ...others }: Fields, place: Place): void {
    const name = jsonOf(id);
    const call = this.#called.get(name);
    if (isReturn !== (call !== undefined))
      throw this.#error(place, `${call ? 'a second call' : 'a return without a call'} with the ID ${name}`);
    if (call === undefined) this.#called.set(name, [{ ...others, value, start: this.#events++ }, place]);
    else {
      this.#called.delete(name);
      this.add({ ...call[0], result: value, end: this.#events++ }, call[1]);
    }
  }

  #add(record: Fields, place: Place): void {
    const fields = this.#named(record, place);
    const { start: called, end: returned, result = null, type = null, error = null, unknown, ...flagged } = fields;
    const { ok, found, ...rest } = flagged;
    for (const [name, flag] of Object.entries({ ok, found, unknown }))
      if (typeof (flag ?? false) !== 'boolean')
        throw this.#error(place, `${name}: expected true or false, found ${shorten(jsonOf(flag), 60)}`);
    const start = this.#time(called, 'start', place);
    const hasEnd = (returned ?? '') !== '' && !(Number(returned) < 0 || Number(returned) >= NEVER);
    // Go writes 0 for an end that was never set.
    const end = hasEnd && (returned !== 0 || called === 0) ? this.#time(returned, 'end', place) : undefined;
    if (end !== undefined && end < start) throw this.#error(place, 'the operation ends before it starts');
    const isInDoubt = end === undefined || unknown === true || (error ?? '') !== '';
    if (end === undefined && (type === null ? !isEmpty(result) : type !== 'info'))
      throw this.#error(place, `the operation has ${type === null ? 'a result' : 'an outcome'}, but no end`);
    if (type === 'invoke') throw this.#error(place, 'an event among operations');
    if ((rest.f ?? null) === null && !Array.isArray(rest.value)) throw this.#error(place, 'the operation has no name');
    const invoke = eventOf({ ...rest, type: 'invoke' }, this.#source, place);
    const isRead = READS.includes(invoke.f);
    // A failure may say that nothing is there. Any read can safely count as failed, as it has no effect.
    const code = errorOf(error)?.code.replace(/[\W_]/g, '');
    const hasFailed = code !== undefined && (isRead || (ASKING.includes(invoke.f) && NOTHING.test(code)));
    const outcome = type ?? (hasFailed ? 'fail' : isInDoubt ? 'info' : 'ok');
    if (
      type === null &&
      outcome === 'ok' &&
      ok === false &&
      !REFUSABLE.includes(invoke.f) &&
      !(isRead && found === false)
    )
      throw formatError(this.#source, place, `this ${invoke.f} did not succeed, but nothing says why`, UNCLEAR_HINT);
    // Without a result, the value is both the argument and the answer, as in Jepsen's events.
    const answer = fields.result === undefined || invoke.f === 'txn' ? (result ?? rest.value) : result;
    const flag = outcome !== 'ok' ? {} : isRead ? { found } : REFUSABLE.includes(invoke.f) ? { ok } : { found };
    const last = { ...rest, type: outcome, error, value: outcome === 'ok' ? answer : null, ...flag };
    const completion = end === undefined ? undefined : eventOf(last, this.#source, place);
    if (isRead && (fields.result !== undefined || rest.value !== undefined)) this.#hasAnswers = true;
    this.#calls.push({ invoke, start, completion, end: end ?? Infinity });
  }

  /** Gives an operation the name and type that the models know, where it has another spelling. */
  #named(record: Fields, place: Place): Fields {
    const isTypeName = (record.f ?? null) === null && typeof record.type === 'string' && !typeCalled(record.type);
    const flat = isTypeName ? { ...record, f: record.type, type: null } : record;
    const fields = (flat.f ?? null) === null && isMap(flat.value) ? this.#unwrapped(flat, place) : flat;
    const { f, type } = fields;
    // A number there is a setting.
    const doubt = typeof fields.timeout === 'boolean' && { unknown: fields.timeout || fields.unknown, timeout: null };
    const names = typeof f === 'string' ? [f, f.toLowerCase(), f.toLowerCase().replace(/^set$/, 'put')] : [];
    return {
      ...fields,
      ...doubt,
      f: names.find((name) => this.#isOperation(name)) ?? f,
      type: typeCalled(type) ?? type,
    };
  }

  /** Takes the name, key and value out of Porcupine's input, and the result out of its output. */
  #unwrapped({ value: written, result: answered, ...others }: Fields, place: Place): Fields {
    const { f = null, key, value = null, ...input } = renamed(written as Fields, INPUT);
    const {
      result = null,
      error,
      unknown,
      found,
      ...output
    } = isMap(answered) ? renamed(answered, OUTPUT) : { result: answered };
    const name = typeof f === 'string' ? f.toLowerCase() : key === undefined ? undefined : NUMBERED[f as number];
    const [strange] = Object.entries({ ...input, ...output }).filter(([, field]) => !isEmpty(field));
    // An empty append is probably a delete from a model that numbers its operations differently.
    if (name === undefined || strange !== undefined || (f === 2 && isEmpty(value))) {
      const what = strange === undefined ? `the input ${shorten(jsonOf(written), 60)}` : `the field ${strange[0]}`;
      const hint = `Only your own model knows its meaning, so rewrite the operations. ${HINT}`;
      throw formatError(this.#source, place, `${what} of this operation is not known`, hint);
    }
    // Go writes the empty value of each field that an operation does not use.
    const reads = READS.includes(name);
    const [argument, answer] = [reads && isEmpty(value) ? null : value, !reads && result === '' ? null : result];
    return {
      ...others,
      f: name,
      key: key ?? others.key,
      value: argument,
      result: answer,
      error: error || others.error,
      found: reads || found === true ? found : undefined,
      unknown,
    };
  }

  #time(field: unknown, name: string, place: Place): number {
    const time =
      typeof field !== 'string' ? field : /^\d+(\.\d+)?$/.test(field) ? exactNumber(field) : nanosecondsOf(field);
    if (!isNumber(time) || !Number.isFinite(Number(time)))
      throw this.#error(
        place,
        `${name}: expected a number or a date, found ${field === undefined ? 'nothing' : shorten(jsonOf(field), 60)}`,
      );
    const [whole, origin] = [wholeNumber(time), wholeNumber((this.#origin ??= time))];
    return whole === undefined || origin === undefined ? time - this.#origin : Number(BigInt(whole) - BigInt(origin));
  }

  /** The events in the order of their times. Equal times prove no order, so such operations overlap. */
  *events(): Generator<ForeignEvent> {
    for (const [call, place] of this.#called.values()) this.add(call, place);
    this.#assertAnswers();
    const calls = this.#calls.sort((a, b) => a.start - b.start);
    const ends = calls.filter(({ completion }) => completion !== undefined).sort((a, b) => a.end - b.end);
    const clients = new Clients(calls);
    const first = calls[0]?.start ?? 0;
    for (let [begun, ended] = [0, 0]; begun < calls.length || ended < ends.length;) {
      const isCall = begun < calls.length && (calls[begun] as Call).start <= (ends[ended]?.end ?? Infinity);
      const call = (isCall ? calls[begun++] : ends[ended++]) as Call;
      const time = (isCall ? call.start : call.end) - first;
      if (isCall) yield { ...call.invoke, ...clients.assign(call), time };
      else yield { ...(call.completion as ForeignEvent), process: call.process, time };
    }
  }

  /** Reads whose answers are in an unknown field would all seem to have found nothing. */
  #assertAnswers(): void {
    if (this.#hasAnswers) return;
    for (const { completion: read } of this.#calls)
      if (read?.type === 'ok' && READS.includes(read.f) && read.ignored !== undefined) {
        const hint = 'Put the answer into the field result, or null if nothing was found.';
        const others = shorten(read.ignored.join(', '), 60);
        throw formatError(this.#source, read.place, `no read has a result, and this one has only ${others}`, hint);
      }
  }

  #error(place: Place, message: string): Error {
    return formatError(this.#source, place, message, HINT);
  }
}

/** Gives each call a process, which can have only one open operation. */
class Clients {
  /** The last call of each client. */
  readonly #last = new Map<ProcessId, Call>();
  #next: number;

  constructor(calls: readonly Call[]) {
    this.#next = 1 + calls.reduce((most, { invoke }) => Math.max(most, Number(invoke.process) || 0), 0);
  }

  /** Calls must come in the order of their starts. */
  assign(call: Call): Pick<ForeignEvent, 'process' | 'isStray'> {
    const client = call.invoke.process;
    const last = client === undefined ? undefined : this.#last.get(client);
    if (client === undefined || (last?.completion !== undefined && last.end >= call.start))
      return { process: (call.process = this.#next++), isStray: true };
    // As in Jepsen, a client goes on as a new process after a call that never returned.
    call.process = last === undefined ? client : last.completion === undefined ? this.#next++ : last.process;
    this.#last.set(client, call);
    return { process: call.process };
  }
}

const isMap = (value: unknown): value is Fields => isRecord(value) && !isNumber(value);
const isEmpty = (value: unknown): boolean =>
  !value || (typeof value === 'object' && !isNumber(value) && Object.values(value).every(isEmpty));
