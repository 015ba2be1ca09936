/** What a test's result says beside its failure: why it has proved too little, and what else deserves a look. */
import { plural, showCount } from '../../runner/index.js';
import type { Operation } from '../../src/history/op.js';
import type { Failure } from './failure.js';
import { functionsOf, hasRules, isCompared, SETUP, type Test } from '../file.js';
import {
  endOf,
  hasLostSession,
  hasWorked,
  isAction,
  isAnswered,
  isLost,
  overlapping,
  readsOf,
  requestsOf,
  statusOf,
  wasSkipped,
} from '../round.js';
import type { Rounds, Tally } from '../rounds.js';
import { LOGIN_PAGE } from '../requests/meaning.js';
import { holds } from './rules.js';
import { stepsOf } from '../proof/steps.js';
import { isCalm, type Course } from './unreadable.js';

type Round = readonly Operation[];

/** The reason for an unknown verdict. Its text follows the name of the test. */
export interface Gap {
  readonly text: string;
  readonly advice: string;
}

interface Doubts {
  /** The rounds that could not be checked in time, and those in which `eventually` does not hold yet. */
  readonly undecided: number;
  readonly unsettled: number;
  readonly course: Course;
}

const SETUP_ADVICE =
  'Each setup worked with a single client. If setups cannot run side by side, lower --concurrency to 4. ' +
  'If they are only slow, raise --call-timeout.';
const SESSION_ADVICE =
  'Keep sessions in a store that survives the faults, or name the service that has them in neverKill. ' +
  'If that status is an answer, name it in answeredBy.';

export function gapIn(test: Test, rounds: Rounds, doubts: Doubts): Gap | undefined {
  const { firstFault, stepping } = doubts.course;
  // A few holds must not hide that the load has tested nothing.
  const ofLoad = rounds.where((key) => !stepping.has(key));
  const gap = stepping.isAll ? undefined : gapInCalls(test, ofLoad, firstFault);
  if (gap === undefined) return gapInReads(test, rounds, doubts);
  // Without its setup, a round makes no calls, so that is the better explanation.
  const setups = ofLoad.tally(isSetup).count;
  const failed = ofLoad.troubled.tally((call) => isSetup(call) && !isAnswered(call));
  if (2 * failed.count <= setups) return gap;
  const text = `${showCount(failed.count)} of ${plural(setups, 'setup')} failed${suchAs(failed.first)}`;
  return { text, advice: SETUP_ADVICE };
}

/** `error` would break `noErrors` on a machine that runs as it should. */
export function gapAboutMachine(error: Failure | undefined, { surroundings }: Course): Gap | undefined {
  if (error === undefined) return undefined;
  return {
    text: `${error.wrong.invoke.f} got an error, but only while ${surroundings.excuseFor(error.wrong)}`,
    advice: 'Repeat the run while the machine has less to do. If the test itself overloads it, lower --rate.',
  };
}

function gapInCalls(test: Test, rounds: Rounds, firstFault: number): Gap | undefined {
  const wasCalled = (f: string, how: (call: Operation) => boolean = () => true): boolean =>
    rounds.hasCall((call) => call.invoke.f === f && how(call));
  const needed = functionsOf(test);
  const skipped = needed.find((f) => wasCalled(f) && !wasCalled(f, (call) => !wasSkipped(call)));
  if (skipped !== undefined)
    return {
      text: `${skipped} was always skipped`,
      advice: 'Check when it calls api.skip. If it needs other actions before it, raise calls in this test.',
    };
  const uncalled = needed.find((f) => !wasCalled(f));
  if (uncalled !== undefined && isCompared(test))
    return { text: `${uncalled} was never called`, advice: 'Raise --time.' };
  if (!rounds.hasCall((call) => isAction(call) && hasWorked(call)))
    return { text: 'no action succeeded', advice: 'Look at the errors of its calls in the report.' };
  const idle = needed.find((f) => !wasCalled(f, isAnswered));
  if (idle !== undefined) return { text: `${idle} was never answered`, advice: 'Look at its errors in the report.' };
  if (!rounds.some(hasRace))
    return { text: 'no two calls ran at the same time', advice: 'Raise --time, and remove any --concurrency.' };
  if (hasRules(test) || isCompared(test)) return undefined;
  if (rounds.some((round) => hasRace(round.filter((call) => endOf(call) < firstFault)))) return undefined;
  return {
    text: 'no two calls ran at the same time before the first fault, after which noErrors checks nothing',
    advice: 'Raise --time, or add --nemesis none.',
  };
}

