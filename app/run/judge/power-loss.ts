/** Finds the acknowledged write that a finding lacks, and the power failures that can have taken it. */
import { canonical } from '../../../src/history/canonical.js';
import { changesData, isReadStep, stepsOf, writtenValue } from '../../../src/history/changes.js';
import { groupBy } from '../../../src/history/group-by.js';
import { answeredBy, type Op, type Operation } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { decisiveFindings } from '../../analysis/results.js';
import type { NodeCut } from '../../analysis/power-cuts.js';
import { eventsNamed, operationAt } from '../../shared/findings.js';
import type { StoredAnomaly, StoredPlan } from '../../store/schema.js';
import type { Evidence } from './evidence.js';

/** A write that was acknowledged before a power failure, and missed after it. */
export interface Suspicion {
  readonly lost: Operation;
  readonly acknowledged: number;
  /** A file that was last synced before this time cannot have kept the write. */
  readonly unsyncedFrom: number;
  /** Unset if the finding shows only that some writes are missing. `lost` is then the last one before the cut. */
  readonly isNamed: boolean;
  /** Set if the write was never acknowledged. `acknowledged` is then the time at which a read showed it. */
  readonly wasOnlyRead?: true;
  readonly cut: NodeCut;
}

/** Findings about sums, whose proofs need not name the writes that are missing. */
const OF_SUMS = ['lost-add', 'wrong-balance', 'missing-account'];

/** How late the recorded time of a sync may be. */
const SYNC_ERROR_NS = 200 * NS_PER_MS;

/** Returns a function that lists the suspicions for a finding, the earliest power failure first. */
export function suspecting(plan: StoredPlan, { history, results }: Evidence, allCuts: readonly NodeCut[]) {
  const { byKey, faults } = history;
  const { leaders } = history.spans;
  const failures = groupBy(allCuts, ({ fault }) => fault);
  const allWrites = inOrder(history.clientOperations.filter(({ invoke }) => changesData(invoke)));
  const culprits = new Set(decisiveFindings(results).map(({ culprit }) => culprit));

  return (finding: StoredAnomaly): readonly Suspicion[] => {
    const events = new Set<number | undefined>(eventsNamed(finding));
    const proof = history.clientOperations.filter(
      ({ invoke, completion }) => events.has(invoke.index) || events.has(completion?.index),
    );
    const wrong = operationAt(proof, finding.culprit) ?? inOrder(proof).at(-1);
    if (wrong === undefined) return [];
    const ofKey = inOrder(byKey.get(wrong.invoke.key) ?? []);
    const firstWrong = ofKey.find(({ invoke }) => culprits.has(invoke.index)) ?? wrong;
    const isSum = OF_SUMS.includes(finding.kind);
    const isLog = ofKey.some(hasRecords);

    return [...failures].flatMap(([fault, cuts]): readonly Suspicion[] => {
      const time = Math.max(...cuts.map((cut) => cut.time));
      const isCut = (node: string | undefined): boolean => cuts.some((cut) => cut.node === node);
      // The recorded time is a little early, and an answer may still be on its way.
      const isBefore = (one: Operation): boolean =>
        endOf(one) <= fault.from && (one.invoke.time < time || isCut(answeredBy(one)));
      const evidence = inOrder(isSum ? ofKey : proof).findLast(isBefore);
      if (evidence === undefined || endOf(wrong) <= fault.from) return [];
      const writes = ofKey.filter((one) => changesData(one.invoke) && isBefore(one));
      // No single read shows all of a log.
      const sequel = isLog ? ofKey.filter(({ invoke }) => invoke.time > fault.from) : [wrong];
      const [wasSeen, isStillSeen] = [seenBy([evidence]), seenBy(sequel)];
      const isGone = (one: Operation): boolean => wasSeen(one) && !isStillSeen(one);
      const open = (byKey.get(wrong.invoke.key) ?? []).filter(
        (one) => endOf(one) === Infinity && one.invoke.time < time,
      );
      const behind = changesData(evidence.invoke) ? evidence : (writes.findLast(isGone) ?? open.findLast(isGone));
      if (!isSum && behind === undefined && writes.some(wasSeen)) return [];
      const twins = writes.filter(({ invoke }) => canonical(invoke.value) === canonical(behind?.invoke.value));
      const isNamed = !isSum && behind !== undefined && twins.every((one) => one === behind);
      const write = isNamed ? behind : writes.at(-1);
      if (write === undefined || (!isNamed && endOf(firstWrong) <= fault.from)) return [];
      const acknowledged = endOf(endOf(write) === Infinity ? evidence : write);
      // A bank's reads look right if whole transfers are missing.
      const shows = (one: Operation): boolean =>
        isNamed
          ? seenBy([one])(write)
          : finding.kind !== 'wrong-balance' && !changesData(one.invoke) && endOf(one) < firstWrong.invoke.time;
      const survived = (after: number): boolean =>
        ofKey.some((one) => one.invoke.time > after && answeredBy(one) === answeredBy(wrong) && shows(one));

      const hasRival = faults.some(
        (other) =>
          other.nemesis !== fault.nemesis &&
          (other.harm.losesData === true || (plan.nodes > 1 && other.harm.state !== 'disturbed')) &&
          // Damage to files can take a write at any later time.
          other.from < (other.harm.losesData === true && other.harm.state === 'disturbed' ? endOf(wrong) : time) &&
          other.undoing > acknowledged &&
          !survived(other.to),
      );
      const leader = leaders.findLast(({ from }) => from <= acknowledged)?.node;
      const taker = leader ?? answeredBy(write);
      // If a node that kept its power took over without the write, no sync would have saved it.
      const failedOver = leaders.some(
        ({ node, from }) => node !== leader && !isCut(node) && from > acknowledged && from < fault.to,
      );
      const isHit = taker === undefined || isCut(taker) || 2 * cuts.length > plan.nodes;
      if (survived(fault.from) || hasRival || failedOver || !isHit) return [];
      // The first lost write is often too close to the sync to show which came first. A later one does.
      const missing =
        isNamed && isCollection(wrong) ? writes.filter((one) => endOf(one) > acknowledged && !isStillSeen(one)) : [];
      const later = missing[Math.floor(missing.length / 2)] ?? write;
      const examples = [write, later, allWrites.findLast(isBefore) ?? write].map((lost) => ({
        ...{ lost, acknowledged: endOf(lost), isNamed: isNamed && (lost === write || lost === later) },
        unsyncedFrom: Math.min(lost.invoke.time, acknowledged + SYNC_ERROR_NS),
      }));
      const ordered = cuts.toSorted((a, b) => Number(b.node === taker) - Number(a.node === taker));
      if (endOf(write) === Infinity)
        return ordered.map((cut) => ({ lost: write, acknowledged, isNamed, unsyncedFrom: 0, wasOnlyRead: true, cut }));
      // A program may sync, and only then write the page that commits.
      const close = { lost: write, acknowledged, isNamed, unsyncedFrom: acknowledged + SYNC_ERROR_NS / 4 };
      return [
        ...ordered.flatMap((cut) => examples.map((example) => ({ ...example, cut }))),
        ...(isNamed ? ordered.map((cut) => ({ ...close, cut })) : []),
      ];
    });
  };
}

