import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import type { DecimalMark } from './numerals.js';
import { openMapped } from './open-mapped.js';

type Row = Readonly<Record<string, string>>;
type Convert = (cell: string) => unknown;

async function eventsOf(text: string, map: (row: Row) => unknown, decimalMark?: DecimalMark) {
  const module = { name: 'map', map: map as (record: unknown) => unknown, decimalMark };
  const { batches } = await openMapped(Readable.from([text]), module, { name: 'h' });
  return (await Array.fromAsync(batches)).flat();
}

/** What is written according to a table that has one write for each cell. */
async function valuesOf(separator: string, cells: readonly string[], convert: Convert, decimalMark?: DecimalMark) {
  const rows = [['start', 'end', 'v'], ...cells.map((cell, n) => [2 * n + 1, 2 * n + 2, `"${cell}"`])];
  const text = rows.map((row) => row.join(separator)).join('\n');
  const map = (row: Row) => ({ f: 'write', start: row.start, end: row.end, value: convert(row.v as string) });
  return (await eventsOf(text, map, decimalMark)).filter(({ type }) => type === 'invoke').map(({ value }) => value);
}

const asList: Convert = (cell) => cell.split(',').map(Number);
const orNull: Convert = (cell) => Number(cell) || null;

it.each<[string, string, Convert]>([
  [';', '1.000', Number],
  [';', '-12.345', Number],
  [';', '1.000', String],
  ['\t', '1.000', Number],
  [';', '1.000.000', parseFloat],
  [';', '1.000,5', parseFloat],
  [';', '1,5', parseFloat],
  [';', '1,5', orNull],
  [';', '1\u202F000', String],
  [';', "1'000", parseFloat],
  [',', '1,000', String],
  [',', '1,00,000', parseFloat],
  [',', '1,5', parseFloat],
])('refuses, between the separators %j, the cell %j (%#)', async (separator, cell, convert) => {
  await expect(valuesOf(separator, ['7', cell], convert)).rejects.toMatchObject({
    message: `h:3: the cell ${JSON.stringify(cell)} in the column v can be read in several ways`,
    hint: expect.stringContaining('export const decimalMark') as unknown,
  });
});

it.each<[string, readonly string[], Convert, readonly unknown[]]>([
  [',', ['1.000'], Number, [1]],
  [';', ['1.000', '0.250'], Number, [1, 0.25]],
  [';', ['1234.567', '1.000'], Number, [1234.567, 1]],
  [';', ['10.0.0.1', '2027-01-09 12:00'], String, ['10.0.0.1', '2027-01-09 12:00']],
  [';', ['1,5'], String, ['1,5']],
  [';', ['1,500', '1,5'], (cell) => Number(cell.replace(',', '.')), [1.5, 1.5]],
  [';', ['1,2,3'], asList, [[1, 2, 3]]],
])('reads, between the separators %j, the cells %j', async (separator, cells, convert, values) => {
  expect(await valuesOf(separator, cells, convert)).toEqual(values);
});

it.each<[DecimalMark, readonly string[], readonly string[]]>([
  [',', ['1.000', '-1.000.000,5', '1 000', '1,500', '1,2,3'], ['1000', '-1000000.5', '1000', '1.500', '1,2,3']],
  ['.', ['1.000', '1,000.5', "1'000", '1,5'], ['1.000', '1000.5', '1000', '1,5']],
  [null, ['1.000', '1,000'], ['1.000', '1,000']],
])('gives a map with the decimal mark %j plain numbers', async (decimalMark, cells, values) => {
  expect(await valuesOf(';', cells, String, decimalMark)).toEqual(values);
});

const write = ({ key, start, end }: Row) => ({ f: 'write', value: 1, key, start, end });

it.each([
  ['key', 'key;start;end\n1000;1;2\n1.000;3;4\n'],
  ['start', 'key;start;end\nx;998;999\nx;1.000;1.001\n'],
])('refuses such a cell as a %s', async (column, text) => {
  await expect(eventsOf(text, write)).rejects.toThrow(`h:3: the cell "1.000" in the column ${column}`);
});

it.each(['999;1.000', '1,5;2,5'])('names the cure if the times %s are refused for another reason', async (times) => {
  await expect(eventsOf(`key;start;end\nx;${times}\n`, write)).rejects.toMatchObject({
    hint: expect.stringMatching(/The cause may be at h:2: the cell .*decimalMark/) as unknown,
  });
});

it('is not reassured by a whole number, or by a cell in a field without meaning', async () => {
  const map = (row: Row) => ({ ...row, f: 'write', value: parseFloat(row.sent as string) });
  await expect(eventsOf('sent;start;end\n1,0;1;2\n1,5;3;4\n', map)).rejects.toThrow('in the column sent');
});

it('ignores the columns that the map does not read', async () => {
  expect(await eventsOf('key;start;end;bytes;load\nx;1;2;1.000;1,5\n', write)).toHaveLength(2);
});
