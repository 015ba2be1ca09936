import { expect, it } from 'vitest';
import { ISOLATION_LEVELS } from './levels.js';
import { spelledPromise } from './names.js';

it.each(ISOLATION_LEVELS)('accepts %s as a name, a keyword and with underscores', (level) => {
  expect([level, `:${level}`, level.replaceAll('-', '_')].map(spelledPromise)).toEqual([level, level, level]);
});

it.each([
  ['Snapshot Isolation', 'snapshot-isolation'],
  ['SnapshotIsolation', 'snapshot-isolation'],
  ['READ COMMITTED', 'read-committed'],
  ['SERIALIZABLE', 'serializable'],
  ['strict serialisability', 'strict-serializable'],
  [':strong-serializable', 'strict-serializable'],
  ['RA', 'read-atomic'],
  ['TCC', 'causal'],
  ['PC', 'prefix'],
  ['generalized SI', 'snapshot-isolation'],
  ['PL-2+', 'consistent-view'],
  ['PL-2.99', 'repeatable-read'],
  ['serializable + external reads', 'serializable+external-reads'],
  ['sequential consistency', 'sequential'],
  ['Linearizability', 'linearizable'],
])('reads %s as %s', (text, name) => {
  expect(spelledPromise(text)).toBe(name);
});

it.each(['REPEATABLE READ', 'repeatable read', 'REPEATABLE-READ'])("does not take SQL's %s for a level", (text) => {
  expect(() => spelledPromise(text)).toThrow('is a setting of SQL');
});

it.each([
  ['strong-session-PL-2', 'strong-session-read-committed'],
  [':strong-PL-1', 'strong-read-uncommitted'],
  ['1SR', 'serializable'],
  ['serializable,snapshot-isolation', 'serializable'],
  ['read committed, PL-SS, causal-cerone', 'strict-serializable'],
  ['[:snapshot-isolation :read-committed]', 'snapshot-isolation'],
  ['PL-3,serializable,', 'serializable'],
  ['causal,sequential', 'causal,sequential'],
])("reads Elle's %s as %s", (text, name) => {
  expect(spelledPromise(text)).toBe(name);
});

it.each([
  ['update-atomic', 'Elle has the level update-atomic', /weaker level is read-atomic.* parallel-snapshot-isolation/],
  ['causal,PL-FCV', 'Elle has the level PL-FCV', /weaker level is consistent-view.* snapshot-isolation/],
  ['causal,rc,snapshot-isolation', 'of causal and snapshot-isolation, none', /keeps strong-session-snapshot-isolation/],
])('refuses %s with the nearest levels', (text, message, hint) => {
  expect(() => spelledPromise(text)).toThrow(
    expect.objectContaining({
      message: expect.stringContaining(message) as string,
      hint: expect.stringMatching(hint) as string,
    }),
  );
});
