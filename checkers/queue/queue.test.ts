import { describe, expect, it } from 'vitest';
import { History, type CheckResult } from '../../src/internal.js';
import { CONTEXT, script } from '../testing/script.js';
import { queue } from './index.js';

/** Checks comma-separated events, by default as those of a run. Each process has its own node. */
function check(events: string, promise?: string, nodes = ['n1', 'n2', 'n3']): Promise<CheckResult> {
  const ops = script(...events.split(', ')).map((op) => ({ ...op, node: `n${op.process}` }));
  return queue({ promise }).check(History.from(ops), { ...CONTEXT, nodes });
}

const checkFile = (events: string, promise?: string): Promise<CheckResult> => check(events, promise, []);

const TWO = '1 enqueue 1, 1 ok 1, 1 enqueue 2, 1 ok 2';
const TAKEN = `${TWO}, 1 drain, 1 ok [2,1]`;
const EMPTY = '1 drain, 1 ok []';

describe('the queue of a run', () => {
  it.each([
    ['any order', TAKEN, 0],
    ['redelivery', `${TAKEN}, 2 dequeue, 2 ok 1, 2 dequeue, 2 ok`, 1],
    ['either outcome of an unknown enqueue', `${TAKEN}, 2 enqueue 3, 2 info, 3 enqueue 4, 1 dequeue, 1 ok 3`, 0],
  ])('allows %s', async (_, events, redelivered) => {
    expect(await check(`${events}, ${EMPTY}`)).toMatchObject({ valid: true, details: { redelivered } });
  });

  it.each([
    [`${TWO}, 2 dequeue, 2 ok 1, 2 dequeue, 2 fail, ${EMPTY}`, 'n1 confirmed message 2, but it was never delivered.'],
    [`${TWO}, 2 dequeue, 2 info, ${EMPTY}`, 'n1 confirmed 2 messages that were never delivered, starting with 1.'],
    [`${TAKEN}, 2 dequeue, 2 ok 7`, 'n2 delivered message 7, which had not been enqueued.'],
    [`2 dequeue, 2 ok 1, ${TAKEN}`, 'n2 delivered message 1, which had not been enqueued.'],
    ['1 enqueue 1, 1 fail, 2 drain, 2 ok [1]', 'n2 delivered message 1, whose enqueue failed.'],
  ])('rejects %s', async (events, brief) => {
    expect(await check(events)).toMatchObject({ valid: false, anomalies: [{ brief }] });
  });

  it.each([
    [TWO, 'does not end with an empty drain'],
    [TAKEN, 'does not end with an empty drain'],
    [`${TWO}, 2 drain, 2 fail, ${EMPTY}`, 'does not end with an empty drain'],
    ['2 enqueue 1, 1 drain, 2 ok 1, 1 ok []', 'does not end with an empty drain'],
    [`${TWO}, 2 dequeue, 2 info, 3 dequeue, ${EMPTY}`, 'unknown outcome'],
    [`${TWO}, 2 drain, 2 info, 2 drain, 2 ok []`, 'unknown outcome'],
    [`${TWO}, ${TAKEN}, ${EMPTY}`, 'not unique'],
    [EMPTY, 'no enqueue succeeded'],
  ])('cannot decide %s', async (events, why) => {
    const { valid, summary } = await check(events);
    expect(valid).toBe('unknown');
    expect(summary).toContain(why);
  });
});

const got = (process: number, message: number | ''): string => `${process} dequeue, ${process} ok ${message}`.trim();
const did = (process: number, call: string, end = 'ok'): string => `${process} ${call}, ${process} ${end}`;
const ACKED = `${TWO}, ${got(2, 1)}, ${did(2, 'ack 1')}`;
const HELD = `${ACKED}, ${got(2, 2)}`;

