import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { hangCommand, shellWord, wrap, wrapMessage } from './text.js';

it('wraps between words, and exceeds the width only for a single word', () => {
  fc.assert(
    fc.property(fc.array(fc.stringMatching(/^[!-~]+$/)), fc.integer({ min: 1, max: 30 }), (words, width) => {
      const lines = wrap(` ${words.join(' \n')}`, width);
      expect(lines.flatMap((line) => line.split(' '))).toEqual(words);
      expect(lines.filter((line) => line.length > width && line.includes(' '))).toEqual([]);
    }),
  );
});

it('keeps the line breaks, indents and code of a message', () => {
  expect(wrapMessage('one two three four\n\n  five six seven\n    a long command line\na  b\n', 12)).toBe(
    'one two\n  three four\n\n  five six\n  seven\n    a long command line\na  b\n',
  );
});

it('keeps -o with its value', () => {
  expect(hangCommand('', 'faultline-test -o reads=stale', 22).at(-1)).toBe('  -o reads=stale');
});

it('wraps a command so that a shell reads the same arguments', () => {
  const words = ['--seed', '7', "it's a  long name of a file", '--json', '--bug', 'local-read'];
  const lines = hangCommand('  ', `printf '%s|' ${words.map(shellWord).join(' ')}`, 24);
  expect(lines.at(-1)).toBe('    --bug local-read');
  expect(execFileSync('sh', ['-c', lines.join('\n')], { encoding: 'utf8' })).toBe(`${words.join('|')}|`);
});
