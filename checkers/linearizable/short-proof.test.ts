import { describe, expect, it } from 'vitest';
import { Random, type Op } from '../../src/internal.js';
import { checkLinearizable } from '../library.js';
import { operationsOf } from '../testing/arbitrary.js';
import { parseCalls } from '../testing/findings.js';
import { longRun, registerService } from '../testing/long-run.js';
import { CONTEXT } from '../testing/script.js';
import { checkOperations } from './check.js';

/** A concurrent history in which some reads return a value that was written at another time. */
function withWrongReads(seed: number): readonly Op[] {
  const random = Random.fromSeed(seed);
  const ops = [...longRun(registerService('unique'), { clients: 3, seed, crashes: 0.05, calls: 16 })];
  const values = [null, ...ops.filter(({ f }) => f === 'write').map(({ value }) => value)];
  return ops.map((op) =>
    op.f === 'read' && op.type === 'ok' && random.int(2) === 0
      ? { ...op, value: values[random.int(values.length)] }
      : op,
  );
}

describe('the proof for a register', () => {
  it.each([
    ['read = 9', [8, 9]],
    ['read = null', [0, 1, 8, 9]],
    ['write 4; read = 2', [4, 5, 8, 9, 10, 11]],
    ['write 4; cas [4,5]; read = 4', [10, 11, 12, 13]],
    ['write 9 fail; read = 9; read = 8', [12, 13]],
    ['write 4', [0, 1, 2, 3, 4, 5, 6, 7]],
  ])('is the shortest when "%s" follows a violation of four operations', (later, events) => {
    const { ops } = parseCalls(`write 1; cas [1,3] info; write 2; read = 3; ${later}`);
    const { anomalies, explained } = checkLinearizable(ops, 'cas-register');
    expect(anomalies).toMatchObject([{ ops: events }]);
    const core = events.filter((event) => event % 2 === 0);
    expect(explained).toMatchObject([{ core, blocked: core.at(-1), brief: anomalies[0]?.brief }]);
  });

  it('shows the states without the write that a cas builds on', () => {
    const { explained } = checkLinearizable(parseCalls('write 1; cas [1,2]; read = 1').ops, 'cas-register');
    expect(explained[0]?.without).toEqual([
      { operation: 2, order: [{ operation: 4, state: '1' }] },
      { operation: 4, order: [{ operation: 2, state: '2' }] },
    ]);
  });

  it('does not call a value unwritten that is written after the violation', () => {
    const { anomalies } = checkLinearizable(parseCalls('read = 6; cas [5,6]; write 5').ops, 'cas-register');
    expect(anomalies[0]?.kind).toBe('future-read');
  });

  it('is refuted by the search even if the outcome of every other operation is unknown', () => {
    let invalid = 0;
    for (let seed = 0; seed < 400; seed++) {
      const operations = operationsOf(withWrongReads(seed));
      const [anomaly] = checkOperations(operations, 'cas-register', { ...CONTEXT, draw: false }).anomalies;
      if (anomaly === undefined) continue;
      invalid++;
      const proof = operations.map((op) => (anomaly.ops.includes(op.invoke.index) ? op : { invoke: op.invoke }));
      const { valid } = checkOperations(proof, 'cas-register', { ...CONTEXT, algorithm: 'search', explain: false });
      expect(valid, `seed ${seed}: ${anomaly.message}`).toBe(false);
    }
    expect(invalid).toBeGreaterThan(200);
  });
});
