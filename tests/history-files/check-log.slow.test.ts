import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { lines, run } from '../support/command.js';

const dir = mkdtempSync(join(tmpdir(), 'faultline-log-'));
afterAll(() => rmSync(dir, { recursive: true }));

const done = (process: number, f: string, value: string, result = value, type = 'ok', more = ''): string[] => [
  `{:type :invoke, :process ${process}, :f :${f}, :value ${value}${more.includes('seek') ? more : ''}}`,
  `#jepsen.history.Op{:type :${type}, :process ${process}, :f :${f}, :value ${result}${more}}`,
];
const poll = (read: string, more = ''): string[] => done(1, 'poll', '[[:poll]]', `[[:poll ${read}]]`, 'ok', more);
const ABORT = ', :error {:type :abort, :abort-ok? true}';
const START = [
  ...done(0, 'send', '[[:send 7 1]]', '[[:send 7 [0 1]]]'),
  ...done(0, 'txn', '[[:poll] [:send 7 2]]', '[[:poll {}] [:send 7 [2 2]]]', 'fail', ABORT),
  ...done(0, 'txn', '[[:send 8 1] [:send 7 3]]', '[[:send 8 [nil 1]] [:send 7 [4 3]]]'),
  '{:type :info, :process :nemesis, :f :kill, :value :all}',
  ...[2, 3, 4, 5, 6].flatMap((process) => done(process, 'crash', 'nil', 'nil', 'info')),
  ...done(1, 'debug-topic-partitions', '(7 8)', '{:node "n1", :partitions {7 {:leader 1}}}'),
  ...done(1, 'assign', '(7 8)', '(7 8)', 'ok', ', :seek-to-beginning? true'),
];
const ALL = poll('{7 [[0 1] [4 3]], 8 [[0 1]]}');
const abortedPoll = (read: string): string[] => done(1, 'poll', '[[:poll]]', `[[:poll ${read}]]`, 'fail');
const IN_DOUBT = [
  ...done(7, 'txn', '[[:send 7 4] [:send 8 2] [:poll]]', '[[:send 7 4] [:send 8 [2 2]] [:poll]]', 'info'),
  ...done(0, 'send', '[[:send 8 3]]', '[[:send 8 [4 3]]]'),
];

/** A file is scanned, and standard input is parsed. Both must give the same answer. */
async function check(events: readonly string[], ...flags: string[]): Promise<{ code: number | null; text: string }> {
  const file = join(dir, 'history');
  writeFileSync(file, lines(...events));
  const answer = async (source: string, input?: string) => {
    const { code, out, err } = await run(['check', source, '--model', 'log', '--verbose', ...flags], input);
    return { code, text: (out + err).replace(/Checked[^]*? ms\n/, '').replace(/\s+/g, ' ') };
  };
  const [scanned, parsed] = await Promise.all([answer(file), answer('-', lines(...events))]);
  expect(scanned).toEqual(parsed);
  return scanned;
}

describe('check --model log', () => {
  it.each([
    ['a poll without an argument', done(1, 'poll', 'nil', '[[:poll {7 [[0 1] [4 3]], 8 [[0 1]]}]]'), 0, /✓ VALID/],
    ['a correct log', ALL, 0, /✓ VALID No record was lost or made up/],
    ['keys as text, as Maelstrom has them', poll('{"7" [[0 1] [4 3]], "8" [[0 1]]}'), 0, /✓ VALID/],
    [
      'a loss at the beginning',
      poll('{7 [[4 3]], 8 [[0 1]]}'),
      1,
      /confirmed record 1 in partition 7, but it was lost/,
    ],
    [
      'an aborted record',
      poll('{7 [[0 1] [2 2] [4 3]], 8 [[0 1]]}'),
      1,
      /record 2 from partition 7, whose transaction was aborted/,
    ],
    ['a copy that an aborted poll got', [...ALL, ...abortedPoll('{8 [[3 1]]}')], 0, /1 record duplicated, which/],
    ['a step back in an aborted poll', [...ALL, ...abortedPoll('{7 [[0 1]]}')], 1, /went back from offset 4/],
    ['a torn transaction', [...IN_DOUBT, ...poll('{7 [[0 1] [4 3] [6 4]], 8 [[0 1] [4 3]]}')], 1, /Only part of a/],
    ['a reader that goes back', [...ALL, ...poll('{7 [[0 1]]}')], 1, /went back from offset 4 to offset 0/],
    ['the same in a rebalance', [...ALL, ...poll('{7 [[0 1]]}', ', :rebalance-log [{:keys [7]}]')], 0, /✓ VALID/],
    ['a partition that was not read', poll('{7 [[0 1] [4 3]]}'), 2, /UNKNOWN 1 confirmed record was never read/],
    [
      'the same in a run',
      [...poll('{7 [[0 1] [4 3]]}'), '{:type :info, :process :runner, :f :phase, :value :done}'],
      2,
      /never read.*raise --liveness-bound/,
    ],
  ])("judges %s in Jepsen's form", async (_, rest, code, text) => {
    expect(await check([...START, ...rest])).toEqual({ code, text: expect.stringMatching(text) as string });
  });

  it.each(['events', 'operations'])('reads what an aborted poll got from the field result of %s', async (form) => {
    const rows = [0, 1, 2].map((n) => {
      const [f, value, result] = ['poll', [['poll']], [['poll', { p: [[n, 7]] }]]];
      return { process: n, f, value, result, type: n === 2 ? 'fail' : 'ok', start: 2 * n + 1, end: 2 * n + 2 };
    });
    const events = rows.flatMap(({ process, f, value, result, type }) => [
      { process, f, type: 'invoke', value },
      { process, f, type, result },
    ]);
    const records = (form === 'events' ? events : rows).map((one) => JSON.stringify(one));
    const { text } = await check(records, '--init', 'null');
    expect(text).toContain('2 records duplicated');
  });

  it.each(['log', 'queue'])('refuses an operation that the model %s lacks, under any promise', async (model) => {
    const input = lines(...done(0, 'produce', '7'));
    const { err } = await run(['check', '-', '--model', model, '--promise', 'exactly-once'], input);
    expect(err).toContain('the model has no operation "produce"');
  });

  it('refuses a result that does not fit its invocation', async () => {
    const { text } = await check([...START, ...done(0, 'send', '[[:send 7 4]]', '[[:send 7 [5 9]]]')]);
    expect(text).toContain('event 22: malformed send: its result has other steps than its invocation');
  });

  it('names the node and the time of a loss in JSON lines', async () => {
    const events = [
      [0, 'send', [['send', 'p', 1]], [['send', 'p', [0, 1]]]],
      [0, 'send', [['send', 'p', 2]], [['send', 'p', [1, 2]]]],
      [0, 'send', [['send', 'p', 3]], [['send', 'p', [2, 3]]]],
      [1, 'assign', ['p'], ['p']],
      [1, 'poll', [['poll']], [['poll', { p: [[2, 3]] }]]],
    ].flatMap(([process, f, value, result], n) =>
      [value, result].map((one, end) => {
        const more = { time: (2 * n + end) * 1e9, node: 'n2', ...(f === 'assign' && { 'seek-to-beginning?': true }) };
        return JSON.stringify({ process, type: end === 0 ? 'invoke' : 'ok', f, value: one, ...more });
      }),
    );
    expect((await check(events)).text).toContain('All were confirmed by n2 between 1.0 s and 3.0 s');
  });
});
