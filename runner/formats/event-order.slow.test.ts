import { describe, expect, it } from 'vitest';
import { Random } from '../../src/random/random.js';
import { EventOrder, type Disorder } from './event-order.js';

/** Returns the first ordering error in events written as `0 invoke 5 #2` (process, type, time, index). */
function disorder(...events: readonly string[]): Disorder | undefined {
  const order = new EventOrder();
  for (const event of events) {
    const [, process, type, time, index] = /^(\S+) (invoke|ok|fail|info)(?: (\d+))?(?: #(\d+))?$/.exec(event) ?? [];
    const found = order.add(
      Number(process),
      type as 'ok',
      index === undefined ? undefined : Number(index),
      time === undefined ? undefined : Number(time),
    );
    if (found !== undefined) return found;
  }
  return undefined;
}

describe('EventOrder', () => {
  it.each<readonly [string, ...string[]]>([
    ['indices with gaps, and events without one', '0 invoke #5', '0 ok', '1 invoke #9', '1 ok #12'],
    ['beginnings that change places', '0 invoke 9', '1 invoke 2', '0 ok 20', '1 ok 30'],
    ['ends that change places', '0 invoke 1', '1 invoke 2', '0 ok 30', '1 ok 20'],
    ['equal times', '0 invoke 5', '0 ok 5', '1 invoke 5', '1 ok 5'],
    [
      'a beginning put down some microseconds late',
      '0 invoke 1000000',
      '0 ok 3000000',
      '1 invoke 2990000',
      '1 ok 5000000',
    ],
    ['an end put down some microseconds late', '0 invoke 1000000', '1 invoke 3000000', '0 ok 2990000', '1 ok 5000000'],
    [
      'more of it where indices say so',
      '0 invoke 1000000 #0',
      '0 ok 3000000 #1',
      '1 invoke 2300000 #2',
      '1 ok 5000000 #3',
    ],
    ['an operation that failed, as it is before no other', '0 invoke 1', '0 fail 9000', '1 invoke 2000', '1 ok 3000'],
  ])('accepts %s', (_what, ...events) => {
    expect(disorder(...events)).toBeUndefined();
  });

  it.each<readonly [string, Disorder['field'], RegExp, readonly string[]]>([
    ['events by process', 'index', /above 5, found 2/, ['0 invoke #0', '0 ok #5', '1 invoke #2', '1 ok #3']],
    [
      'a short operation logged after a long one',
      'time',
      /whole operation/,
      ['0 invoke 1000', '0 ok 3000', '1 invoke 2850', '1 ok 2900'],
    ],
    ['a second run', 'index', /above 1, found 0/, ['0 invoke #0', '0 ok #1', '0 invoke #0', '0 ok #1']],
    [
      'operations put down when they ended',
      'time',
      /at least 9000, found 2000/,
      ['0 invoke 1000', '0 ok 9000', '1 invoke 2000', '1 ok 3000'],
    ],
    [
      'the same with indices',
      'time',
      /at least 9000, found 2000/,
      ['0 invoke 1000 #0', '0 ok 9000 #1', '1 invoke 2000 #2', '1 ok 3000 #3'],
    ],
    [
      'long operations that overlap by milliseconds',
      'time',
      /at least 9000000000/,
      ['0 invoke 0 #0', '0 ok 9000000000 #1', '1 invoke 8990000000 #2'],
    ],
    ['seconds', 'time', /at least 9, found 2/, ['0 invoke 1', '0 ok 9', '1 invoke 2']],
    [
      'all beginnings before all ends',
      'time',
      /at least 5000, found 2000/,
      ['0 invoke 1000', '1 invoke 5000', '0 ok 2000', '1 ok 6000'],
    ],
    ['an end before its own beginning', 'time', /at least 5, found 4/, ['0 invoke 5', '0 ok 4']],
  ])('refuses %s', (_what, field, message, events) => {
    expect(disorder(...events)).toEqual({ field, message: expect.stringMatching(message) as string });
  });
});

it('judges later events the same whether or not it took the short way for earlier ones', () => {
  const random = Random.fromSeed('event order');
  let [short, refused] = [0, 0];
  for (let round = 0; round < 2000; round++) {
    const [plain, fast] = [new EventOrder(), new EventOrder()];
    const open = new Set<number>();
    for (let n = 0; n < 30; n++) {
      const process = random.int(4);
      const type = open.delete(process) ? random.pick(['ok', 'ok', 'info'] as const) : 'invoke';
      if (type === 'invoke') open.add(process);
      const index = random.int(20) === 0 ? undefined : n;
      const time = random.int(20) === 0 ? undefined : 100 * n + random.int(130);
      const numbers = Float64Array.of(index ?? NaN, time ?? NaN);
      const expected = [plain.add(process, type, index, time), plain.timeFor(time)];
      const isNext = fast.isNext(numbers);
      const found = isNext
        ? [undefined, fast.addNext(numbers, process, type === 'invoke', type === 'ok')]
        : [fast.add(process, type, index, time), fast.timeFor(time)];
      expect(found).toEqual(expected);
      if (isNext) short++;
      if (expected[0] !== undefined) refused++;
    }
  }
  expect(Math.min(short, refused)).toBeGreaterThan(100);
});
