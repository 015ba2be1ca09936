import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import { judgeRun, OWN_TRAITS } from '../../../tests/support/implied-target.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { answerOf } from '../../report/answer.js';
import { syntheticRun } from '../../report/testing/synthetic-run.js';
import type { StoredChecker, StoredPlan } from '../../store/schema.js';
import { headlineOf } from './headline.js';
import type { RunFacts } from './judge.js';

type Event = Omit<Op, 'index'>;

const PLAN = { ...syntheticRun({ seed: 1, operations: 10 }).plan, nodes: 1, nemeses: [], livenessBoundMs: 10_000 };
const FACTS = { runId: 'r', nodes: [], troubles: [], interrupted: false, durationMs: 1, zeroWallMs: 0 };

const note = (s: number, process: string, f: string, value: unknown): Event => ({
  time: s * 1e9,
  process,
  type: 'info',
  f,
  value,
});
const leader = (s: number, term = '1'): Event => note(s, 'monitor', 'leader', { node: 'n1', term });

function call(s: number, f: string, error?: string, node = 'n1'): Event[] {
  const common = { time: s * 1e9, process: 0, f, key: 'k', node, value: f === 'read' ? null : s };
  const end = error === undefined ? ({ type: 'ok' } as const) : ({ type: 'fail', error: { code: error } } as const);
  return [
    { ...common, type: 'invoke' },
    { ...common, ...end },
  ];
}

