import { describe, expect, it } from 'vitest';
import { HELD } from '../../src/history/holds.js';
import { History } from '../../src/history/history.js';
import type { Op } from '../../src/history/op.js';
import type { AppTest } from '../../src/plugin/app-tests.js';
import type { CheckContext } from '../../src/plugin/checker.js';
import { hashString } from '../../src/random/random.js';
import { NS_PER_S } from '../../src/time/clock.js';
import type { TestResult } from '../../runner/store/app-tests.js';
import { checkerOf } from './checker.js';
import { holdIn } from '../../runner/store/testing/stepped-tests.js';
import { readAppFile } from '../file.js';

/** A call from one second to another. Its outcome is a result, a status with a result, or one of the words. */
type Call = readonly [
  f: string,
  n: number | null,
  from: number,
  to: number,
  outcome?: unknown,
  round?: number | string,
];

const FINAL_S = 100;
const SETTLE_S = 30;

function eventsOf([f, value, from, to, outcome = null, round = 1]: Call, process: number): Omit<Op, 'index'>[] {
  const call = { process, f, key: `test-${round}` };
  const type = outcome === 'info' || outcome === 'fail' ? outcome : 'ok';
  const marks = outcome === 'unclear' && ({ mayBeRefusal: true, effect: 'unclear' } as const);
  const novelty = String(outcome).startsWith('busy') && { novelty: [[1, hashString(String(outcome))] as const] };
  const errors = outcome === 'errors' && ({ hasErrors: true } as const);
  const status = typeof outcome === 'number' && outcome >= 400 ? outcome : 200;
  const requests = [{ method: 'POST', path: '/', node: 'n1', status, ...marks, ...novelty, ...errors }];
  return [
    { ...call, type: 'invoke', value, time: from * NS_PER_S },
    { ...call, type, value: type === 'ok' ? outcome : value, time: to * NS_PER_S, requests },
  ];
}

async function judged(test: Partial<AppTest>, calls: readonly Call[], notes: readonly Omit<Op, 'index'>[] = []) {
  const nothing = (): undefined => undefined;
  const file = readAppFile('app.mjs', { tests: { test: { actions: { add: nothing }, read: nothing, ...test } } });
  const final = { process: 'runner', type: 'info', f: 'phase', value: 'final', time: FINAL_S * NS_PER_S } as const;
  const ops = [...calls.flatMap(eventsOf), ...notes, final]
    .sort((a, b) => a.time - b.time)
    .map((op, index) => ({ ...op, index }));
  const context = { livenessBoundMs: SETTLE_S * 1000 } as CheckContext;
  const { details } = await checkerOf(file).check(History.from(ops), context);
  return (details!['tests'] as TestResult[])[0];
}

const TOGETHER: readonly Call[] = [
  ['add', 1, 0, 2],
  ['add', 2, 1, 3],
];

it.each([
  ['exception', expect.stringContaining('1 setup failed without any fault')],
  ['interrupted', undefined],
])('warns of a setup that ended with the code %s only if the application is to blame', async (code, warning) => {
  const setup = { process: 9, f: 'setup', key: 'test-2', value: null };
  const events: Omit<Op, 'index'>[] = [
    { ...setup, type: 'invoke', time: 8 * NS_PER_S },
    { ...setup, type: 'info', time: 9 * NS_PER_S, error: { code } },
  ];
  const result = await judged({ always: () => true }, [...TOGETHER, ['read', null, 4, 5, 0]], events);
  expect(result?.warning).toEqual(warning);
});

