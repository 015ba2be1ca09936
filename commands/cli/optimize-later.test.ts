import { expect, test } from 'vitest';
import { optimizeLater } from './optimize-later.js';

function flagsFor(version: string): string[] {
  const flags: string[] = [];
  optimizeLater(version, (flag) => flags.push(flag));
  return flags;
}

test('only the engine of Node 20 gets the flag, because newer ones would complain about it', () => {
  expect(flagsFor('11.3.244.8-node.33')).toEqual([expect.stringMatching(/^--interrupt-budget=\d+$/)]);
  expect(flagsFor('12.4.254.21-node.22')).toEqual([]);
});
