import type { History } from '../../../src/history/history.js';
import { judge } from '../../registry/built-ins.js';
import type { Plan } from '../../store/schema.js';
import type { OpeningFinding } from '../record/provision.js';
import type { TargetOutline } from '../target.js';
import { planContext } from './check-context.js';
import { LIMITS, safetyCheckers } from './interim.js';

/** Judges the first operations of a load, where those are the trial of the client. */
export async function judgeOpening(target: TargetOutline, plan: Plan, history: History) {
  const checkers = safetyCheckers(target, plan);
  // The final check reports an error of a checker, with its remedy.
  const judgement = await judge(checkers, history, { ...LIMITS, ...planContext(plan, []) }).catch(() => undefined);
  return (judgement?.outcomes ?? []).flatMap((outcome, index): readonly OpeningFinding[] => {
    if (outcome.status !== 'judged' || outcome.result.valid !== false) return [];
    return outcome.result.anomalies.map((finding) => ({
      finding,
      stands: checkers[index]?.stands?.(finding) === true,
    }));
  });
}
