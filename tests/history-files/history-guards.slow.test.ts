import { describe, expect, it } from 'vitest';
import { run, scratchFolder } from '../support/command.js';
import { ndjson } from '../support/harness-forms.js';

const { file } = scratchFolder();
const ACCOUNT = file(
  'account.mjs',
  `export default {
    name: 'account', operations: { deposit: '', balance: '' }, init: () => 0, key: String,
    step: (sum, { f, argument, known, result }) =>
      f === 'deposit' ? sum + argument : !known || (result ?? 0) === sum ? sum : undefined,
  };`,
);

/** Checks operations that follow each other. */
function check(model: string, operations: readonly object[], ...options: string[]) {
  const records = operations.map((fields, n) => ({
    process: n % 7,
    start: 10 * n + 100,
    end: 10 * n + 105,
    ...fields,
  }));
  const argv = ['check', '-', '--model', model === 'own' ? ACCOUNT : model, ...options];
  return run(argv, ndjson(records), { COLUMNS: '1000' });
}

const put = (f: string, value: unknown, more = {}) => ({ f, value, ...more });
const get = (f: string, result: unknown, more = {}) => ({ f, result, ...more });

describe('a word for "no error"', () => {
  it.each(['OK', '<nil>', 'None', 'NO_ERROR', 'ErrNone', 'success', 0, { code: 'OK' }])(
    '%j is no error',
    async (err) => {
      const history = (last: string) => [put('put', 'a', { err }), put('put', 'b', { err }), get('get', last, { err })];
      expect(await check('kv', history('a'))).toMatchObject({ code: 1 });
      expect(await check('kv', history('b'))).toMatchObject({ code: 0 });
    },
  );

  it.each(['not ok', {}, [0, 'timed out']])('%j is one', async (err) => {
    expect(await check('kv', [put('put', 'a'), put('put', 'b', { err }), get('get', 'a')])).toMatchObject({ code: 0 });
  });
});

describe('a history whose only write timed out', () => {
  const reading = (found: unknown) => get('txn', [['r', 'x', found]], { value: [['r', 'x', null]] });
  it.each([
    ['register', put('write', 1), get('read', null), get('read', 1)],
    ['kv', put('append', 'a'), get('get', ''), get('get', 'a')],
    ['counter', put('add', 2), get('read', 0), get('read', 2)],
    ['set', put('add', 0), get('read', []), get('read', [0])],
    ['unordered-queue', put('enqueue', 1), get('dequeue', null), get('dequeue', 1)],
    ['multi-register', put('txn', [['w', 'x', 1]]), reading(null), reading(1)],
    ['list-append', put('txn', [['append', 'x', 1]]), reading([]), reading([1])],
    ['own', put('deposit', 5), get('balance', 0), get('balance', 5)],
  ])('is valid as %s only if the write was read', async (model, write, missing, seeing) => {
    const history = [missing, { ...write, type: 'info' }];
    expect(await check(model, [...history, missing])).toMatchObject({ code: 2 });
    expect(await check(model, [...history, seeing])).toMatchObject({ code: 0 });
  });

  it('still shows a violation', async () => {
    expect(await check('register', [put('write', 1, { type: 'info' }), get('read', 2)])).toMatchObject({ code: 1 });
  });
});

describe('answers in another field', () => {
  const transfer = put('transfer', { from: 0, to: 1, amount: 5 });
  const places: readonly (readonly [string, (answer: unknown) => object])[] = [
    ['observed', (observed) => ({ result: null, observed })],
    ['payload', (payload) => ({ result: 'ok', payload })],
    ['result.data', (data) => ({ result: { revision: 1, data } })],
    ['result.rows.0.v', (v) => ({ result: { rows: [{ v }] } })],
    ['result.v', (v) => ({ result: JSON.stringify({ v }) })],
  ];

  describe.each([
    ['register', 'write', 'read', [1, 2], [1, 2]],
    ['register', 'write', 'read', [1, 2], [1, 1]],
    ['kv', 'put', 'get', ['a', 'b'], ['a', 'b']],
    ['kv', 'append', 'get', ['a', 'b'], ['a', 'ab']],
    ['counter', 'add', 'read', [3, 4], [3, 7]],
    ['set', 'add', 'read', [1, 2], [[1], [1, 2]]],
    ['fifo-queue', 'enqueue', 'dequeue', [1, 2], [1, 2]],
    ['queue', 'enqueue', 'drain', [1, 2], [[1], [2]]],
    ['own', 'deposit', 'balance', [3, 4], [3, 7]],
  ])('of %s with %s and %s, %j and %j', (model, write, read, values, answers) => {
    it.each(places)('are found in %s', async (field, placed) => {
      const history = values.flatMap((value, n) => [put(write, value), { f: read, ...placed(answers[n]) }]);
      const { code, err } = await check(model, history);
      expect(code).toBe(254);
      expect(err).toContain(`in the field ${field},`);
    });
  });

  it('are found for transactions', async () => {
    const history = [put('txn', [['w', 'x', 1]]), put('txn', [['r', 'x', null]], { done: [['r', 'x', 1]] })];
    expect((await check('multi-register', history)).err).toContain('in the field done,');
  });

  it.each([
    ['what the harness expected', 'kv', [put('put', 'a'), get('get', '', { expected: 'a' })]],
    ['an ID', 'register', [put('write', 1, { id: 0 }), get('read', null, { id: 1 })]],
    ['one equal number', 'register', [put('write', 1), get('read', null, { shard: 1 })]],
    ['the key', 'kv', [put('put', 'x', { key: 'x' }), get('get', '', { key: 'x' })]],
    ['a name in every record', 'kv', [put('put', 'a', { zone: 'a' }), get('get', '', { zone: 'a' })]],
    ['one right answer', 'kv', [put('put', 'a'), get('get', 'a', { got: 'a' }), get('get', '', { got: 'a' })]],
    [
      'a torn object',
      'register',
      [put('write', { a: 1, b: 1 }), put('write', { a: 2, b: 2 }), get('read', { a: 1, b: 2 })],
    ],
    ['a unique tag', 'unique-ids', [get('generate', 5, { tag: 'p' }), get('generate', 5, { tag: 'q' })]],
    ['a balance that equals an amount', 'bank', [get('read', { 0: 9, 1: 0 }), transfer, get('read', { 0: 9, 1: 5 })]],
    ['a list of such balances', 'bank', [get('read', [5, 5]), transfer, get('read', [5, 10])]],
    ['a number beside a write of 0', 'register', [put('write', 0, { shard: 1 }), get('read', 1)]],
    ['a wrong sum', 'own', [put('deposit', 3), put('deposit', 4), get('balance', 6, { shard: 7 })]],
  ])('are not made up from %s', async (_, model, history) => {
    expect(await check(model, history)).toMatchObject({ code: 1 });
  });

  it('are not looked for in a field that a map deletes', async () => {
    const history = [put('put', 'a'), get('get', '', { hope: 'a' })];
    const map = file('map.mjs', 'export default (record) => { delete record.hope; return record; };');
    expect(await check('kv', history)).toMatchObject({ code: 254 });
    expect(await check('kv', history, '--map', map)).toMatchObject({ code: 1 });
  });
});

it('takes an empty string for an unwritten key in a long history of strings', async () => {
  const pairs = Array.from({ length: 25_000 }, (_, n) => [put('put', `v${n}`), get('get', `v${n}`)]);
  const history = [get('get', ''), get('get', null), ...pairs.flat()];
  expect(await check('kv', history)).toMatchObject({ code: 0 });
  expect(await check('kv', [...history, get('get', '')])).toMatchObject({ code: 1 });
});
