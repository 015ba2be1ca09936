import { afterEach, expect, it, vi } from 'vitest';
import { FaultlineError } from '../../../src/errors.js';
import { canonical } from '../../../src/history/canonical.js';
import { TableBuilder } from '../../../src/history/table/index.js';
import { Random } from '../../../src/random/random.js';
import {
  RECORDS,
  someEvents,
  someOperations,
  somePorcupineOperations,
  textOf,
  type Content,
} from '../testing/forms.js';
import { parsedTable, scannedTable, type TableOptions } from '../testing/tables.js';
import type { ScannedHistory } from './scan-table.js';
import type { Syntax } from './tokens.js';

const ROUNDS = Number(process.env['PROPERTY_RUNS'] ?? 18);
const SLIPS = [
  '',
  ' ',
  '0',
  '9',
  ',',
  '[',
  ']',
  'x',
  'é',
  '-',
  '.',
  'e',
  '"',
  ':',
  '{',
  '}',
  '\n',
  '\r',
  '\\',
  '#',
  ';',
];
const STEPS = { registers: undefined, keyed: undefined, transactions: { hasLists: true }, log: 'log' } as const;

const KINDS = { events: someEvents, operations: someOperations, "Porcupine's operations": somePorcupineOperations };

afterEach(() => vi.restoreAllMocks());

/** All that a table says, or why the text was refused. */
async function contentOf(reading: Promise<ScannedHistory>): Promise<string> {
  try {
    const { table, torn } = await reading;
    const { names, keys, clients = [], passedOver, ignoredFields, strays, sets, events, notes } = table;
    const facts = [
      torn,
      names,
      keys,
      [...clients],
      passedOver,
      ignoredFields,
      strays,
      sets,
      [...events],
      notes?.length,
    ];
    return [facts, ...Array.from(table.f, (_, row) => table.operation(row))].map(canonical).join('\n');
  } catch (error) {
    if (!(error instanceof FaultlineError)) throw error;
    return `refused: ${error.message} ${error.hint}`;
  }
}

/** Expects the same from both readers. Returns that, and how many events the scanner left to the parser. */
async function compared(text: string | Buffer, choices: TableOptions = {}) {
  const options = { isOperation: (f: string) => f !== 'start', inFull: true, ...choices };
  const add = vi.spyOn(TableBuilder.prototype, 'add');
  const content = await contentOf(scannedTable(text, options));
  const parsed = add.mock.calls.length;
  add.mockRestore();
  const expected = await contentOf(parsedTable(text, options));
  expect(content, content === expected ? '' : text.toString()).toBe(expected);
  return { content, parsed };
}

it.each<[keyof typeof KINDS, Content, Syntax]>([
  ['events', 'registers', 'ndjson'],
  ['events', 'registers', 'json'],
  ['events', 'registers', 'edn'],
  ['events', 'keyed', 'ndjson'],
  ['events', 'keyed', 'json'],
  ['events', 'keyed', 'edn'],
  ['events', 'transactions', 'ndjson'],
  ['events', 'log', 'ndjson'],
  ['events', 'log', 'edn'],
  ['operations', 'registers', 'ndjson'],
  ['operations', 'registers', 'json'],
  ['operations', 'registers', 'edn'],
  ['operations', 'transactions', 'json'],
  ['operations', 'transactions', 'edn'],
  ['operations', 'log', 'ndjson'],
  ["Porcupine's operations", 'registers', 'ndjson'],
])('the scanner accepts and refuses what the parser does: %s of %s in %s', async (kind, content, syntax) => {
  const random = Random.fromSeed(`${kind} ${content} ${syntax} ${process.env['PROPERTY_SEED'] ?? 1}`);
  const format = kind !== 'events' && syntax === 'ndjson' ? 'json' : syntax;
  const eventsPerText = kind === 'events' ? RECORDS : 2 * RECORDS;
  let accepted = 0;
  let parsed = 0;
  for (let n = 0; n < ROUNDS; n++) {
    const records = KINDS[kind](random, content);
    const whole = textOf(records, syntax, random.int(2) === 0);
    const at = whole.length - 3 - random.int(whole.length >> 1);
    const text = n % 3 === 0 ? whole : whole.slice(0, at) + random.pick(SLIPS) + whole.slice(at + random.int(2));
    const found = await compared(text, { format, keyed: content === 'keyed', steps: STEPS[content] });
    if (found.content.startsWith('refused')) continue;
    accepted++;
    parsed += found.parsed;
  }
  expect(Math.min(accepted, ROUNDS - accepted)).toBeGreaterThanOrEqual(ROUNDS / 6);
  expect(parsed / (accepted * eventsPerText)).toBeLessThan(0.6);
});

