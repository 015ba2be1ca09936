/** The writes that clients abandoned around a finding, and whether the run leaves any other fault to blame. */
import { abandonedWithin, disappearanceOf, hadNoOtherFault } from '../../src/history/abandoned-damage.js';
import { ABANDON, abandonsWrites } from '../../src/history/abandoned.js';
import { stepKey } from '../../src/history/call-text.js';
import { canonical } from '../../src/history/canonical.js';
import { changesData, hasSteps, isReadStep, stepsOf } from '../../src/history/changes.js';
import { groupBy } from '../../src/history/group-by.js';
import { isFaultEvent, nemesisIn } from '../../src/history/faults.js';
import type { Operation } from '../../src/history/op.js';
import type { OperationList } from '../../src/history/operation-list.js';
import { isInWords, operationAt, type Anomaly } from '../shared/findings.js';
import type { AnalyzedHistory } from './analyzed-history.js';
import { proofOf } from './incident.js';
import { writeMissedBy } from './lost-write.js';
import { shownBy } from './shown-writes.js';
import { named } from './unsuccessful-calls.js';

/** The abandoned writes that bear on a finding. */
export interface Abandonment {
  /** In order of invocation. */
  readonly writes: readonly Operation[];
  /** The most likely one to have done the damage. */
  readonly suspect: Operation;
  /** The last good and the first wrong operation, if the finding is about a write that went missing. */
  readonly between: readonly [good: Operation, bad: Operation] | undefined;
  /** Whether no other fault was in force from the last good observation to the wrong one. */
  readonly isOnlyFault: boolean;
}

/** Returns undefined if no abandoned write bears on the finding. */
export function abandonmentOf(finding: Anomaly, history: AnalyzedHistory): Abandonment | undefined {
  if (!history.faults.some(abandonsWrites)) return undefined;
  const proof = proofOf(finding, history);
  const [first] = proof;
  if (first === undefined) return undefined;
  const key = finding.key ?? first.invoke.key;
  const ofKey = history.onKey(key);
  const missing = missingIn(finding, proof, ofKey);
  // A single wrong answer does not say when all was still well.
  const earliest = proof.length > 1 ? first : (ofKey.at(0) ?? first);
  const bounds = missing ? [missing.good, missing.bad] : [earliest, ...proof];
  const writes = missing?.abandoned ?? relatedWrites(finding, proof, bounds, history.abandonedOn(key));
  const suspect = writes.at(-1);
  if (suspect === undefined) return undefined;
  const isOnlyFault = isUndisturbed([...bounds, suspect], history);
  return { writes, suspect, between: missing && [missing.good, missing.bad], isOnlyFault };
}

/** "A client abandoned write 914 to k6 at n3 (#1826)", without a full stop. */
export function abandonmentWords({ writes, suspect }: Abandonment): string {
  const { key, index } = suspect.invoke;
  const call = `${named(suspect)} (#${index})`;
  const onKey = key === undefined || hasSteps(suspect.invoke) ? '' : ` to ${stepKey(key)}`;
  if (writes.length > 1) return `Clients abandoned ${writes.length} writes${onKey}, the last being ${call}`;
  return onKey === '' ? `A client abandoned ${call}` : `A client abandoned a write${onKey}: ${call}`;
}

/** Undefined unless the finding is about a plain write that a plain answer lacks. */
function missingIn(finding: Anomaly, proof: readonly Operation[], ofKey: OperationList) {
  const wrong = operationAt(proof, finding.culprit) ?? proof.at(-1);
  const isPlain = !isInWords(finding) && proof.every(({ invoke }) => !hasSteps(invoke));
  if (wrong === undefined || !isPlain) return undefined;
  const write = writeMissedBy(finding, proof, wrong, ofKey);
  return write && disappearanceOf(write, wrong, [...ofKey]);
}

/** The abandoned writes that a proof names or shows. If there are none, those that changed its data meanwhile. */
function relatedWrites(
  finding: Anomaly,
  proof: readonly Operation[],
  bounds: readonly Operation[],
  abandoned: readonly Operation[],
): readonly Operation[] {
  const from = Math.min(...bounds.map(({ invoke }) => invoke.time));
  const to = Math.max(...bounds.map(({ invoke, completion = invoke }) => completion.time));
  const inProof = abandonedWithin(proof, from, to);
  if (inProof.length > 0) return inProof;
  const shown = shownBy(proof);
  const meanwhile = abandonedWithin(abandoned, from, to);
  // The reads of a story show whole logs.
  const seen = finding.story === undefined ? meanwhile.filter((write) => shown.includes(write)) : [];
  if (seen.length > 0) return seen;
  return meanwhile.filter(sameDataTest(finding, proof));
}

/** The key of a transaction or a message stands for many objects, and most of its writes are about others. */
function sameDataTest(finding: Anomaly, proof: readonly Operation[]): (write: Operation) => boolean {
  const namesIn = ({ invoke }: Operation) => new Set(stepsOf(invoke)?.map(([, name]) => name));
  const uses = groupBy(
    proof.flatMap((operation) => [...namesIn(operation)]),
    (name) => name,
  );
  const isShared = (name: string | number): boolean => (uses.get(name)?.length ?? 0) >= Math.min(2, proof.length);
  const values = new Set(
    proof.filter(({ invoke }) => changesData(invoke)).map(({ invoke }) => canonical(invoke.value)),
  );
  return ({ invoke }) => {
    const steps = stepsOf(invoke);
    if (steps !== undefined) return steps.some((step) => !isReadStep(step) && isShared(step[1]));
    return !isInWords(finding) || values.has(canonical(invoke.value));
  };
}

/** A fault that failed to start may still have done harm, and so does the phase that leaves only a quorum alone. */
function isUndisturbed(operations: readonly Operation[], history: AnalyzedHistory): boolean {
  const { faults, spans, adminCalls } = history;
  const events = operations.flatMap(({ invoke, completion = invoke }) => [invoke, completion]);
  const from = Math.min(...events.map(({ time }) => time));
  const to = Math.max(...events.map(({ time }) => time));
  const meetsCore = spans.phases.some((phase) => phase.label === 'core' && phase.from <= to && phase.to >= from);
  if (meetsCore || !hadNoOtherFault(operations, faults)) return false;
  const meetsAdminCall = adminCalls.some(
    ({ invoke, completion }) => invoke.time <= to && (completion?.time ?? Infinity) >= from,
  );
  if (meetsAdminCall) return false;
  const indices = events.map(({ index }) => index);
  const during = history.notesBetween(Math.min(...indices), Math.max(...indices));
  return !during.some((op) => isFaultEvent(op) && nemesisIn(op) !== ABANDON);
}
