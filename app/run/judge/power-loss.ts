/**
 * Finds the acknowledged write that a finding lacks, and the power failures that can have taken it.
 *
 * The times of a power failure, in order:
 *
 *     failure.time    the nodes are about to be killed
 *     fault.from      the nemesis reports that they are down, so no later answer is from before the cut
 *     fault.undoing   it begins to start them again
 *     fault.to        they are up
 */
import { canonical } from '../../../src/history/canonical.js';
import { changesData, hasSteps, isReadStep, stepsOf, writtenValue } from '../../../src/history/changes.js';
import type { RecordedFault } from '../../../src/history/faults.js';
import { groupBy } from '../../../src/history/group-by.js';
import { answeredBy, type Operation } from '../../../src/history/op.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { missingWrite } from '../../analysis/lost-write.js';
import type { NodeCut } from '../../analysis/power-cuts.js';
import { decisiveFindings } from '../../analysis/results.js';
import { shownBy, type ShownWrites } from '../../analysis/shown-writes.js';
import { eventsNamed, operationAt } from '../../shared/findings.js';
import type { StoredAnomaly, StoredPlan } from '../../store/schema.js';
import { DataHolders, nodesWithData } from './data-holders.js';
import type { Evidence } from './evidence.js';

/** A write that was acknowledged before a power failure, and missed after it. */
export interface Suspicion {
  readonly lost: Operation;
  readonly acknowledged: number;
  /** When an answer showed that it was missing. */
  readonly missed: number;
  /** Whether `lost` is known to be missing. If not, only some writes are, and it is the last one before the cut. */
  readonly isNamed: boolean;
  /** Set if the write was never acknowledged. `acknowledged` is then the time at which a read showed it. */
  readonly wasOnlyRead: boolean;
  /** The time of the power failure, and what it did to each node. */
  readonly time: number;
  readonly cuts: readonly NodeCut[];
  /** The numbers that the write stored, if it is known to be missing. */
  readonly numbers: readonly number[];
  /** The numbers of the writes that were in progress when the power failed. */
  readonly openNumbers: readonly number[];
  /** When the last write to the same key began that survived the power failure. -Infinity if none is known. */
  readonly survivorBegan: number;
}

/** One fault that cut the power of one or more nodes. */
interface PowerFailure {
  readonly fault: RecordedFault;
  readonly cuts: readonly NodeCut[];
  /** When the last of its nodes lost power. */
  readonly time: number;
}

/** A finding with the operations on its key. Lists of successful operations are in order of acknowledgment. */
interface Symptom {
  readonly kind: string;
  /** The successful operations that the finding names. */
  readonly proof: readonly Operation[];
  /** The operation with the wrong answer. */
  readonly wrong: Operation;
  /** The earliest wrong answer on the key, which may belong to another finding. */
  readonly firstWrong: Operation;
  readonly successful: readonly Operation[];
  /** The other operations on the key, in order of invocation. */
  readonly unacknowledged: readonly Operation[];
  /** Whether the key is a log of records. */
  readonly isLog: boolean;
}

/** The write that a symptom lacks, supposing that a certain power failure took it. */
interface Loss extends Pick<Suspicion, 'lost' | 'acknowledged' | 'isNamed'> {
  /** The writes to the key that were acknowledged before the failure. */
  readonly earlierWrites: readonly Operation[];
  readonly shownAfterward: ShownWrites;
}

/** Findings about sums, whose proofs need not name the writes that are missing. */
const OF_SUMS = ['lost-add', 'wrong-balance', 'missing-account'];

/** Traces the findings of a run back to its power failures. */
export class PowerLosses {
  readonly #history: AnalyzedHistory;
  readonly #holders: DataHolders;
  readonly #canFailOver: boolean;
  readonly #failures: readonly PowerFailure[];
  readonly #allWrites: readonly Operation[];
  /** The events that the decisive findings blame. */
  readonly #culprits: ReadonlySet<number | undefined>;

  constructor(plan: StoredPlan, { history, results }: Evidence) {
    this.#history = history;
    this.#holders = new DataHolders(plan, history);
    this.#canFailOver = nodesWithData(plan).length > 1;
    this.#failures = failuresOf(history.powerCuts);
    this.#allWrites = history.clientOperations.filter(isWrite);
    this.#culprits = new Set(decisiveFindings(results).map(({ culprit }) => culprit));
  }

