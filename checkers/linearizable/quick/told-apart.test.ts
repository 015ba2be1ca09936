import { describe, expect, it } from 'vitest';
import { TableBuilder } from '../../../src/internal.js';
import { budgetOf } from '../../shared/budget.js';
import { longRun, type Service } from '../../testing/long-run.js';
import { modelOf } from '../models/index.js';
import { objectsOf } from '../object-history.js';

type Take = (items: readonly number[]) => number;

const CONTAINERS: readonly (readonly [model: string, insert: string, remove: string, take: Take])[] = [
  ['fifo-queue', 'enqueue', 'dequeue', () => 0],
  ['unordered-queue', 'enqueue', 'dequeue', (items) => items.length >> 1],
  ['stack', 'push', 'pop', (items) => items.length - 1],
  ['priority-queue', 'insert', 'extract-min', (items) => items.indexOf(Math.min(...items))],
];

describe.each(CONTAINERS)('a long %s with a few equal elements', (name, insert, remove, take) => {
  it('is accepted without a replay', () => {
    const service: Service<readonly number[]> = {
      init: [],
      ask: (serial, _items, random) =>
        random.int(5) < 3 ? { f: insert, value: serial % 900 } : { f: remove, value: null },
      answer: (items, f, value) =>
        f === insert
          ? { result: value, state: [...items, value as number] }
          : { result: items[take(items)] ?? null, state: items.toSpliced(take(items), 1) },
    };
    const builder = new TableBuilder();
    for (const op of longRun(service, { clients: 4, seed: 1, calls: 1000 })) builder.add(op);
    const model = modelOf(name);
    // A replay gives up at its first look at this memory limit.
    const budget = budgetOf({ timeLimitMs: 60_000, memoryLimitBytes: -1 });
    for (const history of objectsOf(builder.build(), 'judge', [insert])) {
      expect(model.quick?.(history, undefined).kind).toBe('not-applicable');
      expect(model.thorough?.(history, undefined, budget).kind).toBe('valid');
    }
  });
});
