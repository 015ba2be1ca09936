/** The final check of an application's tests. Each test gets its own verdict. */
import { andList, APP_WORKLOAD, clip, defined, MAX_SENTENCE, plural, type TestResult } from '../../runner/index.js';
import type { History } from '../../src/history/history.js';
import type { Key, Operation } from '../../src/history/op.js';
import type { CheckContext, Checker, CheckResult } from '../../src/plugin/checker.js';
import { failureIn, unreadable, unsettledIn, type Failure } from './failure.js';
import { isCompared, READ, type AppFile, type Test } from '../file.js';
import { courseOfFirstPass, firstPassIn } from './first-pass.js';
import { gapAboutMachine, gapIn, warningAboutUnclear, warningsAbout } from './gaps.js';
import { NovelAnswers } from './novel-answers.js';
import { SecretNeeded } from './originals.js';
import { endOf, isHeldKey, isLost, isSerialKey, readsOf } from '../round.js';
import { keyOfRound, Rounds } from '../rounds.js';
import { isAfterLoad } from '../serial/references.js';
import { anomalyOf, proofOf, simplestOf, type Failures, type Tracer } from './proofs.js';
import { standstillIn } from './standstill.js';
import { gapInStepping, traceOf, warningAboutHeldError, warningAboutRestart, withoutSameHold } from './stepped.js';
import { serialVerdict, wordsOfPass } from './serial/verdict.js';
import { isRace, Review, ROUND_CHECK_MS, wasPlayed } from './review.js';
import { overdue } from './overdue.js';
import { courseOf, haveLasted, lastErrorsOf, type Course } from './unreadable.js';

const FEW_ROUNDS = 40;

type Round = readonly Operation[];

interface Judged {
  readonly result: TestResult;
  readonly failures?: Failures;
  /** The rounds that have failed. */
  readonly failed?: ReadonlySet<Key>;
  /** The usage error to throw, if the verdict depends on what an answer or a state means. */
  readonly question?: Error;
}

export function checkerOf(file: AppFile): Checker {
  return {
    name: APP_WORKLOAD,
    description: 'Every round keeps the rules of its test and fits its model, or else fits a serial order.',
    judges: 'safety',
    independentKeys: true,
    awaits: (history) => unsettledKeys(file, history).map((key) => ({ f: READ, key, value: null })),
    check: async (history, context) => check(file, history, context),
  };
}

/** Waiting for a test that has failed anyway would only cost time. */
function unsettledKeys(file: AppFile, history: History): readonly Key[] {
  const finished = firstPassIn(history.notes)?.failed ?? [];
  return file.tests.flatMap((test) => {
    if (test.eventually === undefined || finished.includes(test.name)) return [];
    const rounds = Rounds.inHistory(test, history);
    const unsettled = rounds.collect((round) =>
      isLost(round) ? undefined : unsettledIn(test, round)?.wrong.invoke.key,
    );
    const hasFailed = (round: Round): boolean => typeof failureIn(test, round, ROUND_CHECK_MS) === 'object';
    return unsettled.length === 0 || rounds.some(hasFailed) ? [] : unsettled;
  });
}

/**
 * The rounds whose session is gone, and those of each test that fails for a round that cannot be read. Serial and
 * stepped rounds after the load count too, because their calls are not repeated until they succeed.
 */
export function brokenKeysOf(file: AppFile, history: History, context: CheckContext): ReadonlySet<Key> {
  const course = courseOf(history.notes, context.livenessBoundMs);
  const broken = file.tests.flatMap((test) => {
    const rounds = Rounds.inHistory(test, history);
    const hasFailed = unreadableIn(rounds, course).length > 0;
    const directed = rounds.where((key) => isSerialKey(key) || isHeldKey(key));
    const late = directed.filter((round) => isAfterLoad(round, course));
    const unanswered = rounds.troubled.filter((round) => isLost(round) || (hasFailed && !endsAnswered(round)));
    return [...late.keys, ...unanswered.keys];
  });
  return new Set(broken);
}

