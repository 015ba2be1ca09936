import { describe, expect, it } from 'vitest';
import { HELD } from '../../../src/history/holds.js';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { AppTest } from '../../../src/plugin/app-tests.js';
import type { CheckContext } from '../../../src/plugin/checker.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import type { TestResult } from '../../../runner/store/app-tests.js';
import { holdIn } from '../../../runner/store/testing/stepped-tests.js';
import { readAppFile } from '../../file.js';
import { STEPPED, type HeldNote } from '../../stepping/notes.js';
import { checkerOf } from '../checker.js';

const FAULT_S = 500;
const FINAL_S = 1000;
const SETTLE_S = 30;

/**
 * Calls such as `a1 b2|a3=409`: the action and its n, perhaps a status, `cut` or `refused`, and a bar between those
 * that overlap. Each round is read at once, and twice when the run ends. `states` gives these reads, and its last item
 * repeats.
 */
interface Round {
  readonly calls: string;
  readonly states: readonly unknown[];
  readonly atS?: number;
  readonly ids?: readonly number[];
  readonly method?: string;
  readonly writes?: number;
  /** Makes it a stepped round. */
  readonly held?: Pick<HeldNote, 'kind' | 'crashed'>;
}

function eventsOf(round: Round, position: number, isSuspect: boolean, waitS: number): Omit<Op, 'index'>[] {
  const { calls, states, atS = 1, ids = [], method = 'POST', writes = 1 } = round;
  const key = `test-${round.held ? 'h' : ''}${position}`;
  const pair = (f: string, n: number | null, fromS: number, toS: number, completion: object, lane = 0) => {
    const call = { process: 2 * position + lane, f, key };
    return [
      { ...call, type: 'invoke' as const, value: n, time: fromS * NS_PER_S },
      { ...call, type: 'ok' as const, value: null, time: toS * NS_PER_S, ...completion },
    ];
  };
  const volleys = calls.split(' ').filter(Boolean);
  const actions = volleys.flatMap((volley, step) =>
    volley.split('|').flatMap((call, lane) => {
      const [, f = '', n, ending = '200'] = /^([a-z]+)(\d)?(?:=(\w+))?$/.exec(call)!;
      const status = ending === 'cut' ? undefined : Number(ending.replace('refused', '200'));
      const marks = ending === 'refused' && { outcome: ending };
      const requests = Array.from({ length: writes }, () => ({ method, path: `/${f}`, node: 'n1', status, ...marks }));
      const type = status === undefined || status >= 500 ? 'info' : 'ok';
      const value = f === 'read' ? states[0] : { id: ids[step + lane] };
      return pair(f, n ? Number(n) : null, atS + step, atS + step + 0.5, { type, value, requests }, lane);
    }),
  );
  const lastS = FINAL_S + waitS + Number(isSuspect);
  const times = [atS + volleys.length, lastS - 2, lastS];
  const stateAt = (i: number): unknown => states[Math.min(i, states.length - 1)];
  const reads = times.flatMap((s, i) => pair('read', null, s, s + 0.1, { value: stateAt(i) }));
  return [...actions, ...reads, ...(round.held ? [heldNote(key, round.held, atS * NS_PER_S)] : [])];
}

function heldNote(key: string, held: NonNullable<Round['held']>, time: number): Omit<Op, 'index'> {
  const trace = { hold: { ...holdIn('test'), kind: held.kind }, statements: [], total: 0 };
  const value: HeldNote = { key, test: 'test', ...held, fromNs: time, toNs: time + NS_PER_S, trace };
  return { process: 'runner', type: 'info', f: HELD, value, time };
}

/** Returns `count` rounds of a sequence. Half of them come after the load. */
function serial(calls: string, state: unknown, count = 30, more: Partial<Round> = {}): Round[] {
  return Array.from({ length: count }, (_, i) => ({
    calls,
    states: [typeof state === 'function' ? (state as (i: number) => unknown)(i) : state],
    atS: i % 2 === 0 ? 1 : FINAL_S + 1,
    ...more,
  }));
}

interface Setting extends Partial<AppTest> {
  readonly hasFault?: boolean;
  readonly waitS?: number;
  readonly isGone?: boolean;
}

