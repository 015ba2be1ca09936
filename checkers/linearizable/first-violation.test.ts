import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { historyOf, operationsOf, registerMachine } from '../testing/arbitrary.js';
import { firstInvalid } from '../testing/prefixes.js';
import { script } from '../testing/script.js';
import { checkOperations } from './index.js';

const LIMITS = { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 29 };

describe('what is told of a register', () => {
  it('is the first violation: it names the event by which it could be known', () => {
    let invalid = 0;
    fc.assert(
      fc.property(historyOf(registerMachine('unique'), { maxOps: 12, processes: 3, edited: true }), (ops) => {
        const [anomaly] = checkOperations(operationsOf(ops), 'cas-register', LIMITS).anomalies;
        const first = firstInvalid(ops, 'cas-register');
        if (anomaly === undefined) expect(first).toBe(-1);
        // A value that is read before anybody writes it is told with its writer, who comes later, even if he fails.
        else if (!['future-read', 'aborted-write-seen', 'phantom-value'].includes(anomaly.kind))
          expect(anomaly.ops).toContain(first);
        invalid += anomaly === undefined ? 0 : 1;
      }),
      { numRuns: 300 },
    );
    expect(invalid).toBeGreaterThan(50);
  });

  it('counts the reads that are stale by themselves, by node', () => {
    const ops = script(
      '1 write 7',
      '1 ok 7',
      '1 write 9',
      '1 ok 9',
      '3 read null',
      '3 ok 7',
      '4 read null',
      '4 ok 9',
      '5 read null',
      '5 ok 7',
      '3 read null',
      '3 ok null',
    ).map((op) => ({ ...op, node: `n${op.process}` }));
    const { anomalies } = checkOperations(operationsOf(ops), 'register', LIMITS);
    expect(anomalies[0]?.ops.at(-1)).toBe(5);
    expect(anomalies[0]?.message).toContain(' 3 reads were stale: 2 at n3, 1 at n5.');
  });
});
