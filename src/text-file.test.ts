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
  ['big-endian UTF-16', utf16(`\uFEFF${TEXT}`).swap16()],
])('reads a file with %s', (_, bytes) => {
  expect(read(bytes)).toBe(TEXT);
});

it.each([
  ['Latin-1', ':2: not UTF-8 text', latin1('a\r\nÅrhus')],
  ['Latin-1 in a comment', ':2: not UTF-8 text', latin1('a: b\n# Århus')],
  ['UTF-32', ':1: not UTF-8 text', Buffer.from('fffe000061000000', 'hex')],
  ['UTF-16 that is cut off', ':2: not UTF-16LE text', utf16('\uFEFFa\nbc').subarray(0, -1)],
  ['UTF-16 without a mark', ':1: not UTF-8 text', utf16('name: a')],
  ['UTF-16 after UTF-8', ':2: not UTF-8 text', Buffer.concat([Buffer.from('one\n'), utf16('two\r\n')])],
  ['zeros', ':1: not UTF-8 text', Buffer.alloc(64)],
  ['gzip', ':1: not UTF-8 text', gzipSync(TEXT)],
])('refuses %s', (_, message, bytes) => {
  expect(() => read(bytes)).toThrow(path + message);
});

it('reads a replacement character that the file really holds', () => {
  expect(read('a\uFFFD')).toBe('a\uFFFD');
});

it('replaces invalid bytes only in the file of another program', () => {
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
