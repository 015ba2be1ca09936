import { describe, expect, it } from 'vitest';
import { USUAL_TRAITS } from '../../../src/history/harm.js';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { CheckContext } from '../../../src/plugin/checker.js';
import { syntheticRun } from '../../report/testing/synthetic-run.js';
import type { StoredPlan } from '../../store/schema.js';
import { crashCheckers } from './crashes.js';

type Event = Omit<Op, 'index'>;

const { plan } = syntheticRun({ seed: 1, operations: 10 });
const nemesisTraits = { ...USUAL_TRAITS, abandon: { needs: [], hitsClients: true } };
const OLD_PLAN = { ...plan, nodes: 3, nemesisTraits } as StoredPlan;
const LOAD: Event = { time: 1e9, process: 'runner', type: 'info', f: 'phase', value: 'load' };

function crash(s: number, line = 'panic: nil map', more = {}): Event {
  const value = { node: 'n1', how: 'SIGABRT', isCrash: true, line, ...more };
  return { time: s * 1e9, process: 'monitor', type: 'info', f: 'exit', value };
}

/** A fault from second 10 to 20. */
function fault(nemesis: string, kind: string, more = {}): Event[] {
  const steps = [
    [10, 'invoke', 'start', null],
    [11, 'info', 'start', { kind, targets: ['n1'], ...more }],
    [19, 'invoke', 'stop', null],
    [20, 'info', 'stop', { healed: { observed: true, evidence: '' } }],
  ] as const;
  return steps.map(([s, type, f, value]) => ({ time: s * 1e9, process: `nemesis/${nemesis}`, type, f, value }));
}

const check = (...events: Event[]) => checkOn(3, ...events);

const checkOn = (nodes: number, ...events: Event[]) => checkWith({ nodes }, events);

function checkWith(more: Partial<StoredPlan>, events: Event[]) {
  const ops = [LOAD, ...events].sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
  const [checker] = crashCheckers({ ...OLD_PLAN, ...more, checksCrashes: true, known: ['log.c:12'] });
  return checker!.check(History.from(ops), {} as CheckContext);
}

