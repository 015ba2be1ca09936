import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LINEAR } from './axis.js';
import { eventsOf, visibleEvents } from './events.js';
import { logMatchesOf, matchesOf, NO_FILTER, type Filter } from './filter.js';
import { OUTCOMES, type RunData } from './format.js';
import { runOf, textOf, type Run } from './load.js';
import { fragmentOf } from './place.js';
import { arrange, firstAt, processesOf, GROUPINGS } from './rows.js';
import type { View } from './view.js';

const STRINGS = ['read', 'write', 'k1', 'k2', 'n1', 'n2', '0', '1', '2', '17', 'timeout: No answer'];

/** Operations of a few clients, in order of invocation, with events numbered as a history does. */
const runs = fc
  .array(
    fc.record({
      client: fc.nat(2),
      gap: fc.nat(50),
      took: fc.nat(200),
      f: fc.nat(1),
      outcome: fc.nat(3),
      key: fc.constantFrom(-1, 2, 3),
      node: fc.constantFrom(-1, 4, 5),
      request: fc.constantFrom(-1, 9),
      call: fc.constantFrom(-1, 9, 10),
    }),
    { maxLength: 40, size: 'max' },
  )
  .map((drafts): Run => {
    const free = [0, 0, 0];
    let now = 0;
    const operations = drafts.map(({ client, gap, took, ...rest }) => {
      now = Math.max(now + gap, free[client] ?? 0);
      free[client] = now + took + 1;
      return { ...rest, client, start: now, stop: now + took };
    });
    const events = operations
      .flatMap(({ start, stop, outcome }, i) => [
        { time: start, end: 0, i },
        ...(outcome === 3 ? [] : [{ time: stop, end: 1, i }]),
      ])
      .sort((a, b) => a.time - b.time || a.i - b.i || a.end - b.end);
    const indexOf = (i: number, end: number): number => events.findIndex((event) => event.i === i && event.end === end);
    const differences = (column: readonly number[]): readonly number[] =>
      column.map((value, i) => value - (column[i - 1] ?? 0));
    const data: RunData = {
      end: Math.max(0, ...operations.map(({ stop }) => stop)),
      strings: STRINGS,
      nodes: ['n1', 'n2'],
      anomalies: [],
      findings: [],
      clocks: [],
      invoke: differences(operations.map((_, i) => indexOf(i, 0))),
      span: operations.map(({ outcome }, i) => (outcome === 3 ? 0 : indexOf(i, 1) - indexOf(i, 0))),
      start: differences(operations.map(({ start }) => start)),
      took: operations.map(({ start, stop }) => stop - start),
      client: operations.map(({ client }) => client),
      process: operations.map(({ client }) => 6 + client),
      f: operations.map(({ f }) => f),
      outcome: operations.map(({ outcome }) => outcome),
      key: operations.map(({ key }) => key),
      node: operations.map(({ node }) => node),
      request: operations.map(({ request }) => request),
      call: operations.map(({ call }) => call),
      tracks: [
        { label: 'kill', group: 'fault', spans: [[10, 60, 'kill one: n1', 'fault']] },
        { label: 'n1', group: 'node', spans: [[10, 60, 'killed (kill one: n1)', 'killed']] },
      ],
      log: { time: [5, 20], source: [4, 5], text: ['recovered', 'role=leader'], atTurns: [], omitted: {} },
    };
    return runOf(data);
  });

const filters = fc.record({
  f: fc.constantFrom('', 'read', 'nothing'),
  outcome: fc.constantFrom('', ...OUTCOMES),
  key: fc.constantFrom('', 'k1', 'k3'),
  process: fc.constantFrom('', '0', '1'),
  words: fc.constantFrom('', 'ANSWER', 'n1 17', '#3'),
});

describe('a filter', () => {
  it('matches the operations that match all of its fields', () => {
    fc.assert(
      fc.property(runs, filters, (run, filter) => {
        const expected = Array.from({ length: run.total }, (_, i) => Number(fits(run, filter, i)));
        expect([...matchesOf(run, filter)]).toEqual(expected);
      }),
    );
  });
});

/** A reference implementation without string tables. */
function fits(run: Run, { f, outcome, key, process, words }: Filter, i: number): boolean {
  const texts = [run.f, run.key, run.node, run.request, run.call].map((column) => textOf(run, column[i]).toLowerCase());
  const word = (typed: string): boolean =>
    typed.startsWith('#')
      ? [run.invoke[i], run.completion[i]].includes(Number(typed.slice(1)))
      : texts.some((text) => text.includes(typed)) || textOf(run, run.process[i]) === typed;
  return (
    (f === '' || textOf(run, run.f[i]) === f) &&
    (outcome === '' || OUTCOMES[run.outcome[i] ?? 0] === outcome) &&
    (key === '' || textOf(run, run.key[i]) === key) &&
    (process === '' || textOf(run, run.process[i]) === process) &&
    words
      .toLowerCase()
      .split(' ')
      .filter((typed) => typed !== '')
      .every(word)
  );
}

