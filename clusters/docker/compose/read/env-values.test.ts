import { expect, it } from 'vitest';
import { resolvedValuesIn } from './env-values.js';
import { ENV_CASES } from './testing/env-cases.js';

it.each(ENV_CASES)('reads %j as %j', (text, value) => {
  expect(resolvedValuesIn(text, {}).get('A')).toBe(value);
});

it('prefers the environment to an earlier line', () => {
  expect(resolvedValuesIn('B=file\nA=$B', { B: 'shell' }).get('A')).toBe('shell');
});
