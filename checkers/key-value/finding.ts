/** Tells what a wrong read of a shaped key shows, from the other answers about that key. */
import {
  answeredBy,
  BATCH,
  KEY_CAME_BACK,
  LATE_DELETE,
  NS_PER_MS,
  SCAN,
  showMs,
  type Anomaly,
  type KeyFamily,
  type KeyRun,
  type Operation,
  type RecordedScan,
} from '../../src/internal.js';
import { foundBy, isRead, resultOfScan, type WrongRead, type WrongRow } from './family-check.js';
import { answerWords, changeWords, keyWords, nodeOf, scanWords, shapeWords, storyOf, valueWords } from './words.js';

/** A change that is missing for a shorter time may just be slow to show. */
const LAG_MS = 1000;
/** A cluster that loses or delays all kinds of writes shows that more plainly on the usual keys. */
export const RANK = { own: 0.5, general: 2 };
const PAGES =
  'If the system limits the size of a result, let scan ask for further pages until it has reached its limit.';

export interface Scene {
  readonly family: KeyFamily;
  readonly operations: readonly Operation[];
  readonly isOneNode: boolean;
  /** The indices of the events of faults and exits. */
  readonly faults: readonly number[];
  /** The index at which the final phase began, or Infinity. */
  readonly finalIndex: number;
  /** Returns the change that had this value, in any family. */
  writerOf(value: unknown): { readonly operation: Operation; readonly key: string } | undefined;
}

type Missed = NonNullable<WrongRead['missed']>;
type Reading = Pick<Anomaly, 'kind' | 'title' | 'rank' | 'advice'> & { readonly brief: string };

/** The answers about a key since a change, which either show that change or miss it. */
interface Answers {
  readonly right: readonly Operation[];
  readonly wrong: readonly Operation[];
}

export function findingOf(wrongReads: readonly [WrongRead, ...WrongRead[]], scene: Scene): Anomaly {
  const [wrong] = wrongReads;
  const { missed } = wrong;
  if (missed === undefined) return strayValue(wrong, scene);
  const evidence = missed.witness ?? missed.operation;
  const later = scene.operations.filter((one) => isRead(one) && isOk(one) && precedes(evidence, one));
  const right = later.filter((one) => foundBy(one, scene.family, wrong.number) === missed.value);
  const answers = { right, wrong: wrongReads.map(({ read }) => read) };
  if (missed.value !== null) return explained(wrong, missed, missedWrite(wrong, missed, answers, scene), scene);
  const back = wrongReads.find(({ read }) => isBack(read, missed.operation, answers));
  if (back === undefined) return explained(wrong, missed, lateDelete(wrong, scene), scene);
  const delay = showMs(msBetween(missed.operation, back.read));
  const brief = `A deleted key came back: ${answerWords(back, scene.family)}, ${delay} after its delete.`;
  return explained(back, missed, { kind: KEY_CAME_BACK, brief, rank: RANK.own }, scene);
}

/** Whether the node had already lost sight of the key, or has kept it for good. */
function isBack(read: Operation, removal: Operation, answers: Answers): boolean {
  const right = answers.right.filter((other) => answeredBy(other) === answeredBy(read));
  const wasGone = answeredBy(read) !== undefined && right.some((other) => precedes(other, read));
  return wasGone || (msBetween(removal, read) > LAG_MS && !right.some((other) => precedes(read, other)));
}

function lateDelete(wrong: WrongRead, scene: Scene): Reading {
  const brief = `${answerWords(wrong, scene.family)}, although that key had been deleted.`;
  return { kind: LATE_DELETE, title: 'stale read', brief, rank: generalRank(scene) };
}

function missedWrite(wrong: WrongRead, missed: Missed, answers: Answers, scene: Scene): Reading {
  const { read, number, found } = wrong;
  const { family } = scene;
  const answer = answerWords(wrong, family);
  const { operation, witness } = missed;
  if (operation.invoke.f === BATCH && witness !== undefined && isPartlyThere(operation, read, scene)) {
    const brief = `Half a batch: ${answer}, although another key of that batch had been read.`;
    return { kind: 'partial-batch', title: 'half a batch', brief, rank: RANK.own };
  }
  const brief = `${answer}, although ${valueWords(missed.value)} had been written.`;
  if (witness === undefined && isLost(answers, scene))
    return { kind: 'lost-acknowledged', title: 'lost write', brief, rank: generalRank(scene) };
  const isSkip = read.invoke.f === SCAN && found === null && isStillStored(operation, read, answers, scene);
  if (!isSkip) return { kind: 'stale-read', brief, rank: generalRank(scene) };
  const skipped = `A scan at ${nodeOf(read)} skipped ${keyWords(family, number)}, which had been written.`;
  const { rows = [], backward } = resultOfScan(read);
  const isAtEnd = rows.every(([key]) => (backward ? Number(key) > number : Number(key) < number));
  return { kind: 'skipped-key', brief: skipped, rank: RANK.own, ...(isAtEnd && { advice: PAGES }) };
}

