import { expect, it } from 'vitest';
import type { RunRow } from './run-row.js';
import { revisionOf, sinceText, sinceTextsAt } from './since.js';

const VERDICTS: Record<string, Partial<RunRow>> = {
  '+': { verdict: 'valid' },
  '-': { verdict: 'invalid' },
  '=': { verdict: 'invalid', kind: 'liveness' },
  '?': { verdict: 'unknown' },
  x: { verdict: 'unfinished', crashed: true },
  '!': { verdict: 'valid', interrupted: true },
};

it.each([
  ['a+ b+ c- d-', 'valid until b, invalid since c'],
  ['a+ b- b+', 'valid until a, invalid since b'],
  ['a+ b? c= d!', 'valid until a, stuck since c'],
  ['a- b+', 'invalid until a, valid since b'],
  ['a+ b- a+', 'invalid until b, valid since a'],
  ['a+ bx cx', 'valid until a, crashed since b'],
  ['a- bx', 'invalid until a, crashed since b'],
  ['a+ bx c- cx', 'valid until a, invalid since c'],
  ['a+ bx b+', undefined],
  ['a- b+ c+', undefined],
  ['a+ a-', undefined],
  ['a- b-', undefined],
])('describes the revisions and verdicts %s as: %s', (runs, text) => {
  const rows = runs
    .split(' ')
    .map(
      (run, i) => ({ suite: 's', entry: 'e', started: `${i}`, revision: run[0], ...VERDICTS[run.slice(1)] }) as RunRow,
    );
  expect(sinceText(rows.toReversed(), 's', 'e')).toBe(text);
  expect(sinceText(rows, 's', 'another')).toBeUndefined();
  const texts = sinceTextsAt(rows.toReversed(), rows);
  expect(rows.map((row) => texts.get(row))).toEqual(rows.map((_, i) => sinceText(rows.slice(0, i + 1), 's', 'e')));
});

it.each([
  ['a+ bxx', 'valid until a, crashed since b'],
  ['a+ axx bx', 'valid until 2026-01-01 02:00 UTC, crashed since 2026-01-02 02:00 UTC'],
  ['a+ bxx c++', 'crashed until b, valid since c'],
  ['a+ ax ax a+', 'crashed until 2026-01-03 02:00 UTC, valid since 2026-01-04 02:00 UTC'],
  ['a- bx c+', 'invalid until a, valid since c'],
  ['a+ bx c-', 'valid until a, invalid since c'],
  ['a+ bx c+ c+', undefined],
  ['a+ a+x', undefined],
  ['a+ b+x c+', undefined],
])('describes the nights %s as: %s', (nights, text) => {
  const rows = nights.split(' ').flatMap(([revision, ...runs], night) =>
    runs.map((run, i) => {
      const started = `2026-01-0${night + 1}T02:0${i}:00.000Z`;
      return { suite: 's', entry: 'e', started, batch: `${night}`, revision, ...VERDICTS[run] } as RunRow;
    }),
  );
  expect(sinceText(rows, 's', 'e')).toBe(text);
});

it('shortens a commit hash, and uses the time if there is no revision', () => {
  const started = '2026-01-02T03:04:05.000Z';
  expect(revisionOf({ started, revision: 'ab'.repeat(20) })).toBe('ababababab');
  expect(revisionOf({ started })).toBe('2026-01-02 03:04 UTC');
});
