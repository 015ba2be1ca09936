import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { DurableFile, LostFile, PowerRecord } from '../../../src/history/power.js';
import { BANK } from '../../../src/plugin/bank.js';
import { judgeRun, OWN_TRAITS } from '../../../tests/support/implied-target.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { renderHtml } from '../../report/testing/render-html.js';
import { syntheticRun } from '../../report/testing/synthetic-run.js';
import type { StoredPlan } from '../../store/schema.js';
import type { RunFacts } from './judge.js';
import { failedStartStory } from './power-outage.js';

type Event = Omit<Op, 'index'>;

const RUN = syntheticRun({ seed: 1, operations: 10 });
const PLAN = { ...RUN.plan, workload: 'register', nodes: 1, nemeses: [], livenessBoundMs: 10_000 };
const FACTS = { runId: 'r', nodes: [], troubles: [], interrupted: false, durationMs: 1, zeroWallMs: 0 };
const FINAL: Event = { time: 10e9, process: 'runner', type: 'info', f: 'phase', value: 'final' };
const SEEN = { observed: true, evidence: 'seen' };

function call(s: number, f: string, value: unknown, result = value, node = 'n1'): Event[] {
  const common = { process: 0, f, key: 'k', node };
  return [
    { ...common, time: s * 1e9 - 1e6, type: 'invoke', value },
    { ...common, time: s * 1e9, type: 'ok', value: result },
  ];
}
const write = (s: number, value: number): Event[] => call(s, 'write', value);
const read = (s: number, result: unknown, node?: string): Event[] => call(s, 'read', null, result, node);
/** Each record's offset is ten times its value. */
const send = (s: number, value: number): Event[] => call(s, 'send', value, value * 10);
function poll(s: number, offset: number, ...values: number[]): Event[] {
  const records = values.map((value) => [value * 10, value]);
  return call(s, 'poll', offset, records).map((event) => ({ ...event, readOnly: true }));
}
const leader = (s: number, node: string): Event => {
  return { time: s * 1e9, process: 'monitor', type: 'info', f: 'leader', value: { node, term: `${s}` } };
};

/** A fault that is invoked 0.1 s before `s`, and over 0.5 s after it. */
function fault(s: number, nemesis: string, value: object): Event[] {
  const event = (after: number, type: Op['type'], f: string, value: unknown): Event => {
    return { time: (s + after) * 1e9, process: `nemesis/${nemesis}`, type, f, value };
  };
  return [
    event(-0.1, 'invoke', 'start', null),
    event(0.05, 'info', 'start', { kind: 'one', targets: ['n1'], ...value }),
    event(0.3, 'invoke', 'stop', null),
    event(0.5, 'info', 'stop', { kind: 'one', effect: SEEN, healed: SEEN }),
  ];
}

/** A record in which the files that lost writes are the only ones that were synced, unless it says otherwise. */
function recordOf(record: Partial<PowerRecord>): Partial<PowerRecord> {
  const durable = record.files?.flatMap(({ path, syncedAgoMs }) =>
    syncedAgoMs === undefined ? [] : synced(path, syncedAgoMs),
  );
  return { cutAfterMs: 100, durable: durable ?? [], ...record };
}

function cut(s: number, record: Partial<PowerRecord>, targets = ['n1'], kind = 'one'): Event[] {
  const power = Object.fromEntries(targets.map((node) => [node, recordOf(record)]));
  return fault(s, 'power', { kind, targets, unpowered: targets, power });
}

/** A file that changed right after its last sync. */
function file(path: string, syncedAgoMs?: number, more: Partial<LostFile> = {}): LostFile {
  return { path, writes: 3, bytes: 30, syncedAgoMs, changedAgoMs: syncedAgoMs, ...more };
}

function synced(path: string, agoMs: number, ...numbers: number[]): DurableFile {
  return { path, agoMs, numbers };
}

const opsOf = (events: readonly (Event | Event[])[]): Op[] =>
  [...events.flat(), FINAL].sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));

function judged(events: readonly (Event | Event[])[], plan: Partial<StoredPlan> = {}, facts: Partial<RunFacts> = {}) {
  return judgeRun({ ...PLAN, ...plan }, History.from(opsOf(events)), { ...FACTS, ...facts });
}

