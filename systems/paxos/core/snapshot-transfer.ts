/**
 * Sends a snapshot to a node that fetches compacted slots. The receiver requests a few parts at a time, so lost parts
 * are refetched and a slow node is not flooded. Each part has a checksum, and the whole snapshot has a digest that also
 * identifies it. The receiver parses parts as they arrive, but installs the snapshot only once it is complete and
 * durable.
 */
import { nextQuestion } from './catch-up.js';
import type { SnapshotPart } from './messages.js';
import { dedupeMode } from './rules/sessions.js';
import { ignoresLateSnapshots } from './rules/snapshots.js';
import { checksum, digestOf, SnapshotReader, type Snapshot } from './snapshot.js';
import type { Receiving, ReplicaState } from './state.js';
import type { NodeId } from './types.js';

/** The number of parts sent per request. */
const WINDOW = 8;

/** Sends one window of snapshot parts, starting at `from`. */
export function sendParts(state: ReplicaState, to: NodeId, { slot, parts, digest }: Snapshot, from: number): void {
  for (let part = from; part < Math.min(parts.length, from + WINDOW); part++) {
    const data = parts[part] as string;
    state.counters.snapshotPartsSent++;
    state.out.send(to, { type: 'snapshot-part', digest, slot, part, of: parts.length, data, sum: checksum(data) });
  }
}

/** Handles the next part of a requested snapshot. */
export function onSnapshotPart(state: ReplicaState, from: NodeId, message: SnapshotPart): void {
  const isInstallingAnother = state.received !== undefined || state.saving?.machine !== undefined;
  if (isInstallingAnother) return;
  const isOutdated = message.slot <= state.applied;
  if (isOutdated && ignoresLateSnapshots(state)) {
    if (state.receiving?.digest === message.digest) state.receiving = undefined;
    return;
  }
  const asked = state.fetching?.from === from && state.fetching.vain !== true;
  if (state.receiving?.digest !== message.digest) {
    if (message.part !== 0) return;
    if (!asked && ignoresLateSnapshots(state)) return;
    state.receiving = startReceiving(state, message);
  }
  const { receiving } = state;
  if (message.part !== receiving.parts.length) return;
  if (checksum(message.data) !== message.sum) {
    state.counters.snapshotPartsBad++;
    return;
  }
  take(receiving, message);
  if (asked) state.fetching = { from, sentAt: state.now };
  if (state.role.kind === 'candidate') state.electionDeadline = state.now + state.electionTimeoutMs;
  if (receiving.parts.length === receiving.of) finish(state, receiving);
  else if (receiving.parts.length % WINDOW === 0) state.out.send(from, nextQuestion(state));
}

function startReceiving({ config }: ReplicaState, { digest, slot, of }: SnapshotPart): Receiving {
  return { digest, slot, of, parts: [], sums: [], reader: new SnapshotReader(slot, dedupeMode(config)) };
}

function take({ parts, sums, reader }: Receiving, { data, sum }: SnapshotPart): void {
  reader.take(data);
  parts.push(data);
  sums.push(sum);
}

function finish(state: ReplicaState, { slot, parts, sums, digest, reader }: Receiving): void {
  state.receiving = undefined;
  state.fetching = undefined;
  if (digestOf(slot, sums) !== digest) {
    state.counters.snapshotPartsBad++;
    return;
  }
  const machine = reader.finish();
  if (slot <= state.applied) state.machine = machine;
  else state.received = { snapshot: { slot, parts, digest }, machine };
}
