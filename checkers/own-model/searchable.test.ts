import { describe, expect, it } from 'vitest';
import { Random, type ModelOp } from '../../src/internal.js';
import {
  anyOf,
  checkLinearizable,
  checkLinearizableParallel,
  defineModel,
  wrong,
  type AnyModel,
  type HistoryOperation,
  type ModelByAnswers,
  type ModelBySteps,
} from '../library.js';
import { checkerVerdict } from '../testing/checker-verdict.js';

type Call = readonly [f: string, value: unknown, result?: unknown];
type Parts<S> = Omit<ModelByAnswers<S>, 'name' | 'operations'> | Omit<ModelBySteps<S>, 'name' | 'operations'>;

/** A call without a result has timed out. */
const historyOf = (calls: readonly Call[]): readonly HistoryOperation[] =>
  calls.map(([f, value, result], n) => ({
    f,
    value,
    start: 2 * n,
    ...(result !== undefined && { result, end: 2 * n + 1 }),
  }));
const check = (model: AnyModel, ...calls: readonly Call[]) => checkLinearizable(historyOf(calls), model);
const modelOf = <S>(names: string, parts: Parts<S>): AnyModel =>
  defineModel<S>({ name: 'own', operations: Object.fromEntries(names.split(' ').map((f) => [f, ''])), ...parts });

describe('anyOf', () => {
  const without = (jobs: readonly unknown[], taken: unknown) => jobs.filter((job) => job !== taken);
  const bySteps = modelOf<readonly unknown[]>('take list', {
    init: () => ['a', 'b', 'c'],
    observes: ({ f }) => f === 'list',
    step(jobs, { f, known, result }) {
      if (f === 'list') return !known || String(result) === String(jobs) ? jobs : undefined;
      return anyOf(jobs.filter((job) => !known || job === result).map((job) => without(jobs, job)));
    },
  });
  const byAnswers = modelOf<readonly unknown[]>('take list', {
    init: () => ['a', 'b', 'c'],
    apply: (jobs, { f }) =>
      f === 'list'
        ? { state: jobs, result: jobs }
        : anyOf(jobs.map((job) => ({ state: without(jobs, job), result: job }))),
  });

  it.each([bySteps, byAnswers])('lets an unanswered call take any one item', async (model) => {
    const lost: readonly Call[] = [
      ['take', null],
      ['list', null, ['a', 'c']],
    ];
    expect(check(model, ...lost, ['take', null, 'c'])).toMatchObject({
      valid: true,
      summary: expect.not.stringContaining('hint') as string,
    });
    expect(check(model, ...lost, ['list', null, ['a', 'b']]).valid).toBe(false);
    expect((await checkLinearizableParallel(historyOf([...lost, ['take', null, 'b']]), model)).valid).toBe(false);
  });

  describe('with thousands of states', () => {
    const lottery = modelOf('draw look', {
      init: () => -1,
      step(drawn, { f, result }) {
        if (f === 'draw') return anyOf(Array.from({ length: 3000 }, (_, n) => n));
        return drawn === result ? drawn : undefined;
      },
    });
    const drawing = (result: number, key = 'a') =>
      historyOf([
        ['draw', null, null],
        ['look', null, result],
      ]).map((operation) => ({ ...operation, key }));

    it('considers all of them', () => {
      expect([0, 2999, 3000].map((n) => checkLinearizable(drawing(n), lottery).valid)).toEqual([true, true, false]);
    });

    it('blames no answer if they do not fit the memory limit', () => {
      const validWith = (n: number) => checkLinearizable(drawing(n), lottery, { memoryLimitBytes: 2 ** 20 }).valid;
      expect(validWith(0)).toBe(true);
      expect(() => validWith(2999)).toThrow('do not fit the memory limit');
    });

    it('still finds the violation of another key', () => {
      const history = [...drawing(2999), ...drawing(5, 'b').slice(1)];
      const { anomalies } = checkLinearizable(history, lottery, { memoryLimitBytes: 2 ** 20 });
      expect(anomalies).toMatchObject([{ key: 'b', at: [2] }]);
    });
  });

  it('gives several initial states', () => {
    const coin = modelOf('look', { init: () => anyOf([0, 1]), apply: (side) => ({ state: side, result: side }) });
    expect(check(coin, ['look', null, 1], ['look', null, 1]).valid).toBe(true);
    expect(check(coin, ['look', null, 1], ['look', null, 0]).valid).toBe(false);
  });
});

