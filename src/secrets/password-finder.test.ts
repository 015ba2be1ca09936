import { createHash } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import { hide, hideInData, maskedBytes } from './hide.js';
import { forgetSecrets, knownSecrets } from './known.js';

beforeEach(forgetSecrets);

const LONG = 'q7ZkP2xWm9RtB4vLc8NdY3hs';
const hex = (text: string): string => Buffer.from(text).toString('hex');
const digestOf = (seed: number): string => createHash('sha256').update(String(seed)).digest('hex');

describe('a known password', () => {
  it.each([
    ['48151623', 'could not open the vault with 48151623.', 'could not open the vault with ***.'],
    ['48151623', 'user_48151623x q=%2048151623', 'user_***x q=%20***'],
    ['4815', 'login of bo failed with 4815', 'login of bo failed with ***'],
    ['s3cr3t!x', 'users3cr3t!xyz', 'user***yz'],
    ['hunter2', 'xhunter2y', 'x***y'],
    ['s3cr3t!x', 'got s3cr3t', 'got ***'],
    ['s3cr3t!x', 'got s3cr\n    3t!x twice', 'got *** twice'],
    ['s3cr3t!x', `got ${hex('s3cr3t!x').toUpperCase()}`, 'got ***'],
    ['s3cr3t!x', '<Buffer 73 33 63 72 33 74 21 78>', '<Buffer ***>'],
    ['s3cr3t!x', JSON.stringify(Buffer.from('s3cr3t!x')), '{"type":"Buffer","data":[***]}'],
    [LONG, `got ${LONG.slice(5, 15)} twice`, 'got *** twice'],
    [LONG, `got ${btoa(LONG).slice(3, 20)} twice`, 'got *** twice'],
    ['correct-horse-battery', 'got rect-horse-batt', 'got ***'],
  ])('%s is hidden in %j', (password, text, hidden) => {
    knownSecrets().addPasswords([password]);
    expect(hide(text)).toBe(hidden);
  });

  it.each([
    ['48151623', 'at 1.48151623 s, offset 148151623 and 481516230'],
    ['100000', 'the limit is 100000'],
    ['4815', 'wrote 4815, and the login at 127.0.0.1:4815 failed'],
    ['postgres123', 'postgres1 and postgres12 run postgres'],
    ['correct-horse-battery', 'the correct horse has a horse-batt'],
    ['bookshop-secret', 'bookshop-second has started'],
    ['wombat', 'two wombats'],
  ])('%s is not given away by masks in %j', (password, text) => {
    knownSecrets().addPasswords([password]);
    expect(hide(text)).toBe(text);
  });

  it('that is part of a name is hidden everywhere else', () => {
    knownSecrets().addPasswords(['shop2027', 'bookstore']);
    knownSecrets().addNames(['/projects/shop2027-api/bookstore2']);
    expect(hide('shop2027-api/bookstore2 refused shop2027 and bookstore')).toBe(
      'shop2027-api/bookstore2 refused *** and ***',
    );
  });

  it('is hidden as a number in data', () => {
    knownSecrets().addPasswords(['48151623', '17']);
    expect(hideInData([48_151_623, 17])).toEqual([expect.stringMatching(/^\*\*\*/), 17]);
  });

  it('keeps the lines of a log that has wrapped it', () => {
    knownSecrets().addPasswords([LONG]);
    const log = Buffer.from(`a\nb ${LONG.slice(0, 21)}\n${LONG.slice(21)} c\n`);
    expect(String(maskedBytes(log))).toBe(`a\nb ${'*'.repeat(21)}\n*** c\n`);
  });
});

describe('a known token', () => {
  it('is remembered however many follow, and is not mistaken for another', () => {
    for (let i = 0; i < 41_000; i++) knownSecrets().addToken(digestOf(i).slice(0, 16));
    const [known, others] = [0, 41_000].map((from) => Array.from({ length: 1000 }, (_, i) => digestOf(from + i)));
    expect(new Set(known?.map((digest) => hide(digest.slice(0, 16))))).toEqual(new Set(['***']));
    expect(others?.map(hide)).toEqual(others);
  });

  it('is hidden in hexadecimal digits, in two lines, and without its ends', () => {
    knownSecrets().addToken(LONG);
    expect(hide(`${hex(LONG)} ${LONG.slice(0, 9)}\n${LONG.slice(9)} ${LONG.slice(6, 18)}`)).toBe('*** *** ***');
  });

  it('leaves an id that it contains to the rules', () => {
    knownSecrets().addToken(`${LONG}.${digestOf(1)}`);
    expect(hideInData({ id: LONG })).toEqual({ id: LONG });
  });
});
