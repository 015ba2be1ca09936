import {
  argumentOf,
  callOrder,
  FaultlineError,
  History,
  isNamedClient,
  isRecord,
  NamedClients,
  notData,
  numbersFor,
  reportsError,
  STAND_INS,
  Ties,
  withoutBigints,
  type CallColumns,
  type IsOperation,
  type Key,
  type Op,
  type Operation,
  type OpType,
  type PassedOver,
  type StandIn,
} from '../../src/internal.js';
import { isRecorded } from './recorded.js';

/** An invocation, or the completion of its process's pending invocation. Events must be listed in real-time order. */
export interface HistoryEvent {
  /**
   * The client, as a non-negative integer or a name. A named process counts as a client if it performs operations of
   * the model. Events of other processes, such as `nemesis`, are ignored.
   */
  readonly process: number | string;
  /** `invoke`, or the outcome: `ok` (took effect), `fail` (definitely did not) or `info` (unknown). */
  readonly type: OpType;
  /** The name of one of the model's operations. */
  readonly f: string;
  /** The argument of an invocation or the result of an `ok`, as JSON data. Defaults to null. */
  readonly value?: unknown;
  /** The object to operate on, if there are several. Each key is an independent object. */
  readonly key?: Key | undefined;
  /** Used only in explanations. Defaults to the index in the array. */
  readonly time?: number | undefined;
  readonly node?: string | undefined;
  /** Why it failed, as a code or an object with `code` and `message`. "No such key" and "empty" are answers. */
  readonly error?: unknown;
}

/** An operation from its invocation to its completion. The order of the array does not matter. */
export interface HistoryOperation {
  /** The name of one of the model's operations. */
  readonly f: string;
  /** The argument, as JSON data. Defaults to null. */
  readonly value?: unknown;
  /** The result, as JSON data, with undefined for null. Leave it out only for a change whose result is not known. */
  readonly result?: unknown;
  /**
   * The times of invocation and completion, from a single clock in any unit. Equal times count as concurrent,
   * except within one process. Without `end`, the outcome is unknown and the operation may still take effect.
   */
  readonly start: number;
  readonly end?: number | undefined;
  /** `fail` means it definitely had no effect, and `info` means unknown. Defaults to `ok`, unless `end` is
   * missing or there is an `error`. */
  readonly type?: 'ok' | 'fail' | 'info' | undefined;
  /** Why it failed, as in an event. */
  readonly error?: unknown;
  /** The client. Set it on all operations or on none. */
  readonly process?: number | undefined;
  readonly key?: Key | undefined;
}

/** An input history, which consists of either events or operations. */
export type GivenHistory = readonly HistoryEvent[] | readonly HistoryOperation[];

/** How a transaction ended, in a history that has no invocations, and so no real time. */
export type HistoryCompletion = Omit<HistoryEvent, 'process' | 'f'> & Partial<Pick<HistoryEvent, 'process' | 'f'>>;

/** A validated history. */
export interface Accepted {
  /** For operations, how their equal times were ordered, and the same history in another such order. */
  readonly tied?: { readonly ties: Ties; reordered(ties: Ties): Accepted } | undefined;
  /** The kind of item in the input array. */
  readonly noun: 'event' | 'operation';
  /** The client operations, in order of invocation. */
  readonly operations: readonly Operation[];
  /** Maps event indexes to positions in the input array. */
  at(events: readonly number[]): readonly number[];
  /** Whether the input says which client performed each operation. */
  readonly hasProcesses: boolean;
  /** False if the order of the operations says nothing about real time. */
  readonly hasTime?: boolean;
  /** The named processes that are not checked. */
  readonly passedOver?: readonly PassedOver[];
  /** Set if it is the history of a Recorder. */
  readonly isRecorded?: boolean;
}

type Fields = Readonly<Record<string, unknown>>;

const TYPES: readonly unknown[] = ['invoke', 'ok', 'fail', 'info'];
const EVENT =
  "An event is {process: 0, type: 'invoke', f: 'write', value: 3}, and later {process: 0, type: 'ok', f: " +
  "'write', value: null}.";
const OPERATION =
  "An operation is {f: 'write', value: 3, result: null, start: 10, end: " +
  '12}, with no end if its outcome is unknown.';

