/** Small runs of systems with tiers and groups, judged as real ones are. Times are in seconds. */
import { History } from '../../src/history/history.js';
import type { RecordedRun } from '../../runner/report/testing/render-html.js';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { Event } from '../../checkers/testing/run-events.js';
import { between, fault, historyOf, leads, note } from '../../checkers/testing/tiered-runs.js';
import type { Instance } from '../../src/control/deployment.js';
import type { Scope } from '../../src/history/scope.js';
import { judgeRun } from './implied-target.js';

export type Run = Pick<RecordedRun, 'plan' | 'run' | 'results' | 'ops'>;

const service = (label: string, tier = label): Instance => ({ service: tier, label, tier, hasClients: false });

export const SHOP: readonly Instance[] = [
  ...['api-1', 'api-2'].map((label): Instance => ({ ...service(label, 'api'), hasClients: true, isStateless: true })),
  { ...service('worker'), isStateless: true },
  service('db'),
  service('cache'),
];

/** A call on the key k at n2. A read returns `value`. */
export function call(second: number, f: string, value: unknown, end: Partial<Event> = {}): readonly Event[] {
  const common = { process: second * 10, f, key: 'k', node: 'n2' };
  return [
    { ...common, time: second * 1e9, type: 'invoke', value: f === 'read' ? null : value },
    { ...common, time: (second + 0.1) * 1e9, type: 'ok', value, ...end },
  ];
}

export const STALE_READ = [call(1, 'write', 1), call(5.5, 'write', 2), call(7, 'read', 1)];

/** `nodes` is a compose project, or a number of equal nodes. */
export async function judgedRun(
  nodes: number | readonly Instance[],
  events: readonly (readonly Event[])[],
  more: Partial<StoredPlan> = {},
): Promise<Run> {
  const { plan: usual, run } = syntheticRun({ seed: 1, operations: 10 });
  const layout =
    typeof nodes === 'number'
      ? { nodes }
      : { nodes: nodes.length, deployed: { name: 'shop', deployment: {}, spared: [], instances: nodes } };
  const plan = { ...usual, nemeses: ['kill', 'pause', 'partition'], livenessBoundMs: 10_000, ...layout, ...more };
  const { ops } = historyOf(events);
  const states = Array.from({ length: plan.nodes }, (_, i) => ({ name: `n${i + 1}`, unexpectedExits: [] }));
  const facts = { runId: 'r', nodes: states, troubles: [], interrupted: false, durationMs: 1, zeroWallMs: 0 };
  return { plan, run, ops, results: await judgeRun(plan, History.from(ops), facts) };
}

function round(from: number, to: number, sequence: string, start = {}, end = {}): readonly Event[] {
  return [
    ...note(from, 'runner', 'round', { round: from, sequence, leader: null, ...start }),
    ...note(to, 'runner', 'round-end', { round: from, unitMs: 1000, unitFrom: 'guess', elections: [], ...end }),
  ];
}

/** The API returns a stale value while the worker is cut off from the database. The cache gets no fault. */
export function shopRun(): Promise<Run> {
  const move = { process: 'nemesis/admin', f: 'start', value: { kind: 'move', isAdminCall: true, seed: 1 } };
  const moved = { ...move.value, description: 'moved k to shard 2' };
  const talks = ['api db', 'api cache', 'worker db', 'worker cache'].map((pair) => pair.split(' '));
  const events: (readonly Event[])[] = [
    ...STALE_READ,
    note(1, 'runner', 'talks', talks),
    round(1.5, 4.5, 'tour'),
    fault('pause', 'n1 n2', 2, 4, { kind: 'all' }),
    round(4.8, 8.5, 'tour'),
    between('n3', 'n4', 5, 8),
    round(8.8, 11, 'tour'),
    fault('kill', 'n4', 9, 10),
    [{ ...move, time: 6.5e9, type: 'invoke' }],
    [{ ...move, time: 8e9, type: 'info', value: moved }],
  ];
  return judgedRun(SHOP, events, { rounds: [] });
}

/** Groups of three on five nodes. n1 is killed, and its groups fail over. rs1 gets no data. */
export function manyGroups(count: number): Promise<Run> {
  const groups = Array.from({ length: count }, (_, i): Scope => {
    const nodes = [0, 1, 2].map((place) => `n${((i + place) % 5) + 1}`);
    return { sort: 'group', name: `rs${i}`, nodes };
  });
  const byName = (of: (group: Scope) => unknown) => Object.fromEntries(groups.map((group) => [group.name, of(group)]));
  const [scope] = groups;
  // The start of the kill comes after one write, the members, the first leaders and the start of the round.
  const elections = [{ fault: count + 4, from: 'n1', to: 'n2', ms: 1000 }];
  const events = [
    call(0, 'write', 1),
    note(
      1,
      'monitor',
      'groups',
      byName(({ nodes }) => nodes),
    ),
    ...groups.map(({ name, nodes: [first = ''] }) => leads(1, first, name)),
    round(2, 7, 'crash', { scope, leader: 'n1' }, { elections }),
    fault('kill', 'n1', 3, 6, { kind: 'leader', leader: 'n1', scope }),
    ...groups.filter(({ nodes }) => nodes[0] === 'n1').map(({ name }) => leads(4, 'n2', name)),
    note(
      9,
      'monitor',
      'group-data',
      byName(({ name }) => name !== 'rs1'),
    ),
  ];
  return judgedRun(5, events, { rounds: [] });
}
