import type { Readable } from 'node:stream';

/**
 * Calls the listener with each line of a program's output. A line that grows beyond `maxLength` is passed on in parts.
 * readline also ends a line at U+2028 and U+2029, which a JSON string may contain.
 */
export function forEachLine(input: Readable, listener: (line: string) => void, maxLength = Infinity): void {
  let rest = '';
  const flush = (): void => {
    if (rest !== '') listener(rest);
    rest = '';
  };
  input.setEncoding('utf8').on('data', (text: string) => {
    const [first = '', ...others] = text.split('\n');
    const lines = [rest + first, ...others];
    rest = lines.pop() ?? '';
    for (const line of lines) listener(line.replace(/\r$/, ''));
    if (rest.length > maxLength) flush();
  });
  input.on('end', flush);
}