async function judged(references: readonly Round[], suspects: readonly Round[], setting: Setting = {}) {
  const { isGone = false, hasFault = false, waitS = 2 * SETTLE_S, ...test } = setting;
  const nothing = (): undefined => undefined;
  const names = [...references, ...suspects].flatMap(({ calls }) => calls.match(/\b[ab](?=\d)/g) ?? []);
  const actions = Object.fromEntries(names.map((name) => [name, nothing]));
  const file = readAppFile('app.mjs', { tests: { test: { actions, read: nothing, ...test } } });
  const notes = [
    { process: 'runner', type: 'info', f: 'phase', value: 'final', time: FINAL_S * NS_PER_S } as const,
    { process: 'runner', type: 'info', f: STEPPED, value: { cutShort: [], changed: [], settleMs: 5000 }, time: 0 },
    ...(hasFault
      ? [{ process: 'nemesis/kill', type: 'invoke', f: 'start', value: null, time: FAULT_S * NS_PER_S }]
      : []),
  ] as Omit<Op, 'index'>[];
  const events = [...references, ...suspects].flatMap((round, i) => eventsOf(round, i, i >= references.length, waitS));
  const unanswered = eventsOf({ calls: 'a1=cut', states: [], atS: 2 * FINAL_S }, 999, false, 0).slice(0, 2);
  if (isGone) events.push(...unanswered.map((op) => ({ ...op, error: { code: 'no-response' } })));
  const ops = [...events, ...notes].sort((a, b) => a.time - b.time).map((op, index) => ({ ...op, index }));
  const context = { livenessBoundMs: SETTLE_S * 1000 } as CheckContext;
  const { details } = await checkerOf(file).check(History.from(ops), context);
  return (details!['tests'] as TestResult[])[0]!;
}

const count = (n: number, more = {}) => ({ count: n, ...more });
const race = (calls: string, state: unknown, more: Partial<Round> = {}): Round => ({ calls, states: [state], ...more });
const COUNTER = [...serial('', count(0), 2), ...serial('a1', count(1)), ...serial('a1 a1', count(2))];

describe('two calls at once', () => {
  it.each([
    ['both count', 'a1|a1', 2, 'valid'],
    ['one is lost', 'a1|a1', 1, 'invalid'],
    ['a refused one does not count', 'a1|a1=409', 1, 'valid'],
    ['one with a 500 does not count', 'a1|a1=500', 1, 'valid'],
    ['one with a 500 counts', 'a1|a1=500', 2, 'valid'],
    ['one with a 500 erases the other', 'a1|a1=500', 0, 'invalid'],
  ])('%s', async (_, calls, left, verdict) => {
    expect((await judged(COUNTER, [race(calls, count(left))])).verdict).toBe(verdict);
  });

  it('must leave the whole state of one order', async () => {
    const references = [
      ...serial('', { x: 0, y: 0 }, 2),
      ...serial('a1', { x: 1, y: 1 }, 2),
      ...serial('a1 b2', { x: 2, y: 2 }),
      ...serial('b2 a1', { x: 1, y: 1 }),
    ];
    const result = await judged(references, [race('a1|b2', { x: 1, y: 2 })]);
    expect(result.text).toBe('a and b at once left a state that no serial order gives (x)');
    expect(result.states).toEqual({
      rows: ['at once', 'a, then b', 'b, then a'],
      columns: [
        { name: 'x', cells: ['1', '2', '1'] },
        { name: 'y', cells: ['2', '2', '1'] },
      ],
    });
  });

  it('get one finding for each field', async () => {
    const state = (x: number, y: number) => ({ x, y });
    const references = [
      ...serial('', state(0, 0), 2),
      ...serial('a1', state(1, 1), 2),
      ...serial('a1 a1', state(2, 2)),
    ];
    const suspects = [state(1, 2), state(1, 2), state(2, 1), state(1, 1)].map((left) => race('a1|a1', left));
    const result = await judged(references, suspects);
    expect([result, ...result.others!].map(({ states }) => states?.columns[0]?.name)).toEqual(['x', 'y']);
    expect(result.failedRounds).toBe(4);
    expect((await judged(references, suspects, { ignore: 'x' })).others).toBeUndefined();
  });

  it('only get a warning if they make several writes', async () => {
    const result = await judged(COUNTER, [race('a1|a1', count(2)), race('a1|a1', count(1), { writes: 2 })]);
    expect(result.verdict).toBe('valid');
    expect(result.warning).toContain('which is no failure, because a makes several writes');
    expect((await judged(COUNTER, [race('a1|a1', count(1), { writes: 2 })])).verdict).toBe('unknown');
  });

  it('may meet a read that fills a cache, if it does so before the action too', async () => {
    const cached = (left: number) => [...COUNTER, ...serial('read a1', count(left))];
    expect((await judged(cached(0), [race('read|a1', count(0))])).verdict).toBe('valid');
    expect((await judged(cached(1), [race('read|a1', count(0))])).verdict).toBe('invalid');
  });
});

