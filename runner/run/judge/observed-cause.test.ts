import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import { nemesis, phase, seen, unseen, type Event } from '../../../checkers/testing/run-events.js';
import { judgeRun } from '../../../tests/support/implied-target.js';
import { summaryText } from '../../report/console/summary.js';
import { syntheticRun } from '../../report/testing/synthetic-run.js';
import type { StoredPlan } from '../../store/schema.js';

const PLAN = { ...syntheticRun({ seed: 1, operations: 10 }).plan, nodes: 3, nemeses: ['partition'], progress: false };
const NODES = ['n1', 'n2', 'n3'];

/** A call that ends at a second of the run. `value` is its argument or, for a read, its result. */
function call(second: number, node: string, f: string, value: unknown, end: Partial<Event> = {}): readonly Event[] {
  const common = { process: Math.round(second * 1000), f, key: 'k', node };
  return [
    { ...common, time: second * 1e9 - 1e5, type: 'invoke', value: f === 'read' ? null : value },
    { ...common, time: second * 1e9, type: 'ok', value: f === 'add' || f === 'append' ? null : value, ...end },
  ];
}

function note(second: number, f: string, value: object, process = 'monitor'): readonly Event[] {
  return [{ time: second * 1e9, process, type: 'info', f, value }];
}

function fault(name: string, from: number, to: number, targets: readonly string[], more = {}): readonly Event[] {
  const value = { kind: 'one', targets, ...more };
  return [...nemesis(from * 1000, 'start', value, name), ...nemesis(to * 1000, 'stop', value, name)];
}

