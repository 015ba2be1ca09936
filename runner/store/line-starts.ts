import { StringDecoder } from 'node:string_decoder';
import { hide } from '../../src/secrets/hide.js';

/** How much of a line is kept, and how much more is read, so that a secret at the cut is still recognized. */
const KEPT_CHARS = 16_384;
const MARGIN_CHARS = 8192;

/** Yields the lines of a log that are not empty. Of a very long one, only the start is ever in memory. */
export async function* lineStarts(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const decoder = new StringDecoder();
  let line = '';
  for await (const chunk of chunks) {
    for (const [i, part] of decoder
      .write(chunk)
      .split(/[\r\n]/)
      .entries()) {
      if (i > 0 && line !== '') yield shortened(line);
      if (i > 0) line = '';
      line += part.slice(0, KEPT_CHARS + MARGIN_CHARS - line.length);
    }
  }
  if (line !== '') yield shortened(line);
}

function shortened(line: string): string {
  return line.length < KEPT_CHARS + MARGIN_CHARS ? line : `${hide(line).slice(0, -MARGIN_CHARS)}…`;
}
