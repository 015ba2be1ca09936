import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { tableOf } from '../../src/internal.js';
import { budgetOf } from '../shared/budget.js';
import { operationsOf } from '../testing/arbitrary.js';
import { script } from '../testing/script.js';
import { Configurations, STEP } from './configurations.js';
import { searchOf } from './decide.js';
import { Kinds } from './kinds.js';
import { modelOf } from './models/index.js';
import { objectsOf } from './object-history.js';
import { States } from './states.js';
import { classify } from './timeline.js';
import { Uses } from './uses.js';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function bytesInUse(): number {
  // Buffers are freed only after the collection that finds them unused.
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/**
 * Builds concurrent calls followed by one with an impossible result. Without look-ahead, the search tries every order.
 */
function hopeless(f: string, argument: (i: number) => unknown, last: string, answer: unknown): readonly string[] {
  const clients = [...Array(30).keys()];
  return [
    ...clients.map((i) => `${i} ${f} ${JSON.stringify(argument(i))}`),
    ...clients.map((i) => `${i} ok null`),
    `99 ${last} null`,
    `99 ok ${JSON.stringify(answer)}`,
  ];
}

describe('the memory limit of a search', () => {
  const MIB = 2 ** 20;

  it.each([
    ['counter', hopeless('add', (i) => 2 ** i, 'read', -1)],
    ['append-string', hopeless('append', (i) => `${i},`.repeat(50), 'get', 'none')],
    ['append-list', hopeless('append', (i) => i, 'read', [-1])],
    ['fifo-queue', hopeless('enqueue', (i) => i, 'dequeue', -1)],
    ['set', hopeless('add', (i) => i, 'read', [-1])],
  ])('is hit when about that much memory is in use: %s', (name, lines) => {
    const model = modelOf(name);
    const table = tableOf(operationsOf(script(...lines)));
    const [object] = objectsOf(table, 'ignore', [...(model.silent ?? []), ...(model.echoes ?? [])]);
    if (object === undefined) throw new Error('no object');
    const kinds = new Kinds(model, table.values);
    const context = { model, initial: undefined, kinds, states: new States(model, kinds) };
    const classified = classify(object, kinds);
    const before = bytesInUse();
    const made = searchOf(classified, context, { begin: 0, end: object.positions }, false);
    expect(made?.search.run(budgetOf({ timeLimitMs: 1e9, memoryLimitBytes: 24 * MIB }), Infinity)).toBe('memory');
    const used = (bytesInUse() - before) / MIB;
    expect(made?.search.visited).toBeGreaterThan(0);
    expect(used).toBeGreaterThan(24 / 3);
    expect(used).toBeLessThan(24 * 2);
  });

  it('accounts for the real size of configurations', () => {
    const before = bytesInUse();
    const store = new Configurations(2, new Uses(0));
    const at = new Int32Array(store.stride);
    for (at[STEP] = 0; at[STEP] < 400_000; at[STEP]++) store.add(at);
    const used = bytesInUse() - before;
    expect(store.bytes).toBeGreaterThan(used / 3);
    expect(store.bytes).toBeLessThan(used * 3);
  });
});
