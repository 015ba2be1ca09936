/** A finding that stands in the beginning of a history must make the whole history invalid. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { History, Random, type Checker, type Op } from '../src/internal.js';
import { BOTH_TIERS, cases } from '../tests/support/long-runs.js';
import { LEVELS } from './consistency/index.js';
import { litmusHistories, weakHistories } from './consistency/testing/machines.js';
import type { LogBug } from './delivery/testing/log-broker.js';
import type { QueueBug } from './delivery/testing/queue-broker.js';
import { logSample, queueSample, textOf } from './delivery/testing/samples.js';
import { checkerOf } from './index.js';
import { ISOLATION_LEVELS } from './isolation/levels.js';
import { smallHistories } from './isolation/testing/small-histories.js';
import { opOf } from './isolation/testing/steps.js';
import { CONTEXT } from './testing/script.js';

const SEED = process.env['PROPERTY_SEED'] ?? '1';
const SAMPLES = Number(process.env['STANDING_SAMPLES'] ?? cases(300));

/** Whether a finding stands in a partial history. As in a run, one about an open operation does not count yet. */
async function stands(checker: Checker, ops: readonly Op[]): Promise<boolean> {
  const history = History.from(ops);
  const open = history.clientOperations().flatMap(({ invoke, completion }) => (completion ? [] : invoke.index));
  const { valid, anomalies } = await checker.check(history, CONTEXT);
  const settled = anomalies.filter((finding) => !finding.ops.some((event) => open.includes(event)));
  return valid === false && settled.some((finding) => checker.stands?.(finding));
}

/** Fails if a finding stands that the whole history does not confirm. Returns whether one stands before its end. */
async function endsEarly(checker: Checker, ops: readonly Op[]): Promise<boolean> {
  const whole = await checker.check(History.from(ops), CONTEXT);
  if (whole.valid === false) return stands(checker, ops.slice(0, -1));
  for (let length = 1; length < ops.length; length++)
    if (await stands(checker, ops.slice(0, length)))
      expect.fail(`${checker.description}\nA finding stands after ${length} events of:\n${textOf(ops)}`);
  return false;
}

async function expectSound(samples: Iterable<readonly [Checker, readonly Op[]]>): Promise<void> {
  let early = 0;
  for (const [checker, ops] of samples) early += Number(await endsEarly(checker, ops));
  expect(early).toBeGreaterThan(SAMPLES / 20);
}

describe('no later event undoes a finding that stands', BOTH_TIERS, () => {
  const random = Random.fromSeed(SEED);
  const PROMISES = ['at-least-once', 'at-most-once', 'exactly-once+fifo', 'fifo', 'at-most-once+fifo-per-producer'];
  const each = <T>(make: (seed: string) => T): T[] => Array.from({ length: SAMPLES }, (_, i) => make(`${SEED} ${i}`));
  const broker = (checker: string): Checker => checkerOf({ checker, options: { promise: random.pick(PROMISES) } });

  it('in a queue', async () => {
    const bugs: QueueBug[] = ['invents', 'keeps-refused', 'loses', 'repeats', 'reorders-a-producer'];
    await expectSound(each((seed) => [broker('queue'), queueSample(seed, { bugs: [random.pick(bugs)] }).events]));
  });

  it('in a log', async () => {
    const bugs: LogBug[] = ['invents', 'loses', 'deletes', 'overwrites', 'skips', 'rewinds', 'repeats'];
    await expectSound(each((seed) => [broker('log'), logSample(seed, { bugs: [random.pick(bugs)] }).events]));
  });

  it('in transactions, at any level', async () => {
    const samples = [...smallHistories(`standing ${SEED}`, SAMPLES)].map(({ events, hasLists }) => {
      const options = { model: hasLists ? 'list-append' : 'multi-register', level: random.pick(ISOLATION_LEVELS) };
      return [checkerOf({ checker: 'isolation', options }), events.map(opOf)] as const;
    });
    await expectSound(samples);
  });

  it('in registers, at any level', async () => {
    const size = { minOps: 4, maxOps: 10, processes: 3, keys: 2 };
    const weak = weakHistories({ ...size, values: 'unique', edited: true, faults: true });
    const histories = fc.sample(fc.oneof(weak, litmusHistories(size)), SAMPLES);
    const checker = (): Checker => checkerOf({ checker: 'consistency', options: { level: random.pick(LEVELS) } });
    await expectSound(histories.map((ops) => [checker(), ops]));
  });
});