function endOf({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.time : Infinity;
}

/** The successful operations, in order of acknowledgment. */
function inOrder(operations: readonly Operation[]): readonly Operation[] {
  return operations.filter((one) => endOf(one) < Infinity).sort((a, b) => endOf(a) - endOf(b));
}

/** Whether an operation reads a list or a set. One that takes elements away does not show the others. */
function isCollection({ invoke, completion }: Operation): boolean {
  return !changesData(invoke) && stepsOf(invoke) === undefined && Array.isArray(completion?.value);
}

/** Whether an operation reads records of a log, which are pairs of an offset and a value. */
function hasRecords(one: Operation): boolean {
  return isCollection(one) && Array.isArray((one.completion?.value as readonly unknown[])[0]);
}

/** Returns a test for whether the result of one of the operations shows a value that a write stored. */
function seenBy(operations: readonly Operation[]): (write: Operation) => boolean {
  const seen = new Set(operations.flatMap(({ invoke, completion = invoke }) => valuesOf(completion, false)));
  return (write) => valuesOf(write.invoke, true).some((value) => seen.has(value));
}

/** The values that an event stores or observes. Those of a transaction come with the name of their list or register. */
function valuesOf(op: Op, stored: boolean): readonly string[] {
  const steps = stepsOf(op)?.filter((step) => isReadStep(step) !== stored);
  const items = steps?.map((step) => step.slice(1)) ?? (changesData(op) === stored ? [['', writtenValue(op)]] : []);
  const withoutOffset = (one: unknown): unknown => (Array.isArray(one) ? one.at(-1) : one);
  return items.flatMap(([name, value]) => [value].flat().map((one) => canonical([name, withoutOffset(one)])));
}
