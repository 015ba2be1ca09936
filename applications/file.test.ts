import { expect, it } from 'vitest';
import { readAppFile } from './file.js';

it('refuses more names of actions than a history can hold, before any load is spent on them', () => {
  const testOf = (test: number) => {
    const actions = Object.fromEntries(Array.from({ length: 3 }, (_, i) => [`action${test}x${i}`, () => 1]));
    return [`test${test}`, { actions, read: () => 1, always: () => true }] as const;
  };
  const module = { tests: Object.fromEntries(Array.from({ length: 90 }, (_, test) => testOf(test))) };
  expect(() => readAppFile('app.mjs', module)).toThrow('its functions have 271 different names');
  // With read, these have 253 names.
  const fitting = Object.keys(module.tests).slice(0, 84);
  expect(readAppFile('app.mjs', module, fitting).tests).toHaveLength(84);
});
