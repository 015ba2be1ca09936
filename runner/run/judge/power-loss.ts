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
import { isReadStep, stepsOf, writtenValue } from '../../../src/history/changes.js';
import { inForce, type RecordedFault } from '../../../src/history/faults.js';
import { groupBy } from '../../../src/history/group-by.js';
import { answeredBy, type Key, type Operation } from '../../../src/history/op.js';
import { SpanIndex } from '../../../src/history/spans.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { proofOf } from '../../analysis/incident.js';
import { missingWrite, writeMissedBy } from '../../analysis/lost-write.js';
import type { NodeCut } from '../../analysis/power-cuts.js';
import { decisiveFindings } from '../../analysis/results.js';
import { shownBy } from '../../analysis/shown-writes.js';
import { operationAt } from '../../shared/findings.js';
import { remembered } from '../../shared/remembered.js';
import type { Plan, StoredAnomaly } from '../../store/schema.js';
import { acknowledgedAt, hasSucceeded, successfulInOrder } from './acknowledgments.js';
import { DataHolders, nodesWithData } from './data-holders.js';
import type { Evidence } from './evidence.js';
import { isWrite, KeyCalls, readsCollection, Symptom } from './power-symptom.js';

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
  /** Whether another fault restarted one of these nodes between the power failure and the wrong answer. */
  readonly wasRestartedLater: boolean;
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

/** The write that a symptom lacks, supposing that a certain power failure took it. */
type Loss = Pick<Suspicion, 'lost' | 'acknowledged' | 'isNamed'>;

/** The faults of other nemeses that can take a write. */
interface Rivals {
  readonly damagingFiles: SpanIndex<RecordedFault>;
  /** Those that stop nodes or cut them off, if that can lose data. */
  readonly others: SpanIndex<RecordedFault>;
}

/** Findings about sums, whose proofs need not name the writes that are missing. */
const OF_SUMS = ['lost-add', 'wrong-balance', 'missing-account'];

/** The faults that restart a program, and leave its files as they are. */
const RESTARTS = ['kill', 'terminate', 'memory'];

/** Traces the findings of a run back to its power failures. */
export class PowerLosses {
  readonly #history: AnalyzedHistory;
  readonly #holders: DataHolders;
  readonly #canFailOver: boolean;
  readonly #failures: readonly PowerFailure[];
  /** The successful operations that the decisive findings blame, in order of acknowledgment. */
  readonly #culprits: readonly Operation[];
  /** By the nemesis of a power failure. */
  readonly #rivals = new Map<string, Rivals>();
  readonly #keys = new Map<Key | undefined, KeyCalls>();
  #openNumbers: ReadonlyMap<PowerFailure, readonly number[]> | undefined;

  constructor(plan: Plan, { history, results }: Evidence) {
    this.#history = history;
    this.#holders = new DataHolders(plan, history);
    this.#canFailOver = nodesWithData(plan).length > 1;
    this.#failures = failuresOf(history.powerCuts);
    const events = new Set(decisiveFindings(results).flatMap(({ culprit }) => culprit ?? []));
    const culprits = history.operationsAt([...events]).filter(({ invoke }) => events.has(invoke.index));
    this.#culprits = successfulInOrder(culprits);
  }

