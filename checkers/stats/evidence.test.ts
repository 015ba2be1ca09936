import { describe, expect, it } from 'vitest';
import { History, tableOf, type Op } from '../../src/internal.js';
import { append, checkerOf, coverage, judge, linearizable, models, stats } from '../index.js';
import { CONTEXT, history, script } from '../testing/script.js';
import { isAnswered } from '../../src/history/answered.js';
import { evidenceIn } from './evidence.js';

/** Returns why a history proves nothing under a model, or undefined if it proves something. */
function missing(model: string, ops: readonly Op[]): string | undefined {
  return evidenceIn(tableOf(History.from(ops).clientOperations()), [models[model] ?? expect.unreachable(model)])
    .missing;
}

/** Builds `times` operations of process 1 with the same outcome. */
function tried(times: number, call: string, end: string, error?: Op['error']): readonly Op[] {
  const ops = script(
    '0 write 1',
    '0 ok null',
    ...Array.from({ length: times }, () => [`1 ${call}`, `1 ${end}`]).flat(),
  );
  return ops.map((op) => (error !== undefined && op.type === end ? { ...op, error } : op));
}

describe('a history proves nothing', () => {
  it.each([
    ['if it is empty', 'register', [], /no client operation/],
    [
      'if everything ended in doubt',
      'register',
      ['0 write 1', '0 info null', '1 read null'],
      /none of 2 operations ever succeeded/,
    ],
    [
      'if everything was refused, even by the rules',
      'mutex',
      ['0 acquire null', '0 fail null', '1 acquire null', '1 fail null'],
      /none of 2 operations/,
    ],
    [
      'if a register was only written',
      'register',
      ['0 write 1', '0 ok null', '0 write 2', '0 ok 2'],
      /nothing was read/,
    ],
    [
      'if the only cas failed',
      'cas-register',
      ['0 write 1', '0 ok null', '0 cas [2,3]', '0 fail [2,3]'],
      /nothing was read/,
    ],
    [
      'if jobs were only put into a queue',
      'fifo-queue',
      ['0 enqueue 1', '0 ok true', '0 enqueue 2', '0 ok true'],
      /nothing was read/,
    ],
    [
      'if additions only repeat what was added',
      'counter',
      ['0 add 3', '0 ok 3', '0 add 2', '0 ok 2'],
      /nothing was read/,
    ],
    ['if transactions only write', 'multi-register', ['0 txn [["w","x",1]]', '0 ok [["w","x",1]]'], /nothing was read/],
  ])('%s', (_, model, lines, expected) => {
    expect(missing(model, script(...lines))).toMatch(expected);
  });

  it.each([
    ['by one read', 'register', ['0 read null', '0 ok null']],
    [
      'by a cas that succeeded, for it has read',
      'cas-register',
      ['0 write 1', '0 ok null', '0 cas [1,2]', '0 ok null'],
    ],
    ['by grants of a lock', 'mutex', ['0 acquire null', '0 ok null', '0 release null', '0 ok null']],
    ['by the totals that additions answer', 'counter', ['0 add 3', '0 ok 3', '0 add 2', '0 ok 5']],
    ['by the lengths that appends answer', 'append-list', ['0 append 7', '0 ok 1']],
    ['by a job that was taken', 'fifo-queue', ['0 enqueue 1', '0 ok null', '0 dequeue null', '0 ok 1']],
    ['by a transaction that reads', 'list-append', ['0 txn [["r","x",null]]', '0 ok [["r","x",[]]]']],
  ])('but something %s', (_, model, lines) => {
    expect(missing(model, script(...lines))).toBeUndefined();
  });
});

