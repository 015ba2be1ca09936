import { describe, expect, it } from 'vitest';
import { checkLinearizable, defineModel } from '../library.js';
import { isSameStructure, structureOf } from './structure.js';

interface Holder {
  get(): unknown;
}

class Cell implements Holder {
  readonly #value: unknown;
  constructor(value: unknown) {
    this.#value = value;
  }
  get(): unknown {
    return this.#value;
  }
}

class NamedCell extends Cell {
  readonly name = 'cell';
}

const contents = new WeakMap<object, unknown>();
class WeakCell implements Holder {
  readonly name = 'cell';
  constructor(value: unknown) {
    contents.set(this, value);
  }
  get(): unknown {
    return contents.get(this);
  }
}

const registerOf = (holderOf: (value: unknown) => Holder) =>
  defineModel<Holder>({
    name: 'own',
    operations: { put: '', get: '' },
    init: () => holderOf(null),
    key: () => 'the same for all',
    apply: (state, { f, argument }) =>
      f === 'put' ? { state: holderOf(argument), result: null } : { state, result: state.get() },
  });

describe('a key that omits what is hidden', () => {
  it.each<[string, (value: unknown) => Holder]>([
    ['a private field', (value) => new Cell(value)],
    ['an inherited private field', (value) => new NamedCell(value)],
    ['a WeakMap', (value) => new WeakCell(value)],
    ['a closure', (value) => ({ get: () => value })],
  ])('does not change the verdict on %s', (_, holderOf) => {
    const puts = [1, 2].map((value) => ({ f: 'put', value, result: null, start: value, end: 5 + value }));
    const validWith = (result: unknown) =>
      checkLinearizable([...puts, { f: 'get', result, start: 8, end: 9 }], registerOf(holderOf)).valid;
    expect([1, 2, null].map(validWith)).toEqual([true, true, false]);
  });

  it('does not hide that the model modifies a private field', () => {
    class Counter {
      #count = 0;
      next(): number {
        return ++this.#count;
      }
    }
    const model = defineModel({
      name: 'own',
      operations: { next: '' },
      init: () => new Counter(),
      key: () => 'counter',
      apply: (state) => ({ state, result: state.next() }),
    });
    expect(() => checkLinearizable([{ f: 'next', result: 1, start: 0, end: 1 }], model)).toThrow('modifies its state');
  });
});

it('compares private fields by their contents', () => {
  const values = () => [1, '1', 2n, NaN, null, undefined, [1], new Set([1]), new Cell(1), new Cell(2)];
  for (const [i, a] of values().entries()) {
    for (const [j, b] of values().entries()) {
      expect(isSameStructure(new Cell(a), new Cell(b))).toBe(i === j);
      expect(structureOf(new Cell(a)) === structureOf(new Cell(b))).toBe(i === j);
    }
  }
});
