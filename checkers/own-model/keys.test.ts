import { describe, expect, it } from 'vitest';
import { checkLinearizable, checkLinearizableParallel, defineModel, type ModelByAnswers } from '../library.js';

type Files = Readonly<Record<string, unknown>>;

const FILES: ModelByAnswers<Files> = {
  name: 'files',
  operations: { put: 'a text -> null', get: 'null -> the text', copy: 'another key -> null' },
  init: () => ({}),
  apply(files, { f, key = '', argument }) {
    if (f === 'get') return { state: files, result: files[key] ?? null };
    const change = f === 'put' ? { [key]: argument } : { [String(argument)]: files[key] ?? null };
    return { state: { ...files, ...change }, result: null };
  },
};

const inTurn = (...calls: readonly (readonly [f: string, key: string, value: unknown, result?: unknown])[]) =>
  calls.map(([f, key, value, result = null], i) => ({ f, key, value, result, start: 2 * i, end: 2 * i + 1 }));
const copied = (seen: unknown) => inTurn(['put', 'a', 'one'], ['copy', 'a', 'b'], ['get', 'b', null, seen]);

describe('a model that reads the key', () => {
  it.each(['one', null])('gets a question if the verdict depends on checking the keys together: %s', (seen) => {
    const question = /checked as a separate object.*`spansKeys: true`/;
    expect(() => checkLinearizable(copied(seen), defineModel(FILES))).toThrow(question);
  });

  it('gets no question if both ways agree', () => {
    const history = (seen: string) => inTurn(['put', 'a', 'one'], ['put', 'b', 'two'], ['get', 'a', null, seen]);
    const verdicts = ['one', 'two'].map((seen) => checkLinearizable(history(seen), defineModel(FILES)).valid);
    expect(verdicts).toEqual([true, false]);
  });

  it.each([true, false])('is checked as it says with spansKeys: %s', async (spansKeys) => {
    const model = defineModel({ ...FILES, spansKeys });
    expect(checkLinearizable(copied('one'), model).valid).toBe(spansKeys);
    expect((await checkLinearizableParallel(copied(null), model)).valid).toBe(!spansKeys);
  });

  it('may be written as steps, and its findings show the operations as they were recorded', () => {
    const model = defineModel<Files>({
      name: FILES.name,
      operations: FILES.operations,
      init: () => ({}),
      step(files, { f, key = '', argument, known, result }) {
        if (f === 'put') return { ...files, [key]: argument };
        if (f === 'copy') return { ...files, [String(argument)]: files[key] ?? null };
        return !known || result === (files[key] ?? null) ? files : undefined;
      },
    });
    expect(checkLinearizable(copied('one'), model, { allowUnknown: true }).valid).toBe('unknown');
    const { valid, anomalies } = checkLinearizable(copied(null), { ...model, spansKeys: true });
    expect([valid, anomalies[0]?.at.at(-1)]).toEqual([false, 2]);
    expect(anomalies[0]?.message).not.toContain('["b"');
    expect(anomalies[0]?.brief).toContain('returned null for b');
  });
});