describe('the checker of crashes', () => {
  it('leaves older runs alone', () => {
    expect(crashCheckers(OLD_PLAN)).toEqual([]);
  });

  it('tells of a failed join, and of the fault that overlapped with it', async () => {
    const pause = fault('pause', 'one', { targets: ['n3'] });
    const join = fault('members', 'remove-one', { targets: ['n2'], failedJoin: true });
    const { details } = await check(...pause, ...join, crash(30));
    expect(details?.['cause']).toMatch(/n2 removed, added again, and stopped at once. It overlapped .* n3 paused/);
  });

  it('quotes the first crash, and then why the node exited again', async () => {
    const exits = [crash(30, 'panic: gap at 7'), crash(31, 'panic: gap at 9', { node: 'n2' }), crash(32, 'PANIC: log')];
    const { anomalies, details } = await check(...fault('kill', 'one'), ...exits);
    expect(anomalies.map(({ brief }) => brief)).toEqual([
      'n1 crashed: "panic: gap at 7".',
      'n1 crashed: "PANIC: log".',
    ]);
    expect(details?.['cause']).toMatch(
      /n1 killed.* n2 crashed in the same way\. .* again \(SIGABRT\): "PANIC: log"\.$/,
    );
  });

  it('explains a new crash rather than an earlier known one, even if only their source lines differ', async () => {
    const { anomalies, details } = await check(crash(5, 'log.c:12: failed'), crash(6, 'log.c:34: failed'));
    expect(anomalies.map(({ quote }) => quote)).toEqual(['log.c:34: failed', 'log.c:12: failed']);
    expect(details?.['time']).toBe(6e9);
  });

  it('keeps the message of a panic in the headline', async () => {
    const line = `thread 'main' (117) panicked at ${'/deep'.repeat(20)}/pages.rs:617:9: assertion failed: !dirty`;
    const { anomalies } = await check(crash(5, line));
    expect(anomalies[0]?.brief).toBe('n1 crashed: "panicked at pages.rs:617: assertion failed: !dirty".');
  });

  it('says if a later start has worked', async () => {
    const point = { phase: 'serving', side: 'after', step: 'rename', path: 'levels' };
    const read = { process: 0, f: 'read', key: 'k', value: null, node: 'n1' };
    const { details } = await check(
      ...fault('kill', 'one', { point }),
      crash(12, 'no levels', { failedStart: 'no levels' }),
      { ...read, time: 21e9, type: 'invoke' },
      { ...read, time: 22e9, type: 'ok' },
    );
    expect(details?.['cause']).toMatch(/Its next start failed at 12.00 s\. A later start worked\.$/);
  });

  it('tells a failed start once, and does not call it deliberate', async () => {
    const point = { phase: 'serving', side: 'after', step: 'rename', path: 'levels' };
    const starts = [12, 13].map((s) => crash(s, 'no levels', { failedStart: 'no levels' }));
    const { anomalies, details } = await check(...fault('kill', 'one', { point }), ...starts);
    expect(details?.['cause']).toMatch(/^At 11.00 s, n1 was crashed [^.]*\. Its next start failed at 12.00 s\.$/);
    expect(anomalies[0]?.advice).toMatch(/^A node must be able to start .* folder nodes\/n1\/log\/\.$/);
  });

  it('says that a node has exceeded its memory limit, unless a fault of the memory explains that', async () => {
    const exit = crash(15, '', { how: 'out of memory', line: undefined });
    const { anomalies } = await check(...fault('pause', 'one'), exit);
    expect(anomalies[0]?.brief).toBe('n1 ran out of its memory limit, and the kernel killed it.');
    expect((await check(...fault('memory', 'one'), exit)).valid).toBe(true);
  });

  it('does not count a declared exit', async () => {
    expect((await check(crash(5, 'bye', { isCrash: false }))).valid).toBe(true);
  });

  it.each([
    ['a full disk', fault('disk', 'full-disk'), crash(15), crash(40)],
    ['damage elsewhere', fault('disk', 'bit-flip', { targets: ['n2'], damage: { n2: {} } }), crash(40), crash(5)],
    ['its removal', fault('members', 'replace'), crash(15), crash(15, 'panic: nil map', { node: 'n2' })],
    ['leaving', fault('members', 'replace'), crash(15), crash(15, 'Assertion failed')],
    ['a shutdown', fault('terminate', 'one'), crash(10.5), crash(19.5)],
    ['a wrong clock', fault('clock', 'bump'), crash(15, 'panic: clock skew is too large'), crash(15)],
  ])('excuses only the crash that follows from %s', async (_, faults, excused, counted) => {
    expect(await check(...faults, excused)).toMatchObject({ valid: true, anomalies: [{ kind: 'excused-crash' }] });
    expect((await check(...faults, counted)).valid).toBe(false);
  });

  it('counts a failed start after a failed file operation, and names that operation', async () => {
    const point = { phase: 'serving', side: 'before', step: 'sync', path: 'wal', error: 'EIO', stopsBy: 'kill' };
    const error = fault('disk', 'file-error', { point, killed: ['n1'] });
    const { valid, details } = await check(...error, crash(20.5, 'corrupt wal', { failedStart: 'corrupt wal' }));
    expect(valid).toBe(false);
    expect(details?.['cause']).toMatch(/the sync of wal failed with EIO\. It ran on until it was killed at 11/);
  });

  it('waits for a fault that has not named its targets yet', async () => {
    expect((await check(...fault('disk', 'full-disk').slice(0, 1), crash(10.5))).valid).toBe(true);
  });
});

