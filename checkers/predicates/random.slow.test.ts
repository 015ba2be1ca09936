import { expect, it } from 'vitest';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';
import { implies, ISOLATION_LEVELS, type IsolationLevel } from '../isolation/levels.js';
import { LIMITS } from '../isolation/testing/checked.js';
import { checkPredicates } from './index.js';
import { bruteForce } from './testing/brute-force.js';
import { eventsOf, samples, tableIn } from './testing/samples.js';

const SEED = process.env['PROPERTY_SEED'] ?? 1;
const SEPARATED: readonly (readonly [kept: IsolationLevel, broken: IsolationLevel])[] = [
  ['repeatable-read', 'serializable'],
  ['snapshot-isolation', 'repeatable-read'],
  ['repeatable-read', 'snapshot-isolation'],
  ['read-committed', 'monotonic-atomic-view'],
  ['read-uncommitted', 'read-committed'],
  ['serializable', 'strict-serializable'],
];
const KINDS = ['phantom', 'predicate-write-skew', 'missed-row', 'duplicate-row', 'foreign-row', 'aborted-read'];

it(
  'random small histories get the verdicts of brute force at all levels',
  { ...BOTH_TIERS, timeout: 600_000 },
  async () => {
    const kinds = new Set<string>();
    const separated = new Set<unknown>();
    let count = 0;
    for (const sample of samples(SEED, cases(10_000, 1 / 8))) {
      const promise = ISOLATION_LEVELS[count++ % ISOLATION_LEVELS.length]!;
      const events = eventsOf(sample);
      const verdicts = bruteForce(sample);
      const { details, anomalies } = await checkPredicates(tableIn(events), promise, LIMITS);
      const history = JSON.stringify(events);
      expect(details?.['levels'], history).toEqual(verdicts);
      expect(anomalies.length > 0, history).toBe(!verdicts[promise]);
      for (const { kind, brief = '', message } of anomalies) {
        kinds.add(kind);
        expect(`${brief} ${message}`, history).not.toMatch(/undefined|null|NaN|what the transactions saw breaks/);
        if (kind === 'predicate-write-skew') expect(implies(promise, 'update-serializable'), history).toBe(true);
      }
      for (const pair of SEPARATED) if (verdicts[pair[0]] && !verdicts[pair[1]]) separated.add(pair);
    }
    expect([...kinds]).toEqual(expect.arrayContaining(KINDS));
    expect(separated.size).toBe(SEPARATED.length);
  },
);
