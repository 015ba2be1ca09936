import { expect, it } from 'vitest';
import type { TestOptions } from '../../../src/options/test-options.js';
import { planRun } from '../../../tests/support/implied-target.js';
import { crashesAtPoints, failsAtPoints } from '../../store/rounds.js';
import type { StoredPlan } from '../../store/schema.js';
import { adapter } from './testing/adapter.js';

const planOf = (parts: object, options: Partial<TestOptions> = {}) =>
  planRun({ system: adapter(parts).system, cluster: 'docker', ...options }, 1, 0);
const stepsOf = ({ rounds = [] }: StoredPlan) =>
  rounds.filter((round) => crashesAtPoints(round) && !failsAtPoints(round)).flatMap(({ steps }) => steps);
const errorsOf = ({ rounds = [] }: StoredPlan) => rounds.filter(failsAtPoints).flatMap(({ steps }) => steps);
const owedBy = ({ rounds = [] }: StoredPlan) => rounds.flatMap(({ owed, sequence }) => (owed ? sequence : []));

it('kills at points, and cuts the power there only if the system promises to survive that', () => {
  expect(stepsOf(planOf({}))).toMatchObject([{ fault: 'kill/one' }]);
  expect(stepsOf(planOf({}, { nodes: 1 }))).toMatchObject([{ fault: 'kill/one' }]);
  expect(stepsOf(planOf({ survivesPower: true }))).toMatchObject([{ fault: 'power/one' }]);
});

it('owes the sequences that aim at snapshots by time only without points', () => {
  const timed = ['half-compacted', 'catch-up', 'restart-caught-up'];
  const parts = { compact: () => undefined };
  expect(stepsOf(planOf(parts))).toMatchObject([{ to: {} }, { to: { after: 'behind' } }]);
  expect(owedBy(planOf(parts)).filter((name) => timed.includes(name))).toEqual([]);
  expect(owedBy(planOf(parts, { crashPoints: 'off' }))).toEqual(expect.arrayContaining(timed));
});

it('lets a running node install a snapshot too, because the points always restart it', () => {
  const { system } = adapter({ compact: () => undefined });
  for (let seed = 1; seed <= 10; seed++) {
    const { rounds = [] } = planRun({ system, cluster: 'docker' }, seed, 0);
    const behind = rounds.find(({ sequence, owed }) => sequence === 'behind' && owed === 'once');
    expect(behind?.steps.map(({ fault }) => fault).join()).toMatch(/^partition\/[^,]+,(partition|pause)\/[^,]+$/);
  }
});

it.each<[Partial<TestOptions>, string]>([
  [{ crashPoints: 'off' }, '--crash-points is off.'],
  [{ time: 60_000 }, '--time is too short. Use --schedule crash-points.'],
  [{ faultLength: 5000 }, 'the faults were independent. Use --schedule crash-points.'],
  [{ cluster: 'local', links: 'relays' }, 'the nodes have no mounts of their own. Use --links packets.'],
])('says why a run with %j has no points', (options, pointsNote) => {
  const plan = planOf({}, options);
  expect(stepsOf(plan)).toEqual([]);
  expect(plan).toMatchObject({ pointsNote });
});

it('refuses the schedule where it cannot work', () => {
  const schedule = ['crash-points'];
  expect(() => planRun({ cluster: 'sim', schedule }, 1, 0)).toThrow("cannot watch a program's files");
  expect(() => planOf({}, { schedule, nemesis: ['pause'] })).toThrow('kills no node');
});

it.each<[object, Partial<TestOptions>, boolean[]]>([
  [{}, {}, [false]],
  [{ survivesPower: true }, {}, [true]],
  [{}, { nemesis: ['disk'] }, [false]],
  [{}, { nemesis: ['disk/file-error'], nodes: 1 }, [false]],
  [{}, { nemesis: ['kill'] }, []],
  [{}, { crashPoints: 'off' }, []],
  [{}, { schedule: ['crash-points'] }, []],
  [{ unbearable: { 'disk/file-error': 'it ignores errors' } }, {}, []],
  [{ onlyIfNamed: { kill: 'it keeps nothing' } }, {}, []],
])('gives %j with %j errors at points that evict: %j', (parts, options, evicts) => {
  expect(errorsOf(planOf(parts, options)).map((step) => step.with?.['evicts'])).toEqual(evicts);
});

it('only kills a node after an error if its system cannot bear a shutdown', () => {
  const stopsOf = (parts: object) => errorsOf(planOf(parts, {})).map((step) => step.with?.['stopsBy']);
  expect(stopsOf({})).toEqual([undefined]);
  expect(stopsOf({ unbearable: { terminate: 'it leaves its cluster' } })).toEqual(['kill']);
});
