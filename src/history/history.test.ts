import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { changesData } from './changes.js';
import { History } from './history.js';
import { isClientOp, type Op } from './op.js';

/** Clients and a nemesis that take turns. Some operations stay open, and several events may share a time. */
const someHistory = fc
  .array(fc.tuple(fc.constantFrom<Op['process']>(0, 1, 2, 'nemesis/kill'), fc.nat(2), fc.nat(1)), { maxLength: 30 })
  .map((turns) => {
    const open = new Map<Op['process'], Op>();
    let time = 0;
    return turns.map(([process, choice, delay], index): Op => {
      time += delay;
      const begun = open.get(process);
      if (begun !== undefined) {
        open.delete(process);
        return { ...begun, index, time, type: choice === 0 ? 'info' : 'ok' };
      }
      const op = {
        index,
        time,
        process,
        type: 'invoke',
        f: choice ? 'write' : 'read',
        value: index,
        key: choice,
      } as const;
      open.set(process, op);
      return op;
    });
  });

function forHistories(check: (history: History, ops: readonly Op[]) => void): void {
  fc.assert(
    fc.property(someHistory, (ops) => check(History.ofTable(History.from(ops).table), ops)),
    { seed: 88 },
  );
}

describe('a history in a table', () => {
  it('has every event at its index', () => {
    forHistories((history, ops) => {
      expect(history.length).toBe(ops.length);
      expect(history.lastEvent).toEqual(ops.at(-1));
      expect(history.notes).toEqual(ops.filter((op) => !isClientOp(op)));
      for (let index = -1; index <= ops.length; index++) {
        expect(history.event(index)).toEqual(ops[index]);
        expect([...history.events(index)]).toEqual(ops.filter((op) => op.index >= index));
      }
    });
  });

  it('keeps its arrays in a copy', () => {
    forHistories((history, ops) => {
      expect(structuredClone(history)).toEqual({ ops, operations: History.from(ops).operations });
    });
  });

  it('tells the times and the kind of each row', () => {
    forHistories((history, ops) => {
      for (const [row, { invoke, completion }] of History.from(ops).clientOperations().entries()) {
        expect(history.rowOf((completion ?? invoke).index)).toBe(row);
        expect(history.invokedAt(row)).toBe(invoke.time);
        expect(history.completedAt(row)).toBe(completion?.time ?? Infinity);
        expect(history.changesData(row)).toBe(changesData(invoke));
      }
    });
  });

  it('has lists that agree with the arrays', () => {
    forHistories((history, ops) => {
      const operations = History.from(ops).clientOperations();
      const byKey = [...history.clientsByKey].map(([key, list]) => [key, [...list]]);
      expect(byKey).toEqual([...History.from(ops).byKey()]);
      const early = operations.filter(({ invoke }) => invoke.time >= 2 && invoke.time <= 5);
      expect([...history.clients.invokedBetween(2, 5)]).toEqual(early);
      const isRead = ({ invoke }: (typeof operations)[number]): boolean => invoke.f === 'read';
      expect([...history.clients.filter(isRead)]).toEqual(operations.filter(isRead));
      expect(history.clients.findLast(isRead)).toEqual(operations.findLast(isRead));
    });
  });
});