describe('the answers', () => {
  const once = (method: string) => [
    ...serial('', count(0), 2),
    ...serial('a1', count(1), 2),
    ...serial('a1 a1=404', count(1), 30, { method }),
  ];

  it('must not both be a success if each order refuses one', async () => {
    const result = await judged(once('POST'), [race('a1|a1', count(1))]);
    expect(result.text).toContain(
      'two calls of a at once succeeded, but a serial order that leaves this state refuses a',
    );
    expect(result.states?.columns).toEqual([{ name: 'statuses', cells: ['200, 200', '200, 404'] }]);
    expect((await judged(once('POST'), [race('a1|a1', count(1))], { ignore: ['a()'] })).verdict).toBe('valid');
  });

  it('show a refusal that has the status of a success', async () => {
    const orders = [...serial('', count(0), 2), ...serial('a1', count(1), 2), ...serial('a1 a1=refused', count(1))];
    const result = await judged(orders, [race('a1|a1', count(1))]);
    expect(result.states?.columns).toEqual([{ name: 'statuses', cells: ['200, 200', '200, 200 (refused)'] }]);
  });

  it('may both be a success for a DELETE', async () => {
    expect((await judged(once('DELETE'), [race('a1|a1', count(1))])).verdict).toBe('valid');
  });

  it('must have one id if they have one in the serial order', async () => {
    const references = [...COUNTER.slice(0, 4), ...serial('a1 a1', count(1), 30, { ids: [7, 7] })];
    expect((await judged(references, [race('a1|a1', count(1), { ids: [8, 8] })])).verdict).toBe('valid');
    expect((await judged(references, [race('a1|a1', count(1), { ids: [8, 9] })])).text).toContain('returned two ids');
  });
});

