import { describe, expect, it } from 'vitest';
import type { Conditions } from './testing/simulation.js';
import type { LogBug, LogOptions } from './testing/log-broker.js';
import type { QueueBug, QueueOptions } from './testing/queue-broker.js';
import { judged, kindsOf, logSample, queueSample, textOf, type Sample } from './testing/samples.js';

interface Planted {
  readonly name: string;
  readonly kind: string;
  readonly forbiddenBy: readonly string[];
  readonly allowedBy: readonly string[];
  /** Other kinds that the same bug can cause. */
  readonly besides: readonly string[];
  readonly sampleOf: (seed: string, conditions: Pick<Conditions, 'doubt' | 'isSerial'>) => Sample;
}

type Rule = Pick<Planted, 'forbiddenBy' | 'allowedBy'>;
const ALWAYS: Rule = { forbiddenBy: ['at-most-once', 'at-least-once', 'exactly-once+fifo'], allowedBy: [] };
const LOSS: Rule = { forbiddenBy: ['at-least-once', 'exactly-once'], allowedBy: ['at-most-once'] };
const TWICE: Rule = { forbiddenBy: ['at-most-once', 'exactly-once+fifo'], allowedBy: ['at-least-once+fifo'] };
const OWN_ORDER: Rule = { forbiddenBy: ['fifo-per-producer', 'exactly-once+fifo'], allowedBy: ['exactly-once'] };
const ANY_ORDER: Rule = { forbiddenBy: ['fifo', 'at-least-once+fifo'], allowedBy: ['exactly-once+fifo-per-producer'] };

function inQueue(bug: QueueBug, kind: string, rule: Rule, fixed: Partial<QueueOptions> = {}): Planted {
  return {
    ...{ name: `queue that ${bug} ${JSON.stringify(fixed)}`, kind, ...rule, besides: [] },
    sampleOf: (seed, conditions) => queueSample(seed, { operations: 30, bugs: [bug], ...fixed, ...conditions }),
  };
}

function inLog(
  bug: LogBug,
  kind: string,
  rule: Rule,
  besides: string[] = [],
  fixed: Partial<LogOptions> = {},
): Planted {
  return {
    ...{ name: `log that ${bug} ${JSON.stringify(fixed)}`, kind, ...rule, besides },
    sampleOf: (seed, conditions) =>
      logSample(seed, { operations: 60, offsets: 'all', bugs: [bug], ...fixed, ...conditions }),
  };
}

/** What a loss is called in a transaction of unknown outcome. */
const TORN = 'torn-transaction';

const PLANTED: readonly Planted[] = [
  inQueue('invents', 'unexpected-element', ALWAYS),
  inQueue('keeps-refused', 'unexpected-element', ALWAYS),
  inQueue('loses', 'lost-acknowledged', LOSS, { hasAcks: false }),
  inQueue('loses', 'lost-acknowledged', LOSS, { hasAcks: true }),
  {
    ...inQueue('forgets-unacknowledged', 'not-redelivered', LOSS, { hasAcks: true, endsWithDequeues: false }),
    // The history does not show what a dequeue in doubt took.
    besides: ['lost-acknowledged'],
  },
  inQueue('repeats', 'duplicate', TWICE, { hasAcks: false }),
  inQueue('repeats', 'duplicate', TWICE, { hasAcks: true }),
  inQueue('reorders-a-producer', 'reordered', OWN_ORDER),
  inQueue('reorders-producers', 'reordered', ANY_ORDER),
  inLog('invents', 'unexpected-element', ALWAYS),
  inLog('keeps-refused', 'unexpected-element', ALWAYS),
  inLog('loses', 'lost-acknowledged', LOSS, ['group-skip', TORN]),
  inLog('loses', 'lost-acknowledged', LOSS, [TORN], { offsets: 'polls' }),
  inLog('loses', 'lost-acknowledged', LOSS, [TORN], { offsets: 'none' }),
  inLog('deletes', 'vanished', LOSS, ['group-skip', 'poll-skip', 'lost-acknowledged']),
  inLog('overwrites', 'inconsistent-offsets', LOSS, ['lost-acknowledged', 'vanished', TORN]),
  inLog('skips', 'poll-skip', LOSS),
  inLog('rewinds', 'nonmonotonic-poll', LOSS),
  inLog('skips-for-a-group', 'group-skip', LOSS, [], { namesGroups: true }),
  inLog('repeats', 'duplicate', TWICE),
  inLog('reorders-a-producer', 'nonmonotonic-send', OWN_ORDER),
  inLog('reorders-producers', 'nonmonotonic-send', ANY_ORDER),
];

/** The first histories in which the bug took effect. */
function struck({ name, sampleOf }: Planted, conditions: Parameters<Planted['sampleOf']>[1]): readonly Sample[] {
  const samples: Sample[] = [];
  for (let i = 0; i < 2000 && samples.length < 30; i++) {
    const sample = sampleOf(`${name} ${i}`, conditions);
    if (sample.struck > 0) samples.push(sample);
  }
  expect(samples).toHaveLength(30);
  return samples;
}

describe.each(PLANTED)('a $name', (planted) => {
  const { kind, forbiddenBy, allowedBy, besides } = planted;
  const strangers = (kinds: readonly string[]) => kinds.filter((one) => one !== kind && !besides.includes(one));

  it(`is always found as ${kind} if no operations overlap, and only counted where that is allowed`, async () => {
    for (const sample of struck(planted, { isSerial: true })) {
      const text = textOf(sample.events);
      for (const promise of forbiddenBy) {
        const result = await judged(sample, promise);
        expect(result.valid, `${promise}\n${text}`).toBe(false);
        expect(kindsOf(result), `${promise}\n${text}`).toContain(kind);
        expect(strangers(kindsOf(result)), `${promise}\n${text}`).toEqual([]);
      }
      for (const promise of allowedBy)
        expect(await judged(sample, promise), `${promise}\n${text}`).toMatchObject({
          valid: true,
          anomalies: [],
          details: { counts: { [kind]: expect.toSatisfy((count: number) => count > 0) as number } },
        });
    }
  });

  it('is often found among operations that overlap or are in doubt, and never under a wrong name', async () => {
    let found = 0;
    for (const sample of struck(planted, { doubt: 0.05 })) {
      const kinds = kindsOf(await judged(sample, forbiddenBy.at(-1) ?? ''));
      expect(strangers(kinds), textOf(sample.events)).toEqual([]);
      if (kinds.includes(kind)) found++;
    }
    expect(found).toBeGreaterThanOrEqual(8);
  });
});
