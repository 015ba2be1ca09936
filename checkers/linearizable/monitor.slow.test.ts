import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Op } from '../../src/internal.js';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';
import { modelOf, type AnyModel, type ObjectHistory, type Quick } from './index.js';
import { LinearizabilityMonitor, type MonitorOptions } from './monitor.js';
import {
  counterService,
  listService,
  longRun,
  registerService,
  type LongRun,
  type Service,
} from '../testing/long-run.js';
import { script } from '../testing/script.js';
import {
  counterMachine,
  historyOf,
  listMachine,
  operationsOf,
  registerMachine,
  type Machine,
} from '../testing/arbitrary.js';
import { bruteForce } from '../testing/brute-force.js';
import { firstInvalid } from '../testing/prefixes.js';
import {
  bagMachine,
  fencedMachine,
  idMachine,
  memberSetMachine,
  mutexMachine,
  ownerMachine,
  queueMachine,
  readSetMachine,
  txnMachine,
  wildHistoryOf,
} from '../testing/machines.js';
import { priorityQueueMachine, stackMachine } from '../testing/stack-machines.js';

const MACHINES = [
  ['cas-register', 'unique values', registerMachine('unique')],
  ['cas-register', 'repeated values', registerMachine('small')],
  ['append-list', 'unique elements', listMachine],
  ['counter', 'positive amounts', counterMachine(fc.integer({ min: 1, max: 3 }))],
  ['counter', 'amounts of both signs', counterMachine(fc.integer({ min: -2, max: 2 }))],
] as const;

/** A monitor that has seen these events and the end of the run. */
function follow(ops: readonly Op[], model: string | AnyModel, options?: MonitorOptions): LinearizabilityMonitor {
  const monitor = new LinearizabilityMonitor(modelOf(model), options);
  const end: Op = { index: ops.length, time: 0, process: 'runner', type: 'info', f: 'phase', value: 'done' };
  const anomalies = [...ops, end].flatMap((op) => monitor.observe(op) ?? []);
  expect(anomalies).toHaveLength(monitor.provenAt === undefined ? 0 : 1);
  return monitor;
}

/** Returns the event that a monitor reports (or -1) and the number of keys that it gave up on. */
function reported(ops: readonly Op[], model: string | AnyModel): { readonly at: number; readonly givenUp: number } {
  const { provenAt = -1, unfollowed = '0' } = follow(ops, model);
  return { at: provenAt, givenUp: parseInt(unfollowed) };
}

/** Nine mostly concurrent additions. */
const CROWDED: readonly Op[] = (
  [
    [1, 'invoke', -2],
    [3, 'invoke', 0],
    [100, 'invoke', 1],
    [101, 'invoke', -2],
    [102, 'invoke', 2],
    [1, 'info', -2],
    [0, 'invoke', 1],
    [103, 'invoke', 1],
    [104, 'invoke', 0],
    [100, 'ok', 1],
    [103, 'info', 1],
    [101, 'ok', -1],
    [0, 'ok', 0],
    [2, 'invoke', -1],
    [104, 'ok', -1],
    [2, 'ok', 1],
  ] as const
).map(([process, type, value], index) => ({ index, time: index, process, type, f: 'add', value }));

/** Interleaves several histories, each with its own key and processes. */
function interleaved(histories: readonly (readonly Op[])[], order: readonly number[]): readonly Op[] {
  const next = histories.map(() => 0);
  const ops: Op[] = [];
  const take = (of: number): void => {
    const op = histories[of]?.[next[of] ?? 0];
    if (op === undefined) return;
    next[of] = (next[of] ?? 0) + 1;
    ops.push({ ...op, key: `k${of}`, process: 1000 * of + Number(op.process), index: ops.length, time: ops.length });
  };
  for (const of of order) take(of % histories.length);
  for (const [of, history] of histories.entries()) for (const _ of history) take(of);
  return ops;
}

