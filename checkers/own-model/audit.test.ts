import { describe, expect, it } from 'vitest';
import {
  checkLinearizable,
  checkLinearizableParallel,
  defineModel,
  type AnyModel,
  type HistoryOperation,
  type ModelByAnswers,
  type ModelBySteps,
} from '../library.js';
import { checkerVerdict } from '../testing/checker-verdict.js';

type Call = readonly [f: string, value: unknown, result: unknown];
type Entries = Readonly<Record<string, unknown>>;

const historyOf = (calls: readonly Call[]): readonly HistoryOperation[] =>
  calls.map(([f, value, result], n) => ({ f, value, result, start: 2 * n, end: 2 * n + 1 }));
const check = (model: AnyModel, ...calls: readonly Call[]) =>
  checkLinearizable(historyOf(calls), model, { allowUnknown: true });

const partsOf = <S>(names: string, initial: S) => ({
  name: 'own',
  operations: Object.fromEntries(names.split(' ').map((f) => [f, ''])),
  init: () => initial,
});
const byAnswers = <S>(names: string, initial: S, apply: ModelByAnswers<S>['apply']): AnyModel =>
  defineModel({ ...partsOf(names, initial), apply });
const bySteps = <S>(names: string, initial: S, step: (...input: Parameters<ModelBySteps<S>['step']>) => unknown) =>
  defineModel({ ...partsOf(names, initial), step: step as ModelBySteps<S>['step'] }) as AnyModel;

const ONCE: readonly Call[] = [
  ['submit', 'a', 17],
  ['claim', null, 'a'],
];
const TWICE: readonly Call[] = [...ONCE, ['claim', null, 'a']];

describe('a result that is undefined', () => {
  const submitted = (jobs: readonly unknown[], job: unknown) => ({ state: [...jobs, job] });
  const withField = byAnswers<unknown[]>('submit claim', [], (jobs, { f, argument }) =>
    f === 'submit' ? { ...submitted(jobs, argument), result: undefined } : { state: jobs.slice(1), result: jobs[0] },
  );
  const withoutField = byAnswers<unknown[]>('submit claim', [], (jobs, { f, argument }) => {
    if (f === 'submit') return submitted(jobs, argument);
    return jobs.length === 0 ? { state: jobs } : { state: jobs.slice(1), result: jobs[0] };
  });

  it.each([withField, withoutField])('lets no job be claimed twice, or before it is submitted', async (model) => {
    const withheld = {
      valid: 'unknown',
      summary: expect.stringContaining('undefined as the result of claim') as string,
    };
    expect(check(model, ...TWICE)).toMatchObject(withheld);
    expect(check(model, ...ONCE.toReversed())).toMatchObject(withheld);
    expect(await checkLinearizableParallel(historyOf(TWICE), model, { allowUnknown: true })).toMatchObject(withheld);
  });

  it.each([withField, withoutField])('passes a correct history, and says what is never checked', (model) => {
    const summary = expect.stringContaining('does not check the results of submit') as string;
    expect(check(model, ...ONCE, ['claim', null, null])).toMatchObject({ valid: true, summary });
  });

  it('lets no value be found under a key that was never written', () => {
    const store = byAnswers<Entries>('get swap', {}, (state, { f, argument }) => {
      const result = state[argument as string];
      return { state: f === 'get' ? state : { ...state, [argument as string]: true }, result };
    });
    expect(check(store, ['swap', 'x', null], ['get', 'y', true]).valid).toBe('unknown');
    expect(check(store, ['swap', 'x', true]).valid).toBe('unknown');
    expect(check(store, ['swap', 'x', null], ['get', 'y', null], ['get', 'x', true]).valid).toBe(true);
  });

  it('accepts writes that share their name with reads, or have a result only if they are refused', () => {
    const shared = byAnswers<unknown>('call', 0, (state, { argument }) =>
      argument === null ? { state, result: state } : { state: argument },
    );
    expect(check(shared, ['call', 5, 'revision 1'], ['call', null, 5]).valid).toBe(true);
    const lock = byAnswers('lock', false, (isHeld) => (isHeld ? { state: true, result: false } : { state: true }));
    expect(check(lock, ['lock', null, true], ['lock', null, false]).valid).toBe(true);
    expect(check(lock, ['lock', null, false]).valid).toBe('unknown');
  });
});

