import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { readTextFile, type TextFileOptions } from './text-file.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-text-'));
afterAll(() => rmSync(folder, { recursive: true }));
const path = join(folder, 'f');

function read(bytes: string | Buffer, options?: TextFileOptions): string {
  writeFileSync(path, bytes);
  return readTextFile(path, options);
}

const TEXT = 'name: a\ncity: Århus 東京 🙂\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

it.each([
  ['a byte order mark', `\uFEFF${TEXT}`],
  ['a mark for each of two joined files', `\uFEFF${TEXT.replace('\n', '\n\uFEFF')}`],
  ['CRLF', TEXT.replaceAll('\n', '\r\n')],
  ['CRLF converted twice', TEXT.replaceAll('\n', '\r\r\n')],
  ['CR', TEXT.replaceAll('\n', '\r')],
  ['UTF-16', utf16(`\uFEFF${TEXT.replaceAll('\n', '\r\n')}`)],
  ['UTF-16 without a mark', utf16(TEXT)],
  ['big-endian UTF-16', utf16(`\uFEFF${TEXT}`).swap16()],
  ['big-endian UTF-16 without a mark', utf16(TEXT).swap16()],
])('reads a file with %s', (_, bytes) => {
  expect(read(bytes)).toBe(TEXT);
});

it.each([
  [':2: not UTF-8 text', latin1('a\r\nÅrhus')],
  [':1: not UTF-8 text, but UTF-32', Buffer.from('fffe000061000000', 'hex')],
  [':2: not UTF-16 text', utf16('\uFEFFa\nbc').subarray(0, -1)],
  [':2: not text: the line contains NUL bytes', Buffer.concat([Buffer.from('one\n'), utf16('two\r\n')])],
  [':1: not text', Buffer.alloc(64)],
  [': this is a gzip file', gzipSync(TEXT)],
  [': this is rich text', '{\\rtf1\\ansi name: a}'],
])('refuses with "%s"', (message, bytes) => {
  expect(() => read(bytes)).toThrow(path + message);
});

it('lets another encoding pass only where it does no harm', () => {
  expect(read(latin1('# Århus\na: "b" # Århus'), { lenient: 'comments' })).toContain('a: "b"');
  for (const text of ['a: "b # Århus"', 'a: b#Århus', 'Århus # a'])
    expect(() => read(latin1(text), { lenient: 'comments' })).toThrow(':1: not UTF-8');
  expect(read(latin1('Århus'), { lenient: true })).toBe('\uFFFDrhus');
});

it('says what a path is, if it is no small file', () => {
  expect(() => readTextFile(folder)).toThrow('this is a folder');
  expect(() => readTextFile(join(folder, 'none'), { label: '--x ' })).toThrow(/^--x .*none: there is no such file/);
  writeFileSync(path, '');
  truncateSync(path, 2 ** 26);
  expect(() => readTextFile(path)).toThrow('larger than the limit of 1 MiB');
});

it('does not wait forever for a pipe', () => {
  execFileSync('/usr/bin/mkfifo', [join(folder, 'pipe')]);
  expect(() => readTextFile(join(folder, 'pipe'))).toThrow('this is a pipe, and nothing was written to it');
});