async function judged(events: Event[], facts: Partial<RunFacts> = {}, plan: Partial<StoredPlan> = {}) {
  const ops = events.toSorted((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
  const results = await judgeRun({ ...PLAN, ...plan }, History.from(ops), { ...FACTS, ...facts });
  expect(results.headline.length).toBeLessThanOrEqual(120);
  expect(results.headline).toMatch(/\.$/);
  expect(results.advice).toBeDefined();
  return results;
}

const FINAL = note(10, 'runner', 'phase', 'final');
const STUCK = [...call(1, 'read'), FINAL, ...call(11, 'read', 'busy'), ...call(22, 'read', 'busy')];

describe('the cause of a stuck run', () => {
  const exit = 'exit code 1: starting\nError: bad checksum\n    at open (error.js)\nbye';
  const files = [
    { path: 'log', writes: 1, syncedAgoMs: 5 },
    { path: 'members', writes: 1 },
  ];
  const nodes = ['n1', 'n2'].map((name) => ({ name, unexpectedExits: [] }));
  const powerCut = (s: number): Event[] => {
    const cut = note(s, 'nemesis/power', 'start', { kind: 'all', power: { n2: { cutAfterMs: 0, files } } });
    return [{ ...cut, type: 'invoke' }, cut];
  };
  const storm = { exercised: { elections: 61_367, electionsWon: 3 } };

  it.each<[string, Event[], Partial<RunFacts>]>([
    ['Elections keep failing: the nodes started 61,367 and won 3.', [], storm],
    ['n1 was leader', [leader(0)], storm],
    ['No leader lasts: there were 4 in 12.0 s.', [11, 14, 17, 20].map((s) => leader(s, `${s}`)), {}],
    [
      'No node led for 20.0 s after n1',
      [leader(0), note(2, 'monitor', 'leading', { node: 'n1', term: '1', leads: false })],
      {},
    ],
    ['n1 crashed (exit code 1): "Error: bad checksum".', [], { nodes: [{ name: 'n1', unexpectedExits: [exit] }] }],
    [
      'n2 did not come back after the faults. n1 crashed',
      [],
      { nodes: [{ name: 'n1', unexpectedExits: [exit] }], troubles: ['not up after healing: n2: no answer'] },
    ],
    [
      'Nothing succeeded after a power failure. The cut took back unsynced writes to the file log on n2 ' +
        '(last synced at 1.1 s) and the file members on n2',
      powerCut(1.1),
      { nodes },
    ],
    [`The clients' most common error`, [...powerCut(1.1), ...call(5, 'read')], { nodes }],
    [
      'n2 did not come back after the faults. There had been a power failure. The cut took back unsynced writes',
      powerCut(1.1),
      { nodes, troubles: ['not up after healing: n2: no answer'] },
    ],
    ['n1 did not come back', [], { troubles: ['not up after healing: n1: no answer'] }],
    [`The clients' most common error was "busy".`, [], { exercised: { elections: 80, electionsWon: 60 } }],
  ])('%s', async (start, events, facts) => {
    const { headline, cause } = await judged([...STUCK, ...events], facts);
    expect(headline).toBe('Stuck: no operation succeeded within 10 s after all faults had ended.');
    expect(cause?.slice(0, start.length)).toBe(start);
  });

  it('points to a former leader that alone serves nothing', async () => {
    const successor = note(3, 'monitor', 'leader', { node: 'n2', term: '2' });
    const served = [4, 12, 21].flatMap((s) => call(s, 'read', undefined, 'n2'));
    const { cause, advice } = await judged([...STUCK, leader(0), successor, ...served], { nodes }, { nodes: 2 });
    expect(cause).toContain('n1 last served a client at 1.00 s, when it was the leader. In the end, n2 was the leader');
    expect(advice).toContain('Read the logs of n1 and n2');
  });

  it('is no storm of elections if every group has a steady leader', async () => {
    const groups = note(0, 'monitor', 'groups', { a: ['n1'], b: ['n1'] });
    const leads = (group: string): Event => note(0, 'monitor', 'leader', { node: 'n1', term: '1', group });
    const causeWith = async (...led: string[]) => (await judged([...STUCK, groups, ...led.map(leads)], storm)).cause;
    expect(await causeWith('a')).toMatch(/^Elections keep failing/);
    expect(await causeWith('a', 'b')).toMatch(/^The clients' most common error/);
  });

  it('may be a missing election in another tier than that of the leader', async () => {
    const causeWith = async (hasClients: boolean) => {
      const tiers = [
        { name: 'first', nodes: ['n1'], hasClients: true, keepsData: true },
        { name: 'second', nodes: ['n2'], hasClients, keepsData: true },
      ];
      return (await judged([...STUCK, leader(0)], {}, { nodes: 2, tiers })).cause;
    };
    expect(await causeWith(false)).toMatch(/^n1 was leader/);
    expect(await causeWith(true)).toMatch(/^The clients' most common error/);
  });

  it('does not blame a missing leader while writes succeed', async () => {
    const deposed = note(2, 'monitor', 'leading', { node: 'n1', term: '1', leads: false });
    const { cause } = await judged([...STUCK, leader(0), deposed, ...call(12, 'write', undefined, 'n2')]);
    expect(cause).toBe(`The clients' most common error was "busy".`);
  });

  it("sees that a plug-in's fault has killed the leader", async () => {
    const start = note(2, 'nemesis/reboot', 'start', { kind: 'one', targets: ['n1'] });
    const events = [...STUCK, leader(0), { ...start, type: 'invoke' as const }, start];
    const { cause } = await judged(events, {}, { nemesisTraits: { reboot: { needs: ['kill'] } } });
    expect(cause).toMatch(/^No node led for 20.0 s after n1/);
  });

  it('quotes the most common warning of the standstill, not one from the time of the faults', async () => {
    const line = (s: number, text: string): string => `${new Date(s * 1000).toISOString()} ${text}`;
    const lines = [
      ...[1, 2, 3, 4].map((s) => line(s, 'ERROR peer is gone')),
      ...[12, 13].map((s) => line(s, `WARN no space for entry ${s}`)),
      ...[14, 15, 16].map((s) => line(s, 'tick')),
      line(17, 'WARN slow'),
    ];
    const { cause } = await judged(STUCK, { readLogs: async () => [{ source: 'n1', node: 'n1', lines, omitted: 0 }] });
    expect(cause).toBe('n1 logged "WARN no space for entry 13".');
  });

  it("prefers the uncaught error that ends the stuck node's log to the warnings of its peers", async () => {
    const trace = [
      'Exception in thread "main" java.lang.RuntimeException: cannot start',
      '\tat Server.main(Server.java:4)',
      'Caused by: java.io.IOException: bad digest',
      '\tat Snapshots.load(Snapshots.java:62)',
    ];
    const logs = [
      { source: 'n1', node: 'n1', lines: trace, omitted: 0 },
      { source: 'n2', node: 'n2', lines: ['WARN n1 is unreachable', 'WARN n1 is unreachable'], omitted: 0 },
    ];
    const { cause } = await judged(STUCK, { readLogs: async () => logs });
    expect(cause).toBe('n1 logged "Caused by: java.io.IOException: bad digest".');
  });

  it('shortens a path in a quote, and keeps the reason that follows it', async () => {
    const lines = [`IO error: ${'/folder'.repeat(20)}/000003.log: Input/output error`];
    const { cause } = await judged(STUCK, { readLogs: async () => [{ source: 'n1', node: 'n1', lines, omitted: 0 }] });
    expect(cause).toBe('n1 logged "IO error: …/000003.log: Input/output error".');
  });

  it.each([
    [3.9, /^Every fsync on n1 was failing from 4.00 s to 6.00 s. No write succeeded at n1 after that./],
    [2, /^The clients' most common error/],
    [7, /^The clients' most common error/],
  ])('names a disk error only if the writes ended with it (the last one at %d s)', async (lastWrite, expected) => {
    const value = { kind: 'fsync-error', targets: ['n1'], effect: { observed: true, evidence: '' } };
    const steps = [note(4, 'nemesis/disk', 'start', value), note(6, 'nemesis/disk', 'stop', value)];
    const error = steps.flatMap((step): Event[] => [{ ...step, type: 'invoke' }, step]);
    const { cause } = await judged([...STUCK, ...call(lastWrite, 'write'), ...error]);
    expect(cause).toMatch(expected);
  });

  it('skips a warning that is routine, and quotes the last error of the node that is stuck', async () => {
    const line = (s: number, text: string): string => `${new Date(s * 1000).toISOString()} ${text}`;
    const lines = [line(1, 'WARN access denied'), line(3, 'ERROR must leave'), line(12, 'WARN access denied')];
    const start = note(2, 'nemesis/slow', 'start', { kind: 'one', targets: ['n1'] });
    const events = [...STUCK, { ...start, type: 'invoke' as const }, start];
    const { cause } = await judged(events, { readLogs: async () => [{ source: 'n1', node: 'n1', lines, omitted: 0 }] });
    expect(cause).toBe('n1 logged "ERROR must leave".');
  });

  it.each([undefined, 'busy'])('blames the client only if the primary still works (its error: %s)', async (error) => {
    const refused = [3, 4, 5, 6, 7, 8, 11, 22].flatMap((s) => call(s, 'write', 'read-only', 'n2'));
    const events = [...call(1, 'read', undefined, 'n2'), ...call(2, 'write'), FINAL, ...call(12, 'write', error)];
    const { cause = '' } = await judged([...events, ...refused]);
    expect(cause.includes('succeeded only at n1')).toBe(error === undefined);
  });

  it('shortens long names in the sentence', async () => {
    const long = 'node'.repeat(100);
    const events = [FINAL, ...call(11, 'read'), ...call(11, 'read', 'busy', long), ...call(22, 'read', 'busy', long)];
    expect((await judged(events)).headline).toMatch(/^Stuck: read at node.*….* had no success/);
  });
});

describe('an unknown run', () => {
  const served = [...call(1, 'read'), FINAL, ...call(11, 'read')];
  const refused = [2, 3, 4, 5, 6].flatMap((s) => call(s, 'write', 'denied'));

  it('points to the adapter if an operation fails without any fault', async () => {
    const { headline, cause, advice } = await judged([...served, ...refused], {}, { systemOptions: { mode: 'a b' } });
    expect(headline).toBe('write never succeeded in 5 attempts, so it was not tested.');
    expect(cause).toContain('"denied"');
    expect(advice).toMatch(/doctor --system \S+ -o 'mode=a b'$/);
  });

  it('says so if nothing succeeded', async () => {
    const { headline } = await judged(refused, {}, { progress: false });
    expect(headline).toBe('Too little was tested: none of 5 operations ever succeeded.');
  });

  it('asks for a longer run if a fault never took effect', async () => {
    const { headline, advice } = await judged(served, {}, { nemeses: ['pause'.repeat(100)] });
    expect((await judged(served, {}, { nemeses: ['pause'] })).cause).toMatch(/^nemesis pause /);
    expect(headline).toMatch(/^No pause.* fault took effect/);
    expect(advice).toContain('--time');
  });

  it('names the limit that the check reached, and how much is undecided', async () => {
    const events = [1, 2].flatMap((s) => call(s, 'write').map((event) => ({ ...event, value: 7 })));
    const read = call(3, 'read').map((event) => ({ ...event, value: event.type === 'ok' ? 7 : null }));
    const ops = [...events, ...read].map((event, index) => ({ ...event, index }));
    const results = await judgeRun(PLAN, History.from(ops), FACTS, { timeLimitMs: 0, memoryLimitBytes: 2 ** 30 });
    expect(results).toMatchObject({
      headline: 'The check ran out of time.',
      advice: expect.stringContaining('--time-limit') as string,
    });
    expect(answerOf(results).extent[0]).toBe('1 of 1 key undecided');
  });

  it('says that it was interrupted', async () => {
    expect((await judged(call(1, 'read'), { interrupted: true })).headline).toMatch(/^The run was interrupted/);
  });
});

describe('the advice after a lost update', () => {
  const txn = (s: number, process: number, type: 'invoke' | 'ok'): Event => {
    const value = [
      ['r', 'a', type === 'ok' ? [] : null],
      ['append', 'a', process],
    ];
    return { time: s * 1e9, process, type, f: 'txn', key: 'k', node: 'n1', value };
  };
  const events = [txn(1, 0, 'invoke'), txn(2, 1, 'invoke'), txn(3, 0, 'ok'), txn(4, 1, 'ok')];

  it.each([
    [{}, /^Strict serializability is the default.* with --promise\.$/],
    [{ client: 'db.mjs' }, /export it as `promise` in the client file/],
    [{ client: 'db.mjs', promise: 'snapshot-isolation' }, /begins its transactions at a level that promises snapshot/],
  ])('asks for the level of %j', async (plan, advice) => {
    expect((await judged(events, {}, { workload: 'list-append', ...plan })).advice).toMatch(advice);
  });
});

it("does not take a plug-in's checker named logs for the search of the nodes' logs", async () => {
  const anomalies = [{ kind: 'gap', message: 'The audit log has a gap.', advice: 'Look at it.', ops: [] }];
  const checkers = [{ name: 'logs', judges: 'safety', valid: false, summary: '', anomalies } as const];
  const results = { ...(await judged(STUCK)), kind: 'safety', checkers } as const;
  expect(await headlineOf(PLAN, { traits: OWN_TRAITS, results, history: AnalyzedHistory.from([]) })).toEqual({
    headline: 'The audit log has a gap.',
    advice: 'Look at it.',
  });
});

it('names an overload and a crash, and not the final reads that are missing because of them', async () => {
  const undecided = (name: string, judges: 'safety' | 'liveness', brief: string): StoredChecker => {
    const reason = { kind: 'too-little-evidence', brief, message: `${name} could not decide.` } as const;
    return { name, judges, valid: 'unknown', summary: '', anomalies: [], reason };
  };
  const checkers = [
    undecided('isolation', 'safety', 'No key was read in the end.'),
    undecided('liveness', 'liveness', 'The run got too little processor time.'),
  ];
  const nodes = [{ name: 'n1', unexpectedExits: ['exit code 2: [ERROR] bad page'] }];
  const results = { ...(await judged(STUCK)), verdict: 'unknown', kind: 'safety', checkers, nodes } as const;
  expect(await headlineOf(PLAN, { traits: OWN_TRAITS, results, history: AnalyzedHistory.from([]) })).toMatchObject({
    headline: 'The run got too little processor time.',
    cause: 'liveness could not decide. n1 crashed (exit code 2): "[ERROR] bad page".',
  });
});

describe('a tmpfs that may hold data', () => {
  const instance = { service: 'db', label: 'db', hasClients: true };
  const planWith = (more: object): Partial<StoredPlan> => ({
    deployed: { name: 'shop', deployment: {}, spared: [], instances: [{ ...instance, ...more }] },
  });
  const WITH_TMPFS = planWith({ tmpfs: ['/tmp', '/run'] });
  const fault = (s: number, nemesis: string, node = 'n1'): Event[] =>
    ['start', 'stop'].flatMap((f, i) => {
      const event = note(s + i, `nemesis/${nemesis}`, f, { kind: 'one', targets: [node] });
      return [{ ...event, type: 'invoke' }, event];
    });
  const LOST = [...call(1, 'write'), ...call(5, 'read')];

  it.each([
    ['is stuck', STUCK],
    ['loses a write', LOST],
  ])('is named if the system %s after a kill', async (_, events) => {
    const { cause, advice } = await judged([...events, ...fault(2, 'kill')], {}, WITH_TMPFS);
    expect(cause).toContain('n1 was stopped before that, which emptied its tmpfs at /tmp and /run.');
    expect(advice).toContain('If db keeps data on that tmpfs');
  });

  it.each([
    ['after a pause', [...STUCK, ...fault(2, 'pause')], WITH_TMPFS],
    ['after the kill of another node', [...STUCK, ...fault(2, 'kill', 'n2')], WITH_TMPFS],
    ['if the kill came later', [...LOST, ...fault(7, 'kill')], WITH_TMPFS],
    ['if there is none', [...STUCK, ...fault(2, 'kill')], planWith({})],
  ])('is not named %s', async (_, events, plan) => {
    const ops = events.toSorted((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
    const { verdict, cause = '' } = await judgeRun({ ...PLAN, ...plan }, History.from(ops), FACTS);
    expect(verdict).toBe('invalid');
    expect(cause).not.toContain('tmpfs');
  });
});