const many = (count: number, lineOf: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => `${lineOf(n)}\n`).join('');
const typeOf = (n: number): string => (n % 2 === 0 ? 'invoke' : 'ok');
const write = (n: number, more: string): string => `{"process":0,"type":"${typeOf(n)}","f":"write",${more}}`;
const ednWrite = (n: number, more = ':value 1'): string => `{:process 0, :type :${typeOf(n)}, :f :write, ${more}}`;

it.each<[string, (n: number) => string]>([
  ['fractional times', (n) => write(n, `"value":1,"time":1766900000.${1000 + n}`)],
  ['times with an exponent', (n) => ednWrite(n, `:value 1, :time 1.7669000001${100 + n}E9`)],
  ['dates', (n) => write(n, `"value":1,"time":"2026-01-31T12:00:00.${1000 + n}Z"`)],
  ['objects', (n) => write(n, `"value":{"id":${n >> 1}}`)],
  ['lists', (n) => write(n, `"value":[1,2,${n >> 1}]`)],
  ['texts with escapes', (n) => write(n, `"value":"\\u00e9 é ${n >> 1}"`)],
  ['UUIDs in EDN', (n) => ednWrite(n, `:value #uuid "6F9619FF-8B86-D011-B42D-00C04FC96${100 + (n >> 1)}"`)],
  ['extra fields', (n) => write(n, `"value":1,"error":"","ms":0.${n},"meta":{"try":[${n}]},"thread":"t${n}"`)],
  [
    'other names',
    (n) => `{"Client": "c1", "Status": "${typeOf(n)}", "Op": "write", "V": ${n >> 1}, "Timestamp": ${n}}`,
  ],
  ['transactions without a name', (n) => `{:process 0, :type :${typeOf(n)}, :value [[:append 1 ${n >> 1}]]}`],
  ['whole operations', (n) => `{"f":"write","value":${n},"start":${n},"end":${n + 3}}`],
  ['operations with errors', (n) => `{"f":"pop","error":"${n % 2 ? 'empty' : 'reset'}","start":${n},"end":${n + 1}}`],
  [
    "Porcupine's operations",
    (n) => `{"Input":{"Op":${n % 2},"Key":"x","Value":"${n % 4 || ''}"},"Call":${n},"Output":{},"Return":${n + 1}}`,
  ],
  ['ends that say never', (n) => `{"f":"write","value":${n},"start":${n + 1},"end":${[-1, 0, 2 ** 63, n + 1][n % 4]}}`],
  ['operations without an end', (n) => `{:f :write, :value ${n}, :process ${n % 3}, :start ${n}, :end nil}`],
])('needs the parser only for the first events with %s', async (_what, lineOf) => {
  const { content, parsed } = await compared(many(200, lineOf), { chunkBytes: 1000 });
  expect(content).not.toMatch(/^refused/);
  expect(parsed).toBeLessThan(5);
});

it.each([
  ['a comment with a brace', '; { "\n'],
  ['a discarded event', `#_${ednWrite(0)}\n`],
  ['a tuple', '[:nemesis :info :start nil]\n'],
  ['metadata', '^{:a 1} '],
  ['a brace in a string', '{:process :nemesis, :type :info, :f :start, :value "}"}\n'],
])('scans on after %s', async (_what, odd) => {
  const add = vi.spyOn(TableBuilder.prototype, 'add');
  const { table } = await scannedTable(`${many(10, ednWrite)}${odd}${many(8000, ednWrite)}`, { chunkBytes: 4000 });
  expect(table.size).toBe(4005);
  expect(add.mock.calls.length).toBeLessThan(6000);
});