describe.each(MACHINES)('watching a %s, %s', BOTH_TIERS, (model, _kind, machine) => {
  const opaque = machine as Machine<unknown>;

  it('names the first event that makes the prefix impossible', () => {
    const edited = historyOf(opaque, { maxOps: 9, processes: 4, edited: true });
    fc.assert(
      fc.property(edited, (ops) => {
        expect(reported(ops, model)).toEqual({ at: firstInvalid(ops, model), givenUp: 0 });
      }),
      { numRuns: cases(1200) },
    );
  });

  it('agrees with brute force', () => {
    const edited = historyOf(opaque, { maxOps: 7, processes: 4, edited: true });
    fc.assert(
      fc.property(edited, (ops) => {
        expect(reported(ops, model).at < 0).toBe(bruteForce(operationsOf(ops), modelOf(model)));
      }),
      { numRuns: cases(600) },
    );
  });

  it('names the first event in long histories, unless it gave the key up', () => {
    const edited = historyOf(opaque, { maxOps: 60, processes: 5, edited: true, spread: 4 });
    fc.assert(
      fc.property(edited, (ops) => {
        const { at, givenUp } = reported(ops, model);
        if (givenUp > 0) expect(at).toBe(-1);
        else expect(at).toBe(firstInvalid(ops, model));
      }),
      { numRuns: cases(100) },
    );
  });

  it('never blames a correct system', () => {
    const valid = historyOf(opaque, { maxOps: 40, processes: 8, edited: false, spread: 6 });
    fc.assert(
      fc.property(valid, (ops) => reported(ops, model).at === -1),
      { numRuns: cases(200) },
    );
  });

  it('keeps keys apart', () => {
    const keys = fc.array(historyOf(opaque, { maxOps: 6, processes: 3, edited: true }), { minLength: 2, maxLength: 3 });
    fc.assert(
      fc.property(keys, fc.array(fc.nat()), (histories, order) => {
        const ops = interleaved(histories, order);
        expect(reported(ops, model)).toEqual({ at: firstInvalid(ops, model), givenUp: 0 });
      }),
      { numRuns: cases(300) },
    );
  });
});

it('checks a list as it was returned, even if the client changes it later', () => {
  const monitor = new LinearizabilityMonitor(modelOf('append-list'));
  const list: unknown[] = [];
  for (const op of script('0 read null', '0 ok []', '0 append 5', '0 ok null')) {
    if (op.index === 2) list.push(5);
    expect(monitor.observe(op.index === 1 ? { ...op, value: list } : op)).toBeUndefined();
  }
});

it('follows a crowded key', () => {
  expect(reported(CROWDED, 'counter')).toEqual({ at: firstInvalid(CROWDED, 'counter'), givenUp: 0 });
});

const OTHER_MACHINES: readonly (readonly [string, string, unknown])[] = [
  ['fifo-queue', 'unique elements', queueMachine('unique')],
  ['fifo-queue', 'repeated elements', queueMachine('repeated')],
  ['unordered-queue', 'unique elements', bagMachine('unique')],
  ['set', 'whole reads', readSetMachine],
  ['set', 'questions', memberSetMachine],
  ['mutex', 'anybody', mutexMachine],
  ['owner-mutex', 'owners', ownerMachine],
  ['fenced-mutex', 'tokens', fencedMachine('either')],
  ['unique-ids', 'numbers', idMachine],
  ['multi-register', 'two registers', txnMachine],
  ['stack', 'numbers', stackMachine()],
  ['priority-queue', 'pairs', priorityQueueMachine('pairs')],
];

describe.each(OTHER_MACHINES)('watching a %s, %s', BOTH_TIERS, (model, _kind, of) => {
  const machine = of as Machine<never>;

  it('names the first event that makes the prefix impossible', () => {
    const histories = fc.oneof(
      historyOf(machine, { maxOps: 8, processes: 4, edited: true }),
      wildHistoryOf(machine, { maxOps: 8, processes: 4 }),
    );
    fc.assert(
      fc.property(histories, (ops) => {
        expect(reported(ops, model)).toEqual({ at: firstInvalid(ops, model), givenUp: 0 });
      }),
      { numRuns: cases(300) },
    );
  });

  it('never blames a correct system', () => {
    const valid = historyOf(machine, { maxOps: 20, processes: 5, edited: false, spread: 5 });
    fc.assert(
      fc.property(valid, (ops) => reported(ops, model).at === -1),
      { numRuns: cases(60) },
    );
  });
});

/** A register whose values come back after a while. */
function recurring(period: number): Machine<unknown> {
  const unique = registerMachine('unique');
  const fold = (value: unknown): unknown => (typeof value === 'number' ? value % period : value);
  return {
    ...unique,
    draw: (serial) =>
      unique.draw(serial).map(({ f, value }) => ({ f, value: Array.isArray(value) ? value.map(fold) : fold(value) })),
    edit: (draft, salt) => fold(unique.edit(draft, salt)),
  };
}

describe('values that are written again', BOTH_TIERS, () => {
  it.each([6, 12, 20, 30])('are followed: period %d', (period) => {
    const histories = historyOf(recurring(period), { maxOps: 80, processes: 4, edited: true, spread: 2 });
    fc.assert(
      fc.property(histories, (ops) => {
        expect(reported(ops, 'cas-register')).toEqual({ at: firstInvalid(ops, 'cas-register'), givenUp: 0 });
      }),
      { numRuns: cases(200) },
    );
  });
});

