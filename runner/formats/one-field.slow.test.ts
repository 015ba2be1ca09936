import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { FaultlineError } from '../../src/errors.js';
import { Circumstances } from '../../src/history/table/circumstances.js';
import { TableBuilder, type OpTable } from '../../src/history/table/index.js';
import { Random } from '../../src/random/random.js';
import { openHistory } from './import/open-history.js';
import { scannedTable } from './testing/tables.js';
import { ednOf } from './write-edn.js';

const dir = mkdtempSync(join(tmpdir(), 'faultline-one-field-'));
const file = join(dir, 'history');
afterAll(() => rmSync(dir, { recursive: true }));

type Item = Readonly<Record<string, unknown>>;

/** What the manual says is ignored, in its own words. */
const IGNORED: Readonly<Record<string, (before: Item, after: Item) => boolean>> = {
  '`index`, apart from the order of events': (a, b) => a.index !== b.index,
  'the value of a `fail` event': (a, b) => a.value !== b.value && a.type === 'fail',
  'the value of an `info` event': (a, b) =>
    a.value !== b.value && a.type === 'info' && !(a.f === 'write' && typeof b.value === 'number'),
  'the `result` of an operation that did not succeed': (a, b) => a.result !== b.result && a.type !== 'ok',
  'an operation\'s `error` if it means "no error", such as `false` or `OK`': (a, b) =>
    'start' in a && a.error === undefined && (b.error === false || b.error === 'ok'),
};

function eventsOf(random: Random): Item[] {
  const open = new Map<number, Item>();
  return Array.from({ length: 14 }, (_, n) => {
    const process = random.int(3);
    const invoked = open.get(process);
    const stamp = { index: 10 * n, time: 10_000_000 * (n + 1) };
    if (invoked === undefined) {
      const [f, value] = random.pick([
        ['read', null],
        ['write', n],
        ['cas', [n, n + 1]],
      ] as const);
      open.set(process, { process, type: 'invoke', f, value, key: random.pick([1, 'a']), node: 'n1' });
      return { ...open.get(process), ...stamp };
    }
    open.delete(process);
    const type = random.pick(['ok', 'ok', 'fail', 'info']);
    const answer = type !== 'ok' ? { error: 'refused' } : invoked.f === 'read' ? { value: n } : {};
    return { ...invoked, ...stamp, type, ...answer };
  });
}

const operationsOf = (random: Random): Item[] =>
  Array.from({ length: 6 }, (_, n) => ({
    process: n % 3,
    ...random.pick([
      { f: 'read', value: null, result: n },
      { f: 'write', value: n, result: null },
    ]),
    ...random.pick([{ type: 'ok' }, { type: 'fail', error: 'refused' }]),
    key: random.pick([1, 'a']),
    node: 'n1',
    start: 100 * n + 7,
    end: 100 * n + 160,
  }));

/** None of these is in a generated history, except the names. */
const OTHERS = [77, 2.5, 'other', true, false, [77, 78], { a: 77 }, 'invoke', 'ok', 'fail', 'info', 'read', 'write'];
const ednMap = (item: Item): string =>
  `{${Object.entries(item)
    .map(([name, value]) => `:${name} ${ednOf(value)}`)
    .join(', ')}}\n`;
const word = (value: unknown): string => (typeof value === 'string' ? `:${value}` : ednOf(value));
const paired = ({ key, ...event }: Item): Item => ({ ...event, value: [key, event.value] });
const columns = (event: Item): string =>
  [event.process, event.type, event.f, paired(event).value, ...('error' in event ? [event.error] : [])]
    .map(word)
    .join('\t');
const json = (items: Item[]): string => JSON.stringify(items);
const ndjson = (items: Item[]): string => items.map((item) => `${JSON.stringify(item)}\n`).join('');
const edn = (items: Item[]): string => items.map(ednMap).join('');

async function parsed(keyed = false): Promise<OpTable> {
  const builder = Object.assign(new TableBuilder(), { circumstances: new Circumstances() });
  for await (const batch of (await openHistory(file, { name: file, keyed })).batches)
    for (const op of batch) builder.add(op);
  return builder.build();
}
const scanned = async (): Promise<OpTable> => (await scannedTable(readFileSync(file), { inFull: true })).table;

const ALL = ['index', 'time', 'process', 'type', 'f', 'value', 'key', 'node', 'error', 'extra'];
const COLUMNS = ['process', 'type', 'f', 'value', 'key', 'error'];
const WHOLE = ['process', 'type', 'f', 'value', 'result', 'key', 'node', 'error', 'start', 'end', 'extra'];

it.each<[string, (items: Item[]) => string, () => Promise<OpTable>, string[]]>([
  ['ndjson', ndjson, parsed, ALL],
  ['json', json, parsed, ALL],
  ['edn', edn, parsed, ALL],
  ['scanned ndjson', ndjson, scanned, ALL],
  ['scanned json', json, scanned, ALL],
  ['scanned edn', edn, scanned, ALL],
  ['keyed edn', (items) => edn(items.map(paired)), () => parsed(true), ALL],
  ['edn tuples', (items) => items.map((item) => `[${columns(item)}]\n`).join(''), () => parsed(true), COLUMNS],
  ['jepsen-txt', (items) => items.map((item) => `${columns(item)}\n`).join(''), () => parsed(true), COLUMNS],
  [
    'jepsen-log',
    (items) => items.map((item) => `INFO  jepsen.util - ${columns(item)}\n`).join(''),
    () => parsed(true),
    COLUMNS,
  ],
  ['operations', ndjson, parsed, WHOLE],
])('gives another history or refuses %s if one field changes', { tags: 'long' }, async (name, write, read, fields) => {
  async function contentOf(items: Item[]): Promise<string> {
    writeFileSync(file, write(items));
    try {
      const table = await read();
      return JSON.stringify([
        Array.from(table.f, (_, row) => table.operation(row)),
        table.ignoredFields,
        table.notes,
        table.otherWrites?.map(({ value }) => value),
      ]);
    } catch (error) {
      if (error instanceof FaultlineError && error.exitCode === 254) return 'refused';
      throw error;
    }
  }
  const random = Random.fromSeed(name);
  const unseen: string[] = [];
  for (let round = 0; round < 20; round++) {
    const items = (fields === WHOLE ? operationsOf : eventsOf)(random);
    const original = await contentOf(items);
    expect(original).not.toBe('refused');
    for (const field of [...fields, ...fields]) {
      const at = random.int(items.length);
      const before = items[at] as Item;
      const after = { ...before, [field]: random.pick(OTHERS.filter((other) => other !== before[field])) };
      const isValue = field === 'key' && (fields === COLUMNS || name === 'keyed edn');
      const changed = isValue ? { ...after, value: [after.key, after.value] } : after;
      if (Object.values(IGNORED).some((isIgnored) => isIgnored(before, changed))) continue;
      if ((await contentOf(items.with(at, after))) === original) unseen.push(`${field} of ${JSON.stringify(after)}`);
    }
  }
  expect(unseen).toEqual([]);
});

it('excuses only what the manual lists', () => {
  const manual = readFileSync(join(import.meta.dirname, '../../docs/guide/history-files.md'), 'utf8').replace(
    /\s+/g,
    ' ',
  );
  for (const words of Object.keys(IGNORED)) expect(manual).toContain(words);
});
