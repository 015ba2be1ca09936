import { describe, expect, it } from 'vitest';
import { USUAL_TRAITS } from '../../../src/history/harm.js';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { CheckContext, Checker } from '../../../src/plugin/checker.js';
import type { System } from '../../../src/plugin/system.js';
import { OWN_TRAITS } from '../../../tests/support/implied-target.js';
import { outlineOf } from '../../../targets/outline.js';
import type { StoredPlan } from '../../store/schema.js';
import { plannedTerms } from '../plan/node-checks.js';
import { termCheckers } from './term-findings.js';

type Event = Omit<Op, 'index' | 'time'>;
type Promises = Partial<NonNullable<StoredPlan['oneLeaderPerTerm']>>;

const note = (f: string, value: object): Event => ({ process: 'monitor', type: 'info', f, value });
const claim = (node: string, term = '7', more: object = {}): Event => note('claim', { node, term, ...more });

/** The four events of a fault at n3. */
function fault(nemesis: string, more: object = {}): readonly [Event, Event, Event, Event] {
  const common = { process: `nemesis/${nemesis}`, value: null };
  return [
    { ...common, type: 'invoke', f: 'start' },
    { ...common, type: 'info', f: 'start', value: { kind: 'one', targets: ['n3'], ...more } },
    { ...common, type: 'invoke', f: 'stop' },
    { ...common, type: 'info', f: 'stop', value: { healed: { observed: true, evidence: '' } } },
  ];
}

/** Checks a history with one event each second, and asserts that the check during the load agrees. */
async function check(events: readonly Event[], promises: Promises = {}, more = {}) {
  const ops = events.map((event, index) => ({ ...event, index, time: (index + 1) * 1e9 }));
  const oneLeaderPerTerm = { durable: true, survivesPower: true, detectsDataLoss: true, ...promises };
  const plan = { oneLeaderPerTerm, nemesisTraits: USUAL_TRAITS, ...more } as Pick<
    StoredPlan,
    'oneLeaderPerTerm' | 'nemesisTraits'
  >;
  const { traits } = outlineOf(more);
  const checker = termCheckers(plan, traits, ops)[0] as Checker;
  const result = await checker.check(History.from(ops), {} as CheckContext);
  const during = termCheckers(plan, traits)[0] as Checker;
  const results = ops.map((_, i) => during.check(History.from(ops.slice(0, i + 1)), {} as CheckContext));
  const early = (await Promise.all(results)).find(({ valid }) => valid === false)?.anomalies[0];
  expect(early).toEqual(result.valid === false ? result.anomalies[0] : undefined);
  return { ...result, judges: checker.judges };
}

it('reports a term with two leaders once, with both claims', async () => {
  expect(await check([claim('n1'), claim('n2', '8'), claim('n2'), claim('n3')])).toMatchObject({
    valid: false,
    extent: { total: 2, affected: 1 },
    anomalies: [
      { kind: 'two-leaders', brief: 'n1 and n2 both led term 7.', ops: [0, 2], story: [{ time: 1e9 }, { time: 3e9 }] },
    ],
  });
});

it.each([
  [{ life: 'a' }, { life: 'b' }, ['reused-term']],
  [{ restarts: 0 }, { restarts: 1 }, ['reused-term']],
  [{ restarts: 0 }, {}, []],
  [{ restarts: 0 }, { life: 'a' }, []],
])('one node with %j and then %j has the findings %j', async (before, after, kinds) => {
  const { anomalies } = await check([claim('n1', '7', before), claim('n1', '7', after)]);
  expect(anomalies.map(({ kind }) => kind)).toEqual(kinds);
});

it('accepts terms that go back, and the same round in another epoch', async () => {
  expect(await check([claim('n1', '9'), claim('n2', '7'), claim('n3', '1:7')])).toMatchObject({
    valid: true,
    summary: '3 terms seen with one leader',
  });
});

it('does not pass a history without a claim, and leaves a plan without the declaration alone', async () => {
  expect(await check([note('leader', { node: 'n1', term: '1' })])).toMatchObject({
    valid: 'unknown',
    judges: 'coverage',
  });
  expect(termCheckers({ nemesisTraits: {} }, OWN_TRAITS, [])).toEqual([]);
});

