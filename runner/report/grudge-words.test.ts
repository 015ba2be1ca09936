import { expect, it } from 'vitest';
import { grudgeWords, type Grudge } from './grudge-words.js';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];

it.each<[Grudge, string | undefined]>([
  [
    { n1: ['n3', 'n4', 'n5'], n2: ['n3', 'n4', 'n5'], n3: ['n1', 'n2'], n4: ['n1', 'n2'], n5: ['n1', 'n2'] },
    'n1, n2 | n3, n4, n5',
  ],
  [{ n1: ['n3'], n2: ['n3'], n4: ['n3'], n5: ['n3'] }, 'n3 is not heard by n1, n2, n4, n5'],
  [{ n3: ['n1', 'n2', 'n4', 'n5'] }, 'n3 does not hear n1, n2, n4, n5'],
  [{ n1: ['n2'], n2: ['n1'] }, 'n1 does not hear n2; n2 does not hear n1'],
  // A ring in which each node hears only its neighbors.
  [{ n1: ['n3', 'n4'], n2: ['n4', 'n5'], n3: ['n5', 'n1'], n4: ['n1', 'n2'], n5: ['n2', 'n3'] }, undefined],
  [{}, undefined],
])('describes %j as %s', (grudge, words) => {
  expect(grudgeWords(grudge, NODES)).toBe(words);
});