function hasRace(round: Round): boolean {
  const made = round.filter((call) => !wasSkipped(call));
  return overlapping(made).length < made.length;
}

function isSetup({ invoke }: Operation): boolean {
  return invoke.f === SETUP;
}

function gapInReads(test: Test, rounds: Rounds, { undecided, unsettled, course }: Doubts): Gap | undefined {
  const lost = rounds.troubled.filter(isLost);
  const denied = lost.collect((round) => round.find((call) => mayBeAboutData(call) && isCalm(call, course)));
  if (denied.length > 0)
    return {
      text: `read was denied without any fault in ${plural(denied.length, 'round')}${suchAs(denied[0])}`,
      advice: 'If that status is an answer, name it in answeredBy. Otherwise let the sessions last longer.',
    };
  const isOpen = (round: Round): boolean => {
    const read = readsOf(round).at(-1);
    return read === undefined || !holds(test, 'eventually', read, round);
  };
  const unjudged = test.eventually === undefined ? 0 : lost.filter(isOpen).length;
  if (unjudged > 0)
    return {
      text: `eventually could not be checked in ${plural(unjudged, 'round')} whose session was gone`,
      advice: SESSION_ADVICE,
    };
  if (unsettled > 0)
    return {
      text: `the run ended while eventually did not hold yet in ${plural(unsettled, 'round')}`,
      advice: 'Let the run finish. If the application is still working off its jobs, lower --rate.',
    };
  if (undecided > 0)
    return { text: `${plural(undecided, 'round')} took too long to check`, advice: 'Lower calls in this test.' };
  const reaches = (round: Round): boolean => readsOf(round).some((read) => holds(test, 'sometimes', read, round));
  if (test.sometimes === undefined || course.stepping.isAll || rounds.some(reaches)) return undefined;
  return {
    text: 'sometimes held for no read, so the test proved little',
    advice: 'Make that state easier to reach, for example with a smaller stock, or raise calls in this test.',
  };
}

/** A 401 or a redirect to the login page is about the session, but a race may cause any other denial. */
function mayBeAboutData(call: Operation): boolean {
  const { status = 0, remark = '' } = requestsOf(call).at(-1) ?? {};
  const isRedirect = status >= 300 && status < 400;
  return hasLostSession(call) && (status === 403 || (isRedirect && !LOGIN_PAGE.test(remark)));
}

/** `failure` is the one that the test's result shows, if any. */
export function warningsAbout(rounds: Rounds, course: Course, failure?: Failure): readonly string[] {
  const isShown = failure?.broken === 'noErrors' || failure?.broken === 'read';
  const { troubled } = rounds;
  const isUnanswered = (call: Operation): boolean => !isAnswered(call) && !wasInterrupted(call) && isCalm(call, course);
  const unanswered = troubled.filter((round) => round.some(isUnanswered));
  const setups = unanswered.tally((call) => isUnanswered(call) && isSetup(call));
  const others = (test: (call: Operation) => boolean): Tally =>
    unanswered.tally((call) => isUnanswered(call) && !isSetup(call) && test(call));
  // A race often ends in an exception, such as a violated constraint. That is no wrong answer, but worth knowing.
  const crashed = others((call) => !isShown && statusOf(call) === 500);
  const late = others(({ completion }) => completion?.error?.code === 'timeout');
  const warnings = [
    withoutFault(crashed, 'call', 'got status 500'),
    withoutFault(setups, 'setup', 'failed'),
    withoutFault(late, 'call', 'timed out'),
    lostSessions(troubled.filter(isLost).length),
  ];
  return warnings.filter((warning) => warning !== undefined);
}

export function warningAboutUnclear({ count, first }: Tally): string | undefined {
  if (count === 0) return undefined;
  const what = `${plural(count, 'call')} counted as neither ok nor refused${suchAs(first)}`;
  return `${what} (export outcome to say what such a response means)`;
}

/** The end of the run is no fault of the application. */
function wasInterrupted({ completion }: Operation): boolean {
  return completion?.error?.code === 'interrupted';
}

function withoutFault({ count, first }: Tally, noun: string, what: string): string | undefined {
  return count === 0 ? undefined : `${plural(count, noun)} ${what} without any fault${suchAs(first)}`;
}

function lostSessions(count: number): string | undefined {
  if (count === 0) return undefined;
  const what = `${plural(count, 'round')} could not be read again, because the session was gone`;
  return `${what} (if that status is an answer, name it in answeredBy)`;
}

function suchAs(call: Operation | undefined): string {
  const step = call && stepsOf([call]).at(-1);
  return step === undefined ? '' : `, such as ${step.request} → ${step.answer}`;
}
