// Plays single rounds in a simulation, to see when their steps start and end.
import { expect, it } from 'vitest';
import { roundSchema, type Step, type When } from '../../runner/store/rounds.js';
import { changesData } from '../../src/history/changes.js';
import { isClientOp, type Op } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const NODES = ['n1', 'n2', 'n3'];
const KILL = { fault: 'kill', at: 'any', value: { kind: 'one', order: NODES } } as const;

async function play(steps: readonly Step[], seed = 1) {
  const plan = planRun({ cluster: 'sim', schedule: ['mixed'], nodes: 3, time: 6000, rate: 100 }, seed, 0);
  const { families: _families, ...plain } = plan;
  const rounds = [roundSchema.parse({ sequence: 'own', steps, goals: ['trigger'], calm: 100 })];
  const { ops } = await runInMemory({ ...plain, rounds }, new AbortController().signal);
  const roundNs = ops.find(({ f }) => f === 'round')?.time ?? NaN;
  const calls = ops.filter(({ process, type }) => String(process).startsWith('nemesis/') && type === 'invoke');
  const cues = ops.filter(({ f }) => f === 'trigger');
  return { ops, calls, cues, msOf: ({ time }: Op) => (time - roundNs) / NS_PER_MS };
}

it('starts and ends fixed faults at their times, and those of one nemesis one after the other', async () => {
  const second = { kind: 'one', order: NODES.toReversed() };
  const { calls, msOf } = await play([
    { ...KILL, from: { atMs: 100.25 }, to: { atMs: 900 } },
    { ...KILL, value: second, from: { atMs: 500 }, to: { atMs: 2000.5 } },
  ]);
  expect(calls.map(({ f, value }) => [f, value])).toEqual([
    ['start', KILL.value],
    ['stop', null],
    ['start', second],
    ['stop', null],
  ]);
  const times = calls.map(msOf);
  expect(times.toSpliced(2, 1)).toEqual([100.25, 900, 2000.5]);
  expect(times[2]).toBeGreaterThanOrEqual(900);
});

it('does not stop a call of administration', async () => {
  const value = { ...KILL.value, isAdminCall: true };
  const { ops, calls } = await play([{ ...KILL, value, to: {} }]);
  const roundEnd = ops.find(({ f }) => f === 'round-end')?.index ?? NaN;
  expect(calls.filter(({ index }) => index < roundEnd).map(({ f }) => f)).toEqual(['start']);
});

it('ends a fault after a number of writes', async () => {
  const { ops, calls } = await play([{ fault: 'kill/one', at: 'follower', to: { after: 'writes', count: 7 } }]);
  const [start, stop] = calls.filter(({ process }) => process === 'nemesis/kill');
  const during = ops.slice(start?.index, stop?.index);
  expect(during.filter((op) => isClientOp(op) && op.type === 'ok' && changesData(op))).toHaveLength(7);
});

it('starts and ends a fault at a message, and often takes its sender or receiver first', async () => {
  const firsts = new Set<string>();
  for (const seed of [1, 2, 3, 4, 5, 6]) {
    const step: Step = { ...KILL, from: { atMs: 200, after: 'message' }, to: { atMs: 1000, after: 'message' } };
    const { calls, cues, msOf } = await play([step], seed);
    expect(cues.map(({ value }) => value)).toMatchObject([{ before: 'start' }, { before: 'stop' }]);
    expect(calls.map(({ time }) => time)).toEqual(cues.map(({ time }) => time));
    expect(cues.map(msOf).map((ms, i) => ms > (i === 0 ? 200 : 1000))).toEqual([true, true]);
    const { event } = (cues[0] as Op).value as { event?: { from: string; to: string } };
    const [first = ''] = ((calls[0] as Op).value as { order: string[] }).order;
    expect(['n1', event?.from, event?.to]).toContain(first);
    firsts.add(first);
  }
  expect(firsts.size).toBeGreaterThan(1);
});

it('kills the node that logs a line, at that moment', async () => {
  const { ops, calls, cues } = await play([
    { fault: 'partition/one-node', at: 'leader', to: { after: 'ended', step: 1 } },
    { ...KILL, from: { after: 'logged', line: 'role.*leader' }, to: { ms: 50 } },
  ]);
  const [cut, kill] = calls as [Op, Op];
  const [deposed] = (cut.value as { order: string[] }).order;
  const [killed] = (kill.value as { order: string[] }).order;
  expect(cues).toMatchObject([{ time: kill.time, value: { before: 'start', event: { node: killed } } }]);
  expect(killed).not.toBe(deposed);
  expect(ops.find(({ f }) => f === 'round-end')?.value).toMatchObject({ reached: ['trigger'] });
});

it.each<[string, When]>([
  ['a line that nobody logs', { after: 'logged', line: 'never', most: 1 }],
  ['a file operation that the cluster cannot hold', { after: 'file-operation' }],
])('starts a fault without %s, but does not count its round', async (_name, from) => {
  const { ops, calls } = await play([{ ...KILL, from, to: { ms: 50 } }]);
  expect(calls[0]).toMatchObject({ f: 'start', value: KILL.value });
  expect(ops.find(({ f }) => f === 'round-end')?.value).toMatchObject({ missed: ['trigger'] });
});

it.each([
  [20, undefined],
  [0, [{ sequence: 'logged-snapshot', miss: 'trigger' }]],
])('plays logged-snapshot with a snapshot every %i slots, and reports the misses %j', async (snapshotEvery, missed) => {
  const options = { schedule: ['logged-snapshot'], option: { snapshotEvery }, nodes: 3, time: 30_000, rate: 20 };
  const { results } = await runInMemory(planRun({ cluster: 'sim', ...options }, 1, 0), new AbortController().signal);
  expect(results.verdict).not.toBe('invalid');
  expect(results.rounds?.list.map(({ sequence }) => sequence)).toContain('logged-snapshot');
  expect(results.rounds?.untested?.missed).toEqual(missed);
});

it.each([
  [{ after: 'writes' }, 'count'],
  [{ after: 'logged', line: '(' }, 'line'],
])('refuses the trigger %j for its field %s', (to, field) => {
  const steps = [{ ...KILL, to }];
  expect(roundSchema.safeParse({ sequence: 'own', steps, calm: 0 }).error?.issues).toMatchObject([
    { path: ['steps', 0, 'to', field] },
  ]);
});
