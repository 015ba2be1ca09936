import { describe, expect, it } from 'vitest';
import { History, type CheckResult, type Op } from '../../src/internal.js';
import { CONTEXT, script } from '../testing/script.js';
import { log } from './index.js';

type Lines = readonly string[];
/** A step as it is asked for, and as it is answered. */
type Step = readonly [asked: unknown, answered: unknown];
type Outcome = 'ok' | 'fail' | 'info';

/** Unless it is given, the offset of a record is its value. */
const put = (partition: string, value: number, offset: number | null = value): Step => [
  ['send', partition, value],
  ['send', partition, [offset, value]],
];
const get = (partition: string, ...records: readonly (number | readonly [number | null, number])[]): Step => [
  ['poll'],
  ['poll', { [partition]: records.map((one) => (typeof one === 'number' ? [one, one] : one)) }],
];
const UNANSWERED: Step = [['poll'], ['poll']];

function call(process: number, f: string, outcome: Outcome, ...steps: readonly Step[]): Lines {
  const text = (side: 0 | 1): string => JSON.stringify(steps.map((step) => step[side]));
  return [`${process} ${f} ${text(0)}`, `${process} ${outcome} ${text(1)}`];
}
const txn = (process: number, outcome: Outcome, ...steps: readonly Step[]) => call(process, 'txn', outcome, ...steps);
const poll = (process: number, step: Step) => call(process, 'poll', 'ok', step);
const sends = (partition: string, ...values: readonly number[]) =>
  values.flatMap((value) => call(0, 'send', 'ok', put(partition, value)));
const control = (process: number, f: string, value: unknown): Lines => [
  `${process} ${f} ${JSON.stringify(value)}`,
  `${process} ok`,
];
const fromStart = (process: number) => control(process, 'assign', { keys: ['p', 'q'], seek: 'beginning' });
const join = (process: number, group?: string) => control(process, 'subscribe', { keys: ['p'], group });
/** All operations begin before any of them ends. */
const overlapping = (...operations: readonly Lines[]): Lines =>
  [0, 1].flatMap((side) => operations.map((lines) => lines[side] as string));

function judged(promise: string, ...parts: readonly Lines[]): Promise<CheckResult> {
  return log({ promise }).check(History.from(script(...parts.flat())), CONTEXT);
}

/** The kinds of the findings under the strongest promise, or else the verdict. */
async function verdictOf(...parts: readonly Lines[]): Promise<unknown> {
  const { valid, anomalies } = await judged('exactly-once+fifo', ...parts);
  return valid === false ? [...new Set(anomalies.map(({ kind }) => kind))].join() : valid;
}

async function uncheckedIn(promise: string, ...parts: readonly Lines[]): Promise<string | undefined> {
  const { extent } = await judged(promise, ...parts);
  return extent?.remarks?.find((remark) => remark.startsWith('not checked'));
}

describe.each(['fail', 'info'] as const)('the polls of a transaction that ends as %s', (outcome) => {
  const start = [sends('p', 0, 1, 2, 3), fromStart(1), poll(1, get('p', 0))];
  const end = [fromStart(9), poll(9, get('p', 0, 1, 2, 3))];
  const then = (...parts: readonly Lines[]) => verdictOf(...start, ...parts, ...end);

  it.each<[string, Step, unknown]>([
    ['a second copy', get('p', 1, 2, 3, [4, 1]), 'duplicate'],
    ['a record that was never sent', get('p', 1, 2, 3, 4), 'unexpected-element'],
    ['a jump', get('p', 2), 'poll-skip'],
    ['a step back', get('p', 0), 'nonmonotonic-poll'],
    ['nothing wrong', get('p', 1, 2), true],
  ])('show %s', async (_, step, verdict) => {
    expect(await then(txn(1, outcome, step, put('q', 0)))).toBe(verdict);
  });

  it('follow each other within the transaction', async () => {
    expect(await then(txn(1, outcome, get('p', 1), get('p', 2)))).toBe(true);
    expect(await then(txn(1, outcome, get('p', 1), get('p', 3)))).toBe('poll-skip');
  });

  it('may be repeated, also without offsets', async () => {
    expect(await then(txn(1, outcome, get('p', 1, 2)), txn(1, 'ok', get('p', 1)), poll(1, get('p', 2)))).toBe(true);
    const bare = (value: number) => get('p', [null, value]);
    const again = [poll(1, bare(0)), txn(1, outcome, bare(1)), txn(1, 'ok', bare(1))];
    expect(await verdictOf(sends('p', 0, 1), fromStart(1), ...again)).toBe(true);
  });

  it('do not excuse a later jump, unless their results are unknown', async () => {
    expect(await then(txn(1, outcome, get('p', 1), UNANSWERED), poll(1, get('p', 3)))).toBe('poll-skip');
    expect(await then(txn(1, outcome, UNANSWERED), poll(1, get('p', 3)))).toBe(true);
  });

  it('count if the steps that were not reached are left out', async () => {
    const [invoke = ''] = txn(1, outcome, UNANSWERED, put('q', 0));
    const [, completion = ''] = txn(1, outcome, get('p', 2));
    expect(await then([invoke, completion])).toBe('poll-skip');
  });
});

