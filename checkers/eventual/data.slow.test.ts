import { describe, expect, it } from 'vitest';
import { History, type Op } from '../../src/internal.js';
import { corporaPresent, overCorpora, recorded } from '../testing/corpora.js';
import { CONTEXT } from '../testing/script.js';
import { eventual } from './index.js';

interface Case {
  readonly id: string;
  readonly checker: string;
  readonly expected: { readonly 'valid?': boolean | 'unknown' };
  readonly history: readonly Op[];
}

describe.skipIf(!corporaPresent)(overCorpora('eventual consistency'), () => {
  it("gives the verdicts of Jepsen's tests, except that nothing acknowledged proves nothing", async () => {
    const withSets = (_: string, value: unknown): unknown => (value as { $set?: unknown } | null)?.$set ?? value;
    const cases = recorded('jepsen-checker-tests/cases.ndjson')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line, withSets) as Case)
      .filter(({ checker }) => /^(set|set-full|counter)$/.test(checker));
    expect(cases).toHaveLength(12);
    for (const { id, checker, expected, history } of cases) {
      const events = History.from(history.map((op, index) => ({ ...op, index, time: index })));
      const { valid } = await eventual({ model: checker === 'counter' ? 'counter' : 'set' }).check(events, CONTEXT);
      const isTested = history.some(({ type, f }) => type === 'ok' && f === 'add');
      expect(valid, id).toBe(expected['valid?'] === true && !isTested ? 'unknown' : expected['valid?']);
    }
  });
});