/** Judges a run in which n1 leads at first, and whose final phase begins at 60 s. */
async function judged(parts: readonly (readonly Event[])[], changes: Partial<StoredPlan> = {}) {
  const plan = { ...PLAN, workload: 'register', ...changes };
  const phases = [phase(0, 'load'), phase(59_900, 'heal'), phase(60_000, 'final'), phase(80_000, 'done')];
  const events = [...phases, ...note(0, 'leader', { node: 'n1', term: '1' }), ...parts.flat()];
  const ops = events.toSorted((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
  const nodes = NODES.slice(0, plan.nodes).map((name) => ({ name, unexpectedExits: [] }));
  const results = await judgeRun(plan, History.from(ops), {
    runId: 'r',
    nodes,
    troubles: [],
    interrupted: false,
    durationMs: 1,
  });
  return { ...results, printed: summaryText(results, [], { columns: 100, color: false }).replace(/\s+/g, ' ') };
}

const FAILOVER = [...fault('partition', 10, 20, ['n1']), ...note(12, 'leader', { node: 'n2', term: '2' })];
const CHANGES =
  'Leader n1 was cut off from 10.00 s to 20.00 s. n2 had just become the leader (term 2, seen at 12.00 s).';
const STALE = [...call(9, 'n1', 'write', 7), ...call(12.1, 'n2', 'read', null)];

it('names the changes between two reads that contradict each other', async () => {
  const txn = (at: number, node: string, value: number) =>
    call(
      at,
      node,
      'txn',
      [
        ['append', 'a', value],
        ['r', 'a', null],
      ],
      {
        value: [
          ['append', 'a', value],
          ['r', 'a', [value]],
        ],
      },
    );
  const { cause, printed } = await judged([FAILOVER, txn(9, 'n1', 7), txn(12.1, 'n2', 8)], { workload: 'list-append' });
  expect(printed).toContain('Incompatible order');
  expect(cause).toContain(CHANGES);
});

describe('a stale read at a new leader', () => {
  it('is described as empty if it lacks every element', async () => {
    const appends = [call(7, 'n1', 'append', 7), call(8, 'n1', 'append', 8)];
    const reads = [call(9, 'n2', 'read', [7, 8]), call(12.1, 'n2', 'read', [])];
    const { cause } = await judged([FAILOVER, ...appends, ...reads], { workload: 'append' });
    expect(cause).toContain('answered with no elements at all');
  });

  it.each([
    ['register', 'write', null, 7],
    ['set', 'add', [], [7]],
    ['append', 'append', [], [7]],
  ])('is explained, and not called a loss, in the workload %s', async (workload, f, stale, fresh) => {
    const calls = [call(9, 'n1', f, 7), call(12.1, 'n2', 'read', stale), call(13, 'n2', 'read', fresh)];
    const { cause, printed } = await judged([FAILOVER, ...calls], { workload });
    const answers = 'n1 acknowledged 7 at 9.00 s, and n2 answered without it at 12.10 s.';
    expect(cause).toBe(`${answers} ${CHANGES} The value was back at the next read, 900 ms later.`);
    expect(printed).not.toContain('lost');
  });

  it.each([
    ['list-append', 'append', [], [7]],
    ['multi-register', 'w', null, 7],
  ])('is explained for the transactions of %s', async (workload, f, stale, fresh) => {
    const read = (at: number, found: unknown) =>
      call(at, 'n2', 'txn', [['r', 'a', null]], { value: [['r', 'a', found]] });
    const calls = [call(9, 'n1', 'txn', [[f, 'a', 7]]), read(12.1, stale), read(13, fresh)];
    const answers = 'n1 acknowledged 7 in a at 9.00 s, and n2 answered without it at 12.10 s.';
    const { cause } = await judged([FAILOVER, ...calls], { workload });
    expect(cause).toBe(`${answers} ${CHANGES} The value was back at the next read, 900 ms later.`);
  });

  it.each([
    [7, 'high enough again'],
    [0, 'still too low'],
  ])('is explained for a counter that then returns %d', async (total, fate) => {
    const calls = [call(9, 'n1', 'add', 7), call(12.1, 'n2', 'read', 0), call(13, 'n2', 'read', total)];
    const { cause, printed } = await judged([FAILOVER, ...calls], { workload: 'counter' });
    expect(cause).toContain(`${CHANGES} The total was ${fate} 900 ms later.`);
    expect(printed).not.toContain('lost');
  });

  it.each([
    ['The value was back at the next read, 900 ms later.', [call(13, 'n2', 'cas', [7, 8])]],
    ['The value was back 900 ms later.', [call(12.5, 'n2', 'read', null), call(13, 'n2', 'read', 7)]],
    ['n3 returned the value 900 ms later.', [call(13, 'n3', 'read', 7)]],
    ['the run does not show whether', [call(12.5, 'n2', 'write', 8), call(13, 'n2', 'read', 8)]],
    ['No later read shows whether the value is lost.', []],
    ['No later read returned the value.', [call(13, 'n2', 'read', null)]],
  ])('says what became of the value: %s', async (fate, later) => {
    expect((await judged([FAILOVER, STALE, ...later])).cause).toContain(fate);
  });
});

describe('the changes before a wrong answer', () => {
  it.each([
    ['n2 was killed at 10.00 s and restarted at 11.00 s.', fault('kill', 10, 11, ['n2'])],
    ['Leader n1 was paused from 10.00 s to 11.00 s.', fault('pause', 10, 11, ['n1'])],
    [
      'n3 was requested under leader n1 at 10.00 s, but never confirmed.',
      fault('members', 10, 11, ['n3'], { effect: unseen }),
    ],
    [
      'removal of n3 was requested under leader n1 at 10.00 s, and rejoining',
      fault('members', 10, 11, ['n3'], { kind: 'remove-one' }),
    ],
    ['n1 compacted its log at 10.00 s.', note(10, 'compaction', { nodes: ['n1'] }, 'runner')],
    ['n2 crashed at 10.00 s (SIGABRT).', note(10, 'exit', { node: 'n2', how: 'SIGABRT', isCrash: true })],
    ['n2 became the leader at about the time of that answer', note(12.2, 'leader', { node: 'n2', term: '2' })],
  ])('include: %s', async (sentence, events) => {
    expect((await judged([STALE, events])).cause).toContain(sentence);
  });

  it('are followed by a fault from which the node may not have recovered yet', async () => {
    const { cause } = await judged([STALE, fault('pause', 5, 8, ['n2'])]);
    expect(cause).toContain('in that time. Shortly before, n2 had been paused from 5.00 s to 8.00 s.');
  });

  it('leave out other nodes and other times', async () => {
    const others = [fault('pause', 10, 11, ['n3']), fault('kill', 1, 2, ['n2']), fault('kill', 14, 15, ['n2'])];
    const { cause } = await judged([STALE, ...others, note(15, 'leader', { node: 'n3', term: '2' })]);
    expect(cause).toContain('s. No change was seen at n2 or at the leader in that time. n1 had been the leader since');
  });

  it('begin at the last sight of a lost write, and end at the first read without it', async () => {
    const final = NODES.map((node, i) => call(61 + i, node, 'read', null));
    const later = fault('kill', 30, 31, NODES);
    const { cause } = await judged([FAILOVER, STALE, call(9.5, 'n3', 'read', 7), later, ...final]);
    const answers = 'n3 still had 7 at 9.50 s, and n2 answered without it at 12.10 s.';
    expect(cause).toBe(`${answers} ${CHANGES} No later read returned the value.`);
  });
});

describe('a damaged file that a node ran on', () => {
  const damaged = (node: string, more = {}) => {
    const damage = { [node]: { file: 'snap-1' } };
    return fault('disk', 3, 4, [node], { kind: 'bit-flip', damage, fileKinds: 2, awaitsReads: true, ...more });
  };

  it('is named long afterward, even if its reads could not be seen', async () => {
    expect((await judged([damaged('n2', { effect: unseen }), STALE])).cause).toContain('which hit snap-1');
  });

  it('is named at another node, which may have passed its data on', async () => {
    const damage = { n3: { file: 'snap-1' } };
    const value = { kind: 'bit-flip', damage, fileKinds: 2, awaitsReads: true, effect: unseen };
    expect((await judged([fault('disk', 10, 11, ['n3'], value), STALE])).cause).toContain('which hit snap-1');
  });

  it.each([
    ['the node has not read it', damaged('n2', { effect: unseen, isUnread: true })],
    ['it was that of another node', damaged('n3', { effect: seen })],
  ])('is left out if %s', async (_, damage) => {
    expect((await judged([damage, STALE])).cause).not.toContain('snap-1');
  });
});

describe('a node that has lost its files', () => {
  const wiped = (more = {}) =>
    fault('disk', 11.5, 13, ['n3'], { kind: 'lost-directory', damage: { n3: { files: [] } }, effect: unseen, ...more });
  const others = [FAILOVER, fault('kill', 10, 11, ['n2']), fault('clock', 10, 11, ['n2'])];

  it('comes before all other changes, even if it gave none of the answers', async () => {
    const { cause } = await judged([STALE, ...others, wiped()]);
    expect(cause).toContain('at 12.10 s. n3 was left without its files from 11.50 s to 13.00 s. ');
  });

  it("can be excluded in the user's file", async () => {
    const { advice } = await judged([STALE, wiped()], { system: 'mydb', client: 'mydb.mjs' });
    expect(advice).toContain("export const unbearable = { 'disk/lost-directory': 'the reason' }");
  });

  it('is left out if it has refused to start', async () => {
    const { cause, advice } = await judged([STALE, wiped({ refused: ['n3'] })], { system: 'mydb', client: 'mydb.mjs' });
    expect(`${cause} ${advice}`).not.toMatch(/its files|unbearable/);
  });
});

describe('a full disk', () => {
  const full = (node: string) => fault('disk', 3, 4, [node], { kind: 'full-disk', effect: seen });
  const restart = fault('kill', 10, 11, ['n2']);

  it('is named with the restart that came next, although it ended before the last right answer', async () => {
    const { cause } = await judged([full('n2'), STALE, restart]);
    expect(cause).toContain('The disk of n2 was full from 3.00 s to 4.00 s. n2 was killed at 10.00 s');
  });

  it.each([
    ['the node has not restarted since', [full('n2')]],
    ['it was that of another node', [full('n3'), restart]],
    ['the node had already survived a restart', [full('n2'), fault('kill', 5, 6, ['n2']), restart]],
  ])('is left out if %s', async (_, faults) => {
    expect((await judged([STALE, ...faults])).cause).not.toContain('disk');
  });
});

it('two leaders of one term come with the restart after which the term fell', async () => {
  const claim = (second: number, node: string, term: string) => note(second, 'claim', { node, term });
  const events = [claim(2, 'n1', '2'), claim(8, 'n3', '8'), fault('kill', 10, 11, NODES), claim(12, 'n2', '2')];
  const oneLeaderPerTerm = { durable: true, survivesPower: true, detectsDataLoss: true };
  const { cause, advice } = await judged([call(1, 'n1', 'write', 1), ...events], { oneLeaderPerTerm });
  expect(cause).toBe(
    'All nodes were killed at 10.00 s and restarted at 11.00 s. ' +
      'The term fell from 8 to 2 when n2 became the leader at 12.00 s.',
  );
  expect(advice).toContain('stores its term');
});

it("a lock that is granted twice comes with the clock and the holder's failed release", async () => {
  const strobe = fault('clock', 10, 20, ['n1'], { kind: 'strobe', betweenMs: [0, 30_000] });
  const release = call(12, 'n1', 'release', 1, { type: 'fail', error: { code: 'not-held' } });
  const calls = [call(11, 'n1', 'acquire', 1), release, call(13, 'n1', 'acquire', 2)];
  expect((await judged([strobe, ...calls], { workload: 'lock', nodes: 1 })).cause).toContain(
    'The clock of n1 was jumping back and forth by 30 s from 10.00 s to 20.00 s. ' +
      `The holder's release had already failed with "not-held" at 12.00 s.`,
  );
});

describe('a write that a single node lacks after a power cut', () => {
  const GONE = [call(8, 'n1', 'write', 6), call(9, 'n1', 'write', 7), call(12, 'n1', 'read', 6)];
  const OVERWRITTEN = [call(14, 'n1', 'write', 8), call(61, 'n1', 'read', 8)];
  const CUT = fault('power', 10, 11, ['n1']);

  it('is lost, even if its register is written again', async () => {
    const { headline } = await judged([CUT, ...GONE, ...OVERWRITTEN], { nodes: 1 });
    expect(headline).toBe('n1 acknowledged the write of 7 to k, but it is lost: after a restart, a read returned 6.');
  });

  it.each([
    ['it is read again', [CUT, call(13, 'n1', 'read', 7)], 1],
    ['a compare-and-set finds it', [CUT, call(13, 'n1', 'cas', [7, 9])], 1],
    ['the node was only paused', [fault('pause', 10, 11, ['n1'])], 1],
    ['other nodes may have it', [CUT], 3],
  ])('is not called lost if %s', async (_, events, nodes) => {
    const { verdict, printed } = await judged([...events, ...GONE, ...OVERWRITTEN], { nodes });
    expect(verdict).toBe('invalid');
    expect(printed).not.toMatch(/lost(?! power)/);
  });
});

it.each([
  ['nothing', []],
  ['no read at n2', [call(62, 'n1', 'read', 7)]],
])('a run that is also stuck lists that as found: %s succeeded', async (what, served) => {
  const refused = [61, 79].map((second) => call(second, 'n2', 'read', null, { type: 'fail', error: { code: 'busy' } }));
  const faults = [fault('kill', 12.2, 13, NODES), fault('pause', 30, 31, ['n1'])];
  const { printed } = await judged([STALE, ...faults, ...refused, ...served], {
    progress: true,
    livenessBoundMs: 5000,
  });
  expect(printed).toContain(
    `found stale read: 1 key stuck: ${what} succeeded after 12.10 s. All nodes were killed at 12.20 s`,
  );
});

describe('a stale read at a former leader', () => {
  const role = (second: number, node: string, more: object) =>
    note(second, 'roles', [{ node, after: (second - 0.2) * 1e9, seen: second * 1e9, ...more }]);
  const stale = [FAILOVER, call(13, 'n2', 'write', 7), call(14, 'n1', 'read', null)];
  const leads = role(0.2, 'n1', { leads: true, term: '1' });
  const follows = { leads: false, term: '2' };

  it('says that it had not stepped down', async () => {
    const { cause } = await judged([...stale, leads, role(15.2, 'n1', follows)]);
    expect(cause).toContain('n1 still took itself for the leader at 15.00 s, after n2 had taken over.');
  });

  it('does not say what a node thought if only `primaries` has named it', async () => {
    const { cause } = await judged([...stale, role(0.2, 'n1', { leads: true, listed: true })]);
    expect(cause).toContain('n1 was still reported as the leader');
  });

  it.each([
    ['had stepped down', [leads, role(13.5, 'n1', follows)]],
    ['gave no answer', [leads, role(13.5, 'n1', {}), role(15, 'n1', { leads: true, term: '1' })]],
    ['led a newer term', [role(13.5, 'n1', { leads: true, term: '3' })]],
    ['may lead a shard of its own', [leads, note(1, 'several-leaders', ['n1', 'n2'])]],
    ['has no recorded roles', []],
  ])('says nothing of the kind about a node that %s', async (_, roles) => {
    const { cause } = await judged([...stale, ...roles]);
    expect(cause).toContain('n1 answered without it');
    expect(cause).not.toContain('taken over');
  });
});

describe('a record that a partition has lost', () => {
  const leads = (second: number, node: string, group: string, term: string) =>
    note(second, 'leader', { node, group, term });
  const inP1 = (events: readonly Event[]) => events.map((event) => ({ ...event, key: 'p1' }));
  const READ_WITHOUT_IT = [
    inP1(call(24, 'n3', 'send', 8, { value: 0 })),
    inP1(call(25, 'n3', 'send', 9, { value: 1 })),
    inP1(call(61, 'n3', 'poll', 0, { value: [8, 9].map((record, offset) => [offset, record]) })),
  ];

  it("has a cause that names that partition's leaders, and no others", async () => {
    const { cause, printed } = await judged(
      [
        leads(1, 'n1', 'p0', '0'),
        leads(1, 'n1', 'p1', '0'),
        fault('partition', 10, 20, ['n1']),
        inP1(call(11, 'n1', 'send', 7, { value: 0 })),
        leads(12, 'n2', 'p0', '1'),
        leads(13, 'n3', 'p1', '1'),
        ...READ_WITHOUT_IT,
      ],
      { workload: 'log' },
    );
    expect(cause).toContain('n1, the leader of partition p1, acknowledged send 7');
    expect(cause).toContain('n3 became the leader of partition p1');
    expect(printed).not.toContain('p0');
  });

  it('has a cause that names the fault during its send, even if it was acknowledged later', async () => {
    const [sent, acknowledged] = inP1(call(20.2, 'n1', 'send', 7, { value: 0 })) as [Event, Event];
    const { cause } = await judged(
      [
        leads(1, 'n1', 'p1', '0'),
        fault('pause', 10, 20, ['n1']),
        [{ ...sent, time: 18e9 }, acknowledged],
        leads(19, 'n3', 'p1', '1'),
        ...READ_WITHOUT_IT,
      ],
      { workload: 'log' },
    );
    expect(cause).toMatch(/^n1, the leader of partition p1, acknowledged .* paused .* n3 became the leader/);
  });
});

describe('a value that nobody wrote to its key', () => {
  const USERS = { client: 'client.mjs', nemeses: ['connection'] };
  const DELAY = fault('connection', 10, 20, ['n1'], { kind: 'held-request' });
  const elsewhere = (events: readonly Event[]) => events.map((event) => ({ ...event, key: 'other' }));

  it.each([
    ['register', [elsewhere(call(9, 'n1', 'write', 55)), call(12, 'n1', 'read', 55)], /#\d+ wrote it to other\.$/],
    ['set', [elsewhere(call(9, 'n1', 'add', 55)), call(12, 'n1', 'read', [55])], /#\d+ wrote it to other\.$/],
    ['register', [call(12, 'n1', 'read', 2_000_003)], /the trial before the load wrote it\.$/],
  ])('is traced to its owner in the workload %s, and not to a delay', async (workload, calls, owner) => {
    const { cause, advice } = await judged([DELAY, ...calls], { workload, ...USERS });
    expect(cause).toMatch(/^\d+ is the value of another key: /);
    expect(cause).toMatch(owner);
    expect(advice).toMatch(/^Look for a place where keys get mixed up.* request\.$/);
  });

  it('is put beside a fault only if that reaches the data', async () => {
    const causeWith = async (events: readonly Event[]) => (await judged([events, call(12, 'n1', 'read', 55)])).cause;
    expect(await causeWith(DELAY)).toBeUndefined();
    expect(await causeWith(fault('kill', 10, 11.5, ['n1']))).toContain('killed');
  });
});

it("names unbearable for a client file's violation that followed a fault, and for no other", async () => {
  const OWN = { client: 'client.mjs', system: 'client' };
  const EXCLUSION = "export const unbearable = { 'partition': 'the reason' }.";
  const early = [call(1, 'n1', 'write', 7), call(2, 'n2', 'read', null)];
  expect((await judged([FAILOVER, STALE], OWN)).advice).toContain(EXCLUSION);
  expect((await judged([FAILOVER, ...early], OWN)).advice ?? '').not.toContain('unbearable');
  expect((await judged([FAILOVER, STALE])).advice ?? '').not.toContain('unbearable');
});