describe('a difference', () => {
  it('does not count in a field that varies, and that field is named', async () => {
    const references = [...serial('', count(0, { id: 1 }), 2), ...serial('a1', count(1, { id: 1 }), 2)];
    const repeats = serial('a1 a1', (id: number) => count(2, { id }));
    const result = await judged([...references, ...repeats], [race('a1|a1', count(2, { id: 99 }))]);
    expect(result).toMatchObject({ verdict: 'valid', compared: { varying: ['id'], played: 1 } });
  });

  it('gets a warning if most serial rounds agree in a field that varies', async () => {
    const repeats = serial('a1 a1', (i: number) => count(2, { shipped: i > 3 }));
    const result = await judged([...COUNTER.slice(0, 4), ...repeats], [race('a1|a1', count(2, { shipped: false }))]);
    expect(result.verdict).toBe('valid');
    expect(result.warning).toContain('shipped is mostly the same after the same serial calls, but not always');
  });

  it('gets no warning for a shared total, although most rounds were last read at the same value of it', async () => {
    const sharing = (calls: string, state: object, ...totals: number[]): Round => ({
      calls,
      states: totals.map((total) => ({ ...state, total })),
    });
    const judgedWith = (last: Round) => {
      const idle = [1, 2].map((total) => sharing('', count(0), total, 40));
      const once = [3, 4].map((total) => sharing('a1', count(1), total, 40));
      const twice = [5, 6, 7].map((total) => sharing('a1 a1', count(2), total, 40));
      return judged([...idle, ...once, ...twice, last], [sharing('a1|a1', count(2), 8, 40)]);
    };
    const result = await judgedWith(sharing('a1 a1', count(2), 41));
    expect(result).toMatchObject({ verdict: 'valid', compared: { varying: ['total'] } });
    expect(result.warning).toBeUndefined();
    expect((await judgedWith(sharing('a1 a1', count(1), 41))).warning).toMatch(/^count is mostly the same/);
  });

  it('does not count once a job has mended it', async () => {
    expect((await judged(COUNTER, [{ calls: 'a1|a1', states: [count(1), count(2)] }])).verdict).toBe('valid');
  });

  it.each<[string, readonly Round[], Round, Setting]>([
    ['it has had its time', COUNTER, race('a1|a1', count(1), { atS: FINAL_S - 3 }), { waitS: 10 }],
    ['its orders were repeated', COUNTER.slice(0, -27), race('a1|a1', count(1)), {}],
    ['one repeat came after the load', COUNTER.filter(({ atS }) => atS === 1), race('a1|a1', count(1)), {}],
    [
      'a value that no order has ever shown has had far more repeats',
      COUNTER.map((round) => ({ ...round, states: [{ ...(round.states[0] as object), risk: 'low' }] })),
      race('a1|a1', count(2, { risk: 'high' })),
      {},
    ],
  ])('proves nothing before %s', async (_, references, suspect, setting) => {
    const result = await judged(references, [suspect], setting);
    expect(result.verdict).toBe('unknown');
    expect(result.text).toContain('the run ended before it could confirm that');
  });

  it('does not count in a shared total, although most serial rounds were last read at the same total', async () => {
    const withTotal = (totals: readonly number[]) => totals.map((total) => count(2, { total }));
    const behind = { calls: 'a1 a1', states: withTotal([40, 50]), atS: FINAL_S + 2 * SETTLE_S - 10 };
    const repeats = [
      ...serial('a1 a1', null).map((round, i) => ({ ...round, states: withTotal([i, 50, 60]) })),
      behind,
    ];
    const result = await judged([...COUNTER.slice(0, 4), ...repeats], [{ calls: 'a1|a1', states: withTotal([9, 70]) }]);
    expect(result).toMatchObject({ verdict: 'valid', compared: { varying: ['total'] } });
  });

  it('is not hidden by serial rounds whose jobs are behind', async () => {
    const job = (calls: string, n: number): Round[] => [
      ...serial(calls, null, 30, { states: [count(0), count(n)] }),
      { calls, states: [count(0)], atS: FINAL_S + 2 * SETTLE_S - 10 },
    ];
    const result = await judged(
      [...serial('', count(0), 2), ...job('a1', 1), ...job('a1 a1', 2)],
      [race('a1|a1', count(0))],
    );
    expect(result).toMatchObject({ verdict: 'invalid', broken: 'eventually', compared: { varying: [] } });
  });
});

describe('a field that no serial order changes', () => {
  const judgedWith = (usual: unknown, odd: unknown, left = 2, setting: Setting = {}) =>
    judged(
      COUNTER.map((round) => ({ ...round, states: [{ ...(round.states[0] as object), extra: usual }] })),
      Array.from({ length: 10 }, () => race('a1|a1', count(left, { extra: odd }))),
      setting,
    );

  it.each([
    [null, 'conflict'],
    [0, 1],
    [['created'], ['created', 'conflict']],
  ])('leads to a question if calls at once turn %j into %j', async (usual, odd) => {
    await expect(judgedWith(usual, odd)).rejects.toMatchObject({
      message: expect.stringContaining('two calls of a at once changed extra') as string,
      hint: expect.stringContaining('ignore: ["extra"]') as string,
    });
    expect((await judgedWith(usual, odd, 2, { ignore: ['extra'] })).verdict).toBe('valid');
    expect((await judgedWith(usual, odd, 1)).verdict).toBe('invalid');
  });

  it('fails if it has the value that a job changes in all serial rounds', async () => {
    const withJob = (round: Round): Round => ({
      ...round,
      states: [false, true].map((isDone) => ({ ...(round.states[0] as object), isDone })),
    });
    const references = COUNTER.map((round) =>
      round.calls === '' ? { ...round, states: [count(0, { isDone: true })] } : withJob(round),
    );
    expect((await judged(references, [race('a1|a1', count(2, { isDone: false }))])).verdict).toBe('invalid');
  });

  it.each([
    [100, 90],
    ['title', null],
    [['bug'], []],
    [['bug'], ['bug', 'bug']],
  ])('fails if they turn %j into %j', async (usual, odd) => {
    expect((await judgedWith(usual, odd)).verdict).toBe('invalid');
  });
});

