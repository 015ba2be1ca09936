import { Readable } from 'node:stream';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { plainText } from '../plain-text.js';
import { firstLineAsHeader, headerIn } from './csv-header.js';
import { csvRecords } from './csv-records.js';
import type { SourceRecord } from './source-record.js';

async function recordsIn(text: string, chunks: AsyncIterable<Uint8Array> = Readable.from([Buffer.from(text)])) {
  const records: SourceRecord[] = [];
  for await (const batch of csvRecords(chunks, 'h', headerIn(text) ?? firstLineAsHeader(text))) records.push(...batch);
  return records;
}

it('reads the same records wherever the chunks end', async () => {
  const text = 'a,b\r\n"1\r\n""",\r\n\r\n 2 ,"3,"';
  for (let cut = 0; cut <= text.length; cut++) {
    const chunks = Readable.from([text.slice(0, cut), text.slice(cut)].map((part) => Buffer.from(part)));
    expect(await recordsIn(text, chunks)).toEqual([
      { data: { a: '1\r\n"', b: '' }, line: 2 },
      { data: { a: ' 2 ', b: '3,' }, line: 5 },
    ]);
  }
});

it('reads back what a writer of RFC 4180 wrote', async () => {
  const cell = fc.string({ unit: fc.constantFrom('x', 'é', ' ', ',', 'y"', 'y\n'), maxLength: 2 });
  const rows = fc.array(fc.record({ a: fc.constant('1'), b: fc.constant('2'), c: cell, d: cell }));
  const written = (text: string): string => (/[",\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);
  const property = fc.asyncProperty(rows, fc.constantFrom('\n', '\r\n'), fc.nat(), async (data, end, seed) => {
    const text = ['a,b,c,d', ...data.map(({ a, b, c, d }) => [a, b, c, d].map(written).join(','))].join(end);
    const chunks = (text.match(new RegExp(`.{1,${1 + (seed % 40)}}`, 'gs')) ?? []).map((part) => Buffer.from(part));
    expect((await recordsIn(text, Readable.from(chunks))).map((record) => record.data)).toEqual(data);
  });
  await fc.assert(property, { numRuns: 300, seed: 1 });
});

it.each([
  'a,b,c,d\n1,x , y,\n',
  'a;b;c;d\r\n1;x ; y;\r\n;;;\r\n',
  'a\tb\tc\td\n1\t"x "\t y\t',
  'a, b, c, d\n1, x ,  y, \n',
  '"a", "b", "c", "d"\n"1", "x ", " y",\n',
  'a | b | c | d\n1 | x  |  y |\n',
  'A title\n\n a ,b,c ,d\n1,x , y,\n\uFEFFa,b,c,d\n',
])('keeps the spaces in the cells of %j', async (text) => {
  expect(await recordsIn(text)).toMatchObject([{ data: { a: '1', b: 'x ', c: ' y', d: '' } }]);
});

it('keeps the quotes within a cell', async () => {
  expect(await recordsIn('a,b,c\nkey "x" not found,"""y""",5"\n')).toMatchObject([
    { data: { a: 'key "x" not found', b: '"y"', c: '5"' } },
  ]);
});

it.each([
  ['a,b,c\n1,2,3\n1,2,"3\n4,5,6\n', 'h:3: a quote in this row is not closed'],
  ['a,b,c\n1,"x,3\n4,"y",6\n', 'h:2: a quote in this row is not closed'],
  ['a,b,c\n1,"x" ,3\n', 'h:2: a quote in this row is not closed'],
  ['a,b,c\n1, x, 3\n', 'h:2: this row has a space after each separator'],
  ['a,b  ,c\n1,xy ,3\n', 'h:2: the cell "xy " may be padded with spaces'],
  ['a,b,c\n"\n",2,3\n1,2\n', 'h:4: the header has 3 fields, but this row has 2'],
  ['a,b,a \n', 'h:1: two columns are named a'],
])('refuses %j', async (text, message) => {
  await expect(recordsIn(text)).rejects.toThrow(message);
});

it('refuses a last byte that is not UTF-8', async () => {
  const text = 'a,b,c\n1,2,café';
  const chunks = plainText(Readable.from([Buffer.from(text, 'latin1')]), 'h');
  await expect(recordsIn(text, chunks)).rejects.toThrow('h:2: not UTF-8 text');
});
