import { FORMAT_NAMES, FORMATS, type EventFormat } from '../../runner/formats/formats.js';

/** The formats that list events in the order in which they happened. */
export const EVENT_FORMAT_NAMES = FORMAT_NAMES.filter(
  (name): name is EventFormat => FORMATS[name].sessions === undefined,
);

/** An operation that succeeded: its name, its argument, and its result if that is not the argument. */
export type Done = readonly [f: string, argument: unknown, result?: unknown, process?: number];

/** Operations one after another as NDJSON. With `keys`, each is made on every key, as a [key value] tuple. */
export function historyOf(operations: readonly Done[], keys?: readonly unknown[]): string {
  const events = operations.flatMap(([f, argument, result = argument, process = 0]) =>
    (keys ?? [undefined]).flatMap((key) =>
      [argument, result].map((value, isOk) => ({
        process,
        type: isOk ? 'ok' : 'invoke',
        f,
        value: key === undefined ? value : [key, value],
      })),
    ),
  );
  return events.map((event) => `${JSON.stringify(event)}\n`).join('');
}

const pairs = (put: string, take: string, order: readonly number[]): readonly Done[] => [
  ...[2, 1, 3].map((value): Done => [put, value]),
  ...[...order, null].map((value): Done => [take, null, value]),
];
const locked = (...values: readonly (readonly [unknown, unknown])[]): readonly Done[] =>
  values.flatMap(([asked, granted]): Done[] => [
    ['acquire', asked, granted],
    ['release', granted],
  ]);
const txn = (asked: readonly unknown[], answered = asked): Done => ['txn', [asked], [answered]];
const strings: readonly Done[] = [
  ['put', 'a'],
  ['append', 'b'],
  ['get', null, 'ab'],
];
const counted = (amount: number): readonly Done[] => [
  ['add', 5],
  ['add', amount],
  ['read', null, 5 + amount],
];
const paid = (amount: number): readonly Done[] => [
  ['read', null, { 0: 5, 1: 5 }],
  ['transfer', { from: 0, to: 1, amount }],
  ['read', null, { 0: 5 - amount, 1: 5 + amount }],
];

/** A valid history of each model. */
export const SAMPLES: Readonly<Record<string, readonly Done[]>> = {
  register: [
    ['write', 4],
    ['read', null, 4],
  ],
  'cas-register': [
    ['write', 4],
    ['cas', [4, 6]],
    ['read', null, 6],
  ],
  'append-string': strings,
  kv: strings,
  'append-list': [
    ['append', 4],
    ['append', 6],
    ['read', null, [4, 6]],
  ],
  counter: counted(-2),
  'grow-only-counter': counted(2),
  'fifo-queue': pairs('enqueue', 'dequeue', [2, 1, 3]),
  'unordered-queue': pairs('enqueue', 'dequeue', [1, 3, 2]),
  queue: [...pairs('enqueue', 'dequeue', [2, 2, 1, 3]), ['drain', null, []]],
  stack: pairs('push', 'pop', [3, 1, 2]),
  'priority-queue': pairs('insert', 'extract-min', [1, 2, 3]),
  set: [
    ['add', 4],
    ['add', 6],
    ['read', null, [6, 4]],
  ],
  mutex: locked([null, null], [null, null]),
  'owner-mutex': locked(['a', 'a'], ['b', 'b']),
  'fenced-mutex': locked([null, 1], [null, 2]),
  'unique-ids': [
    ['generate', null, 1],
    ['generate', null, 2],
  ],
  predicates: [
    ['rangeTxn', [['insert', 1, 2]], [['insert', 1, 2]]],
    ['rangeTxn', [['select', [1, 2], null]], [['select', [1, 2], [[1, 2]]]]],
  ],
  'multi-register': [txn(['w', 'x', 4]), txn(['r', 'x', null], ['r', 'x', 4])],
  'list-append': [txn(['append', 'x', 4]), txn(['r', 'x', null], ['r', 'x', [4]])],
  consensus: [
    ['propose', 4],
    ['propose', 6, 4],
  ],
  log: [
    ['assign', [0]],
    ['send', [['send', 0, 4]], [['send', 0, [0, 4]]]],
    ['poll', [['poll']], [['poll', { 0: [[0, 4]] }]]],
  ],
  bank: paid(2),
  'bank-with-overdraft': paid(7),
};
