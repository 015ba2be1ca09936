import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { exactNumber } from '../../../src/history/exact-number.js';
import { jsonOf } from '../../../src/history/json.js';
import { Circumstances } from '../../../src/history/table/circumstances.js';
import { TableBuilder, type OpTable } from '../../../src/history/table/index.js';
import { Random } from '../../../src/random/random.js';
import { openHistory } from '../import/open-history.js';
import { ednOf } from '../write-edn.js';
import { scanHistory } from './scan-history.js';
import { scanMaps } from './scan-maps.js';

const ROUNDS = 100;
const dir = mkdtempSync(join(tmpdir(), 'faultline-layouts-'));
const file = join(dir, 'history');
afterAll(() => rmSync(dir, { recursive: true }));

type Format = 'ndjson' | 'json' | 'edn';
const isOperation = (f: string) => f !== 'start';
const NUMBERS = [0, 7, 42, 1000, 12_345, 123_456_789, 2 ** 31, 2 ** 53 - 1];
const SCALARS = [...NUMBERS, -3, exactNumber('9007199254740993'), null, true, false, '', 'a', 'not-found', 'two words'];
const PROCESSES = [0, 1, 17, 2 ** 20 + 1, 2 ** 31 + 5, 2 ** 53 - 1, 'c1', 'client 2'];
const ERRORS = [null, 'timeout', 11, { code: 'busy' }, { code: 'busy', message: 'try again' }, ['busy', 'later']];
const SLIPS = ['', ' ', '0', '9', ',', '[', ']', 'x', 'é', '-', '.', 'e', '"', ':', '{', '}', '\n', '\r', '\\', '#'];

/** A history whose events have few layouts, so that a slip usually hits one that the scanner has learned. */
function eventsOf(random: Random, keyed: boolean): Record<string, unknown>[] {
  const some = <T>(all: readonly T[]) => Array.from({ length: 2 }, () => random.pick(all));
  const [scalars, keys, errors] = [some(SCALARS), some([...NUMBERS, 'k', '7']), some(ERRORS)];
  const processes = some(keyed ? PROCESSES.slice(0, -1) : PROCESSES);
  const optional = ['index', 'time', 'node', 'error', 'attempt', 'final', ...(keyed ? [] : ['key'])];
  const names = random.shuffle(['process', 'type', 'f', 'value', ...optional.filter(() => random.int(2) === 0)]);
  const start = random.pick([0, 9990, 2 ** 31, 1.7e18]);
  const open = new Map<unknown, { f: string; key: unknown; value: unknown }>();
  return Array.from({ length: 60 }, (_, index) => {
    if (random.int(30) === 0) return { process: 'nemesis', type: 'info', f: 'start', value: random.pick(scalars) };
    const process = random.pick(processes);
    const invoked = open.get(process);
    const f = invoked?.f ?? random.pick(['read', 'cas']);
    const key = invoked?.key ?? random.pick(keys);
    const type = invoked === undefined ? 'invoke' : random.pick(['ok', 'ok', 'fail', 'info']);
    const value = type === 'info' ? invoked?.value : f === 'cas' ? some(scalars) : random.pick(scalars);
    if (!open.delete(process)) open.set(process, { f, key, value });
    const event: Record<string, unknown> = {
      ...{ index, time: start + 1024 * index, process, type, f, key, value: keyed ? [key, value] : value },
      ...{ node: random.pick(['n1', 'n2', null]), attempt: random.pick(scalars), final: false },
      error: type === 'fail' || type === 'info' ? random.pick(errors) : null,
    };
    return Object.fromEntries(names.map((name) => [name, event[name]]));
  });
}

function textOf(events: readonly object[], format: Format, isPlain: boolean): string {
  if (format === 'json') return isPlain ? jsonOf(events) : `[\n  ${events.map(spaced).join(',\n  ')}\n]\n`;
  const edn = (event: object) => `#jepsen.history.Op${ednOf(event).replace(/"([a-z][\w-]*)"/g, ':$1')}`;
  const line = format === 'edn' ? (isPlain ? ednOf : edn) : isPlain ? jsonOf : spaced;
  return events.map((event) => `${line(event)}${isPlain ? '\n' : '\r\n'}`).join('');
}
const spaced = (event: object) => jsonOf(event).replace(/[,:]/g, '$& ');