const AOF = { files: [file('appendonly.aof', 500)] };
const STALE = [write(1, 1), write(3.1, 2), read(11, 1)];
const TRUNCATE = { step: 'truncate', path: 'state.json' } as const;
const RENAME = { step: 'rename', path: 'state.tmp', to: 'state' } as const;
const OPENED = Array.from({ length: BANK.accounts }, () => BANK.balance);
const COMMIT = (['create', 'remove', 'create'] as const).map((step) => ({ step, path: 'db-journal' }));
const STORY =
  'was acknowledged at 3.1 s, before the power cut at 3.4 s. The cut took back unsynced writes to appendonly.aof ' +
  '(last synced at 2.9 s). Nothing was synced after the write began.';

/** A cause that may list a power failure among the changes, but does not put the loss down to it. */
const UNBLAMED: unknown = expect.not.stringContaining('the power cut');

describe('a loss after a power failure', () => {
  const append = (s: number, value: number): Event[] => call(s, 'txn', [['append', 'x', value]]);
  const transfer = { from: 0, to: 1, amount: 1 };

  it.each<[string, string, Event[][]]>([
    ['register', '"write 2" on k', STALE],
    ['register', '"write 2" on k', [write(1, 1), write(3.1, 2), read(3.2, 2), read(11, 1)]],
    ['set', '"add 2" on k', [call(1, 'add', 1), call(3.1, 'add', 2), read(11, [1])]],
    ['append', '"append 2" on k', [call(1, 'append', 1, 1), call(3.1, 'append', 2, 2), read(11, [1])]],
    ['counter', 'The last write on k', [call(1, 'add', 5, 5), call(3.1, 'add', 5, 10), read(11, 5)]],
    ['queue', '"enqueue 2" on k', [call(3.1, 'enqueue', 2), call(11, 'drain', null, [])]],
    ['log', '"send 2" on k', [send(1, 1), send(3.1, 2), send(10.5, 3), poll(11, 0, 1, 3)]],
    ['log', '"send 2" on k', [send(1, 1), send(3.1, 2), poll(3.2, 0, 1, 2), send(10.5, 3), poll(11, 0, 1, 3)]],
    [
      'list-append',
      '"txn append(x,2)" on k',
      [append(1, 1), append(3.1, 2), call(11, 'txn', [['r', 'x', null]], [['r', 'x', [1]]])],
    ],
    [
      'bank',
      'The last write on k',
      [call(3.1, 'transfer', transfer), ...[5, 11].map((s) => call(s, 'balances', null, OPENED))],
    ],
  ])('is explained for the workload %s', async (workload, what, events) => {
    const { verdict, cause, advice } = await judged([...events, cut(3.4, AOF)], { workload });
    expect([verdict, cause]).toEqual(['invalid', `${what} ${STORY}`]);
    expect(advice).toMatch(/^Sync each write/);
  });

  it('is not blamed for a record that a poll returned after it', async () => {
    const polls = [poll(3.2, 0, 1, 2), poll(5, 0, 1, 2), poll(11, 0, 1, 3)];
    const events = [send(1, 1), send(3.1, 2), call(10.4, 'send', 4, 20), send(10.5, 3), ...polls];
    const { verdict, cause } = await judged([...events, cut(3.4, AOF)], { workload: 'log' });
    expect([verdict, cause]).toEqual(['invalid', undefined]);
  });

  it('names only a lost message of a queue, not a later one that was delivered', async () => {
    const events = [call(2.8, 'enqueue', 1), call(3.1, 'enqueue', 2), call(5, 'dequeue', null, 2)];
    const { cause } = await judged([...events, call(11, 'drain', null, []), cut(3.4, AOF)], { workload: 'queue' });
    expect(cause).not.toContain('enqueue 2');
  });

  it("ends with the system's own cure", async () => {
    const { advice } = await judged([...STALE, cut(3.4, AOF)], { survivesPower: 'it syncs late; set sync=always' });
    expect(advice).toBe('This is a known risk: it syncs late; set sync=always.');
  });

  it.each<[string, Partial<PowerRecord>, string]>([
    [
      'to the file log (never synced under load).',
      { files: [file('server.log'), file('x.pid'), file('log')] },
      'Sync each',
    ],
    [
      'to kv.log (never synced under load) and the file items (last',
      { files: [file('kv.log'), file('items', 500)] },
      'Sync each',
    ],
    [
      'to x/_js_/S-R3F-b/1.blk (never',
      { files: [file('x/_js_/C-R3F-a/1.blk'), file('x/_js_/S-R3F-b/1.blk')] },
      'Sync each',
    ],
    [
      'at 3.40 s. The cut took back unsynced writes to the file wal (last synced at 3.08 s)',
      { files: [file('wal', 320)] },
      'Sync each',
    ],
    ['. 2 more files lost writes.', { files: [file('wal'), file('server.log')], fileCount: 3 }, 'Sync each'],
    ['. 1 more file lost writes.', { files: [file('wal'), file('a.pid')], fileCount: 2, names: [RENAME] }, 'Sync each'],
    ['. 1 more file lost writes.', { files: [file('a.pid')], fileCount: 1, truncated: [TRUNCATE] }, 'Replace a file'],
    ['to app.log (never', { files: [file('app.log', undefined, { numbers: [2] })] }, 'Sync each'],
    ['but nothing ties them to this write.', { files: [file('app.log')] }, 'Try --nemesis kill'],
    ['to the file stats (never', { files: [file('stats', undefined, { numbers: [517] })] }, 'Try --nemesis kill'],
    [
      'The disk kept the truncation of state.json, but not the new contents. The cut took back unsynced writes to the',
      { files: [file('stats'), file('state.json', 10)], truncated: [TRUNCATE], after: TRUNCATE },
      'Replace a file',
    ],
    ['took back the rename of state.tmp to state,', { files: [file('state.tmp')], names: [RENAME] }, 'Sync the new'],
    ['took back the removal of db-journal,', { files: [file('db-journal')], names: COMMIT }, 'Sync the folder'],
    ['to the file db (never', { files: [file('db'), file('db-journal')], names: COMMIT }, 'Sync each'],
    [
      'to the file db (never',
      { files: [file('db'), file('db-journal')], truncated: [{ step: 'truncate', path: 'db-journal' }] },
      'Sync each',
    ],
    [
      'renamed over state.json, which came back empty. POSIX allows that, and ext4 only makes it unlikely',
      { files: [file('state.json', undefined, { renamedFrom: 'state.tmp', size: 0, changedAgoMs: 1 })] },
      'Sync the new',
    ],
    [
      'which came back without all its data. POSIX',
      { files: [file('state.json', undefined, { renamedFrom: 'state.tmp', size: 512 })] },
      'Sync the new',
    ],
    ['a later update of state.json half done', { files: [file('state.json', 0, { isTorn: true })] }, 'Never overwrite'],
    [
      'The power failed during a sync of the file db, and only some of the unsynced pages survived. The cut left',
      { heldSync: 'db', files: [file('db', 0, { isTorn: true })] },
      'Check that new data is synced before',
    ],
    [
      'The last write, to the file root, survived, but earlier ones to the file db did not.',
      { heldSync: 'db', keptLastWrite: 'root', files: [file('db', 100)] },
      'Check that new data is synced before',
    ],
    ['3.4 s. All that had been written', { heldSync: 'wal', files: [file('wal', 100)] }, 'Check that a restart'],
    [
      'pages survived. The cut took back unsynced writes',
      { heldSync: 'db', files: [file('db', 299, { isTorn: true, changedAgoMs: 301 })] },
      'Check that new data is synced before',
    ],
    ['3.4 s. The cut took back', { heldSync: 'db', files: [file('db', 500, { isTorn: true })] }, 'Sync each write'],
    ['kept the removal of the file db', { after: { step: 'remove', path: 'db' } }, 'Replace a file'],
    ["so it was only in the program's memory", {}, 'Write and sync'],
    ["so it was only in the program's memory", { names: [RENAME], namesAgoMs: 5 }, 'Write and sync'],
    ['So recovery lost the write, unless', { files: [file('wal', 100)] }, 'Check that a restart'],
    [
      'nothing that the write is likely to need',
      { files: [file('base/5/16384'), file('wal', 100)] },
      'Check that a restart',
    ],
    ['began, the file wal reached the disk.', { files: [file('table'), file('wal', 100)] }, 'Try --nemesis kill'],
    [
      'to the file wal (last synced at 2.9 s).',
      { files: [file('wal', 500)], durable: undefined },
      'Try --nemesis kill',
    ],
  ])('says "%s"', async (words, record, cure) => {
    const { cause, advice } = await judged([...STALE, cut(3.4, record)]);
    expect(cause).toContain(words);
    expect(advice).toContain(cure);
  });

  it.each([
    [true, 'Otherwise, sync the new file'],
    [false, 'Otherwise, sync every file'],
  ])('takes an unsynced log for harmless only if the program syncs (%s)', async (wasSynced, cure) => {
    const durable = [{ ...synced('table', 100), wasSynced }];
    const { advice } = await judged([...STALE, cut(3.4, { files: [file('wal')], names: [RENAME], durable })]);
    expect(advice).toContain(cure);
  });

  it.each<[string, Partial<PowerRecord>, string]>([
    ['LOCK', { files: [file('LOCK')] }, 'Try --nemesis kill'],
    ['LOCK', { files: [file('LOCK')], idleMs: { LOCK: 3000 } }, 'Write and sync'],
    ['owner', { files: [file('owner')], idleMs: { owner: 3000 } }, 'Write and sync'],
    ['owner', { truncated: [{ step: 'truncate', path: 'owner' }], idleMs: { owner: 3000 } }, 'Write and sync'],
    ['started', { names: [{ step: 'create', path: 'started' }], idleMs: { started: 3000 } }, 'Write and sync'],
    ['owner', { files: [file('owner'), file('wal', 100)], idleMs: { owner: 3000 } }, 'Try --nemesis kill'],
    ['owner', { files: [file('owner'), file('wal')], idleMs: { owner: 3000, wal: 10 } }, 'Sync each'],
  ])('does not name the file %s, which nothing ties to the write (%#)', async (name, record, cure) => {
    const { cause, advice } = await judged([...STALE, cut(3.4, record)]);
    expect(cause).toContain('before the power cut');
    expect(cause).not.toContain(name);
    expect(advice).toContain(cure);
  });

  it('is blamed on a cut that a clean restart followed only if the lost bytes had the value', async () => {
    const causeOf = async (numbers: number[]) =>
      (await judged([...STALE, cut(3.4, { files: [file('wal', 500, { numbers })] }), fault(6, 'terminate', {})])).cause;
    expect(await causeOf([2])).toContain('unsynced writes to the file wal');
    expect(await causeOf([])).toEqual(UNBLAMED);
  });

  it('is not blamed on a missing sync if a clean restart was enough to lose another write', async () => {
    const other = [write(5, 7), read(12, null)].flat().map((event) => ({ ...event, key: 'other' }));
    const events = [write(1, 1), write(3.1, 2), cut(3.4, AOF), read(4.5, 1), other, fault(6, 'terminate', {})];
    const { cause, advice } = await judged(events);
    expect(cause).toContain('Another write was lost in a restart with the power on (terminate at');
    expect(`${cause} ${advice}`).not.toMatch(/appendonly|Sync each/);
  });

  it('names the cut that took the write, not one that it survived or a later one', async () => {
    const never = { files: [file('log')] };
    const cuts = [2, 4, 6, 8].map((s) => cut(s, never));
    expect((await judged([...STALE, read(5, 2), ...cuts])).cause).toContain('power cut at 6.0 s');
  });

  it('shows a later write if the first lost one is too close to the sync', async () => {
    const adds = [call(2.89, 'add', 1), call(3.1, 'add', 2), read(11, []), cut(3.4, AOF)];
    expect((await judged(adds, { workload: 'set' })).cause).toBe(`"add 2" on k ${STORY}`);
  });

  it('keeps to the cut that damaged a file, although another key is first read after a later cut', async () => {
    const other = [write(1.5, 1), read(12, null)].flat().map((event) => ({ ...event, key: 'other' }));
    const cuts = [
      cut(3.4, { files: [file('state', 10, { isTorn: true })] }),
      cut(7, { names: [{ step: 'remove', path: 'state' }] }),
    ];
    const { cause } = await judged([write(1, 1), read(5, null), other, ...cuts]);
    expect(cause).toContain('power cut at 3.4 s. The cut left a later update of the file state half done.');
  });

  it('says that a later cut may have lost a synced write if no client read its key between the cuts', async () => {
    const torn = { files: [file('state', 10, { isTorn: true })] };
    const causeOf = async (readAt: number) =>
      (await judged([write(1, 1), cut(3.4, torn), cut(7, torn), read(readAt, null)])).cause;
    expect(await causeOf(11)).toContain('The loss showed only after 1 more cut, so a later one may have caused it.');
    expect(await causeOf(5)).not.toContain('a later one');
  });

  it('tells of a write that was read before it was durable', async () => {
    const open = write(3.1, 2).map((one): Event => ({
      ...one,
      process: 1,
      type: one.type === 'ok' ? 'info' : one.type,
    }));
    expect(await judged([write(1, 1), open, read(3.2, 2), cut(3.4, AOF), read(11, 1)])).toMatchObject({
      cause: expect.stringContaining(
        'was read at 3.2 s but never acknowledged, and was gone after the power cut',
      ) as string,
      advice: expect.stringMatching(/^Do not let reads/) as string,
    });
  });

  it('says which nodes lost power', async () => {
    const { cause } = await judged([...STALE, leader(0, 'n2'), cut(3.4, AOF, ['n1', 'n2'])], { nodes: 3 });
    expect(cause).toMatch(/power cut on n1 and n2 at 3.4 s.* appendonly.aof on n1 and n2 \(last synced at 2.9 s\)/);
  });

  it.each<[string, (Event | Event[])[], Partial<StoredPlan>]>([
    ['came before the write', [...STALE, cut(2, AOF)], {}],
    ['came after the wrong answer', [write(1, 1), write(3.1, 2), read(3.2, 1), cut(3.4, AOF)], {}],
    ['left the write, as a later read shows', [...STALE, read(12, 2), cut(3.4, AOF)], {}],
    ['came after a kill', [...STALE, fault(3.3, 'kill', {}), cut(4, { files: [file('log')] })], {}],
    ['came before damage to a disk', [...STALE, cut(3.4, AOF), fault(6, 'disk', {})], {}],
    ['came during a partition', [...STALE, fault(3, 'partition', {}), cut(3.4, AOF)], { nodes: 3 }],
    ['hit a bystander', [...STALE, cut(3.4, AOF, ['n3'])], { nodes: 3 }],
    ['made a replica take over', [...STALE, leader(0, 'n1'), leader(3.6, 'n2'), cut(3.4, AOF)], { nodes: 3 }],
    [
      'left a counter intact',
      [call(3.1, 'add', 5, 5), cut(3.4, AOF), read(5, 5), call(6, 'add', 5, 10), read(11, 5)],
      { workload: 'counter' },
    ],
    ['has a malformed record', [...STALE, fault(3.4, 'power', { power: { n1: 7, n2: { files: null } } })], {}],
  ])('is not blamed on a cut that %s', async (_, events, plan) => {
    const { kind, cause } = await judged(events, plan);
    expect([kind, cause]).toEqual(['safety', UNBLAMED]);
  });
});

