import { expect, it } from 'vitest';
import { shellWord } from '../../runner/shared/text.js';
import { withoutPaths } from './run-copy.js';

it.each(['flask --app shop run', "A='b c' flask --app shop run"])('keeps the flags in --start %s', (line) => {
  const start = `--start ${shellWord(line)}`;
  expect(withoutPaths(`faultline test --app 'my shop.mjs' ${start} --start-in api`)).toBe(`faultline test ${start}`);
});
