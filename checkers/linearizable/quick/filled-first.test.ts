import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tableOf } from '../../../src/index.js';
import { operationsOf } from '../../testing/arbitrary.js';
import { bruteObject } from '../../testing/brute-force.js';
import { queueMachine, wildHistoryOf } from '../../testing/machines.js';
import { modelOf } from '../models/index.js';
import { objectsOf } from '../object-history.js';

describe.each(['fifo-queue', 'unordered-queue'])('a %s with initial elements', (name) => {
  it('is decided without a search, as by brute force', () => {
    const [model, initial] = [modelOf(name), [101, 102]];
    const histories = wildHistoryOf({ ...queueMachine('unique'), init: initial }, { maxOps: 7, processes: 3 });
    fc.assert(
      fc.property(histories, (ops) => {
        const [history] = objectsOf(tableOf(operationsOf(ops)), 'judge', ['enqueue']);
        if (history === undefined) return;
        const quick = model.quick?.(history, initial);
        expect(quick?.kind).toBe(bruteObject(history, model, initial) ? 'valid' : 'invalid');
        if (quick?.kind !== 'invalid') return;
        expect(bruteObject(history, model, initial, (op) => quick.violation.operations.includes(op))).toBe(false);
      }),
      { numRuns: 300 },
    );
  });
});
