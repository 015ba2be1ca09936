import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { History, type Op } from '../../src/internal.js';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';
import { checkOperations, modelOf } from './index.js';
import { historyOf, listMachine, operationsOf, counterMachine } from '../testing/arbitrary.js';
import { bruteForce } from '../testing/brute-force.js';
import { CONTEXT, script } from '../testing/script.js';
import { append, counter } from './lists-and-counters.js';
import { exactNumber } from '../../src/history/exact-number.js';

const checkList = (ops: readonly Op[], initial?: unknown): ReturnType<typeof append.check> =>
  append.check(History.from(ops), { ...CONTEXT, initial });

describe('append', () => {
  it('agrees with brute force', BOTH_TIERS, async () => {
    let invalid = 0;
    await fc.assert(
      fc.asyncProperty(historyOf(listMachine, { maxOps: 8, processes: 4, edited: true }), async (ops) => {
        const expected = bruteForce(operationsOf(ops), modelOf('append-list'));
        if (!expected) invalid++;
        expect((await checkList(ops)).valid).toBe(expected);
      }),
      { numRuns: cases(2500) },
    );
    expect(invalid).toBeGreaterThan(cases(200));
  });

  it.each([true, false])('agrees with the search on longer histories (results are lengths: %s)', async (lengths) => {
    let undecided = 0;
    await fc.assert(
      fc.asyncProperty(historyOf(listMachine, { maxOps: 30, processes: 6, edited: true }), async (ops) => {
        const events = lengths
          ? ops
          : ops.map((op) => (op.type === 'ok' && op.f === 'append' ? { ...op, value: null } : op));
        const { valid } = checkOperations(operationsOf(events), 'append-list', {
          algorithm: 'search',
          // Only the memory may end a search, so that the count below is the same on every machine.
          timeLimitMs: 600_000,
          memoryLimitBytes: 2 ** 23,
        });
        // Many indeterminate appends allow more orders than the search can try.
        if (valid === 'unknown') undecided++;
        else expect((await checkList(events)).valid).toBe(valid);
      }),
      { numRuns: 600 },
    );
    expect(undecided).toBeLessThan(20);
  });

  it.each([
    ['duplicate', ['0 append 5', '0 ok null', '1 read null', '1 ok [5,5]']],
    ['phantom', ['1 read null', '1 ok [6]']],
    ['aborted-append-seen', ['0 append 5', '0 fail 5', '1 read null', '1 ok [5]']],
    ['lost-append', ['0 append 5', '0 ok null', '1 read null', '1 ok []']],
    ['stale-read', ['0 append 5', '0 ok null', '1 read null', '1 ok []', '1 read null', '1 ok [5]']],
    ['stale-read', ['0 append 5', '1 read null', '1 ok [5]', '1 read null', '1 ok []', '0 ok null']],
    ['future-read', ['1 read null', '1 ok [5]', '0 append 5', '0 ok null']],
    ['reordered', ['0 append 5', '0 ok null', '0 append 6', '0 ok null', '1 read null', '1 ok [6,5]']],
    [
      'fork',
      ['0 append 5', '2 append 6', '1 read null', '3 read null', '1 ok [5]', '3 ok [6]', '0 ok null', '2 ok null'],
    ],
    ['wrong-length', ['0 append 5', '0 ok 2', '1 read null', '1 ok [5]']],
  ])('names a %s', async (kind, lines) => {
    const result = await checkList(script(...lines));
    expect(result.valid).toBe(false);
    expect(result.anomalies.map((anomaly) => anomaly.kind)).toContain(kind);
    expect(checkOperations(operationsOf(script(...lines)), 'append-list', CONTEXT).anomalies).toEqual(
      result.anomalies.slice(0, 1),
    );
  });

  it('reports a very stale read once, and every lost element', async () => {
    const found = async (...last: readonly string[]): Promise<readonly string[]> =>
      (
        await checkList(script('0 append 5', '0 ok null', '0 append 6', '0 ok null', '1 read null', '1 ok []', ...last))
      ).anomalies.map(({ kind }) => kind);
    expect(await found('2 read null', '2 ok [5,6]')).toEqual(['stale-read']);
    expect(await found()).toEqual(['lost-append', 'lost-append']);
  });

  it('says what was lost and where to look', async () => {
    const result = await checkList(script('0 append 5', '0 ok 1', '0 append 6', '0 ok 2', '1 read null', '1 ok [5]'));
    expect(result.anomalies).toEqual([
      {
        kind: 'lost-append',
        brief: 'The system returned a list without 6, although its append had been acknowledged.',
        message:
          '6 is lost: append 6 → 2 (#2–#3, process 0) had been acknowledged before the read (#4–#5, ' +
          'process 1) began, but no read contains it.',
        ops: [2, 3, 4, 5],
        culprit: 4,
      },
    ]);
    expect(result.summary).toBe('1 × lost-append (1 key, 3 operations)');
  });

  it('starts from the initial list', async () => {
    const ops = script('0 append 5', '0 ok null', '1 read null', '1 ok [1,5]');
    expect((await checkList(ops, [1])).valid).toBe(true);
    expect((await checkList(ops)).valid).toBe(false);
    expect((await checkList(script('1 read null', '1 ok []'), [1])).anomalies).toMatchObject([{ kind: 'fork' }]);
  });

  it('accepts an initial list with equal elements', async () => {
    expect((await checkList(script('1 read null', '1 ok [1,1]'), [1, 1])).valid).toBe(true);
  });

  it('lets an append that returned no length precede one that did', async () => {
    expect((await checkList(script('0 append 5', '0 ok null', '0 append 6', '0 ok 2'))).valid).toBe(true);
    expect((await checkList(script('0 append 5', '0 ok null', '0 append 6', '0 ok 1'))).valid).toBe(false);
  });

  it('searches where elements repeat', async () => {
    const twice = ['0 append 5', '0 info 5', '1 append 5', '1 ok null', '2 read null'];
    expect(await checkList(script(...twice, '2 ok [5,5]'))).toMatchObject({ valid: true, details: { searched: 1 } });
    expect((await checkList(script(...twice, '2 ok [5,5,5]'))).valid).toBe(false);
  });

  it('rejects a read that returns no list as a usage error', async () => {
    await expect(checkList(script('1 read null', '1 ok 5'))).rejects.toThrow(
      /events 0 and 1: .*a read of a list must return an array/,
    );
  });
});

