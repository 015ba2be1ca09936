import { isRunnerNote, NEVER_READY, NOT_RECOVERED } from '../../../src/history/notes.js';
import type { Checker, UnknownReason } from '../../../src/plugin/checker.js';

interface EarlyEnd {
  readonly note: typeof NEVER_READY | typeof NOT_RECOVERED;
  readonly summary: string;
  readonly reason: UnknownReason;
}

const UNPLAYED = 'The clients were served again, but the remaining rounds were not played';
const EARLY_ENDS: readonly EarlyEnd[] = [
  {
    note: NEVER_READY,
    summary: 'the system did not get ready again',
    reason: {
      kind: 'too-little-evidence',
      brief: 'The load ended early, because the system never said that it could bear another loss.',
      message: UNPLAYED,
      advice:
        "Check the nodes' logs, and ready in your client file. If the system only needs more time, raise recoveryMs.",
    },
  },
  {
    note: NOT_RECOVERED,
    summary: 'the system recovered from a round too late',
    reason: {
      kind: 'too-little-evidence',
      brief: 'The load ended early, because the system took too long to recover from a round of faults.',
      message: UNPLAYED,
      advice: "Check the nodes' logs. If the system only needs more time, raise --liveness-bound.",
    },
  },
];

/** Keeps a liveness checker from passing a run that gave up on its rounds, because the system had not recovered. */
export function unlessEndedEarly(checker: Checker): Checker {
  return {
    ...checker,
    async check(history, context) {
      const result = await checker.check(history, context);
      const end = EARLY_ENDS.find(({ note }) => history.notes.some((op) => isRunnerNote(op, note)));
      if (result.valid !== true || end === undefined) return result;
      return { ...result, valid: 'unknown', summary: end.summary, reason: end.reason };
    },
  };
}