describe('a fault that lets a correct node forget its vote', () => {
  const damage = { n3: {} };
  const [invoked, begun, ...ended] = fault('disk', { damage, refused: ['n3'] });
  const threw = { ...begun, value: null, error: { code: 'failed', message: '' } };

  it.each<[string, readonly Event[], Promises, boolean]>([
    ['a kill', fault('kill'), {}, false],
    ['a kill without durability', fault('kill'), { durable: false }, true],
    ['a restart after a crash without durability', [note('restart', { node: 'n3' })], { durable: false }, true],
    ['a partition without durability', fault('partition'), { durable: false }, false],
    ['a power failure', fault('power'), {}, false],
    ['a power failure without the promise', fault('power'), { survivesPower: false }, true],
    ['damage that the node ran on', fault('disk', { damage }), {}, true],
    ['damage that the node refused', [invoked, begun, ...ended], {}, false],
    ['damage that is under way', [invoked], {}, true],
    ['damage that threw', [invoked, threw], {}, true],
    ['a torn tail', fault('disk', { kind: 'torn-tail', damage }), {}, false],
    ['a full disk', fault('disk', { kind: 'full-disk' }), {}, false],
    ['a new member', fault('members'), {}, false],
    ['a new member that may vote as the old one', fault('members'), { detectsDataLoss: false }, true],
  ])('%s', async (_, events, promises, excuses) => {
    const { valid, anomalies } = await check([claim('n1'), ...events, claim('n2')], promises);
    expect(valid).toBe(excuses);
    expect(anomalies[0]?.brief?.includes('does not count')).toBe(excuses);
  });

  it('does not excuse what came before it', async () => {
    expect((await check([claim('n1'), claim('n2'), ...fault('disk', { damage })])).valid).toBe(false);
  });
});

describe('with groups', () => {
  const inGroup = (group: string, node: string, more: object = {}) => claim(node, '7', { group, ...more });

  it('accepts the same term in two groups and in the whole system', async () => {
    const events = [
      inGroup('a', 'n1', { life: '1' }),
      inGroup('b', 'n2'),
      inGroup('c', 'n1', { life: '2' }),
      claim('n3'),
    ];
    expect(await check(events)).toMatchObject({ valid: true, summary: '4 terms seen with one leader' });
  });

  it('reports each group with two leaders, by name', async () => {
    const { anomalies } = await check([inGroup('a', 'n1'), inGroup('b', 'n2'), inGroup('a', 'n2'), inGroup('b', 'n3')]);
    expect(anomalies.map(({ brief }) => brief)).toEqual([
      'n1 and n2 both led term 7 of group a.',
      'n2 and n3 both led term 7 of group b.',
    ]);
  });

  describe.each<[string, readonly Event[], Promises]>([
    ['damaged files', fault('disk', { damage: { n3: {} } }), {}],
    ['a power failure', fault('power'), { survivesPower: false }],
    ['a restart', [note('restart', { node: 'n3' })], { durable: false }],
  ])('%s', (_, events, promises) => {
    it.each<[string, readonly object[], boolean]>([
      ['a member', [{ a: ['n1', 'n2', 'n3'] }], true],
      ['a former member', [{ a: ['n1', 'n3'] }, { a: ['n1', 'n2'], b: ['n3'] }], true],
      ['a node in no group', [{ a: ['n1', 'n2'] }], true],
      ['any node, if the members are unknown', [{ b: ['n3'] }], true],
      ['a member of another group', [{ a: ['n1', 'n2'], b: ['n2', 'n3'] }], false],
    ])('at %s', async (_where, groups, excuses) => {
      const members = groups.map((value) => note('groups', value));
      const { valid } = await check([...members, inGroup('a', 'n1'), ...events, inGroup('a', 'n2')], promises);
      expect(valid).toBe(excuses);
    });
  });
});

it('checks the terms of a deployment that begin after a membership change', async () => {
  const validWith = async (...events: Event[]) =>
    (await check(events, { detectsDataLoss: false }, { deployed: {} })).valid;
  expect(await validWith(claim('n1'), ...fault('members'), claim('n2'))).toBe(true);
  expect(await validWith(...fault('members'), claim('n1'), claim('n2'))).toBe(false);
});

it('ignores what a node claims while it is out of the cluster', async () => {
  const [invoked, out, ...back] = fault('members');
  const validWith = async (...events: Event[]) => (await check([claim('n1'), invoked, ...events])).valid;
  expect(await validWith(claim('n3'), out, claim('n3'), ...back)).toBe(true);
  expect(await validWith(out, claim('n2'), ...back)).toBe(false);
  expect(await validWith(out, ...back, claim('n3'))).toBe(false);
});

it.each<[Partial<System>, StoredPlan['survivesPower'], boolean]>([
  [{}, true, true],
  [{}, undefined, false],
  [{ capabilities: ['power-loss'] }, undefined, true],
  [{ capabilities: ['power-loss'] }, 'it does not sync', false],
])('%j with survivesPower %j must remember its votes through a power failure: %s', (system, answer, must) => {
  expect(plannedTerms({ ...system, oneLeaderPerTerm: true } as System, answer)?.survivesPower).toBe(must);
});
