/** Histories of registers whose writes are mostly blind, so that no read shows their order. */
import { Random, type Op } from '../../../src/internal.js';
import { invocationOf, opOf, type Sample, type Step } from './steps.js';

export interface BlindOptions {
  readonly seed: number;
  readonly transactions: number;
  readonly sessions: number;
  readonly keys: number;
  /** The steps of each transaction. */
  readonly steps: number;
  /** The share of reads that return the value before the latest one. By default, there are none. */
  readonly stale?: number;
}

/** Runs one transaction at a time, each in a random session. A step reads or writes a random key, with equal odds. */
export function* blindEvents(options: BlindOptions): Generator<Op> {
  const { seed, transactions, sessions, keys, steps, stale = 0 } = options;
  const random = Random.fromSeed(seed);
  const staleness = random.fork('staleness');
  const values = Array.from({ length: keys }, (): number[] => []);
  let written = 0;
  const nextStep = (): Step => {
    const key = random.int(keys);
    const age = staleness.float() < stale ? 2 : 1;
    if (random.int(2) === 0) return ['r', key, values[key]!.at(-age) ?? null];
    values[key]!.push(++written);
    return ['w', key, written];
  };
  for (let row = 0; row < transactions; row++) {
    const process = random.int(sessions);
    const value = Array.from({ length: steps }, nextStep);
    yield opOf({ process, type: 'invoke', value: invocationOf(value) }, 2 * row);
    yield opOf({ process, type: 'ok', value }, 2 * row + 1);
  }
}

/** Such a history without times. The sessions come one after another, so the order of events gives nothing away. */
export function blindSample(options: BlindOptions): Sample {
  const events = [...blindEvents(options)].sort((a, b) => Number(a.process) - Number(b.process));
  return { events, hasLists: false, hasTime: false };
}
