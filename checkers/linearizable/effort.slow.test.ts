import { describe, expect, it, vi } from 'vitest';
import { tableOf, type Op } from '../../src/internal.js';
import { budgetOf } from '../shared/budget.js';
import { operationsOf } from '../testing/arbitrary.js';
import { longRun, registerService, stringService, type Service } from '../testing/long-run.js';
import { script } from '../testing/script.js';
import { historyColumns } from '../testing/stack-machines.js';
import { decide } from './decide.js';
import { ignoredResults, objectsOf } from './object-history.js';
import { Kinds } from './kinds.js';
import { modelOf } from './models/index.js';
import { Search } from './search.js';
import { States } from './states.js';

const CALLS = 600;
const LIMITS = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 29 };

const SERVICES: readonly (readonly [what: string, model: string, service: Service<never>])[] = [
  ['a register of 5 values', 'cas-register', registerService(5) as Service<never>],
  ['a register of 20 values', 'cas-register', registerService(20) as Service<never>],
  ['a string of unique texts', 'kv', stringService('unique') as Service<never>],
  ['a string of 5 letters', 'append-string', stringService(5) as Service<never>],
];
const LOADS = [
  { clients: 10, crashes: 0 },
  { clients: 50, crashes: 0 },
  { clients: 10, crashes: 0.02 },
] as const;

/** Counts the configurations visited per operation, a measure that does not depend on the machine. */
function effort(ops: readonly Op[], name: string): { readonly valid: unknown; readonly visited: number } {
  const model = modelOf(name);
  const table = tableOf(operationsOf(ops));
  const [object] = objectsOf(table, 'ignore', ignoredResults(model, 'ignore'));
  if (object === undefined) throw new Error('no object');
  const kinds = new Kinds(model, table.values);
  const decision = decide(
    object,
    { model, initial: undefined, kinds, states: new States(model, kinds) },
    budgetOf(LIMITS),
    false,
  );
  return { valid: decision.valid, visited: decision.visited / object.size };
}

describe.each(SERVICES)('a correct service that many clients use: %s', (_, model, service) => {
  it.each(LOADS)('is quickly found valid: $clients clients, crashes $crashes', ({ clients, crashes }) => {
    for (const seed of [1, 2, 3]) {
      const { valid, visited } = effort([...longRun(service, { clients, seed, crashes, calls: CALLS })], model);
      expect(valid).toBe(true);
      expect(visited).toBeLessThan(150);
    }
  });
});

describe('the first impossible event of a search', () => {
  it('is found without a bisection of the whole history', () => {
    const calls = Array.from({ length: 500 }, (_, i) => [`0 ${i % 2 === 0 ? 'add' : 'remove'} 1`, '0 ok true']).flat();
    const ops = script(...calls, '0 contains 1', '0 ok true', ...calls);
    const run = vi.spyOn(Search.prototype, 'run');
    const model = modelOf('set');
    const history = historyColumns(ops);
    const kinds = new Kinds(model, history.values);
    const context = { model, initial: undefined, kinds, states: new States(model, kinds) };
    expect(decide(history, context, budgetOf(LIMITS))).toMatchObject({ stuck: { op: 500, steps: 500 } });
    expect(run.mock.calls.length).toBeLessThan(5);
    run.mockRestore();
  });
});
