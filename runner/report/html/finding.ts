import { groupBy } from '../../../src/history/group-by.js';
import type { Operation } from '../../../src/history/op.js';
import { operationAt, type Anomaly } from '../../shared/findings.js';
import type { StoredAnomaly, StoredResults } from '../../store/schema.js';
import { decisiveFindings } from '../../analysis/results.js';
import { drawnKeys, parseExplained } from '../explain/explained.js';
import { walkedOf } from '../explain/walked.js';
import { abandonmentOf, type Abandonment } from '../../analysis/abandoned-writes.js';
import { lostWriteOf, type Course } from '../../analysis/lost-write.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { proofOf } from '../../analysis/incident.js';

/** How many abandoned writes are shown with a proof. */
const MAX_ABANDONED = 2;

/** An anomaly, with what the report needs to show it. */
export interface ReportFinding {
  readonly anomaly: StoredAnomaly;
  /** Its position in the timeline's data. */
  readonly number: number;
  /** In order of invocation. */
  readonly operations: readonly Operation[];
  /** The operation with the wrong answer. Only violations of safety have one. */
  readonly culprit: Operation | undefined;
  /** The acknowledged write that the wrong answer shows to be lost, if any. */
  readonly lost: Operation | undefined;
  /** The abandoned writes that bear on it. The latest are among its `operations`. */
  readonly abandonment: Abandonment | undefined;
  /** The address of its explanation. */
  readonly explanation: string | undefined;
}

export type Findings = ReadonlyMap<StoredAnomaly, ReportFinding>;

interface FindingOptions {
  /** Defaults to those of all checkers. */
  readonly only?: ReadonlySet<StoredAnomaly> | undefined;
  /** The name of the explanation page, if there is one. */
  readonly page?: string | undefined;
}

/** The findings of a run, in the order of its checkers. */
export function findingsOf(results: StoredResults, history: AnalyzedHistory, { only, page }: FindingOptions): Findings {
  const nodes = results.nodes.map(({ name }) => name);
  const explained = drawnKeys(parseExplained(results));
  const blocked = new Set(explained.map((one) => one.operations.find(({ id }) => id === one.blocked)?.begin));
  const walked = explained.length > 0 ? [] : walkedOf(decisiveFindings(results));
  const findings = new Map<StoredAnomaly, ReportFinding>();
  for (const { judges, valid, anomalies } of results.checkers) {
    const isViolation = judges === 'safety' && valid === false;
    for (const anomaly of anomalies) {
      if (only?.has(anomaly) === false) continue;
      const proof = proofOf(anomaly, history);
      const culprit = isViolation ? culpritOf(anomaly, proof, blocked) : undefined;
      const key = anomaly.key ?? culprit?.invoke.key;
      const keyPosition = isViolation ? explained.findIndex((one) => one.key === key) : -1;
      const explanation = explanationLink(page, walked.indexOf(anomaly), keyPosition);
      const course: Course = { byKey: history.clientsByKey, nodes };
      const lostWrite = isViolation ? lostWriteOf(anomaly, proof, culprit, course) : undefined;
      const abandonment = isViolation ? abandonmentOf(anomaly, history) : undefined;
      const operations = withAbandoned(proof, abandonment);
      // The pages know the lost write among the operations by its identity.
      const lost = operationAt(operations, lostWrite?.invoke.index) ?? lostWrite;
      findings.set(anomaly, { anomaly, number: findings.size, operations, culprit, lost, abandonment, explanation });
    }
  }
  return findings;
}

/** Adds the latest abandoned writes to a proof, and the answers between which the damage was done. */
function withAbandoned(proof: readonly Operation[], abandonment: Abandonment | undefined): readonly Operation[] {
  if (abandonment === undefined) return proof;
  const { writes, between = [] } = abandonment;
  const all = groupBy([...proof, ...writes.slice(-MAX_ABANDONED), ...between], ({ invoke }) => invoke.index);
  return [...all.values()].map(([first]) => first).sort((a, b) => a.invoke.index - b.invoke.index);
}

/** The page explains either findings or keys. A position is -1 if it does not explain this one. */
function explanationLink(page: string | undefined, findingPosition: number, keyPosition: number): string | undefined {
  if (page === undefined) return undefined;
  if (findingPosition >= 0) return `${page}#finding=${findingPosition}`;
  return keyPosition >= 0 ? `${page}#key=${keyPosition}` : undefined;
}

/**
 * The operation that a finding blames. A finding with edges need not blame any. For others that name none, it is the
 * operation that the checker could not fit into any order, or else the answer that completed the proof.
 */
export function culpritOf(
  { culprit, edges = [] }: Anomaly,
  operations: readonly Operation[],
  blocked: ReadonlySet<unknown> = new Set(),
): Operation | undefined {
  const named = operationAt(operations, culprit);
  if (named !== undefined || edges.length > 0) return named;
  const answered = operations
    .filter(({ completion }) => completion?.type === 'ok')
    .sort((a, b) => (a.completion?.index ?? 0) - (b.completion?.index ?? 0));
  // A plain write only echoes its argument, which cannot be wrong.
  const isInformative = ({ invoke, completion }: Operation): boolean =>
    typeof invoke.value === 'object' || invoke.value !== completion?.value;
  return (
    answered.findLast(({ invoke }) => blocked.has(invoke.index)) ?? answered.findLast(isInformative) ?? answered.at(-1)
  );
}
