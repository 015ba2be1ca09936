import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { operationsOf, historyOf } from './testing/arbitrary.js';
import { checkerVerdict } from './testing/checker-verdict.js';
import { queueMachine } from './testing/machines.js';
import {
  checkLinearizable,
  checkLinearizableParallel,
  checkPromise,
  counterModel,
  defineModel,
  Recorder,
  registerModel,
  type GivenHistory,
  type HistoryEvent,
  type HistoryOperation,
} from './library.js';
import { checkOperations } from './linearizable/index.js';

const READ_STALE: readonly HistoryOperation[] = [
  { f: 'write', value: 1, start: 0, end: 1 },
  { f: 'read', result: 0, start: 2, end: 3 },
];

describe('checkLinearizable', () => {
  it('returns the positions of conflicting operations and a structured explanation', () => {
    const { valid, anomalies, explained, findings } = checkLinearizable(READ_STALE.toReversed(), registerModel, {
      initial: 0,
    });
    expect(valid).toBe(false);
    expect(anomalies.map(({ at }) => at.toSorted())).toEqual([[0, 1]]);
    expect(explained[0]?.operations.map(({ call, begin }) => [call, begin])).toEqual([
      ['write 1', 0],
      ['read 0', 2],
    ]);
    expect(findings[0]?.counterexample).toHaveLength(2);
  });

  it('returns the same verdict for events and for operations in any order', () => {
    fc.assert(
      fc.property(
        historyOf(queueMachine('unique'), { maxOps: 8, processes: 3, edited: true }),
        fc.infiniteStream(fc.nat()),
        (ops, keys) => {
          const paired = operationsOf(ops);
          const expected = checkOperations(paired, 'fifo-queue', {
            timeLimitMs: 600_000,
            memoryLimitBytes: 2 ** 29,
          }).valid;
          const shuffled = paired
            .map(({ invoke, completion }) => ({
              order: Number(keys.next().value),
              item: operation(invoke, completion),
            }))
            .sort((a, b) => a.order - b.order)
            .map(({ item }) => item);
          const options = { initial: null, asRecorded: true, allowUnknown: true };
          for (const history of [ops as readonly HistoryEvent[], shuffled])
            expect(checkerVerdict(checkLinearizable(history, 'fifo-queue', options))).toBe(expected);
        },
      ),
      { numRuns: 300 },
    );
  });

  it('treats touching operations as concurrent and those without an end as unknown', () => {
    const touching = [
      { f: 'write', value: 1, start: 0, end: 2 },
      { f: 'read', result: null, start: 2, end: 3 },
    ];
    expect(checkLinearizable(touching, registerModel).valid).toBe(true);
    const pending = [
      { f: 'write', value: 1, start: 0 },
      { f: 'read', result: null, start: 5, end: 6 },
      { f: 'read', result: 1, start: 7, end: 8 },
    ];
    expect(checkLinearizable(pending, registerModel).valid).toBe(true);
    expect(
      checkLinearizable([{ f: 'write', value: 1, start: 0, end: 9, type: 'fail' }, ...pending.slice(1)], registerModel)
        .valid,
    ).toBe(false);
  });

  it.each([
    [1, 'w'],
    ['1', 1],
    ['worker-1', 'worker-2'],
    ['a', 'b'],
  ])('checks named clients: %j and %j', (one, other) => {
    const write = (process: number | string, value: number): readonly HistoryEvent[] => [
      { process, type: 'invoke', f: 'write', value },
      { process, type: 'ok', f: 'write' },
    ];
    const read = (process: number | string, value: number): readonly HistoryEvent[] => [
      { process, type: 'invoke', f: 'read' },
      { process, type: 'ok', f: 'read', value },
    ];
    const nemesis: readonly HistoryEvent[] = [
      { process: 'nemesis-1', type: 'invoke', f: 'start' },
      { process: 'nemesis-1', type: 'ok', f: 'start' },
    ];
    expect(
      checkLinearizable([...write(one, 1), ...write(other, 2), ...nemesis, ...read(one, 1)], registerModel),
    ).toMatchObject({ valid: false, anomalies: [{ kind: 'stale-read', at: [0, 1, 2, 3, 6, 7] }] });
    expect(
      checkLinearizable([...write(one, 1), ...write(other, 2), ...nemesis, ...read(one, 2)], registerModel).valid,
    ).toBe(true);
    expect(
      checkPromise('sequential', [...write(one, 1), ...write(one, 2), ...read(other, 2), ...read(other, 1)]).valid,
    ).toBe(false);
  });

  it('separates keys, ignores processes that are not clients, and passes no empty history', async () => {
    const keyed = READ_STALE.map((item, i) => ({ ...item, key: i }));
    expect(checkLinearizable(keyed, registerModel, { initial: 0 }).valid).toBe(true);
    expect(
      checkLinearizable(
        [
          { process: 'nemesis', type: 'info', f: 'start' },
          { process: 0, type: 'invoke', f: 'read' },
          { process: 0, type: 'ok', f: 'read' },
        ],
        registerModel,
      ).valid,
    ).toBe(true);
    expect(() => checkLinearizable([], registerModel)).toThrow('the history contains no client operation');
    expect((await checkLinearizableParallel(READ_STALE, registerModel, { initial: 0 })).valid).toBe(false);
  });

  const light = { name: 'light', operations: { toggle: 'null -> whether it is on' }, init: () => false };
  const toggled = (result: boolean, start: number): HistoryOperation => ({
    f: 'toggle',
    result,
    start,
    end: start + 1,
  });

  it('accepts a custom model, defined by answers or by steps', () => {
    const byAnswers = defineModel({ ...light, apply: (on: boolean) => ({ state: !on, result: !on }) });
    const bySteps = defineModel({
      ...light,
      step: (on: boolean, { result }) => (result === undefined || result === !on ? !on : undefined),
    });
    for (const model of [byAnswers, bySteps]) {
      expect(checkLinearizable([toggled(true, 0), toggled(false, 2)], model).valid).toBe(true);
      expect(checkLinearizable([toggled(true, 0), toggled(true, 2)], model).valid).toBe(false);
      expect(checkLinearizable([toggled(true, 0), { f: 'toggle', start: 1 }, toggled(true, 4)], model).valid).toBe(
        true,
      );
    }
  });

  it('rejects states that it cannot distinguish', () => {
    const model = defineModel({ ...light, init: () => new Set<number>(), apply: (state: Set<number>) => ({ state }) });
    expect(() => checkLinearizable([toggled(true, 0)], model)).toThrow(
      /the model light: its state contains a value that cannot be compared: a Set/,
    );
  });

  it.each<readonly [string, unknown, unknown, RegExp]>([
    ['no array', { a: 1 }, 'register', /^history: expected an array of events or of operations, found an object/],
    ['null', [null], 'register', /^event 0: expected an object, found null/],
    [
      'no type',
      [{ process: 0, f: 'read' }],
      'register',
      /^event 0: type: expected invoke, ok, fail or info, found nothing/,
    ],
    [
      'no process',
      [{ type: 'invoke', f: 'read' }],
      'register',
      /^event 0: process: expected a whole number from 0 up, found nothing/,
    ],
    ['names alone', [{ process: 'a', type: 'invoke', f: 'read' }], 'register', /^event 0: process: "a" is a name/],
    [
      'no name',
      [{ process: 0, type: 'invoke' }],
      'register',
      /^event 0: f: expected the name of an operation, found nothing/,
    ],
    [
      'a completion alone',
      [{ process: 0, type: 'ok', f: 'read' }],
      'register',
      /^event 0: completion \(ok read\) of process 0 without an invocation/,
    ],
    [
      'another completion',
      [
        { process: 0, type: 'invoke', f: 'read' },
        { process: 0, type: 'ok', f: 'write' },
      ],
      'register',
      /^event 1: process 0 completes write, but it invoked read/,
    ],
    [
      'a mixture',
      [{ process: 0, type: 'invoke', f: 'read' }, ...READ_STALE],
      'register',
      /^event 1: has a start, but event 0 has none/,
    ],
    ['no start', [...READ_STALE, { f: 'read' }], 'register', /^operation 2: start: expected a number, found nothing/],
    ['a bigint', [{ f: 'read', start: 1n }], 'register', /^operation 0: start: expected a number, found the bigint 1/],
    [
      'time that goes back',
      [{ f: 'read', start: 2, end: 1 }],
      'register',
      /^operation 0: it ends \(1\) before it starts \(2\)/,
    ],
    [
      'a result without end',
      [{ f: 'read', start: 2, result: 7 }],
      'register',
      /^operation 0: it has a result, but no end/,
    ],
    ['ok without end', [{ f: 'read', start: 2, type: 'ok' }], 'register', /^operation 0: it is ok, but has no end/],
    [
      'a process here and there',
      [
        { f: 'read', start: 2, process: 1 },
        { f: 'read', start: 2 },
      ],
      'register',
      /^operation 1: has no process, but 1 of 2/,
    ],
    [
      'a Map',
      [{ f: 'write', value: { a: [new Map()] }, start: 2 }],
      'register',
      /^operation 0: value: a Map is not JSON data/,
    ],
    ['NaN', [{ f: 'write', value: NaN, start: 2 }], 'register', /^operation 0: value: NaN is not JSON data/],
    [
      'an object for a key',
      [{ f: 'read', key: {}, start: 2 }],
      'register',
      /^operation 0: key: expected a string or a number, found \{\}/,
    ],
    [
      'another operation',
      [...READ_STALE, { f: 'pop', start: 9 }],
      registerModel,
      /^operation 2: the model register has no operation "pop"/,
    ],
    ['no such model', [], 'regster', /^there is no model "regster"/],
    ['no model', [], undefined, /^a model needs a name/],
    ['half a model', [], { name: 'x', operations: {} }, /^the model x needs the function init\(\)/],
  ])('says what is wrong, where, and what to do: %s', (_, history, model, message) => {
    const check = (): unknown => checkLinearizable(history as GivenHistory, model as string);
    expect(check).toThrow(message);
    expect(check).toThrow(
      expect.objectContaining({ name: 'FaultlineError', hint: expect.stringMatching(/./) as string }),
    );
  });

  it('rejects invalid limits', () => {
    expect(() => checkLinearizable([], registerModel, { timeLimitMs: -1 })).toThrow(
      /timeLimitMs: expected a number above 0/,
    );
  });
});

