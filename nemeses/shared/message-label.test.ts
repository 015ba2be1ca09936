import { expect, it } from 'vitest';
import type { MessageHit } from '../../src/internal.js';
import { labelOf } from './message-label.js';

const label = (head: string, more: Partial<MessageHit> = {}) =>
  labelOf({ from: 'n1', to: 'n2', timeNs: 0, isReply: false, head, ...more });

it.each([
  ['POST /charges HTTP/1.1\r\nAuthorization: Bearer secret', 'POST /charges'],
  ['GET /charges?token=secret HTTP/1.1\r\n', 'GET /charges'],
  ['GET / HTTP/1.1\r\n', 'GET /'],
  ['PUT /api/v1/users/alice/password HTTP/1.1\r\n', 'PUT /api/v1/users/*'],
  ['POST /bot123:secret/send HTTP/1.1\r\n', 'POST /*'],
  ['*3\r\n$3\r\nset\r\n$6\r\nsecret\r\n', 'SET'],
  ['Q\0\0\0\n commit\0', 'COMMIT'],
  ["P\0\0\0\x40s1\0UPDATE users SET password = 'secret'", 'UPDATE'],
  ['\x20\0\0\0\x03INSERT INTO t', 'INSERT'],
  ['\x20\0\0\0\x03\0\x01select 1', 'SELECT'],
  ['\0\0\0\x40\0\x1a\0\x04\0\0\x01\x07\0\x0aproducer-1', 'EndTxn'],
])('labels %j as %s', (head, expected) => {
  expect(label(head)).toBe(expected);
});

it.each([
  '*2\r\n$6\r\nsecret\r\n$1\r\nx\r\n',
  'p\0\0\0\x0bsecret\0',
  'Q\0\0\0\x0bsecret\0',
  'GET http://user:secret@host/ HTTP/1.1\r\n',
  '{"type":"secret"}',
  '\0\0\0\x29\0\x03\0\0user\0secret\0',
  '\x17\x03\x03\0\x20ciphertext',
])('has no label for %j', (head) => {
  expect(label(head)).toBeUndefined();
});

it('labels a reply by its request or its status, and never by its data', () => {
  const reply = 'HTTP/1.1 201 Created\r\nSet-Cookie: secret';
  expect(label(reply, { isReply: true, requestHead: 'POST /charges HTTP/1.1' })).toBe('POST /charges');
  expect(label(reply, { isReply: true })).toBe('HTTP 201');
  expect(label('GET /secret HTTP/1.1', { isReply: true })).toBeUndefined();
});

it('prefers the sort that the cluster knows', () => {
  expect(label('', { sort: 'prepare' })).toBe('prepare');
});
