import { isRunnerNote, NEVER_READY } from '../../../src/history/notes.js';
import type { Checker, UnknownReason } from '../../../src/plugin/checker.js';

const CUT_SHORT: UnknownReason = {
  kind: 'too-little-evidence',
  brief: 'The load ended early, because the system never said that it could bear another loss.',
  message: 'The clients were served again, but the remaining rounds were not played',
  advice: "Check the nodes' logs, and ready in your client file. If the system only needs more time, raise recoveryMs.",
};

/** Keeps a liveness checker from passing a system with `survivesOneLoss` that has not recovered by its own account. */
export function unlessNeverReady(checker: Checker): Checker {
  return {
    ...checker,
    async check(history, context) {
      const result = await checker.check(history, context);
      if (result.valid !== true || !history.notes.some((op) => isRunnerNote(op, NEVER_READY))) return result;
      return { ...result, valid: 'unknown', summary: 'the system did not get ready again', reason: CUT_SHORT };
    },
  };
}
