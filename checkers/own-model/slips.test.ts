import { describe, expect, it } from 'vitest';
import { checkLinearizable, defineModel, type ModelBySteps } from '../library.js';

type Step = (state: number, op: { readonly known: boolean; readonly result: unknown }) => unknown;

function check(step: Step, results: readonly unknown[], key?: (state: number) => string) {
  const parts = { name: 'own', operations: { take: '' }, init: () => 10, ...(key && { key }) };
  const model = defineModel({ ...parts, step: step as ModelBySteps<number>['step'] });
  const history = results.map((result, n) => ({ f: 'take', value: 1, result, start: 2 * n, end: 2 * n + 1 }));
  return checkLinearizable(history, model, { allowUnknown: true });
}

describe('a step that returns something other than a state', () => {
  const nexts = (left: number, { known, result }: Parameters<Step>[1]) =>
    !known || result === left - 1 ? [left - 1] : [];

  it.each<[string, Step]>([
    ['a Set', (left, op) => new Set(nexts(left, op))],
    ['a Set', (left, op) => (nexts(left, op).length > 0 ? new Set([left - 1]) : undefined)],
    [
      'an iterator',
      function* (left, op) {
        yield* nexts(left, op);
      },
    ],
    ['a promise', (left, op) => Promise.resolve(nexts(left, op)[0])],
    ['an error', (left, op) => nexts(left, op)[0] ?? new Error('sold out')],
  ])('is said to return %s, with or without a key', (shape, step) => {
    for (const key of [undefined, String]) {
      const { valid, summary } = check(step, [9, 8], key);
      expect(valid).toBe('unknown');
      expect(summary).toContain(`returned ${shape}`);
      expect(check(step, [9, 9], key).valid).not.toBe(true);
    }
  });
});

it.each<[string, (value: unknown) => number]>([
  ['Number', Number],
  ['parseInt', (value) => parseInt(value as string)],
  ['parseFloat', (value) => Number.parseFloat(value as string)],
])('does not let %s round a large integer that never reaches the state', (name, convert) => {
  const step: Step = (state, { result }) => (convert(result) % 2 === 0 ? state : undefined);
  expect(() => check(step, [2n ** 60n + 1n])).toThrow(`${name}() may round`);
});
