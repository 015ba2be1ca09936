import { describe, expect, it } from 'vitest';
import {
  History,
  tableOf,
  transactionsOf,
  usableResult,
  type Anomaly,
  type CheckResult,
  type Op,
} from '../../src/internal.js';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';
import { budgetOf } from '../shared/budget.js';
import { decideIsolation } from './decide.js';
import type { Decision } from './decision.js';
import { ISOLATION_LEVELS, type IsolationLevel } from './levels.js';
import { isolationResult } from './result.js';
import { smallHistories } from './testing/small-histories.js';
import { opOf, sampleFrom } from './testing/steps.js';
import { STORE_BUGS, storeHistory, type StoreBug } from './testing/store.js';

const LIMITS = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 30 };

interface Changes {
  readonly initial?: unknown;
  readonly firstFault?: number;
  readonly decision?: (decision: Decision) => Decision;
}

function resultOf(ops: readonly Op[], hasLists: boolean, level: IsolationLevel, changes: Changes = {}): CheckResult {
  const table = tableOf(History.from(ops).clientOperations());
  const transactions = transactionsOf(table, { hasLists, initial: changes.initial });
  const decision = decideIsolation(transactions, level, budgetOf(LIMITS));
  if ('repeated' in decision) throw new Error('a value is repeated');
  return isolationResult(transactions, changes.decision?.(decision) ?? decision, level, changes.firstFault);
}

const opsOf = (text: string, hasLists: boolean, timing?: 'session' | 'inTurn'): readonly Op[] =>
  sampleFrom(text.split(' | '), hasLists, timing).events.map(opOf);
const lists = (text: string, level: IsolationLevel, timing?: 'session' | 'inTurn'): CheckResult =>
  resultOf(opsOf(text, true, timing), true, level);
const registers = (text: string, level: IsolationLevel): CheckResult => resultOf(opsOf(text, false), false, level);
const reasons = ({ anomalies }: CheckResult): string =>
  anomalies[0]?.edges?.map(({ reason }) => reason).join('\n') ?? '';

const LOST_UPDATE = 'r x nil, w x 1, r y nil | r x nil, w x 2 | r x 1.2';
const WRITE_SKEW = 'r x nil, w y 1 | r y nil, w x 2';

