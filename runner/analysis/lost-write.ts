/** Follows the write that a wrong answer lacks: where it was last seen, and whether it was seen again. */
import { canonical } from '../../src/history/canonical.js';
import { changesData, hasSteps, isAddition } from '../../src/history/changes.js';
import { answeredBy, isSameOperation, type Key, type Operation } from '../../src/history/op.js';
import type { OperationList } from '../../src/history/operation-list.js';
import type { Anomaly } from '../shared/findings.js';
import { remembered } from '../shared/remembered.js';
import { holds, shownBy, valuesFound, valuesWritten, type ShownWrites } from './shown-writes.js';

/** The kind of finding for a write that a checker has shown to be gone for good. Its proof begins with that write. */
export const LOST = 'lost-acknowledged';

/** The other kinds of finding in which an answer lacks an earlier write. */
const MISSES = ['lost-element', 'lost-append', 'stale-read', 'stale-cas', 'read-your-writes', 'monotonic-reads'];

/** The parts of a run that tell a lost write from a late one. */
export interface Course {
  /** The client operations on each key, in order of invocation. */
  readonly byKey: ReadonlyMap<Key | undefined, OperationList>;
  readonly nodes: readonly string[];
}

/** A value that an operation wrote. Only the steps of a transaction name their list or register. */
interface Written {
  readonly write: Operation;
  readonly name: unknown;
  readonly value: unknown;
}

/**
 * What became of a missing value: it was `back` at the same node, read `elsewhere`, `overwritten`, `lost` at every
 * node, or just `unseen` from then on. `by` is the answer that tells. `stillWrong` is the last answer of the same
 * node, if that lacks the value too.
 */
export type Fate =
  | { readonly is: 'back'; readonly by: Operation; readonly isNextRead: boolean }
  | { readonly is: 'elsewhere' | 'overwritten'; readonly by: Operation; readonly stillWrong: Operation | undefined }
  | { readonly is: 'lost' }
  | { readonly is: 'unseen'; readonly wasRead: boolean };

export interface Miss extends Written {
  /** The write, or a later read of it. */
  readonly lastRight: Operation;
  /** The first answer without a lost write. Otherwise, the wrong answer of the finding. */
  readonly firstWrong: Operation;
  readonly fate: Fate;
}

/** What an answer shows of a written value. */
type Sight = 'present' | 'absent' | 'overwritten';

interface Sighting {
  readonly read: Operation;
  readonly sight: Sight;
}

type Kind = Pick<Anomaly, 'kind' | 'story'>;

/**
 * The acknowledged write that a finding shows to be lost, if any. Its cause lies at the acknowledgment, however much
 * later a read reveals it. A write that is read again is not lost, and neither is one that may only have been late.
 */
export function lostWriteOf(
  finding: Kind,
  proof: readonly Operation[],
  wrong: Operation | undefined,
  course: Course,
): Operation | undefined {
  if (finding.kind === LOST) return proof[0];
  const miss = wrong && missOf(finding, proof, wrong, course);
  return miss?.fate.is === 'lost' ? miss.write : undefined;
}

/** Undefined unless the finding is about a value that an answer lacks. */
export function missOf(finding: Kind, proof: readonly Operation[], wrong: Operation, course: Course): Miss | undefined {
  const ofKey = course.byKey.get(wrong.invoke.key);
  if (ofKey === undefined) return undefined;
  const missed = missedValue(finding, proof, wrong, ofKey);
  if (missed === undefined) return undefined;
  const { write, name, value, witness } = missed;
  const sightings = sightingsOf(missed, wrong, ofKey);
  const fate: Fate = finding.kind === LOST ? { is: 'lost' } : fateOf(write, wrong, sightings, course);
  const right = readsWith('present', sightings).filter((read) => precedes(read, wrong));
  if (fate.is !== 'lost') {
    // What other nodes have shown does not say when this one fell behind.
    const lastRight = right.findLast((read) => answeredBy(read) === answeredBy(wrong)) ?? witness;
    return { write, name, value, lastRight, firstWrong: wrong, fate };
  }
  const lastRight = right.at(-1) ?? witness;
  const firstWrong = readsWith('absent', sightings).find((read) => precedes(lastRight, read)) ?? wrong;
  return { write, name, value, lastRight, firstWrong, fate };
}

