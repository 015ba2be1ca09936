import { expect, it } from 'vitest';
import { faultNote } from '../../../src/history/faults.js';
import { PLAIN_NAMES } from '../../store/node-names.js';
import { plainFault } from './plain-faults.js';

it.each([
  ['partition', 'majority-minority', ['n2', 'n1'], 'n1, n2 cut off'],
  ['partition', 'bridge', ['n3'], 'cluster split in two, with only n3 reaching both sides'],
  ['clock', 'bump', ['n3'], 'time set wrong on n3'],
  ['transfer', 'any', ['n1', 'n2'], 'n1 asked to hand over'],
  ['race', 'second-winner', ['n1'], 'messages held back to steer an election'],
  ['mine', 'odd', ['n1'], 'n1 hit by mine/odd'],
  ['mine', 'odd', [], 'mine odd'],
])('describes %s/%s at %j', (nemesis, kind, targets, words) => {
  const note = faultNote({ kind, targets });
  expect(note && plainFault(nemesis, note, PLAIN_NAMES)).toBe(words);
});