describe('a finding', () => {
  it('tells a lost update', () => {
    expect(lists(LOST_UPDATE, 'snapshot-isolation').anomalies[0]).toMatchObject({
      kind: 'lost-update',
      code: 'G-single',
      brief: 'Lost update: two transactions both read x = [], both appended to it, and both committed.',
      tally: 'once, at 0.0 s',
      cast: [
        { event: 0, name: 'T1', steps: ['read x = []', 'appended 1 to x'], omitted: 1, outcome: 'committed' },
        { event: 1, name: 'T2', steps: ['read x = []', 'appended 2 to x'], by: 'process 1' },
        { event: 2, name: 'T3', steps: ['read x = [1, 2]'] },
      ],
      edges: [
        { from: 0, to: 1, label: 'ww', fromStep: 1, toStep: 1 },
        { from: 1, to: 0, label: 'rw', fromStep: 0, toStep: 1 },
      ],
    });
  });

  it('tells a write skew', () => {
    expect(registers(WRITE_SKEW, 'serializable').anomalies[0]).toMatchObject({
      brief: "Write skew: one transaction read x and wrote y, another did the reverse; neither saw the other's write.",
      rule: 'Serializability forbids this: the result must be as if these transactions had run one at a time.',
    });
  });

  it.each([
    ["T1 read x = null, older than T2's 2, since null is the initial value", registers(WRITE_SKEW, 'serializable')],
    ["T1's 1 precedes T2's 2 in x, as T3's read shows", lists(LOST_UPDATE, 'cursor-stability')],
    ['in x, since T3 saw 1 but not yet 2', lists('r x nil, w x 1 | r x nil, w x 2 | r x 1', 'cursor-stability')],
    [
      "older than T1's 2, since T1 read 1 before it wrote",
      registers('r x 1, w x 2, w y 1 | r y 1, r x 1 | w x 1', 'snapshot-isolation'),
    ],
  ])('says how an order is known: %s', (text, result) => {
    expect(reasons(result)).toContain(text);
  });

  it('shows the other case of an order that it supposes', () => {
    const [finding] = registers('w x 1 | w x 2 | r x 1, r x 2, w x 3', 'cursor-stability').anomalies;
    expect(finding?.message).toMatch(/^The history does not show whether .*\nIf \d came first in x, .* in that case\./);
  });

  it('supposes no order that real time shows', () => {
    const result = resultOf(opsOf('w x 1 | w x 2 | r x 1', false, 'inTurn'), false, 'strict-serializable');
    expect(result.anomalies[0]?.brief).toContain('read x = 1 and missed 2, which was acknowledged before it began');
    expect(result.anomalies[0]?.message).not.toContain('suppose');
    expect(reasons(result)).toContain("older than T1's 2, since T3 wrote 1 and T3 had finished before T1 began");
  });

  it('shortens a list that repeats one element 50,000 times', () => {
    const [finding] = lists(`w x 1 | r x ${Array(50_000).fill(1).join('.')}`, 'serializable').anomalies;
    expect(finding?.cast?.[0]?.steps[0]).toMatch(/^read x = \[…(, 1){2,30}\]$/);
  });

  it('shortens a long list to the elements that matter', () => {
    const upTo = (n: number): string => Array.from({ length: n }, (_, i) => i + 1).join('.');
    const appends = Array.from({ length: 40 }, (_, i) => (i === 20 ? `r x ${upTo(19)}, w x 21` : `w x ${i + 1}`));
    const [finding] = lists(`${appends.join(' | ')} | r x ${upTo(40)}`, 'cursor-stability').anomalies;
    const steps = finding?.cast?.flatMap((actor) => actor.steps);
    expect(steps).toContain('read x = […, 18, 19]');
    expect(steps).toContain('read x = […, 19, 20, 21, …, 39, 40]');
  });

  it('keeps the sentences short for a long cycle', () => {
    const ring = Array.from({ length: 300 }, (_, i) => `r k${i} nil, w k${(i + 1) % 300} 1`);
    const [finding] = lists(ring.join(' | '), 'serializable').anomalies;
    expect(finding?.edges).toHaveLength(300);
    expect(finding?.message).toMatch(/^Each of T1, .*T6 and [\d,]+ more must come before the next/);
  });

  it("shows a register's initial value and its group", () => {
    const zeroed = JSON.stringify(opsOf(WRITE_SKEW, false)).replaceAll('null', '0');
    const ops = (JSON.parse(zeroed) as Op[]).map((op) => ({ ...op, key: 'k1' }));
    const [finding] = resultOf(ops, false, 'serializable', { initial: 0 }).anomalies;
    expect(finding).toMatchObject({ key: 'k1', cast: [{ steps: ['read k1/x = 0', 'wrote k1/y = 1'] }, {}] });
  });

  it.each([[7], [''], ['two words'], ['k'.repeat(300)], [[1, { a: '🙂'.repeat(90) }]]])(
    'stays short with odd names %#',
    (odd) => {
      const respell = ([f, key, value]: readonly unknown[]): unknown => [
        f,
        key === 'x' ? odd : [odd, key],
        value === null ? null : [odd, value],
      ];
      for (const text of [WRITE_SKEW, 'r x nil, w x 1 | r x nil, w x 2', 'w x 1, w y 1 | r x 1, r y nil']) {
        const ops = opsOf(text, false).map((op) => ({ ...op, value: (op.value as unknown[][]).map(respell) }));
        const [finding] = resultOf(ops, false, 'serializable').anomalies;
        expect(finding?.brief?.length).toBeLessThanOrEqual(120);
        expect(finding?.message.length).toBeLessThan(600);
      }
    },
  );
});

describe('a result', () => {
  it.each([
    [lists(WRITE_SKEW, 'serializable'), ['breaks serializability', 'keeps strong snapshot isolation']],
    [lists(WRITE_SKEW, 'read-committed'), ['promised: read committed', 'keeps strong snapshot isolation']],
    [lists('w x 1 | r x 1', 'strict-serializable'), ['keeps strict serializability']],
    [lists('r x 9', 'causal'), ['breaks causal consistency', 'keeps no isolation level']],
  ])('names the promise and the strongest levels that hold %#', ({ extent }, remarks) => {
    expect(extent?.remarks).toEqual(remarks);
  });

  it.each([
    [-1, 'once, at 0.0 s; none before the first fault'],
    [2, 'once, at 0.0 s'],
    [9, 'once, at 0.0 s, before any fault'],
  ])('relates a finding to a first fault at event %i', (firstFault, tally) => {
    expect(resultOf(opsOf(LOST_UPDATE, true), true, 'serializable', { firstFault }).anomalies[0]?.tally).toBe(tally);
  });

  it('notes a missing append without judging it', () => {
    const { valid, extent } = lists('w x 1 | r x nil', 'serializable', 'inTurn');
    expect(valid).toBe(true);
    expect(extent?.remarks).toContain('note: later reads lack 1 acknowledged append');
  });

  it('points from repeatable-read to the level that SQL means by it', () => {
    expect(lists(WRITE_SKEW, 'repeatable-read').anomalies[0]?.advice).toContain('--promise snapshot-isolation');
    expect(lists(LOST_UPDATE, 'repeatable-read').anomalies[0]?.advice).toBeUndefined();
  });

  it('has the cycles as data', () => {
    expect(lists(WRITE_SKEW, 'serializable').details?.['cycles']).toEqual([
      [
        { from: 0, to: 1, why: 'rw', key: 'x', value: null, next: 2, mop: [0, 1] },
        { from: 1, to: 0, why: 'rw', key: 'y', value: null, next: 1, mop: [0, 1] },
      ],
    ]);
  });

  it('says why it is unknown', () => {
    expect(lists('w x 1 | w x 2 | r x 1.2 | r x 2.1', 'read-uncommitted').reason?.brief).toContain('no single order');
    const decision = (decided: Decision): Decision => ({
      ...decided,
      levels: { ...decided.levels, serializable: 'unknown' },
      limit: 'time',
    });
    const { reason } = resultOf(opsOf('w x 1 | w x 2 | w x 3', false), false, 'serializable', { decision });
    expect(reason?.kind).toBe('time-limit');
    expect(reason?.message).toContain('3 pairs of writes');
  });
});

