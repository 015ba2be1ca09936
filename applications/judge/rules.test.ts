import assert, { strictEqual as same } from 'node:assert';
import { chai, describe, expect, it } from 'vitest';
import type { Operation } from '../../src/history/op.js';
import type { AppTest } from '../../src/plugin/app-tests.js';
import { hideInData } from '../../src/secrets/hide.js';
import { failureIn, type Failure } from './failure.js';
import type { Test } from '../file.js';

interface Order {
  readonly sold: number;
  readonly lines: readonly number[];
  readonly shipped?: true;
}

type Rule = (order: Order) => unknown;

/** Judges a round that has only these reads. */
function failureOf(test: Partial<AppTest>, ...values: readonly unknown[]): Failure | undefined {
  const round = values.map((value, i): Operation => {
    const event = { f: 'read', process: 0, time: i };
    return {
      invoke: { ...event, type: 'invoke', index: 2 * i, value: null },
      completion: { ...event, type: 'ok', index: 2 * i + 1, value: hideInData(value) },
    };
  });
  return failureIn({ name: 'test', calls: 2, actions: {}, ...test } as Test, round, 1000) as Failure | undefined;
}

const RIGHT: Order = { sold: 3, lines: [], shipped: true };
const WRONG: Order = { sold: 4, lines: [0] };

const checkLine = (line: number): void => assert(line > 0);
const checks = { stock: (order: Order) => same(order.sold, 3) };
const atMost = (limit: number) => (order: Order) => assert(order.sold <= limit);
const all =
  (...rules: readonly Rule[]): Rule =>
  (order) => {
    for (const rule of rules) rule(order);
  };

function checked(order: Order): Order {
  assert(Array.isArray(order.lines));
  return order;
}

describe('a rule', () => {
  it.each<Rule>([
    (order) => assert.equal(order.sold, 3),
    (order) => same(order.sold, 3),
    (order) => expect(order.sold).toBe(3),
    (order) => chai.expect(order.shipped).to.be.true,
    (order) => chai.assert.isAtMost(order.sold, 3),
    (order) => order.lines.forEach(checkLine),
    (order) => checks.stock(order),
    (order) => order.sold === 3 || assert.fail('oversold'),
    atMost(3),
    all(atMost(5), checks.stock),
    (order) => {
      const check = (sold: number): void => assert(sold <= 3);
      check(order.sold);
    },
    (order) => {
      if (order.sold > 3) throw new chai.AssertionError('oversold');
    },
    function (order) {
      for (const line of order.lines) checkLine(line);
    },
    (order) => {
      if (order.sold > 3) assert.fail('oversold');
    },
    (order): true | void => {
      if (order.sold === 0) return true;
      expect(order.sold).toBeLessThan(4);
    },
    (order) => {
      if (order.sold === 3) return;
      expect(order.lines).toEqual([]);
    },
    // These return undefined as false.
    (order) => order.shipped,
    (order) => [order].find(({ sold }) => sold === 3),
    (order) => checked(order).shipped,
    (order) => {
      assert(order.sold > 0);
      return order.shipped;
    },
    (order): true | void => {
      checked(order);
      if (order.shipped) return true;
    },
  ])('holds only for the right answer: %s', (always) => {
    expect(failureOf({ always }, RIGHT)).toBeUndefined();
    expect(failureOf({ always }, WRONG)?.broken).toBe('always');
  });

  it.each<Rule>([
    (order) => void order.sold,
    all(atMost(5), (order) => order.sold <= 3),
    (order) => {
      // oxlint-disable-next-line no-unused-expressions
      order.sold <= 3;
    },
    (order) => {
      expect(order.sold <= 3);
    },
    (order) => order.lines.forEach((line) => line > 0),
    // oxlint-disable-next-line no-console
    (order) => console.assert(order.sold <= 3),
  ])('does not pass if it checks nothing: %s', (always) => {
    expect(failureOf({ always }, RIGHT)?.isSilent).toBe(true);
  });

  it.each<Rule>([
    (order) => {
      assert(order.sold > 0);
      // oxlint-disable-next-line no-unused-expressions
      order.sold <= 3;
    },
    (order) => order.shipped && assert(order.sold <= 4),
  ])('is a mistake if undefined may mean both: %s', (always) => {
    expect(() => failureOf({ always }, WRONG)).toThrow('always returned undefined, which may mean false');
  });

  it('is a mistake if it throws another error', () => {
    const always: Rule = (order) => assert(order.lines[5]!.toFixed());
    expect(() => failureOf({ always }, RIGHT)).toThrow(/always threw for .*Cannot read properties/);
  });
});

