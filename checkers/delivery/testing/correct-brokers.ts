/** Holds the checkers to brokers that keep a promise, and use every freedom that it leaves them. */
import { Random } from '../../../src/internal.js';
import { judged, logSample, queueSample, textOf, transactionSample, type Sample } from './samples.js';

const DELIVERIES = ['exactly-once', 'at-least-once', 'at-most-once'] as const;
const ORDERS = ['+fifo', '+fifo-per-producer', ''] as const;
type Order = (typeof ORDERS)[number];
type Delivery = (typeof DELIVERIES)[number];

const LIBERTIES = {
  'exactly-once': [],
  'at-least-once': ['repeats'],
  'at-most-once': ['loses'],
  '+fifo': [],
  '+fifo-per-producer': ['reorders-producers'],
  '': ['reorders-producers', 'reorders-a-producer'],
} as const;

function sampleOf(model: Sample['model'], seed: string, delivery: Delivery, order: Order): Sample {
  const [bugs, mayLose] = [[...LIBERTIES[delivery], ...LIBERTIES[order]], delivery === 'at-most-once'];
  if (model === 'queue')
    return queueSample(seed, { doubt: 0.1, bugs: mayLose ? [...bugs, 'forgets-unacknowledged'] : bugs });
  return logSample(seed, {
    doubt: 0.1,
    bugs: mayLose ? [...bugs, 'deletes', 'skips', 'skips-for-a-group'] : bugs,
    // Without its offset, a record can be placed only by the order of the sends.
    ...(order !== '+fifo' && { offsets: 'all' }),
  });
}

export interface Outcome {
  /** The shortest history that was called invalid, with its promise and finding. */
  readonly falseAlarm: string | undefined;
  /** The share of VALID among the histories that were not cut short. */
  readonly validShare: number;
}

/**
 * Judges histories with 10% of their operations in doubt, and cuts every fourth short. Half come from a broker that
 * keeps every promise. Each is judged for the strongest promise of its broker, and every third also for a weaker one.
 */
export function tryCorrectBrokers(model: Sample['model'], seed: string, count: number): Promise<Outcome> {
  return tryAll(seed, count, (ownSeed, delivery, order) => sampleOf(model, ownSeed, delivery, order));
}

/** The same for a log with transactions, which always keeps every promise. */
export function tryCorrectTransactions(seed: string, count: number): Promise<Outcome> {
  return tryAll(seed, count, (ownSeed) => transactionSample(ownSeed));
}

async function tryAll(
  seed: string,
  count: number,
  sampleFor: (seed: string, delivery: Delivery, order: Order) => Sample,
): Promise<Outcome> {
  const random = Random.fromSeed(seed);
  let [whole, valid, shortest] = [0, 0, Infinity];
  let falseAlarm: string | undefined;
  for (let i = 0; i < count; i++) {
    const [delivery, order] = i % 2 === 0 ? [DELIVERIES[0], ORDERS[0]] : [random.pick(DELIVERIES), random.pick(ORDERS)];
    const { model, events: all } = sampleFor(`${seed} ${i}`, delivery, order);
    const isCut = random.int(4) === 0;
    const events = isCut ? all.slice(0, all.length - random.int(all.length / 2)) : all;
    const weaker =
      (delivery === 'exactly-once' ? random.pick(DELIVERIES) : delivery) +
      random.pick(ORDERS.slice(ORDERS.indexOf(order)));
    for (const promise of new Set([delivery + order, ...(i % 3 === 0 ? [weaker] : [])])) {
      const result = await judged({ model, events }, promise);
      if (!isCut) [whole, valid] = [whole + 1, valid + Number(result.valid === true)];
      if (result.valid !== false || events.length >= shortest) continue;
      shortest = events.length;
      falseAlarm = `${promise}, seed "${seed} ${i}": ${result.anomalies[0]?.message}\n${textOf(events)}`;
    }
  }
  return { falseAlarm, validShare: valid / whole };
}
