import { canonical } from '../../src/history/canonical.js';
import { changesData, hasSteps, writtenValue } from '../../src/history/changes.js';
import { answeredBy, type Key, type Operation } from '../../src/history/op.js';
import type { StoredAnomaly } from '../store/schema.js';
import { returnedBy, type ShownWrites } from './shown-writes.js';
import { stateUnder, type FaultSpan } from './spans.js';

/** The kinds of finding in which an answer lacks an earlier write. */
const MISSES = ['lost-element', 'lost-append', 'stale-read', 'stale-cas'];

/** The parts of a run that tell a lost write from a late one. */
export interface Course {
  /** The client operations on each key, in order of invocation. */
  readonly byKey: ReadonlyMap<Key | undefined, readonly Operation[]>;
  readonly faults: readonly FaultSpan[];
  readonly nodes: readonly string[];
}

/**
 * The acknowledged write that a finding shows to be lost, if any. Its cause lies at the acknowledgment, however much
 * later a read reveals it. If a lagging node merely missed a write, the cause lies at the read instead.
 */
export function lostWriteOf(
  { kind }: StoredAnomaly,
  proof: readonly Operation[],
  wrong: Operation | undefined,
  course: Course,
): Operation | undefined {
  if (kind === 'lost-acknowledged') return proof[0];
  if (wrong === undefined || !MISSES.includes(kind)) return undefined;
  const ofKey = course.byKey.get(wrong.invoke.key) ?? [];
  const write = missedWrite(wrong, proof, ofKey);
  if (write === undefined) return undefined;
  return isGone(write, wrong, ofKey, course) || wasCutOff(write, wrong, course) ? write : undefined;
}

/** The acknowledged write that the wrong answer of a finding lacks, whether it is lost or only late. */
export function writeMissedBy(
  { kind }: Pick<StoredAnomaly, 'kind'>,
  proof: readonly Operation[],
  wrong: Operation,
  ofKey: readonly Operation[],
): Operation | undefined {
  if (kind === 'lost-acknowledged') return proof[0];
  return MISSES.includes(kind) ? missedWrite(wrong, proof, ofKey) : undefined;
}

/**
 * Names the write that a wrong answer lacks. The evidence against that answer is either the write itself, or a read
 * that had seen it. Then it is the last of the candidates that the evidence shows, and that is not shown afterward.
 */
export function missingWrite(
  evidence: Operation,
  candidates: readonly Operation[],
  shownByEvidence: ShownWrites,
  shownAfterward: ShownWrites,
): Operation | undefined {
  if (changesData(evidence.invoke)) return evidence;
  return candidates.findLast((write) => shownByEvidence.includes(write) && !shownAfterward.includes(write));
}

/** If a node found a key empty that it had shown with a value, the last such read. Lag does not empty a key. */
export function readBeforeVanishing(wrong: Operation, ofKey: readonly Operation[]): Operation | undefined {
  const node = answeredBy(wrong);
  const isEmptyRead = !changesData(wrong.invoke) && wrong.completion?.value === null;
  const mayBeDeleted = ofKey.some(({ invoke }) => changesData(invoke) && (writtenValue(invoke) ?? null) === null);
  if (node === undefined || !isEmptyRead || mayBeDeleted) return undefined;
  return ofKey.findLast((read) => {
    const isEarlierThere = endOf(read) < wrong.invoke.index && answeredBy(read) === node;
    // An empty list or a total of 0 may stand for a key that was never written.
    const elements = [read.completion?.value ?? []].flat();
    return isEarlierThere && !changesData(read.invoke) && elements.some((element) => element !== 0);
  });
}

/** The write of a single value that was acknowledged before the wrong answer began, and that this answer lacks. */
function missedWrite(
  wrong: Operation,
  proof: readonly Operation[],
  ofKey: readonly Operation[],
): Operation | undefined {
  const isEarlier = (operation: Operation): boolean => endOf(operation) < wrong.invoke.index;
  const [evidence] = proof.filter(isEarlier).sort((a, b) => endOf(b) - endOf(a));
  if (evidence === undefined) return undefined;
  const returned = returnedBy(wrong);
  const write = missingWrite(evidence, ofKey.filter(isEarlier).filter(writesOneValue), returnedBy(evidence), returned);
  if (write === undefined || !writesOneValue(write)) return undefined;
  // A dequeue that skips an element returns the later one, which is not lost.
  const wasTaken = changesData(wrong.invoke) && returned.includes(write);
  return wasTaken ? undefined : write;
}

/** Whether the last read of every client's node still lacks the write. A register must not have moved on since. */
function isGone(write: Operation, wrong: Operation, ofKey: readonly Operation[], { nodes }: Course): boolean {
  const laterReads = ofKey.filter(
    ({ invoke, completion }) => !changesData(invoke) && completion?.type === 'ok' && invoke.index > endOf(write),
  );
  const lastReads = [...new Map(laterReads.map((read) => [read.invoke.node, read])).values()];
  // One of several nodes may just lag.
  if (lastReads.length < Math.min(2, nodes.length)) return false;
  const stale = wrong.completion?.value;
  if (Array.isArray(stale)) return [wrong, ...lastReads].every((read) => !returnedBy(read).includes(write));
  return lastReads.every((read) => canonical(read.completion?.value) === canonical(stale));
}

/** Whether the write went to the losing side of a cut, and not the read. Both may have gone anywhere if unknown. */
function wasCutOff(write: Operation, wrong: Operation, { faults, nodes }: Course): boolean {
  const writer = answeredBy(write);
  const reader = answeredBy(wrong);
  const time = write.completion?.time ?? write.invoke.time;
  const cuts = faults.filter(({ from, to, harm }) => harm.state === 'partly cut' && from <= time && time <= to);
  return cuts.some((cut) => {
    const isCutOff = (node?: string): boolean =>
      node === undefined || cut.note.targets.includes(node) || stateUnder(cut, node, nodes) === 'cut off';
    const wasReadOutside = wrong.invoke.time > cut.to || !isCutOff(reader);
    return isCutOff(writer) && wasReadOutside;
  });
}

function endOf({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.index : Infinity;
}

function writesOneValue({ invoke }: Operation): boolean {
  return changesData(invoke) && !hasSteps(invoke);
}
