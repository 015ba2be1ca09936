import { describe, expect, it } from 'vitest';
import { History, type Op } from '../../src/internal.js';
import { checkerOf, consistency, judge } from '../index.js';
import { checkLinearizable } from '../library.js';
import { CONTEXT, script } from '../testing/script.js';

/** Runs a checker and returns its verdict and messages. */
async function judged(
  checker: string,
  model: string | undefined,
  ops: readonly Op[],
  initial?: unknown,
): Promise<readonly [unknown, string]> {
  const { valid, outcomes } = await judge(
    [checkerOf({ checker, ...(model === undefined ? {} : { options: { model } }) })],
    History.from(ops),
    { ...CONTEXT, initial },
  );
  return [
    valid,
    outcomes
      .flatMap((outcome) =>
        outcome.status === 'judged' ? outcome.result.anomalies.map(({ message }) => message) : [outcome.error],
      )
      .join('\n'),
  ];
}

describe('a client that changes the types of values is suspected:', () => {
  it.each([
    [
      'register',
      ['0 write 2', '0 ok null', '0 read null', '0 ok "2"'],
      'saw "2", a string, which was never written; 2, a number, was written: does the client return numbers as text?',
    ],
    [
      'register',
      ['0 write "2"', '0 ok null', '0 read null', '0 ok 2'],
      'saw 2, a number, which was never written; "2", a string, was written: does the client return text as numbers?',
    ],
    [
      'register',
      ['0 write 2.5', '0 ok null', '0 read null', '0 ok "2.50"'],
      'saw "2.50", a string, which was never written; 2.5, a number, was written: ' +
        'does the client return numbers as text?',
    ],
    [
      'register',
      ['0 write true', '0 ok null', '0 read null', '0 ok "true"'],
      'does the client return booleans as text?',
    ],
    [
      'register',
      ['0 write true', '0 ok null', '0 read null', '0 ok 1'],
      'true, a boolean, was written: does the client return booleans as numbers?',
    ],
    [
      'register',
      ['0 read null', '0 ok "null"'],
      'saw "null", a string, which was never written; null is a different value: does the client return null as text?',
    ],
    [
      'register',
      ['0 write "null"', '0 ok "OK"', '0 read null', '0 ok null'],
      'The client returned null; "null", a string, was written: does the client return text as null?',
    ],
    [
      'register',
      ['0 write {"a":[1]}', '0 ok null', '0 read null', '0 ok "{\\"a\\":[1]}"'],
      'does the client return objects as text?',
    ],
    [
      'cas-register',
      ['0 write 1', '0 ok null', '0 write 1', '0 ok null', '0 cas [1,7]', '0 ok null', '0 read null', '0 ok "7"'],
      'does the client return numbers as text?',
    ],
    [
      'set',
      ['0 add 3', '0 ok null', '0 read null', '0 ok ["3"]'],
      'contains "3", a string, which was never added; 3, a number, was added: does the client return numbers as text?',
    ],
    [
      'fifo-queue',
      ['0 enqueue 3', '0 ok null', '0 dequeue null', '0 ok "3"'],
      'returned "3", a string, which was never enqueued; 3, a number, was enqueued: ' +
        'does the client return numbers as text?',
    ],
    [
      'unordered-queue',
      ['0 enqueue 3', '0 ok null', '0 dequeue null', '0 ok "3"'],
      'does the client return numbers as text?',
    ],
    ['stack', ['0 push 3', '0 ok null', '0 pop null', '0 ok "3"'], 'does the client return numbers as text?'],
    [
      'priority-queue',
      ['0 insert 3', '0 ok null', '0 extract-min null', '0 ok "3"'],
      'does the client return numbers as text?',
    ],
    ['consensus', ['0 propose 3', '0 ok "3"'], 'does the client return numbers as text?'],
    [
      'append-list',
      ['0 append 3', '0 ok null', '0 read null', '0 ok ["3"]'],
      'does the client return numbers as text?',
    ],
    [
      'multi-register',
      ['0 txn [["w","x",1]]', '0 ok [["w","x",1]]', '0 txn [["r","x",null]]', '0 ok [["r","x","1"]]'],
      'does the client return numbers as text?',
    ],
    [
      'list-append',
      ['0 txn [["append","x",1]]', '0 ok [["append","x",1]]', '0 txn [["r","x",null]]', '0 ok [["r","x",["1"]]]'],
      'does the client return numbers as text?',
    ],
  ])('%s, %j', async (model, lines, expected) => {
    const [valid, report] = await judged('linearizable', model, script(...lines));
    expect(valid).toBe(false);
    expect(report).toContain(expected);
    expect(report.split('does the client')).toHaveLength(2);
    const { anomalies, explained } = checkLinearizable(script(...lines), model, { initial: null });
    expect(anomalies[0]?.message).toContain(expected);
    expect(explained.map(({ message }) => message)).toEqual(anomalies.map(({ message }) => message));
  });

  it('by the checkers of lists, of losses and of weaker promises', async () => {
    expect(
      (await judged('append', undefined, script('0 append 3', '0 ok 1', '0 read null', '0 ok ["3"]')))[1],
    ).toContain(
      'contains "3", a string, which was never appended; 3, a number, was appended: ' +
        'does the client return numbers as text?',
    );
    expect((await judged('lost', undefined, script('0 add 3', '0 ok null', '0 read null', '0 ok ["3"]')))[1]).toContain(
      'The client returned "3", a string; 3, a number, was added: does the client return numbers as text?',
    );
    const promised = await consistency({ level: 'read-your-writes' }).check(
      History.from(script('0 write 2', '0 ok null', '0 read null', '0 ok "2"')),
      CONTEXT,
    );
    expect(promised.anomalies[0]?.message).toContain(
      'saw "2", a string, which was never written; 2, a number, was written: does the client return numbers as text?',
    );
  });

  it('and its read is not called stale', async () => {
    const reads = ['0 read null', '0 ok "2"', '0 read null', '0 ok "2"'];
    expect((await judged('linearizable', 'register', script('0 write 2', '0 ok null', ...reads)))[1]).not.toContain(
      'stale',
    );
    expect(
      (
        await judged(
          'linearizable',
          'register',
          script('0 write 2', '0 ok null', ...reads.map((line) => line.replace('"2"', 'null'))),
        )
      )[1],
    ).toContain('2 reads were stale');
  });

  it('when it returns the initial value of a key', async () => {
    expect((await judged('linearizable', 'register', script('0 read null', '0 ok "0"'), 0))[1]).toContain(
      '0, a number, was in the initial state: does the client return numbers as text?',
    );
  });

  it.each([
    ['counter', ['0 add 3', '0 ok null', '0 read null', '0 ok "3"'], 'numbers as text'],
    ['fenced-mutex', ['0 acquire null', '0 ok "33"'], 'numbers as text'],
    ['append-list', ['0 append 3', '0 ok null', '0 read null', '0 ok "[3]"'], 'lists as text'],
    ['set', ['0 add 3', '0 ok null', '0 contains 3', '0 ok "true"'], 'booleans as text'],
    ['kv', ['0 put "3"', '0 ok null', '0 get null', '0 ok 3'], 'text as numbers'],
    ['multi-register', ['0 txn [["r",1,null]]', '0 ok [["r","1",null]]'], 'numbers as text'],
  ])('%s, %j: the verdict is unknown', async (model, lines, types) => {
    const [valid, report] = await judged('linearizable', model, script(...lines));
    expect(valid).toBe('unknown');
    expect(report).toContain(`does the client return ${types}?`);
  });
});

describe('a client is not suspected', () => {
  it.each([
    ['of a value from nowhere', 'register', ['0 write 2', '0 ok null', '0 read null', '0 ok "3"']],
    [
      'if both values were written',
      'register',
      ['0 write 2', '0 ok null', '0 write "2"', '0 ok null', '0 write 5', '0 ok null', '0 read null', '0 ok "2"'],
    ],
    [
      'if only what it confirms has another type',
      'register',
      ['0 write 1', '0 ok "1"', '0 write 2', '0 ok "2"', '0 read null', '0 ok 1'],
    ],
  ])('%s', async (_, model, lines) => {
    const [valid, report] = await judged('linearizable', model, script(...lines));
    expect(valid).toBe(false);
    expect(report).not.toContain('does the client');
  });

  it('if the model would reject the result in any type', async () => {
    await expect(judged('linearizable', 'counter', script('0 read null', '0 ok "many"'))).rejects.toThrow(
      /not an operation of the model counter/,
    );
  });
});
