import { canonical } from '../../src/history/canonical.js';
import { changesData, stepsOf, writtenValue } from '../../src/history/changes.js';
import { answeredBy, type Key, type Operation } from '../../src/history/op.js';
import type { StoredAnomaly } from '../store/schema.js';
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
  const before = (operation: Operation): boolean => endOf(operation) < wrong.invoke.index;
  const ofKey = course.byKey.get(wrong.invoke.key) ?? [];
  const [evidence] = proof.filter(before).sort((a, b) => endOf(b) - endOf(a));
  const write = evidence && writeBehind(evidence, wrong, ofKey.filter(before));
  return write && (isGone(write, wrong, ofKey, course) || wasCutOff(write, wrong, course)) ? write : undefined;
}

/** The evidence against the wrong answer is either the write itself, or a read that had seen it. */
function writeBehind(evidence: Operation, wrong: Operation, earlier: readonly Operation[]): Operation | undefined {
  const [seen, left] = [valuesOf(evidence), valuesOf(wrong)];
  // A dequeue that skips an element returns the later one, which is not lost.
  if (writesOneValue(evidence)) return changesData(wrong.invoke) && left.has(made(evidence)) ? undefined : evidence;
  return earlier.findLast((one) => writesOneValue(one) && seen.has(made(one)) && !left.has(made(one)));
}

/** Whether the last read of every client's node still lacks the write. A register must not have moved on since. */
function isGone(write: Operation, wrong: Operation, ofKey: readonly Operation[], { nodes }: Course): boolean {
  const reads = ofKey.filter(
    ({ invoke, completion }) => !changesData(invoke) && completion?.type === 'ok' && invoke.index > endOf(write),
  );
  const last = [...new Map(reads.map((read) => [read.invoke.node, read])).values()];
  const stale = wrong.completion?.value;
  const lacks = (read: Operation): boolean =>
    Array.isArray(stale) ? !valuesOf(read).has(made(write)) : canonical(read.completion?.value) === canonical(stale);
  // One of several nodes may just lag.
  return last.length >= Math.min(2, nodes.length) && [wrong, ...last].every(lacks);
}

/** Whether the write went to the losing side of a cut, and not the read. Both may have gone anywhere if unknown. */
function wasCutOff(write: Operation, wrong: Operation, { faults, nodes }: Course): boolean {
  const [writer, reader] = [answeredBy(write), answeredBy(wrong)];
  const time = write.completion?.time ?? write.invoke.time;
  const cuts = faults.filter(({ from, to, harm }) => harm.state === 'partly cut' && from <= time && time <= to);
  return cuts.some((cut) => {
    const isCutOff = (node?: string): boolean =>
      node === undefined || cut.note.targets.includes(node) || stateUnder(cut, node, nodes) === 'cut off';
    return isCutOff(writer) && (wrong.invoke.time > cut.to || !isCutOff(reader));
  });
}

function endOf({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.index : Infinity;
}

function writesOneValue({ invoke }: Operation): boolean {
  return changesData(invoke) && stepsOf(invoke) === undefined;
}

function made({ invoke }: Operation): string {
  return canonical(writtenValue(invoke));
}

function valuesOf({ completion }: Operation): ReadonlySet<string> {
  return new Set([completion?.value ?? []].flat().map((value) => canonical(value)));
}