describe('a step that returns false or null', () => {
  it.each([false, null])('does not pass a job that is claimed twice, if it refuses with %s', (no) => {
    const model = bySteps<unknown[]>('submit claim', [], (jobs, { f, argument, result }) => {
      if (f === 'submit') return [...jobs, argument];
      return jobs[0] === result ? jobs.slice(1) : no;
    });
    const withheld = { valid: 'unknown', summary: expect.stringContaining(`returned ${no}`) as string };
    expect(check(model, ...TWICE)).toMatchObject(withheld);
    expect(check(model, ...TWICE, ...ONCE)).toMatchObject(withheld);
    expect(check(model, ...ONCE).valid).toBe(true);
  });

  it.each([
    [null, null],
    [false, false],
    [0, null],
  ])('does not pass a stale read of a register that starts as %s, and refuses with %s', (initial, no) => {
    const model = bySteps<unknown>('write read', initial, (state, { f, argument, result }) => {
      if (f === 'write') return argument;
      return state === result ? state : no;
    });
    expect(check(model, ['write', true, null], ['read', null, initial]).valid).toBe('unknown');
  });

  it.each([false, null])('is noticed if only some operations refuse with %s', (no) => {
    const model = bySteps('lock peek', { isHeld: false }, (state, { f, result }) => {
      if (f === 'peek') return state.isHeld === result ? state : undefined;
      return state.isHeld ? no : { isHeld: true };
    });
    expect(check(model, ['peek', null, false], ['lock', null, null], ['lock', null, null]).valid).toBe('unknown');
  });

  it('is noticed in a pair, as Porcupine returns it', () => {
    const model = bySteps<unknown>('read', 0, (state, { result }) => [state === result, state]);
    expect(check(model, ['read', null, 1]).valid).toBe('unknown');
  });

  it.each([0, null, true, 'text'])('is a state of a register that starts as %s', (initial) => {
    const model = bySteps<unknown>('write read remove', initial, (state, { f, argument, result }) => {
      if (f === 'write') return argument;
      if (f === 'remove') return state === argument ? null : state;
      return state === result ? state : undefined;
    });
    for (const value of [false, null]) {
      expect(checkerVerdict(check(model, ['write', value, null]))).toBe(true);
      expect(checkerVerdict(check(model, ['write', value, null], ['read', null, value]))).toBe(true);
      expect(check(model, ['write', value, null], ['read', null, 7]).valid).toBe(false);
    }
    expect(check(model, ['write', 3, null], ['remove', 3, null], ['read', null, null]).valid).toBe(true);
  });

  it('is the beginning of a list', () => {
    const model = bySteps<unknown[]>('push size', [], (list, { f, argument, result }) => {
      if (f === 'push') return [...list, argument];
      return list.length === result ? list : undefined;
    });
    expect(check(model, ['push', false, null], ['push', 1, null], ['size', null, 2]).valid).toBe(true);
  });

  it('is a state of a lock', () => {
    const model = bySteps('lock unlock', false, (isHeld, { f }) => (isHeld === (f === 'lock') ? undefined : !isHeld));
    expect(check(model, ['lock', null, null], ['unlock', null, null], ['lock', null, null]).valid).toBe(true);
  });
});

