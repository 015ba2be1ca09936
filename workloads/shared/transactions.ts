import { stepsOf, type OpDraft, type Run, type TrialStep, type Workload } from '../../src/internal.js';
import { finalPhase } from './final-phase.js';
import { withLongReaders } from './long-readers.js';
import { rotatingKeys } from './rotating-keys.js';

/**
 * A shape lists the steps of a transaction: `rx wy` reads one key and writes another. These read what they write, so
 * they can lose an update. `rx ry wx` makes write skew, and the first of two writes to a key must never be seen.
 */
export const UPDATES = [
  'rx wx',
  'rx wx rx',
  'rx wx wx',
  'rx wx ry',
  'rx ry wx',
  'rx ry rz wx',
  'rx ry wx wy',
  'rx wx ry wy',
];
/** Reading several keys reveals read skew, fractured reads and long forks. A repeated read must not change. */
export const READS = ['rx', 'rx ry', 'rx ry rz', 'rx ry rz', 'rx ry rx', 'rx ry rz rx'];
/** These write keys that they have not read. Only a list shows the order of such writes. */
export const MIXED = [
  'wx',
  'wx',
  'wx wy',
  'wx wy wz',
  'wx wx',
  'wx ry wx',
  'rx wy',
  'ry rz wx',
  'wx ry',
  'rx wy rx',
  'wx rx',
];

const NAMES = ['a', 'b', 'c'];
const ORDERS = ['abc', 'acb', 'bac', 'bca', 'cab', 'cba'];
const READ_ALL = { f: 'txn', value: NAMES.map((name) => ['r', name, null]) };
/** A long reader waits after its first step, and ends by repeating it. */
const LONG_READ = [...READ_ALL.value, ['r', 'a', null]];
/** It comes before a write with such a number, when its group has some data, and most writes are yet to come. */
const EARLY = { from: 5, to: 20 };
const TRANSACTIONS_PER_GROUP = 60;
/** The four transactions of a long fork must meet in one group. With more clients, too few would commit. */
const CLIENTS_PER_GROUP = 12;
/** Added to the value of a transaction's second write to a key. It exceeds every first value. */
const AGAIN = 1000;
/** A long fork needs two commits and two reads within a fraction of a millisecond. */
export const TRANSACTION_LOAD = {
  rate: 2000,
  concurrency: 8,
  clientsPerGroup: CLIENTS_PER_GROUP,
  takesSpareClients: true,
};

type Step = readonly [f: string, name: string, value: unknown];

/**
 * The load and the final phase of transactions on groups of three keys. An operation's key names its group. Each list
 * of shapes gets an equal share. A transaction writes its number within the group, which keeps findings short.
 */
export function transactions(
  write: 'append' | 'w',
  shares: readonly (readonly string[])[],
): Pick<Workload, 'generator' | 'final' | keyof typeof TRANSACTION_LOAD> {
  const usual = shares.map((shapes) => shapes.map(variantsOf));
  // In a wide load, half of the transactions write several keys, so that many commits span shards.
  const severalWrites = shares
    .flat()
    .filter((shape) => shape.includes('wx') && shape.includes('wy'))
    .map(variantsOf);
  const wide = [...usual, ...usual.map(() => severalWrites)];
  const load = ({ keys, concurrency }: Run) =>
    rotatingKeys({
      width: keys ?? Math.ceil(concurrency / CLIENTS_PER_GROUP),
      opsPerKey: TRANSACTIONS_PER_GROUP,
      spareFailures: AGAIN - TRANSACTIONS_PER_GROUP,
      look: () => READ_ALL,
      choose: ({ nth, isWide, draw }) => {
        const variants = isWide ? wide : usual;
        const share = draw(0) * variants.length;
        const steps = pick(pick(variants[Math.floor(share)] ?? [], share % 1), draw(1));
        const value = steps.map(([f, name, extra]) => (f === 'r' ? [f, name, null] : [write, name, nth + extra]));
        return { f: 'txn', value };
      },
    });
  return {
    ...TRANSACTION_LOAD,
    generator: (run) => withLongReaders(run, load(run), longReaderBefore),
    final: (run, keys, round) => {
      const probe = (value: number) => ({ f: 'txn', value: [READ_ALL.value[0], [write, 'a', value]] });
      const valuesIn = (value: unknown) => (stepsOf({ f: 'txn', value }) ?? []).flatMap(([, , read]) => read);
      return finalPhase(run, keys, { probe, look: READ_ALL, valuesIn, manyKeys: true }, round);
    },
  };
}

function longReaderBefore(op: OpDraft): OpDraft | undefined {
  const isEarly = stepsOf(op)?.some(([, , nth]) => Number(nth) >= EARLY.from && Number(nth) <= EARLY.to);
  return isEarly === true ? { ...op, value: LONG_READ } : undefined;
}

/** Every way to name the keys of a shape such that its writes are in order, which keeps them from deadlocking. */
function variantsOf(shape: string): readonly (readonly (readonly [f: string, name: string, extra: number])[])[] {
  const words = shape.split(' ');
  return ORDERS.map((order) =>
    words.map(
      (word, i) =>
        [word.charAt(0), order.charAt('xyz'.indexOf(word.charAt(1))), words.indexOf(word) < i ? AGAIN : 0] as const,
    ),
  ).filter((steps) => {
    const written = steps.filter(([f]) => f === 'w').map(([, name]) => name);
    return written.join() === written.toSorted().join();
  });
}

function pick<T>(items: readonly T[], draw: number): T {
  return items[Math.floor(draw * items.length)] as T;
}

/** A trial of transactions, each given with the results of its reads. `read` says what a read must return. */
export function transactionTrial(read: string, ...script: (readonly Step[])[]): readonly TrialStep[] {
  return script.map((steps) => ({
    f: 'txn',
    value: steps.map(([f, name, value]) => [f, name, f === 'r' ? null : value]),
    expected: [steps],
    when: 'without any concurrency',
    hint: `Run the steps in order and commit them. For each 'r', return ${read}.`,
  }));
}
