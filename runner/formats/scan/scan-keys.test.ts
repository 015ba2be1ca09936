import { afterEach, expect, it, vi } from 'vitest';
import { FaultlineError } from '../../../src/errors.js';
import { TableBuilder } from '../../../src/history/table/index.js';
import { parsedTable, scannedTable, type TableOptions } from '../testing/tables.js';

const KEYED: TableOptions = { format: 'ndjson', keyed: true, inFull: true, isOperation: (f) => f !== 'start' };

const line = (type: string, f: string, value: unknown, more = {}): string =>
  `${JSON.stringify({ process: 0, type, f, value, ...more })}\n`;
const call = (f: string, value: unknown, type = 'ok', more = {}): string =>
  line('invoke', f, value, more) + line(type, f, value, more);

/** Calls of every usual shape, after which the scanner reads such lines by itself. */
const USUAL = ['ok', 'fail', 'info']
  .flatMap((type) => [call('write', [1, 2], type), call('write', ['k', 2], type), call('cas', [1, [2, 3]], type)])
  .join('');
const INVOKED = line('invoke', 'write', [1, 2]);

afterEach(() => vi.restoreAllMocks());

async function outcomeOf(read: typeof parsedTable, text: string, options = KEYED): Promise<unknown> {
  try {
    const { table } = await read(text, options);
    return Array.from(table.f, (_, row) => table.operation(row));
  } catch (error) {
    if (!(error instanceof FaultlineError)) throw error;
    return `${error.code} ${error.message} ${error.hint}`;
  }
}

it.each([
  ['registers', USUAL, undefined],
  ['transactions', call('txn', [1, [['append', 2, 3]]]), { hasLists: true }],
])('needs the parser only for the first keyed lines of %s', async (_what, calls, steps) => {
  const text = calls.repeat(20);
  const add = vi.spyOn(TableBuilder.prototype, 'add');
  const scanned = await outcomeOf(scannedTable, text, { ...KEYED, steps });
  expect(add.mock.calls.length).toBeLessThan(4);
  expect(scanned).toEqual(await outcomeOf(parsedTable, text, { ...KEYED, steps }));
});

it.each([
  ['a key in its own field', call('write', 5, 'ok', { key: 1 })],
  ['a key that is a tuple', call('write', [['accounts', 1], 5])],
  ['a cas of three items', call('cas', [1, 2, 3])],
  ['an answer without its key', INVOKED + line('ok', 'write', null)],
  ['a reason in place of the pair', INVOKED + line('info', 'write', ['timeout', 'no answer'])],
  ['a reason in the pair', line('invoke', 'cas', [1, [2, 3]]) + line('fail', 'cas', [1, 'mismatch'])],
  ['another value in doubt', INVOKED + line('info', 'write', [1, 3])],
  ['a named client', call('write', [1, 2], 'ok', { process: 'alice' })],
  ['a nemesis', call('start', ['n1', 'n2'], 'info', { process: 'nemesis' })],
  ['dequeues within a drain', line('invoke', 'drain', [1, null]) + call('dequeue', [1, 7]) + line('ok', 'drain', null)],
])('reads %s as the full reader does', async (_what, odd) => {
  const text = USUAL + odd + USUAL + odd;
  const scanned = await outcomeOf(scannedTable, text);
  expect(scanned).toBeInstanceOf(Array);
  expect(scanned).toEqual(await outcomeOf(parsedTable, text));
});

it.each([
  [line('invoke', 'write', 5), 'history:19: the value of write is not a pair'],
  [`\n\n${line('invoke', 'write', 5)}`, 'history:21: the value of write is not a pair'],
  [`${line('invoke', 'write', 5)}not JSON\n`, 'history:19: the value of write is not a pair'],
  [line('ok', 'write', [1, 2]), 'completes write (ok) that it did not invoke'],
  [INVOKED + INVOKED, 'invokes write while its write is still open'],
  [INVOKED + line('ok', 'cas', [1, [2, 3]]), 'completes cas, but it invoked write'],
  [INVOKED + line('ok', 'write', [3, 2]), 'completes write of key 1 with key 3'],
  [INVOKED + line('ok', 'write', 2, { key: 1 }), 'its invocation has no key'],
])('refuses %j as the full reader does', async (mistake, message) => {
  const scanned = await outcomeOf(scannedTable, USUAL + mistake);
  expect(scanned).toContain(message);
  expect(scanned).toBe(await outcomeOf(parsedTable, USUAL + mistake));
});
