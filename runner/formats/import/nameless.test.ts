import { expect, it } from 'vitest';
import type { OpType } from '../../../src/history/op.js';
import { Nameless } from './nameless.js';

function start() {
  const nameless = new Nameless('h.edn');
  return (type: OpType, value: unknown): number =>
    nameless.processOf({ type, f: 'cas', value, process: undefined, place: { line: 1 } });
}

it('finds the invocation of a completion among others that stay open', () => {
  const add = start();
  const processes = [[1, 2], [3, null], [5, 6], 7].map((value) => add('invoke', value));
  expect([add('ok', 7), add('ok', [3, 9]), add('ok', [1, 2]), add('ok', 'OK')]).toEqual(
    [3, 1, 0, 2].map((n) => processes[n]),
  );
});

it.each([[[1, 2]], [[1, null]]])('does not guess between an argument and %j', (other) => {
  const add = start();
  for (const value of [[1, 2], other]) add('invoke', value);
  expect(() => add('ok', [1, 2])).toThrow('2 invocations of that name are open');
});