/** The acknowledged write that the wrong answer of a finding lacks, whether it is lost or only late. */
export function writeMissedBy(
  finding: Kind,
  proof: readonly Operation[],
  wrong: Operation,
  ofKey: OperationList,
): Operation | undefined {
  if (finding.kind === LOST) return proof[0];
  const write = missedValue(finding, proof, wrong, ofKey)?.write;
  return write !== undefined && precedes(write, wrong) ? write : undefined;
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

/** Whether an operation had succeeded before another began. */
export function precedes(earlier: Operation, later: Operation): boolean {
  return endOf(earlier) < later.invoke.index;
}

/** The `witness` is the operation of the proof that wrote or read the value before the wrong answer began. */
function missedValue({ kind, story }: Kind, proof: readonly Operation[], wrong: Operation, ofKey: OperationList) {
  if (kind !== LOST && !MISSES.includes(kind)) return undefined;
  // The reads of a queue or a log return only some of its messages.
  if (story !== undefined) return undefined;
  const witnesses = proof.filter((operation) => precedes(operation, wrong)).sort((a, b) => endOf(b) - endOf(a));
  const sightOf = sightTest(wrong, ofKey);
  for (const witness of witnesses) {
    const isMissed = (written: Written): boolean => sightOf(wrong, written) === 'absent';
    const missed = writtenBy(witness).find(isMissed) ?? readBy(witness, ofKey).findLast(isMissed);
    if (missed !== undefined) return { ...missed, witness };
  }
  return undefined;
}

function writtenBy(write: Operation): readonly Written[] {
  if (write.completion?.type === 'fail') return [];
  return valuesWritten(write.invoke).map(([name, value]) => ({ write, name, value }));
}

function readBy(read: Operation, ofKey: OperationList): readonly Written[] {
  const shown = shownBy([read]);
  const writes = ofKey.invokedBefore(endOf(read)).filter((write) => shown.includes(write));
  return [...writes].flatMap(writtenBy).filter(({ name, value }) => holds(foundIn(read, name), value));
}

/** What an operation first found in a list or register. Undefined if it did not look. */
function foundIn(read: Operation, name: unknown): unknown {
  return valuesFound(read).find(([each]) => each === name)?.[1];
}

function sightTest(wrong: Operation, ofKey: OperationList) {
  /** By the invocation of a write. */
  const newerValues = new Map<number, ReadonlySet<string>>();
  const mayBeNewer = (write: Operation, name: unknown, value: unknown): boolean => {
    const values = remembered(newerValues, write.invoke.index, () => valuesNotBefore(write, ofKey));
    return values.has(canonical([name, value]));
  };
  return (read: Operation, { write, name, value }: Written): Sight | undefined => {
    const found = foundIn(read, name);
    // A total does not show which additions it includes.
    if (found === undefined || (isAddition(write.invoke) && typeof found === 'number')) return undefined;
    if (holds(found, value)) return 'present';
    if (Array.isArray(found)) return 'absent';
    // Only one of a transaction's reads needs to be wrong.
    const isKnownStale = !hasSteps(wrong.invoke) && holds(found, foundIn(wrong, name));
    return isKnownStale || !mayBeNewer(write, name, found) ? 'absent' : 'overwritten';
  };
}

/** The names and values of the writes that had not succeeded before this one began. */
function valuesNotBefore(write: Operation, ofKey: OperationList): ReadonlySet<string> {
  const others = [...ofKey.filter((other) => !precedes(other, write))];
  return new Set(others.flatMap(writtenBy).map(({ name, value }) => canonical([name, value])));
}

function sightingsOf(written: Written, wrong: Operation, ofKey: OperationList): readonly Sighting[] {
  const sightOf = sightTest(wrong, ofKey);
  const sightings: Sighting[] = [];
  for (const read of ofKey) {
    const isLater = !isSameOperation(read, written.write) && endOf(read) > written.write.invoke.index;
    const sight = isLater ? sightOf(read, written) : undefined;
    if (sight !== undefined) sightings.push({ read, sight });
  }
  return sightings;
}

function fateOf(write: Operation, wrong: Operation, sightings: readonly Sighting[], course: Course): Fate {
  const later = sightings.filter(({ read }) => endOf(read) > endOf(wrong));
  const isLaterThere = (read: Operation): boolean => answeredBy(read) === answeredBy(wrong) && precedes(wrong, read);
  const again = readsWith('present', later);
  const back = again.find(isLaterThere);
  const next = later.find(({ read }) => isLaterThere(read))?.read;
  if (back !== undefined) return { is: 'back', by: back, isNextRead: back === next };
  const last = later.findLast(({ read }) => isLaterThere(read));
  const stillWrong = last?.sight === 'absent' ? last.read : undefined;
  if (again[0] !== undefined) return { is: 'elsewhere', by: again[0], stillWrong };
  const [newer] = readsWith('overwritten', later);
  if (newer !== undefined) return { is: 'overwritten', by: newer, stillWrong };
  if (isGoneEverywhere(write, sightings, course)) return { is: 'lost' };
  return { is: 'unseen', wasRead: later.length > 0 };
}

/** Whether the last read of every client's node lacks an acknowledged write. One of several nodes may just lag. */
function isGoneEverywhere(write: Operation, sightings: readonly Sighting[], { nodes }: Course): boolean {
  // Most isolation levels let all nodes lag, so only the checker of losses can tell.
  if (hasSteps(write.invoke)) return false;
  const later = sightings.filter(({ read }) => precedes(write, read));
  const last = [...new Map(later.map(({ read, sight }) => [read.invoke.node, sight])).values()];
  return last.length >= (nodes.length > 1 ? 2 : 1) && last.every((sight) => sight === 'absent');
}

function readsWith(wanted: Sight, sightings: readonly Sighting[]): readonly Operation[] {
  return sightings.filter(({ sight }) => sight === wanted).map(({ read }) => read);
}

function endOf({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.index : Infinity;
}