/** Whether the node still shows some of a batch. Otherwise it may lag, or the whole batch may have been taken back. */
function isPartlyThere(batch: Operation, wrong: Operation, { operations }: Scene): boolean {
  const runs = batch.invoke.value as readonly KeyRun[];
  const isOfBatch = (found: unknown): boolean =>
    runs.some(({ value, count }) => value !== null && value <= Number(found) && Number(found) < value + count);
  const answers = operations.filter((one) => isRead(one) && isOk(one) && answeredBy(one) === answeredBy(wrong));
  const fromThen = answers.filter((one) => one.invoke.index === wrong.invoke.index || precedes(wrong, one));
  return fromThen.some(({ invoke, completion }) => {
    const value = completion?.value;
    return invoke.f === SCAN ? (value as RecordedScan).rows?.some(([, found]) => isOfBatch(found)) : isOfBatch(value);
  });
}

/** Whether a key that a scan lacks must be there. A fault can lose it, and can make a node of a cluster lag. */
function isStillStored(write: Operation, scan: Operation, { right }: Answers, { faults, isOneNode }: Scene): boolean {
  const lastFault = faults.findLast((index) => index < (scan.completion?.index ?? Infinity)) ?? -1;
  if (!isOneNode) return lastFault < 0;
  return lastFault < write.invoke.index || right.some((other) => precedes(scan, other));
}

/** Scans in one direction may all have skipped a key that is there, and a node of a cluster may have lagged. */
function isLost({ right, wrong }: Answers, { isOneNode, finalIndex }: Scene): boolean {
  const last = wrong.at(-1);
  if (last === undefined || right.some((other) => !precedes(other, last))) return false;
  const ways = new Set(wrong.map(({ invoke: { value } }) => (value as RecordedScan | null)?.backward));
  const hasLasted = last.invoke.index > finalIndex || (isOneNode && msBetween(wrong[0] ?? last, last) > LAG_MS);
  return hasLasted && (ways.has(undefined) || ways.size > 1);
}

function generalRank({ isOneNode }: Scene): number {
  return isOneNode ? RANK.own : RANK.general;
}

function explained(wrong: WrongRead, missed: Missed, reading: Reading, { family }: Scene): Anomaly {
  const { read, number } = wrong;
  const { operation, witness, value } = missed;
  const change = changeWords(operation, keyWords(family, number), value);
  const evidence =
    witness === undefined
      ? `${nodeOf(operation)} had acknowledged ${change} (#${operation.invoke.index})`
      : `a read (#${witness.invoke.index}) had seen the effect of ${change} (#${operation.invoke.index})`;
  const earlier = showMs(msBetween(witness ?? operation, read));
  const answer = `${answerWords(wrong, family)} (#${read.invoke.index})`;
  return {
    ...reading,
    message: `${answer}, although ${evidence} ${earlier} earlier. ${shapeWords(family)}`.trim(),
    ...proofOf(wrong, family, operation, witness),
  };
}

function strayValue(wrong: WrongRead, scene: Scene): Anomaly {
  const { family } = scene;
  const writer = scene.writerOf(wrong.found);
  const isOwn = writer?.key === keyWords(family, wrong.number);
  const hasFailed = writer?.operation.completion?.type === 'fail';
  const ofOwnKey = hasFailed ? 'whose write had failed' : 'before it was written';
  const ofOtherKey = writer === undefined ? 'which was never written there' : `which is the value of ${writer.key}`;
  const brief = `${answerWords(wrong, family)}, ${isOwn ? ofOwnKey : ofOtherKey}.`;
  return {
    kind: 'phantom-value',
    brief,
    message: `${brief} ${shapeWords(family)}`.trim(),
    rank: isOwn ? generalRank(scene) : RANK.own,
    ...proofOf(wrong, family, writer?.operation),
  };
}

export function misplacedKey({ scan, row }: WrongRow, { family }: Scene): Anomaly {
  const { limit, from, to, rows = [] } = resultOfScan(scan);
  const key = rows[row]?.[0] ?? '';
  const isInside = typeof key === 'number' && from <= key && key < to;
  const isRepeated = rows.slice(0, row).some(([other]) => other === key);
  const flaws = [
    [row >= limit, `, beyond its limit of ${limit}`],
    [!isInside, ', which is outside of its range'],
    [isRepeated, ' twice'],
  ] as const;
  const flaw = flaws.find(([applies]) => applies)?.[1] ?? ', out of order';
  const brief = `A scan at ${nodeOf(scan)} returned ${keyWords(family, key)}${flaw}.`;
  return {
    kind: 'misplaced-key',
    brief,
    message: `${brief} That was row ${row + 1} of ${scanWords(scan, family)} (#${scan.invoke.index}).`,
    key: family.name,
    ops: eventsOf(scan),
    culprit: scan.invoke.index,
    rank: RANK.own,
  };
}

function proofOf(wrong: WrongRead, family: KeyFamily, change?: Operation, witness?: Operation) {
  const { read } = wrong;
  return {
    key: String(read.invoke.key),
    ops: [change, witness, read].flatMap((operation) => (operation === undefined ? [] : eventsOf(operation))),
    culprit: read.invoke.index,
    story: storyOf(wrong, family, change, witness),
  };
}

function eventsOf({ invoke, completion }: Operation): readonly number[] {
  return completion === undefined ? [invoke.index] : [invoke.index, completion.index];
}

function isOk({ completion }: Operation): boolean {
  return completion?.type === 'ok';
}

function precedes({ completion }: Operation, later: Operation): boolean {
  return completion?.type === 'ok' && completion.index < later.invoke.index;
}

function msBetween({ invoke, completion = invoke }: Operation, later: Operation): number {
  return Math.ceil((later.invoke.time - completion.time) / NS_PER_MS);
}
