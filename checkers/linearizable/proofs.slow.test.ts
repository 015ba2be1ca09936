import { describe, expect, it } from 'vitest';
import {
  defineModel,
  Random,
  type ModelOp,
  type Op,
  type Operation,
  type SequentialModel,
} from '../../src/internal.js';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';
import { checkLinearizable } from '../library.js';
import { operationsOf } from '../testing/arbitrary.js';
import { longRun } from '../testing/long-run.js';
import { checkOperations } from './check.js';
import type { KeyFinding } from './judge.js';

const LIMITS = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 29 };
const SHORT = 7;
const LONG = 170;
const RESULTS = [0, 1, 2];
const STYLES = ['apply', 'faithful step', 'step that ignores unknown outcomes', 'arbitrary step'] as const;

/** A random automaton as a model of some style, and a history of it in which some of the last answers are replaced. */
function caseOf(seed: number, style: (typeof STYLES)[number], calls = SHORT) {
  const random = Random.fromSeed(seed);
  const states = [0, 1, 2, 3].slice(0, 2 + random.int(3));
  const table = Array.from({ length: 2 + random.int(4) }, () => {
    const keeps = random.pick([0, 0.5, 1]);
    const next = (state: number): number => (random.float() < keeps ? state : random.pick(states));
    return states.map((state) => ({
      state: next(state),
      result: random.pick(RESULTS),
      ifUnknown: random.int(4) === 0 ? undefined : next(state),
    }));
  });
  const cell = (state: number, { argument }: Pick<ModelOp, 'argument'>) => table[argument as number]![state]!;
  const step = (state: number, op: ModelOp): number | undefined => {
    const { state: next, result, ifUnknown } = cell(state, op);
    if (op.known) return op.result === result ? next : undefined;
    if (style === 'faithful step') return next;
    return style === 'arbitrary step' ? ifUnknown : state;
  };
  const apply = (state: number, op: Pick<ModelOp, 'argument'>) => {
    const { state: next, result } = cell(state, op);
    return { state: next, result };
  };
  const parts = { name: 'random', operations: { call: 'a row of the table -> a number' }, init: () => 0 };
  const model = defineModel<number>(style === 'apply' ? { ...parts, apply } : { ...parts, step });
  const service = {
    init: 0,
    ask: () => ({ f: 'call', value: random.int(table.length) }),
    answer: (state: number, _f: string, argument: unknown) => cell(state, { argument }),
  };
  const run = { clients: 1 + random.int(4), seed, calls, crashes: random.pick([0, 0, 1.4 / calls]) };
  const isLate = ({ type, index }: Op): boolean => type === 'ok' && index >= 2 * (calls - SHORT);
  const spoil = (op: Op): Op => (isLate(op) && random.int(5) === 0 ? { ...op, value: random.pick(RESULTS) } : op);
  const operations = operationsOf([...longRun(service, run)].map(spoil));
  return { model, operations: operations.filter(({ completion }) => completion?.type !== 'fail') };
}

