import { expect, test } from 'vitest';
import { optimizeLater, tuneEngine } from './engine-tuning.js';

const nameOf = (flag: string): string => flag.replace(/^--(no-)?|=.*/g, '');

test('every flag that is changed is set back', () => {
  const flags: string[] = [];
  const tuning = tuneEngine('11.3.244.8-node.33', (flag) => flags.push(flag));
  const changed = flags.splice(0);
  tuning[Symbol.dispose]();
  expect(changed).not.toEqual([]);
  expect(flags.map(nameOf)).toEqual(changed.map(nameOf));
  expect(flags.filter((flag) => changed.includes(flag))).toEqual([]);
});

test('a newer engine gets no flags, because it would complain about unknown ones', () => {
  const flags: string[] = [];
  tuneEngine('12.4.254.21-node.22', (flag) => flags.push(flag))[Symbol.dispose]();
  expect(flags).toEqual([]);
});

test('only the engine of Node 20 is told to optimize later', () => {
  const flags: string[] = [];
  optimizeLater('12.4.254.21-node.22', (flag) => flags.push(flag));
  expect(flags).toEqual([]);
  optimizeLater('11.3.244.8-node.33', (flag) => flags.push(flag));
  expect(flags).toEqual([expect.stringMatching(/^--interrupt-budget=\d+$/)]);
});
