import { expect, it } from 'vitest';
import { syntaxOf } from './function-syntax.js';

it.each([
  ['async function read(db, key) { await db.get(key); }', false, true],
  ['(db, key, value = null) => db.put(key, value)', true, false],
  ['db => { db.get(); }', false, true],
  ['async read(...args) { return this.#read(...args); }', true, false],
  ['read({ host = "db" }, key) { super.read(import.meta.url, key); }', false, true],
  ['function () { [native code] }', false, false],
])('reads %s', (source, hasOptionalParameters, neverReturns) => {
  expect(syntaxOf(source)).toEqual({ hasOptionalParameters, neverReturns });
});