describe('an operation that was tried five times', () => {
  const read = script('9 read null', '9 ok null');
  const after = (ops: readonly Op[]): readonly Op[] => [
    ...read,
    ...ops.map((op) => ({ ...op, index: op.index + 2, time: op.time + 2 })),
  ];

  it('must be answered at least once, or else its error is reported', () => {
    expect(missing('cas-register', after(tried(5, 'cas [1,2]', 'info', { code: 'timeout' })))).toBe(
      'cas (5 attempts) never succeeded: "timeout"',
    );
    expect(missing('cas-register', after(tried(5, 'cas [1,2]', 'fail', { code: 'connection-refused' })))).toMatch(
      /^cas \(5 attempts\)/,
    );
    expect(missing('cas-register', after(tried(4, 'cas [1,2]', 'info')))).toBeUndefined();
  });

  it.each([{ code: 'expected 200, got 503' }, { code: 'protocol version mismatch' }, { code: 'Error', message: '' }])(
    'was not answered by %j',
    (error) => {
      expect(missing('cas-register', after(tried(5, 'cas [1,2]', 'fail', error)))).toMatch(/^cas \(5 attempts\)/);
    },
  );

  it.each([
    ['list-append', 'append'],
    ['multi-register', 'w'],
  ])('may be a transaction of %s that writes', (model, f) => {
    const write = (value: number, end: string) => ['txn', end].map((word) => `0 ${word} [["${f}","x",${value}]]`);
    const events = [
      '0 txn [["r","x",null]]',
      '0 ok [["r","x",null]]',
      ...[1, 2, 3, 4, 5].flatMap((value) => write(value, 'fail')),
    ];
    expect(missing(model, script(...events))).toMatch(/^txn that writes \(5 attempts\) never succeeded/);
    expect(missing(model, script(...events, ...write(6, 'ok')))).toBeUndefined();
  });

  it('was answered if a cas was refused because of the value', () => {
    for (const error of [
      undefined,
      { code: 'mismatch' },
      { code: 'cas-mismatch', message: 'it holds 3' },
      { code: 'did-not-succeed' },
      { code: 'cas-failed' },
      { code: 'Error', message: 'value mismatch' },
    ])
      expect(missing('cas-register', after(tried(5, 'cas [1,2]', 'fail', error)))).toBeUndefined();
  });

  it.each([
    ['acquire', 'held', true],
    ['acquire', 'lock is already locked', true],
    ['acquire', 'database is locked', false],
    ['acquire', 'timeout', false],
    ['acquire', 'connection refused', false],
    ['release', 'not-held', true],
    ['release', 'not-lock-owner', true],
    ['release', 'unavailable', false],
    ['dequeue', 'empty', true],
    ['dequeue', 'connection already closed', false],
    ['pop', undefined, true],
    ['extract-min', 'queue is empty', true],
    ['add', 'already-there', true],
    ['add', 'exists', true],
    ['add', undefined, false],
    ['add', 'connection already closed', false],
    ['remove', undefined, true],
    ['remove', 'not-found', true],
    ['remove', 'element does not exist', true],
    ['remove', 'ENOTFOUND', false],
    ['remove', 'relation does not exist', false],
    ['cas', 'expected 3, found 4', true],
    ['cas', 'unexpected EOF: it was closed', false],
    ['cas', 'leader changed', false],
    ['cas', 'host not found', false],
    ['write', undefined, false],
    ['read', undefined, false],
    ['txn', undefined, false],
  ])('%s, refused with %s: answered %s', (f, code, expected) => {
    const [invoke, completion] = script(`0 ${f} 1`, '0 fail 1');
    if (invoke === undefined || completion === undefined) expect.unreachable();
    expect(
      isAnswered({ invoke, completion: code === undefined ? completion : { ...completion, error: { code } } }),
    ).toBe(expected);
  });
});

describe('a run', () => {
  const writes = History.from(script('0 write 1', '0 ok null', '0 write 2', '0 ok null'));

  it('follows the same rule, using the models of its checkers', async () => {
    const judgement = await judge(
      [checkerOf({ checker: 'linearizable', options: { model: 'register' } }), stats],
      writes,
      CONTEXT,
    );
    expect(judgement).toMatchObject({
      valid: 'unknown',
      kind: 'coverage',
      summary: expect.stringContaining('nothing was read') as string,
    });
    expect((await judge([checkerOf({ checker: 'consistency' }), stats], writes, CONTEXT)).valid).toBe('unknown');
  });

  it('says which results are not checked', async () => {
    const echoing = History.from(script('0 add 2', '0 ok 2', '0 add 1', '0 ok 1', '0 read null', '0 ok 3'));
    const { outcomes } = await judge([checkerOf({ checker: 'counter' }), stats], echoing, CONTEXT);
    expect(outcomes[1]).toMatchObject({
      result: { valid: true, summary: expect.stringContaining('results of add are not checked') as string },
    });
  });

  it('counts refusals of a held lock as service under a fault', async () => {
    const phase = (ms: number, value: string): Omit<Op, 'index'> => ({
      time: ms * 1e6,
      process: 'runner',
      type: 'info',
      f: 'phase',
      value,
    });
    const refused = (code: string): History => {
      const invoke: Omit<Op, 'index'> = { time: 2e6, process: 0, type: 'invoke', f: 'acquire', value: 1 };
      return history(
        phase(0, 'load'),
        invoke,
        { ...invoke, time: 3e6, type: 'fail', error: { code } },
        phase(5, 'heal'),
      );
    };
    const kinds = async (code: string): Promise<readonly string[]> =>
      (await coverage.check(refused(code), { ...CONTEXT, nemeses: ['kill'] })).anomalies.map(({ kind }) => kind);
    expect(await kinds('held')).not.toContain('never-served');
    expect(await kinds('unavailable')).toContain('never-served');
  });
});

it('does not change the verdicts of the other checkers', async () => {
  const writes = History.from(script('0 append 1', '0 ok null'));
  expect((await append.check(writes, CONTEXT)).valid).toBe(true);
  expect((await linearizable({ model: 'append-list' }).check(writes, CONTEXT)).valid).toBe(true);
});
