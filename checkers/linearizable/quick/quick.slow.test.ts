import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tableOf, type Op } from '../../../src/internal.js';
import { BOTH_TIERS, cases } from '../../../tests/support/long-runs.js';
import { counterMachine, historyOf, listMachine, operationsOf, type Machine } from '../../testing/arbitrary.js';
import { bruteObject } from '../../testing/brute-force.js';
import {
  bagMachine,
  fencedMachine,
  idMachine,
  listTxnMachine,
  memberSetMachine,
  mutexMachine,
  ownerMachine,
  queueMachine,
  readSetMachine,
  repeating,
  txnMachine,
  wildHistoryOf,
} from '../../testing/machines.js';
import { priorityQueueMachine, stackMachine } from '../../testing/stack-machines.js';
import { budgetOf } from '../../shared/budget.js';
import type { Model } from '../model.js';
import { counterModel } from '../models/counter.js';
import { modelOf } from '../models/index.js';
import { priorityQueue } from '../models/priority-queue.js';
import { stack } from '../models/stack.js';
import { objectsOf, type ObjectHistory, type Quick } from '../object-history.js';

const SIZE = { maxOps: 9, processes: 4, edited: true };
/** The number of histories per algorithm. Set QUICK_RUNS for a longer run. */
const RUNS = Number(process.env.QUICK_RUNS ?? cases(2500));

interface Case {
  readonly name: string;
  readonly model: Model<unknown>;
  readonly machine: Machine<never>;
  /** Operations whose results are ignored, in addition to those that the model ignores. */
  readonly silent?: readonly string[];
  /** The minimum percentage of histories that it must decide. */
  readonly decides: number;
  /** Whether the operations of a violation are impossible whatever the others did. */
  readonly core: boolean;
}

const ADDS = counterModel as Model<unknown>;
const machine = (of: unknown): Machine<never> => of as Machine<never>;

const CASES: readonly Case[] = [
  {
    name: 'fifo-queue of unique elements',
    model: modelOf('fifo-queue'),
    machine: machine(queueMachine('unique')),
    decides: 100,
    core: true,
  },
  {
    name: 'fifo-queue of repeated elements',
    model: modelOf('fifo-queue'),
    machine: machine(queueMachine('repeated')),
    decides: 100,
    core: true,
  },
  {
    name: 'unordered-queue of unique elements',
    model: modelOf('unordered-queue'),
    machine: machine(bagMachine('unique')),
    decides: 100,
    core: true,
  },
  {
    name: 'unordered-queue of repeated elements',
    model: modelOf('unordered-queue'),
    machine: machine(bagMachine('repeated')),
    decides: 100,
    core: true,
  },
  {
    name: 'priority-queue of repeated elements',
    model: priorityQueue,
    machine: machine(repeating(priorityQueueMachine('pairs'))),
    decides: 100,
    core: true,
  },
  {
    name: 'stack of repeated elements',
    model: stack,
    machine: machine(repeating(stackMachine())),
    decides: 100,
    core: true,
  },
  { name: 'set with whole reads', model: modelOf('set'), machine: machine(readSetMachine), decides: 100, core: true },
  { name: 'set with questions', model: modelOf('set'), machine: machine(memberSetMachine), decides: 100, core: true },
  { name: 'mutex', model: modelOf('mutex'), machine: machine(mutexMachine), decides: 100, core: false },
  {
    name: 'owner-mutex, held twice',
    model: modelOf('owner-mutex'),
    machine: machine(ownerMachine),
    decides: 2,
    core: true,
  },
  {
    name: 'fenced-mutex',
    model: modelOf('fenced-mutex'),
    machine: machine(fencedMachine('named')),
    decides: 50,
    core: false,
  },
  { name: 'unique-ids', model: modelOf('unique-ids'), machine: machine(idMachine), decides: 100, core: true },
  {
    name: 'counter of ones with totals',
    model: ADDS,
    machine: machine(counterMachine(fc.constant(1))),
    decides: 100,
    core: false,
  },
  {
    name: 'counter of ones',
    model: ADDS,
    machine: machine(counterMachine(fc.constant(1))),
    silent: ['add'],
    decides: 100,
    core: false,
  },
  {
    name: 'counter of zeros and twos',
    model: ADDS,
    machine: machine(counterMachine(fc.constantFrom(0, 2))),
    silent: ['add'],
    decides: 100,
    core: false,
  },
  {
    name: 'counter of several amounts',
    model: modelOf('grow-only-counter'),
    machine: machine(counterMachine(fc.nat({ max: 3 }))),
    silent: ['add'],
    decides: 55,
    core: false,
  },
  { name: 'multi-register', model: modelOf('multi-register'), machine: machine(txnMachine), decides: 100, core: true },
  { name: 'append-list', model: modelOf('append-list'), machine: machine(listMachine), decides: 100, core: false },
  { name: 'list-append', model: modelOf('list-append'), machine: machine(listTxnMachine), decides: 100, core: true },
];

describe.each(CASES)('the quick algorithm for a $name', BOTH_TIERS, ({ model, machine, silent, decides, core }) => {
  const edited = fc.oneof(historyOf(machine, SIZE), wildHistoryOf(machine, SIZE));
  const valid = historyOf(machine, { maxOps: 60, processes: 10, edited: false, spread: 10 });
  const objectOf = (ops: readonly Op[]): ObjectHistory | undefined =>
    objectsOf(tableOf(operationsOf(ops)), 'judge', [...(model.silent ?? []), ...(silent ?? [])])[0];

  const decide = (history: ObjectHistory | undefined): Quick | undefined => {
    const quick = history === undefined ? undefined : model.quick?.(history, undefined);
    if (history === undefined || quick?.kind !== 'not-applicable') return quick;
    return model.thorough?.(history, undefined, budgetOf({ timeLimitMs: 60_000, memoryLimitBytes: 2 ** 29 })) ?? quick;
  };

  it('is right where it decides, and decides often', () => {
    let [decided, invalid] = [0, 0];
    fc.assert(
      fc.property(edited, (ops) => {
        const history = objectOf(ops);
        const quick = decide(history);
        if (history === undefined || quick === undefined || quick.kind === 'not-applicable') return;
        decided++;
        expect(quick.kind).toBe(bruteObject(history, model) ? 'valid' : 'invalid');
        if (quick.kind !== 'invalid') return;
        invalid++;
        const { operations } = quick.violation;
        expect(operations.length).toBeGreaterThan(0);
        if (core) expect(bruteObject(history, model, undefined, (op) => operations.includes(op))).toBe(false);
      }),
      { numRuns: RUNS },
    );
    expect(100 * decided).toBeGreaterThanOrEqual(decides * RUNS);
    expect(invalid).toBeGreaterThan(RUNS / 50);
  });

  it('never rejects a correct history or a prefix of one', () => {
    fc.assert(
      fc.property(valid, fc.nat(), (ops, cut) => {
        for (const part of [ops, ops.slice(0, cut % (ops.length + 1))]) {
          const history = objectOf(part);
          if (history !== undefined) expect(decide(history)).not.toMatchObject({ kind: 'invalid' });
        }
      }),
      { numRuns: cases(300) },
    );
  });
});