describe('a random model with several next states', () => {
  const RESULTS = 2;
  interface Timed extends HistoryOperation {
    readonly value: number;
    readonly start: number;
    readonly end?: number;
  }

  /** By operation and state, the pairs of a next state and a result. */
  function tableOf(random: Random, states: number): (readonly [number, number])[][][] {
    return Array.from({ length: 4 }, () => {
      const kind = random.pick(['observes', 'overwrites', 'any', 'any']);
      const written = [random.int(states), random.int(states)];
      return Array.from({ length: states }, (_, state) => {
        if (kind === 'overwrites') return written.flatMap((next) => [[next, 0] as const, [next, 1] as const]);
        const pair = () => [kind === 'observes' ? state : random.int(states), random.int(RESULTS)] as const;
        return Array.from({ length: random.pick([0, 1, 1, 2, 2, 3]) }, pair);
      });
    });
  }

  /** Follows one state at a time, so it shares nothing with the checker's sets of states. */
  function hasOrder(left: readonly Timed[], state: number, nexts: (state: number, op: ModelOp) => number[]): boolean {
    if (left.every(({ end }) => end === undefined)) return true;
    return left.some((call) => {
      if (left.some(({ end = Infinity }) => end < call.start)) return false;
      const op = { f: 'call', argument: call.value, known: call.end !== undefined, result: call.result };
      const rest = left.filter((other) => other !== call);
      return nexts(state, op).some((next) => hasOrder(rest, next, nexts));
    });
  }

  it.each(['no hints', 'hints that may be wrong', 'a constant key'])(
    'agrees with brute force, given %s',
    (extra) => {
      const CASES = 400;
      let invalid = 0;
      for (let seed = 0; seed < CASES; seed++) {
        const random = Random.fromSeed(seed);
        const table = tableOf(random, 2 + random.int(3));
        const nexts = (state: number, { argument, known, result }: ModelOp): number[] =>
          table[argument as number]![state]!.filter(([, given]) => !known || given === result).map(([next]) => next);
        const history = Array.from({ length: 3 + random.int(5) }, (_, n): Timed => {
          const call = { f: 'call', value: random.int(table.length), start: 4 * n };
          return random.int(5) === 0
            ? call
            : { ...call, result: random.int(RESULTS), end: 4 * (n + random.int(3)) + 1 };
        });
        const hint = () => {
          const holds = table.map(() => random.int(3) === 0);
          return ({ argument }: ModelOp): boolean => holds[argument as number]!;
        };
        const isHopeless = hint();
        const model = modelOf<Set<number>>('call', {
          init: () => new Set([0]),
          key: (state) => (extra === 'a constant key' ? '' : [...state].join()),
          step: ([state], op) => anyOf(nexts(state!, op).map((next) => new Set([next]))),
          ...(extra.startsWith('hints') && {
            ...(random.int(2) === 0 && { observes: hint() }),
            ...(random.int(2) === 0 && { overwrites: hint() }),
            ...(random.int(2) === 0 && { leadsTo: (state, op) => state.has(0) || !isHopeless(op) }),
          }),
        });
        const expected = hasOrder(history, 0, nexts);
        const result = checkLinearizable(history, model, { explain: seed % 8 === 0, allowUnknown: true });
        expect(checkerVerdict(result), `seed ${seed}`).toBe(expected);
        if (!expected) invalid++;
      }
      expect(invalid).toBeGreaterThan(CASES / 10);
      expect(invalid).toBeLessThan(0.9 * CASES);
    },
    120_000,
  );
});

describe('wrong', () => {
  const tickets = (reason: string) =>
    modelOf<readonly unknown[]>('close', {
      init: () => [],
      step: (closed, { argument }) => (closed.includes(argument) ? wrong(reason) : [...closed, argument]),
    });
  const TWICE: readonly Call[] = [
    ['close', 7, true],
    ['close', 7, true],
  ];

  it('gives the headline of the finding', () => {
    const [finding] = check(tickets('ticket {0} is already closed'), ...TWICE).anomalies;
    expect(finding?.brief).toBe('The system answered close 7 with true: ticket {0} is already closed.');
    expect(finding?.message).toContain('ticket {0} is already closed');
  });

  it('is the whole headline if it is long', () => {
    const reason = 'The ticket is closed, '.repeat(5) + 'really.';
    expect(check(tickets(reason), ...TWICE).anomalies[0]?.brief).toBe(reason);
  });

  it('gives a reason for each state that was possible', () => {
    const die = modelOf('roll look', {
      init: () => 0,
      step(side, { f, result }) {
        if (f === 'roll') return anyOf([1, 2]);
        return side === result ? side : wrong(`it shows ${side}`);
      },
    });
    const [finding] = check(die, ['roll', null, null], ['look', null, 3]).anomalies;
    expect(finding?.brief).toBe('The system answered look with 3: it shows 1; or it shows 2.');
  });

  it('works in apply', () => {
    const lock = modelOf('lock', {
      init: () => false,
      apply: (held) => (held ? wrong('it is held') : { state: true }),
    });
    expect(check(lock, ['lock', null, null], ['lock', null, null]).anomalies[0]?.brief).toContain('it is held');
  });
});