describe('values that vary', () => {
  /** The values of `length` items in the i-th round. No two rounds have the same i. */
  type Draw = (i: number, length: number) => readonly unknown[];
  const each =
    (valueOf: (n: number) => unknown): Draw =>
    (i, length) =>
      Array.from({ length }, (_, item) => valueOf(2 * i + item));
  const numbers = each((n) => 1000 + n);
  const uuidOf = (n: number): string => `0b6f1c3e-8d1f-4c55-9a4e-${String(n).padStart(12, 'a')}`;
  const startS = (i: number): number => (i < 40 ? 1 + 10 * i : FINAL_S + 1);

  interface Case extends Setting {
    readonly field?: string;
    readonly repeats?: number;
    readonly races?: number;
    readonly change?: (round: Round, i: number) => Round;
  }

  function judgedWith(draw: Draw, atOnce: readonly unknown[], options: Case = {}) {
    const { field = 'number', repeats = 41, races = 20, change = (round) => round, ...setting } = options;
    const listOf = (values: readonly unknown[]) => values.map((value) => ({ [field]: value }));
    const pairs = Array.from({ length: repeats }, (_, i) => i + 41 - repeats).map((i) =>
      change(race('a1 a1', listOf(draw(i, 2)), { atS: startS(i) }), i),
    );
    const references = [...serial('', [], 2), race('a1', listOf(draw(45, 1)), { atS: startS(45) }), ...pairs];
    const suspects = Array.from({ length: races }, () => race('a1|a1', listOf(atOnce)));
    return judged(references, suspects, setting);
  }

  it('must be distinct if they are in every serial round', async () => {
    expect(await judgedWith(numbers, [7, 7])).toMatchObject({
      verdict: 'invalid',
      broken: 'serial',
      text: 'two calls of a at once left a state that no serial order gives ([].number)',
      states: { columns: [{ name: '[].number', cells: ['7, 7 (equal)', '1000, 1001 (distinct)'] }] },
      compared: { varying: [] },
    });
    expect(await judgedWith(numbers, [8, 7])).toMatchObject({ verdict: 'valid', compared: { varying: ['[].number'] } });
    expect((await judgedWith(numbers, [7, 7], { ignore: ['[].number'] })).verdict).toBe('valid');
  });

  it('must be equal if they are in every serial round', async () => {
    const carts: Draw = (i, length) => Array.from({ length }, () => uuidOf(i));
    expect((await judgedWith(carts, [uuidOf(98), uuidOf(99)])).verdict).toBe('invalid');
    expect((await judgedWith(carts, [uuidOf(99), uuidOf(99)])).verdict).toBe('valid');
  });

  it('are compared although the race has given one value to serial rounds that overlap', async () => {
    const change = (round: Round, i: number): Round =>
      i === 1 ? { ...round, atS: startS(0), states: [[{ number: 1000 }, { number: 1003 }]] } : round;
    expect((await judgedWith(numbers, [7, 7], { change })).verdict).toBe('invalid');
  });

  it.each<[string, Case]>([
    ['few repeats', { repeats: 20 }],
    ['a single odd round', { races: 1 }],
  ])('prove nothing with %s', async (_, options) => {
    expect((await judgedWith(numbers, [7, 7], options)).verdict).toBe('unknown');
  });

  const aging = (round: Round, i: number): Round => {
    const young = [{ number: 5000 + 2 * i }, { number: 5001 + 2 * i }];
    return { ...round, states: [young, young, ...round.states] };
  };
  const uptime: Draw = (i, length) => Array.from({ length }, (_, item) => 1000 * (startS(i) + item) + 77 + i);
  const encoded =
    (radix: number): Draw =>
    (i, length) =>
      uptime(i, length).map((ms) => `W/2a-${(1_799_000_000_000 + Number(ms)).toString(radix)}`);

  it.each<[string, Draw, Case?]>([
    ['one serial round has equal ones', each((n) => (n === 9 ? 8 : n))],
    ['one comes back in a later round', each((n) => (n === 50 ? 3 : n))],
    ['they change between two reads', numbers, { change: aging }],
    ['they count from 1970', each((n) => 1_799_000_000_000 + n)],
    ['they are times of day', each((n) => `5:22:04.${n}`)],
    ['they are measured', each((n) => n + 0.25)],
    ['they advance with the clock', uptime],
    ['they are times in base 16', encoded(16)],
    ['they are times in base 36', encoded(36)],
    ['their name is that of a duration', numbers, { field: 'tookMs' }],
  ])('may be equal if %s', async (_, draw, options = {}) => {
    const [value] = draw(49, 1);
    expect((await judgedWith(draw, [value, value], options)).verdict).toBe('valid');
  });
});

