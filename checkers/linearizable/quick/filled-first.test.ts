import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tableOf } from '../../../src/internal.js';
import { operationsOf } from '../../testing/arbitrary.js';
import { bruteObject } from '../../testing/brute-force.js';
import { queueMachine, wildHistoryOf } from '../../testing/machines.js';
import { CONTEXT, script } from '../../testing/script.js';
import { checkOperations } from '../check.js';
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

it('does not call an operation impossible by itself if another could have made room for it', () => {
  const ops = script('0 dequeue null', '1 dequeue null', '1 ok 2', '0 ok null');
  const [anomaly] = checkOperations(operationsOf(ops), 'fifo-queue', { ...CONTEXT, initial: [1, 2] }).anomalies;
  expect(anomaly?.message).toMatch(/^This operation is impossible, given the results of the other operations: /);
});
