import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { RUN_COLUMNS } from './run-columns.js';
import { CHOICE_NAMES, CHOICES, parseQuery, queryUrl, select, type RunQuery } from './run-query.js';
import { RUN_STATES, type ListedRun } from './state.js';

const word = fc.constantFrom('a', 'b', 'Partition', 'kill', '<b>', 'ü &=?');
const figure = fc.option(fc.double({ min: 0, max: 1e6, noNaN: true }), { nil: null });
const runs: fc.Arbitrary<readonly ListedRun[]> = fc.uniqueArray(
  fc.record({
    dir: fc.string({ minLength: 1 }),
    suite: word,
    started: fc.constantFrom('', '2026-01-01T00:00:00.000Z', '2026-02-01T00:00:00.000Z'),
    verdict: fc.constantFrom('valid', 'invalid', 'unknown', 'unfinished'),
    state: fc.constantFrom(...RUN_STATES),
    headline: word,
    seed: fc.nat(5),
    system: word,
    cluster: word,
    nodes: fc.nat(9),
    workload: word,
    nemeses: fc.array(word),
    bugs: fc.array(word),
    operations: fc.nat(9),
    faults: fc.nat(9),
    bit: fc.nat(9),
    durationMs: fc.nat(9),
    okPerSecond: figure,
    p50Ms: figure,
    p99Ms: figure,
    recoveryMs: figure,
    revision: word,
  }),
  { selector: ({ dir }) => dir },
);
const query: fc.Arbitrary<RunQuery> = fc.record({
  text: fc.string().map((text) => text.trim()),
  chosen: fc.record(Object.fromEntries(CHOICE_NAMES.map((name) => [name, word])), { requiredKeys: [] }),
  sort: fc.constantFrom(...RUN_COLUMNS.map(({ id }) => id)),
  descending: fc.boolean(),
  page: fc.integer({ min: 1, max: 1000 }),
});

describe('a query of runs', () => {
  it('round-trips through its URL', () => {
    fc.assert(
      fc.property(query, (asked) => {
        expect(parseQuery(new URL(queryUrl(asked), 'http://localhost').searchParams)).toEqual(asked);
      }),
    );
  });

  it.each(['?sort=nonsense&page=-3', '?page=x&sort=', '?verdict=&q=+'])('treats %s as the default query', (search) => {
    expect(queryUrl(parseQuery(new URLSearchParams(search)))).toBe('/');
  });

  it('finds exactly the matching runs, each once', () => {
    fc.assert(
      fc.property(runs, query, (all, asked) => {
        const found = select(all, { ...asked, text: '' });
        const fits = (run: ListedRun): boolean =>
          CHOICE_NAMES.every(
            (name) =>
              asked.chosen[name] === undefined ||
              (CHOICES[name](run) as readonly string[]).includes(asked.chosen[name]),
          );
        expect(new Set(found)).toEqual(new Set(all.filter(fits)));
        expect(found.length).toBe(new Set(found).size);
      }),
    );
  });

  it('sorts by any column, with missing values last in either order', () => {
    fc.assert(
      fc.property(runs, query, (all, asked) => {
        const column = RUN_COLUMNS.find(({ id }) => id === asked.sort);
        const values = select(all, { ...asked, text: '', chosen: {} }).map((run) => column?.value(run) ?? null);
        const known = values.filter((value) => value !== null);
        expect(values.slice(0, known.length)).toEqual(known);
        for (const [i, value] of known.entries()) {
          const next = known[i + 1];
          if (next !== undefined) expect(asked.descending ? value >= next : value <= next).toBe(true);
        }
      }),
    );
  });

  it('matches every word in any field, ignoring case', () => {
    const [run] =
      fc.sample(
        runs.filter(({ length }) => length > 0),
        { seed: 1, numRuns: 1 },
      )[0] ?? [];
    if (run === undefined) throw new Error('no run');
    const stale = { ...run, dir: 'nightly/1', headline: 'a Stale read', seed: 4711 };
    const found = (text: string): number => select([stale], { ...parseQuery(new URLSearchParams()), text }).length;
    expect(['stale', '4711 STALE', 'nightly read', 'stale write'].map(found)).toEqual([1, 1, 1, 0]);
  });
});
