import { describe, expect, it } from 'vitest';
import { lines, run, scratchFolder } from '../../tests/support/command.js';

const { file } = scratchFolder();

type Call = readonly [f: string, argument: string, result?: string];

const FORMS: Readonly<Record<string, (type: string, f: string, value: string) => string>> = {
  maps: (type, f, value) => `{:process 0, :type :${type}, :f :${f}, :value ${value}}`,
  tuples: (type, f, value) => `[0 :${type} :${f} ${value}]`,
  lines: (type, f, value) => `0\t:${type}\t:${f}\t${value}`,
};

const twoThenOne = (f: string, reader: string, result: string): Call[] => [
  [f, '2'],
  [f, '1'],
  [reader, 'nil', result],
];
const queue = (result: string): Call[] => twoThenOne('enqueue', 'drain', result);
const list = (result: string): Call[] => twoThenOne('append', 'read', result);
const keyedList = (result: string): Call[] => [
  ['append', '[:k 2]'],
  ['append', '[:k 1]'],
  ['read', '[:k nil]', `[:k ${result}]`],
];
const transactions = (result: string): Call[] => [
  ['txn', '[[:append :x 2] [:append :x 1]]'],
  ['txn', '[[:r :x nil]]', `[[:r :x ${result}]]`],
];
const log = (result: string): Call[] => [
  ['send', '[[:send 0 1]]', '[[:send 0 [9 1]]]'],
  ['send', '[[:send 0 2]]', '[[:send 0 [10 2]]]'],
  ['assign', '#{0 1}'],
  ['poll', '[[:poll]]', `[[:poll {0 ${result}}]]`],
];

describe.each(Object.entries(FORMS))('in %s', (_, line) => {
  function check(calls: readonly Call[], options: string) {
    const events = calls.flatMap(([f, value, result = value]) => [line('invoke', f, value), line('ok', f, result)]);
    return run(['check', file('history', lines(...events)), '--model', ...options.split(' ')]);
  }

  it.each([
    ['queue --promise exactly-once+fifo', queue, '2 1'],
    ['queue --promise fifo-per-producer', queue, '2 1'],
    ['fifo-queue', queue, '2 1'],
    ['append-list', list, '2 1'],
    ['append-list --promise eventual', list, '2 1'],
    ['append-list --keyed', keyedList, '2 1'],
    ['list-append', transactions, '2 1'],
    ['log', log, '[9 1] [10 2]'],
  ])('takes no order from a set for %s', async (options, history, elements) => {
    const { code, err } = await check(history(`#{${elements}}`), options);
    expect([code, err]).toEqual([254, expect.stringContaining('has a set where')]);
    expect((await check(history(`[${elements}]`), options)).err).toBe('');
  });

  it.each<[string, Call[]]>([
    ['queue --promise exactly-once', queue('#{2 1}')],
    ['unordered-queue', queue('#{2 1}')],
    ['set', twoThenOne('add', 'read', '#{2 1}')],
    [
      'append-list',
      [
        ['append', '1'],
        ['read', 'nil', '#{1}'],
      ],
    ],
    [
      'stack',
      [
        ['push', '#{2 1}'],
        ['pop', 'nil', '#{1 2}'],
      ],
    ],
    [
      'multi-register',
      [
        ['txn', '[[:w :x #{2 1}]]'],
        ['txn', '[[:r :x nil]]', '[[:r :x #{1 2}]]'],
      ],
    ],
  ])('accepts a set whose order does not matter to %s', async (options, calls) => {
    const { code, out } = await check(calls, options);
    expect([code, out]).toEqual([0, expect.not.stringContaining('out of order')]);
  });
});

it('says that converting a set gives it an order', async () => {
  const { err } = await run(['convert', '-'], lines('[0 :invoke :drain nil]', '[0 :ok :drain #{2 1}]'));
  expect(err).toContain('sets became sorted lists');
});
