import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { generate } from '../../bench/histories.js';
import { storeEvents } from '../../checkers/isolation/testing/store.js';
import { STORE } from '../../bench/transactions.js';
import { ednOf } from '../../runner/formats/write-edn.js';
import { Random, type Op } from '../../src/internal.js';
import { run, scratchFolder } from '../support/command.js';

type Fields = Readonly<Record<string, unknown>>;
type Files = Readonly<Record<string, readonly Fields[] | string | Buffer>>;

const { folder, file } = scratchFolder();
let folders = 0;
const ndjson = (records: readonly Fields[]): string => records.map((one) => `${JSON.stringify(one)}\n`).join('');
const ednMap = (record: Fields): string =>
  Object.entries(record)
    .map(([name, value]) => `:${name} ${name === 'type' || name === 'f' ? `:${String(value)}` : ednOf(value)}`)
    .join(', ');
const edn = (records: readonly Fields[]): string => records.map((one) => `{${ednMap(one)}}\n`).join('');

/** Checks files in a folder of their own, whose path is left out of the output. */
async function check(files: Files, ...flags: readonly string[]) {
  const dir = join(folder, String(folders++));
  mkdirSync(dir);
  const paths = Object.entries(files).map(([name, content]) => {
    const bytes = typeof content === 'string' || Buffer.isBuffer(content) ? content : ndjson(content);
    writeFileSync(join(dir, name), name.endsWith('.gz') ? gzipSync(bytes) : bytes);
    return join(dir, name);
  });
  const model = flags.includes('--model') ? [] : ['--model', 'register'];
  const { code, out, err } = await run(['check', ...paths, ...model, ...flags], '', { COLUMNS: '1000' });
  const plain = (text: string): string => text.replaceAll(`${dir}/`, '').replace(/\s+/g, ' ');
  return { code, out: plain(out), err: plain(err) };
}
const joined = (files: Files, ...flags: readonly string[]) => check(files, '--join', ...flags);
const reversed = (files: Files): Files => Object.fromEntries(Object.entries(files).reverse());
const refusal = (words: string) => ({ code: 254, err: expect.stringContaining(words) as string });

const call = (process: number, f: string, value: unknown, start: unknown, end: unknown): readonly Fields[] => [
  { process, f, [f === 'read' ? 'result' : 'value']: value, start, end },
];
const events = (process: number, f: string, value: unknown, start: unknown, end: unknown): readonly Fields[] => [
  { process, type: 'invoke', f, value: f === 'read' ? null : value, time: start },
  { process, type: 'ok', f, value, time: end },
];
const SEQUENTIAL = ['--promise', 'sequential'];

