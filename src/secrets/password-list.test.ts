import { describe, expect, it } from 'vitest';
import { PasswordList } from './password-list.js';

describe('the passwords in a program', () => {
  it.each(['init: () => ({ lastToken: 0 })', 'let nextToken=7;', 'state = { "fencingToken": 10, sessionKey: 1 }'])(
    'include no counter: %s',
    (code) => expect(PasswordList.inCode(code)).toEqual([]),
  );

  it.each([
    ['connect({ password: 4711 })', '4711'],
    ['connect({ token: "4711" })', '4711'],
    ['connect({ apiToken: 4711839201 })', '4711839201'],
  ])('include that of %s', (code, password) => expect(PasswordList.inCode(code)).toContain(password));
});
