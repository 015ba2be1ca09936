// Each history has a known cause, and the first lines about it must not point to another.
import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import { nemesis, phase, type Event } from '../../../checkers/testing/run-events.js';
import { judgeRun } from '../../../tests/support/implied-target.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { decisiveFindings } from '../../analysis/results.js';
import { syntheticRun } from '../../report/testing/synthetic-run.js';
import type { StoredPlan } from '../../store/schema.js';
import type { Evidence } from './evidence.js';
import { lastingOutage } from './point-cause.js';

const PLAN = { ...syntheticRun({ seed: 1, operations: 10 }).plan, nodes: 2, nemeses: ['partition'], progress: false };
const FACTS = { runId: 'r', nodes: [], troubles: [], interrupted: false, durationMs: 1, zeroWallMs: 0 };
const CUT = { kind: 'one', targets: ['n1'] };

/** A call at a second of the run, such as `n1 write 2 k1`, `n2 read [1] k1` or `n1 write 2 k1 info timeout`. */
function call(second: number, text: string): Event[] {
  const [node, f, json, key, type = 'ok', code] = text.split(' ') as [string, string, string, string, 'ok'?, string?];
  const value: unknown = JSON.parse(json);
  const common = { process: Math.round(second * 1000), f, key, node };
  const error = code === undefined ? {} : { error: { code, message: 'try again' } };
  const result = f === 'read' || f === 'write' ? value : null;
  return [
    { ...common, time: second * 1e9, type: 'invoke', value: f === 'read' ? null : value },
    { ...common, time: second * 1e9 + 1e5, type, value: result, ...error },
  ];
}

