/**
 * A wrong answer proves itself, but "stuck" and "never caught up" only say that something has not happened in time.
 * Before such a finding counts, faultline's own side is checked here. Two more checks need no verdict: a full disk ends
 * the run, and the time in which faultline did not run is added to the liveness bound.
 */
import type { History } from '../../../src/history/history.js';
import { DOUBTED_IN_TRIAL, isRunnerNote, REFUSED_CLIENT, STUCK_CLIENT } from '../../../src/history/notes.js';
import type { CheckContext, Checker, CheckResult, UnknownReason } from '../../../src/plugin/checker.js';
import { patienceIn } from '../../store/wait-notes.js';
import { CHECK_RESULTS, identityOf } from '../../shared/trial-findings.js';
import { hiddenErrorsIn, mayHideErrors } from './hidden-errors.js';
import { rivalOf, starvedRecovery, starvedRun, type Machine, type Rival } from './starvation.js';

/**
 * Makes each checker withhold the findings that faultline, its machine or the client may have caused. `ofAnswers` are
 * those that judge what the client has reported.
 */
export function withOwnSideChecked(
  checkers: readonly Checker[],
  history: History,
  machine: Machine,
  ofAnswers: readonly Checker[] = [],
): readonly Checker[] {
  const rival = rivalOf(history, machine);
  const refusal = history.notes.find((op) => isRunnerNote(op, REFUSED_CLIENT));
  const doubted = [history.notes.find((op) => isRunnerNote(op, DOUBTED_IN_TRIAL))?.value ?? []].flat();
  const withoutHiddenErrors = hiddenErrorFilter(history, ofAnswers);
  return checkers.map((checker) => ({
    ...checker,
    async check(checked, context) {
      const result = await checker.check(checked, context);
      if (refusal !== undefined) return withheld(result, refusedClient(String(refusal.value)));
      if (result.valid === true) return result;
      const ofTrial = result.anomalies.find((finding) => doubted.includes(identityOf(finding)));
      if (result.valid === false && ofTrial !== undefined) return withheld(result, failedTrial(ofTrial.message));
      if (result.valid === 'unknown' || checker.judges === 'coverage')
        return withStarvedRun(result, checker, history, rival);
      if (checker.judges === 'liveness') return unlessDoubted(result, history, rival);
      const unhurried = await withoutWaitFindings(checker, result, checked, context, rival);
      return withoutHiddenErrors(unhurried ?? result, checker);
    },
  }));
}

/** Keeps only the findings that no hidden error could explain. If there are none, it asks about the client. */
function hiddenErrorFilter(history: History, ofAnswers: readonly Checker[]) {
  const suspectOf = hiddenErrorsIn(history);
  return (result: CheckResult, checker: Checker): CheckResult => {
    if (suspectOf === undefined || result.valid !== false) return result;
    if (!ofAnswers.some(({ name }) => name === checker.name)) return result;
    const anomalies = result.anomalies.filter((finding) => suspectOf(finding, checker) === undefined);
    if (anomalies.length > 0) return { ...result, anomalies };
    const [finding] = result.anomalies;
    const suspect = finding && suspectOf(finding, checker);
    return finding && suspect ? withheld(result, mayHideErrors(suspect, finding)) : result;
  };
}

function failedTrial(message: string): UnknownReason {
  const brief = 'Results were wrong even with one call at a time and no faults. Is the client right?';
  return { kind: 'too-little-evidence', brief, message, advice: CHECK_RESULTS };
}

function refusedClient(message: string): UnknownReason {
  const brief = 'The client was refused, so its answers prove nothing.';
  return { kind: 'too-little-evidence', brief, message, advice: 'Correct the client, and run the test again.' };
}

/** A run that has tested too little names the overload, instead of advising a longer run. */
function withStarvedRun(result: CheckResult, { judges }: Checker, history: History, rival: Rival | undefined) {
  const isThin = judges === 'coverage' || result.reason?.kind === 'too-little-evidence';
  const reason = isThin && rival?.isProven === true ? starvedRun(history, judges, rival) : undefined;
  return reason === undefined ? result : withheld(result, reason);
}

function unlessDoubted(stuck: CheckResult, history: History, rival: Rival | undefined): CheckResult {
  const note = history.notes.find((op) => isRunnerNote(op, STUCK_CLIENT));
  if (note === undefined) {
    const starved = rival && starvedRecovery(history, stuck.anomalies, rival);
    return starved === undefined ? stuck : withheld(stuck, starved);
  }
  const reason: UnknownReason = {
    kind: 'too-little-evidence',
    brief: 'The client got stuck, so the run cannot show whether the system recovers.',
    message: String(note.value),
    advice: 'Look for a deadlock in the client, an exhausted pool, or a driver that does not reconnect.',
  };
  return { ...withheld(stuck, reason), summary: 'the client got stuck' };
}

/**
 * Judges again as if the nodes had unlimited time, if faultline's own limit has run out on a starved machine. What is
 * still found then does not depend on the wait.
 */
async function withoutWaitFindings(
  checker: Checker,
  { summary }: CheckResult,
  history: History,
  context: CheckContext,
  rival: Rival | undefined,
): Promise<CheckResult | undefined> {
  if (rival === undefined || patienceIn(history.notes) === undefined) return undefined;
  const starved = starvedRecovery(history, [], rival);
  if (starved === undefined) return undefined;
  const unhurried = await checker.check(history, { ...context, livenessBoundMs: Infinity });
  if (unhurried.valid === false) return unhurried;
  const brief = 'The machine was too busy to show whether what is missing is lost or only late.';
  return { ...withheld(unhurried, { ...starved, brief }), summary };
}

function withheld(result: CheckResult, reason: UnknownReason): CheckResult {
  return { ...result, valid: 'unknown', anomalies: [], reason };
}
