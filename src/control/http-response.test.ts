import { describe, expect, it } from 'vitest';
import { ResponseReader, type HttpResponse } from './http-response.js';

const OK = 'HTTP/1.1 200 OK\r\n';
const CHUNKED = `${OK}Transfer-Encoding: chunked\r\n\r\n`;

/** Checks that no piece but the last completes the response. */
function read(pieces: readonly string[]): HttpResponse | undefined {
  const reader = new ResponseReader();
  const results = pieces.map((piece) => reader.push(piece));
  expect(results.slice(0, -1).filter(Boolean)).toEqual([]);
  return results.at(-1);
}

describe('the reader of HTTP responses', () => {
  it.each([
    ['a length', `${OK}X-Content-Length: 9\r\ncontent-LENGTH: 4\r\n\r\n\r\n\r\n`, { body: '\r\n\r\n' }],
    ['an empty body', `${OK}Content-Length: 0\r\n\r\n`, { body: '' }],
    ['chunks', `${CHUNKED}2;a=b\r\nab\r\nA\r\n0123456789\r\n0\r\n\r\n`, { body: 'ab0123456789' }],
    ['trailers', `${CHUNKED}1\r\na\r\n0\r\nGrpc-Status: 0\r\nMore: 1\r\n\r\n`, { body: 'a' }],
    ['an interim response', `HTTP/1.1 100 Continue\r\n\r\n${OK}Content-Length: 1\r\n\r\na`, { body: 'a' }],
    ['no content', 'HTTP/1.1 204\r\n\r\n', { status: 204, body: '' }],
    ['a last response', `${OK}Connection: Close\r\nContent-Length: 1\r\n\r\na`, { body: 'a', keepsAlive: false }],
    ['HTTP/1.0', 'HTTP/1.0 503 Busy\r\nContent-Length: 1\r\n\r\na', { status: 503, body: 'a', keepsAlive: false }],
  ])('reads %s, however it is split', (_, text, expected) => {
    const response = { status: 200, keepsAlive: true, ...expected };
    expect(read([text])).toEqual(response);
    expect(read(text.split(''))).toEqual(response);
    for (let at = 1; at < text.length; at++) expect(read([text.slice(0, at), text.slice(at)])).toEqual(response);
  });

  it('reads a body without a length up to the end of the connection', () => {
    const reader = new ResponseReader();
    expect([reader.push(`${OK}\r\n12`), reader.push('3')]).toEqual([undefined, undefined]);
    expect(reader.end()).toEqual({ status: 200, body: '123', keepsAlive: false });
  });

  it.each([OK, `${OK}Content-Length: 3\r\n\r\n12`, `${CHUNKED}2\r\n12\r\n`])('gives nothing for the cut %j', (text) => {
    const reader = new ResponseReader();
    expect([reader.push(text), reader.end()]).toEqual([undefined, undefined]);
  });

  it('does not reuse a connection on which more than the response arrived', () => {
    expect(read([`${OK}Content-Length: 1\r\n\r\n12`])).toEqual({ status: 200, body: '1', keepsAlive: false });
  });

  it.each([
    ['another protocol', '-ERR unknown command\r\n'],
    ['a bad status line', 'HTTP/1.1 2000\r\n\r\n'],
    ['a bad length', `${OK}Content-Length: -1\r\n\r\n`],
    ['a bad chunk size', `${CHUNKED}xyz\r\n`],
    ['a chunk that is too long', `${CHUNKED}1\r\nabc\r\n`],
    ['endless headers', OK + 'a'.repeat(70_000)],
  ])('rejects %s', (_, text) => {
    expect(() => read([text])).toThrow('not valid HTTP');
  });
});
