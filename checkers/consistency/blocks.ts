import type { AnomalyEdge } from '../../src/internal.js';
import { brief, type Brief, type Finding } from '../shared/brief.js';
import { casEdges } from '../shared/edges.js';
import { eventsOf, listOf, showOperation, showRefusal, showValue } from '../shared/words.js';
import { seenFromNowhere, type Register, type Step, type Steps, type Version } from './steps.js';

/**
 * A write, the reads of its value, the cas that replaced it, the reads of the new value, and so on. A value that is
 * written once never comes back, so each block is contiguous in every legal order of a register. Gibbons & Korach
 * ("Testing Shared Memories", SIAM J. Comput. 26(4), 1997) call blocks clusters; cas is our extension.
 */
export interface Block {
  readonly register: number;
  /** The write that starts the block, or -1 for the block of the initial value, which precedes all others. */
  readonly head: number;
  /** Its steps, layer by layer. */
  readonly members: readonly number[];
  /** The last layer: the reads of the last value, or its writer if there are none. */
  readonly ends: readonly number[];
}

/** The blocks of registers with unique values. */
export interface Blocks {
  readonly blocks: readonly Block[];
  /** The block of each step, or -1 if its register has repeated values. */
  readonly of: Int32Array;
  /** The position of each step within its block. Reads of the same value share a position. */
  readonly layer: Int32Array;
}

/** Finds violations that no order can explain: values never written, values replaced twice, and cas cycles. */
export function valueFaults(history: Steps, register: Register): readonly Finding[] {
  const { steps, versions } = history;
  const ofRegister = register.versions.map((id) => versions[id] as Version);
  const found = ofRegister.flatMap((version) => nowhereFault(version, steps, register) ?? []);
  if (register.repeated !== undefined) return found;
  return [
    ...found,
    ...ofRegister.flatMap((version) => consumedTwice(version, steps, register) ?? []),
    ...casCycle(history, register),
  ];
}

/** Finds an observed value that cannot have been written. This breaks every promise, even if values repeat. */
export function fromNowhere({ steps, versions }: Steps, register: Register): Finding | undefined {
  for (const id of register.versions) {
    const fault = nowhereFault(versions[id] as Version, steps, register);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

function nowhereFault(version: Version, steps: readonly Step[], register: Register): Finding | undefined {
  const seen = seenFromNowhere(version, steps);
  if (seen === undefined) return undefined;
  const { operation } = steps[seen] as Step;
  const [failed] = version.failed;
  const why =
    failed === undefined
      ? ', which was never written'
      : `, but its only writer, ${showOperation(failed)}, ${showRefusal(failed)}`;
  const clause = failed === undefined ? '{0} was never written there' : 'the write of {0} was reported as failed';
  return anomalyOf(
    'value-from-nowhere',
    brief(operation, `{node} {did}, although ${clause}.`, version.value),
    `${showOperation(operation)} saw ${showValue(version.value)}${why}.`,
    [operation, ...version.failed.slice(0, 1)],
    register,
  );
}

/** Builds the blocks of all registers with unique values. The history must have no value faults. */
export function blocksOf({ steps, versions, registers }: Steps): Blocks {
  const blocks: Block[] = [];
  const of = new Int32Array(steps.length).fill(-1);
  const layer = new Int32Array(steps.length);
  const grow = (register: number, head: number, first: number): void => {
    const members: number[] = head < 0 ? [] : [head];
    let ends: readonly number[] = members.slice();
    for (let version = first, depth = 0; ; depth += 2) {
      const { readers, consumers } = versions[version] as Version;
      for (const id of readers) layer[id] = depth + 1;
      members.push(...readers);
      if (readers.length > 0) ends = readers;
      const [next] = consumers;
      if (next === undefined) break;
      layer[next] = depth + 2;
      members.push(next);
      ends = [next];
      version = (steps[next] as Step).makes;
    }
    if (members.length === 0) return;
    for (const id of members) of[id] = blocks.length;
    blocks.push({ register, head, members, ends });
  };
  registers.forEach((register, number) => {
    if (register.repeated !== undefined) return;
    grow(number, -1, register.versions[0] as number);
    for (const id of register.steps) if (steps[id]?.role === 'write') grow(number, id, steps[id].makes);
  });
  return { blocks, of, layer };
}

/** An anomaly about operations of one key. */
export function anomalyOf(
  kind: string,
  brief: Brief,
  message: string,
  operations: Iterable<Step['operation']>,
  register?: Register,
  edges: readonly AnomalyEdge[] = [],
): Finding {
  const keyed = register?.key === undefined ? {} : { key: register.key };
  return { kind, message, ...brief, ops: eventsOf(operations), ...keyed, ...(edges.length > 0 && { edges }) };
}

function consumedTwice({ consumers, value }: Version, steps: readonly Step[], register: Register): Finding | undefined {
  const [a, b] = consumers.map((id) => (steps[id] as Step).operation);
  if (a === undefined || b === undefined) return undefined;
  return anomalyOf(
    'consumed-twice',
    brief(b, '{node} {did}, although another cas replaced the same {0}.', value),
    `${showOperation(a)} and ${showOperation(b)} both replaced ${showValue(value)}, which existed only once.`,
    [a, b],
    register,
  );
}

/** A step that no write leads to depends on a cas cycle. Finds the cycle by walking backward until a step repeats. */
function casCycle({ steps, versions }: Steps, register: Register): readonly Finding[] {
  const state = new Map<number, 'open' | 'done'>();
  for (const start of register.steps) {
    const path: number[] = [];
    let at: number | undefined = start;
    while (at !== undefined && steps[at]?.role === 'cas' && !state.has(at)) {
      state.set(at, 'open');
      path.push(at);
      at = versions[(steps[at] as Step).needs]?.writers[0];
    }
    if (at !== undefined && state.get(at) === 'open') {
      const cycle = path
        .slice(path.indexOf(at))
        .reverse()
        .map((id) => (steps[id] as Step).operation);
      return [
        anomalyOf(
          'cas-cycle',
          brief(cycle[0] as Step['operation'], '{node} {did}, although only that cas could have led to {from}.'),
          `${listOf(cycle.map(showOperation))} depend on each other's values in a cycle.`,
          cycle,
          register,
          casEdges(cycle),
        ),
      ];
    }
    for (const id of path) state.set(id, 'done');
  }
  return [];
}