it('treats bigints as numbers', () => {
  const write = { f: 'write', value: 9007199254740993n, start: 1, end: 2 };
  const validWith = (result: unknown): unknown =>
    checkLinearizable([write, { f: 'read', result, start: 3, end: 4 }], 'register').valid;
  expect([9007199254740993n, 9007199254740992n, 9007199254740992].map(validWith)).toEqual([true, false, false]);
});

describe('checkPromise', () => {
  it('checks sessions and requires processes', () => {
    const sessions = READ_STALE.map((item, process) => ({ ...item, process }));
    expect(checkPromise('sequential', sessions, { initial: 0 }).valid).toBe(true);
    expect(
      checkPromise(
        'read-your-writes',
        sessions.map((item) => ({ ...item, process: 0 })),
        { initial: 0 },
      ),
    ).toMatchObject({ valid: false, anomalies: [{ at: [0, 1] }] });
    expect(() => checkPromise('sequential', READ_STALE)).toThrow(/operation 0: it has no process/);
    expect(() => checkPromise('eventual' as 'cache', [])).toThrow(/there is no promise "eventual"/);
  });
});

describe('Recorder', () => {
  it('records an error as unknown unless it proves that nothing happened', async () => {
    const recorder = new Recorder();
    const refuse = (): never => {
      throw new Error('full');
    };
    expect(await recorder.run(0, 'read', null, () => 7, { key: 'k' })).toBe(7);
    await expect(recorder.run(0, 'write', 1, refuse)).rejects.toThrow('full');
    await expect(
      recorder.run(0, 'write', 2, refuse, { isFailure: (error) => (error as Error).message === 'full' }),
    ).rejects.toThrow('full');
    expect(recorder.history.map(({ type, value, key }) => [type, value, key])).toEqual([
      ['invoke', null, 'k'],
      ['ok', 7, 'k'],
      ['invoke', 1, undefined],
      ['info', 1, undefined],
      ['invoke', 2, undefined],
      ['fail', 2, undefined],
    ]);
  });
});

