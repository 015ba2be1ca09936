import { expect, it } from 'vitest';
import { redactor } from './secrets.js';

it.each([
  ['?p=a%22b "a\\"b"', '?p=*** "***"'],
  ['Basic authentication: Basic bWU6czNjcmV0cw==', 'Basic authentication: Basic ***'],
  ['in /new and /old', 'in /new and /old'],
])('turns %s into %s', (text, expected) => {
  expect(redactor([{ env: { DBPWD: 'a"b', PWD: '/new', OLDPWD: '/old' }, commands: [] }])(text)).toBe(expected);
});
