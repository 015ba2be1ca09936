import { describe, expect, it } from 'vitest';
import { History } from '../../src/internal.js';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';
import { checkOperations, modelOf } from '../linearizable/index.js';
import { CONTEXT } from '../testing/script.js';
import { tryCorrectBrokers, tryCorrectTransactions } from './testing/correct-brokers.js';
import type { QueueBug } from './testing/queue-broker.js';
import { judged, queueSample, textOf } from './testing/samples.js';

describe('correct brokers', () => {
  it.each([
    ['queue', 0.8],
    ['log', 0.9],
  ] as const)(
    'raise no false alarm in random histories of a %s, and most are valid',
    BOTH_TIERS,
    async (model, share) => {
      const { falseAlarm, validShare } = await tryCorrectBrokers(model, 'quick', cases(10_000));
      expect(falseAlarm).toBeUndefined();
      expect(validShare).toBeGreaterThan(share);
    },
  );

  it('raise none in 10,000 histories of a log with transactions', { tags: 'long' }, async () => {
    const { falseAlarm, validShare } = await tryCorrectTransactions('many', 10_000);
    expect(falseAlarm).toBeUndefined();
    expect(validShare).toBeGreaterThan(0.8);
  });
});

describe('a queue without acks', () => {
  const BUGS: readonly QueueBug[] = ['invents', 'keeps-refused', 'loses', 'repeats', 'reorders-a-producer'];

  it.each([
    ['unordered-queue', 'exactly-once'],
    ['fifo-queue', 'exactly-once+fifo'],
  ])('that is linearizable as a %s keeps %s', async (name, promise) => {
    const seen = { linearizable: 0, invalid: 0 };
    for (let i = 0; i < 1000; i++) {
      const sample = queueSample(`${name} ${i}`, {
        ...{ hasAcks: false, isRun: false, endsWithDequeues: true, neverRetries: i % 3 > 0 },
        ...{ operations: 4 + (i % 11), doubt: 0.1, bugs: [BUGS[i % BUGS.length] as QueueBug, 'reorders-producers'] },
      });
      // The exact models take only null for an empty queue.
      const events = sample.events.map(({ error, ...op }) =>
        op.f === 'dequeue' && op.type === 'fail' ? { ...op, type: 'ok' as const } : { ...op, ...(error && { error }) },
      );
      const exact = checkOperations(History.from(events).clientOperations(), modelOf(name), {
        ...CONTEXT,
        explain: false,
      });
      const { valid, summary } = await judged(sample, promise);
      if (exact.valid === true) seen.linearizable++;
      if (valid === false) seen.invalid++;
      if (valid === false && exact.valid !== false) expect.fail(`${summary}\n${textOf(sample.events)}`);
    }
    expect(seen.linearizable).toBeGreaterThan(200);
    expect(seen.invalid).toBeGreaterThan(200);
  });
});
