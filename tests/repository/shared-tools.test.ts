import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT, sourceFiles } from '../support/source-files.js';

const sources = sourceFiles()
  .filter((name) => name.endsWith('.ts') && !/^tests\/|\.test\.ts$|\/testing\//.test(name))
  .map((name) => ({ name, text: readFileSync(join(ROOT, name), 'utf8') }));

/** What is easily written again, the file that already has it, and a pattern that matches it there. */
const TOOLS = [
  ['readers of notes', 'src/history/notes.ts', /(?<!raw\.)process [=!]== '(runner|monitor)'/],
  ['plurals', 'src/text.ts', /1 \? ('' : 's'|'s' : ''|noun : )/],
  ['lists in words', 'src/text.ts', /Intl\.ListFormat|slice\(0, -1\)\.join\(', '\)/],
  ['thousands separators', 'src/text.ts', /toLocaleString|Intl\.NumberFormat|\\B\(\?=\(\\d\{3\}/],
  ['quoting for a POSIX shell', 'src/text.ts', /'\\\\''/],
  ['times in seconds', 'src/text.ts', /\/ (1e9|NS_PER_S)\)\.toFixed\(\w+\)\} s\b/],
  ['round steps for an axis', 'runner/report/charts/round-step.ts', /\[1, 2, 5\]/],
] as const;

it.each(TOOLS)('the project has its %s only in %s', (_, home, pattern) => {
  expect(sources.filter(({ text }) => pattern.test(text)).map(({ name }) => name)).toEqual([home]);
});