describe('an exit that may be deliberate', () => {
  const exit = (s: number, more = {}) => crash(s, 'giving up', { how: 'exit code 1', mayBeDeliberate: true, ...more });
  const blaming = (s: number, line = 'lost the quorum') => exit(s, { line, blamesSurroundings: true });
  const write = (s: number, node: string): Event[] =>
    (['invoke', 'ok'] as const).map((type) => ({
      time: s * 1e9,
      process: 0,
      type,
      f: 'write',
      key: 'k',
      value: 1,
      node,
    }));
  const note = (s: number, process: string, f: string, value: unknown): Event => {
    return { time: s * 1e9, process, type: 'info', f, value };
  };
  const held = (kind: string) => note(12, 'runner', 'held', { kind, fromNs: 10e9, toNs: 12e9 });
  const PARTITION = fault('partition', 'halves');
  const KILL_OF_N2 = fault('kill', 'one', { targets: ['n2'] });
  const KILL_OF_ALL = fault('kill', 'all', { targets: ['n1', 'n2'] });

  it.each<[string, Event[]]>([
    ['during a partition', [...PARTITION, exit(15)]],
    ['while another node is down', [...KILL_OF_N2, exit(15)]],
    ['after its own pause', [...fault('pause', 'one'), ...write(21, 'n1'), exit(22)]],
    [
      'long after a disk error, if it has taken no write',
      [...fault('disk', 'fsync-error'), ...write(30, 'n2'), exit(40)],
    ],
    ['at each start while the others recover', [...KILL_OF_N2, exit(21), exit(30), exit(50)]],
    ['if it names a loss that the run has caused', [...PARTITION, ...write(30, 'n1'), blaming(40)]],
    ['if its port is taken after a kill', [...fault('kill', 'one'), blaming(20, 'address already in use')]],
    ['in the quorum-only phase', [note(10, 'runner', 'core', { core: [], ailments: {} }), exit(15)]],
    ['after a lost reply', [held('cut'), exit(11)]],
    ['after another node was killed from outside', [crash(5, '', { node: 'n2', isCrash: false }), exit(6)]],
  ])('is excused %s', async (_, events) => {
    expect((await check(...events)).valid).toBe(true);
  });

  it.each<[string, Event[]]>([
    ['without a fault', [exit(5)]],
    ['without a fault, whatever it blames', [blaming(5)]],
    ['before the fault', [...PARTITION, blaming(9)]],
    ['long after the fault', [...PARTITION, blaming(90)]],
    ['once it has taken writes again', [...PARTITION, ...write(30, 'n1'), exit(40)]],
    ['at its start after a kill', [...fault('kill', 'one'), blaming(19.5)]],
    ['at each start while the others serve', [...PARTITION, exit(21), ...write(26, 'n2'), exit(27)]],
    ['at each start of all nodes', [...KILL_OF_ALL, exit(21), exit(21, { node: 'n2' }), exit(27)]],
    ['during a fault of the clients', [...fault('abandon', 'one'), blaming(15)]],
    ['during a plain hold', [held('hold'), exit(11)]],
  ])('is a finding %s', async (_, events) => {
    const { valid, anomalies } = await check(...events);
    expect([valid, anomalies[0]?.brief]).toEqual([false, expect.stringMatching(/^n1 exited: /)]);
  });

  const panic = (s: number, line: string) => exit(s, { line, blamesSurroundings: true, isUncaught: true });
  const silent = (how: string) => exit(15, { how, line: undefined });
  const CLOCK = fault('clock', 'bump');
  const PAUSE = fault('pause', 'one');

  it.each<[string, number, Event[], boolean]>([
    ['a lost connection during a partition', 3, [...PARTITION, panic(15, 'connection reset')], true],
    ['a lost connection after writes', 3, [...KILL_OF_N2, ...write(30, 'n1'), panic(40, 'connection reset')], false],
    ['a lost connection under a wrong clock', 3, [...CLOCK, panic(15, 'connection reset')], false],
    ['a lost lease under a wrong clock', 3, [...CLOCK, panic(15, 'lost the lease')], true],
    ['an orderly exit under a wrong clock', 3, [...CLOCK, exit(15)], true],
    ['a lost connection after a pause', 1, [...PAUSE, panic(20, 'connection reset')], false],
    ['a lost connection after a disk fault', 1, [...fault('disk', 'slow-fsync'), panic(24, 'timed out')], false],
    ['a full disk after a disk fault', 1, [...fault('disk', 'full-disk'), panic(24, 'no space left')], true],
    ['a watchdog after a pause', 1, [...PAUSE, exit(20, { line: 'FATAL the watchdog has fired' })], true],
    ['an unrelated error after a pause', 1, [...PAUSE, exit(20, { line: 'FATAL index 61 is beyond the log' })], false],
    ['a silent failure during a pause', 1, [...PAUSE, silent('exit code 1')], true],
    ['a silent success during a pause', 1, [...PAUSE, silent('exit code 0')], false],
  ])('needs a fault that fits: %s, with %i nodes', async (_, nodes, events, isExcused) => {
    expect((await checkOn(nodes, ...events)).valid).toBe(isExcused);
  });

  const thrown = (s: number) => crash(s, 'Error: the entry is unavailable', { how: 'exit code 1' });
  const ofChild = (s: number, how: string) => exit(s, { how, line: undefined, child: 'store' });

  it.each<[string, number, Event[], boolean | 'unknown']>([
    ['an uncaught error during a partition', 3, [...PARTITION, thrown(15)], false],
    ['the failure of a child', 1, [ofChild(5, 'exit code 1')], false],
    ['the failure of a child during a partition', 3, [...PARTITION, ofChild(15, 'exit code 1')], true],
    ['the end of a child without a status', 1, [ofChild(5, 'an unknown status')], 'unknown'],
  ])('of an unknown system is judged by the faults in force: %s', async (_, nodes, events, valid) => {
    const logPatterns = { found: [], ignored: [], deaths: [] };
    expect((await checkWith({ nodes, logPatterns }, events)).valid).toBe(valid);
  });

  it('does not excuse a crash', async () => {
    expect((await check(...PARTITION, crash(15))).valid).toBe(false);
  });

  it('has no verdict right after the whole run stood still', async () => {
    const stall = note(6, 'runner', 'stall', { ms: 3000 });
    expect([(await check(stall, exit(7))).valid, (await check(stall, exit(20))).valid]).toEqual(['unknown', false]);
  });

  it('has no verdict on an overloaded machine only if it names a loss', async () => {
    const overload = note(6, 'monitor', 'overload', { ms: 2000, parallel: 2 });
    expect((await check(overload, blaming(5))).valid).toBe('unknown');
    expect((await check(overload, exit(5))).valid).toBe(false);
  });
});
