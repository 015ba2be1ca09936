import { expect, it } from 'vitest';
import type { Op, Operation } from '../../../src/index.js';
import { acknowledgedWrites } from './figures.js';

function booking(result: boolean): Operation {
  const invoke: Op = { index: 0, time: 0, process: 0, type: 'invoke', f: 'book', value: null };
  return { invoke, completion: { ...invoke, index: 1, type: 'ok', value: result } };
}

it('does not count a write that returned false as acknowledged', () => {
  expect(acknowledgedWrites([booking(true), booking(false), booking(false)])).toBe(1);
});
