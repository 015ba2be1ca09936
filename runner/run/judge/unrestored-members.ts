import { faultsOf } from '../../../src/history/faults.js';
import { isRunnerNote, MEMBERS_MISSING } from '../../../src/history/notes.js';
import type { Checker, UnknownReason } from '../../../src/plugin/checker.js';

const ADVICE = "Check the nodes' logs, and members in your client file if you have one. See docs/guide/leaders.md.";
const TOO_SLOW: UnknownReason = {
  kind: 'too-little-evidence',
  brief: 'The load ended early, because a membership change took too long.',
  message: 'The members were restored only during the healing, so the remaining rounds were not played',
  advice: ADVICE,
};

/**
 * Keeps a liveness checker from judging a deployment whose members could not be restored. The calls that failed may be
 * to blame as much as the system, and the load has ended early.
 */
export function unlessMembersMissing(checker: Checker): Checker {
  return {
    ...checker,
    async check(history, context) {
      const result = await checker.check(history, context);
      const { faults } = faultsOf(history, context.nemesisTraits);
      const healed = faults.findLast(({ nemesis }) => nemesis === 'members')?.healed;
      if (healed?.observed !== false) {
        const wasCutShort = history.notes.some((op) => isRunnerNote(op, MEMBERS_MISSING));
        if (!wasCutShort || result.valid !== true) return result;
        return { ...result, valid: 'unknown', summary: 'a membership change took too long', reason: TOO_SLOW };
      }
      const reason: UnknownReason = {
        kind: 'too-little-evidence',
        brief: 'A membership change could not be completed, even after all other faults had ended.',
        message: healed.evidence,
        advice: ADVICE,
      };
      return { ...result, valid: 'unknown', summary: 'the members were not restored', anomalies: [], reason };
    },
  };
}