describe('a job that status 202 promises', () => {
  const promising = (states: (n: number) => readonly unknown[]): Round[] => [
    ...serial('', count(0), 2),
    ...serial('a1=202', null, 2, { states: states(1) }),
    ...serial('a1=202 a1=202', null, 2, { states: states(2) }),
  ];

  it.each<[string, (n: number) => readonly unknown[], string]>([
    ['no read sees it being done', (n) => [count(n)], 'unknown'],
    ['it is done between two reads', (n) => [count(0), count(n)], 'valid'],
  ])('if %s', async (_, states, verdict) => {
    expect((await judged(promising(states), [race('a1=202|a1=202', count(2))])).verdict).toBe(verdict);
  });
});

describe('under faults', () => {
  const during = { atS: FAULT_S + 1 };
  const calm = race('a1|a1', count(2));

  it.each([
    [0, 'valid'],
    [1, 'valid'],
    [2, 'invalid'],
  ])('a call that was cut counts %i times', async (left, verdict) => {
    const references = [...COUNTER, ...serial('', count(0))];
    const result = await judged(references, [calm, race('a1=cut', count(left), during)], { hasFault: true });
    expect(result.verdict).toBe(verdict);
  });

  it('data that a later fault has lost is a failure, and not a field that varies', async () => {
    const lost = { calls: 'a1', states: [count(1), count(0)] };
    const result = await judged(COUNTER, [calm, lost], { hasFault: true });
    expect(result.text).toBe('a state differs from what the same calls leave without faults (count)');
  });

  it('data that all old rounds have lost may have expired', async () => {
    const expired = (round: Round): Round =>
      round.atS === 1 ? { ...round, states: [...round.states, count(0)] } : round;
    const result = await judged(COUNTER.map(expired), [expired({ ...calm, atS: 1 })], { hasFault: true });
    expect([result.verdict, result.text]).toEqual(['unknown', expect.stringContaining('may have expired')]);
  });

  it('data that a recent round has lost too has not expired', async () => {
    const lost = (round: Round): Round =>
      round.atS! < FINAL_S ? { ...round, states: [...round.states, count(0)] } : round;
    const result = await judged(
      COUNTER.map(lost),
      [lost({ ...calm, atS: 1 }), race('a1', count(0), { atS: FINAL_S - 5 })],
      { hasFault: true },
    );
    expect(result.verdict).toBe('invalid');
  });

  it('a serial round is no model', async () => {
    const result = await judged(COUNTER, [calm, race('a1', count(0), during)], { hasFault: true });
    expect(result.verdict).toBe('invalid');
  });
});

