import { describe, expect, it } from 'vitest';
import type { Op, Operation } from '../../src/history/op.js';
import type { RecordedRequest } from '../../src/history/requests.js';
import { lineOf } from '../../runner/store/app-tests.js';
import { stepsOf } from './steps.js';

type Request = Partial<RecordedRequest>;
type Call = Partial<Pick<Op, 'f' | 'type' | 'value' | 'error'>> & { readonly requests: readonly Request[] };

/** Calls that come one after the other. Unless they say otherwise, they are those of the action `add`. */
function roundOf(...calls: readonly Call[]): readonly Operation[] {
  return calls.map(({ f = 'add', requests, ...ending }, i) => {
    const event = { f, process: 0, time: i };
    const whole = requests.map((one) => ({ method: 'POST', path: `/${i + 1}`, node: 'n1', status: 200, ...one }));
    return {
      invoke: { ...event, type: 'invoke', index: 2 * i, value: i + 1 },
      completion: { ...event, type: 'ok', index: 2 * i + 1, value: null, ...ending, requests: whole },
    };
  });
}

const linesOf = (...calls: readonly Call[]): readonly string[] => stepsOf(roundOf(...calls)).map(lineOf);

describe('the line of a call', () => {
  const remark = '{"id":7}';

  it.each<[Call, string]>([
    [{ requests: [{}], value: { id: 7 } }, '200 {"id":7}'],
    [{ requests: [{ remark }] }, '200 {"id":7}'],
    [{ requests: [{ remark }], value: { status: 200, headers: {}, body: { id: 7 } } }, '200 {"id":7}'],
    [{ requests: [{ remark }], value: 7 }, '200 {"id":7}, and add returned 7'],
    [{ requests: [{ remark }], f: 'read', value: 7 }, '200, and read returned 7'],
    [
      { requests: [{ remark }], type: 'info', error: { code: 'exception', message: 'no total' } },
      '200 {"id":7}, and then add threw: no total',
    ],
    [{ requests: [{ status: 409, remark }], value: { id: 7 } }, '409 {"id":7} (refused)'],
    [{ requests: [{ status: 404, method: 'GET' }], f: 'read' }, '404'],
    [{ requests: [{ outcome: 'refused', remark: 'page: Full' }], value: '<p>Full</p>' }, '200 page: Full (refused)'],
    [{ requests: [{ mayBeRefusal: true, remark: 'page' }] }, '200 page (perhaps refused)'],
    [{ requests: [{ status: 302, outcome: 'ok', remark: 'to /a' }], value: 'Found' }, '302 to /a'],
    [{ requests: [{ hasErrors: true, remark: 'errors: No' }], type: 'info' }, '200 errors: No (outcome unknown)'],
    [{ requests: [{ hasErrors: true, remark: 'errors: No' }], value: { errors: [] } }, '200 errors: No'],
    [{ requests: [{}, { status: 409, effect: 'partial' }] }, '409 (refused, so the call was only partly done)'],
    [{ requests: [{ status: 409 }, { effect: 'none' }] }, '200 (the call counts as refused)'],
  ])('ends with what happened: %j', (call, answer) => {
    expect(stepsOf(roundOf(call)).at(-1)?.answer).toBe(answer);
  });

  it('names the user and the service', () => {
    expect(linesOf({ requests: [{ user: 'buyer' }, { service: 'payments' }] })).toEqual([
      'add: as buyer: POST /1 → 200',
      'add: at payments: POST /1 → 200',
    ]);
  });

  it('shows the punctuation of a query, but leaves its separators escaped', () => {
    const path = `/users?where=${encodeURIComponent('{"name":{"$in":["a&b","100%2C"]}}')}&limit=5`;
    expect(linesOf({ requests: [{ path }] })[0]).toContain(
      ' /users?where={"name":{"$in":["a%26b","100%252C"]}}&limit=5 ',
    );
  });

  it('has n unless all calls of its action show theirs', () => {
    const call = { requests: [{ path: '/stock-2x-000002', body: '{"count":1}' }] };
    expect(stepsOf(roundOf(call, call)).map(({ n }) => n)).toEqual([1, 2]);
  });

  it('is left out if the call was skipped', () => {
    expect(linesOf({ requests: [], type: 'fail', error: { code: 'skipped' } })).toEqual([]);
  });
});

describe('a clipped value', () => {
  const text = 'Some words. '.repeat(12);

  it('keeps what differs from the other requests, and is whole in the report', () => {
    const call = (n: number): Call => ({ requests: [{ body: `mutation Add ${JSON.stringify({ text, n })}` }] });
    const [first] = stepsOf(roundOf(call(5), call(6)));
    expect(first?.request).toBe('POST /1 mutation Add {…,"n":5}');
    expect(first?.full?.request).toContain(text);
  });

  it('keeps the field in which forms differ', () => {
    const call = (n: number): Call => ({ requests: [{ body: `text=${text}&guest=${n}&more=${text}` }] });
    expect(linesOf(call(5), call(6))[1]).toMatch(/text=Some words.*….*&guest=6&/);
  });

  it('keeps what has changed since the previous read', () => {
    const read = (total: number): Call => ({ f: 'read', requests: [{}], value: { text, total } });
    expect(linesOf(read(1), read(2))[1]).toBe('read: POST /2 → 200 {…,"total":2}');
  });

  const users = [
    { name: 'ann', text },
    { name: 'ANN', text },
  ];

  it.each<[string, readonly unknown[], RegExp]>([
    ['a list', [users], /….*\}\] \(2 items\)$/],
    ['a list that has grown', [{ results: [] }, { results: users }], /….*\}\]\} \(2 items in results\)$/],
    ['the longest list', [{ links: [{}, {}, {}], page: { users } }], / \(2 items in users\)$/],
  ])('counts the objects of %s, if it has lost its middle', (_, values, ending) => {
    const reads = values.map((value): Call => ({ f: 'read', requests: [{}], value }));
    expect(linesOf(...reads).at(-1)).toMatch(ending);
    expect(stepsOf(roundOf(...reads)).at(-1)?.answer).toHaveLength('200 '.length + 100);
  });

  it('does not count a list whose gaps tell its length', () => {
    const read = (value: unknown): Call => ({ f: 'read', requests: [{}], value });
    expect(linesOf(read(users), read([...users, { name: 'bob' }]))[1]).toMatch(/\[…2 items,\{"name":"bob"\}\]$/);
  });
});

it('shortens a form by whole fields, and keeps the one that differs', () => {
  const form = (n: number) => `login=ann&first=${'a'.repeat(40)}&last=${'b'.repeat(40)}&mail=${n}@example.com&lang=en`;
  const [line] = linesOf({ requests: [{ body: form(1) }] }, { requests: [{ body: form(2) }] });
  expect(line).toContain(` login=ann&first=${'a'.repeat(40)}&…&mail=1@example.com&… →`);
});