describe('rows', () => {
  it.each([
    [0, 15, '0'],
    [0, 25, '0+'],
    [15, 99, '17'],
    [50, 99, '17'],
  ])('are named after their processes from %i to %i: %s', (from, to, name) => {
    const run = { strings: ['0', '17'], process: [0, 1], start: [0, 20], stop: [10, 30] } as unknown as Run;
    expect(processesOf(run, { label: '', first: true, operations: Int32Array.of(0, 1) }, { from, to })).toBe(name);
  });

  it('hold every operation once, without overlap, and keep groups together', () => {
    fc.assert(
      fc.property(runs, fc.constantFrom(...GROUPINGS), (run, grouping) => {
        const { rows, more } = arrange(run, grouping, matchesOf(run, NO_FILTER));
        expect(more).toBe(0);
        expect(rows.flatMap(({ operations }) => [...operations]).sort((a, b) => a - b)).toEqual(
          Array.from({ length: run.total }, (_, i) => i),
        );
        for (const { operations } of rows)
          for (const [n, i] of operations.entries())
            if (n > 0) expect(run.start[i]).toBeGreaterThanOrEqual(run.stop[operations[n - 1] ?? 0] ?? 0);
        const labels = rows.map(({ label }) => label);
        expect(rows.filter(({ first }) => first)).toHaveLength(new Set(labels).size);
        expect(labels.filter((label, n) => label !== labels[n - 1])).toHaveLength(new Set(labels).size);
      }),
    );
  });

  it('omit groups without a match, and find the first operation at a given time', () => {
    fc.assert(
      fc.property(runs, fc.nat(300), (run, time) => {
        const matches = matchesOf(run, { ...NO_FILTER, key: 'k1' });
        const { rows } = arrange(run, 'key', matches);
        expect(rows.every(({ label }) => label === 'k1')).toBe(true);
        for (const row of rows)
          expect(firstAt(run, row, time)).toBe([...row.operations].filter((i) => (run.stop[i] ?? 0) < time).length);
      }),
    );
  });
});

describe('events', () => {
  const seen = (run: Run, filter = NO_FILTER): View =>
    ({
      run,
      filter,
      matches: matchesOf(run, filter),
      logMatches: logMatchesOf(run, filter),
      from: 0,
      to: Infinity,
    }) as unknown as View;

  it('are complete and in time order, with each invocation before its completion', () => {
    fc.assert(
      fc.property(runs, (run) => {
        const events = eventsOf(run);
        const shown = visibleEvents(events, seen(run), { operations: true, faults: true, logs: true });
        // Two log lines, the start of a fault, and its end if that falls within the run.
        expect(shown).toHaveLength(
          run.total + run.completion.filter((index) => index >= 0).length + 3 + Number(run.end > 60),
        );
        expect([...events.time]).toEqual([...events.time].sort((a, b) => a - b));
        const operations = [...shown]
          .filter((n) => (events.kind[n] ?? 9) < 2)
          .map((n) => ({ of: events.of[n], kind: events.kind[n] }));
        for (let i = 0; i < run.total; i++)
          expect(operations.filter(({ of }) => of === i).map(({ kind }) => kind)).toEqual(
            run.completion[i] === -1 ? [0] : [0, 1],
          );
      }),
    );
  });

  it('from logs are filtered by the search words too', () => {
    const [run] = fc.sample(runs, { numRuns: 1, seed: 1 });
    if (run === undefined) throw new Error('no run');
    expect(
      visibleEvents(eventsOf(run), seen(run, { ...NO_FILTER, words: 'LEADER' }), {
        operations: false,
        faults: true,
        logs: true,
      }),
    ).toHaveLength(1);
  });
});

it('a URL fragment omits default values', () => {
  const [run] = fc.sample(
    runs.filter(({ total }) => total > 5),
    { numRuns: 1, seed: 1 },
  );
  if (run === undefined) throw new Error('no run');
  const whole = {
    run,
    from: 0,
    to: run.end,
    filter: NO_FILTER,
    grouping: 'client',
    selected: -1,
    finding: undefined,
    axis: LINEAR,
  } as const;
  expect(fragmentOf(whole)).toBe('');
  expect(
    fragmentOf({
      ...whole,
      from: 1_500_000,
      to: 2_000_000,
      filter: { ...NO_FILTER, key: 'k 1' },
      grouping: 'key',
      selected: 2,
    }),
  ).toBe(`at=1.5-2&op=${run.invoke[2]}&by=key&key=k+1`);
});