function endsAnswered(round: Round): boolean {
  return round.at(-1)?.completion?.type === 'ok';
}

/** Once the errors of one round have lasted, no other is waited for, so all that still had errors have failed. */
function unreadableIn(rounds: Rounds, course: Course): readonly Failure[] {
  const erring = rounds.troubled.filter((round) => lastErrorsOf(round).length > 0);
  if (erring.length === 0) return [];
  let lastServed = -1;
  for (const round of rounds) lastServed = Math.max(lastServed, readsOf(round).at(-1)?.invoke.index ?? -1);
  // An error says something about its round only if another round was read after it.
  const errorsOf = (round: Round): Round => lastErrorsOf(round).filter((read) => endOf(read) < lastServed);
  if (!erring.some((round) => haveLasted(errorsOf(round), course))) return [];
  return erring.collect((round) => {
    const [first, ...others] = errorsOf(round);
    const wasRepeated = others.some(({ invoke }) => invoke.time >= course.finalNs);
    return first !== undefined && wasRepeated ? unreadable([first, ...others], round) : undefined;
  });
}

function check(file: AppFile, history: History, context: CheckContext): CheckResult {
  const course = courseOf(history.notes, context.livenessBoundMs);
  const judged = file.tests.map((test) => judgeInPasses(test, history, course));
  const tests = judged.map(({ result }) => result);
  const anomalies = judged.flatMap(({ result, failures }, rank) => (failures ? anomalyOf(result, failures, rank) : []));
  const facts = { anomalies, details: { tests, ...defined({ obstacles: course.stepping.summary?.obstacles }) } };
  if (anomalies.length > 0) {
    const summary = `${andList(anomalies.map(({ kind }) => kind))} failed`;
    const extent = { unit: 'test', total: tests.length, affected: anomalies.length, state: 'failed' };
    return { ...facts, valid: false, summary, extent };
  }
  const question = judged.find((one) => one.question !== undefined)?.question;
  if (question !== undefined) throw question;
  const weak = tests.find(({ verdict }) => verdict === 'unknown');
  if (weak === undefined) return { ...facts, valid: true, summary: `${plural(tests.length, 'test')} passed` };
  const summary = `${weak.name}: ${weak.text}`;
  const reason = { brief: clip(`${summary}.`, MAX_SENTENCE), ...defined({ advice: weak.advice }) };
  return { ...facts, valid: 'unknown', summary, reason: { kind: 'too-little-evidence', ...reason } };
}

/** The test file may have changed since the run, so that the first pass no longer fails. */
function judgeInPasses(test: Test, history: History, course: Course): Judged {
  const rounds = Rounds.inHistory(test, history);
  const pass = firstPassIn(history.notes);
  if (pass?.failed.includes(test.name) !== true) return judgeIfPossible(test, rounds, course);
  const early = judgeIfPossible(test, rounds.before(pass.event), courseOfFirstPass(pass, history.notes));
  return early.failures === undefined ? judgeIfPossible(test, rounds, course) : early;
}

function judgeIfPossible(test: Test, rounds: Rounds, course: Course): Judged {
  try {
    return judgeBeyondDoubt(test, rounds, course);
  } catch (error) {
    if (!(error instanceof SecretNeeded)) throw error;
    const counts = { rounds: rounds.filter(wasPlayed).length, calmRounds: 0, failedRounds: 0 };
    const text = 'its rules read a secret, and the stored history has only a stand-in';
    const advice = 'Start a new run with faultline test, in which the rules see the real values.';
    return { result: { name: test.name, verdict: 'unknown', needsSecret: true, text, advice, ...counts } };
  }
}

