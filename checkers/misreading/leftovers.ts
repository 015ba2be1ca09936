/** The guess that the keys had data of their own before the history began, which no single initial state describes. */
import {
  canonical,
  groupBy,
  isQueryStep,
  rangeStepsOf,
  type Key,
  type Op,
  type Operation,
} from '../../src/internal.js';
import { rowsOf } from '../predicates/statements.js';
import { INIT } from '../predicates/transactions.js';
import { earlierRecords } from './earlier-records.js';
import type { Guess } from './guesses.js';
import { startsByKey } from './initial-states.js';

/** Without a `result`, the completion repeats the value if the history's do, and else has none. */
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
  'list-append': (key, state) => {
    const value = (state as readonly unknown[]).map((element) => ['append', key, element]);
    return [{ f: 'txn', value, result: value }];
  },
};

/** Returns the guess if a key of the sample seems to have had data. */
export function leftoverGuesses(sample: readonly Operation[], model: string): readonly Guess[] {
  if (withEarlierData(sample, model) === sample) return [];
  return [
    {
      question: 'Was there data before the history began?',
      edit: 'test without it, or record its writes first',
      rewrite: (operations) => withEarlierData(operations, model),
    },
  ];
}

/** Adds the writes of the earlier data. It drops each key whose initial state is uncertain, to avoid a false alarm. */
function withEarlierData(operations: readonly Operation[], model: string): readonly Operation[] {
  if (model === 'log') return after(missingRecords(operations), operations);
  if (model === 'predicates') return after(missingRows(operations), operations);
  const fill = FILLERS[model];
  if (fill === undefined) return operations;
  const starts = startsByKey(model, operations);
  const isCertain = ({ key }: Pick<Op, 'key'>): boolean => starts.get(key)?.isUncertain !== true;
  const writes = [...starts].flatMap(([key, { states }]) => (states[0] === undefined ? [] : fill(key, states[0])));
  if (writes.length === 0) return operations;
  return after(
    writes.filter(isCertain),
    operations.filter(({ invoke }) => isCertain(invoke)),
  );
}

function missingRecords(operations: readonly Operation[]): readonly Write[] {
  return earlierRecords(operations).map(({ partition, offset, value }) => ({
    f: 'send',
    value: [['send', partition, value]],
    result: [['send', partition, [offset, value]]],
  }));
}

/** Inserts the rows that queries found and no client had inserted, as they were first seen, unless they are stated. */
function missingRows(operations: readonly Operation[]): readonly Write[] {
  if (operations.some(({ invoke }) => invoke.f === INIT)) return [];
  return [...groupBy(operations, ({ invoke }) => invoke.key)].flatMap(([key, ofKey]) => {
    // An old row makes an insert fail. But if nothing else is old, a failed insert that shows is an aborted read.
    if (rowsBefore(ofKey).size === 0) return [];
    return whole(INIT)(key, [...rowsBefore(ofKey.filter(({ completion }) => completion?.type !== 'fail'))]);
  });
}

/** The first bucket of each row that a query found before any of these operations began to insert it. */
function rowsBefore(operations: readonly Operation[]): ReadonlyMap<unknown, number> {
  const inserts = operations.flatMap(({ invoke }) =>
    (rangeStepsOf(invoke) ?? []).flatMap(([step, id]) => (step === 'insert' ? [[id, invoke.index] as const] : [])),
  );
  const firstInserts = new Map<unknown, number>(inserts.toReversed());
  const found = operations.flatMap(({ completion }) => {
    if (completion?.type !== 'ok') return [];
    return (rangeStepsOf(completion) ?? [])
      .filter(isQueryStep)
      .flatMap(([, , rows]) => (typeof rows === 'number' ? [] : rowsOf(rows ?? [])))
      .filter(([id]) => completion.index < (firstInserts.get(id) ?? Infinity));
  });
  return new Map(found.toReversed());
}

/** Puts the writes of a new process before the operations. */
function after(writes: readonly Write[], operations: readonly Operation[]): readonly Operation[] {
  if (writes.length === 0) return operations;
  const process = operations.reduce((free, { invoke }) => Math.max(free, Number(invoke.process) + 1 || 0), 0);
  const time = operations[0]?.invoke.time ?? 0;
  const answered = new Set(operations.filter(hasOwnResult).map(({ invoke }) => invoke.f));
  const later = (event: Op): Op => ({ ...event, index: event.index + 2 * writes.length });
  return [
    ...writes.map(({ result, ...write }, i): Operation => ({
      invoke: { ...write, index: 2 * i, time, process, type: 'invoke' },
      completion: {
        ...write,
        value: result ?? (answered.has(write.f) ? null : write.value),
        index: 2 * i + 1,
        time,
        process,
        type: 'ok',
      },
    })),
    ...operations.map(({ invoke, completion }) => ({
      invoke: later(invoke),
      ...(completion && { completion: later(completion) }),
    })),
  ];
}

function hasOwnResult({ invoke, completion }: Operation): boolean {
  return completion?.type === 'ok' && canonical(completion.value) !== canonical(invoke.value);
}