/** What is wrong with the words of a finding, compared with the events themselves. */
function flawsOf(finding: Anomaly, ops: readonly Op[]): readonly string[] {
  const { brief = '', message, rule, cast = [], edges = [], ops: events } = finding;
  const text = [brief, message, rule, ...edges.map(({ reason }) => reason)].join('\n');
  const isTrue = (event: number, step: string): boolean => {
    const { process, value } = ops[event] as Op;
    const end = ops.slice(event + 1).find((op) => op.process === process);
    return ((end?.type === 'ok' ? end.value : value) as [string, unknown, unknown][]).some(([f, key, seen]) => {
      const name = String.raw`(key )?(\w+/)?${String(key)}`;
      if (f === 'append') return new RegExp(`^appended ${String(seen)} to ${name}$`).test(step);
      const [, shown] =
        new RegExp(`^${f === 'r' ? 'read' : 'wrote'} ${name} = (?<value>.*)$`).exec(step)?.[0].split(' = ') ?? [];
      const pattern = shown?.replaceAll(' ', '').replace(/[[\]]/g, '\\$&').replaceAll('…', '.+');
      return (
        shown !== undefined && new RegExp(`^${pattern}$`).test(JSON.stringify(seen ?? (shown === '[]' ? [] : null)))
      );
    });
  };
  const actor = (event: number) => cast.find((each) => each.event === event);
  const checks = {
    'the brief is a short sentence': brief.length <= 120 && brief.endsWith('.') && !/#|\bT\d/.test(brief),
    'nothing is missing from the text': !/undefined|NaN|\[object| {2}| [,.]/.test(text),
    'its events exist': events.length > 0 && events.every((event) => ops[event] !== undefined),
    'its cast is among its events': cast.every(({ event }) => events.includes(event)),
    'each name is introduced': (text.match(/\bT\d+/g) ?? []).every((name) => cast.some((each) => each.name === name)),
    'each step happened': cast.every(({ event, steps }) => steps.every((step) => isTrue(event, step))),
    'its edges form a circle': edges.every(({ to }, i) => to === edges[(i + 1) % edges.length]?.from),
    'its edges join shown steps': edges.every(
      ({ from, to, fromStep, toStep = -1 }) =>
        fromStep === undefined || (actor(from)?.steps[fromStep] ?? actor(to)?.steps[toStep]) !== undefined,
    ),
  };
  return Object.entries(checks).flatMap(([name, holds]) =>
    holds ? [] : `not so: ${name}: ${JSON.stringify(finding)}`,
  );
}

function expectSound(result: CheckResult, ops: readonly Op[]): void {
  expect(result.anomalies.flatMap((finding) => flawsOf(finding, ops))).toEqual([]);
  expect(result.anomalies.length > 0).toBe(result.valid === false);
}

describe('every finding is true of its history', () => {
  it('in random small histories, at each level in turn', BOTH_TIERS, () => {
    let n = 0;
    for (const { events, hasLists } of smallHistories('words', cases(800))) {
      const ops = events.map(opOf);
      for (const level of ['strict-serializable', ISOLATION_LEVELS[n++ % ISOLATION_LEVELS.length]] as const)
        expectSound(resultOf(ops, hasLists, level as IsolationLevel), ops);
    }
  });

  it.each(Object.keys(STORE_BUGS) as StoreBug[])('in a store with the bug %s', (bug) => {
    const { promise, needsLists } = STORE_BUGS[bug];
    for (const hasLists of needsLists ? [true] : [true, false]) {
      const ops = storeHistory({ bug, hasLists, transactions: 300, unknown: 0.05 });
      const result = resultOf(ops, hasLists, promise);
      expectSound(result, ops);
      expect(usableResult('isolation', result)).toBe(result);
    }
  });
});
