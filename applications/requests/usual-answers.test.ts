import { expect, it } from 'vitest';
import { UsualAnswers } from './usual-answers.js';

const BUSY = { status: 'busy' };
const STOCK = [{ stock: 3 }, { stock: 2, sold: 1 }];

it.each<[string, unknown[], unknown, boolean]>([
  ['an object with other fields', STOCK, BUSY, true],
  ['an object in place of a list', [[], [1]], BUSY, true],
  ['other values', STOCK, { stock: -1 }, false],
  ['a further field', STOCK, { stock: 1, status: 'busy' }, false],
  ['lost data', STOCK, {}, false],
  ['an object whose keys are data', [{ ann: 1 }, { bob: 1 }], { eve: 1 }, false],
  ['a request that the trial has not made', [], BUSY, false],
])('knows whether the answer to a read has another form: %s', (_, usual, body, isNovel) => {
  const answers = new UsualAnswers();
  for (const one of usual) answers.learn('read', { status: 200, headers: {}, body: one });
  expect(answers.otherFormOf('read', { status: 200, headers: {}, body }) !== undefined).toBe(isNovel);
});
