import { KEY_CAME_BACK, LATE_DELETE } from '../../../src/history/deletes.js';
import { History } from '../../../src/history/history.js';
import { isClientOp, type Key, type Op } from '../../../src/history/op.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { deadlineIn } from '../../../src/time/deadline.js';
import { LOST } from '../../analysis/lost-write.js';
import { judge, LOSS_SYMPTOMS } from '../../registry/built-ins.js';
import { isNamed } from '../../shared/finding-names.js';
import { titleOf } from '../../shared/findings.js';
import { NodeNames } from '../../store/node-names.js';
import { plannedCheckers } from '../../registry/promised.js';
import type { Plan } from '../../store/schema.js';
import { EventLog } from '../record/event-log.js';
import type { InterimJudge, InterimViolation } from '../record/provision.js';
import type { TargetOutline } from '../target.js';
import { planContext } from './check-context.js';
import { crashCheckers } from './crashes.js';
import { isKnownIn } from './known.js';
import { proofOf } from './proved.js';
import { termCheckers } from './term-findings.js';
import { trustedClientCheckers } from './trusted-client.js';

/** The limits of one check. What needs more is left to the final check. */
export const LIMITS = { timeLimitMs: 10_000, memoryLimitBytes: 512 * 1024 ** 2 };
const LOST_WRITE = { kind: LOST, title: 'lost write' };
const STALE_AFTER_DELETE = { kind: LATE_DELETE, title: 'stale read' };

/** The checkers that can make a run INVALID by its history alone. */
export function safetyCheckers({ traits, test }: TargetOutline, plan: Plan): readonly Checker[] {
  const workload = test.workload(plan.workload);
  const all = [...plannedCheckers(workload, plan), ...termCheckers(plan, traits), ...crashCheckers(plan)];
  return all.filter(({ judges }) => judges === 'safety');
}

export function takesPartialHistories(checker: Checker): boolean {
  return checker.stands !== undefined;
}

/**
 * Checks the history of a run that is still going on, with the checkers that allow it. If they judge each key by
 * itself, a check looks only at the notes and at the keys that have new results.
 */
export class RunningJudge implements InterimJudge {
  readonly #checkers: readonly Checker[];
  readonly #needsAllKeys: boolean;
  readonly #parts: Workload['parts'];
  readonly #log: EventLog;
  readonly #changed = new Set<Key | undefined>();

  constructor(
    target: TargetOutline,
    private readonly plan: Plan,
  ) {
    this.#checkers = safetyCheckers(target, plan).filter(takesPartialHistories);
    this.#parts = target.test.workload(plan.workload).parts;
    // Whether every part of a workload is broken shows only in the whole history.
    const hasParts = this.#parts !== undefined;
    this.#needsAllKeys = hasParts || this.#checkers.some(({ independentKeys }) => independentKeys !== true);
    // It would save nothing to pack events that every check unpacks again.
    this.#log = this.#needsAllKeys ? new EventLog(Infinity) : new EventLog();
  }

  observe(op: Op): void {
    this.#log.add(op);
    if (op.type !== 'invoke' && isClientOp(op)) this.#changed.add(op.key);
  }

  /**
   * If the history ends with a whole audit, the run can end there, so every finding counts. Otherwise only those do
   * that no later event can undo.
   */
  async check(isAudited: boolean): Promise<InterimViolation | undefined> {
    const history = History.from(isAudited || this.#needsAllKeys ? this.#log.all() : this.#log.excerpt(this.#changed));
    this.#changed.clear();
    const violations = await this.#violationsIn(history, isAudited);
    return (
      violations.find((violation) => violation.isWanted) ??
      violations.find((violation) => violation.isKnown !== true) ??
      violations[0]
    );
  }

  async #violationsIn(history: History, isAudited: boolean): Promise<readonly InterimViolation[]> {
    const { plan } = this;
    const checkers = [...this.#checkers, ...trustedClientCheckers(history).filter(takesPartialHistories)];
    const deadline = deadlineIn(LIMITS.timeLimitMs);
    const context = { ...LIMITS, ...planContext(plan, history.notes), deadline };
    // The final check reports an error, with its remedy.
    const judgement = await judge(checkers, history, context).catch(() => undefined);
    return (judgement?.outcomes ?? []).flatMap((outcome, i) => {
      if (outcome.status !== 'judged' || outcome.result.valid !== false) return [];
      const { summary, anomalies } = outcome.result;
      const checker = checkers[i] as Checker;
      const lasting = standing(checker, outcome.result, history);
      const findings = isAudited ? anomalies : lasting;
      if (findings.length === 0) return [];
      const consequences = consequencesOf(findings, plan, this.#parts);
      // A finding of an audit is final only if the run ends with that audit.
      const proved = preferWanted(consequences.isWanted ? findings : lasting, plan);
      const proof = proved.length > 0 && { proof: proofOf(checker, outcome.result, proved, plan) };
      return { summary, ...consequences, ...proof };
    });
  }
}

/** A finding about an open operation waits for its outcome, which may change what the finding is. */
export function standing(checker: Checker, { anomalies }: CheckResult, history: History): readonly Anomaly[] {
  const isOpen = (event: number): boolean => {
    const row = history.rowOf(event);
    return row !== undefined && history.completedAt(row) === Infinity;
  };
  return anomalies.filter((finding) => !finding.ops.some(isOpen) && checker.stands?.(finding));
}

/** Until the final reads, a lost write looks like a stale read or the like. The final check tells them apart. */
function mayBeKnown(finding: Anomaly, plan: Plan): boolean {
  if (isKnownIn(plan, finding)) return true;
  // A node that still has a deleted key may yet drop it.
  if (finding.kind === KEY_CAME_BACK) return isKnownIn(plan, STALE_AFTER_DELETE);
  return LOSS_SYMPTOMS.includes(finding.kind) && isKnownIn(plan, LOST_WRITE);
}

/** Those that the run looks for, or all if there are none. */
function preferWanted(findings: readonly Anomaly[], plan: Plan): readonly Anomaly[] {
  const wanted = findings.filter((finding) => consequencesOf([finding], plan, undefined).isWanted);
  return wanted.length > 0 ? wanted : findings;
}

/** A suite may wait for a certain finding, and a workload with parts waits for one in each. */
function consequencesOf(
  all: readonly Anomaly[],
  plan: Plan,
  parts: Workload['parts'],
): Omit<InterimViolation, 'summary'> {
  const findings = all.filter((finding) => !mayBeKnown(finding, plan));
  if (findings.length === 0) return { isWanted: false, isKnown: true };
  const { finding: expected } = plan;
  const nodes = NodeNames.ofPlan(plan).all;
  if (expected !== undefined) return { isWanted: findings.some((finding) => isNamed(finding, expected, nodes)) };
  if (parts === undefined || findings.some(({ part }) => part === undefined)) return { isWanted: true };
  const brokenParts = Object.fromEntries(findings.map((finding) => [finding.part ?? '', titleOf(finding)]));
  return { isWanted: parts.every((part) => Object.hasOwn(brokenParts, part)), brokenParts };
}
