/** Runs of any length in which every round has all that the causes look at. Times are in seconds. */
import type { Event } from '../../../../checkers/testing/run-events.js';
import { cut, fault, historyOf, leads, note } from '../../../../checkers/testing/tiered-runs.js';
import { USUAL_TRAITS } from '../../../../src/history/harm.js';
import type { History } from '../../../../src/history/history.js';
import { syntheticRun } from '../../../report/testing/synthetic-run.js';
import type { LogSize, NodeLog } from '../../../store/log-growth.js';
import type { StoredPlan } from '../../../store/schema.js';
import type { RunFacts } from '../judge.js';

export interface Night {
  readonly workload: keyof typeof CALLS;
  readonly nodes: number;
  /** The round whose last write a power cut takes. */
  readonly loses?: 'first' | 'last';
  /** Whether the faults of disks damage files. They can then explain a loss as well as a power cut can. */
  readonly damagesFiles?: boolean;
  /** Whether all final calls time out. */
  readonly isStuck?: boolean;
}

const CALLS = {
  register: { write: 'write', read: 'read' },
  set: { write: 'add', read: 'read' },
  queue: { write: 'enqueue', read: 'drain' },
} as const;
const ROUND = 20;
const WRITES = [1, 3, 5];
const COMPLAINT = 'page 7 is corrupt\n';
const POWER_CUT = { cutAfterMs: 0, durable: [], files: [{ path: 'wal', writes: 1, changedAgoMs: 900 }] };

export function nightRun(night: Night, rounds: number): { plan: StoredPlan; history: History; facts: RunFacts } {
  const nodes = Array.from({ length: night.nodes }, (_, i) => `n${i + 1}`);
  const end = (rounds + 1) * ROUND;
  const history = historyOf([
    note(0, 'runner', 'phase', 'load'),
    ...Array.from({ length: rounds }, (_, round) => roundOf(round, night, nodes)).flat(),
    note(end, 'runner', 'phase', 'heal'),
    note(end + 1, 'runner', 'phase', 'final'),
    ...finalCalls(end + 2, rounds, night, nodes),
    note(2 * end, 'runner', 'phase', 'done'),
  ]);
  const plan = {
    ...syntheticRun({ seed: 1, operations: 0 }).plan,
    workload: night.workload,
    nodes: night.nodes,
    nemeses: ['partition', 'power', 'disk'],
    nemesisTraits: { ...USUAL_TRAITS, disk: { needs: [night.damagesFiles ? 'disk-damage' : 'slow-disk'] } },
    livenessBoundMs: 10_000,
    rounds: [],
    sequences: ['storm'],
    checksCrashes: true,
    oneLeaderPerTerm: { durable: false, survivesPower: false, detectsDataLoss: false },
    logPatterns: { found: [{ source: 'corrupt', flags: '' }], ignored: [] },
  } as StoredPlan;
  const facts = {
    runId: 'r',
    nodes: nodes.map((name) => ({ name, unexpectedExits: [] })),
    troubles: [],
    interrupted: false,
    durationMs: 1,
    zeroWallMs: 0,
    nodeLogs: () => [logOf(history)],
  } as RunFacts;
  return { plan, history, facts };
}

/** Writes around a partition, and then a power cut at all nodes and a fault of a disk. */
function roundOf(round: number, { workload }: Night, nodes: readonly string[]): readonly (readonly Event[])[] {
  const start = (round + 1) * ROUND;
  const leader = nodes[round % nodes.length] as string;
  const next = nodes[(round + 1) % nodes.length] as string;
  const key = workload === 'queue' ? 'queue' : `k${round}`;
  const power = Object.fromEntries(nodes.map((node) => [node, POWER_CUT]));
  return [
    note(start, 'runner', 'round', { number: round + 1, sequence: 'storm', leader }),
    note(start, 'monitor', 'clocks', { n1: 0 }),
    ...WRITES.map((delay) => call(start + delay, leader, { f: CALLS[workload].write, key, value: start + delay })),
    cut(leader, nodes.filter((node) => node !== leader).join(' '), start + 2, start + 4, { kind: 'leader' }),
    note(start + 3, 'runner', 'compaction', { nodes: [next] }),
    leads(start + 3.5, next),
    note(start + 3.5, 'monitor', 'claim', { node: next, term: String(start + 3.5) }),
    fault('power', nodes.join(' '), start + 5.5, start + 7, { power }),
    fault('disk', 'n1', start + 10, start + 12),
    note(start + 19, 'runner', 'round-end', { elections: [], unitMs: 1000, unitFrom: 'leader' }),
  ];
}

/** Every node takes a write, and then all keys are read. */
function finalCalls(start: number, rounds: number, night: Night, nodes: readonly string[]) {
  const { workload, loses, isStuck } = night;
  const { write, read } = CALLS[workload];
  const lossy = loses && { first: 0, last: rounds - 1 }[loses];
  const kept = Array.from({ length: rounds }, (_, round) =>
    (round === lossy ? WRITES.slice(0, -1) : WRITES).map((delay) => (round + 1) * ROUND + delay),
  );
  const probeKey = workload === 'queue' ? 'queue' : 'probe';
  const probes = nodes.map((node, i) => call(start + i / 4, node, { f: write, key: probeKey, value: -1 - i }));
  const readAll = (values: readonly number[], round: number) =>
    nodes.map((node, i) => {
      const result = workload === 'register' ? values.at(-1) : values;
      return call(start + 1 + round + i / 4, node, { f: read, key: `k${round}`, value: null }, result);
    });
  const drain = (result: readonly number[], i: number) =>
    call(start + 1 + i, 'n1', { f: read, key: probeKey, value: null }, result);
  const enqueued = [...kept.flat(), ...nodes.map((_, i) => -1 - i)];
  const reads = workload === 'queue' ? [enqueued, []].map(drain) : kept.flatMap(readAll);
  const calls = [...probes, ...reads];
  return isStuck === true ? calls.map((events) => events.map(timedOut)) : calls;
}

function call(second: number, node: string, spec: Pick<Event, 'f' | 'key' | 'value'>, result = spec.value): Event[] {
  const shared = { ...spec, process: Math.round(second * 100), node };
  return [
    { ...shared, time: second * 1e9, type: 'invoke' },
    { ...shared, time: (second + 0.01) * 1e9, type: 'ok', value: result },
  ];
}

function timedOut(event: Event): Event {
  return event.type === 'invoke' ? event : { ...event, type: 'fail', error: { code: 'timeout' } };
}

/** n1 complains during each fault of its disk. */
function logOf({ notes }: History): NodeLog {
  const stops = notes.filter(({ process, f, type }) => process === 'nemesis/disk' && f === 'stop' && type === 'invoke');
  const sizes = stops.map(({ index, time }, i): LogSize => [index, time / 1e6, (i + 1) * COMPLAINT.length]);
  const content = () => [Buffer.from(COMPLAINT.repeat(stops.length))];
  return { node: 'n1', path: 'nodes/n1/log/db.log', sizes, content };
}
