/** Histories of the simulated brokers, and their verdicts. */
import { History, Random, type CheckResult, type Op } from '../../../src/internal.js';
import { checkerOf } from '../../index.js';
import { CONTEXT } from '../../testing/script.js';
import { logBroker, type LogBug, type LogOptions } from './log-broker.js';
import { queueBroker, type QueueBug, type QueueOptions } from './queue-broker.js';
import { Dice, simulate } from './simulation.js';
import { transactionalBroker, type TransactionBug, type TransactionOptions } from './transactional-broker.js';

export interface Sample {
  readonly model: 'queue' | 'log';
  readonly events: readonly Op[];
  /** How often a bug took effect. */
  readonly struck: number;
}

/** A short history of a queue. The seed chooses whatever `fixed` leaves open. */
export function queueSample(seed: string, fixed: Partial<QueueOptions> = {}): Sample {
  const random = Random.fromSeed(seed).fork('options');
  const options: QueueOptions = {
    seed,
    operations: 4 + random.int(24),
    hasAcks: random.int(2) === 0,
    isRun: random.int(3) === 0,
    endsWithDequeues: random.int(4) === 0,
    ...(random.int(4) === 0 && { keys: ['q1', 'q2'] }),
    ...fixed,
  };
  const dice = new Dice<QueueBug>(options);
  return { model: 'queue', events: [...simulate(queueBroker(options, dice), dice)], struck: dice.struck };
}

/** A short history of a log. The seed chooses whatever `fixed` leaves open. */
export function logSample(seed: string, fixed: Partial<LogOptions> = {}): Sample {
  const random = Random.fromSeed(seed).fork('options');
  const options: LogOptions = {
    seed,
    operations: 8 + random.int(32),
    partitions: random.pick([['p0'], [7], ['p0', 'p1'], [0, 1, 2]]),
    offsets: random.pick(['all', 'all', 'all', 'polls', 'none'] as const),
    firstOffset: random.pick([0, 0, 1, 2 ** 40]),
    hasCommits: random.int(2) === 0,
    isRun: random.int(3) === 0,
    ...fixed,
  };
  const dice = new Dice<LogBug>(options);
  return { model: 'log', events: [...simulate(logBroker(options, dice), dice)], struck: dice.struck };
}

/** A short history of a log with transactions. The seed chooses whatever `fixed` leaves open. */
export function transactionSample(seed: string, fixed: Partial<TransactionOptions> = {}): Sample {
  const random = Random.fromSeed(seed).fork('options');
  const options: TransactionOptions = {
    seed,
    operations: 8 + random.int(48),
    doubt: random.pick([0, 0.03, 0.1]),
    partitions: random.pick([[7], [0, 1], [0, 1, 2]]),
    offsets: random.pick(['all', 'all', 'all', 'polls', 'none'] as const),
    readers: random.pick(['assigned', 'members', 'mixed'] as const),
    hasPartialResults: random.int(4) > 0,
    ...fixed,
  };
  const dice = new Dice<TransactionBug>(options);
  return { model: 'log', events: [...simulate(transactionalBroker(options, dice), dice)], struck: dice.struck };
}

export function judged({ model, events }: Omit<Sample, 'struck'>, promise: string): Promise<CheckResult> {
  return checkerOf({ checker: model, options: { promise } }).check(History.from(events), CONTEXT);
}

/** The kinds of the findings, each once and in alphabetical order. */
export function kindsOf({ anomalies }: Pick<CheckResult, 'anomalies'>): readonly string[] {
  return [...new Set(anomalies.map(({ kind }) => kind))].sort();
}

/** One line for each event, for the message of a failed test. */
export function textOf(events: readonly Op[]): string {
  const lineOf = ({ index, process, node, type, f, key, value, error }: Op): string =>
    [`#${index}`, process, node, type, f, key, JSON.stringify(value), error?.code]
      .filter((word) => word !== undefined)
      .join(' ');
  return events.map(lineOf).join('\n');
}
