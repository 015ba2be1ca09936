/** Makes up small histories in the forms that people's own programs write. Each history keeps to few of the choices. */
import { exactNumber } from '../../../src/history/exact-number.js';
import { jsonOf } from '../../../src/history/json.js';
import type { Random } from '../../../src/random/random.js';
import type { Syntax } from '../scan/tokens.js';
import { ednOf } from '../write-edn.js';

type Item = Record<string, unknown>;

/** What the values of a history are. */
export type Content = 'registers' | 'keyed' | 'transactions' | 'log';

export const RECORDS = 80;

const NUMBERS = [0, 7, 42, 1000, 12_345, 123_456_789, 2 ** 31, 2 ** 53 - 1];
const TEXTS = ['', 'a', 'ok', 'not-found', 'two words', 'é', 'a "b"\n', '6f9619ff-8b86-d011-b42d-00c04fc964ff'];
const SCALARS = [...NUMBERS, ...TEXTS, -3, 0.5, 1e21, exactNumber('9007199254740993'), null, true, false];
const VALUES = [...SCALARS, {}, { id: 1, by: 'a]' }, { by: 'a]', id: 1 }, [], [1], [1, [2, 3]], [{ a: null }, 2, 3]];
const PROCESSES = [0, 1, 2, 17, 2 ** 20 + 1, 2 ** 31 + 5, 2 ** 53 - 1, 'c1', 'client 2'];
const ERRORS = [
  'timeout',
  'ErrNoKey',
  'deadlock',
  11,
  { code: 'busy' },
  { code: 'a', message: 'conflict' },
  ['b', 'c'],
];
const NAMES: Readonly<Record<string, readonly string[]>> = {
  process: ['client', 'ClientId', 'thread_id'],
  type: ['status'],
  f: ['op', 'Method'],
  key: ['k'],
  value: ['v', 'input'],
  result: ['output'],
  error: ['err'],
  time: ['timestamp', 'time_ns'],
  start: ['call', 'started_at'],
  end: ['Return', 'end_ms'],
  attempt: ['id', 'session', 'state'],
};

const digits = (n: number, count: number): string => String(n).padStart(count, '0');
/** The date n seconds after one that is shortly before midnight. */
const dateAt = (n: number): string => new Date(Date.UTC(2026, 0, 31, 23, 59, n)).toISOString().slice(0, 19);
/** Ways to write the nth moment. */
const CLOCKS: readonly ((n: number) => unknown)[] = [
  (n) => n,
  (n) => n >> 2,
  (n) => 2 ** 31 + 1000 * n,
  (n) => n / 4,
  (n) => (n + 1) * 1e-7,
  (n) => 1_766_900_000 + n / 8000,
  (n) => 1_766_900_000 + n / 3,
  (n) => exactNumber(`1766900000.${digits(7 * n, 9)}`),
  (n) => exactNumber(`1766900000${digits(77 * n, 9)}`),
  (n) => `1766900000${digits(77 * n, 9)}`,
  (n) => `${dateAt(n)}Z`,
  (n) => `${dateAt(n >> 1).replace('T', ' ')}.${digits(n, 3)}`,
  (n) => `${dateAt(n)}.${digits(n, 6)}+05:30`,
  (n) => `${dateAt(59)}.${digits(33 * n, 9)}-0100`,
];

/** A call, and its outcome. */
interface Call {
  readonly process: unknown;
  readonly f: string;
  readonly key: unknown;
  readonly value: unknown;
  readonly result: unknown;
  readonly type: string;
  readonly error: unknown;
  readonly start: number;
}

/** The choices for one history. */
class Form {
  readonly processes: readonly unknown[];
  readonly clock: (n: number) => unknown;
  readonly #random: Random;
  readonly #content: Content;
  readonly #values: readonly unknown[];
  readonly #keys: readonly unknown[];
  readonly #errors: readonly unknown[];
  readonly #noError: unknown;
  /** The fields in their order, each with its name in the file. */
  readonly #names: readonly (readonly [string, string])[];

  constructor(random: Random, content: Content, required: readonly string[], optional: readonly string[]) {
    const some = <T>(all: readonly T[]): T[] => [random.pick(all), random.pick(all)];
    this.#random = random;
    this.#content = content;
    this.processes = some(content === 'keyed' ? PROCESSES.slice(0, -1) : PROCESSES);
    this.clock = random.pick(CLOCKS);
    this.#values = some(content === 'log' ? SCALARS : VALUES);
    this.#keys = some([...NUMBERS, 'k', '7', 'é']);
    this.#errors = some(ERRORS);
    this.#noError = random.pick([undefined, null, '']);
    const hasOtherNames = random.int(2) === 0;
    const fields = random.shuffle([...required, ...optional.filter(() => random.int(3) === 0)]);
    this.#names = fields.map((name) => [name, hasOtherNames ? random.pick([name, ...(NAMES[name] ?? [])]) : name]);
  }