describe('a model', () => {
  const model = class {
    total = 0;
    add(n: number) {
      this.total += n;
    }
    read() {
      return { total: this.total };
    }
  };

  it.each<[string, unknown, number, string]>([
    ['counts a success', null, 7, 'valid'],
    ['misses a success', null, 3, 'invalid'],
    ['counts a call without an answer', 'info', 7, 'valid'],
    ['misses a call without an answer', 'info', 3, 'valid'],
    ['counts a call without an answer twice', 'info', 11, 'invalid'],
    ['counts a failure', 'fail', 7, 'invalid'],
    ['misses a 409', 409, 3, 'valid'],
    ['counts a 409', 409, 7, 'invalid'],
  ])('judges a read that %s', async (_, outcome, total, verdict) => {
    const calls: Call[] = [...TOGETHER, ['add', 4, 4, 5, outcome], ['read', null, 6, 7, { total, at: 'noon' }]];
    expect((await judged({ model }, calls))?.verdict).toBe(verdict);
  });

  it('names the first wrong answer, and each one that would have been right', async () => {
    const calls: Call[] = [...TOGETHER, ['read', null, 2.5, 2.7, { total: 0 }], ['read', null, 4, 5, { total: 9 }]];
    const result = await judged({ model }, calls);
    expect(result?.text).toBe('read returned {"total":0}, but the model expects {"total":1} or {"total":3}');
    expect(result?.steps).toHaveLength(3);
  });
});

describe('a model that gives answers', () => {
  /** It sells up to `stock` items, and refuses further calls with 409. */
  const shopWith = (stock: number) =>
    class {
      sold = 0;
      add = () => (this.sold < stock ? ++this.sold : 409);
      read = () => this.sold;
    };
  const model = shopWith(Infinity);
  const race = (answer: unknown, sold: number, fromS = 1): Call[] => [
    ['add', 1, 0, 2, 1],
    ['add', 2, fromS, 3, answer],
    ['read', null, 4, 5, sold],
  ];

  it('asks for outcome if it fits once an unfamiliar answer is a refusal', async () => {
    await expect(judged({ model }, race('busy', 1))).rejects.toThrow('200 "busy"');
  });

  it("asks the same about GraphQL's errors, although the trial has seen them", async () => {
    await expect(judged({ model }, race('errors', 1))).rejects.toThrow('an answer that reports an error');
  });

  it.each<[string, readonly Call[], string, number?]>([
    ["GraphQL's errors of a call that has counted twice", race('errors', 3), 'invalid'],
    ['an unfamiliar answer of a call that has counted', race('busy', 2), 'invalid'],
    ['a wrong count', race(1, 1), 'invalid'],
    ['a conflict with another call', race(409, 1), 'valid'],
    ['a conflict that has counted', race(409, 2), 'invalid'],
    ['a conflict without another call', race(409, 1, 2.5), 'invalid'],
    ['another refusal', race(404, 1), 'invalid'],
    ['its own refusal before its time', race(409, 1), 'invalid', 5],
  ])('judges %s', async (_, calls, verdict, stock = Infinity) => {
    expect((await judged({ model: shopWith(stock) }, calls))?.verdict).toBe(verdict);
  });
});