/** All that a table says, or why the file was refused. */
async function contentOf(read: () => Promise<OpTable | undefined>): Promise<unknown> {
  try {
    const table = await read();
    if (table === undefined) return undefined;
    const { keys, clients, passedOver, ignoredFields, events, notes } = table;
    const operations = Array.from(table.f, (_, row) => table.operation(row));
    return jsonOf([operations, keys, [...(clients ?? [])], passedOver, ignoredFields, [...events], notes?.length]);
  } catch (error) {
    return { refused: (error as Error).message };
  }
}

async function parsed(format: Format, keyed: boolean): Promise<OpTable> {
  const builder = Object.assign(new TableBuilder(16, isOperation), { circumstances: new Circumstances() });
  const { batches } = await openHistory(file, { name: file, format, keyed, isOperation });
  for await (const batch of batches) for (const op of batch) builder.add(op);
  return builder.build();
}

const scanned = async (format: Format, keyed: boolean): Promise<OpTable | undefined> =>
  format === 'ndjson'
    ? scanHistory(file, undefined, isOperation, undefined, new Circumstances()).table
    : scanMaps(file, format, undefined, undefined, isOperation, new Circumstances(), { keyed });

it.each([
  ['ndjson', false],
  ['json', false],
  ['json', true],
  ['edn', false],
  ['edn', true],
] as const)('the scanner accepts and refuses what the parser of %s does (keyed: %s)', async (format, keyed) => {
  const random = Random.fromSeed(`${format} ${keyed} ${process.env['PROPERTY_SEED'] ?? 1}`);
  const counts = { accepted: 0, refused: 0, parsed: 0, clean: 0 };
  for (let n = 0; n < ROUNDS; n++) {
    const whole = textOf(eventsOf(random, keyed), format, random.int(2) === 0);
    const at = whole.length - 3 - random.int(whole.length >> 1);
    const text = n % 4 === 0 ? whole : whole.slice(0, at) + random.pick(SLIPS) + whole.slice(at + random.int(2));
    writeFileSync(file, text);
    const add = vi.spyOn(TableBuilder.prototype, 'add');
    const found = await contentOf(() => scanned(format, keyed));
    if (text === whole) [counts.parsed, counts.clean] = [counts.parsed + add.mock.calls.length, counts.clean + 60];
    add.mockRestore();
    const expected = await contentOf(() => parsed(format, keyed));
    // The scanner of maps leaves a malformed file to the parser.
    if (found !== undefined || text === whole) expect(found, text).toEqual(expected);
    counts[typeof expected === 'string' ? 'accepted' : 'refused']++;
  }
  expect(Math.min(counts.accepted, counts.refused)).toBeGreaterThan(ROUNDS / 4);
  expect(counts.parsed / counts.clean).toBeLessThan(0.4);
});

it('reads a line end inside a string of EDN as the parser does', async () => {
  writeFileSync(file, '{:process 0, :type :invoke, :f :write, :value "a\rb\r\nc"}\n');
  expect(await contentOf(() => scanned('edn', false))).toEqual(await contentOf(() => parsed('edn', false)));
});

it('leaves the events of further layouts to the parser', async () => {
  const line = (n: number) => `{"process":0,"type":"${n % 2 ? 'ok' : 'invoke'}","f":"read","value":1,"x${n}":null}\n`;
  writeFileSync(file, Array.from({ length: 9000 }, (_, n) => line(n)).join(''));
  expect((await scanned('ndjson', false))?.size).toBe(4500);
});

it('keeps the operation of a process with a large number open while others begin', () => {
  const builder = new TableBuilder();
  for (const [index, process] of [2 ** 20 + 1, 1_000_000, 1_000_001].entries())
    builder.add({ index, time: index, process, type: 'invoke', f: 'read', value: null });
  expect(builder.openRow(2 ** 20 + 1)).toBe(0);
});