describe('the queue of a file', () => {
  it.each([
    ['a drain that takes all', TAKEN, 'exactly-once'],
    ['no drain, if all came', `${TWO}, ${got(2, 1)}, ${got(2, 2)}`, 'exactly-once+fifo'],
    ['a message that is still held', `${HELD}, ${got(3, '')}`, 'exactly-once'],
    ['a message that is held throughout the drain', `${HELD}, ${EMPTY}, ${did(2, 'nack 2')}`, 'exactly-once'],
    ['a redelivery after a nack', `${HELD}, ${did(2, 'nack 2')}, 1 drain, 1 ok [2]`, 'exactly-once+fifo'],
    ['an ack without an argument', `${HELD}, ${did(2, 'ack')}, ${EMPTY}`, 'exactly-once'],
    ['a first delivery that ends last', `${TWO}, 3 dequeue, ${got(2, 2)}, ${got(2, 1)}, 3 ok 1`, 'fifo'],
    ['a loss under an order alone', `${TWO}, 1 drain, 1 ok [2]`, 'fifo'],
  ])('allows %s', async (_, events, promise) => {
    expect(await checkFile(events, promise)).toMatchObject({ valid: true, anomalies: [] });
  });

  it.each([
    [`${HELD}, ${EMPTY}`, 'n2 delivered message 2, no consumer acknowledged it, and it never came again.', 4],
    [
      `${HELD}, ${did(2, 'nack 2')}, ${got(3, '')}`,
      'n2 delivered message 2, the consumer sent a nack, and it never came again.',
      6,
    ],
    [`${ACKED}, 1 drain, 1 ok [1,2]`, 'Message 1 was delivered again after a consumer had acknowledged it.', 8],
    [`${TWO}, 1 drain, 1 ok [1,1,2]`, 'Message 1 was delivered twice, although it was enqueued once.', 4],
    [
      `${did(3, 'enqueue 1')}, ${TWO}, 1 drain, 1 ok [1,2]`,
      'n1 confirmed message 1, but it was delivered less often than confirmed.',
      4,
    ],
    [`${ACKED}, 1 drain, 1 ok [2,2]`, 'Message 2 was delivered twice, although it was enqueued once.', 4],
    [TAKEN, 'n1 delivered message 2 before 1, although 1 was confirmed before 2 was sent.', 6],
  ])('rejects %s', async (events, brief, ops) => {
    const { valid, anomalies } = await checkFile(events, 'fifo+exactly-once');
    expect([valid, ...anomalies.flatMap((each) => [each.brief, each.ops.length])]).toEqual([false, brief, ops]);
  });

  it.each([
    [`${ACKED}, ${did(3, 'drain', 'info')}, ${EMPTY}`, '1 message is missing, but 1 dequeue or drain'],
    [`${ACKED}, ${did(3, 'drain', 'fail')}, ${EMPTY}`, '1 message is missing, but 1 dequeue or drain'],
    [`${HELD}, ${did(2, 'ack 77')}, ${EMPTY}`, 'the argument of event 10 is no message'],
    [`${TWO}, ${got(2, '')}, ${got(2, 1)}`, 'does not end with a drain or an empty dequeue'],
  ])('cannot decide %s', async (events, why) => {
    const { valid, summary } = await checkFile(events);
    expect([valid, summary]).toEqual(['unknown', expect.stringContaining(why)]);
  });

  it('says how many losses are certain', async () => {
    const { summary } = await checkFile(`${TWO}, ${did(2, 'dequeue', 'info')}, ${EMPTY}`);
    expect(summary).toContain('at least 1 of these 2');
  });

  it('lets a dequeue in doubt excuse one late message, if it began before the first that overtook it', async () => {
    const three = `${TWO}, ${did(1, 'enqueue 3')}`;
    const doubt = did(3, 'dequeue', 'info');
    const late = async (...steps: string[]): Promise<unknown> =>
      (await checkFile([three, ...steps].join(', '), 'fifo')).anomalies.length;
    expect(await late(doubt, got(2, 2), got(2, 3), got(2, 1))).toBe(0);
    expect(await late(got(2, 2), doubt, got(2, 3), got(2, 1))).toBe(1);
    expect(await late(doubt, got(2, 3), got(2, 1), got(2, 2))).toBe(1);
  });

  it('lets a failed dequeue hold a message only in a run, whose clients acknowledge as their last step', async () => {
    const events = `${TWO}, ${did(3, 'dequeue', 'fail')}, ${got(2, 2)}, ${got(2, 1)}`;
    expect([(await check(events, 'fifo')).valid, (await checkFile(events, 'fifo')).valid]).toEqual([true, false]);
  });

  it.each([
    ['"1"', '1 was enqueued: does the client return numbers as text?'],
    ['[1,2]', 'The elements of this list were enqueued. Record one dequeue for each message.'],
    ['7', undefined],
  ])('names the likely slip of a client that dequeued %s', async (value, advice) => {
    const { anomalies } = await checkFile(`${TWO}, 2 dequeue, 2 ok ${value}`);
    expect(anomalies.map((one) => one.advice)).toEqual([advice]);
  });

  it('takes the keyword :empty, left over from EDN, for an empty queue', async () => {
    const { anomalies } = await checkFile(`${TWO}, ${got(2, 1)}, 2 dequeue, 2 ok ":empty"`);
    expect(anomalies.map(({ kind }) => kind)).toEqual(['lost-acknowledged']);
  });

  it('points out a drain that lacks the key of its queue', async () => {
    const ops = script(...TAKEN.split(', ')).map((op) => (op.f === 'enqueue' ? { ...op, key: 'q' } : op));
    const { anomalies } = await queue().check(History.from(ops), CONTEXT);
    expect(anomalies[0]?.advice).toContain('was enqueued under another key');
  });

  it('counts what the promise allows', async () => {
    const remarks = async (events: string, promise: string) => (await checkFile(events, promise)).extent?.remarks;
    expect(await remarks(`${TWO}, 1 drain, 1 ok [2,1,1]`, 'at-least-once')).toEqual([
      '1 message came again, which at-least-once allows',
      '1 message came out of order, which at-least-once allows',
    ]);
    expect(await remarks(`${TWO}, 1 drain, 1 ok [2]`, 'at-most-once')).toEqual([
      '1 message did not come, which at-most-once allows',
    ]);
  });
});