describe('a rule about the calls', () => {
  const always: AppTest['always'] = (list: number[], calls) => calls.every(({ ok, n }) => !ok || list.includes(n));

  it('does not expect a call that may have been refused, and warns of it', async () => {
    const calls: Call[] = [...TOGETHER, ['add', 3, 4, 5, 'unclear'], ['read', null, 6, 7, [1, 2]]];
    const result = await judged({ always }, calls);
    expect(result?.verdict).toBe('valid');
    expect(result?.warning).toMatch(/^1 call counted as neither ok nor refused, such as POST .*export outcome/);
  });

  describe('and an answer that the trial has not seen', () => {
    const missing = (answer: unknown, round: number, list = [1]): Call[] => [
      ['add', 1, 10 * round, 10 * round + 2, null, round],
      ['add', 2, 10 * round + 1, 10 * round + 3, answer, round],
      ['read', null, 10 * round + 4, 10 * round + 5, list, round],
    ];

    it('asks for outcome if the test fails only by that answer', async () => {
      await expect(judged({ always }, missing('busy', 1))).rejects.toMatchObject({
        message: expect.stringContaining('200 "busy"') as string,
        hint: expect.stringContaining('Export outcome') as string,
        exitCode: 254,
      });
    });

    it.each([
      ['another call of its round is missing', missing('busy', 1, []), 1],
      ['another round fails without one', [...missing('busy', 1), ...missing(null, 2)], 1],
      ['the field takes many values', [1, 2, 3, 4, 5].flatMap((round) => missing(`busy ${round}`, round)), 5],
    ])('fails if %s', async (_, calls, failedRounds) => {
      expect(await judged({ always }, calls)).toMatchObject({ verdict: 'invalid', failedRounds });
    });

    it('asks for outcome if only a read with such an answer breaks the rule', async () => {
      const calls: Call[] = [...TOGETHER, ['read', null, 4, 5, 'busy'], ['read', null, 6, 7, [1, 2]]];
      await expect(judged({ always }, calls)).rejects.toThrow('200 "busy"');
    });

    it.each([
      [2.5, 'valid'],
      [4, 'invalid'],
    ])('judges a read that is answered with 409 from second %d on as %s', async (from, verdict) => {
      const calls: Call[] = [...TOGETHER, ['read', null, from, 5, 409], ['read', null, 6, 7, [1, 2]]];
      expect((await judged({ always: Array.isArray }, calls))?.verdict).toBe(verdict);
    });

    it('passes if nothing is missing', async () => {
      expect((await judged({ always }, missing('busy', 1, [1, 2])))?.verdict).toBe('valid');
    });
  });

  it('does not expect a call that ended during the read', async () => {
    expect((await judged({ always }, [...TOGETHER, ['read', null, 2.5, 4, [1]]]))?.verdict).toBe('valid');
  });

  it('expects one that ended before it', async () => {
    expect((await judged({ always }, [...TOGETHER, ['read', null, 3.5, 4, [1]]]))?.verdict).toBe('invalid');
  });

  it('judges a round in which no action reached the application', async () => {
    const calls: Call[] = [
      ...TOGETHER,
      ['read', null, 4, 5, [1, 2]],
      ['add', 1, 6, 7, 'fail', 2],
      ['read', null, 8, 9, [1], 2],
    ];
    const neverRefused: AppTest['always'] = (list: number[], all) =>
      all.every((c) => !c.refused || !list.includes(c.n));
    expect((await judged({ always: neverRefused }, calls))?.verdict).toBe('invalid');
  });

  it('does not pass a test in which every call was refused', async () => {
    const refused = TOGETHER.map(([f, n, from, to]): Call => [f, n, from, to, 409]);
    const result = await judged({ always }, [...refused, ['read', null, 4, 5, []]]);
    expect(result).toMatchObject({ verdict: 'unknown', text: 'no action succeeded' });
  });
});

describe('eventually', () => {
  const eventually = (isDone: boolean): boolean => isDone;
  const readAfter = (seconds: number, isDone: boolean, round = 1): Call => {
    return ['read', null, FINAL_S + seconds, FINAL_S + seconds + 0.1, isDone, round];
  };

  it.each<[string, readonly Call[], string]>([
    ['holds late', [readAfter(1, false), readAfter(29, true)], 'valid'],
    ['never holds', [readAfter(1, false), readAfter(31, false)], 'invalid'],
    ['has not had its time', [readAfter(1, false), readAfter(10, false)], 'unknown'],
    [
      'waits behind jobs that are still being done',
      [['add', 1, 5, 6, null, 2], readAfter(28, false, 2), readAfter(29, true, 2), readAfter(31, false)],
      'unknown',
    ],
  ])('that %s', async (_, reads, verdict) => {
    expect((await judged({ eventually }, [...TOGETHER, ...reads]))?.verdict).toBe(verdict);
  });

  it.each([
    ['++----------', { sinceNs: 2 * NS_PER_S, rounds: 10 }],
    ['+-----0-----', { sinceNs: NS_PER_S, rounds: 10 }],
    ['+----------+', undefined],
    ['------------', undefined],
  ])('finds out whether the work has stopped for good in the rounds %s', async (fates, standstill) => {
    // A round has settled (+), has not (-), or had nothing to do (0).
    const calls = [...fates].flatMap((fate, i): Call[] => [
      ['add', 1, i + 1, i + 1.5, fate === '0' ? 'fail' : null, i + 1],
      readAfter(31, fate !== '-', i + 1),
    ]);
    const result = await judged({ eventually }, calls);
    expect([result?.verdict, result?.standstill]).toEqual(['invalid', standstill]);
  });
});