/**
 * Validates a history of either form. `isOperation` is used to decide which named processes are clients. Throws
 * FaultlineError `history-input` or `history-pairing` (usage) with the position of the problem.
 */
export function acceptHistory(history: GivenHistory, isOperation: IsOperation): Accepted {
  if (!Array.isArray(history))
    throw inputError(
      'history',
      `expected an array of events or of operations, found ${nameOf(history)}`,
      `${EVENT} ${OPERATION}`,
    );
  const items = history as readonly unknown[];
  const first = items[0];
  return first !== null && typeof first === 'object' && 'start' in first
    ? acceptOperations(items)
    : acceptEvents(items, isOperation);
}

/** Like `acceptHistory`, for a check that may do without real time. It also takes a history of completions alone. */
export function acceptTimeless(
  history: GivenHistory | readonly HistoryCompletion[],
  isOperation: IsOperation,
): Accepted {
  const items: readonly unknown[] = Array.isArray(history) ? history : [];
  if (items.length === 0 || !items.every(isCompletion)) return acceptHistory(history as GivenHistory, isOperation);
  const hasProcesses = items.every(({ process }) => process !== undefined);
  const completions = items.map((fields, i) => {
    const f = nameIn({ f: 'txn', ...fields }, `event ${i}`);
    const isClient = typeof fields.process !== 'string' || isOperation(f);
    return eventOf({ ...fields, f, ...(isClient && !hasProcesses && { process: i }) }, i);
  });
  const events = completions.flatMap(({ error, ...call }) => [
    { ...call, type: 'invoke', value: argumentOf(call) },
    { ...call, error },
  ]);
  const at = (indexes: readonly number[]): readonly number[] => [...new Set(indexes.map((index) => index >> 1))];
  return { ...acceptEvents(events, isOperation), at, hasProcesses, hasTime: false };
}

function isCompletion(item: unknown): item is Fields {
  return isRecord(item) && !('start' in item) && item['type'] !== 'invoke';
}

function acceptEvents(items: readonly unknown[], isOperation: IsOperation): Accepted {
  const parsed = items.map((item, i) => eventOf(fieldsOf(item, `event ${i}`, EVENT), i));
  const { operations } = History.from(withNumberedClients(parsed, isOperation));
  for (const operation of operations) assertSameName(operation);
  return {
    noun: 'event',
    operations: operations.filter(({ invoke }) => typeof invoke.process === 'number'),
    at: (events) => events,
    hasProcesses: true,
    passedOver: passedOverIn(parsed, isOperation),
    isRecorded: isRecorded(items),
  };
}

function passedOverIn(ops: readonly Op[], isOperation: IsOperation): readonly PassedOver[] {
  const named = new NamedClients(isOperation);
  for (const op of ops) if (typeof op.process === 'string') named.numberOf(op.process, op);
  return named.passedOver;
}

/** Gives a number to each named process that is a client. */
function withNumberedClients(ops: readonly Op[], isOperation: IsOperation): readonly Op[] {
  const names = new Set<string>();
  for (const { process, type, f } of ops) {
    if (typeof process !== 'string' || type !== 'invoke') continue;
    if (isNamedClient(process, { type, f }, false, isOperation)) names.add(process);
  }
  assertHasClient(ops, names);
  if (names.size === 0) return ops;
  const taken = ops.map(({ process }) => process).filter((process) => typeof process === 'number');
  const numbers = numbersFor(names, taken);
  return ops.map((op) =>
    typeof op.process === 'string' ? { ...op, process: numbers.get(op.process) ?? op.process } : op,
  );
}

function assertHasClient(ops: readonly Op[], namedClients: ReadonlySet<string>): void {
  const [first] = ops;
  const showsClient = ({ process, type }: Op): boolean =>
    typeof process === 'number' || (type !== 'invoke' && namedClients.has(process));
  if (first === undefined || ops.some(showsClient)) return;
  throw inputError(
    'event 0',
    `process: ${JSON.stringify(first.process)} is a name, like all other processes, and none completes an ` +
      'operation of the model',
    'Give every client a whole number. Names are for processes that are not checked, such as a nemesis.',
  );
}

function assertSameName({ invoke, completion }: Operation): void {
  if (completion === undefined || completion.f === invoke.f) return;
  throw inputError(
    `event ${completion.index}`,
    `process ${completion.process} completes ${completion.f}, but it invoked ${invoke.f} (event ${invoke.index})`,
    'Give a completion the same f as its invocation.',
  );
}