  /** Lists the suspicions for a finding in the order in which to try them, the earliest power failure first. */
  suspicionsOf(finding: StoredAnomaly): readonly Suspicion[] {
    const symptom = this.#symptomOf(finding);
    if (symptom === undefined) return [];
    return this.#failures.flatMap((failure) => {
      const loss = lossIn(failure, symptom);
      if (loss === undefined) return [];
      if (!this.#hitHolder(failure, loss)) return [];
      if (this.#failedOver(failure, loss)) return [];
      if (lastSeen(loss, symptom) > failure.fault.from) return [];
      if (this.#hasOtherExplanation(failure, loss, symptom)) return [];
      return this.#suspicionsAbout(failure, loss, symptom);
    });
  }

  /** The restart in which the only node with data lost the write of a finding, if no other fault can have taken it. */
  restartBehind(finding: StoredAnomaly): RecordedFault | undefined {
    const symptom = this.#canFailOver ? undefined : this.#symptomOf(finding);
    if (symptom === undefined) return undefined;
    const { proof, wrong } = symptom.finding;
    const lost = writeMissedBy(finding, proof, wrong, symptom.calls.all);
    if (lost === undefined) return undefined;
    const since = Math.max(lost.invoke.time, symptom.lastSeen(lost));
    const until = acknowledgedAt(wrong);
    const between = this.#history.faults.filter(({ harm, from, to }) => harm.losesData && from < until && to > since);
    const isRestart = (fault: RecordedFault): boolean => RESTARTS.includes(fault.nemesis);
    return between.every(isRestart) ? between[0] : undefined;
  }

  #symptomOf(finding: StoredAnomaly): Symptom | undefined {
    const named = proofOf(finding, this.#history);
    const proof = successfulInOrder(named);
    const wrong = operationAt(named, finding.culprit) ?? proof.at(-1);
    if (wrong === undefined) return undefined;
    const { key } = wrong.invoke;
    const firstWrong = this.#culprits.find(({ invoke }) => invoke.key === key) ?? wrong;
    const calls = remembered(this.#keys, key, () => new KeyCalls(this.#history.onKey(key), this.#history.recorded));
    return new Symptom({ kind: finding.kind, proof, wrong, firstWrong }, calls);
  }

  /** Whether a fault of another nemesis can have taken the write. */
  #hasOtherExplanation(failure: PowerFailure, loss: Loss, symptom: Symptom): boolean {
    const { nemesis } = failure.fault;
    const { damagingFiles, others } = remembered(this.#rivals, nemesis, () => this.#rivalsOf(nemesis));
    const { acknowledged } = loss;
    const lastThere = Math.max(acknowledged, lastSeen(loss, symptom));
    const anyActive = (faults: SpanIndex<RecordedFault>, atRiskUntil: number): boolean =>
      faults.some(lastThere, atRiskUntil, ({ from, undoing }) => from < atRiskUntil && undoing > acknowledged);
    // Damage to files can take a write at any later time.
    return anyActive(damagingFiles, acknowledgedAt(symptom.finding.wrong)) || anyActive(others, failure.time);
  }

  #rivalsOf(nemesis: string): Rivals {
    const faults = this.#history.faults.filter((fault) => fault.nemesis !== nemesis);
    const disturbing = faults.filter(({ harm }) => harm.state === 'disturbed');
    const stopping = faults.filter(({ harm }) => harm.state !== 'disturbed');
    const losesData = ({ harm }: RecordedFault): boolean => harm.losesData === true;
    return {
      damagingFiles: inForce(disturbing.filter(losesData)),
      others: inForce(this.#canFailOver ? stopping : stopping.filter(losesData)),
    };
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
  #suspicionsAbout(failure: PowerFailure, loss: Loss, symptom: Symptom): readonly Suspicion[] {
    const { time, cuts, fault } = failure;
    const { isNamed } = loss;
    const { wrong } = symptom.finding;
    this.#openNumbers ??= openNumbersOf(this.#failures, this.#history);
    const openNumbers = this.#openNumbers.get(failure) ?? [];
    const survivor = isNamed ? symptom.lastSurvivor(fault.from, (write) => precedes(write, failure)) : undefined;
    const missed = acknowledgedAt(wrong);
    const { others } = remembered(this.#rivals, fault.nemesis, () => this.#rivalsOf(fault.nemesis));
    const restartsNode = ({ nemesis, from, targets }: RecordedFault): boolean =>
      RESTARTS.includes(nemesis) && from < missed && targets.some((node) => lostPower(node, failure));
    const wasRestartedLater = others.some(time, missed, restartsNode);
    return [loss.lost, ...laterLostWrites(failure, loss, symptom)].map((lost) => ({
      lost,
      acknowledged: lost === loss.lost ? loss.acknowledged : acknowledgedAt(lost),
      missed,
      wasRestartedLater,
      isNamed,
      wasOnlyRead: !hasSucceeded(lost),
      time,
      cuts,
      numbers: isNamed ? numbersOf(lost) : [],
      openNumbers,
      survivorBegan: survivor?.invoke.time ?? -Infinity,
    }));
  }
}

/** For each failure, the numbers of the writes that it cut off. */
function openNumbersOf(
  failures: readonly PowerFailure[],
  { clients, recorded }: AnalyzedHistory,
): ReadonlyMap<PowerFailure, readonly number[]> {
  const { table } = recorded;
  const byTime = new SpanIndex(failures, ({ time, fault }) => [time, fault.from]);
  const numbers = new Map<PowerFailure, number[]>();
  for (const row of clients.where((each) => table.outcome[each] !== OUTCOME.ok).rows) {
    const began = recorded.invokedAt(row);
    const ended = recorded.completedAt(row);
    const isCutOff = ({ time, fault }: PowerFailure): boolean => began < fault.from && ended > time;
    for (const failure of byTime.touching(began, ended).filter(isCutOff)) {
      const operation = table.operation(row);
      if (isWrite(operation)) remembered(numbers, failure, () => []).push(...numbersOf(operation));
    }
  }
  return numbers;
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
  const { finding, calls } = symptom;
  const { kind, proof, wrong, firstWrong } = finding;
  const { from } = failure.fault;
  if (acknowledgedAt(wrong) <= from) return undefined;
  const isBefore = (operation: Operation): boolean => precedes(operation, failure);
  if (!OF_SUMS.includes(kind)) {
    const witness = proof.findLast(isBefore);
    if (witness === undefined) return undefined;
    const wasThere = (write: Operation): boolean =>
      hasSucceeded(write) ? isBefore(write) : write.invoke.time < failure.time;
    // The last candidate wins, so an acknowledged write is preferred to an open one.
    const candidates = isWrite(witness) ? [] : calls.writesShownBy(witness).filter(wasThere);
    const lost = missingWrite(witness, candidates, shownBy([witness]), symptom.shownAfter(from));
    if (lost !== undefined && !calls.twinsOf(lost).some(isBefore))
      return { lost, acknowledged: acknowledgedAt(hasSucceeded(lost) ? lost : witness), isNamed: true };
    const isAllStillThere = lost === undefined && candidates.some(hasSucceeded);
    if (isAllStillThere) return undefined;
  }

  // The missing write cannot be named, so the last one stands for it, unless the key was already wrong by then.
  if (acknowledgedAt(firstWrong) <= from) return undefined;
  const lost = calls.successful.findLast(from, (operation) => isWrite(operation) && isBefore(operation));
  return lost && { lost, acknowledged: acknowledgedAt(lost), isNamed: false };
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

/** When the node that gave the wrong answer last had the write. */
function lastSeen({ lost, isNamed }: Loss, symptom: Symptom): number {
  return symptom.lastSeen(isNamed ? lost : undefined);
}

/** The middle and the last of the later writes that the wrong answer lacks too. Only a whole collection shows them. */
function laterLostWrites(failure: PowerFailure, loss: Loss, symptom: Symptom): readonly Operation[] {
  if (!loss.isNamed || !readsCollection(symptom.finding.wrong)) return [];
  const { from } = failure.fault;
  const shown = symptom.shownAfter(from);
  const later = symptom.calls.successful.between(loss.acknowledged, from);
  const missing = later.filter((write) => isWrite(write) && precedes(write, failure) && !shown.includes(write));
  const middle = Math.floor(missing.length / 2);
  return missing.filter((_, i) => i === middle || i === missing.length - 1);
}
