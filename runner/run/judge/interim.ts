import { History } from '../../../src/history/history.js';
import { isClientOp, type Key, type Op } from '../../../src/history/op.js';
import { groupOfKey } from '../../../src/history/shaped-keys.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { deadlineIn } from '../../../src/time/deadline.js';
import { judge } from '../../registry/built-ins.js';
import { plannedCheckers } from '../../registry/promised.js';
import type { Plan } from '../../store/schema.js';
import { EventLog } from '../record/event-log.js';
import type { InterimFinding, InterimJudge } from '../record/provision.js';
import type { TargetOutline } from '../target.js';
import { planContext } from './check-context.js';
import { crashCheckers } from './crashes.js';
import { proofOf } from './proved.js';
import { termCheckers } from './term-findings.js';
import { trustedClientCheckers } from './trusted-client.js';

/** The limits of one check. What needs more is left to the final check. */
export const LIMITS = { timeLimitMs: 10_000, memoryLimitBytes: 512 * 1024 ** 2 };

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
  readonly #log: EventLog;
  /** The groups with new results, and the keys of each group. */
  readonly #changed = new Set<Key | undefined>();
  readonly #groups = new Map<Key | undefined, Set<Key | undefined>>();

  constructor(
    target: TargetOutline,
    private readonly plan: Plan,
    private readonly limits = LIMITS,
  ) {
    this.#checkers = safetyCheckers(target, plan).filter(takesPartialHistories);
    // Whether every part of a workload is broken shows only in the whole history.
    const hasParts = target.test.workload(plan.workload).parts !== undefined;
    this.#needsAllKeys = hasParts || this.#checkers.some(({ independentKeys }) => independentKeys !== true);
    // It would save nothing to pack events that every check unpacks again.
    this.#log = this.#needsAllKeys ? new EventLog(Infinity) : new EventLog();
  }

  observe(op: Op): void {
    this.#log.add(op);
    if (!isClientOp(op)) return;
    const group = groupOfKey(op.key);
    if (op.type === 'invoke') this.#groups.getOrInsertComputed(group, () => new Set()).add(op.key);
    else this.#changed.add(group);
  }

  async check(isAudited: boolean): Promise<readonly InterimFinding[]> {
    const keys = [...this.#changed].flatMap((group) => [...(this.#groups.get(group) ?? [])]);
    const history = History.from(isAudited || this.#needsAllKeys ? this.#log.all() : this.#log.excerpt(keys));
    this.#changed.clear();
    const { plan, limits } = this;
    const checkers = [...this.#checkers, ...trustedClientCheckers(history).filter(takesPartialHistories)];
    const deadline = deadlineIn(limits.timeLimitMs);
    const context = { ...limits, ...planContext(plan, history.notes), deadline };
    // The final check reports an error, with its remedy.
    const judgement = await judge(checkers, history, context).catch(() => undefined);
    return (judgement?.outcomes ?? []).flatMap((outcome, i) => {
      if (outcome.status !== 'judged' || outcome.result.valid !== false) return [];
      const { result } = outcome;
      const checker = checkers[i] as Checker;
      const lasting = new Set(standing(checker, result, history));
      return (isAudited ? result.anomalies : [...lasting]).map((finding) => ({
        proof: proofOf(checker, result, finding, plan),
        summary: result.summary,
        stands: lasting.has(finding),
      }));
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
