import { expect, it } from 'vitest';
import type { Node, ProgramState } from '../../../src/control/cluster.js';
import { MAX_GROUPS } from '../../../src/plugin/statuses.js';
import type { NodeStatus, System } from '../../../src/plugin/system.js';
import { realClock } from '../../../src/time/clock.js';
import { testRun } from '../../../src/plugin/testing/run.js';
import { ClaimWatch } from './claims.js';
import { Recorder } from './recorder.js';

const LEADS = { role: 'leader', term: '3' };
const claim = (more: object) => ({ claim: { node: 'n1', term: '3', ...more } });
const SIMULATED = { exchange: () => undefined };
const RESTART = { restart: { node: 'n1' } };

/** Watches the node n1, which gives whatever answer the test passes to `ask`. */
function watched(traits: Partial<System> = {}) {
  const notes: unknown[] = [];
  let [next, state, starts] = [undefined as unknown, 'running' as ProgramState, 0];
  const node = { name: 'n1', state: async () => state, restart: async () => void starts++ } as unknown as Node;
  const status = (): unknown => (Array.isArray(next) ? next.shift() : next);
  const watch = new ClaimWatch({ ...traits, status } as unknown as System);
  return {
    node,
    notes,
    watch,
    starts: () => starts,
    start: () => watch.start([node], new Recorder(realClock(), ({ f, value }) => notes.push({ [f]: value }))),
    /** A list has the answers to successive requests. */
    ask(answer: NodeStatus | NodeStatus[] | Promise<NodeStatus>, cluster = {}) {
      next = answer;
      return watch.system.status?.(node, testRun({ cluster }), new AbortController().signal);
    },
    restart(from: ProgramState = 'stopped') {
      state = from;
      return node.restart();
    },
  };
}

function started(traits?: Partial<System>) {
  const n1 = watched(traits);
  n1.start();
  return n1;
}

it.each<[NodeStatus, boolean]>([
  [LEADS, true],
  [{ leader: 'n1', term: '3' }, true],
  [{ role: 'StateLeader', leader: 'n1', term: '3' }, true],
  [{ leader: 'n2', term: '3' }, false],
  [{ ...LEADS, leader: 'n2' }, false],
  [{ role: 'candidate', leader: 'n1', term: '3' }, false],
  [{ role: 'no member', leader: 'n1', term: '3' }, false],
  [{ role: 'leader' }, false],
  [{ role: 'leader', term: '' }, false],
])('%j is a claim: %s', async (status, isClaim) => {
  const n1 = started();
  expect(await n1.ask(status)).toBe(status);
  expect(n1.notes).toEqual(isClaim ? [claim({ restarts: 0 })] : []);
});

it.each<[string, NodeStatus[], string[]]>([
  ['a new role with an old term', [LEADS, { ...LEADS, term: '4' }], ['4']],
  ['an old role with a new term', [LEADS, { ...LEADS, role: 'follower' }], []],
])('does not take %s for a claim', async (_, answers, terms) => {
  const n1 = started();
  const last = answers[1] as NodeStatus;
  expect(await n1.ask(answers)).toBe(LEADS);
  await n1.ask(last);
  expect(n1.notes).toEqual(terms.map((term) => claim({ term, restarts: 0 })));
});

it('does not let two requests at once confirm each other', async () => {
  const n1 = started();
  const answers = [LEADS, LEADS, { role: 'follower' }];
  await Promise.all([n1.ask(answers), n1.ask(answers)]);
  expect([answers, n1.notes]).toEqual([[], []]);
});

it('asks a simulated node only once', async () => {
  const n1 = started();
  const answers = [LEADS, LEADS];
  await n1.ask(answers, SIMULATED);
  expect([answers, n1.notes]).toEqual([[LEADS], [claim({ restarts: 0 })]]);
});

it('notes a claim for each group that a node leads, and none for its own role beside them', async () => {
  const n1 = started();
  const status = { ...LEADS, groups: { a: LEADS, b: { role: 'follower', term: '3' }, c: LEADS } };
  for (const answer of [status, status, LEADS]) await n1.ask(answer);
  expect(n1.notes).toEqual([claim({ group: 'a', restarts: 0 }), claim({ group: 'c', restarts: 0 })]);
});

it('notes claims to a limited number of groups', async () => {
  const n1 = started();
  await n1.ask({ groups: Object.fromEntries(Array.from({ length: 1000 }, (_, i) => [`r${i}`, LEADS])) });
  expect(n1.notes).toHaveLength(MAX_GROUPS);
});

it('notes a claim once in each life', async () => {
  const n1 = started();
  for (const life of ['a', 'a', 'b', 'a']) {
    await n1.ask({ ...LEADS, life });
    await n1.restart();
  }
  expect(n1.notes).toEqual([claim({ life: 'a' }), claim({ life: 'b' })]);
  expect(n1.starts()).toBe(4);
});

it('without a life, counts the restarts of a program that had stopped', async () => {
  const n1 = started();
  for (const state of ['running', 'paused', 'stopped'] as const) {
    await n1.restart(state);
    await n1.ask(LEADS);
  }
  expect(n1.notes).toEqual([claim({ restarts: 0 }), RESTART, claim({ restarts: 1 })]);
  expect(n1.starts()).toBe(3);
});

it('assigns no life to an answer that straddles a restart', async () => {
  const n1 = started();
  let answer = (_: NodeStatus): void => undefined;
  const slow = n1.ask(new Promise((resolve) => (answer = resolve)), SIMULATED);
  await n1.restart();
  answer(LEADS);
  await slow;
  expect(n1.notes).toEqual([RESTART, claim({})]);
});

it('notes every restart of a system that is not durable', async () => {
  const n1 = started({ durable: false });
  await n1.ask({ life: 'a' });
  await n1.restart();
  expect(n1.notes).toEqual([RESTART]);
});

it.each([
  [true, [claim({ restarts: 0 })]],
  [false, []],
])('cannot see the restarts of a frozen node, so it notes claims only if durable (%s)', async (durable, expected) => {
  const n1 = watched({ durable });
  Object.freeze(n1.node);
  n1.start();
  await n1.restart();
  await n1.ask(LEADS);
  expect([n1.starts(), n1.notes]).toEqual([1, expected]);
});

it('notes nothing before the cluster has formed, after the run, or for an error', async () => {
  const n1 = watched();
  await n1.ask(LEADS);
  n1.start();
  await expect(n1.ask(Promise.reject(new Error('refused')))).rejects.toThrow('refused');
  n1.watch.stop();
  await n1.ask(LEADS);
  expect(n1.notes).toEqual([]);
});

it('counts no restart of a node that starts by itself, whose new life may have answered already', async () => {
  const n1 = watched();
  Object.assign(n1.node, { restartsByItself: true });
  n1.start();
  await n1.ask(LEADS);
  await n1.restart();
  await n1.ask(LEADS);
  expect(n1.notes).toEqual([claim({ restarts: 0 })]);
});