  /** Lists the suspicions for a finding in the order in which to try them, the earliest power failure first. */
  suspicionsOf(finding: StoredAnomaly): readonly Suspicion[] {
    const symptom = this.#symptomOf(finding);
    if (symptom === undefined) return [];
    return this.#failures.flatMap((failure) => {
      const loss = lossIn(failure, symptom);
      if (loss === undefined) return [];
      if (wasSeenAfter(failure.fault.from, loss, symptom)) return [];
      if (this.#hasOtherExplanation(failure, loss, symptom)) return [];
      if (this.#failedOver(failure, loss)) return [];
      if (!this.#hitHolder(failure, loss)) return [];
      return this.#suspicionsAbout(failure, loss, symptom);
    });
  }

  #symptomOf(finding: StoredAnomaly): Symptom | undefined {
    const events = new Set<number | undefined>(eventsNamed(finding));
    const named = this.#history.clientOperations.filter(
      ({ invoke, completion }) => events.has(invoke.index) || events.has(completion?.index),
    );
    const proof = successfulInOrder(named);
    const wrong = operationAt(named, finding.culprit) ?? proof.at(-1);
    if (wrong === undefined) return undefined;
    const ofKey = this.#history.byKey.get(wrong.invoke.key) ?? [];
    const successful = successfulInOrder(ofKey);
    return {
      kind: finding.kind,
      proof,
      wrong,
      firstWrong: successful.find(({ invoke }) => this.#culprits.has(invoke.index)) ?? wrong,
      successful,
      unacknowledged: ofKey.filter((operation) => !isAcknowledged(operation)),
      isLog: successful.some(readsRecords),
    };
  }

  /** Whether a fault of another nemesis can have taken the write. */
  #hasOtherExplanation(failure: PowerFailure, loss: Loss, symptom: Symptom): boolean {
    return this.#history.faults.some(({ nemesis, harm, from, undoing, to }) => {
      if (nemesis === failure.fault.nemesis) return false;
      const stopsOrCutsOffNodes = harm.state !== 'disturbed';
      const mayCauseFailover = this.#canFailOver && stopsOrCutsOffNodes;
      if (harm.losesData !== true && !mayCauseFailover) return false;
      // Damage to files can take a write at any later time.
      const damagesFiles = harm.losesData === true && !stopsOrCutsOffNodes;
      const atRiskUntil = damagesFiles ? acknowledgedAt(symptom.wrong) : failure.time;
      const wasActiveThen = from < atRiskUntil && undoing > loss.acknowledged;
      return wasActiveThen && !wasSeenAfter(to, loss, symptom);
    });
  }

  /** If a node that kept its power took over without the write, no sync would have saved it. */
  #failedOver(failure: PowerFailure, { acknowledged }: Loss): boolean {
    return this.#holders.successorsBetween(acknowledged, failure.fault.to).some((node) => !lostPower(node, failure));
  }

  /** Whether the failure hit a node that may have held the write, or a majority. */
  #hitHolder(failure: PowerFailure, { lost, acknowledged, isNamed }: Loss): boolean {
    const holders = this.#holders.holdersAt(acknowledged, answeredBy(lost));
    const hit = failure.cuts.map(({ node }) => node);
    if (holders.some((node) => hit.includes(node)) || this.#holders.includeMajority(hit)) return true;
    // Without a leader, the node that acknowledged the write may only have passed it on.
    const numbers = isNamed ? numbersOf(lost) : [];
    const dropped = failure.cuts.flatMap(({ files }) => files.flatMap((file) => file.numbers));
    return this.#holders.leadersAt(acknowledged).length === 0 && numbers.some((number) => dropped.includes(number));
  }

  /** The first lost write may be too close to a sync to show which came first, so later lost writes follow it. */
  #suspicionsAbout(failure: PowerFailure, loss: Loss, { wrong }: Symptom): readonly Suspicion[] {
    const { time, cuts, fault } = failure;
    const { isNamed, earlierWrites, shownAfterward } = loss;
    const open = this.#allWrites.filter((write) => isInProgress(write, time, fault.from));
    const survivor = isNamed ? earlierWrites.findLast((write) => shownAfterward.includes(write)) : undefined;
    return [loss.lost, ...laterLostWrites(loss, wrong)].map((lost) => ({
      lost,
      acknowledged: lost === loss.lost ? loss.acknowledged : acknowledgedAt(lost),
      missed: acknowledgedAt(wrong),
      isNamed,
      wasOnlyRead: !isAcknowledged(lost),
      time,
      cuts,
      numbers: isNamed ? numbersOf(lost) : [],
      openNumbers: open.flatMap(numbersOf),
      survivorBegan: survivor?.invoke.time ?? -Infinity,
    }));
  }
}

/** Whether a write was cut off by a power failure that lasted from `from` to `to`. */
function isInProgress(write: Operation, from: number, to: number): boolean {
  return !isAcknowledged(write) && write.invoke.time < to && (write.completion?.time ?? Infinity) > from;
}

/** The numbers that a write stores. */
function numbersOf({ invoke }: Operation): readonly number[] {
  const steps = stepsOf(invoke)?.filter((step) => !isReadStep(step));
  const values = steps?.map(([, , value]) => value) ?? [writtenValue(invoke)];
  return values.filter((value) => typeof value === 'number');
}

function failuresOf(allCuts: readonly NodeCut[]): readonly PowerFailure[] {
  return [...groupBy(allCuts, ({ fault }) => fault)].map(([fault, cuts]) => {
    const time = Math.max(...cuts.map((cut) => cut.time));
    return { fault, cuts: cuts.toSorted((a, b) => a.node.localeCompare(b.node)), time };
  });
}

