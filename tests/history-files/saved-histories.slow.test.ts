import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { FORMAT_NAMES, type HistoryFormat } from '../../runner/formats/formats.js';
import { lines, run, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();

/** Two writes, and then a read of `seen`. Only "thé" is valid. */
const eventsOf = (seen: string) =>
  [
    ['invoke', 'write', 'thè'],
    ['ok', 'write', 'thè'],
    ['invoke', 'write', 'thé'],
    ['ok', 'write', 'thé'],
    ['invoke', 'read', null],
    ['ok', 'read', seen],
  ].map(([type, f, value]) => ({ process: 0, type, f, value }));
const objects = (seen: string, indent?: number) => eventsOf(seen).map((event) => JSON.stringify(event, null, indent));
const fields = (seen: string) =>
  eventsOf(seen).map(({ type, f, value }) => [0, `:${type}`, `:${f}`, value === null ? 'nil' : `"${value}"`]);

const TEXTS: Record<HistoryFormat, (seen: string) => string> = {
  ndjson: (seen) => lines(...objects(seen)),
  json: (seen) => `[${objects(seen).join(',\n')}]\n`,
  edn: (seen) =>
    lines(...fields(seen).map(([, type, f, value]) => `{:process 0, :type ${type}, :f ${f}, :value ${value}} ; 🙂`)),
  'jepsen-log': (seen) => lines('starting', ...fields(seen).map((all) => `INFO  jepsen.util - ${all.join('\t')}`)),
  'jepsen-txt': (seen) => lines(...fields(seen).map((all) => all.join('\t'))),
  plume: (seen) => lines('w(7,1,0,0)', 'w(7,2,0,1)', `r(7,${seen === 'thé' ? 2 : 1},0,2)`),
  awdit: (seen) => lines('w 7 1', '-----', 'w 7 2', '-----', `r 7 ${seen === 'thé' ? 2 : 1}`),
  dbcop: (seen) =>
    lines(
      '[[{"events":[["w",7,1]],"committed":true},',
      '{"events":[["w",7,2]],"committed":true},',
      `{"events":[["r",7,${seen === 'thé' ? 2 : 1}]],"committed":true}]]`,
    ),
};
const hasTime = (format: HistoryFormat): boolean => !['plume', 'awdit', 'dbcop'].includes(format);

const utf8 = (text: string): Buffer => Buffer.from(text);
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const utf32 = (text: string): Buffer => Buffer.from(Uint32Array.from(text, (one) => one.codePointAt(0) ?? 0).buffer);
const windows = (text: string): string => `\uFEFF${text.replaceAll('\n', '\r\n')}`;
const halves = (text: string): string[] => [text.slice(0, text.indexOf('\n') + 1), text.slice(text.indexOf('\n') + 1)];
const after = (start: string) => (text: string) => Buffer.concat([Buffer.from(start, 'latin1'), utf8(text)]);

type Save = (text: string) => Buffer;

const READ: Record<string, Save> = {
  LF: utf8,
  CRLF: (text) => utf8(text.replaceAll('\n', '\r\n')),
  CR: (text) => utf8(text.replaceAll('\n', '\r')),
  'CR CR LF': (text) => utf8(text.replaceAll('\n', '\r\r\n')),
  'LF, then CR': (text) => utf8(text.replaceAll('\n', '\r').replace('\r', '\n')),
  'no last line end': (text) => utf8(text.trimEnd()),
  'many empty lines first': (text) => utf8('\n'.repeat(70_000) + text),
  'UTF-8 with a mark': (text) => utf8(windows(text)),
  'two files with marks, joined': (text) => utf8(halves(text).map(windows).join('')),
  'UTF-16 LE with a mark': (text) => utf16(windows(text)),
  'UTF-16 BE with a mark': (text) => utf16(windows(text)).swap16(),
  gzip: (text) => gzipSync(text),
  'gzip in two members': (text) => Buffer.concat(halves(text).map((half) => gzipSync(half))),
  'gzip padded with zeros': (text) => Buffer.concat([gzipSync(text), Buffer.alloc(512)]),
  'gzip of UTF-16': (text) => gzipSync(utf16(windows(text))),
};

const NOT_UTF8 = /:\d: not UTF-8 text\n.*Save it as UTF-8/s;
const NAMED: readonly (readonly [RegExp, Save])[] = [
  [/gzip file is cut off/, (text) => gzipSync(text).subarray(0, -12)],
  [/gzip file is damaged/, (text) => Buffer.concat([gzipSync(text).subarray(0, -8), Buffer.alloc(8, 1)])],
  [/gzip file is (damaged|followed by other data)/, (text) => Buffer.concat([gzipSync(text), utf8(text)])],
  [/gzip file is followed by other data/, (text) => Buffer.concat([gzipSync(text), utf8(`\0${text}`)])],
  [/not UTF-16LE text/, (text) => utf16(windows(text)).subarray(0, -3)],
  [NOT_UTF8, (text) => gzipSync(gzipSync(text))],
  [NOT_UTF8, utf16],
  [NOT_UTF8, (text) => utf16(text).swap16()],
  [NOT_UTF8, (text) => utf32(windows(text))],
  [NOT_UTF8, (text) => utf32(windows(text)).swap32()],
  [NOT_UTF8, (text) => Buffer.from(`${text.replaceAll('🙂', '')}; déjà vu`, 'latin1')],
  [NOT_UTF8, after('PK\x03\x04\x14\0\0\0\x08\0')],
  [NOT_UTF8, after(`${'history'.padEnd(257, '\0')}ustar\x0000`)],
  [NOT_UTF8, (text) => gzipSync(after(`${'h'.padEnd(257, '\0')}ustar  \0`)(text))],
  [NOT_UTF8, after('\x28\xb5\x2f\xfd')],
  [NOT_UTF8, after('JEPSEN\0\0\0\x01')],
  [NOT_UTF8, after('\x89PNG\r\n\x1a\n\0\0\0')],
  [/begins with\s+"version https/, () => utf8(lines('version https://git-lfs.github.com/spec/v1', 'size 300'))],
];

function saved(bytes: Buffer): string {
  const path = join(folder, 'history');
  writeFileSync(path, bytes);
  return path;
}

describe.each(FORMAT_NAMES)('a history in %s', (format) => {
  const model = ['--model', hasTime(format) ? 'register' : 'multi-register'];
  const samples = [TEXTS[format]('thé'), TEXTS[format]('thè')];
  const checked = async (bytes: Buffer) => [
    await run(['check', saved(bytes), ...model]),
    await run(['check', '-', ...model], bytes),
  ];

  it.each(Object.entries(READ))('keeps its verdict if it is saved with %s', async (_, save) => {
    for (const [code, text] of samples.entries()) {
      const out = expect.stringContaining('3 operations') as string;
      expect(await checked(save(text))).toEqual(Array(2).fill({ code, out, err: '' }));
      if (hasTime(format)) expect(await run(['convert', saved(save(text))])).toEqual(await run(['convert', '-'], text));
    }
  });

  // These refusals do not depend on the format.
  it.each(NAMED)('is refused with %s', { tags: format === 'ndjson' ? [] : ['long'] }, async (cause, save) => {
    for (const text of samples)
      for (const ran of [...(await checked(save(text))), await run(['convert', saved(save(text))])])
        expect({ ...ran, err: ran.err.replace(/\n {2,}/g, '\n') }).toEqual({
          code: 254,
          out: '',
          err: expect.stringMatching(cause) as string,
        });
  });
});

describe('JSON objects', () => {
  const check = (text: string, ...flags: string[]) =>
    Promise.all(
      [saved(utf8(text)), '-'].map((source) => run(['check', source, '--model', 'register', ...flags], text)),
    );

  it.each(['', ' ', ',', '\t'])('whose lines were joined by %j are not taken for a torn line', async (glue) => {
    const text = objects('thè').join(glue);
    for (const { code, err } of await check(text)) {
      expect(err).toMatch(/:1:\d+: expected the end of the line after an object\n.*--format\sjson/s);
      expect(code).toBe(254);
    }
    for (const { code } of await check(text, '--format', 'json')) expect(code).toBe(1);
  });

  it.each([
    ['indented, as by jq', lines(...objects('thè', 2))],
    ['indented, with CRLF', windows(lines(...objects('thè', 2)))],
    ['broken after each field', TEXTS.ndjson('thè').replaceAll(',', ',\n ')],
    ['with a comma after each line', TEXTS.ndjson('thè').replaceAll('\n', ',\n')],
  ])('are read if they are %s', async (_, text) => {
    for (const { code, err } of await check(text)) expect([code, err]).toEqual([1, '']);
  });

  it.each(['{', '{"f":"wr', '{"value":tru', '{"value":-', '{"value":1.', '{"f":"\\u00', '{"f":\0\0\0', '\0\0'])(
    'may end with the torn line %j',
    async (last) => {
      for (const { code, err } of await check(TEXTS.ndjson('thé') + last))
        expect([code, err]).toEqual([0, expect.stringContaining('line 7 was cut off')]);
    },
  );

  it.each(['{"process":1,}', "{'process':1}", '{"value":NaN}', '{"process":1} x', '{"process":1}{"pro', 'Done.'])(
    'may not end with the wrong line %j',
    async (last) => {
      for (const { code, err } of await check(TEXTS.ndjson('thé') + last))
        expect([code, err]).toEqual([254, expect.stringMatching(/:7:\d+: /)]);
    },
  );
});

it.each([
  ['a log after a long preamble', 'setting up\n'.repeat(20_000) + TEXTS['jepsen-log']('thè')],
  ['EDN after many comments', '; a remark\n'.repeat(20_000) + TEXTS.edn('thè')],
  ['lines that end with CR only later', TEXTS.ndjson('thè').replaceAll('\n', '\r').replace('\r', '\n'.repeat(70_000))],
])('finds the events of %s', async (_, text) => {
  expect(await run(['check', saved(utf8(text)), '--model', 'register'])).toMatchObject({ code: 1, err: '' });
});

it.each(['```json\n', '// exported on Monday\n\n', 'Results of the second run\n'])(
  'points at the title %j',
  async (title) => {
    const { code, err } = await run(['convert', '-'], title + TEXTS.ndjson('thé'));
    expect([code, err]).toEqual([
      254,
      expect.stringContaining(`line ${title.split('\n').length} it looks like ndjson`),
    ]);
  },
);
