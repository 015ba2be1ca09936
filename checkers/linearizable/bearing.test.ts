import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../src/internal.js';
import { checkLinearizable } from '../library.js';
import { historyOf, operationsOf, type Machine } from '../testing/arbitrary.js';
import { bruteForce } from '../testing/brute-force.js';
import { parseCalls } from '../testing/findings.js';
import { bagMachine, memberSetMachine, ownerMachine, queueMachine, readSetMachine } from '../testing/machines.js';
import { CONTEXT } from '../testing/script.js';
import { priorityQueueMachine, stackMachine } from '../testing/stack-machines.js';
import { checkOperations } from './check.js';
import type { AnyModel } from './model.js';
import { modelOf } from './models/index.js';

const edited = <S>(machine: Machine<S>) => historyOf(machine, { maxOps: 7, processes: 3, edited: true });

describe('the operations that bear on the suspects', () => {
  it.each([
    ['set', edited(memberSetMachine)],
    ['set', edited(readSetMachine)],
    ['fifo-queue', edited(queueMachine('repeated'))],
    ['unordered-queue', edited(bagMachine('repeated'))],
    ['stack', edited(stackMachine())],
    ['priority-queue', edited(priorityQueueMachine('pairs'))],
    ['owner-mutex', edited(ownerMachine)],
  ])('of a %s are enough to excuse them, if any are', (model, histories) => {
    for (const operations of fc.sample(histories, { numRuns: 80, seed: 1 }).map(operationsOf)) {
      const [anomaly] = checkOperations(operations, model, { ...CONTEXT, algorithm: 'search' }).anomalies;
      if (anomaly === undefined) continue;
      const isSuspect = ({ invoke }: Operation): boolean => anomaly.ops.includes(invoke.index);
      expect(bruteForce(operations, modelOf(model), undefined, isSuspect), anomaly.message).toBe(false);
    }
  });

  it('leave out the other elements of a set', () => {
    const others = Array.from({ length: 40 }, (_, i) => `add ${i + 2} = true`).join('; ');
    const { ops } = parseCalls(`${'add 1 = true; remove 1 = true; '.repeat(2)}${others}; remove 1 = true`);
    const set = modelOf('set');
    const elements = new Set<unknown>();
    const model: AnyModel = { ...set, step: (state, op) => (elements.add(op.argument), set.step(state, op)) };
    const [anomaly] = checkOperations(operationsOf(ops), model, CONTEXT).anomalies;
    expect(anomaly?.message).toMatch(/^These 3 operations cannot all be right.* the rest are possible\.$/);
    expect([...elements]).toEqual([1]);
  });

  it('are put in order for a drawing only if that takes little work', () => {
    const elements = Array.from({ length: 2000 }, (_, i) => i);
    const appends = elements.map((element) => `append ${element}`).join('; ');
    const { ops } = parseCalls(`${appends}; read = [${elements.slice(0, -1).join()}]`);
    expect(checkLinearizable(ops, 'append-list').explained).toMatchObject([{ core: [3998, 4000], without: [] }]);
  });
});
