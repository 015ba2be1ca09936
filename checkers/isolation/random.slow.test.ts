import { describe, expect, it } from 'vitest';
import { History, Random } from '../../src/internal.js';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';
import { checkOperations, modelOf } from '../linearizable/index.js';
import { implies, isMinor, ISOLATION_LEVELS } from './levels.js';
import { UNCOMMITTED } from './testing/brute-force.js';
import { checked, LIMITS, promisesFor } from './testing/checked.js';
import { randomFormula } from './testing/formulas.js';
import { shortestCycle } from './testing/shortest-cycle.js';
import { smallHistories, type Judged } from './testing/small-histories.js';
import { invocationOf, isWrite, opOf, txnsOf, valuesOf, type Sample, type Step } from './testing/steps.js';
import { STORE_BUGS, STORE_MODES, storeHistory, type StoreBug } from './testing/store.js';

const SEED = process.env['PROPERTY_SEED'] ?? 1;
const STRICT = 'strict-serializable';

describe('random small histories', { ...BOTH_TIERS, timeout: 600_000 }, () => {
  let drawn: readonly Judged[] | undefined;
  const histories = (): readonly Judged[] => (drawn ??= [...smallHistories(SEED, cases(10_000))]);

  it.each(['lists', 'registers'])('separate every two levels that differ, on %s', { tags: 'long' }, (model) => {
    const all = histories().filter(({ hasLists }) => hasLists === (model === 'lists'));
    // The textbook anomalies separate the minor levels.
    const major = ISOLATION_LEVELS.filter((level) => !isMinor(level));
    for (const level of major) {
      const kept = all.filter(({ verdicts }) => verdicts[level] === true);
      expect(Math.min(kept.length, all.length - kept.length), level).toBeGreaterThan(50);
      // Without predicate reads, repeatable read is the same as serializable.
      const same = level === 'repeatable-read' ? 'serializable' : level;
      const unbroken = major.filter((other) => kept.every(({ verdicts }) => verdicts[other] === true));
      expect(unbroken).toEqual(major.filter((other) => implies(same, other)));
    }
  });

  it('get the verdicts of brute force at all levels, with true violations of every kind', () => {
    const kinds = new Set<string>();
    histories().forEach((sample, i) => {
      for (const promise of promisesFor(i))
        for (const { kind } of checked(sample, promise, sample.verdicts).groups) kinds.add(kind);
    });
    expect(Object.keys(STORE_BUGS).filter((kind) => !kinds.has(kind))).toEqual(['lost-acknowledged']);
  });

  it('never keep more levels after a final read', () => {
    const random = Random.fromSeed(SEED);
    for (const sample of histories().slice(0, cases(2000))) {
      const broken = ISOLATION_LEVELS.filter(
        (level) => sample.verdicts[level] === false && !UNCOMMITTED.includes(level),
      );
      checked(withFinalRead(sample, random), STRICT, Object.fromEntries(broken.map((level) => [level, false])));
    }
  });
});

/** Adds a read of every key outside groups. It shows the unread acknowledged writes in a random order. */
function withFinalRead({ events, hasLists }: Sample, random: Random): Sample {
  const txns = txnsOf(events.filter(({ key }) => key === undefined)).filter(({ outcome }) => outcome === 'ok');
  const steps = random.shuffle(txns).flatMap((txn) => txn.steps);
  const reads = [...new Set(steps.map(([, key]) => key))].map((key): Step => {
    const ofKey = steps.filter((step) => step[1] === key);
    const written = ofKey.filter(isWrite).flatMap(valuesOf);
    const seen = ofKey.filter((step) => !isWrite(step)).flatMap(valuesOf);
    return ['r', key, hasLists ? [...new Set([...seen, ...written])] : (written.at(-1) ?? null)];
  });
  const invoke = { process: 99, type: 'invoke', value: invocationOf(reads) } as const;
  return {
    hasLists,
    events: reads.length === 0 ? events : [...events, invoke, { ...invoke, type: 'ok', value: reads }],
  };
}

describe('histories that encode a logical formula', () => {
  it('are serializable exactly if the formula is satisfiable', () => {
    const random = Random.fromSeed(SEED);
    const formulas = Array.from({ length: 30 }, () => randomFormula(random, 4, 22));
    for (const formula of formulas) checked(formula, 'serializable', { serializable: formula.isSatisfiable });
    expect(new Set(formulas.map(({ isSatisfiable }) => isSatisfiable)).size).toBe(2);
  });
});

describe('the examples of a violation', () => {
  it.each([
    ['parallel-snapshot-isolation', 'snapshot-isolation'],
    ['snapshot-isolation', 'serializable'],
    ['serializable+external-reads', STRICT],
  ] as const)('in a store that keeps %s include the shortest cycle that %s forbids', (mode, promise) => {
    for (let seed = 0; seed < 20; seed++) {
      const sample = { events: storeHistory({ mode, seed, transactions: 150, finalReads: true }), hasLists: true };
      const shortest = shortestCycle(sample, promise);
      const { groups } = checked(sample, promise, { [promise]: shortest === Infinity });
      const lengths = groups.map(({ examples }) => examples[0]?.cycle.length ?? 0);
      expect(Math.min(...lengths), `seed ${seed}`).toBeLessThanOrEqual(shortest);
    }
  });
});

describe.each(['list-append', 'multi-register'])('at the strict level, %s', (model) => {
  it('gets the verdict of the search for a linearization on histories of 40 transactions', () => {
    const hasLists = model === 'list-append';
    const random = Random.fromSeed(SEED);
    const verdicts = Array.from({ length: 300 }, (_, seed) => {
      const store =
        seed % 2 ? { mode: random.pick(STORE_MODES) } : { bug: random.pick(Object.keys(STORE_BUGS)) as StoreBug };
      const size = { transactions: 40, clients: 4, keys: 4, lag: 2, failed: 0.05, unknown: 0.05, bugRate: 0.03 };
      const events = storeHistory({ ...store, ...size, seed, hasLists, blindWrites: true, finalReads: seed % 3 === 0 });
      const operations = History.from(events.map(opOf)).clientOperations();
      const { valid } = checkOperations(operations, modelOf(model), { ...LIMITS, algorithm: 'search', explain: false });
      expect(checked({ events, hasLists }, STRICT).levels[STRICT], `seed ${seed}`).toBe(valid);
      return valid;
    });
    for (const verdict of [true, false]) expect(verdicts.filter((v) => v === verdict).length).toBeGreaterThan(50);
  });
});
