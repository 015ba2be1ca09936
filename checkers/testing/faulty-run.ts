/** Runs of any length in which faults, changes of leader and keys all grow with the length. Times are in seconds. */
import type { History, Op } from '../../src/internal.js';
import type { Event } from './run-events.js';
import { cut, fault, historyOf, leads, note } from './tiered-runs.js';

export type RunWorkload = 'register' | 'set' | 'queue' | 'list-append';

type Call = readonly [f: string, argument: unknown, result?: unknown];

/** How a workload writes a value, and how it reads a key to which these values were written. */
interface Calls {
  readonly write: (value: number) => Call;
  readonly read: (values: readonly number[]) => Call;
}

const CALLS: Readonly<Record<RunWorkload, Calls>> = {
  register: { write: (value) => ['write', value], read: (values) => ['read', null, values.at(-1) ?? null] },
  set: { write: (value) => ['add', value], read: (values) => ['read', null, values] },
  queue: { write: (value) => ['enqueue', value], read: (values) => ['drain', null, values] },
  'list-append': {
    write: (value) => ['txn', [['append', 'a', value]]],
    read: (values) => ['txn', [['r', 'a', null]], [['r', 'a', values]]],
  },
};

const ROUND = 10;
const WRITES = 3;

export interface FaultyRun {
  readonly rounds: number;
  readonly nodes: readonly string[];
  /** Whether the last write of every round is lost. */
  readonly loses: boolean;
}

/** Each round writes to a key of its own, and has a cut, a short pause, a kill and a new leader. */
export function faultyRun(workload: RunWorkload, { rounds, nodes, loses }: FaultyRun): History {
  const { write, read } = CALLS[workload];
  const nodeOf = (n: number): string => nodes[n % nodes.length] as string;
  const end = (rounds + 1) * ROUND;
  const events = [phase(0, 'load'), phase(end, 'heal'), phase(end + 1, 'final'), phase(2 * end + 2, 'done')];
  for (let round = 0; round < rounds; round++) {
    const start = (round + 1) * ROUND;
    const key = `k${round}`;
    const leader = nodeOf(round);
    const values = Array.from({ length: WRITES }, (_, n) => WRITES * round + n);
    const kept = loses ? values.slice(0, -1) : values;
    // A queue gives up its messages only once.
    const left = workload === 'queue' ? [] : kept;
    events.push(
      note(start, 'runner', 'round', { leader }),
      ...values.map((value, n) => call(start + n / 2, leader, key, write(value))),
      cut(leader, `${nodeOf(round + 1)} ${nodeOf(round + 2)}`, start + 2, start + 5),
      leads(start + 4, nodeOf(round + 1)),
      fault('pause', leader, start + 6, start + 6.1),
      fault('kill', leader, start + 7, start + 8),
      call(start + 9, leader, key, read(kept)),
      ...nodes.map((node, n) => call(end + start + n, node, key, read(left))),
    );
  }
  return historyOf(events);
}

function phase(second: number, name: string): readonly Event[] {
  return note(second, 'runner', 'phase', name);
}

function call(second: number, node: string, key: string, [f, argument, result = argument]: Call): readonly Event[] {
  const shared: Pick<Op, 'process' | 'f' | 'key' | 'node'> = { process: Number(node.slice(1)), f, key, node };
  return [
    { ...shared, time: second * 1e9, type: 'invoke', value: argument },
    { ...shared, time: (second + 0.01) * 1e9, type: 'ok', value: result },
  ];
}