describe('a violation on a key that then goes quiet', () => {
  const writes = Array.from({ length: 200 }, (_, i) => [`99 write ${i}`, '99 ok null']).flat();
  const quiet = script(...writes, '99 read null', '99 ok 0').map((op) => ({ ...op, key: 'quiet', time: 0 }));
  const last = quiet.length - 1;

  it('is reported soon while other keys are busy', () => {
    const monitor = new LinearizabilityMonitor(modelOf('cas-register'));
    const busy = longRun(registerService('unique'), { clients: 3, seed: 1, calls: 500 });
    const at = [...quiet, ...busy].findIndex((op, index) => monitor.observe({ ...op, index }) !== undefined);
    expect(monitor.provenAt).toBe(last);
    expect(at - last).toBeLessThan(quiet.length / 8);
  });

  it('is reported at the next event after half a second', () => {
    const monitor = new LinearizabilityMonitor(modelOf('cas-register'));
    for (const op of quiet) monitor.observe(op);
    const note: Op = { index: last + 1, time: 500e6, process: 'monitor', type: 'info', f: 'leader', value: null };
    expect(monitor.observe(note)).toMatchObject({ kind: 'stale-read', key: 'quiet' });
    expect(monitor.provenAt).toBe(last);
  });
});

describe('the limits of a monitor', () => {
  it.each<[string, Service<unknown>, LongRun]>([
    ['cas-register', registerService('unique'), { clients: 10, seed: 1, calls: 200_000 }],
    ['cas-register', registerService('unique'), { clients: 10, seed: 2, calls: 20_000, crashes: 0.005 }],
    ['cas-register', registerService(5), { clients: 4, seed: 3, calls: 1000 }],
    ['counter', counterService, { clients: 4, seed: 3, calls: 1000 }],
    ['append-list', listService, { clients: 4, seed: 3, calls: 1000 }],
  ])('let it follow a long history of one %s (%#)', (model, service, run) => {
    expect(reported([...longRun(service, run)], model)).toEqual({ at: -1, givenUp: 0 });
  });

  const keys = (length: number, calls: number): readonly Op[][] =>
    Array.from({ length }, (_, seed) => [...longRun(counterService, { clients: 3, seed, calls })]);

  it.each([1, 50])('keep the work proportional to the history, with %d keys in use at once', (width) => {
    const ops = interleaved(keys(width, 2000 / width), [...Array(4000).keys()]);
    let checked = 0;
    const quick = ({ positions }: ObjectHistory): Quick => {
      checked += positions;
      return { kind: 'valid' };
    };
    reported(ops, { ...modelOf('counter'), quick });
    expect(checked).toBeGreaterThan(ops.length);
    expect(checked).toBeLessThan(12 * ops.length);
  });

  it('drop the least recently used keys, and say so if the load returns to one', () => {
    const ops = interleaved(keys(100, 10), []);
    expect(reported(ops, 'counter').givenUp).toBe(0);
    const unfollowed = (...more: Op[]) => follow([...ops, ...more], 'counter', { maxEvents: 200 }).unfollowed;
    const again = { ...(ops[0] as Op), index: ops.length + 1 };
    const heal: Op = { index: ops.length, time: 0, process: 'runner', type: 'info', f: 'phase', value: 'heal' };
    expect(unfollowed()).toBeUndefined();
    expect(unfollowed(again)).toBe('1 of 100 keys (1: too many events to keep)');
    expect(unfollowed(heal, again)).toBeUndefined();
  });

  it('give up a key that needs too many configurations', () => {
    const adds = Array.from({ length: 12 }, (_, i) => `${i} add ${2 ** (i + 1)}`);
    const ops = script(...adds, '99 read null', '99 ok 8001');
    expect(follow(ops, 'counter', { maxConfigurations: 512 }).unfollowed).toBe(
      '1 of 1 key (1: too many configurations)',
    );
    expect(reported(ops, 'counter')).toEqual({ at: 13, givenUp: 0 });
  });

  it('give up a key with an unknown operation, unless a violation came first', () => {
    const reads = Array.from({ length: 100 }, () => ['0 read null', '0 ok 0']).flat();
    const ending = (total: number): readonly Op[] =>
      script(...reads, '0 read null', `0 ok ${total}`, '0 pop null', '0 ok 1').map((op) => ({ ...op, time: 0 }));
    expect(reported(ending(0), 'counter')).toEqual({ at: -1, givenUp: 1 });
    expect(reported(ending(1), 'counter')).toEqual({ at: 201, givenUp: 0 });
  });
});