/** Judges again, with the novel answers of the failed rounds in doubt, until no further such round fails. */
function judgeBeyondDoubt(test: Test, rounds: Rounds, course: Course): Judged {
  const plain = judgeTest(test, rounds, course);
  if (plain.failed === undefined) return plain;
  const answers = new NovelAnswers(test, rounds);
  const doubted = new Set<Key>();
  const hasNovel = (round: Round): boolean => round.some((call) => answers.isNovel(call));
  let judged = plain;
  while (judged.failed !== undefined) {
    const { keys } = rounds.withKeys([...judged.failed].filter((key) => !doubted.has(key))).filter(hasNovel);
    if (keys.length === 0) return judged;
    for (const key of keys) doubted.add(key);
    judged = judgeTest(test, answers.doubtedIn(rounds, doubted), course);
  }
  const [round = []] = rounds.withKeys([...doubted]);
  const question = answers.questionAbout(round);
  const gap = {
    text: 'it fails only if a doubtful answer is a success',
    advice: 'Export outcome to say what it means.',
  };
  return { result: { ...judged.result, verdict: 'unknown', ...gap }, question };
}

function judgeTest(test: Test, rounds: Rounds, course: Course): Judged {
  const review = new Review(test, rounds, course);
  const { unsettled, undecided } = review;
  const kinds = [
    review.wrong,
    review.serverErrors,
    unreadableIn(rounds, course),
    overdue(unsettled, test, rounds, course),
  ];
  const serial = isCompared(test) ? serialVerdict(test, rounds, course) : undefined;
  const states = serial?.failures ?? [];
  const [wrongState, ...otherStates] = withoutSameHold(states);
  const failures = kinds.find(({ length }) => length > 0) ?? [];
  const tracer: Tracer = (one) => traceOf(one, test, rounds, course);
  const failure = wrongState ?? simplestOf(failures, course, tracer);
  const failed = states.length > 0 ? states.flatMap((one) => one.rounds) : failures.map(({ calls }) => calls);
  const failedKeys = new Set(failed.map(keyOfRound));
  const counts = review.countsWith(failedKeys);
  const warnings = [
    ...warningsAbout(rounds, course, failure),
    warningAboutUnclear(review.unclear),
    failure === undefined ? warningAboutHeldError(rounds, course) : undefined,
    ...(serial?.warnings ?? []),
    warningAboutRestart(test, course),
  ].filter((warning) => warning !== undefined);
  const stepped = course.stepping.countsOf(test.name);
  const common = {
    name: test.name,
    ...counts,
    ...defined({ warning: warnings.join('; ') || undefined, compared: serial?.compared, stepped }),
  };
  if (failure !== undefined) {
    const others = otherStates.length === 0 ? undefined : otherStates.map((other) => proofOf(other, tracer));
    const standstill = failure.broken === 'eventually' ? standstillIn(unsettled, rounds, course) : undefined;
    const result: TestResult = {
      ...common,
      verdict: 'invalid',
      ...proofOf(failure, tracer),
      ...defined({ advice: serial?.advice, others, standstill }),
    };
    return { result, failures: [failure, ...otherStates], failed: failedKeys };
  }
  const races = rounds.where((key) => isRace(test, key));
  const doubts = { undecided, unsettled: unsettled.length, course };
  const gap =
    gapAboutMachine(review.excusedError, course) ??
    gapInStepping(test, course) ??
    gapIn(test, races, doubts) ??
    serial?.gap;
  if (gap !== undefined)
    return { result: { ...common, verdict: 'unknown', ...gap }, ...defined({ question: serial?.question }) };
  const answers = `${plural(review.answers, 'answer')} in ${plural(counts.rounds, 'round')}`;
  const text = serial?.compared === undefined ? answers : wordsOfPass(serial.compared, counts.rounds);
  // The run's own advice counts the scenarios of all tests without rules.
  const isThin = serial === undefined && !course.stepping.isAll && counts.rounds < FEW_ROUNDS;
  const thin = isThin && { advice: 'So few rounds easily miss a race: raise --time.' };
  return { result: { ...common, verdict: 'valid', text, ...thin } };
}