function operation(
  invoke: { readonly f: string; readonly value: unknown; readonly index: number },
  completion: { readonly type: string; readonly value: unknown; readonly index: number } | undefined,
): HistoryOperation {
  const { f, value, index: start } = invoke;
  if (completion === undefined) return { f, value, start };
  const type = completion.type as 'ok' | 'fail' | 'info';
  return { f, value, start, end: completion.index, type, ...(type === 'ok' ? { result: completion.value } : {}) };
}

describe("a custom model's own algorithm", () => {
  it.each([
    [{ operations: [0], brief: 'The read is wrong.' }, 'The read is wrong.'],
    [{ operations: [0] }, 'No order of the operations explains why the system returned 5.'],
    [{ operations: [] }, 'Nothing was added.'],
  ])('gets a brief for %j', (fields, brief) => {
    const violation = { kind: 'custom', message: 'Nothing was added.', ...fields };
    const model = { ...counterModel, quick: () => ({ kind: 'invalid' as const, violation }) };
    const { anomalies } = checkLinearizable([{ f: 'read', result: 5, start: 0, end: 1 }], model);
    expect(anomalies).toMatchObject([{ kind: 'custom', message: 'Nothing was added.', brief }]);
  });
});

it('judges a copy of a built-in model by its own step, not by the algorithm of the original', () => {
  const history = (read: number) => [
    { f: 'write', value: 1, start: 0, end: 1 },
    { f: 'read', result: read, start: 2, end: 3 },
  ];
  const doubling: typeof registerModel = {
    ...registerModel,
    step: (state, op) => (op.f === 'write' ? 2 * (op.argument as number) : registerModel.step(state, op)),
  };
  expect([1, 2].map((read) => checkLinearizable(history(read), doubling).valid)).toEqual([false, true]);
});