describe('a loss in a system with tiers or groups', () => {
  const tier = (name: string, ...nodes: string[]) => ({ name, nodes, hasClients: false, keepsData: true });
  const GATEWAY = { name: 'gateway', nodes: ['n1'], hasClients: true, keepsData: false };
  const causeOf = async (plan: Partial<StoredPlan>, ...events: (Event | Event[])[]) =>
    (await judged([...STALE, ...events], plan)).cause;

  it('is explained by a cut of the only server behind a gateway, whatever else the gateway went through', async () => {
    const plan = { nodes: 2, tiers: [GATEWAY, tier('db', 'n2')] };
    const { cause, advice } = await judged([...STALE, fault(3, 'pause', {}), cut(3.4, AOF, ['n2'])], plan);
    expect(cause).toContain('Nothing was synced after the write began.');
    expect(advice).toMatch(/^Sync each write/);
    expect(await causeOf(plan, cut(3.4, AOF, ['n1']))).toEqual(UNBLAMED);
  });

  it('may be due to a tier without a leader, but not to a follower in the tier that has one', async () => {
    const plan = { nodes: 7, tiers: [GATEWAY, tier('master', 'n2', 'n3', 'n4'), tier('volume', 'n5', 'n6', 'n7')] };
    expect(await causeOf(plan, leader(0, 'n2'), cut(3.4, AOF, ['n6']))).toContain('power cut on n6');
    expect(await causeOf(plan, leader(0, 'n2'), cut(3.4, AOF, ['n3']))).toEqual(UNBLAMED);
  });

  it('is not blamed on the helpers of the tier that has clients and data', async () => {
    const plan = { nodes: 3, tiers: [{ ...GATEWAY, keepsData: true }, tier('sentinel', 'n2', 'n3')] };
    expect(await causeOf(plan, leader(0, 'n1'), cut(3.4, AOF, ['n2', 'n3']))).toEqual(UNBLAMED);
  });

  it("may be due to any group's leader or majority, unless a node that kept its power took over", async () => {
    const note = (s: number, f: string, value: object): Event => ({ ...leader(s, ''), f, value });
    const leads = (s: number, node: string, group: string): Event => note(s, 'leader', { node, term: `${s}`, group });
    const groups = note(0, 'groups', { a: ['n1', 'n2', 'n3'], b: ['n4', 'n5', 'n6'] });
    const after = (targets: string[], ...more: Event[]) =>
      causeOf({ nodes: 6 }, groups, leads(0, 'n1', 'a'), leads(0, 'n4', 'b'), cut(3.4, AOF, targets), more);
    expect(await after(['n4'])).toContain('power cut on n4');
    expect(await after(['n5', 'n6'])).toContain('power cut on n5 and n6');
    expect(await after(['n2', 'n5'])).toEqual(UNBLAMED);
    expect(await after(['n4'], leads(3.6, 'n5', 'b'))).toEqual(UNBLAMED);
  });
});

