/** The guess that the keys had data of their own before the history began, which no single initial state describes. */
import { groupBy, isQueryStep, rangeStepsOf, type Key, type Op, type Operation } from '../../src/internal.js';
import { rowsOf } from '../predicates/statements.js';
import { INIT } from '../predicates/transactions.js';
import { earlierRecords } from './earlier-records.js';
import type { Guess } from './guesses.js';
import { statesByKey } from './initial-states.js';

/** Without a `result`, the completion repeats the value. */
type Write = Pick<Op, 'f' | 'key' | 'value'> & { readonly result?: unknown };
/** Returns the writes that give an empty key this state. */
type Filler = (key: unknown, state: unknown) => readonly Write[];

const whole =
  (f: string): Filler =>
  (key, value) => [{ f, value, ...(key !== undefined && { key: key as Key }) }];
const eachElement =
  (f: string): Filler =>
  (key, state) =>
    (state as readonly unknown[]).flatMap((element) => whole(f)(key, element));

/** A string starts empty anyway, and writing that would make the history much harder to check. */
const text: Filler = (key, value) => (value === '' ? [] : whole('put')(key, value));

const FILLERS: Readonly<Record<string, Filler>> = {
  register: whole('write'),
  'cas-register': whole('write'),
  kv: text,
  'append-string': text,
  counter: whole('add'),
  'grow-only-counter': whole('add'),
  set: eachElement('add'),
  'append-list': eachElement('append'),
  queue: eachElement('enqueue'),
  'fifo-queue': eachElement('enqueue'),
  'unordered-queue': eachElement('enqueue'),
  'priority-queue': eachElement('insert'),
  stack: eachElement('push'),
  mutex: (key) => whole('acquire')(key, null),
  'owner-mutex': whole('acquire'),
  'list-append': (key, state) => [
    { f: 'txn', value: (state as readonly unknown[]).map((element) => ['append', key, element]) },
  ],
};

/** Returns the guess if a key of the sample seems to have had data. */
export function leftoverGuesses(sample: readonly Operation[], model: string): readonly Guess[] {
  if (missingWrites(sample, model).length === 0) return [];
  return [
    {
      question: 'Was there data before the history began?',
      edit: 'test without it, or record its writes first',
      rewrite: (operations) => after(missingWrites(operations, model), operations),
    },
  ];
}

function missingWrites(operations: readonly Operation[], model: string): readonly Write[] {
  if (model === 'log') {
    return earlierRecords(operations).map(({ partition, offset, value }) => ({
      f: 'send',
      value: [['send', partition, value]],
      result: [['send', partition, [offset, value]]],
    }));
  }
  if (model === 'predicates') return missingRows(operations);
  const fill = FILLERS[model];
  if (fill === undefined) return [];
  return [...statesByKey(model, operations)].flatMap(([key, [state]]) => (state === undefined ? [] : fill(key, state)));
}

/** Inserts the rows that queries found and no client inserted, as they were first seen, unless the rows are stated. */
function missingRows(operations: readonly Operation[]): readonly Write[] {
  if (operations.some(({ invoke }) => invoke.f === INIT)) return [];
  return [...groupBy(operations, ({ invoke }) => invoke.key)].flatMap(([key, ofKey]) => {
    const asked = ofKey.flatMap(({ invoke }) => rangeStepsOf(invoke) ?? []);
    const answered = ofKey.flatMap(({ completion }) => (completion?.type === 'ok' && rangeStepsOf(completion)) || []);
    const found = answered
      .filter(isQueryStep)
      .flatMap(([, , rows]) => (typeof rows === 'number' ? [] : rowsOf(rows ?? [])));
    const buckets = new Map<unknown, number>(found.toReversed());
    for (const step of asked) if (step[0] === 'insert') buckets.delete(step[1]);
    return buckets.size === 0 ? [] : whole(INIT)(key, [...buckets]);
  });
}

/** Puts the writes of a new process before the operations. */
function after(writes: readonly Write[], operations: readonly Operation[]): readonly Operation[] {
  const process = operations.reduce((free, { invoke }) => Math.max(free, Number(invoke.process) + 1 || 0), 0);
  const time = operations[0]?.invoke.time ?? 0;
  const later = (event: Op): Op => ({ ...event, index: event.index + 2 * writes.length });
  return [
    ...writes.map(({ result, ...write }, i): Operation => ({
      invoke: { ...write, index: 2 * i, time, process, type: 'invoke' },
      completion: { ...write, value: result ?? write.value, index: 2 * i + 1, time, process, type: 'ok' },
    })),
    ...operations.map(({ invoke, completion }) => ({
      invoke: later(invoke),
      ...(completion && { completion: later(completion) }),
    })),
  ];
}