describe('an error under noErrors', () => {
  const error = (fromS: number, toS: number): Omit<Op, 'index'>[] => {
    const call = { process: 9, f: 'add', key: 'test-2', value: 1 };
    const requests = [{ method: 'POST', path: '/', node: 'n1', status: 503 }];
    return [
      { ...call, type: 'invoke', time: fromS * NS_PER_S },
      { ...call, type: 'info', time: toS * NS_PER_S, requests },
    ];
  };
  const note = { type: 'info', time: 30 * NS_PER_S } as const;
  const stall = { ...note, process: 'runner', f: 'stall', value: { ms: 10_000 } } as const;
  const overload = { ...note, process: 'monitor', f: 'overload', value: { ms: 10_000, parallel: 1 } } as const;

  it.each([
    ['before a stall', [...error(18, 19), stall], 'breaks noErrors'],
    ['across a stall', [...error(19, 31), stall], 'only while faultline itself was stalled'],
    ['long after a stall', [...error(40, 41), stall], 'breaks noErrors'],
    ['that was quick on an overloaded machine', [...error(22, 23), overload], 'breaks noErrors'],
    ['that was slow on an overloaded machine', [...error(22, 27), overload], 'only while the machine was overloaded'],
    ['that was slow on an idle machine', error(22, 27), 'breaks noErrors'],
  ])('%s', async (_, events, words) => {
    const result = await judged({ always: () => true, noErrors: true }, [...TOGETHER, ['read', null, 4, 5]], events);
    expect(result?.text).toContain(words);
  });
});

it('passes no test of a run that ended during stepping', async () => {
  const began = { process: 'runner', type: 'info', f: 'phase', value: 'step', time: 0 } as const;
  const result = await judged({ always: () => true }, [...TOGETHER, ['read', null, 4, 5]], [began]);
  expect(result).toMatchObject({ verdict: 'unknown', text: 'the run ended during stepping' });
});

describe('the statements of a stepped round', () => {
  const trace = { hold: holdIn('test'), statements: [], total: 0 };
  const held = { key: 'test-h1', test: 'test', kind: 'hold', fromNs: 10 * NS_PER_S, toNs: 14 * NS_PER_S, trace };
  const NOTES: readonly Omit<Op, 'index'>[] = [
    { process: 'runner', type: 'info', f: HELD, value: held, time: held.toNs },
    { process: 'nemesis/kill', type: 'invoke', f: 'start', value: null, time: 50 * NS_PER_S },
  ];
  const isRight = (answer: boolean): boolean => answer;
  const readAt = (s: number, answer: boolean, round = 'h1'): Call => ['read', null, s, s + 0.1, answer, round];
  const HELD_CALLS: readonly Call[] = [
    ['add', 1, 10, 13, null, 'h1'],
    ['add', 2, 11, 12, null, 'h1'],
  ];

  it.each<[string, keyof AppTest, readonly Call[], boolean]>([
    ['a wrong read right after it', 'always', [readAt(13.5, false)], true],
    ['a read that was wrong before it', 'always', [readAt(9, false), readAt(13.5, false)], false],
    ['a read that is wrong only after a kill', 'always', [readAt(13.5, true), readAt(60, false)], false],
    ['a rule that serial calls break too', 'always', [readAt(13.5, false), readAt(1, false, 'sh1')], false],
    ['a job that was missing before the kill', 'eventually', [readAt(20, false), readAt(140, false)], true],
    ['a job that was done before the kill', 'eventually', [readAt(20, true), readAt(140, false)], false],
    ['a job that had no time before the kill', 'eventually', [readAt(13.5, false), readAt(140, false)], false],
  ])('and %s', async (_, rule, reads, isShown) => {
    const result = await judged({ [rule]: isRight }, [...HELD_CALLS, ...reads], NOTES);
    expect([result?.verdict, result?.trace !== undefined]).toEqual(['invalid', isShown]);
  });
});