describe('a stepped round', () => {
  const cut = { held: { kind: 'cut' } } as const;
  const hold = { held: { kind: 'hold' } } as const;
  const calm = race('a1|a1', count(2));

  it('is no serial order, although its only call got a response', async () => {
    const result = await judged([...COUNTER, ...serial('', count(0))], [calm, race('a1=500', count(2), cut)]);
    expect(result).toMatchObject({ verdict: 'invalid', trace: { hold: { kind: 'cut' } }, stepped: { cuts: 1 } });
  });

  it('is shown in place of a random round with the same state, even if it came after the faults', async () => {
    const late = race('a1|a1', count(1), { ...hold, atS: FINAL_S + 1 });
    const result = await judged(COUNTER, [race('a1|a1', count(1)), late], { hasFault: true });
    expect(result).toMatchObject({ verdict: 'invalid', failedRounds: 2, trace: { hold: { kind: 'hold' } } });
  });

  it('fails if a restart has only hidden its state, and its repeat after the faults leaves that again', async () => {
    const mended = { calls: 'a1|a1', states: [count(1), count(2)], ...hold };
    const repeat = race('a1|a1', count(1), { ...hold, atS: FINAL_S });
    const result = await judged(COUNTER, [mended, repeat], { hasFault: true, waitS: 10 });
    expect(result).toMatchObject({ verdict: 'invalid', failedRounds: 1, trace: { hold: { kind: 'hold' } } });
  });

  it('is not blamed for what a later fault has done to it', async () => {
    const damaged = { calls: 'a1|a1', states: [count(2), count(0)], ...hold };
    const result = await judged(COUNTER, [damaged], { hasFault: true });
    expect(result.verdict).toBe('invalid');
    expect(result.trace).toBeUndefined();
  });

  it.each<[string, Partial<Round>, string]>([
    ['has left the same state again', hold, 'invalid'],
    ['has left the right state', { ...hold, states: [count(2)] }, 'unknown'],
    ['has crashed the application', { held: { kind: 'hold', crashed: ['app'] } }, 'unknown'],
    ['may still be waiting behind other jobs', { ...hold, atS: FINAL_S + 2 }, 'unknown'],
  ])('soon after the faults, if its repeat %s', async (_, repeat, verdict) => {
    const suspects = [race('a1|a1', count(1), hold), race('a1|a1', count(1), { atS: FINAL_S, ...repeat })];
    expect((await judged(COUNTER, suspects, { hasFault: true, waitS: 10 })).verdict).toBe(verdict);
  });

  it.each([
    ['hold', 'invalid'],
    ['cut', 'valid'],
  ] as const)('that gets a 500 at a %s is %s with noErrors', async (kind, verdict) => {
    const erring = race('a1|a1=500', count(1), { held: { kind } });
    expect((await judged(COUNTER, [erring, race('a1|a1', count(2), { atS: 100 })], { noErrors: true })).verdict).toBe(
      verdict,
    );
  });
});

describe('a test proves too little', () => {
  it('if no action changes what is compared', async () => {
    const references = ['', 'a1', 'a1 a1'].flatMap((calls) => serial(calls, (token: number) => ({ token }), 2));
    expect(await judged(references, [race('a1|a1', { token: 7 })])).toMatchObject({
      verdict: 'unknown',
      text: 'no action changed anything that could be compared',
    });
  });

  it('if a backlog has kept the jobs of some serial rounds from being done', async () => {
    const [pending, done] = [count(2, { shipped: 0 }), count(2, { shipped: 2 })];
    const repeats = [...serial('a1 a1', pending), ...serial('a1 a1', null, 4, { states: [pending, done] })];
    const references = [...COUNTER.slice(0, 4), ...repeats];
    expect(await judged(references, [race('a1|a1', pending)])).toMatchObject({
      verdict: 'unknown',
      text: expect.stringContaining('shipped changed later on in some serial rounds') as string,
    });
    expect((await judged(references, [race('a1|a1', pending)], { ignore: ['shipped'] })).verdict).toBe('valid');
  });

  it('if the orders of a race were not played', async () => {
    const result = await judged(COUNTER, [race('a1|a1', count(2)), race('a1|a2', count(2))]);
    expect(result).toMatchObject({ verdict: 'unknown', text: 'the serial orders of 1 round could not be played' });
  });

  it('if the server stops answering, and it names the last race', async () => {
    const result = await judged(COUNTER, [race('a1|a1', count(2))], { isGone: true });
    expect(result.text).toBe(
      'the server stopped answering, and the last race of this test before that was two calls of a at once',
    );
  });

  it('if an action has never met another call', async () => {
    const result = await judged([...COUNTER, ...serial('b1', count(5), 2)], [race('a1|a1', count(2))]);
    expect(result).toMatchObject({ verdict: 'unknown', text: 'b never met another call' });
  });
});