describe('a large integer', () => {
  const BIG = 10n ** 18n;
  const account = (add: (balance: number, amount: number) => unknown) =>
    modelOf<unknown>('deposit read', {
      init: () => 0,
      apply: (state, { f, argument }) =>
        f === 'read' ? { state, result: state } : { state: add(state as number, argument as number), result: null },
    });
  const deposits = (first: unknown, read: unknown): readonly Call[] => [
    ['deposit', first, null],
    ['deposit', 2, null],
    ['read', null, read],
  ];

  it.each([BIG + 1n, BIG, 1e18, Number.MAX_SAFE_INTEGER])('is not rounded in a sum with %s', (first) => {
    const exact = account((balance, amount) => BigInt(balance) + BigInt(amount));
    expect(check(exact, ...deposits(first, BigInt(first) + 2n)).valid).toBe(true);
    expect(check(exact, ...deposits(first, BigInt(first) + 1n)).valid).toBe(false);
    for (const model of [account((a, b) => a + b), account((a, b) => a + Number(b)), account((a, b) => a - -b)])
      expect(() => check(model, ...deposits(first, first))).toThrow(/BigInt/);
  });

  it('is compared exactly, also inside other values', () => {
    const ids = modelOf<number>('next last', {
      init: () => 0,
      step(last, { f, result }) {
        const { id } = result as { id: number };
        return (f === 'next' ? id > last : id === last) ? id : undefined;
      },
    });
    const next = (id: bigint): Call => ['next', null, { id }];
    expect(check(ids, next(BIG), next(BIG + 1n), ['last', null, { id: BIG + 1n }]).valid).toBe(true);
    expect(check(ids, next(BIG + 2n), next(BIG + 1n)).valid).toBe(false);
  });
});

describe('a key that merges different states', () => {
  class Cell {
    readonly #value: unknown;
    constructor(value: unknown) {
      this.#value = value;
    }
    get value(): unknown {
      return this.#value;
    }
  }
  const register = <S>(stateOf: (value: unknown) => S, valueOf: (state: S) => unknown) =>
    modelOf<S>('put get', {
      init: () => stateOf(null),
      key: (state) => JSON.stringify(state),
      apply: (state, { f, argument }) =>
        f === 'put' ? { state: stateOf(argument), result: null } : { state, result: valueOf(state) },
    });

  it.each([
    [
      'a Map',
      register(
        (value) => new Map([['x', { value }]]),
        (map) => map.get('x')?.value,
      ),
    ],
    [
      'a Set',
      register(
        (value) => ({ set: new Set([[value]]) }),
        ({ set }) => [...set][0]?.[0],
      ),
    ],
    [
      'a private field',
      register(
        (value) => new Cell(value),
        (cell) => cell.value,
      ),
    ],
  ])('does not change the verdict on %s', (_, model) => {
    const puts = [1, 2].map((value) => ({ f: 'put', value, result: null, start: value, end: 5 + value }));
    const validWith = (result: unknown) =>
      checkLinearizable([...puts, { f: 'get', result, start: 8, end: 9 }], model).valid;
    expect([1, 2, null].map(validWith)).toEqual([true, true, false]);
  });

  it('does not hide that the model modifies its state', () => {
    const model = modelOf('add', {
      init: () => new Set(),
      key: (state) => JSON.stringify(state),
      apply: (state, { argument }) => ({ state: state.add(argument) }),
    });
    expect(() => check(model, ['add', 1, null])).toThrow('modifies its state');
  });
});

describe('a wrong hint', () => {
  it.each([
    [{ observes: () => true }, 'the hint observes is wrong for add'],
    [{ overwrites: ({ f }: ModelOp) => f === 'add' }, 'the hint overwrites is wrong for add'],
  ])('is named, and not used', (hint, remark) => {
    const counter = modelOf('add read', {
      init: () => 0,
      apply: (state, { f }) => (f === 'add' ? { state: state + 1, result: null } : { state, result: state }),
      ...hint,
    });
    const { valid, summary } = check(counter, ['add', null, null], ['add', null, null], ['read', null, 2]);
    expect(valid).toBe(true);
    expect(summary).toContain(remark);
  });
});

it('takes no flag of a model for a number in another type', () => {
  const model = modelOf('claim', { init: () => false, apply: (taken) => ({ state: true, result: !taken }) });
  const [finding] = check(model, ['claim', 1, true], ['claim', 1, true]).anomalies;
  expect(finding?.message).not.toContain('does the client');
});
