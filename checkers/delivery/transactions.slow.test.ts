import { describe, expect, it } from 'vitest';
import { tryCorrectTransactions } from './testing/correct-brokers.js';
import { judged, kindsOf, textOf, transactionSample, type Sample } from './testing/samples.js';
import type { TransactionBug, TransactionOptions } from './testing/transactional-broker.js';

interface Planted {
  readonly bug: TransactionBug;
  readonly kind: string;
  /** In how many of the samples it must be found. Not every one shows it. */
  readonly atLeast: number;
  /** Other kinds that the same bug can cause. */
  readonly besides?: readonly string[];
  readonly fixed?: Partial<TransactionOptions>;
}

const SAMPLES = 30;
const DIRTY = ['unexpected-element', 'precommitted-read', 'circular-reads'];

const PLANTED: readonly Planted[] = [
  { bug: 'tears', kind: 'torn-transaction', atLeast: SAMPLES, besides: ['group-skip'], fixed: { doubt: 0.2 } },
  { bug: 'shows-aborted', kind: 'unexpected-element', atLeast: SAMPLES, fixed: { doubt: 0 } },
  { bug: 'shows-own', kind: 'precommitted-read', atLeast: SAMPLES, besides: DIRTY },
  { bug: 'shows-open', kind: 'circular-reads', atLeast: 1, besides: DIRTY, fixed: { doubt: 0, operations: 120 } },
  { bug: 'forgets-offsets', kind: 'processed-twice', atLeast: 20, fixed: { readers: 'members' } },
  { bug: 'commits-after-a-rebalance', kind: 'processed-twice', atLeast: 3, fixed: { readers: 'members' } },
  { bug: 'goes-on-after-an-abort', kind: 'poll-skip', atLeast: 20, fixed: { readers: 'assigned', doubt: 0 } },
];

/** The first histories in which the bug took effect. */
function struck({ bug, fixed }: Planted): readonly Sample[] {
  const samples: Sample[] = [];
  const options = { operations: 50, offsets: 'all', hasPartialResults: true, bugs: [bug], ...fixed } as const;
  for (let i = 0; i < 5000 && samples.length < SAMPLES; i++) {
    const sample = transactionSample(`${bug} ${i}`, options);
    if (sample.struck > 0) samples.push(sample);
  }
  expect(samples).toHaveLength(SAMPLES);
  return samples;
}

describe('a broker with transactions', () => {
  it('raises no false alarm if it is correct', async () => {
    const { falseAlarm, validShare } = await tryCorrectTransactions('quick', 300);
    expect(falseAlarm).toBeUndefined();
    expect(validShare).toBeGreaterThan(0.8);
  });

  it.each(PLANTED)('that $bug is found as $kind, and never under a wrong name', async (planted) => {
    const { kind, atLeast, besides = [] } = planted;
    let found = 0;
    for (const sample of struck(planted)) {
      const kinds = kindsOf(await judged(sample, 'exactly-once+fifo'));
      const strangers = kinds.filter((one) => one !== kind && !besides.includes(one));
      expect(strangers, textOf(sample.events)).toEqual([]);
      if (kinds.includes(kind)) found++;
    }
    expect(found).toBeGreaterThanOrEqual(atLeast);
  });
});