it.each([
  ['ndjson', many(2000, (n) => write(n, '"value":"é"')), '{"process":0,}'],
  ['json', `[${many(2000, (n) => `${write(n, '"value":"é😀"')},`).replaceAll('\n', '')}`, '{"process":0,}]'],
  ['edn', many(2000, (n) => ednWrite(n, ':value\n[1\n"é"]')), '  {:process 0 :type}'],
] as const)('gives the place of a late mistake in %s', async (format, start, mistake) => {
  for (const end of [Buffer.from(mistake), Buffer.from('\n\n\xff\n', 'latin1')]) {
    const { content } = await compared(Buffer.concat([Buffer.from(start), end]), { format, chunkBytes: 4000 });
    expect(content).toMatch(/^refused: history:\d+:/);
  }
});

it('quotes the exact time of a scanned event', async () => {
  const at = (n: number, nanoseconds: number) => write(n, `"value":1,"time":"2026-01-31T12:00:00.${nanoseconds}Z"`);
  const text = `${many(6, (n) => at(n, 123_456_001 + 1000 * n))}${at(0, 100_000_001)}\n`;
  expect((await compared(text)).content).toContain('expected at least 1769860800123461001, found 1769860800100000001');
});

it('orders operations that are nanoseconds apart, which a double cannot tell', async () => {
  const line = (n: number) =>
    `{"f":"write","value":${n},"start":1766900000000000${100 + 2 * n},"end":1766900000000000${101 + 2 * n}}`;
  const { table } = await scannedTable(many(20, (n) => line(19 - n)));
  expect([...table.events]).toEqual([...table.events.keys()]);
  expect(table.operation(0).invoke.value).toBe(0);
});

it.each([
  ['an index', '"index":7,"process":0'],
  ['a client whose name looks like a huge number', '"process":"3e81"'],
])('reads overlapping operations with %s', async (_what, fields) => {
  const { content } = await compared(many(4, (n) => `{${fields},"f":"write","value":${n},"start":${n},"end":9}`));
  expect(content.match(/"type":"ok"/g)).toHaveLength(4);
});

it('keeps what a failed poll returned, even in the first events', async () => {
  const text = `{:process 0, :type :invoke, :f :txn, :value [[:poll]]}
    {:process 0, :type :fail, :f :txn, :value [[:poll {:p [[0 7]]}]]}`;
  expect((await compared(text, { steps: 'log' })).content).toContain('"type":"fail","value":[["poll",{"p":[[0,7]]}]]');
});

it('keeps what a failed poll returned if another field could also be its result', async () => {
  const poll = (n: number) =>
    `{"f":"txn","type":"fail","value":[["poll"]],"response":"x","result":[["poll",{"p":[[${n},7]]}]],` +
    `"start":${2 * n + 1},"end":${2 * n + 2}}`;
  expect((await compared(many(4, poll), { steps: 'log' })).content).toContain('[["poll",{"p":[[3,7]]}]]');
});

it('reads a line end inside a string of EDN as the parser does', async () => {
  const { content } = await compared(many(6, (n) => ednWrite(n, ':value "a\rb\r\nc"')));
  expect(content).toContain('a\\nb\\r\\nc');
});

it('leaves the events of further shapes to the parser', async () => {
  const text = many(9000, (n) => write(n, `"value":1,"x${n}":null`));
  expect((await scannedTable(text)).table.size).toBe(4500);
});

it('keeps the operation of a process with a large number open while others begin', () => {
  const builder = new TableBuilder();
  for (const [index, process] of [2 ** 20 + 1, 1_000_000, 1_000_001].entries())
    builder.add({ index, time: index, process, type: 'invoke', f: 'read', value: null });
  expect(builder.openRow(2 ** 20 + 1)).toBe(0);
});