function endOf({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.index : Infinity;
}

/**
 * Tries every order in which the `trusted` operations take effect on time with their results. Each other operation may
 * take effect at any time after it began, or never. Its outcome is unknown, or else one of `resultsOf`.
 */
function isPossible(
  operations: readonly Operation[],
  model: SequentialModel<number>,
  trusted: readonly Operation[],
  resultsOf: (operation: Operation) => readonly unknown[],
): boolean {
  const outcomesOf = (one: Operation): readonly Pick<ModelOp, 'known' | 'result'>[] => {
    if (trusted.includes(one)) return [{ known: true, result: one.completion?.value }];
    const results = endOf(one) === Infinity ? [] : resultsOf(one);
    return [{ known: false, result: undefined }, ...results.map((result) => ({ known: true, result }))];
  };
  const tried = new Set<string>();
  const extend = (left: readonly Operation[], state: number | undefined): boolean => {
    const configuration = `${left.map(({ invoke }) => invoke.index).join()} ${state}`;
    if (state === undefined || tried.has(configuration)) return false;
    tried.add(configuration);
    const due = Math.min(...left.filter((one) => trusted.includes(one)).map(endOf));
    if (due === Infinity) return true;
    return left.some((one) => {
      const { index, f, value: argument } = one.invoke;
      const rest = left.filter((other) => other !== one);
      return index < due && outcomesOf(one).some((how) => extend(rest, model.step(state, { f, argument, ...how })));
    });
  };
  return extend(operations, 0);
}

const recorded = ({ completion }: Operation): readonly unknown[] => [completion?.value];
const anyResult = (): readonly unknown[] => RESULTS;

describe('a proof for a random model', { ...BOTH_TIERS, timeout: 600_000 }, () => {
  it.each(STYLES)('holds, and ends with the first answer that no order explains: %s', (style) => {
    const seen = { invalid: 0, minimal: 0 };
    for (let seed = 0; seed < cases(4000); seed++) {
      const { model, operations } = caseOf(seed, style);
      const answers = operations.filter((one) => endOf(one) < Infinity).sort((a, b) => endOf(a) - endOf(b));
      const firstWrong = (resultsOf: typeof recorded): number =>
        answers.findIndex((_, i) => !isPossible(operations, model, answers.slice(0, i + 1), resultsOf));
      const { valid, anomalies, details } = checkOperations(operations, model, LIMITS);
      const where = `seed ${seed}: ${anomalies[0]?.message}`;
      expect(valid, where).toBe(isPossible(operations, model, answers, recorded));
      if (valid !== false) continue;
      seen.invalid++;
      const { core, minimal, prefix } = (details!.findings as KeyFinding[])[0]!.explained!;
      const proof = answers.filter(({ invoke }) => core.includes(invoke.index));
      const claimsAll = anomalies[0]!.message.includes('whatever the other operations did');
      expect(claimsAll, where).toBe(style === 'apply');
      expect(isPossible(operations, model, proof, claimsAll ? anyResult : recorded), where).toBe(false);
      // The two bounds differ only if another result of an open operation would have explained the answer.
      expect(answers.indexOf(proof.at(-1)!), where).toBeGreaterThanOrEqual(firstWrong(recorded));
      expect(answers.indexOf(proof.at(-1)!), where).toBeLessThanOrEqual(firstWrong(anyResult));
      if (prefix !== undefined) expect(proof.map(endOf), where).toContain(prefix.end);
      if (!minimal) continue;
      seen.minimal++;
      for (const i of proof.keys())
        expect(isPossible(operations, model, proof.toSpliced(i, 1), anyResult), where).toBe(true);
    }
    expect(seen.invalid).toBeGreaterThan(cases(4000) / 5);
    expect(seen.minimal).toBeGreaterThan(0.95 * seen.invalid);
  });

  it.each(STYLES)('ends with that answer in a long history too: %s', (style) => {
    let narrowed = 0;
    for (let seed = 0; seed < cases(40); seed++) {
      const { model, operations } = caseOf(seed, style, LONG);
      const [anomaly] = checkOperations(operations, model, LIMITS).anomalies;
      if (anomaly === undefined) continue;
      const end = anomaly.ops.at(-1)!;
      const until = (last: number): readonly Operation[] => operations.filter((one) => endOf(one) <= last);
      const where = `seed ${seed}: ${anomaly.message}`;
      expect(isPossible(operations, model, until(end), recorded), where).toBe(false);
      expect(isPossible(operations, model, until(end - 1), anyResult), where).toBe(true);
      if (anomaly.ops.length > 2) narrowed++;
    }
    expect(narrowed).toBeGreaterThan(0);
  });
});

/** If the number of a new ticket is unknown, no client can use it, so `step` leaves the state alone. */
const tickets = defineModel<Readonly<Record<string, boolean>>>({
  name: 'tickets',
  operations: { open: 'null -> a new number', close: 'a number -> true', isClosed: 'a number -> whether it is' },
  init: () => ({}),
  step(closed, { f, argument, known, result }) {
    if (f === 'open' && !known) return closed;
    if (f === 'open') return String(result) in closed ? undefined : { ...closed, [String(result)]: false };
    const isClosed = closed[String(argument)];
    if (f === 'close') return isClosed === undefined ? undefined : { ...closed, [String(argument)]: true };
    return !known || result === isClosed ? closed : undefined;
  },
});

const sum = defineModel<number>({
  name: 'sum',
  operations: { add: 'a number -> null', next: 'null -> the new sum', read: 'null -> the sum' },
  init: () => 0,
  apply(total, { f, argument }) {
    if (f === 'add') return { state: total + (argument as number) };
    return f === 'next' ? { state: total + 1, result: total + 1 } : { state: total, result: total };
  },
});

/** A name, an argument, a result, and how many later calls begin before it ends. */
type Call = readonly [f: string, value: unknown, result: unknown, overlaps?: number];

function proofOf(calls: readonly Call[], model: SequentialModel<unknown>) {
  const history = calls.map(([f, value, result, overlaps = 0], i) => {
    return { f, value, result, start: 10 * i, end: 10 * (i + overlaps) + 5 + overlaps };
  });
  const { anomalies, findings } = checkLinearizable(history, model, LIMITS);
  const named = findings[0]?.counterexample?.map(({ invoke, completion }) => [
    invoke.f,
    invoke.value,
    completion?.value,
  ]);
  return { named, message: anomalies[0]?.message };
}

const times = (count: number, calls: (n: number) => readonly Call[]): readonly Call[] =>
  Array.from({ length: count }, (_, n) => calls(n + 100)).flat();

describe('a closed ticket that is said to be open', () => {
  const ticket = (n: number): readonly Call[] => [
    ['open', null, n],
    ['close', n, true],
  ];
  const wrong: Call = ['isClosed', 7, false];

  it.each([
    { before: 0, between: 0, premise: 'whether or not the other operations took effect' },
    { before: 1, between: 1, premise: 'whether or not the other operations took effect' },
    { before: 100, between: 100, premise: 'given the results of the other operations' },
  ])('is proved by two operations, with $before tickets before it', ({ before, between, premise }) => {
    const calls = [...times(before, ticket), ...ticket(7), ...times(between, (n) => ticket(-n)), wrong];
    const { named, message } = proofOf(calls, tickets);
    expect(named).toEqual([['close', 7, true], wrong]);
    expect(message).toContain(premise);
  });
});

describe('the proof for a sum', () => {
  it.each([0, 200])('has the wrong answer if a correct one has seen its effect, after %i calls', (count) => {
    const calls: Call[] = [...times(count, () => [['add', 1, null]]), ['next', null, -1, 1], ['read', null, count + 1]];
    expect(proofOf(calls, sum).named).toContainEqual(['next', null, -1]);
  });

  it('holds whatever the others did, because apply never sees their results', () => {
    const { message } = proofOf(
      [
        ['next', null, 1],
        ['read', null, 0],
      ],
      sum,
    );
    expect(message).toMatch(/^These two operations cannot both be right, whatever the other operations did/);
  });

  it('names a lost addition late in a long history', () => {
    const evens = times(100, () => [['add', 2, null]]);
    const calls: Call[] = [...evens, ...evens, ['add', 1001, null], ['add', 2, null], ['read', null, 402]];
    expect(proofOf(calls, sum).named).toEqual([calls.at(-3), calls.at(-1)]);
  });
});
