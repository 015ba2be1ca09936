import { describe, expect, it } from 'vitest';
import { lines, run, scratchFolder } from '../../tests/support/command.js';
import { ednOf } from './write-edn.js';

const { file } = scratchFolder();

type Fields = Record<string, unknown>;
/** An operation, and the fields that its completion has besides. */
type Call = readonly [f: string, argument: unknown, result: unknown, ending?: Fields | undefined];

const events = (calls: readonly Call[]): Fields[] =>
  calls.flatMap(([f, argument, value, ending]) => [
    { process: 0, type: 'invoke', f, value: argument },
    { process: 0, type: 'ok', f, value, ...ending },
  ]);
const records = (calls: readonly Call[], type?: string): Fields[] =>
  calls.map(([f, value, result, ending], n) => ({ type, f, value, result, start: 2 * n, end: 2 * n + 1, ...ending }));
const ndjson = (all: readonly Fields[]): string => lines(...all.map((one) => JSON.stringify(one)));
const ednField = ([name, value]: readonly [string, unknown]): string => `:${name} ${ednOf(value)}`;

const FORMS = {
  ndjson: (calls) => ndjson(events(calls)),
  json: (calls) => JSON.stringify(events(calls)),
  edn: (calls) => lines(...events(calls).map((event) => `{${Object.entries(event).map(ednField).join(', ')}}`)),
  'records of type ok': (calls) => ndjson(records(calls, 'ok')),
  records: (calls) => ndjson(records(calls)),
} satisfies Record<string, (calls: readonly Call[]) => string>;

const append = (element: number, ending?: Fields): Call => {
  const steps = [['append', 'x', element]];
  return ['txn', steps, steps, ending];
};
const read = (...list: number[]): Call => ['txn', [['r', 'x', null]], [['r', 'x', list]]];

/** The exit codes if a later read misses the append, and if it sees it. */
const [COMMITTED, ABORTED, IN_DOUBT] = [
  [1, 0],
  [0, 1],
  [0, 0],
];

describe.each(Object.entries(FORMS))('as %s', (form, write) => {
  const check = (model: string, ...calls: Call[]) => run(['check', file('history', write(calls)), '--model', model]);
  const codesFor = async (ending: Fields): Promise<number[]> => [
    (await check('list-append', append(1), append(2, ending), read(1))).code,
    (await check('list-append', append(1), append(2, ending), read(1, 2))).code,
  ];

  it.each<[Fields, number[]]>([
    [{ success: true }, COMMITTED],
    [{ committed: true, aborted: false }, COMMITTED],
    [{ type: 'committed' }, COMMITTED],
    [{ aborted: 1, commit: 0, timeout: 1 }, COMMITTED],
    [{ committed: false }, ABORTED],
    [{ 'committed?': false }, ABORTED],
    [{ Committed: 0 }, ABORTED],
    [{ committed: 'False' }, ABORTED],
    [{ success: true, committed: false }, ABORTED],
    [{ aborted: true }, ABORTED],
    [{ rolled_back: true }, ABORTED],
    [{ status: 'ABORTED' }, ABORTED],
    [{ type: 'aborted' }, ABORTED],
    [{ success: false, error: 'deadlock detected' }, ABORTED],
    [{ committed: false, error: { code: '40001' } }, ABORTED],
    [{ committed: false, error: 'connection aborted' }, IN_DOUBT],
    [{ success: false, error: 'timeout' }, IN_DOUBT],
    [{ committed: false, timed_out: true }, IN_DOUBT],
    [{ outcome: 'unknown' }, IN_DOUBT],
  ])('takes the outcome of a transaction from %j', async (ending, codes) => {
    expect(await codesFor(ending)).toEqual(codes);
  });

  it.each([{ success: false }, { ok: true, success: false }, { failed: true }])(
    'takes %j for a refusal only if the type says that the answer came',
    async (ending) => {
      expect(await codesFor(ending)).toEqual(form === 'records' ? [254, 254] : ABORTED);
    },
  );

  it('does not count an addition that did not commit', async () => {
    const calls = (total: number): Call[] => [
      ['add', 1, 1],
      ['add', 2, 2, { committed: false }],
      ['read', null, total],
    ];
    const { code, err } = await check('counter', ...calls(1));
    expect([code, err, (await check('counter', ...calls(3))).code]).toEqual([0, '', 1]);
  });
});

it('gives no verdict that depends on why a read did not succeed', async () => {
  const written: Call = ['write', 1, 1];
  const check = async (...calls: Call[]) =>
    (await run(['check', '-', '--model', 'register'], FORMS.ndjson(calls))).code;
  const unsuccessful: Call = ['read', null, 0, { ok: false }];
  expect(await check(unsuccessful, written, ['read', null, 1])).toBe(0);
  expect(await check(written, unsuccessful, ['read', null, 1])).toBe(2);
  expect(await check(written, ['read', null, 0, { ok: false, found: false }])).toBe(1);
});