function eventOf(fields: Fields, index: number): Op {
  const where = `event ${index}`;
  const { process, type, node } = fields;
  if ('start' in fields)
    throw inputError(where, 'has a start, but event 0 has none', 'Pass either events or operations, not a mix.');
  if (!TYPES.includes(type))
    throw inputError(where, `type: expected invoke, ok, fail or info, found ${shown(type)}`, EVENT);
  if (typeof process !== 'string' && !isNumber(process))
    throw inputError(where, `process: expected a whole number from 0 up, found ${shown(process)}`, EVENT);
  const time = fields.time ?? index;
  if (typeof time !== 'number' || !Number.isFinite(time))
    throw inputError(
      where,
      `time: expected a number, found ${shown(time)}`,
      'You can omit it, because only the order of the array matters.',
    );
  return {
    index,
    time,
    process,
    type: type as OpType,
    f: nameIn(fields, where),
    value: dataIn(fields, 'value', where),
    ...keyIn(fields, where),
    ...(typeof node === 'string' ? { node } : {}),
    ...errorIn(fields),
  };
}

function errorIn({ error }: Fields): Pick<Op, 'error'> {
  const parts: readonly unknown[] = isRecord(error) ? [error['code'], error['message']] : [error].flat();
  const [code, message] = parts.filter(isText).map(String);
  return code === undefined ? {} : { error: { code, ...(message !== undefined && { message }) } };
}

function isText(part: unknown): boolean {
  return (typeof part === 'string' && part !== '') || typeof part === 'number';
}

/** An event that has no index yet. */
type Draft = Omit<Op, 'index'> & { readonly standIn?: StandIn };
type Call = readonly [invoke: Draft, completion?: Draft];

interface Begun {
  readonly invoke: Op;
  completion?: Op;
}

function acceptOperations(items: readonly unknown[]): Accepted {
  const calls = items.map((item, i) => draftsOf(fieldsOf(item, `operation ${i}`, OPERATION), i));
  const named = items.filter((item) => (item as Fields).process !== undefined).length;
  if (named > 0 && named < items.length) {
    const without = items.findIndex((item) => (item as Fields).process === undefined);
    throw inputError(
      `operation ${without}`,
      `has no process, but ${named} of ${items.length} operations have one`,
      'Give all operations a process, or none.',
    );
  }
  return inOrder(calls, named > 0 || items.length === 0, new Ties());
}

function inOrder(calls: readonly Call[], hasProcesses: boolean, ties: Ties): Accepted {
  const events = callOrder(columnsOf(calls), ties);
  const operations: Begun[] = [];
  const byItem: (Begun | undefined)[] = Array.from(calls, () => undefined);
  for (const [index, event] of events.entries()) {
    const item = event >> 1;
    const [invoke, completion] = calls[item] as Call;
    const begun = byItem[item];
    if (begun === undefined) operations.push((byItem[item] = { invoke: { index, ...invoke } }));
    else begun.completion = { index, ...(completion as Draft) };
  }
  const itemOf = (index: number) => (index in events ? (events[index] as number) >> 1 : []);
  const at = (indexes: readonly number[]): readonly number[] => [...new Set(indexes.flatMap(itemOf))];
  const reordered = (other: Ties): Accepted => inOrder(calls, hasProcesses, other);
  return { noun: 'operation', operations, at, hasProcesses, tied: { ties, reordered } };
}

function columnsOf(calls: readonly Call[]): CallColumns {
  const start = new Float64Array(calls.length);
  const end = new Float64Array(calls.length);
  const client = new Int32Array(calls.length);
  const ids = new Map<unknown, number>();
  for (const [item, [invoke, completion]] of calls.entries()) {
    start[item] = invoke.time;
    end[item] = completion?.time ?? Infinity;
    if (!ids.has(invoke.process)) ids.set(invoke.process, ids.size);
    client[item] = ids.get(invoke.process) as number;
  }
  return { start, end, client, clients: ids.size };
}