describe('an assigned reader', () => {
  const start = [sends('p', 0, 1, 2), fromStart(1)];

  it('must go back after an abort, unless it seeks', async () => {
    const aborted = txn(1, 'fail', get('p', 0, 1));
    const { anomalies, details } = await judged('at-least-once', ...start, aborted, poll(1, get('p', 2)));
    expect(anomalies.map(({ brief }) => brief)).toEqual([
      'A reader skipped record 0 at offset 0 of partition p: it did not go back after an abort.',
    ]);
    expect(details?.counts).toEqual({ 'poll-skip': 2 });
    expect(await verdictOf(...start, aborted, control(1, 'seek', { p: 2 }), poll(1, get('p', 2)))).toBe(true);
  });

  it('may go on after an unknown outcome', async () => {
    expect(await verdictOf(...start, txn(1, 'info', get('p', 0, 1)), poll(1, get('p', 2)))).toBe(true);
  });
});

describe('a transaction of unknown outcome', () => {
  const both = [put('p', 0), put('q', 0)];
  const rest = [sends('p', 2), sends('q', 2), fromStart(9)];
  const read = (p: readonly number[], q: readonly number[]) => [poll(9, get('p', ...p)), poll(9, get('q', ...q))];

  it('takes effect as a whole or not at all', async () => {
    const doubtful = txn(1, 'info', ...both);
    expect(await verdictOf(doubtful, ...rest, ...read([0, 2], [0, 2]))).toBe(true);
    expect(await verdictOf(doubtful, ...rest, ...read([2], [2]))).toBe(true);
    const { anomalies, extent } = await judged('at-least-once', doubtful, ...rest, ...read([0, 2], [2]));
    expect(extent?.affected).toBe(0);
    expect(anomalies).toMatchObject([{ kind: 'torn-transaction', key: 'q', ops: [0, 1, 8, 9, 10, 11] }]);
    expect(anomalies[0]?.story?.map(({ text }) => text)).toEqual([
      'Process 1, in a transaction of unknown outcome, sent record 0 to partition p.',
      'Process 1, in a transaction of unknown outcome, sent record 0 to partition q at offset 0.',
      'Process 9 read record 0 from partition p, so the transaction had committed.',
      expect.stringMatching(/^Process 9 went from the beginning straight to offset 2, without record 0 /),
    ]);
  });

  it('may also be called send, or be torn within one partition', async () => {
    const doubtful = call(1, 'send', 'info', put('p', 0), put('p', 1));
    expect(await verdictOf(doubtful, ...rest, ...read([1, 2], [2]))).toBe('torn-transaction');
  });

  it('is torn without offsets only if a reader got a record that was sent after the first read', async () => {
    const doubtful = txn(1, 'info', put('p', 0, null), put('q', 0, null));
    for (const lines of [doubtful, doubtful.slice(0, 1)]) {
      const early = [lines, fromStart(8), poll(8, get('p', 0))];
      expect(await verdictOf(...early, ...rest, ...read([0, 2], [2]))).toBe('torn-transaction');
    }
    const { valid, reason } = await judged('at-least-once', doubtful, ...rest, ...read([0, 2], [2]));
    expect([valid, reason?.brief]).toEqual(['unknown', expect.stringMatching(/^Only part of 1 transaction was read/)]);
  });

  it('is not torn if no reader got far enough, or if the record that was read was sent again', async () => {
    const doubtful = txn(1, 'info', ...both);
    expect(await verdictOf(doubtful, sends('p', 2), fromStart(9), poll(9, get('p', 0, 2)))).toBe('unknown');
    const retry = call(2, 'send', 'ok', put('p', 0, 1));
    expect(await verdictOf(doubtful, retry, ...rest, poll(9, get('p', [1, 0], 2)), poll(9, get('q', 2)))).toBe(true);
  });

  it('is torn if a group passed the missing record', async () => {
    const doubtful = txn(1, 'info', put('q', 0), put('p', 1));
    const group = [join(2), poll(2, get('p', 0, 2)), poll(2, get('q', 0))];
    expect(await verdictOf(sends('p', 0), doubtful, sends('p', 2), ...group)).toBe('torn-transaction,group-skip');
  });

  it('claims its offsets and the order of its sends only once it is known to have committed', async () => {
    const taken = [txn(1, 'info', put('p', 7, 2), put('q', 0)), ...rest];
    expect(await verdictOf(...taken, ...read([2], [2]))).toBe(true);
    expect(await verdictOf(...taken, ...read([2], [0, 2]))).toBe('torn-transaction,inconsistent-offsets');
    const swapped = txn(1, 'info', put('p', 1, null), put('p', 0, null));
    expect(await verdictOf(swapped, ...rest, ...read([0, 1, 2], [2]))).toBe('nonmonotonic-send');
  });

  it('may be torn under a promise that allows losses', async () => {
    const result = await judged('at-most-once', txn(1, 'info', ...both), ...rest, ...read([0, 2], [2]));
    expect([result.valid, result.extent?.remarks?.[0]]).toEqual([
      true,
      '1 transaction torn, which at-most-once allows',
    ]);
  });
});

