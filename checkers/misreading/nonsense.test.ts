import { describe, expect, it } from 'vitest';
import { lines, run } from '../../tests/support/command.js';

type Call = readonly [f: string, argument: string, result?: string];

async function check(calls: readonly Call[], options: string) {
  const events = calls.flatMap(([f, value, result = value]) => [
    `[0 :invoke :${f} ${value}]`,
    `[0 :ok :${f} ${result}]`,
  ]);
  const { code, out, err } = await run(['check', '-', ...options.split(' ')], lines(...events));
  return { code, text: (out + err).replace(/\s+/g, ' ') };
}

const inserts = (insert: string, read: string, result: string): Call[] => [
  [read, 'nil', 'nil'],
  [insert, '1'],
  [insert, '2'],
  [read, 'nil', result],
];
const COMMENTS = inserts('write', 'read', '#{1 2}');
const KEYED = COMMENTS.map(([f, value, result = value]): Call => [f, `[7 ${value}]`, `[7 ${result}]`]);
const SUMS: Call[] = [1, 2, 3].flatMap((total): Call[] => [
  ['write', '1'],
  ['read', 'nil', String(total)],
]);
const AS_SET = 'a set whose add is called write. Rename write to add';

describe('a collection whose operations have other names', () => {
  it.each<[string, Call[], number, string]>([
    ['--model set', COMMENTS, 254, `${AS_SET}.`],
    ['--model set --promise eventual', COMMENTS, 2, `${AS_SET}.`],
    ['--model comments', COMMENTS, 254, `${AS_SET}, and use --model set.`],
    ['--model causal-reverse', inserts('write', 'read', '[2]'), 254, `${AS_SET}, and use --model set.`],
    ['--model register', COMMENTS, 1, `${AS_SET}, and use --model set.`],
    ['--model set', KEYED, 254, `${AS_SET}, and add --keyed`],
    ['--model set --keyed', KEYED, 254, `${AS_SET}.`],
    ['--model append-list', inserts('write', 'read', '[1 2]'), 254, 'a list whose append is called write'],
    ['--model set', inserts('put', 'get', '[1 2]'), 254, 'Rename put to add and get to read.'],
    ['--model counter', SUMS, 254, 'a counter whose add is called write. Rename write to add.'],
    ['--model counter', inserts('inc', 'read', '3'), 254, 'Rename inc to add.'],
    ['--model counter', COMMENTS, 254, `${AS_SET}, and use --model set.`],
  ])('is recognized with "%s" (%#)', async (options, calls, code, advice) => {
    const checked = await check(calls, options);
    expect(checked).toEqual({ code, text: expect.stringContaining(advice) as string });
    expect(checked.text).not.toMatch(/--model [a-z-]*(register|kv)/);
  });
});

describe("Maelstrom's broadcast", () => {
  const LOST = inserts('broadcast', 'read', '[1]');

  it('needs no other name', async () => {
    const { code, text } = await check(LOST, '--model set --promise eventual');
    expect([code, text]).toEqual([1, expect.not.stringContaining('Rename')]);
  });

  it('is recognized as a set that may lag', async () => {
    expect((await check(LOST, '--model counter')).text).toContain('Use --model set, and add --promise eventual.');
  });
});

describe('advice to use a register', () => {
  it.each<[string, Call[]]>([
    ['a correct one', inserts('write', 'read', '2')],
    ['one with a stale read', inserts('write', 'read', '1')],
    ['one that also returns a value that was never written', [...inserts('write', 'read', '2'), ['read', 'nil', '9']]],
    ['one that holds lists', [...inserts('write', 'read', '2'), ['write', '[1 2 3]'], ['read', 'nil', '[1 2 3]']]],
  ])('is given for %s', async (_, calls) => {
    expect((await check(calls, '--model set')).text).toContain('Use --model register or cas-register.');
  });

  it('is given for a correct one that was called a counter', async () => {
    const { text } = await check(inserts('write', 'read', '2'), '--model counter');
    expect(text).toContain('Use --model register or cas-register.');
  });

  it.each<[string, Call[], string]>([
    ['balances', [['read', 'nil', '{0 1e999, 1 5}']], '--model bank'],
    ['reads of other things', inserts('write', 'read', '[8 9]'), '--model set'],
  ])('is not given for %s', async (_, calls, options) => {
    const { code, text } = await check(calls, options);
    expect([code, text]).toEqual([254, expect.stringContaining('No other model accepts this history.')]);
  });
});
