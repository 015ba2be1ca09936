import { spawnSync } from 'node:child_process';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { commandLine } from './host.js';

/** Shells that people log in with; those that are not installed here are left out. */
const installed = ['sh', 'bash', 'dash', 'zsh', 'fish', 'csh', 'tcsh'].filter(
  (shell) => spawnSync(shell, ['-c', 'true']).status === 0,
);

/** What a program gets as its words when a shell is given the line, as sshd does it. */
function wordsThrough(shell: string, words: readonly string[]): readonly string[] {
  const { stdout } = spawnSync(shell, ['-c', commandLine(['env', 'printf', '%s\\0', ...words])], { encoding: 'utf8' });
  return stdout.split('\0').slice(0, -1);
}

describe('a command line for a shell', () => {
  it.each(installed)('hands hostile words on as they are: %s', (shell) => {
    const hostile = [
      '',
      ' ',
      'a b',
      "'",
      '"',
      "'\\''",
      '$(touch /tmp/no)',
      '`id`',
      '$HOME',
      '-rf',
      '--',
      ';exit 1',
      '*',
      '~',
      '\\',
      '\\\\',
      'a\\',
      '!!',
      '!a',
      '#',
      '&',
      '|',
      'ü',
      '\t',
      '{a,b}',
      '(',
      '%1',
    ];
    expect(wordsThrough(shell, hostile)).toEqual(hostile);
    if (!shell.endsWith('csh')) expect(wordsThrough(shell, ['a\nb', '\n'])).toEqual(['a\nb', '\n']);
  });

  it('hands any word on as it is', () => {
    const word = fc.string({ unit: fc.constantFrom(...'\'"\\$`!*?[]{}()<>|&;~# \t-=a0'), maxLength: 30 });
    fc.assert(
      fc.property(fc.array(word, { minLength: 20, maxLength: 40 }), fc.constantFrom(...installed), (words, shell) => {
        expect(wordsThrough(shell, words)).toEqual(words);
      }),
      { numRuns: 15 },
    );
  });

  it('takes no NUL, which would cut it short', () => {
    expect(() => commandLine(['a\0b'])).toThrow(RangeError);
  });
});