describe('a call that spans the cut', () => {
  const all = [...events(0, 'write', 1, 10, 20), ...events(0, 'write', 2, 30, 40), ...events(1, 'read', 1, 50, 60)];
  const files = { 'app.log': all.slice(3), 'app.log.1': all.slice(1, 3), 'app.log.2.gz': all.slice(0, 1) };

  it('is one operation, in whichever order the files are named', async () => {
    const found = { code: 1, err: '', out: expect.stringContaining('app.log.1 line 2 (#2), app.log line 1') as string };
    expect(await joined(files)).toMatchObject(found);
    expect(await joined(reversed(files))).toMatchObject(found);
    expect(await joined({ new: all.slice(3), old: all.slice(0, 3) })).toMatchObject({ code: 1, err: '' });
  });

  it('is shown on the page that explains the verdict', async () => {
    const page = join(folder, 'why.html');
    expect(await joined(files, '--explain', page)).toMatchObject({ code: 1 });
    expect(readFileSync(page, 'utf8')).toContain('app.log.1 line 2');
  });

  it('is refused with its file and line if its invocation is missing', async () => {
    const { 'app.log.1': _, ...others } = files;
    expect(await joined({ ...others, 'app.log.2.gz': all.slice(0, 2) })).toMatchObject(
      refusal('app.log:1: process 0 completes write'),
    );
  });

  it('needs --order lines if the events have no times', async () => {
    const untimed = all.map((event) => ({ ...event, time: undefined }));
    const parts = { old: untimed.slice(0, 3), new: untimed.slice(3) };
    expect(await joined(parts)).toMatchObject(refusal('--order lines'));
    expect(await joined(parts, '--order', 'lines')).toMatchObject({ code: 1 });
  });

  it.each([
    ['takes the name of a completion from its invocation', '(r) => (r.type === "ok" ? { ...r, f: undefined } : r)'],
    [
      'remembers the invocation',
      '(r) => r.type === "invoke" ? void open.set(r.process, r) : ' +
        '{ process: r.process, f: r.f, value: open.get(r.process).value, result: r.value, ' +
        'start: open.get(r.process).time, end: r.time }',
    ],
  ])('goes through a map that %s', async (_, text) => {
    const map = file(`map-${folders}.mjs`, `const open = new Map();\nexport default ${text};`);
    const found = { code: 1, out: expect.stringContaining('app.log line 3') as string };
    expect(await joined(files, '--map', map)).toMatchObject(found);
  });

  it('needs no process', async () => {
    const nameless = Object.entries(files).map(([name, some]) => [
      name,
      some.map((one) => ({ ...one, process: null })),
    ]);
    const texts = nameless.map(([name, some]) => [name, JSON.stringify(some)]);
    expect(await joined(Object.fromEntries(texts) as Files)).toMatchObject({ code: 1, err: '' });
  });

  it('is ordered by --order index', async () => {
    const indexed = all.map((event, index) => ({ ...event, time: undefined, index }));
    expect(await joined({ a: indexed.slice(3), b: indexed.slice(0, 3) }, '--order', 'index')).toMatchObject({
      code: 1,
    });
  });

  it('is refused without --join', async () => {
    expect(await check({ 'app.log': all.slice(4), 'app.log.1': all.slice(0, 4) })).toMatchObject(refusal('add --join'));
  });

  it.each<[string, (text: string) => string | Buffer]>([
    ['a byte order mark', (text) => `\uFEFF${text}`],
    ['CR LF', (text) => text.replaceAll('\n', '\r\n')],
    ['UTF-16', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['no last line end', (text) => text.trimEnd()],
    ['a torn last line', (text) => `${text}{"process":1,"type":"inv`],
  ])('is read from files with %s, beside an empty one', async (_, saved) => {
    const texts = Object.entries(files).map(([name, records]) => [name, saved(ndjson(records))] as const);
    const { code, out } = await joined({ ...Object.fromEntries(texts), 'app.log.3': '' });
    expect([code, out]).toEqual([1, expect.stringContaining('app.log.1 line 2 (#2), app.log line 1')]);
  });
});

describe.each([
  ['events', events],
  ['whole operations', call],
])('a client in files of %s', (_, op) => {
  const write = op(0, 'write', 1, 10, 20);
  const miss = op(0, 'read', null, 30, 40);

  it('keeps its order across files that follow one another', async () => {
    expect(await joined({ late: miss, early: write }, ...SEQUENTIAL)).toMatchObject({ code: 1, err: '' });
    expect(await joined({ late: miss, early: write }, ...SEQUENTIAL, '--separate')).toMatchObject({ code: 0 });
  });

  it('keeps its order if its times touch at the cut', async () => {
    expect(await joined({ late: op(0, 'read', null, 20, 30), early: write })).toMatchObject({ code: 1 });
    expect(await joined({ late: op(1, 'read', null, 20, 30), early: write })).toMatchObject({ code: 0 });
  });

  const idle = op(0, 'read', null, 11, 21);
  const sees = op(0, 'read', 1, 31, 41);

  it('is told apart from another with its number by the names of their files', async () => {
    const files = { 'a.log': miss, 'b.log': sees, 'a.log.1': write, 'b.log.1': idle };
    expect(await joined(files, ...SEQUENTIAL)).toMatchObject({ code: 1 });
    expect(await joined({ ...files, 'a.log': sees, 'b.log': miss }, ...SEQUENTIAL)).toMatchObject({ code: 0 });
    const numbered = { 'c1-2.log': miss, 'c2-2.log': sees, 'c1-1.log': write, 'c2-1.log': idle };
    expect(await joined(numbered, ...SEQUENTIAL)).toMatchObject({ code: 1 });
  });

  it('gets a question only if the verdict depends on which files are its own', async () => {
    const files = { w: write, x: idle, y: miss, z: sees };
    expect(await joined(files, ...SEQUENTIAL)).toMatchObject(refusal('y:1: process 0 may be the client of x or'));
    expect(await joined(files)).toMatchObject({ code: 1 });
    expect(await joined({ ...files, y: op(0, 'read', 1, 30, 40) }, ...SEQUENTIAL)).toMatchObject({ code: 0 });
  });

  const NOW = 1_767_225_600_000;
  const date = (ms: number): string => new Date(NOW + ms).toISOString();
  const writer = (clock: (ms: number) => unknown) => op(0, 'write', 1, clock(0), clock(100));
  const reader = (clock: (ms: number) => unknown) => op(1, 'read', null, clock(120), clock(130));

  it.each<[string, (ms: number) => unknown, (ms: number) => unknown]>([
    ['seconds', (ms) => NOW + ms, (ms) => (NOW + ms) / 1000],
    ['microseconds', (ms) => NOW + ms, (ms) => (NOW + ms) * 1000],
    ['another unit since the start', (ms) => ms, (ms) => ms * 1000],
    ['a clock that starts at zero', (ms) => NOW + ms, (ms) => ms],
    ['another zone', date, (ms) => date(ms - 3_600_000)],
  ])('is not joined with one that has %s', async (_name, one, other) => {
    const { code, err } = await joined({ w: writer(one), r: reader(other) });
    expect([code, err]).toEqual([254, expect.stringMatching(/(. runs from .*){2}/)]);
  });

  it('is joined after a short pause, or after a long one with --order time', async () => {
    expect(await joined({ w: writer(date), r: reader((ms) => date(ms + 30_000)) })).toMatchObject({ code: 1 });
    const late = { w: writer(date), r: reader((ms) => date(ms + 3_600_000)) };
    expect(await joined(late, '--order', 'time')).toMatchObject({ code: 1 });
  });

  it('is not joined with one whose dates lack the zone', async () => {
    const files = { w: writer(date), r: reader((ms) => date(ms).slice(0, -1)) };
    expect(await joined(files)).toMatchObject(refusal('r:1'));
    expect(await joined(reversed(files))).toMatchObject(refusal('has a zone, but'));
  });
});

describe('a history that is spread over files', () => {
  const registers = (seed: number): Op[] => [
    ...generate({
      kind: 'uniqcas',
      clients: 4,
      operations: 120,
      keys: 2,
      valid: seed % 2 === 0,
      indeterminate: 0.05,
      seed,
    }),
  ];
  const asEvents = (ops: readonly Op[]): Fields[] =>
    ops.map(({ process, type, f, key, value }, n) => ({
      process,
      type,
      f,
      ...(key !== undefined && { key }),
      value,
      time: 5 + n,
    }));
  const asKeyed = (ops: readonly Op[]): Fields[] =>
    asEvents(ops).map(({ key, value, ...event }) => ({ ...event, value: [key, value] }));
  function asCalls(ops: readonly Op[]): Fields[] {
    const open = new Map<unknown, Fields>();
    return asEvents(ops).flatMap((event) => {
      const { time: start, ...invoke } = open.get(event.process) ?? {};
      open.set(event.process, event);
      if (event.type === 'invoke') return [];
      return [
        { ...invoke, type: event.type, ...(event.type === 'ok' && { result: event.value }), start, end: event.time },
      ];
    });
  }
  const transactions = (seed: number): Op[] => [...storeEvents({ ...STORE, hasLists: true, transactions: 60 + seed })];
  const map = file('map.mjs', 'export default (record) => record;');
  const CAS = ['--model', 'cas-register'];

  /** Two logs, which are rotated at random. */
  function spread(records: readonly Fields[], text: (records: readonly Fields[]) => string, random: Random): Files {
    const ages = [20, 20];
    const files = Object.groupBy(records, ({ process }) => {
      const log = Number(process) % 2;
      if (random.float() < 0.03) ages[log] = (ages[log] as number) - 1;
      return `${log === 0 ? 'even' : 'odd'}.log.${ages[log]}`;
    });
    return Object.fromEntries(random.shuffle(Object.entries(files)).map(([name, some = []]) => [name, text(some)]));
  }

  it.each<[string, (seed: number) => Fields[], (records: readonly Fields[]) => string, readonly string[]]>([
    ['events', (seed) => asEvents(registers(seed)), ndjson, CAS],
    ['events in EDN', (seed) => asEvents(registers(seed)), edn, CAS],
    ['events in arrays', (seed) => asEvents(registers(seed)), (records) => JSON.stringify(records, null, 1), CAS],
    ['keyed events', (seed) => asKeyed(registers(seed)), ndjson, [...CAS, '--keyed']],
    ['keyed events in EDN', (seed) => asKeyed(registers(seed)), edn, [...CAS, '--keyed']],
    ['mapped events', (seed) => asEvents(registers(seed)), ndjson, [...CAS, '--map', map]],
    ['whole operations', (seed) => asCalls(registers(seed)), ndjson, CAS],
    ['mapped operations', (seed) => asCalls(registers(seed)), ndjson, [...CAS, '--map', map]],
    ['transactions', (seed) => asEvents(transactions(seed)), ndjson, ['--model', 'list-append']],
    ['whole transactions', (seed) => asCalls(transactions(seed)), edn, ['--model', 'list-append']],
  ])('has the result of one file: %s', async (_, recordsOf, text, flags) => {
    const resultOf = async (files: Files) => {
      const { out, err } = await joined(files, '--json', ...flags);
      const { valid, summary, operations, unknownOutcomes, leftOut } = JSON.parse(out || '{}') as Fields;
      return { err, valid, summary, operations, unknownOutcomes, leftOut };
    };
    for (let seed = 1; seed <= 4; seed++) {
      const records = recordsOf(seed);
      const whole = await resultOf({ all: text(records) });
      expect(whole.operations).toBeGreaterThan(50);
      expect(await resultOf(spread(records, text, Random.fromSeed(seed))), `seed ${seed}`).toEqual(whole);
    }
  });
});

it.each([
  ['events', events, ndjson, 'b line 41 (#42)'],
  ['events in EDN', events, edn, 'b line 41 (#42)'],
  ['whole operations', call, ndjson, 'b line 21 (#42 #43)'],
])('names the line of a finding deep in a file of %s', async (_, op, text, place) => {
  const reads = Array.from({ length: 30 }, (_item, n) => op(1, 'read', n === 20 ? null : 1, 10 * n + 3, 10 * n + 4));
  const { out } = await joined({ a: text(op(0, 'write', 1, 1, 2)), b: text(reads.flat()) });
  expect(out).toContain(place);
});