describe('the transactions of a group', () => {
  const start = [sends('p', 0, 1), join(1), join(2)];
  const first = txn(1, 'ok', get('p', 0, 1));
  const again = txn(2, 'ok', get('p', 1));

  it('must not commit the same record twice, unless the promise allows duplicates', async () => {
    const { anomalies } = await judged('exactly-once', ...start, first, again);
    expect(anomalies.map(({ brief }) => brief)).toEqual([
      'Two committed transactions of one group consumed record 1 at offset 1 of partition p.',
    ]);
    const allowed = await judged('at-least-once', ...start, first, again);
    expect(allowed).toMatchObject({ valid: true, details: { counts: { 'processed-twice': 1 } } });
  });

  it.each<[string, readonly Lines[], unknown]>([
    ['one member', [first, txn(1, 'ok', get('p', 1))], 'processed-twice'],
    [
      'no offsets',
      [txn(1, 'ok', get('p', [null, 0], [null, 1])), txn(2, 'ok', get('p', [null, 1]))],
      'processed-twice',
    ],
    ['an abort', [txn(1, 'fail', get('p', 0, 1)), txn(2, 'ok', get('p', 0, 1))], true],
    ['an unknown outcome', [txn(1, 'info', get('p', 0, 1), put('q', 0)), again], true],
    [
      'an unknown outcome whose record is read',
      [txn(1, 'info', get('p', 0, 1), put('q', 0)), again, fromStart(9), poll(9, get('q', 0))],
      'processed-twice',
    ],
    ['another group', [first, join(2, 'other'), again], true],
    ['an assigned reader', [first, control(2, 'assign', ['p']), again], true],
    ['a poll outside a transaction', [first, poll(2, get('p', 1))], true],
    ['commits of their own', [first, again, control(2, 'commit', null)], true],
    ['a seek in between', [first, control(2, 'seek', { p: 1 }), again], true],
    ['a seek beyond the record', [first, control(2, 'seek', { p: 2 }), again], 'processed-twice'],
    ['an earlier seek', [control(2, 'seek', { p: 0 }), first, again], 'processed-twice'],
    ['an assigned reader that commits less', [first, fromStart(3), txn(3, 'ok', get('p', 0)), again], true],
    ['one that commits as much', [first, fromStart(3), txn(3, 'ok', get('p', 0, 1)), again], 'processed-twice'],
    ['a rebalance within one', [txn(1, 'ok', get('p', 0, 1), get('p', 1))], true],
  ])('with %s', async (_, parts, verdict) => {
    expect(await verdictOf(...start, ...parts)).toBe(verdict);
  });

  it('may each consume a copy of a record that was sent twice', async () => {
    const retry = call(3, 'send', 'ok', put('p', 1, 2));
    expect(await verdictOf(...start, retry, first, txn(2, 'ok', get('p', [2, 1])))).toBe(true);
  });

  it('skip a record if an aborted one shows what it polled instead', async () => {
    const before = [sends('p', 0, 1, 2), join(1), txn(1, 'ok', get('p', 0))];
    expect(await verdictOf(...before, txn(1, 'fail', get('p', 2)))).toBe('group-skip');
  });
});

