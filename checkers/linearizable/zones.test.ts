import { describe, expect, it } from 'vitest';
import { operationsOf } from '../testing/arbitrary.js';
import { parseCalls } from '../testing/findings.js';
import { CONTEXT } from '../testing/script.js';
import { historyColumns } from '../testing/stack-machines.js';
import { withWrongReads } from '../testing/wrong-reads.js';
import { budgetOf } from '../shared/budget.js';
import { Accesses } from './accesses.js';
import { checkOperations } from './check.js';
import { decide } from './decide.js';
import { Kinds } from './kinds.js';
import { casRegister as model } from './models/register.js';
import type { ObjectHistory } from './object-history.js';
import { prefixOf } from './part.js';
import { States } from './states.js';
import { Zones } from './zones.js';

function firstImpossible(history: ObjectHistory): number {
  const accesses = new Accesses(model, null, history.names, history.values);
  expect(accesses.load(history)).toBe(true);
  return new Zones(accesses).firstImpossible(history);
}

describe('the first impossible event of a register with unique values', () => {
  it('is where the search stops finding an order', () => {
    let invalid = 0;
    for (let seed = 0; seed < 300; seed++) {
      const ops = withWrongReads({ clients: 2 + (seed % 4), seed, crashes: 0.03, calls: 24 }, 12);
      const history = historyColumns(ops, ['write', 'cas']);
      const kinds = new Kinds(model, history.values);
      const context = { model, initial: null, kinds, states: new States(model, kinds) };
      const search = (end: number) => decide(prefixOf(history, end), context, budgetOf(CONTEXT), false).valid;
      const first = firstImpossible(history);
      expect(search(first < 0 ? history.positions : first), `seed ${seed}`).toBe(true);
      if (first < 0) continue;
      invalid++;
      expect(search(first + 1), `seed ${seed}`).toBe(false);
    }
    expect(invalid).toBeGreaterThan(100);
  });

  it.each([
    ['cas [1,1]', 1],
    ['cas [1,2] info; cas [2,1] info; read = 1', 3],
    ['read = 1; write 1', 1],
    ['write [1,2]; write [1,3]; read = [1,3]; read = [1,2]', 7],
  ])('of "%s" is at position %d', (calls, position) => {
    expect(firstImpossible(historyColumns(parseCalls(calls).ops))).toBe(position);
  });
});

describe('a register of pairs', () => {
  it('counts only the reads that are stale', () => {
    const { ops } = parseCalls('write [1,2]; write [1,3]; read = [1,3]; read = [1,2]; read = [1,2]');
    const [anomaly] = checkOperations(operationsOf(ops), 'register', CONTEXT).anomalies;
    expect(anomaly?.message).toContain('2 reads of k1 were stale');
  });
});
