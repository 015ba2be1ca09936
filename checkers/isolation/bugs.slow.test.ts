import { describe, expect, it } from 'vitest';
import { checked } from './testing/checked.js';
import { STORE_BUGS, STORE_MODES, storeHistory, type StoreBug } from './testing/store.js';

const MODELS = [
  ['lists', { hasLists: true }],
  ['registers that are read before they are written', { hasLists: false }],
  ['registers with blind writes', { hasLists: false, blindWrites: true }],
] as const;

describe.each(MODELS)('a simulated store of %s', (_, model) => {
  const { hasLists } = model;
  const options = { ...model, failed: 0.02, unknown: 0.01 };
  const bugs = (Object.keys(STORE_BUGS) as StoreBug[]).filter((bug) => hasLists || !STORE_BUGS[bug].needsLists);

  it.each(bugs.filter((bug) => bug !== 'lost-acknowledged'))('with the bug %s is caught under that name', (bug) => {
    // A search for the order of blind writes ends at its first refutation, which may be another effect of the bug.
    const seeds = 'blindWrites' in model ? [1, 2, 3, 4] : [1];
    const naming = seeds.filter((seed) => {
      const events = storeHistory({ ...options, bug, seed, bugRate: 0.3, transactions: 1500, finalReads: true });
      return checked({ events, hasLists }, STORE_BUGS[bug].promise).groups.some(({ kind }) => kind === bug);
    });
    const isOftenMasked = 'blindWrites' in model && bug === 'conflicting-snapshots';
    expect(naming.length).toBeGreaterThanOrEqual(isOftenMasked ? 2 : seeds.length);
  });

  it.each(STORE_MODES)('keeps %s over 10,000 transactions, and not every stronger level', (mode) => {
    const events = storeHistory({ ...options, mode, transactions: 10_000, clients: 20, keys: 30 });
    checked({ events, hasLists }, mode, { [mode]: true, 'strict-serializable': mode === 'strict-serializable' });
  });
});

describe('a store that loses acknowledged appends', () => {
  it('stays serializable, and the losses are counted', () => {
    const decide = (bugRate: number) => {
      const events = storeHistory({ bug: 'lost-acknowledged', bugRate, finalReads: true });
      return checked({ events, hasLists: true }, 'serializable', { serializable: true });
    };
    expect(decide(0).coverage.missingAppends).toBe(0);
    expect(decide(0.1).coverage.missingAppends).toBeGreaterThan(0);
  });
});

describe('a history of more than 20,000 transactions', () => {
  const long = { transactions: 21_000, hasLists: false, keys: 50 };

  it('breaks the levels that its beginning breaks, and no others', () => {
    const events = storeHistory({ ...long, mode: 'snapshot-isolation' });
    const expected = { 'snapshot-isolation': true, 'read-atomic': false, 'update-serializable': false };
    expect(checked({ events, hasLists: false }, 'strict-serializable', expected).groups).not.toEqual([]);
  });

  it('breaks the levels that only its end breaks', () => {
    const events = [...storeHistory(long)];
    const skewed = (type: 'invoke' | 'ok', i: number) => ({
      ...events[0]!,
      type,
      index: events.length + i,
      process: 1_000_000 + (i % 2),
      value: [
        ['r', 1_000_000 + (i % 2), null],
        ['w', 1_000_001 - (i % 2), 1],
      ],
    });
    events.push(skewed('invoke', 0), skewed('invoke', 1), skewed('ok', 2), skewed('ok', 3));
    const expected = { 'strong-snapshot-isolation': true, 'update-serializable': false };
    expect(checked({ events, hasLists: false }, 'read-committed', expected).groups).toEqual([]);
  });
});
