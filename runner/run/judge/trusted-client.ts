/** Judges damaged values, and what would be blamed on a client file if that file did not set `trustClient`. */
import { DAMAGED_VALUE, MALFORMED } from '../../../src/history/answered.js';
import type { History } from '../../../src/history/history.js';
import { isRunnerNote, WRONG_IN_TRIAL } from '../../../src/history/notes.js';
import type { OperationList } from '../../../src/history/operation-list.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { MAX_SENTENCE } from '../../shared/findings.js';
import { clip, plural } from '../../shared/text.js';

/** A reply that makes no sense may explain the wrong values around it, so it comes before them. */
const RANK = -1;

/** By the error code of the answer, which is also the kind of its finding. */
const ADVICE: ReadonlyMap<string | undefined, string> = new Map([
  [
    MALFORMED,
    'Look for corrupt data, a reply to another request, or state that a connection keeps after an error. ' +
      'If this is how the server reports an error, let the client file throw.',
  ],
  [
    DAMAGED_VALUE,
    'Look for a write that was stored only in part, or a buffer that was reused. ' +
      'If a connection has ended in the middle of this answer, let the client file throw.',
  ],
]);

export const answerChecker: Checker = {
  name: 'answers',
  description: 'Every answer has the form that its operation returns, and its values are intact.',
  judges: 'safety',
  check: (history) => Promise.resolve(checkAnswers(history)),
  stands: () => true,
};

/** The checkers for which a history has something to judge. */
export function trustedClientCheckers(history: History): readonly Checker[] {
  const checkers: Checker[] = [];
  if (malformedIn(history).length > 0) checkers.push(answerChecker);
  const trial = history.notes.find((op) => isRunnerNote(op, WRONG_IN_TRIAL));
  if (trial !== undefined) checkers.push(trialChecker(String(trial.value)));
  return checkers;
}

function malformedIn({ clients, table }: History): OperationList {
  const { outcome, errorOf } = table;
  return clients.where((row) => outcome[row] === OUTCOME.info && ADVICE.has(errorOf(row)?.code));
}

function checkAnswers(history: History): CheckResult {
  const malformed = malformedIn(history);
  if (malformed.length === 0) return { valid: true, summary: 'every answer has the right form', anomalies: [] };
  const firstOfEachNode = [...malformed.groupBy(history.table.answeredBy).values()].map(
    ({ rows }) => rows[0] as number,
  );
  return {
    valid: false,
    summary: `${plural(malformed.length, 'answer')} had the wrong form`,
    anomalies: firstOfEachNode.map((row) => findingOf(row, history)),
  };
}

/** The client's previous call may have left its connection in a bad state, so the proof has that call too. */
function findingOf(row: number, { clients, table }: History): Anomaly {
  const { invoke, completion = invoke } = table.operation(row);
  const previous = clients.invokedBefore(invoke.index).findLast((other) => other.invoke.process === invoke.process);
  const failure = previous?.completion?.error;
  const sentences = [`At ${table.answeredBy(row) ?? 'one node'}, ${completion.error?.message}.`];
  if (failure !== undefined) sentences.push(`The same client's previous call had failed with "${failure.code}".`);
  const message = sentences.join(' ');
  const kind = completion.error?.code ?? MALFORMED;
  return {
    kind,
    brief: clip(message, MAX_SENTENCE),
    message,
    advice: ADVICE.get(kind) ?? '',
    ops: [...(previous ? [previous.invoke.index] : []), invoke.index],
    culprit: invoke.index,
    rank: RANK,
  };
}

/** The trial's calls are not in the history, and a weak promise may allow their results, so they prove no violation. */
function trialChecker(message: string): Checker {
  const result: CheckResult = {
    valid: 'unknown',
    summary: message,
    anomalies: [],
    reason: {
      kind: 'too-little-evidence',
      brief: 'The trial got a wrong answer, but the load showed no violation.',
      message: `In the trial, ${message}`,
      advice: 'Run faultline doctor with the same options, which repeats the trial.',
    },
  };
  const description = 'The trial before the load gets the right answers.';
  return { name: 'trial', description, judges: 'coverage', check: () => Promise.resolve(result) };
}