/** Finds the write that was there before a failure, and that the wrong answer after it lacks. */
function lossIn(failure: PowerFailure, symptom: Symptom): Loss | undefined {
  const { wrong, firstWrong, successful } = symptom;
  const isBefore = (operation: Operation): boolean => precedes(operation, failure);
  const isSum = OF_SUMS.includes(symptom.kind);
  const witness = (isSum ? successful : symptom.proof).findLast(isBefore);
  if (witness === undefined || acknowledgedAt(wrong) <= failure.fault.from) return undefined;

  const earlierWrites = successful.filter((operation) => isWrite(operation) && isBefore(operation));
  const shownAfterward = shownBy(readsAfter(failure, symptom));
  if (!isSum) {
    const shownBefore = shownBy([witness]);
    const open = symptom.unacknowledged.filter(({ invoke }) => invoke.time < failure.time);
    // The last candidate wins, so an acknowledged write is preferred to an open one.
    const lost = missingWrite(witness, [...open, ...earlierWrites], shownBefore, shownAfterward);
    if (lost !== undefined && isOnlyWriteOfItsValue(lost, earlierWrites)) {
      const acknowledged = acknowledgedAt(isAcknowledged(lost) ? lost : witness);
      return { lost, acknowledged, isNamed: true, earlierWrites, shownAfterward };
    }
    const isAllStillThere = lost === undefined && earlierWrites.some((write) => shownBefore.includes(write));
    if (isAllStillThere) return undefined;
  }

  // The missing write cannot be named, so the last one stands for it, unless the key was already wrong by then.
  const lost = earlierWrites.at(-1);
  if (lost === undefined || acknowledgedAt(firstWrong) <= failure.fault.from) return undefined;
  return { lost, acknowledged: acknowledgedAt(lost), isNamed: false, earlierWrites, shownAfterward };
}

/** Whether an operation was acknowledged before a failure. */
function precedes(operation: Operation, failure: PowerFailure): boolean {
  if (acknowledgedAt(operation) > failure.fault.from) return false;
  // A node that lost power can only have answered before the cut, even if the call seems to begin after it.
  return operation.invoke.time < failure.time || lostPower(answeredBy(operation), failure);
}

function lostPower(node: string | undefined, { cuts }: PowerFailure): boolean {
  return cuts.some((cut) => cut.node === node);
}

/** The operations that show what a failure left. That is the wrong answer, but no single read shows all of a log. */
function readsAfter({ fault }: PowerFailure, { isLog, successful, wrong }: Symptom): readonly Operation[] {
  return isLog ? successful.filter(({ invoke }) => invoke.time > fault.from) : [wrong];
}

function isOnlyWriteOfItsValue(write: Operation, writes: readonly Operation[]): boolean {
  const value = canonical(write.invoke.value);
  return writes.every((other) => other === write || canonical(other.invoke.value) !== value);
}

/** Whether the node that gave the wrong answer still had the write after some time. */
function wasSeenAfter(time: number, loss: Loss, symptom: Symptom): boolean {
  const node = answeredBy(symptom.wrong);
  return symptom.successful.some(
    (operation) =>
      operation.invoke.time > time && answeredBy(operation) === node && showsWrite(operation, loss, symptom),
  );
}

/** If the write cannot be named, any read before the first wrong answer shows that nothing was missing yet. */
function showsWrite(operation: Operation, { lost, isNamed }: Loss, { kind, firstWrong }: Symptom): boolean {
  if (isNamed) return shownBy([operation]).includes(lost);
  // A bank's reads look right if whole transfers are missing.
  if (kind === 'wrong-balance') return false;
  return !isWrite(operation) && acknowledgedAt(operation) < firstWrong.invoke.time;
}

/** The middle and the last of the later writes that the wrong answer lacks too. Only a whole collection shows them. */
function laterLostWrites(loss: Loss, wrong: Operation): readonly Operation[] {
  if (!loss.isNamed || !readsCollection(wrong)) return [];
  const missing = loss.earlierWrites.filter(
    (write) => acknowledgedAt(write) > loss.acknowledged && !loss.shownAfterward.includes(write),
  );
  const middle = Math.floor(missing.length / 2);
  return missing.filter((_, i) => i === middle || i === missing.length - 1);
}

function isWrite({ invoke }: Operation): boolean {
  return changesData(invoke);
}

function isAcknowledged({ completion }: Operation): boolean {
  return completion?.type === 'ok';
}

/** Infinity if the operation did not succeed. */
function acknowledgedAt({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.time : Infinity;
}

function successfulInOrder(operations: readonly Operation[]): readonly Operation[] {
  return operations.filter(isAcknowledged).sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b));
}

/** Whether an operation reads a list or a set. One that takes elements away does not show the others. */
function readsCollection({ invoke, completion }: Operation): boolean {
  return !changesData(invoke) && !hasSteps(invoke) && Array.isArray(completion?.value);
}

/** Whether an operation reads records of a log, which are pairs of an offset and a value. */
function readsRecords(operation: Operation): boolean {
  const items = operation.completion?.value as readonly unknown[];
  return readsCollection(operation) && Array.isArray(items[0]);
}
