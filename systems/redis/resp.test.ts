import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeCommand, ReplyError, replyParser, type Reply } from './resp.js';

const line = fc.string({ unit: 'grapheme' }).map((text) => text.replaceAll(/[\r\n]/g, ' '));

const { reply: anyReply } = fc.letrec<{ reply: Reply }>((tie) => ({
  reply: fc.oneof(
    { depthSize: 'small' },
    line,
    fc.string({ unit: 'grapheme' }).map((text) => `${text}\r\n`),
    fc.maxSafeInteger(),
    fc.constant(null),
    line.map((message) => new ReplyError(message)),
    fc.array(tie('reply'), { maxLength: 5 }),
  ),
}));

/** Encodes a reply as a server would. */
function written(reply: Reply): string {
  if (reply === null) return '$-1\r\n';
  if (typeof reply === 'number') return `:${reply}\r\n`;
  if (reply instanceof ReplyError) return `-${reply.message}\r\n`;
  if (typeof reply === 'string')
    return /[\r\n]/.test(reply) || reply.length % 2 === 0
      ? `$${Buffer.byteLength(reply)}\r\n${reply}\r\n`
      : `+${reply}\r\n`;
  return `*${reply.length}\r\n${reply.map(written).join('')}`;
}

describe('replies', () => {
  it('are the same however their bytes are split', () => {
    fc.assert(
      fc.property(fc.array(anyReply, { maxLength: 6 }), fc.array(fc.nat(), { maxLength: 12 }), (replies, cuts) => {
        const bytes = Buffer.from(replies.map(written).join(''));
        const places = [0, ...cuts.map((cut) => cut % (bytes.length + 1)).sort((a, b) => a - b), bytes.length];
        const parser = replyParser();
        const read = places.slice(1).flatMap((end, i) => parser.feed(bytes.subarray(places[i], end)));
        expect(read).toEqual(replies);
      }),
    );
  });

  it('are returned as soon as they are complete, and no earlier', () => {
    const parser = replyParser();
    expect(parser.feed(Buffer.from('*2\r\n:1\r\n$3\r\nab'))).toEqual([]);
    expect(parser.feed(Buffer.from('c\r\n+OK\r'))).toEqual([[1, 'abc']]);
    expect(parser.feed(Buffer.from('\n'))).toEqual(['OK']);
  });

  it.each(['HTTP/1.1 400 Bad Request\r\n', ':many\r\n'])('are rejected if malformed: %j', (text) => {
    expect(() => replyParser().feed(Buffer.from(text))).toThrow(TypeError);
  });

  it('that are errors have a code', () => {
    expect([new ReplyError('READONLY no').code, new ReplyError('ERR no').code, new ReplyError('odd').code]).toEqual([
      'readonly',
      'err',
      'err',
    ]);
  });
});

describe('a command', () => {
  it('keeps bytes that are not UTF-8', () => {
    const bytes = encodeCommand([Buffer.from([0xac, 0xed, 0, 13, 10])]);
    expect(replyParser('latin1').feed(bytes)).toEqual([['\xac\xed\0\r\n']]);
  });

  it('counts bytes, not characters', () => {
    expect(encodeCommand(['SET', 'é', '']).toString()).toBe('*3\r\n$3\r\nSET\r\n$2\r\né\r\n$0\r\n\r\n');
  });
});
