import { describe, expect, it } from 'vitest';
import {
  deadlineIn,
  FaultlineError,
  type CheckContext,
  type Checker,
  type CheckResult,
  type Verdict,
} from '../src/internal.js';
import { judge } from './combine.js';
import { checkerOf, checkers, standardCheckers } from './index.js';
import { CONTEXT, history } from './testing/script.js';

function fake(judges: Checker['judges'], valid: Verdict): Checker {
  return {
    name: `${judges}-${valid}`,
    description: '',
    judges,
    check: async (): Promise<CheckResult> => ({ valid, summary: `${judges} ${valid}`, anomalies: [] }),
  };
}

function throwing(error: unknown): Checker {
  return {
    name: 'broken',
    description: '',
    judges: 'safety',
    check: async () => {
      throw error;
    },
  };
}

const of = (...parts: readonly Checker[]): ReturnType<typeof judge> => judge(parts, history(), CONTEXT);

describe('judge', () => {
  const spin = (): never => {
    for (;;);
  };

  it.each([
    ['never returns', spin],
    ['never answers', () => new Promise<never>(() => undefined)],
  ])('stops a checker that %s', async (_, check) => {
    const deadline = { ...deadlineIn(0), graceMs: 20, limitMs: 2000 };
    const stuck = { ...fake('safety', true), name: 'stuck', check };
    expect(await judge([stuck], history(), { ...CONTEXT, deadline })).toMatchObject({
      valid: 'unknown',
      summary: 'unknown: undecided: the checker stuck had not ended within 2 s',
    });
  });

  async function contextsOfTwo(limits: Partial<CheckContext>): Promise<readonly CheckContext[]> {
    const seen: CheckContext[] = [];
    const spy: Checker = {
      ...fake('safety', true),
      check: (ops, context) => (seen.push(context), fake('safety', true).check(ops, context)),
    };
    await judge([spy, spy], history(), { ...CONTEXT, ...limits });
    return seen;
  }

  it('gives each checker what is left of a deadline, and keeps a tenth for the next', async () => {
    const deadline = deadlineIn(10_000_000, 4_000_000);
    const [first, second] = await contextsOfTwo({ timeLimitMs: 10_000_000, deadline });
    expect(first?.deadline?.graceMs).toBeLessThan(deadline.graceMs);
    expect(first?.timeLimitMs).toBeLessThanOrEqual(5_400_000);
    expect(second?.deadline).toBe(deadline);
    expect(second?.timeLimitMs).toBeLessThanOrEqual(6_000_000);
  });

  it('without a deadline, gives each checker the whole time limit and does not interrupt it', async () => {
    const [first, second] = await contextsOfTwo({});
    expect([first?.deadline?.graceMs, second?.deadline?.graceMs]).toEqual([Infinity, Infinity]);
    expect(first?.deadline?.at).toBeLessThan(second?.deadline?.at ?? 0);
  });

  it('gives a late checker a time limit that the library accepts', async () => {
    const seen = await contextsOfTwo({ deadline: { ...deadlineIn(-1), graceMs: 60_000 } });
    expect(seen.map(({ timeLimitMs }) => timeLimitMs)).toEqual([1, 1]);
  });

  it.each([
    [['safety', true], ['liveness', true], true, undefined],
    [['safety', false], ['liveness', false], false, 'safety'],
    [['coverage', 'unknown'], ['liveness', false], false, 'liveness'],
    [['coverage', 'unknown'], ['safety', true], 'unknown', 'coverage'],
    [['coverage', 'unknown'], ['safety', 'unknown'], 'unknown', 'safety'],
    [['coverage', false], ['safety', true], 'unknown', 'coverage'],
  ] as const)('merges %j and %j to %s (%s)', async (a, b, valid, kind) => {
    expect(await of(fake(a[0], a[1]), fake(b[0], b[1]))).toMatchObject({ valid, kind });
  });

  it('says safe but stuck', async () => {
    expect((await of(fake('safety', true), fake('liveness', false))).summary).toBe(
      'invalid: safe but stuck: liveness false',
    );
  });

  it('isolates a crashed checker, which prevents a valid verdict but not an invalid one', async () => {
    const crash = throwing(new Error('oops'));
    expect(await of(crash, fake('safety', true))).toMatchObject({
      valid: 'unknown',
      crashed: ['broken'],
      outcomes: [{ status: 'crash', error: 'oops' }, { status: 'judged' }],
    });
    expect(await of(crash, fake('safety', false))).toMatchObject({ valid: false, kind: 'safety', crashed: ['broken'] });
  });

  it('rethrows usage errors', async () => {
    await expect(of(throwing(new FaultlineError('x', 'wrong model', { kind: 'usage' })))).rejects.toThrow(
      'wrong model',
    );
  });

  const GOOD = { valid: false, summary: 'bad', anomalies: [{ kind: 'bad', message: 'Bad.', ops: [0] }] };
  const returning = (result: unknown): Checker => ({
    ...fake('safety', true),
    name: 'mine',
    check: async () => result as CheckResult,
  });

  it.each([
    [undefined, 'the result is invalid'],
    [{ ...GOOD, valid: 'yes' }, 'valid is invalid (expected true, false or "unknown")'],
    [{ valid: true, summary: 'fine' }, 'anomalies is missing'],
    [{ ...GOOD, anomalies: [{ kind: 'bad', message: 'Bad.' }] }, 'anomalies.0.ops is missing'],
  ])('treats the malformed result %j as a crash, and names the checker and the field', async (result, flaw) => {
    const { valid, outcomes } = await of(returning(result));
    const error = expect.stringContaining(`the checker mine returned a malformed result: ${flaw}`) as string;
    expect([valid, outcomes]).toMatchObject(['unknown', [{ status: 'crash', error }]]);
  });

  const finding = (more: object) => ({ anomalies: [{ ...GOOD.anomalies[0], ...more }] });

  it.each([
    [finding({ edges: [{ from: 0, to: 1 }, [1, 2]] }), 'anomalies.0.edges.0.reason is missing'],
    [finding({ culprit: 'n1', key: null }), 'anomalies.0.key is invalid'],
    [finding({ ops: [undefined, 0, undefined] }), 'anomalies.0.ops.0 is invalid'],
    [{ reason: 'too slow' }, 'reason is invalid'],
    [{ figures: [{ label: 'share', value: NaN }] }, 'figures.0.value is invalid (expected a finite number'],
    [{ details: [1] }, 'details is invalid'],
  ])('treats a result with %j as a crash too, and names the field', async (more, flaw) => {
    const { valid, outcomes } = await of(returning({ ...GOOD, ...more }));
    const error = expect.stringContaining(`the checker mine returned a malformed result: ${flaw}`) as string;
    expect([valid, outcomes]).toMatchObject(['unknown', [{ status: 'crash', error }]]);
  });

  it('accepts undefined for an optional field, further fields, and any details', async () => {
    const anomalies = [{ ...GOOD.anomalies[0], key: undefined, mine: 1 }];
    expect((await of(returning({ ...GOOD, anomalies, reason: undefined, details: { a: new Set() } }))).valid).toBe(
      false,
    );
  });
});

describe('the registry of checkers', () => {
  it('creates checkers by name and rejects unknown names and options', () => {
    expect(checkerOf({ checker: 'linearizable', options: { model: 'register', init: null } }).name).toBe(
      'linearizable',
    );
    for (const [name, make] of Object.entries(checkers))
      if (name !== 'linearizable')
        expect(make(name === 'isolation' ? { model: 'list-append' } : undefined).name.split('/')[0]).toBe(name);
    expect(() => checkerOf({ checker: 'linear' })).toThrow(/no checker "linear"/);
    expect(() => checkerOf({ checker: 'append', options: { speed: 1 } })).toThrow(/checker append/);
    expect(() => checkerOf({ checker: 'linearizable' })).toThrow(/checker linearizable: model/);
    expect(standardCheckers.map(({ name }) => name)).toEqual(['stats', 'liveness', 'coverage']);
  });
});
