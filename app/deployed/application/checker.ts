/** The final check of an application's tests. Each test gets its own verdict. */
import { isFaultEvent } from '../../../src/history/faults.js';
import type { History } from '../../../src/history/history.js';
import { phaseStart } from '../../../src/history/notes.js';
import type { Key, Operation } from '../../../src/history/op.js';
import type { Anomaly, CheckContext, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { defined } from '../../shared/defined.js';
import { MAX_SENTENCE } from '../../shared/findings.js';
import { andList, clip, formatDuration, plural, showCount } from '../../shared/text.js';
import { APP_WORKLOAD, type TestResult } from '../../store/app-tests.js';
import { failureIn, sizeOfFailure, unsettledIn, type Failure } from './failure.js';
import { READ, type AppFile, type Test } from './file.js';
import { SecretNeeded } from './originals.js';
import { endOf, hasWorked, isAction, isAnswered, overlapping, readsOf, statusOf, testOf } from './round.js';
import { holds } from './rules.js';
import { stepsOf } from './steps.js';

const ROUND_CHECK_MS = 2000;
const FEW_ROUNDS = 40;
/** The runner's last read may come slightly before the bound is over. */
const WAITED_SHARE = 0.95;
/** An application that has settled a round in this last share of the bound is still working off a backlog. */
const BUSY_SHARE = 1 / 3;

type Round = readonly Operation[];

/** What the check of each test must know about the run. */
interface Course {
  /** The index of the first event of a fault. */
  readonly firstFault: number;
  /** When the faults were over. */
  readonly finalNs: number;
  readonly settleNs: number;
}

interface Judged {
  readonly result: TestResult;
  readonly failure?: Failure;
}

export function checkerOf(file: AppFile): Checker {
  return {
    name: APP_WORKLOAD,
    description: 'Every round keeps the rules of its test, and fits its model.',
    judges: 'safety',
    awaits: (history) => unsettledKeys(file, history).map((key) => ({ f: READ, key, value: null })),
    check: async (history, context) => check(file, history, context),
  };
}

/** Waiting for a test that has failed anyway would only cost time. */
function unsettledKeys(file: AppFile, history: History): readonly Key[] {
  return file.tests.flatMap((test) => {
    const rounds = test.eventually === undefined ? [] : roundsOf(test, file, history);
    const unsettled = rounds.flatMap((round) => unsettledIn(test, round)?.wrong.invoke.key ?? []);
    const hasFailed = (round: Round): boolean => typeof failureIn(test, round, ROUND_CHECK_MS) === 'object';
    return unsettled.length === 0 || rounds.some(hasFailed) ? [] : unsettled;
  });
}

/** While a service is down, rounds end before any action has reached it. */
function wasPlayed(round: Round): boolean {
  return round.some((call) => isAction(call) && call.completion?.type !== 'fail');
}

function roundsOf(test: Test, file: AppFile, history: History): readonly Round[] {
  return [...history.byKey()].flatMap(([key, calls]) => (testOf(key, file) === test ? [calls] : []));
}

function check(file: AppFile, history: History, { livenessBoundMs }: CheckContext): CheckResult {
  const course = {
    firstFault: history.ops.find(isFaultEvent)?.index ?? Infinity,
    finalNs: phaseStart(history.ops, 'final')?.time ?? Infinity,
    settleNs: livenessBoundMs * NS_PER_MS,
  };
  const judged = file.tests.map((test) => judgeIfPossible(test, roundsOf(test, file, history), course));
  const tests = judged.map(({ result }) => result);
  const anomalies = judged.flatMap(({ result, failure }, rank) => (failure ? anomalyOf(result, failure, rank) : []));
  const facts = { anomalies, details: { tests } };
  if (anomalies.length > 0) {
    const summary = `${andList(anomalies.map(({ kind }) => kind))} failed`;
    const extent = { unit: 'test', total: tests.length, affected: anomalies.length, state: 'failed' };
    return { ...facts, valid: false, summary, extent };
  }
  const weak = tests.find(({ verdict }) => verdict === 'unknown');
  if (weak === undefined) return { ...facts, valid: true, summary: `${plural(tests.length, 'test')} passed` };
  const summary = `${weak.name}: ${weak.text}`;
  const reason = { brief: clip(`${summary}.`, MAX_SENTENCE), ...defined({ advice: weak.advice }) };
  return { ...facts, valid: 'unknown', summary, reason: { kind: 'too-little-evidence', ...reason } };
}

function judgeIfPossible(test: Test, rounds: readonly Round[], course: Course): Judged {
  try {
    return judgeTest(test, rounds, course);
  } catch (error) {
    if (!(error instanceof SecretNeeded)) throw error;
    const counts = { rounds: rounds.filter(wasPlayed).length, calmRounds: 0, failedRounds: 0 };
    const text = 'its rules read a secret, and the stored history has only a stand-in';
    const advice = 'Start a new run with faultline test, in which the rules see the real values.';
    return { result: { name: test.name, verdict: 'unknown', needsSecret: true, text, advice, ...counts } };
  }
}

function judgeTest(test: Test, rounds: readonly Round[], course: Course): Judged {
  const outcomes = rounds.map((round) => failureIn(test, round, ROUND_CHECK_MS));
  const unsettled = rounds.flatMap((round) => unsettledIn(test, round) ?? []);
  const wrongAnswers = outcomes.filter((outcome) => typeof outcome === 'object');
  const failures = wrongAnswers.length > 0 ? wrongAnswers : overdue(unsettled, test, rounds, course);
  const failedKeys = new Set(failures.map(({ wrong }) => wrong.invoke.key));
  const hasFailed = ([first]: Round): boolean => failedKeys.has(first?.invoke.key);
  const played = rounds.filter((round) => wasPlayed(round) || hasFailed(round));
  const common = {
    name: test.name,
    rounds: played.length,
    calmRounds: played.filter((round) => !hasFailed(round) && lastActionOf(round) < course.firstFault).length,
    failedRounds: failures.length,
    ...defined({ warning: errorsWithoutFault(rounds.flat(), course) }),
  };
  const failure = simplestOf(failures, course);
  if (failure !== undefined) {
    const { broken, text, calls, wrong } = failure;
    return { failure, result: { ...common, verdict: 'invalid', broken, text, steps: stepsOf(calls, wrong) } };
  }
  const undecided = outcomes.filter((outcome) => outcome === 'undecided').length;
  const gap = gapIn(test, rounds, undecided, unsettled.length);
  const passed = `${plural(rounds.flat().filter(isAnswered).length, 'answer')} in ${plural(played.length, 'round')}`;
  const thin = played.length < FEW_ROUNDS && { advice: 'So few rounds easily miss a race: raise --time.' };
  return {
    result: { ...common, ...(gap ? { verdict: 'unknown', ...gap } : { verdict: 'valid', text: passed, ...thin }) },
  };
}

/** The event that ended the last action of a round. */
function lastActionOf(round: Round): number {
  return Math.max(...round.filter(isAction).map(endOf));
}

/** Keeps the unsettled rounds that have had their time. */
function overdue(unsettled: readonly Failure[], test: Test, rounds: readonly Round[], course: Course): Failure[] {
  const { finalNs, settleNs } = course;
  if (unsettled.length === 0) return [];
  const busyUntilNs = rounds.reduce((last, round) => Math.max(last, lastSettlingNs(test, round)), 0);
  const dueNs = Math.max(finalNs + WAITED_SHARE * settleNs, busyUntilNs + WAITED_SHARE * BUSY_SHARE * settleNs);
  return unsettled.flatMap((failure) => {
    const { time } = failure.wrong.invoke;
    const waited = formatDuration(1000 * Math.floor((time - finalNs) / NS_PER_MS / 1000));
    return time < dueNs ? [] : { ...failure, text: `${waited} after the load, ${failure.text}` };
  });
}

/** When a round that was unsettled was first seen to have settled. */
function lastSettlingNs(test: Test, round: Round): number {
  const reads = readsOf(round);
  const unsettled = reads.findLastIndex((read) => !holds(test, 'eventually', read, round));
  return unsettled < 0 ? 0 : (reads[unsettled + 1]?.invoke.time ?? 0);
}

/** A failure without faults says more, even if it has more calls. */
function simplestOf(failures: readonly Failure[], { firstFault }: Course): Failure | undefined {
  // The read that breaks `eventually` always comes after the faults.
  const lastEventOf = ({ broken, wrong, calls }: Failure): number =>
    broken === 'eventually' ? lastActionOf(calls) : endOf(wrong);
  const needsFault = (failure: Failure): number => Number(lastEventOf(failure) > firstFault);
  return failures.toSorted((a, b) => needsFault(a) - needsFault(b) || sizeOfFailure(a) - sizeOfFailure(b))[0];
}

/** Says why a test without a failure has proved too little, if it has. */
function gapIn(test: Test, rounds: readonly Round[], undecided: number, unsettled: number) {
  const calls = rounds.flat();
  const needed = [...Object.keys(test.actions), ...(test.read ? [READ] : [])];
  const idle = needed.find((f) => !calls.some((call) => call.invoke.f === f && isAnswered(call)));
  if (!calls.some((call) => isAction(call) && hasWorked(call)))
    return { text: 'no action succeeded', advice: 'Look at the errors of its calls in the report.' };
  if (idle !== undefined) return { text: `${idle} was never answered`, advice: 'Look at its errors in the report.' };
  if (!rounds.some((round) => overlapping(round).length < round.length))
    return { text: 'no two calls ran at the same time', advice: 'Remove --concurrency, or raise --time.' };
  if (unsettled > 0)
    return {
      text: `the run ended while eventually did not hold yet in ${plural(unsettled, 'round')}`,
      advice: 'Let the run finish. If the application is still working off its jobs, lower --rate.',
    };
  if (undecided > 0)
    return { text: `${plural(undecided, 'round')} took too long to check`, advice: 'Lower calls in this test.' };
  const reaches = (round: Round): boolean => readsOf(round).some((read) => holds(test, 'sometimes', read, round));
  if (test.sometimes === undefined || rounds.some(reaches)) return undefined;
  return {
    text: 'sometimes held for no read, so the test proved little',
    advice: 'Make that state easier to reach, for example with a smaller stock, or raise calls in this test.',
  };
}

/** A race often ends in an exception, such as a violated constraint. That is no wrong answer, but worth knowing. */
function errorsWithoutFault(calls: Round, { firstFault }: Course): string | undefined {
  const crashed = calls.filter((call) => endOf(call) < firstFault && !isAnswered(call) && statusOf(call) === 500);
  const [first] = crashed;
  const step = first && stepsOf([first]).at(-1);
  if (step === undefined) return undefined;
  const count = `${plural(crashed.length, 'call')} got status 500 without any fault`;
  return `${count}, such as ${step.request} → ${step.answer}`;
}

function anomalyOf(
  { name, text, steps = [], rounds, failedRounds }: TestResult,
  failure: Failure,
  rank: number,
): Anomaly {
  const { calls, wrong } = failure;
  const events = calls.flatMap(({ invoke, completion = invoke }) => [invoke.index, completion.index]);
  return {
    kind: name,
    title: name,
    rank,
    brief: clip(`${name}: ${failure.brief}.`, MAX_SENTENCE),
    message: `${name}: ${text}`,
    ops: [...new Set(events)].sort((a, b) => a - b),
    ...defined({ key: wrong.invoke.key }),
    culprit: wrong.invoke.index,
    tally: `${showCount(failedRounds)} of ${plural(rounds, 'round')}`,
    story: steps.map(({ call, request, answer, event, startNs, node, isWrong }) => ({
      text: `${call}: ${request} → ${answer}`,
      time: startNs,
      event,
      ...defined({ node, wrong: isWrong }),
    })),
  };
}
