import { expect, it } from 'vitest';
import { PAGE } from './dirty-file.js';
import { storedBytes } from './failing-call.js';

it.each([
  ['a long write up to the end of a page', [100, 3 * PAGE, 100], 2 * PAGE - 100],
  ['half of a short append', [100, 50, 100], 25],
  ['nothing of an overwritten page', [PAGE, PAGE, 4 * PAGE], 0],
  ['nothing of a header', [0, 320, 4 * PAGE], 0],
  ['nothing of a small new file', [0, 50, 0], 0],
] as const)('a full disk stores %s', (_, [at, length, fileSize], bytes) => {
  expect(storedBytes(at, length, fileSize)).toBe(bytes);
});