  call(process: unknown, start: number): Call {
    const random = this.#random;
    const type = random.pick(['ok', 'ok', 'ok', 'ok', 'fail', 'info']);
    const error = type === 'ok' ? this.#noError : random.pick(this.#errors);
    return { process, key: random.pick(this.#keys), ...this.#request(start), type, error, start };
  }

  /** Adds the fields that any record may have, and keeps those of this history. */
  record(fields: Item): Item {
    const random = this.#random;
    const all: Item = { node: random.pick(['n1', 'n2']), attempt: random.pick(this.#values), ...fields };
    return Object.fromEntries(this.#names.map(([name, written]) => [written, all[name]]));
  }

  #request(start: number): Pick<Call, 'f' | 'value' | 'result'> {
    const random = this.#random;
    const item = random.pick(this.#values);
    if (this.#content === 'transactions') {
      const write = ['append', start % 3, item];
      return { f: 'txn', value: [write, ['r', 'x', null]], result: [write, ['r', 'x', [1, item]]] };
    }
    if (this.#content === 'log') {
      if (random.int(2) === 0) return { f: 'send', value: [['send', 0, item]], result: [['send', 0, [start, item]]] };
      return { f: 'poll', value: [['poll']], result: [['poll', { p: [[start, item]] }]] };
    }
    if (random.int(2) === 0) return { f: 'read', value: null, result: item };
    const pair = [item, random.pick(this.#values)];
    return { f: 'cas', value: pair, result: pair };
  }
}

/** A history of events. Now and then, a time is out of order. */
export function someEvents(random: Random, content: Content): Item[] {
  const optional = [
    'index',
    'node',
    'error',
    'attempt',
    'success',
    'found',
    ...(content === 'registers' ? ['key'] : []),
  ];
  const form = new Form(random, content, ['process', 'type', 'f', 'value', 'time'], optional);
  const late = random.int(8 * RECORDS);
  const open = new Map<unknown, Call>();
  return Array.from({ length: RECORDS }, (_, index) => {
    if (random.int(50) === 0) return { process: 'nemesis', type: 'info', f: 'start', value: random.pick(VALUES) };
    const process = random.pick(form.processes);
    const isInvoke = !open.has(process);
    const call = open.get(process) ?? form.call(process, index);
    if (!open.delete(process)) open.set(process, call);
    const value = !isInvoke && call.type === 'ok' ? call.result : call.value;
    return form.record({
      ...call,
      ...(isInvoke ? { type: 'invoke', error: undefined } : { success: random.int(8) > 0, found: random.int(8) > 0 }),
      index,
      time: form.clock(index === late ? index >> 1 : index),
      value: content === 'keyed' ? [call.key, value] : value,
    });
  });
}

/** A history with one record for each operation, in the order of their starts or in none. */
export function someOperations(random: Random, content: Content): Item[] {
  const optional = ['type', 'node', 'attempt', 'committed', 'index', ...(content === 'registers' ? ['key'] : [])];
  const required = ['f', 'value', 'result', 'error', 'start', 'end', ...(random.int(4) > 0 ? ['process'] : [])];
  const form = new Form(random, content, required, optional);
  const never = random.pick([undefined, null, -1, 0, exactNumber('9223372036854775807')]);
  const records = Array.from({ length: RECORDS }, (_, index) => {
    const call = form.call(random.pick(form.processes), 1 + 3 * index);
    const hasEnded = call.type !== 'info' || random.int(4) > 0;
    return form.record({
      ...call,
      index,
      result: call.type === 'ok' || (hasEnded && random.int(2) === 0) ? call.result : null,
      committed: call.type === 'ok',
      start: form.clock(call.start + 4),
      end: hasEnded ? form.clock(call.start + 4 + random.int(8)) : never,
    });
  });
  return random.int(2) === 0 ? records : random.shuffle(records);
}

/** The operations of a key-value store as Porcupine has them, with Go's empty values. */
export function somePorcupineOperations(random: Random): Item[] {
  const values = random.pick<unknown[]>([
    ['', 'a', 'b'],
    [0, 1, -2, 0.5],
    ['', 0, '', 0, [0], [1], null],
  ]);
  const errors = random.pick<unknown[]>([[undefined], ['', '', 'ErrNoKey', 'timeout'], ['', '', '', 0, 3]]);
  const names = random.pick<unknown[]>([
    [0, 1],
    ['Get', 'Put', 'Append'],
  ]);
  const isBare = random.int(3) === 0;
  return Array.from({ length: RECORDS }, (_, index) => {
    const output = { Value: random.pick(values), Err: random.pick(errors), Version: 0 };
    return {
      ClientId: random.int(3),
      Input: { Op: random.pick(names), Key: random.pick(['', 'x']), Value: random.pick(values) },
      Call: 1 + 3 * index,
      Output: isBare ? output.Value : withoutUndefined(output),
      Return: 1 + 3 * index + random.int(8),
    };
  });
}

/** Writes records as compactly as possible, or with the blanks, tags and line ends that other programs add. */
export function textOf(records: readonly Item[], syntax: Syntax, isCompact: boolean): string {
  const present = records.map(withoutUndefined);
  if (syntax === 'json') return isCompact ? jsonOf(present) : `[\n  ${present.map(indented).join(',\n  ')}\n]\n`;
  const writers = isCompact ? { ndjson: jsonOf, edn: ednMap } : { ndjson: spaced, edn: tagged };
  const lineOf = writers[syntax];
  return present.map((record) => `${lineOf(record)}${isCompact ? '\n' : '\r\n'}`).join('');
}

const withoutUndefined = (item: Item): Item =>
  Object.fromEntries(Object.entries(item).filter(([, value]) => value !== undefined));
const spaced = (record: Item): string => jsonOf(record).replaceAll('":', '": ').replaceAll(',', ', ');
const indented = (record: Item): string => jsonOf(record).replaceAll(',', ',\n    ');

function ednMap(record: Item): string {
  const fields = Object.entries(record).map(([name, value]) => `:${name} ${ednOf(value)}`);
  return `{${fields.join(', ')}}`;
}

function tagged(record: Item): string {
  const withKeywords = ednMap(record).replace(/(?<!\\)"([a-z][\w-]*)"/g, ':$1');
  return `#jepsen.history.Op${withKeywords.replace(/"2026/g, '#inst $&').replace(/"6f96/g, '#uuid $&')}`;
}
