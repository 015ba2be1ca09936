import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { lineStarts } from './line-starts.js';

const linesOf = (chunks: Iterable<Buffer>): Promise<string[]> => Array.fromAsync(lineStarts(Readable.from(chunks)));

it('joins lines and characters across chunks, and skips empty lines', async () => {
  const bytes = [...Buffer.from('für\r\n\nsie\rlast')].map((byte) => Buffer.of(byte));
  expect(await linesOf(bytes)).toEqual(['für', 'sie', 'last']);
});

it('keeps only the start of a line that no string could hold', async () => {
  const mebibyte = Buffer.alloc(1 << 20, 'word ');
  const [first = '', ...others] = await linesOf([...Array<Buffer>(520).fill(mebibyte), Buffer.from('\nnext\n')]);
  expect([first.length, first.at(-1), others]).toEqual([16_385, '…', ['next']]);
});
