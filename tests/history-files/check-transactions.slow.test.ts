import { describe, expect, it } from 'vitest';
import { storeHistory } from '../../checkers/isolation/testing/store.js';
import { lines, run, scratchFolder } from '../support/command.js';

type Step = readonly [f: string, key: string, value: unknown];

const { file } = scratchFolder();
const event = (process: number, type: string, steps: readonly Step[], f = 'txn'): string => {
  const value = steps.map(([how, key, seen]) => [how, key, how === 'r' && type === 'invoke' ? null : seen]);
  return JSON.stringify({ process, type, f, value });
};
/** Each transaction has a process of its own. They all overlap, or each ends before the next begins. */
const together = (...all: readonly (readonly Step[])[]): string[] =>
  ['invoke', 'ok'].flatMap((type) => all.map((steps, process) => event(process, type, steps)));
const inTurn = (...all: readonly (readonly Step[])[]): string[] =>
  all.flatMap((steps, process) => ['invoke', 'ok'].map((type) => event(process, type, steps)));
const byKind = (events: readonly string[]): string[] =>
  events.map((line) => line.replace('"txn"', line.includes('["w"') ? '"write"' : '"read"'));
const check = (events: readonly string[], model: string, ...flags: string[]) =>
  run(['check', '-', '--model', model, ...flags], lines(...events));

const r = (key: string, value: unknown): Step => ['r', key, value];
const w = (key: string, value: unknown): Step => ['w', key, value];
const append = (key: string, value: unknown): Step => ['append', key, value];

const SKEW = together([r('x', []), append('y', 1)], [r('y', []), append('x', 1)]);
const STALE = inTurn([append('x', 1)], [r('x', [])], [r('x', [1])]);
const FUTURE = inTurn([r('x', [1])], [append('x', 1)]);
const NOWHERE = inTurn([append('x', 1)], [r('x', [])]);
const FORK = together([w('x', 1)], [w('y', 1)], [r('x', 1), r('y', null)], [r('x', null), r('y', 1)]);
const REPEATED = inTurn([w('x', 1)], [w('x', 2)], [w('x', 1)], [r('x', 1)]);
/** A step fails, and is retried after or while another transaction sees it. */
const retried = (write: Step, read: Step, isSeenFirst: boolean): string[] => {
  const [begin, end] = [event(0, 'invoke', [write]), event(1, 'ok', [read])];
  const failure = [begin, event(0, 'fail', [write]), event(1, 'invoke', [read])];
  return [...failure, ...(isSeenFirst ? [end, begin] : [begin, end]), event(0, 'ok', [write])];
};
const COMMITTED = ['--promise', 'read-committed'];
const [LISTS, REGISTERS] = ['list-append', 'multi-register'];

