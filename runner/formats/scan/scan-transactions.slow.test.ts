import { afterEach, describe, expect, it, vi } from 'vitest';
import { storeHistory } from '../../../checkers/isolation/testing/store.js';
import { canonical } from '../../../src/history/canonical.js';
import { valueOf, type OpTable } from '../../../src/history/table/index.js';
import { TransactionBuilder, transactionsOf } from '../../../src/history/transactions/builder.js';
import type { TransactionOptions } from '../../../src/history/transactions/steps.js';
import { ndjsonLine } from '../formats.js';
import { parsedTable, scannedTable } from '../testing/tables.js';
import { ednLine } from '../write-edn.js';
import type { Syntax } from './tokens.js';

afterEach(() => vi.restoreAllMocks());

const LISTS = { hasLists: true };
const SYNTAXES = ['ndjson', 'json', 'edn'] as const;

/** All that a checker can learn from a table, or the error. */
async function contentOf(reading: Promise<{ table: OpTable }>, options: TransactionOptions): Promise<unknown> {
  try {
    const { table } = await reading;
    const found = transactionsOf(table, options);
    const columns = Object.entries(found).filter(([, field]) => typeof field !== 'function');
    return JSON.stringify({
      ...Object.fromEntries(columns.map(([name, column]) => [name, String(column)])),
      keys: Array.from({ length: found.keys }, (_, key) => canonical(found.keyName(key))),
      versions: Array.from({ length: found.versions }, (_, version) => canonical(found.versionValue(version))),
      errors: Array.from(table.f, (_, row) => table.operation(row).completion?.error),
    });
  } catch (error) {
    return (error as Error).message;
  }
}

/** Expects the same from the scanner as from the parser, and returns whether the text was accepted. */
async function agrees(text: string, format: Syntax, steps: TransactionOptions = LISTS): Promise<boolean> {
  const found = await contentOf(scannedTable(text, { format, steps, chunkBytes: 50_000 }), steps);
  expect(found, text.slice(0, 1000)).toBe(await contentOf(parsedTable(text, { format }), steps));
  return String(found).startsWith('{');
}

function textOf(syntax: Syntax, lines: readonly string[]): string {
  return syntax === 'json' ? `[${lines.join(',')}]` : `${lines.join('\n')}\n`;
}

describe.each(SYNTAXES)('scanning transactions in %s', (syntax) => {
  it.each([
    [{ hasLists: true, bug: 'incompatible-order', transactions: 1000 }, undefined],
    [{ hasLists: true, transactions: 1500, keys: 1, writesPerKey: Infinity, steps: 2 }, undefined],
    [{ hasLists: false, transactions: 1000 }, 3],
  ] as const)('needs no parser for %j', async (store, initial) => {
    const ops = storeHistory({ ...store, failed: 0.1, unknown: 0.1 });
    const lines = ops.map((op) => (syntax === 'edn' ? ednLine(op).replace(/\["(\w+)"/g, '[:$1') : ndjsonLine(op)));
    const parsed = vi.spyOn(TransactionBuilder.prototype, 'add');
    const text = textOf(syntax, lines);
    expect(await agrees(text, syntax, { hasLists: store.hasLists, initial })).toBe(true);
    expect(parsed.mock.calls.length).toBeLessThan(5);
  });

  const events =
    syntax === 'edn'
      ? [
          '{:process 0, :type :invoke, :f :txn, :value [[:r :x nil]]}',
          '{:process :nemesis, :type :info, :f :kill, :value {"n}" #{1}}}',
          '{:process 1 :type :invoke :f :txn :value [[:append -1 "é"] [:r :x nil]] :key "g" :index 5 :time 10}',
          '#jepsen.history.Op{:process 0, :type :ok, :f :txn, :value [[:r :x [10 2 -3 "a" true]]], :node "n"}',
          '{:process 1, :type :fail, :f :txn, :value [[:append -1 0]], :error [:lost "m"], :index 6, :time 20}',
        ]
      : [
          '{"process":0,"type":"invoke","f":"txn","value":[["r","x",null]]}',
          '{"process":"nemesis","type":"info","f":"kill","value":{"n}":[1]}}',
          '{"process":1,"type":"invoke","f":"txn","value":[["append",-1,"é"],["r","x",null]],"key":"g","index":5}',
          '{"process": 0, "type": "ok", "f": "txn", "value": [["r", "x", [10,2,-3, "a", true]]], "node": "n"}',
          '{"process":1,"type":"fail","f":"txn","value":[["append",-1,0]],"error":{"code":"c","message":"m"}}',
        ];

  it('agrees with the parser if one character is lost or replaced', { tags: 'long' }, async () => {
    const text = textOf(syntax, events).replace('é', 'e');
    expect(await agrees(textOf(syntax, events), syntax)).toBe(true);
    const others = ['0', ' ', ',', ']', '"', '.', '-', '\n', ':', '}', '\\'];
    for (let at = 0; at < text.length; at++)
      await agrees(text.slice(0, at) + (at % 2 === 0 ? '' : others[at % others.length]) + text.slice(at + 1), syntax);
  });

  it.each(['9007199254740993', '123456789012345', '-0', '1.5', '1e2', '[1]', '"1"'])('reads %s', async (value) => {
    const line = (type: string, steps: string): string =>
      syntax === 'edn'
        ? `{:process 0 :type :${type} :f :txn :value ${steps.replaceAll('null', 'nil')}}`
        : `{"process":0,"type":"${type}","f":"txn","value":${steps}}`;
    const steps = (list: string): string => `[["append",${value},${value}],["r",${value},${list}]]`;
    const pair = [line('invoke', steps('null')), line('ok', steps(`[${value},1,${value}]`))];
    expect(await agrees(textOf(syntax, [...pair, ...pair]), syntax)).toBe(true);
  });
});

describe('a table of transactions', () => {
  it.each([true, false])('gives back its operations and their values (lists: %s)', async (hasLists) => {
    const text = textOf('ndjson', storeHistory({ hasLists, transactions: 200, failed: 0.1 }).map(ndjsonLine));
    const rowsOf = ({ table }: { table: OpTable }): readonly string[] =>
      Array.from(table.f, (_, row) => {
        const { values, argument, argument2, result, result2 } = table;
        const asked = valueOf(values, argument[row] as number, argument2[row] as number);
        const answered = valueOf(values, result[row] as number, result2[row] as number);
        return canonical([table.operation(row), asked, answered]).replaceAll('[]', 'null');
      });
    expect(rowsOf(await scannedTable(text, { steps: { hasLists } }))).toEqual(rowsOf(await parsedTable(text)));
  });
});