/** Judges a run with a partition from 10 s to 20 s, whose final phase begins at 60 s. */
async function judged(calls: Record<number, string>, plan: Partial<StoredPlan> = {}, more: readonly Event[] = []) {
  const events = [
    ...more,
    phase(0, 'load'),
    ...nemesis(10_000, 'start', CUT),
    ...nemesis(20_000, 'stop', CUT),
    phase(59_900, 'heal'),
    phase(60_000, 'final'),
    ...Object.entries(calls).flatMap(([second, text]) => call(Number(second), text)),
    phase(70_000, 'done'),
  ];
  const ops = events.toSorted((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
  const results = await judgeRun({ ...PLAN, workload: 'register', ...plan }, History.from(ops), FACTS);
  return { ...results, lead: decisiveFindings(results)[0] };
}

const staleAt = (second: number, key: string) => ({
  [second]: `n1 write 1 ${key}`,
  [second + 0.1]: `n1 write 2 ${key}`,
  [second + 0.2]: `n2 read 1 ${key}`,
});
/** Its proof has one operation less, so it would lead. */
const SIMPLER_UNDER_FAULT = { 15: 'n1 write 1 cut', 15.1: 'n2 read null cut' };

describe('a node that stays down after crashes at points', () => {
  const crashAt = (second: number): Event[] => {
    const value = {
      kind: 'one',
      targets: ['n1'],
      point: { phase: 'starting', side: 'before', step: 'write', path: 'a' },
    };
    const events = [...nemesis(second * 1000, 'start', value), ...nemesis(second * 1000 + 500, 'stop', value)];
    return events.map((event) => ({ ...event, process: 'nemesis/kill' }));
  };
  const storyOf = (seconds: readonly number[]) => {
    const events = [phase(0, 'load'), ...call(1, 'n1 write 1 k'), ...seconds.flatMap(crashAt)];
    const history = History.from(events.map((event, index) => ({ ...event, index })));
    return lastingOutage({ history: new AnalyzedHistory(history, undefined) } as Evidence);
  };

  it('has both of its two crashes named', () => {
    expect(storyOf([30, 31])).toMatch(/^At 30.* At 31.* It served no client after that\.$/);
  });

  it('is said to have had more crashes than the first and the last', () => {
    expect(storyOf([30, 31, 32, 33])).toMatch(/^At 30.* At 33.* also stopped at 2 points in between/);
  });
});

describe('a finding that needs no fault', () => {
  it('leads if it came before the first fault', async () => {
    const { lead, cause } = await judged({ ...staleAt(1, 'early'), ...SIMPLER_UNDER_FAULT });
    expect(lead?.key).toBe('early');
    expect(cause).toMatch(/^This needs no fault: it happened before any was injected\./);
  });

  it('leads even if its key has a simpler proof later', async () => {
    const { headline, cause } = await judged({ ...staleAt(1, 'k'), 15: 'n2 read null k' });
    expect(headline).toBe('n2 returned 1 for k, although the newer value 2 had been written.');
    expect(cause).toContain('needs no fault');
  });

  it('leads if its key met no fault, but an earlier fault stays a suspect', async () => {
    const { lead, cause, advice } = await judged({ ...SIMPLER_UNDER_FAULT, ...staleAt(30, 'late') });
    expect(lead?.key).toBe('late');
    expect(cause).toMatch(/^This may need no fault.*may have left damage/);
    expect(advice).toContain('--nemesis none');
  });

  it.each([
    [1, /^This needs no fault: it happened before any was injected/, /^$/],
    [2.5, /^This needs no fault: only administrative calls came before it\./, /needs the administrative.*nemesis none/],
    [30, /^This may need no fault/, /--nemesis admin/],
  ])('at %d s is explained with regard to an administrative call at 2 s', async (second, why, next) => {
    const call = { process: 'nemesis/admin', f: 'start', value: { kind: 'reshard', isAdminCall: true, seed: 1 } };
    const events = (['invoke', 'info'] as const).map((type, i) => ({ ...call, type, time: (2 + i) * 1e9 }));
    const { cause, advice = '' } = await judged(staleAt(second, 'k'), { admin: { calls: ['reshard'] } }, events);
    expect(cause).toMatch(why);
    expect(advice).toMatch(next);
  });

  it.each([
    ['during a fault', staleAt(12, 'k')],
    ['while the nodes recover', staleAt(20.5, 'k')],
    ['on a key that met a fault', { 12: 'n1 write 0 k', ...staleAt(30, 'k') }],
    ['by a read during a fault of a write before it', { 1: 'n1 write 1 k', 15: 'n2 read null k' }],
  ])('is not claimed for one %s', async (_, calls) => {
    const { verdict, cause } = await judged(calls);
    expect(verdict).toBe('invalid');
    expect(cause).not.toMatch(/needs? no fault/);
  });

  it('is only suspected for a loss, if the time before the first fault had another kind', async () => {
    const calls = { ...staleAt(1, 'early'), 5: 'n1 write 1 k', 61: 'n1 read null k', 62: 'n2 read null k' };
    const { lead, cause } = await judged(calls);
    expect(lead?.kind).toBe('lost-acknowledged');
    expect(cause).toMatch(/^This may need no fault.*\(stale read\)/);
  });
});

describe('a finding that may need a fault', () => {
  const CLEAN = { 1: 'n1 write 1 early', 2: 'n2 read 1 early', 3: 'n2 write 2 early fail busy' };
  const NONE_BEFORE = 'No violation showed in the 2 operations before the first fault';
  /** Its stale reads are not put down to a weaker promise. */
  const USERS_CONSENSUS = {
    plugins: ['store.mjs'],
    oneLeaderPerTerm: { durable: true, survivesPower: false, detectsDataLoss: false },
  };

  it.each([
    ['during a fault', { ...CLEAN, ...staleAt(12, 'k') }, `${NONE_BEFORE}. `],
    ['without any operation before the fault', staleAt(12, 'k'), ''],
    ['after a fault', { ...CLEAN, ...staleAt(20.5, 'k') }, `${NONE_BEFORE}. `],
    [
      'that only the final reads show',
      { ...CLEAN, 12: 'n1 write 1 k', 61: 'n1 read null k', 62: 'n2 read null k' },
      `${NONE_BEFORE}, but one of this kind may show only at the end. `,
    ],
  ])('comes with what the run shows: one %s', async (_, calls, shown) => {
    const { advice } = await judged(calls, USERS_CONSENSUS);
    expect(advice).toBe(`${shown}To see whether it also happens without faults, run it again with --nemesis none.`);
  });
});

describe('a lost write', () => {
  const FINAL = { 61: 'n1 read 1 k', 62: 'n2 read null k' };

  it('to a register leads, with the writes in doubt that came after it', async () => {
    const writes = { 11: 'n1 write 1 k', 12: 'n1 write 2 k', 13: 'n2 write 3 k info timeout' };
    const { headline, calls, checkers } = await judged({ ...writes, ...FINAL, ...SIMPLER_UNDER_FAULT });
    expect(headline).toBe('n1 acknowledged the write of 2 to k, but it is lost: the final reads returned 1.');
    expect(calls).toMatch(
      /^Meanwhile, 1 write to k had an unknown outcome: write 3 at n2 \(#\d+, timeout: try again\)\.$/,
    );
    expect(checkers[0]?.summary).toBe('not linearizable: 1 acknowledged write lost');
  });

  it.each([
    ['one node has it', { 11: 'n1 write 1 k', 12: 'n1 write 2 k', ...FINAL, 61: 'n1 read 2 k' }],
    ['one node was not read', { 12: 'n1 write 2 k', 61: 'n1 read null k', 62: 'n2 read null other' }],
    ['a write in doubt may have replaced it', { 11: 'n1 write 1 k info timeout', 12: 'n1 write 2 k', ...FINAL }],
    ['all nodes may just lag', { 58: 'n1 write 1 k', 59: 'n1 write 2 k', ...FINAL }],
  ])('to a register is not claimed if %s', async (_, calls) => {
    expect((await judged(calls)).lead?.kind).toBe('stale-read');
  });

  it.each([
    ['append', 'append'],
    ['set', 'add'],
  ])('of the workload %s leads only if lag cannot explain it', async (workload, f) => {
    const leadOf = async (calls: Record<number, string>) => (await judged(calls, { workload })).lead?.kind;
    const endingWith = (list: string) => ({ 61: `n1 read ${list} k`, 62: `n2 read ${list} k` });
    const stale = { 15: `n1 ${f} 1 other`, 15.1: 'n2 read [] other', 16: 'n2 read [1] other' };
    expect(await leadOf({ ...stale, 30: `n1 ${f} 1 k`, ...endingWith('[]') })).toBe('lost-acknowledged');
    const recent = { ...stale, 59: `n1 ${f} 1 k` };
    expect(await leadOf({ ...recent, 59.1: 'n1 read [1] k', ...endingWith('[]') })).toBe('lost-acknowledged');
    expect(await leadOf({ ...recent, 59.1: `n1 ${f} 2 k`, ...endingWith('[2]') })).toBe('lost-acknowledged');
    expect(await leadOf({ ...recent, ...endingWith('[]') })).not.toBe('lost-acknowledged');
  });
});

it('an adapter that never got an answer makes the run UNKNOWN, not stuck', async () => {
  const calls = Object.fromEntries([1, 2, 30, 61, 69].map((second) => [second, 'n1 write 1 k info bad-url']));
  const { verdict, headline } = await judged(calls, { plugins: ['store.mjs'], progress: true, livenessBoundMs: 5000 });
  expect([verdict, headline]).toEqual(['unknown', expect.stringContaining('not even without a fault')]);
});

it('a failed write that was read comes with its error', async () => {
  const { calls } = await judged({ 11: 'n1 write 7 k fail busy', 12: 'n2 read 7 k' });
  expect(calls).toMatch(
    /^The write 7 at n1 \(#\d+\) failed with "busy: try again"\. If that error rules out an effect/,
  );
});

describe('eventual consistency', () => {
  const usersCounter = { workload: 'counter', plugins: ['store.mjs'] };
  const LAGS = { 11: 'n1 add 2 k', 12: 'n2 read 0 k' };
  const ending = (first: number, second: number) => ({ 61: `n1 read ${first} k`, 62: `n2 read ${second} k` });

  it('is offered if the history keeps it', async () => {
    expect((await judged({ ...LAGS, ...ending(2, 2) }, usersCounter)).advice).toContain('--promise eventual');
  });

  it.each([
    ['a doubled write', ending(4, 4)],
    ['a lost write', ending(0, 0)],
    ['nodes that never agree', ending(2, 0)],
  ])('is not offered for %s', async (_, final) => {
    const { verdict, advice } = await judged({ ...LAGS, ...final }, usersCounter);
    expect(verdict).toBe('invalid');
    expect(advice).toMatch(/run it again with --nemesis none\.$/);
  });
});

it.each([
  ['the value', { 61.2: 'n1 read 2 k' }],
  ['a newer value', { 13: 'n1 write 3 k', 61.2: 'n1 read 3 k' }],
])('the cause says that a node stayed behind while another returned %s', async (found, later) => {
  const { cause } = await judged({ ...staleAt(12, 'k'), ...later, 62.2: 'n2 read 1 k' });
  expect(cause).toMatch(new RegExp(`n1 returned ${found} .* later, but n2 was still behind at its last read, 50`));
});

describe('a weaker promise of registers', () => {
  const USERS = { client: 'client.mjs' };
  const bySession = (process: number, calls: Record<number, string>): Event[] =>
    Object.entries(calls).flatMap(([second, text]) => call(Number(second), text).map((op) => ({ ...op, process })));

  it.each([
    ['sequential', []],
    ['read-your-writes', bySession(1, { 13: 'n1 read 2 k', 14: 'n2 read null k', 15: 'n2 read 2 k' })],
    ['monotonic-reads', bySession(1, { 13: 'n1 write 3 k', 14: 'n2 read null k', 15: 'n2 read 3 k' })],
  ])('is offered if it is the strongest that a run with stale reads keeps: %s', async (promise, session) => {
    const { advice } = await judged({ ...staleAt(12, 'k'), 16: 'n1 read 2 k' }, USERS, session);
    expect(advice).toContain(`if the system allows stale reads, use --promise ${promise}.`);
  });

  it.each([
    ['a lost write', { 11: 'n1 write 1 k', 61: 'n1 read null k', 62: 'n2 read null k' }, USERS],
    ['a node that stays behind', { ...staleAt(12, 'k'), 61: 'n1 read 2 k', 62: 'n2 read 1 k' }, USERS],
    ['a write that is never read again', { ...staleAt(12, 'k'), 12.15: 'n1 read 2 k' }, USERS],
    ['a read from the future', { 11: 'n1 read 1 k', 12: 'n1 write 1 k' }, USERS],
    ['a bundled system', { ...staleAt(12, 'k'), 16: 'n1 read 2 k' }, {}],
  ])('is not offered for %s', async (_, calls, plan) => {
    const { verdict, advice = '' } = await judged(calls, plan);
    expect(verdict).toBe('invalid');
    expect(advice).not.toContain('--promise');
  });

  it.each([
    ['null', 80, 'invalid'],
    ['null', 63, 'unknown'],
    ['1', 80, true],
  ])('excuses no lost write: n1 ends with %s after %i s', async (value, second, expected) => {
    const calls = { 11: 'n1 write 1 k', 62: 'n2 read null k', [second]: `n1 read ${value} k` };
    const [checker] = (await judged(calls, { promise: 'sequential', livenessBoundMs: 10_000 })).checkers;
    const kinds = checker?.anomalies.map(({ kind }) => kind);
    expect([checker?.valid, kinds]).toEqual(expected === 'invalid' ? [false, ['lost-acknowledged']] : [expected, []]);
  });
});

it("a system's cure for one kind of finding is not offered for another", async () => {
  const plan = { advice: { 'stale-read': 'Read from the leader.' } };
  expect((await judged(SIMPLER_UNDER_FAULT, plan)).advice).toBe('Read from the leader.');
  const { advice } = await judged({ 12: 'n1 write 2 k', 61: 'n1 read null k', 62: 'n2 read null k' }, plan);
  expect(advice).toBe('For another finding (stale read): Read from the leader.');
});
