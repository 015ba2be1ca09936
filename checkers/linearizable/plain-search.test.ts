import { describe, expect, it } from 'vitest';
import { Random, tableOf, type Op } from '../../src/internal.js';
import { budgetOf } from '../shared/budget.js';
import { operationsOf } from '../testing/arbitrary.js';
import { bruteForce } from '../testing/brute-force.js';
import { counterService, longRun, registerService, stringService, type Service } from '../testing/long-run.js';
import { script } from '../testing/script.js';
import { checkOperations, checkTable } from './check.js';
import type { AnyModel } from './model.js';
import { modelOf } from './models/index.js';
import { ignoredResults, Objects } from './object-history.js';
import { PlainSearch } from './plain-search.js';
import { ModelSteps, RegisterSteps } from './plain-steps.js';

const LIMITS = { timeLimitMs: 60_000, memoryLimitBytes: 2 ** 29 };
const SEED = Number(process.env.PROPERTY_SEED ?? 1);

const CASES = [
  ['cas-register', 'three values', registerService(3)],
  ['cas-register', 'unique values', registerService('unique')],
  ['kv', 'two letters', stringService(2)],
  ['kv', 'unique texts', stringService('unique')],
  ['counter', 'totals', counterService],
] as readonly (readonly [string, string, Service<unknown>])[];

/** The histories of a correct service. In every second one, about four completions have other results or outcomes. */
function disturbed(service: Service<unknown>, keys: number, calls: number, clients: number): readonly Op[][] {
  const random = Random.fromSeed(SEED);
  return Array.from({ length: keys }, (_, key) => {
    const ops = [...longRun(service, { clients, calls, crashes: key % 3 === 0 ? 0 : 0.04, seed: 1000 * SEED + key })];
    const reads = ops.filter(({ type, f }) => type === 'ok' && (f === 'read' || f === 'get'));
    return ops.map((op): Op => {
      if (key % 2 === 0 || op.type === 'invoke' || random.int(calls) >= 4) return op;
      if (reads.includes(op)) return { ...op, value: reads[random.int(reads.length)]?.value };
      return op.type === 'fail' ? { ...op, type: 'ok' } : { ...op, type: random.int(2) === 0 ? 'fail' : 'info' };
    });
  });
}

/** Interleaves histories as the keys of one. */
function tableOfKeys(histories: readonly (readonly Op[])[]) {
  const ops = histories
    .flatMap((events, key) => events.map((op) => ({ ...op, key, process: (op.process as number) + 1000 * key })))
    .sort((a, b) => a.index - b.index);
  return tableOf(operationsOf(ops.map((op, index) => ({ ...op, index, time: index }))));
}

function searchPlainly(histories: readonly (readonly Op[])[], name: string) {
  const model = modelOf(name);
  const objects = new Objects(tableOfKeys(histories), 'judge', ignoredResults(model, 'judge'));
  const steps = new (model.register ? RegisterSteps : ModelSteps)(objects, model, undefined);
  const search = new PlainSearch(objects, steps, budgetOf(LIMITS));
  const proved = histories.map((_, name) => {
    const key = objects.table.keys.indexOf(name);
    return search.proves(objects.starts[key] as number, objects.starts[key + 1] as number);
  });
  return { proved, tried: search.tried };
}

describe.each(CASES)('the plain search: %s, %s', (name, _, service) => {
  it('proves no key that brute force refutes, and nearly all others', () => {
    const histories = disturbed(service, 200, 7, 3);
    const valid = histories.map((ops) => bruteForce(operationsOf(ops), modelOf(name), undefined, undefined, 'judge'));
    const { proved } = searchPlainly(histories, name);
    expect(proved.filter((is, key) => is && !valid[key])).toEqual([]);
    expect(valid.filter((is) => !is).length).toBeGreaterThan(10);
    expect(proved.filter(Boolean).length).toBeGreaterThan(0.98 * valid.filter(Boolean).length);
  });

  it('leaves the verdict on every key as the general search has it', () => {
    const table = tableOfKeys(disturbed(service, 70, 20, 4));
    const invalidKeys = (algorithm: 'auto' | 'search'): readonly unknown[] => {
      const { details } = checkTable(table, name, { ...LIMITS, algorithm, explain: false });
      return (details!.findings as readonly { key: number }[]).map(({ key }) => key).sort();
    };
    expect(invalidKeys('search').length).toBeGreaterThan(3);
    expect(invalidKeys('auto')).toEqual(invalidKeys('search'));
  });
});

describe('the plain search', () => {
  const AGAIN = ['0 write 1', '0 ok 1', '0 write 1', '0 ok 1'];

  it('gets through a key that is longer than its memory of choices, unless the end is impossible', () => {
    const ops = [...longRun(registerService(5), { clients: 5, calls: 4000, seed: 1 })];
    const end = script('0 read null', '0 ok 7').map((op) => ({ ...op, index: ops.length + op.index }));
    const { proved, tried } = searchPlainly([ops, [...ops, ...end]], 'cas-register');
    expect(proved).toEqual([true, false]);
    expect(tried).toBeLessThan(30_000);
  });

  it.each([25, 40])('soon gives up on %i concurrent writes', (clients) => {
    const each = (type: string): string[] => Array.from({ length: clients }, (_, i) => `${i} ${type} ${i}`);
    const { proved, tried } = searchPlainly(
      [script(...each('write'), ...each('ok'), '0 read null', '0 ok -1')],
      'register',
    );
    expect(proved).toEqual([false]);
    expect(tried).toBeLessThan(5000);
  });

  it('tells a pair from its first element', () => {
    const histories = ['[1,2]', '1', '[1,3]'].map((read) =>
      script('0 write [1,2]', '0 ok null', '0 read null', `0 ok ${read}`),
    );
    expect(searchPlainly(histories, 'register').proved).toEqual([true, false, false]);
  });

  it.each([
    ['cas-register', [...AGAIN, '0 cas 1'], /must be a pair/],
    ['register', [...AGAIN, '0 cas [1,2]', '0 ok null'], /no operation "cas"/],
    ['kv', ['0 append 1'], /must be a string/],
  ])('does not hide a malformed operation of a %s', (model, lines, message) => {
    expect(() => checkOperations(operationsOf(script(...lines)), model, LIMITS)).toThrow(message);
  });

  it('counts a key under the algorithm that is responsible for it', () => {
    const keys = [
      script(...AGAIN),
      script('0 write 1', '0 ok 1'),
      script('0 write null'),
      script('0 write 1', '0 fail 1'),
    ];
    const table = tableOfKeys(Array.from({ length: 80 }, (_, key) => keys[key % 4] as readonly Op[]));
    expect(checkTable(table, 'register', LIMITS).details).toMatchObject({ keys: 80, unique: 40, searched: 40 });
  });

  it('follows the rules of a copy of a register', () => {
    const register = modelOf('register');
    const keepsZero: AnyModel = { ...register, step: (state, op) => register.step(state, { ...op, argument: 0 }) };
    const ops = script(...AGAIN, '0 read null', '0 ok 1');
    expect(checkOperations(operationsOf(ops), keepsZero, LIMITS).valid).toBe(false);
  });

  it('spares a valid key the general search', () => {
    const model = { ...modelOf('register'), thorough: () => expect.unreachable() };
    expect(checkOperations(operationsOf(script(...AGAIN)), model, LIMITS).valid).toBe(true);
  });
});
