import { expect, it } from 'vitest';
import { SeveralLeaders } from './several-leaders.js';

/** Each word has the leaders of one poll, a letter each. A dash stands for none. */
function notesAfter(polls: string): readonly (readonly string[])[] {
  const notes: (readonly string[])[] = [];
  const watch = new SeveralLeaders((leaders) => notes.push(leaders));
  for (const poll of polls.split(' ')) watch.observe(poll.match(/\w/g) ?? []);
  return notes;
}

it('notes once that several nodes lead from the start, however long the start takes', () => {
  expect(notesAfter(`${'- '.repeat(20)}b ba cba cba cba cba`)).toEqual([['a', 'b', 'c']]);
});

it('ignores the end of an election, and an old leader later in the run', () => {
  expect(notesAfter('ab ab b b b b b b b b ab ab ab ab')).toEqual([]);
});