describe('a loss in a program that does sync', () => {
  const adds = [call(1, 'add', 101), call(2, 'add', 102), call(3.1, 'add', 103)];
  const open = call(3.5, 'add', 104).map((event): Event => {
    return event.type === 'ok' ? { ...event, process: 1, type: 'info' } : { ...event, process: 1, time: 3.0995e9 };
  });
  const lastIsLost = [...adds, open, read(11, [101, 102])];
  const story = async (events: Event[], plan: Partial<StoredPlan> = {}): Promise<string> => {
    const { cause, advice } = await judged([...lastIsLost, events], { workload: 'set', ...plan });
    return `${cause}\n${advice}`;
  };
  /** Its last sync and its next write came while the client waited for the acknowledgment. */
  const wal = (...numbers: number[]): LostFile => file('wal', 300.5, { writes: 1, numbers });
  const KEPT = [synced('wal', 300.5, 101, 102, 103)];
  const RECOVERY =
    /wal still contained the number 103, so .* probably .* likely cause is recovery\.\nLook at how a node recovers/;
  const OPEN = /\nTry --nemesis kill.* Otherwise, sync every file/;

  it.each<[string, Partial<PowerRecord>, RegExp]>([
    ['the cut took nothing', { durable: KEPT }, RECOVERY],
    ['it took only a later write', { files: [file('wal', 300.5, { changedAgoMs: 2 })], durable: KEPT }, RECOVERY],
    ['it took only a write that was still open', { files: [wal(104)], durable: KEPT }, RECOVERY],
    [
      'it took a log of messages with the value',
      { files: [file('access.log', undefined, { numbers: [103] })], durable: KEPT },
      RECOVERY,
    ],
    ['an older write survived the loss of an index', { files: [file('index', 2500)], durable: KEPT }, RECOVERY],
    ['no write survived the loss of an index', { files: [file('index', 500)], durable: KEPT }, OPEN],
    ['a commit record may have followed the sync', { files: [wal()], durable: KEPT }, OPEN],
    ['the value is both in the lost and in the synced bytes', { files: [wal(103)], durable: KEPT }, OPEN],
    ['the log is binary', { files: [wal()] }, OPEN],
    ['the times are too vague', { files: [file('wal', 290)], errorMs: 20 }, OPEN],
    ['the value was written after the sync', { files: [wal(103)] }, /number 103, so they probably .*\nSync each/],
  ])('gets only the cause that the run shows if %s', async (_, record, expected) => {
    expect(await story(cut(3.4, record))).toMatch(expected);
  });

  it('does not blame recovery in a system that is known to acknowledge early', async () => {
    const text = await story(cut(3.4, { durable: KEPT }), { survivesPower: 'set sync=always' });
    expect(text).toMatch(/before the acknowledgment survived the cut\.\nThis is a known risk/);
  });

  it('does not blame recovery if a later lost write was never synced', async () => {
    const events = [...adds, call(3.2, 'add', 105), read(11, [101, 102]), cut(3.4, { durable: KEPT })];
    expect((await judged(events, { workload: 'set' })).cause).toMatch(/^"add 105".* only in the program's memory/);
  });

  it('names the zeros of an earlier cut', async () => {
    const zeros = cut(1.4, { files: [file('wal', 5, { zeros: 40 })] }, ['n1'], 'zero-tail');
    expect(await story([...zeros, ...cut(3.4, { durable: KEPT })])).toMatch(
      /The cut at 1.4 s left 40 zero bytes at the end of the file wal\.\nLook at .* cuts off zeros/,
    );
  });

  describe('and has two tiers', () => {
    const both = (n1: Partial<PowerRecord>, n2: Partial<PowerRecord>): Event[] => {
      const targets = ['n1', 'n2'];
      return fault(3.4, 'power', { targets, unpowered: targets, power: { n1: recordOf(n1), n2: recordOf(n2) } });
    };
    const volume = { files: [file('volume.dat', undefined, { numbers: [103] })] };

    it('names the files of both', async () => {
      expect(await story(both({ files: [file('000001.log')] }, volume), { nodes: 2 })).toContain(
        'to 000001.log on n1 (never synced under load) and volume.dat on n2 (never synced under load). ' +
          'The lost bytes of volume.dat on n2 contained',
      );
    });

    it('does not blame recovery at the one that kept the value', async () => {
      const text = await story(both({ durable: KEPT }, { files: [file('names.db', 500)] }), { nodes: 2 });
      expect(text).toMatch(
        /unsynced writes to names.db on n2 .* the file wal on n1 still contained the number 103.*\nTry/,
      );
    });

    it('prefers a cut of the other node that took the value', async () => {
      const text = await story([...cut(3.4, { durable: KEPT }), ...cut(6, volume, ['n2'])], { nodes: 2 });
      expect(text).toContain('power cut on n2 at 6.0 s. The cut took back unsynced writes to volume.dat on n2');
    });

    it('does not blame recovery if another node lost data too', async () => {
      const cuts = [...cut(3.4, { durable: KEPT }), ...cut(6, { files: [file('names.db')] }, ['n2'])];
      expect(await story(cuts, { nodes: 2 })).not.toContain('recover');
    });
  });
});

describe('a node that never serves again', () => {
  const refused = [11, 22].map((s) =>
    read(s, null).map((event): Event => (event.type === 'ok' ? { ...event, type: 'fail' } : event)),
  );
  const facts = { nodes: [{ name: 'n1', unexpectedExits: ['exit code 1: SyntaxError: no JSON\n    at parse'] }] };
  const emptied = cut(3.4, { truncated: [TRUNCATE], after: TRUNCATE });

  it('is explained by the step, the file and its error', async () => {
    expect(await judged([write(1, 1), emptied, ...refused], {}, facts)).toMatchObject({
      verdict: 'invalid',
      cause:
        'n1 did not start again after it lost power at 3.4 s, right after the truncation of state.json. The disk ' +
        'kept the truncation of state.json, but not the new contents. It crashed (exit code 1): ' +
        '"SyntaxError: no JSON".',
      advice: expect.stringMatching(/^Replace a file/) as string,
    });
  });

  it('is explained by a sync that was held back', async () => {
    const torn = cut(3.4, { heldSync: 'db', files: [file('db', 5, { isTorn: true })] });
    const { cause, advice } = await judged([write(1, 1), torn, ...refused], {}, facts);
    expect(cause).toContain('after it lost power at 3.4 s, during a sync of the file db.');
    expect(advice).toMatch(/^Check that new data is synced before/);
  });

  it('names only the file that the node has complained of, whatever its name', async () => {
    const nodes = [{ name: 'n1', unexpectedExits: ['exit code 1: Error: /data/server.pid is empty'] }];
    const events = [write(1, 1), cut(3.4, { files: [file('wal'), file('server.pid')] }), ...refused];
    expect((await judged(events, {}, { nodes })).cause).toContain('writes to server.pid (never synced under load). It');
  });

  it("names a known database's torn page, and gives no cure that would need a change of its code", async () => {
    const files = [file('binlog.000002', 5), file('ibdata1', 5, { isTorn: true })];
    const events = [write(1, 1), cut(3.4, { heldSync: 'ibdata1', files }), ...refused];
    const history = new AnalyzedHistory(History.from(opsOf(events)), undefined);
    const traits = { ...OWN_TRAITS, hasReadSettings: true };
    const story = failedStartStory(PLAN, { results: await judged(events, {}, facts), history, traits }, { node: 'n1' });
    expect(story?.cause).toMatch(/ibdata1\. The cut left a later update of the file ibdata1 half done\.$/);
    expect(story?.advice).toContain('Report it to its developers');
  });

  describe('after a cut that left zeros', () => {
    const zeroed = (path: string): Event[] => cut(3.4, { files: [file(path, 5, { zeros: 31 })] }, ['n1'], 'zero-tail');
    const plan = { survivesPower: 'set sync=always', advice: { 'zero-tail': 'Set repair=yes.' } };
    const ZEROS =
      'n1 did not start again after it lost power at 3.4 s. The cut left 31 zero bytes at the end of x.aof, ' +
      'in place of unsynced data.';

    it("names the file, quotes the log and gives the system's cure", async () => {
      expect(await judged([write(1, 1), zeroed('x.aof'), ...refused], plan, facts)).toMatchObject({
        cause: `${ZEROS} It crashed (exit code 1): "SyntaxError: no JSON".`,
        advice: 'Set repair=yes.',
      });
    });

    it('does not say so of a node that answered again', async () => {
      expect((await judged([write(1, 1), zeroed('x.aof'), write(6, 2), ...refused], plan, facts)).cause).toMatch(
        /^n1 crashed/,
      );
    });

    it('does not give that cure for zeros outside the log', async () => {
      const { advice } = await judged([write(1, 1), zeroed('nodes.conf'), ...refused], plan, facts);
      expect(advice).toMatch(/^Let recovery treat zeros/);
    });

    it.each([
      ['n1', 4e9, ZEROS],
      ['n1', 2e9, undefined],
      ['n2', 4e9, undefined],
    ])('explains only a later line of its own log (%s, %d)', async (node, time, cause) => {
      const events = [write(1, 1), zeroed('x.aof'), ...refused];
      const evidence = {
        results: await judged(events, plan, facts),
        history: new AnalyzedHistory(History.from(opsOf(events)), undefined),
      };
      expect(failedStartStory(PLAN, { ...evidence, traits: OWN_TRAITS }, { node, time })?.cause).toBe(cause);
    });

    it('does not repeat that the start after a crash point has failed', async () => {
      const events = [write(1, 1), zeroed('x.aof'), ...refused];
      const history = new AnalyzedHistory(History.from(opsOf(events)), undefined);
      const evidence = { results: await judged(events, plan, facts), history, traits: OWN_TRAITS };
      const story = failedStartStory(PLAN, evidence, { node: 'n1', time: 4e9, isAtPoint: true });
      expect(story?.cause).toMatch(/^n1 had lost power at 3.40 s\. The cut left/);
    });
  });

  it('is explained if only one key is stuck', async () => {
    const others = [12, 15, 19].map((s) => read(s, null).map((event) => ({ ...event, process: 1, key: 'other' })));
    const { cause } = await judged([write(1, 1), cut(3.4, { files: [file('data.mdb')] }), ...refused, ...others]);
    expect(cause).toMatch(/^n1 never served k again after it lost power at 3.4 s. .* unsynced writes to data.mdb/);
  });

  it('is not explained by the cut of a node that was never asked for the stuck key again', async () => {
    const atOther = refused.map((events) => events.map((event) => ({ ...event, node: 'n2' })));
    const others = ['n1', 'n2'].flatMap((node, i) =>
      [12, 15, 19].map((s) => read(s, null, node).map((event) => ({ ...event, process: i + 1, key: 'other' }))),
    );
    const { verdict, cause } = await judged([write(1, 1), emptied, ...atOther, ...others], { nodes: 2 }, facts);
    expect([verdict, cause?.includes('lost power')]).toEqual(['invalid', false]);
  });

  it.each([
    ['it served after the cut', write(5, 2)],
    ['its disk was damaged', fault(5, 'disk', {})],
  ])('is not explained by a cut if %s', async (_, events) => {
    expect((await judged([write(1, 1), emptied, events, ...refused], {}, facts)).cause).toMatch(/^n1 crashed/);
  });
});

describe('a valid run with power failures', () => {
  const events = [write(1, 1), read(2, 1), cut(3.4, { spared: [RENAME] }), read(11, 1)];

  it('points to a rename that was spared, unless that was tested', async () => {
    expect((await judged(events)).advice).toMatch(/renames a file to state without .* power\/unsynced-rename/);
    const tested = await judged([...events, cut(5, {}, ['n1'], 'unsynced-rename')]);
    expect([tested.verdict, tested.advice?.includes('rename')]).toEqual(['valid', false]);
  });

  it('says that zeros were not tried, unless they were or the power was never cut', async () => {
    const mentions = async (all: Event[][]) =>
      (await judged(all)).advice?.includes('--nemesis power/zero-tail') === true;
    const zeros = cut(5, { files: [file('wal', 5, { zeros: 9 })] }, ['n1'], 'zero-tail');
    const killed = [write(1, 1), read(2, 1), fault(3.4, 'kill', {}), read(11, 1)];
    expect(await Promise.all([events, [...events, zeros], killed].map(mentions))).toEqual([true, false, false]);
  });

  it('shows in the report what each cut took back, with harmless names', async () => {
    const all = [...events, cut(5, { files: [file('<img src=x>\u202e', 500)], fileCount: 3, names: [RENAME] })];
    const page = renderHtml({ ...RUN, plan: PLAN, results: await judged(all), ops: opsOf(all) });
    const faults = /<section id="faults">.*?<\/section>/s.exec(page)?.[0];
    expect(faults).toContain('&#60;img src=x&#62;\\u202e: 3 unsynced writes, last synced at 4.500 s');
    expect(faults).toContain('<div>and 2 more files</div><div>the rename of state.tmp to state</div>');
    expect(/<img src=x|cutAfterMs/.test(page)).toBe(false);
  });
});
