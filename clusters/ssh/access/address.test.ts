import { userInfo } from 'node:os';
import { describe, expect, it } from 'vitest';
import { describeAddress, parseAddress } from './address.js';

describe('a host address', () => {
  it.each([
    ['h1', { user: userInfo().username, host: 'h1', port: 22, peerAddress: undefined }],
    ['root@h1:2222', { user: 'root', host: 'h1', port: 2222, peerAddress: undefined }],
    ['ann@db-1.lab=10.0.0.5', { user: 'ann', host: 'db-1.lab', port: 22, peerAddress: '10.0.0.5' }],
    ['ann@[fe80::1]:23=10.0.0.5', { user: 'ann', host: 'fe80::1', port: 23, peerAddress: '10.0.0.5' }],
  ])('%s', (text, expected) => {
    expect(parseAddress(text)).toEqual(expected);
  });

  it.each(['', 'a b', 'h1:0', 'h1:70000', 'h1:x', '@h1', 'root@', 'h1=h2', 'fe80::1'])(
    'refuses %j, and says how to write it',
    (text) => {
      expect(() => parseAddress(text)).toThrow(
        expect.objectContaining({
          code: 'bad-host',
          exitCode: 254,
          hint: expect.stringContaining('user@host:port') as string,
        }),
      );
    },
  );

  it('is formatted the way it is written', () => {
    for (const text of ['root@h1', 'root@h1:2222', 'root@[::1]:23'])
      expect(describeAddress(parseAddress(text))).toBe(text);
  });
});