describe('check of transactions', () => {
  it.each([
    ['write skew', SKEW, LISTS, [], 1, /INVALID +Write skew[^]*no --promise was given/],
    ['write skew', SKEW, LISTS, ['--promise', 'Snapshot Isolation'], 0, /VALID +No violation of snapshot isolation/],
    ['write skew', SKEW, LISTS, ['--promise', 'repeatable-read'], 1, /--promise\s+snapshot-isolation/],
    ['write skew', SKEW, LISTS, ['--promise', 'snapshot-isolation,serializable'], 1, /breaks serializability/],
    ['a stale read', STALE, LISTS, ['--promise', 'strong-read-committed'], 0, /No violation of strong read committed/],
    ['a read of the future', FUTURE, LISTS, ['--promise', 'strong-read-committed'], 1, /G1c-realtime/],
    ['a read of the future', FUTURE, LISTS, ['--promise', 'strong-session-read-committed'], 0, /VALID/],
    ['a stale read', STALE, LISTS, ['--promise', ':strong-serializable'], 1, /INVALID +Stale read/],
    ['a stale read', STALE, LISTS, ['--promise', 'linearizable'], 1, /INVALID +Stale read/],
    ['a stale read', STALE, LISTS, ['--promise', 'serializable'], 0, /✓ VALID/],
    ['writes that go nowhere', NOWHERE, LISTS, [], 1, /INVALID +Stale read/],
    ['writes that go nowhere', NOWHERE, LISTS, ['--promise', 'serializable'], 2, /no transaction read another/],
    ['a long fork', FORK, 'rw-register', ['--promise', 'snapshot_isolation'], 1, /INVALID +Long fork/],
    ['a long fork', FORK, 'rw-register', ['--promise', 'PSI'], 0, /✓ VALID/],
    ['transactions named by kind', byKind(FORK), REGISTERS, [], 1, /INVALID +Long fork/],
    ['transactions named by kind', byKind(inTurn([w('x', 1)], [r('x', 1)])), REGISTERS, [], 0, /✓ VALID/],
    ['an initial value', inTurn([r('x', 7), w('x', 1)], [r('x', 1)]), REGISTERS, ['--init', '7'], 0, /✓ VALID/],
    ['repeated values', REPEATED, REGISTERS, [], 0, /✓ VALID[^]*values repeat/],
    ['repeated values at a weaker level', REPEATED, REGISTERS, ['--promise', 'causal'], 0, /✓ VALID[^]*values repeat/],
    ['repeated values named by kind', byKind(REPEATED), REGISTERS, [], 0, /✓ VALID[^]*values repeat/],
    ['repeated values and a stale read', [...REPEATED, ...inTurn([r('x', 2)])], REGISTERS, [], 1, /✗ INVALID/],
    ['a read before the retry', retried(w('x', 1), r('x', 1), true), REGISTERS, COMMITTED, 1, /INVALID +Aborted read/],
    ['a read before the retry', retried(append('x', 1), r('x', [1]), true), LISTS, COMMITTED, 1, /INVALID +Aborted/],
    ['a read during the retry', retried(w('x', 1), r('x', 1), false), REGISTERS, [], 0, /✓ VALID/],
    ['a read during the retry', retried(append('x', 1), r('x', [1]), false), LISTS, [], 0, /✓ VALID/],
    ['a forgotten initial value', inTurn([r('x', 0)]), REGISTERS, [], 2, /initial state[^]*Add --init 0/],
    ['a value that is not the initial one', inTurn([r('x', 0)]), REGISTERS, ['--init', 'null'], 1, /never written/],
    ['only writes', inTurn([w('x', 1)]), REGISTERS, [], 2, /proves nothing\.\s+1 operation/],
    ['a number read as text', inTurn([append('x', 1)], [r('x', '[1]')]), LISTS, [], 2, /UNKNOWN/],
  ])('judges %s (%#)', async (_, events, model, flags, exit, answer) => {
    const { code, out } = await check(events, model, ...flags);
    expect(out).toMatch(answer);
    expect(code).toBe(exit);
  });

  it.each([
    [
      [...REPEATED, ...inTurn([r('x', 2)])],
      REGISTERS,
      ['--promise', 'serializable'],
      /#0–#1[^]*#4–#5[^]*write 1 to "x"[^]*value of its own/,
    ],
    [
      inTurn([w('x', 0)], [w('x', 1)], [r('x', 0)]),
      REGISTERS,
      ['--init', '0', '--promise', 'causal'],
      /writes the initial value/,
    ],
    [SKEW, LISTS, ['--promise', 'whenever'], /unknown promise "whenever"[^]*Choose from: strict-serializable, /],
    [SKEW, LISTS, ['--promise', 'snapshot-isolaton'], /Did you mean snapshot-isolation\?/],
    [SKEW, LISTS, ['--promise', 'REPEATABLE READ'], /setting of SQL[^]*use snapshot-isolation/],
    [SKEW, LISTS, ['--promise', 'sequential'], /does not apply to the model list-append[^]*strict-serializable/],
    [SKEW, REGISTERS, [], /steps of the model list-append/],
    [inTurn([append('x', 1), w('y', 1)]), LISTS, [], /cannot mix the two/],
    [inTurn([['inc', 'x', 1]]), REGISTERS, [], /no step such as \["inc","x",1\]/],
    [['{"process":0,"type":"invoke","f":"txn","value":[7,[["r",1,null]]]}'], LISTS, [], /is a pair .* Add --keyed/],
    [[event(0, 'invoke', [w('x', 1)]), event(0, 'ok', [])], REGISTERS, [], /given \[\["w","x",1\]\] and returned \[\]/],
    [SKEW, LISTS, ['--init', '[1]'], /lists begin empty/],
    [byKind(FORK), 'register', [], /which is a transaction[^]*--model multi-register/],
  ])('refuses what it cannot judge (%#)', async (events, model, flags, message) => {
    const { code, err } = await run(['check', '-', '--model', model, ...flags], lines(...events), { COLUMNS: '500' });
    expect(err.replace(/\s+/g, ' ')).toMatch(message);
    expect(code).toBe(254);
  });

  it.each([
    [LISTS, true],
    [REGISTERS, false],
  ])('decides a %s history in which many outcomes are unknown', async (model, hasLists) => {
    const events = storeHistory({ hasLists, transactions: 1000, unknown: 0.12, blindWrites: true });
    const path = file(`${model}.ndjson`, lines(...events.map((op) => JSON.stringify(op))));
    expect(await run(['check', path, '--model', model])).toMatchObject({ code: 0 });
  });

  it('prints the released fields and the levels as JSON', async () => {
    const { out } = await check(SKEW, LISTS, '--promise', 'Serializable', '--json');
    expect(JSON.parse(out)).toMatchObject({
      ...{ source: '-', model: LISTS, level: 'serializable', operations: 2, valid: false },
      leftOut: { failed: 0, answersOf: [], events: [] },
      anomalies: [{ kind: 'write-skew', ops: [0, 1, 2, 3] }],
      details: { model: LISTS, operations: 2, levels: { serializable: false, 'snapshot-isolation': true } },
    });
    const counterexample = [{ invoke: { index: 0 } }, { invoke: { index: 1 } }];
    expect(JSON.parse(out)).toMatchObject({
      details: {
        keys: 1,
        unique: 0,
        quick: 1,
        searched: 0,
        findings: [{ valid: false, operations: 2, counterexample }],
      },
    });
  });
});
