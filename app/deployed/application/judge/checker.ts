/** The final check of an application's tests. Each test gets its own verdict. */
import { isFaultEvent } from '../../../../src/history/faults.js';
import type { History } from '../../../../src/history/history.js';
import { phaseStart } from '../../../../src/history/notes.js';
import type { Key, Operation } from '../../../../src/history/op.js';
import type { Anomaly, CheckContext, Checker, CheckResult } from '../../../../src/plugin/checker.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { defined } from '../../../shared/defined.js';
import { MAX_SENTENCE } from '../../../shared/findings.js';
import { andList, clip, formatDuration, plural, showCount } from '../../../shared/text.js';
import { APP_WORKLOAD, lineOf, type TestResult } from '../../../store/app-tests.js';
import { failureIn, serverErrorIn, sizeOfFailure, unreadable, unsettledIn, type Failure } from './failure.js';
import { READ, type AppFile, type Test } from '../file.js';
import { adviceAbout, gapIn, warningAbout } from './gaps.js';
import { SecretNeeded } from './originals.js';
import { endOf, isAction, isAnswered, isLost, readsOf, testOf } from '../round.js';
import { holds } from './rules.js';
import { stepsOf } from '../proof/steps.js';
import { haveLasted, lastErrorsOf, WAITED_SHARE, type Course } from './unreadable.js';

const ROUND_CHECK_MS = 2000;
const FEW_ROUNDS = 40;
/** An application that has settled a round in this last share of the bound is still working off a backlog. */
const BUSY_SHARE = 1 / 3;

type Round = readonly Operation[];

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
    const readable = rounds.filter((round) => !isLost(round));
    const unsettled = readable.flatMap((round) => unsettledIn(test, round)?.wrong.invoke.key ?? []);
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

/** The rounds whose session is gone, and those of each test that fails for a round that cannot be read. */
export function brokenKeysOf(file: AppFile, history: History, context: CheckContext): ReadonlySet<Key> {
  const course = courseOf(history, context);
  const broken = file.tests.flatMap((test) => {
    const rounds = roundsOf(test, file, history);
    const hasFailed = unreadableIn(rounds, course).length > 0;
    return rounds.filter((round) => isLost(round) || (hasFailed && !endsAnswered(round)));
  });
  return new Set(broken.flatMap(([first]) => first?.invoke.key ?? []));
}

function endsAnswered(round: Round): boolean {
  return round.at(-1)?.completion?.type === 'ok';
}

/** Once the errors of one round have lasted, no other is waited for, so all that still had errors have failed. */
function unreadableIn(rounds: readonly Round[], course: Course): readonly Failure[] {
  const lastServed = rounds.flatMap(readsOf).reduce((last, { invoke }) => Math.max(last, invoke.index), -1);
  // An error says something about its round only if another round was read after it.
  const errorsOf = (round: Round): Round => lastErrorsOf(round).filter((read) => endOf(read) < lastServed);
  if (!rounds.some((round) => haveLasted(errorsOf(round), course))) return [];
  return rounds.flatMap((round) => {
    const [first, ...others] = errorsOf(round);
    const wasRepeated = others.some(({ invoke }) => invoke.time >= course.finalNs);
    return first !== undefined && wasRepeated ? unreadable([first, ...others], round) : [];
  });
}

function courseOf(history: History, { livenessBoundMs }: CheckContext): Course {
  return {
    firstFault: history.ops.find(isFaultEvent)?.index ?? Infinity,
    finalNs: phaseStart(history.ops, 'final')?.time ?? Infinity,
    settleNs: livenessBoundMs * NS_PER_MS,
  };
}

function check(file: AppFile, history: History, context: CheckContext): CheckResult {
  const course = courseOf(history, context);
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
  const kinds = [
    outcomes.filter((outcome) => typeof outcome === 'object'),
    rounds.flatMap((round) => serverErrorIn(test, round, course.firstFault) ?? []),
    unreadableIn(rounds, course),
    overdue(unsettled, test, rounds, course),
  ];
  const failures = kinds.find(({ length }) => length > 0) ?? [];
  const failure = simplestOf(failures, course);
  const failedKeys = new Set(failures.map(({ wrong }) => wrong.invoke.key));
  const hasFailed = ([first]: Round): boolean => failedKeys.has(first?.invoke.key);
  const played = rounds.filter((round) => wasPlayed(round) || hasFailed(round));
  const common = {
    name: test.name,
    rounds: played.length,
    calmRounds: played.filter((round) => !hasFailed(round) && lastActionOf(round) < course.firstFault).length,
    failedRounds: failures.length,
    ...defined({ warning: warningAbout(rounds, course, failure) }),
  };
  if (failure !== undefined) {
    const { broken, text, calls, wrong, contrasts } = failure;
    const proof = { broken, text, steps: stepsOf(calls, wrong, contrasts) };
    const advice = defined({ advice: adviceAbout(failure) });
    return { failure, result: { ...common, verdict: 'invalid', ...proof, ...advice } };
  }
  const undecided = outcomes.filter((outcome) => outcome === 'undecided').length;
  const gap = gapIn(test, rounds, { undecided, unsettled: unsettled.length, firstFault: course.firstFault });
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
    story: steps.map((step) => ({
      text: lineOf(step),
      time: step.startNs,
      event: step.event,
      ...defined({ node: step.node, wrong: step.isWrong }),
    })),
  };
}