describe('a read of a transaction that has not committed', () => {
  it('is found in the transaction itself', async () => {
    expect(await verdictOf(txn(1, 'ok', put('p', 0), get('p', 0)))).toBe('precommitted-read');
    expect(await verdictOf(txn(1, 'info', put('p', 0), get('p', 0)))).toBe('precommitted-read');
    expect(await verdictOf(txn(1, 'fail', put('p', 0), get('p', 0)))).toBe('unexpected-element');
    const earlier = call(2, 'send', 'info', put('p', 0, null));
    expect(await verdictOf(earlier, txn(1, 'ok', put('p', 0, 1), get('p', 0)))).toBe(true);
  });

  it.each([2, 3, 20_000])('is found in a cycle of %i', async (size) => {
    const relay = (n: number) => txn(n, 'ok', put(`p${n}`, 0), get(`p${(n + 1) % size}`, 0));
    const relays = Array.from({ length: size }, (_, n) => relay(n));
    const { anomalies } = await judged('at-most-once', overlapping(...relays));
    expect(anomalies).toMatchObject([{ kind: 'circular-reads', code: 'G1c' }]);
    expect(anomalies[0]?.ops).toHaveLength(2 * size);
  });

  it('is found if the transaction later read a record that was sent after that read', async () => {
    const [invoke = '', completion = ''] = txn(1, 'ok', put('p', 0), get('q', 0));
    const [read, send] = [poll(2, get('p', 0)), sends('q', 0)];
    expect(await verdictOf([invoke], read, send, [completion])).toBe('precommitted-read');
    expect(await verdictOf([invoke], send, read, [completion])).toBe(true);
  });

  it('is not suspected where sends interleave, as Kafka permits', async () => {
    const crossed = overlapping(txn(1, 'ok', put('p', 0), put('q', 1)), txn(2, 'ok', put('p', 1), put('q', 0)));
    expect(await verdictOf(crossed, poll(9, get('p', 0, 1)), poll(9, get('q', 0, 1)))).toBe(true);
    const relayed = overlapping(txn(1, 'ok', put('p', 0), put('q', 1)), txn(2, 'ok', put('q', 0), get('p', 0)));
    expect(await verdictOf(relayed, poll(9, get('q', 0, 1)))).toBe(true);
  });
});

describe('a verdict', () => {
  const start = [sends('p', 0, 1, 2), join(1), txn(1, 'ok', get('p', 0))];
  const rest = txn(1, 'ok', get('p', 1, 2));
  const ISOLATION = 'not checked: isolation beyond read committed';

  it('names nothing as unchecked without transactions', async () => {
    expect(await uncheckedIn('exactly-once', sends('p', 0), poll(1, get('p', 0)))).toBeUndefined();
  });

  it.each<[string, readonly Lines[], string]>([
    ['exactly-once', [rest], ''],
    ['at-least-once', [rest], '; exactly-once processing'],
    ['at-most-once', [rest], '; atomicity of transactions'],
    ['exactly-once', [poll(1, get('p', 1, 2))], "; exactly-once processing outside a group's transactions"],
    ['exactly-once', [txn(1, 'fail', UNANSWERED), rest], '; the unrecorded polls of 1 unsuccessful transaction'],
    [
      'exactly-once',
      [txn(1, 'fail', get('p', 1)), txn(1, 'ok', get('p', 2))],
      '; whether a group skipped 1 record that only aborted transactions got',
    ],
    [
      'exactly-once',
      [poll(2, get('p', 1)), txn(1, 'ok', get('p', 2))],
      '; whether a group skipped 1 record that an assigned reader got',
    ],
    [
      'exactly-once',
      [txn(1, 'fail', get('p', 1)), txn(1, 'fail', [['poll'], ['poll', { p: [1, 2] }]]), rest],
      '; the malformed results of 1 unsuccessful operation',
    ],
  ])('under %s names what was not checked: %#', async (promise, parts, more) => {
    expect(await uncheckedIn(promise, ...start, ...parts)).toBe(ISOLATION + more);
  });
});

describe('a send that has its partition as its key', () => {
  const send = (value: string, result = value): Lines => [`0 send ${value}`, `0 ok ${result}`];
  const readFrom = (offset: number, records: string): Lines => [`1 poll ${offset}`, `1 ok ${records}`];
  const keyed = (...parts: readonly Lines[]) => {
    const events = script(...parts.flat()).map((op): Op => ({ ...op, key: 'p' }));
    return log({ promise: 'exactly-once+fifo' }).check(History.from(events), CONTEXT);
  };

  it.each([
    ['8', '7'],
    ['"a"', '"b"'],
    ['-5', '{"id":1}'],
    ['9007199254740993001', '0'],
  ])('may repeat its record, such as %s and %s', async (a, b) => {
    expect((await keyed(send(a), send(b), readFrom(0, `[[0,${a}],[1,${b}]]`))).valid).toBe(true);
    expect((await keyed(send(a), send(b), readFrom(0, `[[1,${b}]]`))).details?.counts).toEqual({
      'lost-acknowledged': 1,
    });
  });

  it('says that the results were not checked', async () => {
    const { extent } = await keyed(send('7'), send('8', 'null'), readFrom(0, '[[0,7],[1,8]]'));
    expect(extent?.remarks).toEqual(['not checked: the results of send (they only repeat the record)']);
  });

  it('returns its offset if the polls agree, or if any other send does', async () => {
    const agreed = await keyed(send('1'), send('2'), readFrom(1, '[[2,2]]'));
    expect(agreed.details?.counts).toEqual({ 'lost-acknowledged': 1 });
    const moved = await keyed(send('7'), send('9', '8'), readFrom(7, '[[7,7],[8,9],[9,7]]'));
    expect(moved.details?.counts).toEqual({ duplicate: 1 });
  });
});