const checkCounter = (ops: readonly Op[]): ReturnType<typeof counter.check> =>
  counter.check(History.from(ops), CONTEXT);

describe.each([
  ['positive amounts', fc.integer({ min: 1, max: 3 })],
  ['amounts of both signs', fc.integer({ min: -2, max: 2 })],
])('counter, %s', (_, amounts) => {
  it('agrees with brute force, and the bounds are never wrong', BOTH_TIERS, async () => {
    let byBounds = 0;
    await fc.assert(
      fc.asyncProperty(historyOf(counterMachine(amounts), { maxOps: 7, processes: 4, edited: true }), async (ops) => {
        const expected = bruteForce(operationsOf(ops), modelOf('counter'));
        const result = await checkCounter(ops);
        if (result.anomalies.some(({ kind }) => ['lost-add', 'over-count', 'stale-read'].includes(kind))) {
          byBounds++;
          expect(expected).toBe(false);
        }
        expect(result.valid).toBe(expected);
      }),
      { numRuns: cases(1500) },
    );
    expect(byBounds).toBeGreaterThan(cases(100));
  });
});

describe('counter', () => {
  it.each([
    ['lost-add', ['0 add 2', '0 ok null', '1 read null', '1 ok 1']],
    ['over-count', ['0 add 2', '0 ok null', '1 read null', '1 ok 4']],
    ['lost-add', ['0 add 5', '0 ok null', '0 add -2', '1 read null', '1 ok 2']],
    ['over-count', ['0 add -2', '0 ok null', '1 read null', '1 ok 0']],
    ['stale-read', ['0 add 2', '1 read null', '1 ok 2', '1 read null', '1 ok 0', '0 ok null']],
    ['over-count', ['0 add 2', '0 ok 3', '1 add 1', '1 ok 3']],
    ['not-linearizable', ['0 add 2', '1 add 3', '0 ok 2', '1 ok 3', '0 add 2', '0 ok 7']],
  ])('names a %s', async (kind, lines) => {
    const result = await checkCounter(script(...lines));
    expect(result.valid).toBe(false);
    expect(result.anomalies[0]?.kind).toBe(kind);
    expect(checkOperations(operationsOf(script(...lines)), 'counter', CONTEXT).anomalies).toEqual(
      result.anomalies.slice(0, 1),
    );
  });

  it('tolerates differences in how fractions are rounded', async () => {
    const adds = ['0 add 0.1', '0 ok null', '0 add 0.2', '0 ok null'];
    const read = (total: string): ReturnType<typeof checkCounter> =>
      checkCounter(script(...adds, '1 read null', `1 ok ${total}`));
    expect((await read('0.3')).valid).toBe(true);
    expect((await read('0.30000000000000004')).valid).toBe(true);
    expect((await read('0.2')).valid).toBe(false);
  });

  it('adds whole numbers of any size exactly', async () => {
    const most = Number.MAX_SAFE_INTEGER;
    const read = (total: unknown): ReturnType<typeof checkCounter> => {
      const ops = script(
        `0 add ${most}`,
        '0 ok null',
        '0 add 1',
        '0 ok null',
        '0 add 1',
        '0 ok null',
        '1 read null',
        '1 ok 0',
      );
      return checkCounter(ops.map((op) => (op.process === 1 && op.type === 'ok' ? { ...op, value: total } : op)));
    };
    expect((await read(exactNumber('9007199254740993'))).valid).toBe(true);
    expect((await read(exactNumber('9007199254740992'))).valid).toBe(false);
    expect((await read(most)).valid).toBe(false);
  });

  it('shows the arithmetic in its message', async () => {
    const result = await checkCounter(script('0 add 2', '0 ok null', '1 add 5', '2 read null', '2 ok 9', '1 ok null'));
    expect(result.anomalies[0]?.message).toBe(
      'read 9 (#3–#4, process 2) is too high by 2. ' +
        '1 addition had been acknowledged before it began, for a total of 2, ' +
        'or 7 with every addition that may have happened. An addition was counted twice, or one that no client made.',
    );
  });

  it('treats the results of additions as totals unless all of them echo', async () => {
    const echoes = script('0 add 1', '0 ok 1', '0 add 1', '0 ok 1', '1 read null', '1 ok 2');
    expect(await checkCounter(echoes)).toMatchObject({ valid: true, details: { totalsJudged: false } });
    const totals = script('0 add 1', '0 ok 1', '0 add 1', '0 ok 2', '0 add 1', '0 ok 2');
    expect(await checkCounter(totals)).toMatchObject({ valid: false, details: { totalsJudged: true } });
  });

  it('returns unknown if the bounds hold but the search hits a limit', async () => {
    const adds = Array.from({ length: 40 }, (_, i) => [`${i} add ${i === 0 ? -1 : 2 ** i}`]).flat();
    const ends = Array.from({ length: 40 }, (_, i) => `${i} ok null`);
    const result = await counter.check(History.from(script(...adds, '99 read null', '99 ok 0.5', ...ends)), {
      ...CONTEXT,
      memoryLimitBytes: 1_000_000,
    });
    expect(result.valid).toBe('unknown');
    expect(result.summary).toMatch(/within bounds.*memory limit/);
  });
});
