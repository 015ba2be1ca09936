import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tableOf } from '../../../src/internal.js';
import { operationsOf } from '../../testing/arbitrary.js';
import { bruteObject } from '../../testing/brute-force.js';
import { memberSetMachine, wildHistoryOf } from '../../testing/machines.js';
import { modelOf } from '../models/index.js';
import { objectsOf } from '../object-history.js';
import { membersQuick } from './set-members.js';

describe('the elements of a set', () => {
  it.each([[[]], [[2]], [[1, 2, 2, 7]]])('are judged as by brute force, starting with %j', (initial) => {
    let valid = 0;
    fc.assert(
      fc.property(wildHistoryOf({ ...memberSetMachine, init: initial }, { maxOps: 7, processes: 3 }), (ops) => {
        const [history] = objectsOf(tableOf(operationsOf(ops)), 'judge', []);
        if (history === undefined) return;
        const { kind } = membersQuick(history, initial);
        if (kind === 'not-applicable') return;
        expect(kind).toBe(bruteObject(history, modelOf('set'), initial) ? 'valid' : 'invalid');
        if (kind === 'valid') valid++;
      }),
      { numRuns: 300 },
    );
    expect(valid).toBeGreaterThan(10);
  });
});
