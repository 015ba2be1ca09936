/**
 * A light load on a partition of its own. Each node has a sender and a follower. A follower never sends, so no timeout
 * replaces its connection, and it is still there when its node recovers from a fault.
 *
 * Now and then the log is trimmed, and the followers start again at the oldest record that remains. That waits until
 * all have read so far, because a follower whose offset is gone would be sent away before it could show anything.
 */
import {
  FOLLOWED_PARTITION as key,
  gen,
  LONGEST_FOLLOWER_PAUSE_MS,
  NS_PER_MS,
  wholeNumber,
  type Generator,
  type Op,
  type OpDraft,
  type Workload,
} from '../../src/internal.js';
import { OPERATIONS } from './operations.js';
import { abilitiesIn, after, isOffset, poll, type Reader } from './reader.js';

/** The pause between two calls grows with the run, so that even a night has only thousands of records. */
const PAUSE = { leastMs: 100, shareOfRun: 1 / 500 };
const RECORDS_PER_TRIM = 30;
/** The share of the records that are tombstones, if the client has those. */
const EDGE_SHARE = 0.5;

/** The run has two threads for each node with clients. */
export const logFollowers: Pick<Workload, 'generator' | 'operations'> = {
  operations: OPERATIONS,
  generator: ({ concurrency, system }) =>
    followersLoad({ nodes: concurrency / 2, operations: system.client.operations ?? [] }),
};

export interface FollowerSetting {
  /** The number of nodes with clients. The first threads are their senders, and as many more are their followers. */
  readonly nodes: number;
  /** The operations that the client has. */
  readonly operations: readonly string[];
}

interface Follower extends Reader {
  /** The offset of the latest trim at which it has started again. */
  readonly start: number;
}

interface State {
  readonly followers: readonly Follower[];
  /** The offsets of the latest trim that has succeeded, of the latest that has begun, and of the next one. */
  readonly trimmed: number;
  readonly trimming: number;
  readonly target: number | undefined;
  /** The process that has begun the latest trim. */
  readonly trimmer?: Op['process'];
  readonly sentSinceTrim: number;
  /** By thread, when its next call may begin. */
  readonly dueNs: readonly number[];
}

export function followersLoad({ nodes, operations }: FollowerSetting): Generator {
  // A store must keep a tombstone at the edge of a compaction, although it drops all earlier ones.
  const edge = operations.includes('tombstone') ? 'tombstone' : 'send';
  const abilities = abilitiesIn(operations);
  const initial: State = {
    followers: Array.from({ length: nodes }, () => ({ next: 0, start: 0 })),
    trimmed: 0,
    trimming: 0,
    target: undefined,
    // The first trim comes at once, to show whether a finding needs any fault.
    sentSinceTrim: RECORDS_PER_TRIM,
    dueNs: Array.from({ length: 2 * nodes }, () => 0),
  };
  const update = (state: State, event: Op): State => stateAfter(state, event, edge);
  return gen.withState(initial, update, (state, context, serial) => {
    const dueOf = (thread: number): number => state.dueNs[thread] ?? 0;
    const [thread] = context.free.map(Number).sort((a, b) => dueOf(a) - dueOf(b));
    if (thread === undefined) return 'pending';
    const follower = state.followers[thread - nodes];
    const turn = { key, thread, time: dueOf(thread) };
    if (follower !== undefined)
      return { ...poll(placeOf(follower, state), context.processOf(thread), abilities), ...turn };
    const f = state.sentSinceTrim >= RECORDS_PER_TRIM || context.draw(0) < EDGE_SHARE ? edge : 'send';
    return { ...change(state, { f, value: serial + 1 }), ...turn };
  });
}

function change({ followers, target, trimmed }: State, send: OpDraft): OpDraft {
  if (target === undefined) return send;
  const mayTrim = followers.every(({ next, start }) => start === trimmed && exact(next) > exact(target));
  return mayTrim ? { f: 'trim', value: wholeNumber(target) } : send;
}

/** After a trim, a follower starts again at its offset. */
function placeOf(follower: Follower, { trimmed }: State): Reader {
  return follower.start === trimmed ? follower : { next: trimmed };
}

function stateAfter(before: State, event: Op, edge: string): State {
  const { followers, dueNs, trimmed } = before;
  const nodes = followers.length;
  const thread = Number(event.process) % dueNs.length;
  const follower = followers[thread - nodes];
  const grownNs = Math.max(PAUSE.leastMs * NS_PER_MS, Math.round(PAUSE.shareOfRun * event.time));
  const pauseNs = Math.min(grownNs, LONGEST_FOLLOWER_PAUSE_MS * NS_PER_MS);
  const pausing = (pauses: number): State => ({ ...before, dueNs: dueNs.with(thread, event.time + pauses * pauseNs) });
  if (follower === undefined) return afterChange(pausing(nodes), event, edge);
  return { ...pausing(1), followers: followers.with(thread - nodes, afterRead(follower, event, trimmed)) };
}

function afterRead(follower: Follower, event: Op, trimmed: number): Follower {
  const startsAgain = event.type === 'invoke' && isOffset(event.value) && exact(event.value) === exact(trimmed);
  return startsAgain ? { next: trimmed, start: trimmed } : after(follower, event);
}

function afterChange(state: State, { type, f, value, process }: Op, edge: string): State {
  if (f === 'trim' && type === 'invoke')
    return { ...state, trimming: state.target ?? 0, trimmer: process, target: undefined, sentSinceTrim: 0 };
  if (type !== 'ok') return state;
  // A later trim may already have discarded the offset of one that is answered late.
  if (f === 'trim') return process === state.trimmer ? { ...state, trimmed: state.trimming } : state;
  if (!isOffset(value)) return state;
  const isNextEdge = f === edge && state.target === undefined && state.sentSinceTrim >= RECORDS_PER_TRIM;
  return {
    ...state,
    sentSinceTrim: state.sentSinceTrim + 1,
    ...(isNextEdge && exact(value) > exact(state.trimming) && { target: value }),
  };
}

/** Offsets may have more digits than a double. */
function exact(offset: number): bigint {
  return BigInt(wholeNumber(offset) ?? 0);
}