describe('a failed assertion', () => {
  const textOf = (always: AppTest['always'], value: unknown = WRONG) => failureOf({ always: always! }, value)?.text;
  const jestError = (message: string, values = {}) => Object.assign(new Error(message), { matcherResult: values });

  it.each<[Rule, string]>([
    [(order) => assert.equal(order.sold, 3, 'oversold'), 'oversold (expected: 3, actual: 4)'],
    [(order) => assert(order.sold <= 3), 'assert(order.sold <= 3)'],
    [(order) => assert.deepStrictEqual(new Set(order.lines), new Set([1])), 'equal (expected: [1], actual: [0])'],
    [(order) => expect(order.sold).toBe(3), '(expected: 3, actual: 4)'],
    [
      () => assert.fail(jestError('toBe(x)\n\nExpected: 3', { actual: 4, expected: 3 })),
      '(x) (expected: 3, actual: 4)',
    ],
    [() => assert.fail(jestError('less\n\nExpected: \u001b[32m< 3\nReceived:   4')), 'less Expected: < 3 Received: 4'],
  ])('is the finding, with its line: %s', (always, words) => {
    expect(textOf(always)).toMatch(/^read returned .*, which breaks always at rules\.test\.ts:\d+: /);
    expect(textOf(always)?.slice(-words.length)).toBe(words);
  });

  const SECRET = 'Zq8Lm3Vt6Xw1Yb5Nc9Rd2Kf7Hg4Js0Pa-Ue6Ti3Oo8Wy1Qx5';

  it.each<(user: { password: string }) => unknown>([
    ({ password }) => chai.expect(password).to.equal('other'),
    ({ password }) => chai.expect([password]).to.include('other'),
    ({ password }) => assert.equal(password.slice(0, 20), 'other'),
    ({ password }) => assert.fail(`it ends in ${password.slice(-12)}`),
    () => chai.expect(['other']).to.include([...SECRET].reverse().join('')),
  ])('shows no part of a secret: %s', (always) => {
    const text = textOf(always, { password: SECRET });
    expect(text).toContain('breaks always');
    expect(text).not.toMatch(/Zq8Lm|Wy1Qx|5xQ1y/);
  });
});

describe('a long answer keeps what differs', () => {
  const order = (total: number, last: number) => ({
    description: 'A long text. '.repeat(30),
    lines: [...Array.from({ length: 99 }, (_, id) => ({ id })), { id: last }],
    total,
  });

  it('from the model', () => {
    const model = class {
      read = () => ({ total: 3 });
    };
    expect(failureOf({ model }, order(4, 99))?.text).toBe(
      'read returned {…,"total":4}, but the model expects {"total":3}',
    );
  });

  it('and otherwise both its ends', () => {
    const list = [...Array.from({ length: 99 }, (_, i) => i), 98];
    expect(failureOf({ always: () => false }, list)?.text).toMatch(/^read returned \[0,1,.*….*,98,98\], which/);
  });

  it('keeps the fields that the rule names in the items of a short list', () => {
    const accounts = [49, 50].map((balance) => ({ balance, note: 'Some words. '.repeat(12) }));
    const always = (read: { accounts: typeof accounts }) => read.accounts.every(({ balance }) => balance === 50);
    expect(failureOf({ always }, { accounts })?.brief).toContain('{"accounts":[{"balance":49,…},{"balance":50,…}]}');
    const previous = { accounts: accounts.map((account) => ({ ...account, balance: 50 })) };
    expect(failureOf({ always }, previous, { accounts })?.brief).toContain('[{"balance":49,…},{"balance":50,…}]');
  });

  it('from what an assertion expects', () => {
    const { text } = failureOf({ always: (value) => assert.deepEqual(value, order(3, 99)) }, order(3, 7))!;
    expect(text).toContain(
      '(expected: {…,"lines":[…99 items,{"id":99}],…}, actual: {…,"lines":[…99 items,{"id":7}],…})',
    );
  });

  it('from the previous read, and what the rule names', () => {
    const always = (value: ReturnType<typeof order>) => value.lines.at(-1)?.id === 99 && value.total === 3;
    const { text } = failureOf({ always }, order(3, 99), order(3, 7))!;
    expect(text).toContain('read returned {…,"lines":[…99 items,{"id":7}],"total":3}');
  });
});