function draftsOf(fields: Fields, item: number): Call {
  const where = `operation ${item}`;
  const { start, end } = timesIn(fields, where);
  const { process = item } = fields;
  if (!isNumber(process)) {
    const message = `process: expected a whole number from 0 up, or nothing, found ${shown(process)}`;
    throw inputError(where, message, OPERATION);
  }
  const type = outcomeIn(fields, where);
  const common = { process, f: nameIn(fields, where), ...keyIn(fields, where) };
  const argument = dataIn(fields, 'value', where);
  const invoke: Draft = { time: start, type: 'invoke', value: argument, ...common };
  if (end === undefined) return [invoke];
  const value = type === 'ok' ? dataIn(fields, 'result', where) : argument;
  const completion: Draft = { time: end, type, value, ...common, ...errorIn(fields) };
  return [invoke, type === 'ok' && !('result' in fields) ? { ...completion, standIn: STAND_INS.nothing } : completion];
}

function timesIn({ start, end }: Fields, where: string): { readonly start: number; readonly end?: number } {
  if (!isTime(start)) {
    const hint = `${OPERATION} Take all times from one clock, such as performance.now.`;
    throw inputError(where, `start: expected a number, found ${shown(start)}`, hint);
  }
  if (end === undefined) return { start };
  if (!isTime(end)) throw inputError(where, `end: expected a number, or nothing, found ${shown(end)}`, OPERATION);
  if (end < start) {
    const hint = 'Take both times from one monotonic clock, such as performance.now.';
    throw inputError(where, `it ends (${end}) before it starts (${start})`, hint);
  }
  return { start, end };
}

function outcomeIn(fields: Fields, where: string): 'ok' | 'fail' | 'info' {
  const hasEnd = fields.end !== undefined;
  const type = fields.type ?? (hasEnd ? impliedOutcome(fields) : 'info');
  if (type !== 'ok' && type !== 'fail' && type !== 'info')
    throw inputError(where, `type: expected ok, fail or info, found ${shown(type)}`, OPERATION);
  if (hasEnd) return type;
  if (type !== 'info')
    throw inputError(where, `it is ${type}, but has no end`, 'Set end to the time when it completed.');
  if ((fields.result ?? null) !== null) {
    const hint = 'Set end to the time when the result arrived, or omit both if there was no result.';
    throw inputError(where, 'it has a result, but no end', hint);
  }
  return type;
}

/** As in a file, an error means that a read failed, or that the outcome of anything else is unknown. */
function impliedOutcome(fields: Fields): 'ok' | 'fail' | 'info' {
  const { error } = errorIn(fields);
  if (error === undefined || !reportsError(error)) return 'ok';
  return fields.f === 'read' || fields.f === 'get' ? 'fail' : 'info';
}

function fieldsOf(item: unknown, where: string, form: string): Fields {
  if (item === null || typeof item !== 'object' || Array.isArray(item))
    throw inputError(where, `expected an object, found ${nameOf(item)}`, form);
  return item as Fields;
}

function nameIn({ f }: Fields, where: string): string {
  if (typeof f === 'string' && f !== '') return f;
  throw inputError(where, `f: expected the name of an operation, found ${shown(f)}`, 'Set f to a name such as "read".');
}

function keyIn({ key }: Fields, where: string): { readonly key?: Key } {
  if (key === undefined) return {};
  if (typeof key === 'string' || (typeof key === 'number' && Number.isFinite(key))) return { key };
  throw inputError(
    where,
    `key: expected a string or a number, found ${shown(key)}`,
    'Leave it out if there is only one object.',
  );
}

function dataIn(fields: Fields, name: 'value' | 'result', where: string): unknown {
  const data = fields[name];
  const wrong = notData(data);
  if (wrong === undefined) return withoutBigints(data ?? null);
  const hint = 'Use only null, booleans, numbers, strings, arrays and plain objects';
  throw inputError(where, `${name}: ${wrong}`, `${hint}, for example [...set] or Object.fromEntries(map).`);
}

function isNumber(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0 && (value as number) < 2 ** 31;
}

function isTime(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value);
}

function nameOf(value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'an array';
  return typeof value === 'object' ? 'an object' : shown(value);
}

function shown(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'bigint') return `the bigint ${value}`;
  return typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? `a ${typeof value}`);
}

function inputError(where: string, message: string, hint: string): FaultlineError {
  return new FaultlineError('history-input', `${where}: ${message}`, { kind: 'usage', hint });
}