describe('a step that wraps its next state', () => {
  type Take = { readonly argument: unknown; readonly known: boolean; readonly result: unknown };
  const fits = (left: number, { known, result }: Take): boolean => !known || result === left - 1;
  const take = (left: number): Call => ['take', 1, left];

  it.each<[string, (left: number, op: Take) => unknown]>([
    ['a list', (left, op) => (fits(left, op) ? [left - 1] : [])],
    [
      'a list, and sometimes refuses',
      (left, op) => (left === 0 || op.result === -1 ? undefined : [op.result].filter(() => fits(left, op))),
    ],
    ['a flag', (left, op) => ({ ok: fits(left, op), state: left - 1 })],
    ['other fields', (left, op) => ({ legal: fits(left, op), next: left - 1 })],
  ])('passes no history, if it returns %s', (_, step) => {
    const { valid, summary } = check(bySteps('take', 10, step), take(9), take(9));
    expect(valid).toBe('unknown');
    expect(summary).toContain('anyOf(states)');
  });

  it('does not blame the system', () => {
    const model = bySteps('take', 10, (left, op) =>
      typeof left === 'number' && fits(left, op) ? [left - 1] : undefined,
    );
    expect(check(model, take(9), take(8)).valid).toBe('unknown');
  });

  it('may have a list of possible states as its state', () => {
    const model = bySteps<number | number[]>('take', 10, (lefts, op) => {
      const nexts = [lefts].flat().flatMap((left) => (fits(left, op) ? left - 1 : []));
      return nexts.length === 0 ? undefined : nexts;
    });
    expect(check(model, take(9), take(8)).valid).toBe(true);
    expect(check(model, take(9), take(9)).valid).toBe(false);
  });

  it('may have the fields ok and state in its state', () => {
    const model = bySteps('take', { ok: true, state: 10 }, ({ state }, op) =>
      fits(state, op) ? { ok: false, state: state - 1 } : undefined,
    );
    expect(check(model, take(9), take(8)).valid).toBe(true);
    expect(check(model, take(9), take(9)).valid).toBe(false);
  });
});

describe('a model that modifies its state', () => {
  const stack = byAnswers<unknown[]>('push pop', [], (state, { f, argument }) => {
    if (f === 'pop') return { state, result: state.pop() ?? null };
    state.push(argument);
    return { state };
  });
  const pushes = ['a', 'b'].map((value, n) => ({ f: 'push', value, result: null, start: n, end: 5 + n }));

  it.each([
    [['a', 'b'], true],
    [['b', 'a'], true],
    [['b', 'b'], false],
  ])('still gets the right verdict on the pops %j', (results, valid) => {
    const pops = results.map((result, n) => ({ f: 'pop', value: null, result, start: 10 + 2 * n, end: 11 + 2 * n }));
    expect(checkLinearizable([...pushes, ...pops], stack).valid).toBe(valid);
  });

  it('is noticed in an operation that first occurs late', () => {
    const late = byAnswers<unknown[]>('push pop', [], (state, { f, argument }) =>
      f === 'push' ? { state: [...state, argument] } : { state, result: state.pop() ?? null },
    );
    const early = Array.from({ length: 400 }, (_, n): Call => ['push', n, null]);
    expect(check(late, ...early, ['pop', null, 399], ['pop', null, 398]).valid).toBe(true);
    expect(check(late, ...early, ['pop', null, 399], ['pop', null, 399]).valid).toBe(false);
  });

  it('gets copies of its arguments too', () => {
    const taking = byAnswers<unknown>('put get', null, (state, { f, argument }) =>
      f === 'put' ? { state: (argument as unknown[]).pop(), result: true } : { state, result: state },
    );
    expect(check(taking, ['put', [1, 2], true], ['get', null, 2]).valid).toBe(true);
  });

  it('is refused if the state cannot be copied', () => {
    const set = defineModel({
      ...partsOf('add', new Set()),
      key: (state) => JSON.stringify([...state]),
      apply: (state, { argument }) => ({ state: state.add(argument) }),
    });
    expect(() => check(set, ['add', 1, null])).toThrow('the model own modifies its state or its argument in add');
  });
});

describe('a slip in a model is not blamed on the system', () => {
  it.each([
    ['returned a promise for get', async (state) => ({ state, result: 1 })],
    ['returned no field "state" for get', (state) => [state, 1]],
    ['returned no field "state" for get', () => ({ result: 1 })],
    ['returned the unknown field "output" for get', (state) => ({ state, output: 2 })],
    ['returned a boolean for get', () => false],
    ['gave a Promise as the result of get', (state) => ({ state, result: Promise.resolve(1) })],
    ['gave a Set as the result of get', (state) => ({ state, result: new Set([1]) })],
  ] as [string, (state: number) => unknown][])('if it %s', (message, apply) => {
    const model = byAnswers('get', 0, apply as ModelByAnswers<number>['apply']);
    expect(() => check(model, ['get', null, 1])).toThrow(message);
  });

  it('if its key returns nothing', () => {
    const model = defineModel({ ...partsOf('get', 0), key: () => undefined as never, apply: (state) => ({ state }) });
    expect(() => check(model, ['get', null, 1])).toThrow('the function key of the model own returned nothing');
  });
});
