/** Judges the operations on one doomed key. */
import {
  answeredBy,
  canonical,
  DELETE_KEY,
  isNoKey,
  KEY_CAME_BACK,
  LATE_DELETE,
  NS_PER_MS,
  showMs,
  type Anomaly,
  type Operation,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';

/** A key that is found sooner after its delete may just be slow to go. */
const LAG_MS = 1000;
/** A system that loses or delays all kinds of writes shows that more plainly on the usual keys. */
const RANK = { cameBack: 0.5, other: 2 };

export function findingOf(operations: readonly Operation[]): Anomaly | undefined {
  const possible = operations.filter(({ completion }) => completion?.type !== 'fail');
  const reads = possible.filter(({ invoke, completion }) => invoke.f === 'read' && completion?.type === 'ok');
  const removals = possible.filter(({ invoke }) => invoke.f === DELETE_KEY);
  const writes = possible.filter(({ invoke }) => invoke.f !== 'read' && invoke.f !== DELETE_KEY);
  // A write with an unknown outcome precedes nothing, because it may land at any later time.
  const last = removals.find((removal) => writes.every((write) => precedes(write, removal)));
  const earlyReads = reads.filter((read) => removals.every((removal) => precedes(read, removal)));
  return (last && afterDelete(last, reads)) ?? beforeDelete(writes, earlyReads);
}

function afterDelete(removal: Operation, reads: readonly Operation[]): Anomaly | undefined {
  const later = reads.filter((read) => precedes(removal, read));
  const wrong = later.filter(findsKey);
  for (const read of wrong) {
    const right = later.filter((other) => !findsKey(other) && answeredBy(other) === answeredBy(read));
    const wasGone = answeredBy(read) !== undefined && right.some((other) => precedes(other, read));
    const staysThere = msBetween(removal, read) > LAG_MS && !right.some((other) => precedes(read, other));
    if (wasGone || staysThere) return cameBack(removal, read);
  }
  return wrong[0] && { ...lateDelete(removal, wrong[0]), title: 'stale read' };
}

function cameBack(removal: Operation, read: Operation): Anomaly {
  const brief = `A deleted key came back: ${answerWords(read)}, ${showMs(msBetween(removal, read))} after its delete.`;
  return { ...lateDelete(removal, read), kind: KEY_CAME_BACK, brief, rank: RANK.cameBack };
}

function lateDelete(removal: Operation, read: Operation): Anomaly {
  return {
    kind: LATE_DELETE,
    brief: `${answerWords(read)}, although that key had been deleted.`,
    message:
      `${answerWords(read)} (#${read.invoke.index}), although ${nodeOf(removal)} had acknowledged its delete ` +
      `(#${removal.invoke.index}) ${showMs(msBetween(removal, read))} earlier. No client wrote the key again.`,
    ...proofOf(removal, read),
  };
}

function beforeDelete([write, ...others]: readonly Operation[], reads: readonly Operation[]): Anomaly | undefined {
  if (write === undefined || others.length > 0) return undefined;
  const { value, index } = write.invoke;
  const isRight = ({ completion }: Operation): boolean => canonical([completion?.value].flat()) === canonical([value]);
  const read = reads.find((each) => precedes(write, each) && !isRight(each));
  if (read === undefined) return undefined;
  const although = `although only ${canonical(value)} had been written`;
  return {
    kind: findsKey(read) ? 'phantom-value' : 'stale-read',
    brief: `${answerWords(read)}, ${although}.`,
    message: `${answerWords(read)} (#${read.invoke.index}), ${although} (#${index}), and no client had deleted it.`,
    ...proofOf(write, read),
  };
}

function proofOf(change: Operation, read: Operation): Pick<Anomaly, 'key' | 'ops' | 'culprit' | 'rank'> {
  const ops = [change, read].flatMap(({ invoke, completion = invoke }) => [invoke.index, completion.index]);
  return { key: String(read.invoke.key), ops, culprit: read.invoke.index, rank: RANK.other };
}

function answerWords(read: Operation): string {
  return `${nodeOf(read)} returned ${shorten(canonical(read.completion?.value ?? null), 20)} for ${read.invoke.key}`;
}

function nodeOf(operation: Operation): string {
  return answeredBy(operation) ?? 'the system';
}

function findsKey({ completion }: Operation): boolean {
  return !isNoKey(completion?.value);
}

function precedes({ completion }: Operation, later: Operation): boolean {
  return completion?.type === 'ok' && completion.index < later.invoke.index;
}

function msBetween({ invoke, completion = invoke }: Operation, later: Operation): number {
  return Math.ceil((later.invoke.time - completion.time) / NS_PER_MS);
}
