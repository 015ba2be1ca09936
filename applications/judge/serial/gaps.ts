/** Why a test without rules has proved too little, and what else deserves a look. */
import { andList, plural } from '../../../runner/index.js';
import type { Operation } from '../../../src/history/op.js';
import { SETUP } from '../../file.js';
import { subjectOf, wordsOfMisfit } from '../../proof/states.js';
import { NO_RESPONSE } from '../../requests/exchange.js';
import { endOf, isAction, isAnswered, racesIn, statusOf } from '../../round.js';
import type { Rounds } from '../../rounds.js';
import { disturbedIn, hasSeveralWrites, isAtomic, type Comparison, type Finding } from '../../serial/comparison.js';
import type { Fit } from '../../serial/fit.js';
import { backloggedPathsIn } from '../../serial/lag.js';
import { idOf } from '../../serial/references.js';
import { sequenceOf } from '../../serial/orders.js';
import { labelOf } from '../../serial/variation.js';
import type { Gap } from '../gaps.js';
import { warningAboutAnswers } from './answers.js';
import { warningAboutWavering } from './wavering.js';

const MAX_ACTIONS = 6;
const MAX_FIELDS = 3;
const ABOUT_429 =
  'If status 429 enforces a quota of the data, add { answeredBy: 429 }. Otherwise turn the rate limit off.';

/** A race may end the server. The history shows only what came last, and not whether that was the cause. */
export function outageIn({ rounds, course }: Comparison): Gap | undefined {
  const isSilent = ({ completion }: Operation): boolean => completion?.error?.code === NO_RESPONSE;
  const { troubled } = rounds;
  if (course.firstFault < Infinity || !troubled.hasCall(isSilent)) return undefined;
  let lastAnswer = -1;
  for (const call of rounds.calls()) if (isAnswered(call)) lastAnswer = Math.max(lastAnswer, endOf(call));
  const isLater = ({ invoke }: Operation): boolean => invoke.index > lastAnswer;
  if (!troubled.hasCall(isLater) || troubled.hasCall((call) => isLater(call) && !isSilent(call))) return undefined;
  const last = lastRaceBefore(lastAnswer, rounds);
  const sequel = last === undefined ? '' : `, and the last race of this test before that was ${subjectOf(last)}`;
  return { text: `the server stopped answering${sequel}`, advice: 'Its log may show whether a race has crashed it.' };
}

function lastRaceBefore(event: number, rounds: Rounds): readonly Operation[] | undefined {
  let last: { readonly round: readonly Operation[]; readonly start: number } | undefined;
  for (const round of rounds) {
    const start = racesIn(round).at(-1)?.[0]?.invoke.index ?? Infinity;
    if (start < event && start > (last?.start ?? -1)) last = { round, start };
  }
  return last?.round;
}

/** A replay of some holds does not wait for jobs. */
export function gapAboutUnseenJobs({ jobs: { unseen }, course }: Comparison): Gap | undefined {
  if (unseen.length === 0 || course.stepping.isAll) return undefined;
  return {
    text: `${andList(unseen, MAX_ACTIONS)} got status 202, but no read saw a job being done, so all may have been lost`,
    advice:
      'Check that the worker is running, and that read returns what it changes. If it is slow, raise settleMs. ' +
      'To demand the job, write eventually. If there is none to wait for, add { answeredBy: 202 } to the request.',
  };
}

/** Why the comparison would have passed whatever the application did. */
export function blindnessOf(comparison: Comparison): Gap | undefined {
  const { test, references } = comparison;
  if (sharesOneEntity(comparison))
    return {
      text: 'its setups all returned the same id, so the rounds changed each other',
      advice: 'Let setup create a new entity each time, for example by putting the id of the round into its name.',
    };
  // After a cut, a call may still succeed, so a replay need not have any round that counts as disturbed.
  const lacksRaces = !comparison.course.stepping.isAll && !hasComparedRace(comparison, () => true);
  if (references.all.length === 0 || lacksRaces)
    return {
      text: 'no round could be compared with its serial orders',
      advice: 'Start a new run with a longer --time, and let it finish.',
    };
  if (idleActionsOf(comparison).length === Object.keys(test.actions).length)
    return {
      text: 'no action changed anything that could be compared',
      advice:
        "Let read return the fields that the actions change, and only those of the round's own data. If they vary " +
        'even then, write a rule.',
    };
  return undefined;
}

/** Why a test without a failure has not passed either. */
export function doubtAbout(comparison: Comparison): Gap | undefined {
  const { test, open, findings, suspects, references, ages, course } = comparison;
  const suspect = suspects.find(({ round }) => isAtomic(round));
  if (suspect !== undefined && ages.mayHaveExpired(suspect))
    return {
      text: `${wordsOfMisfit(suspect)}, but no serial round was read as late, so its data may have expired`,
      advice: 'If the data expires, name those fields in ignore, or let it last longer. Otherwise raise settleMs.',
    };
  if (suspect !== undefined)
    return {
      text: `${wordsOfMisfit(suspect)}, but the run ended before it could confirm that`,
      advice: 'Start a new run, and let it finish. If the application is slow to work off its jobs, lower --rate.',
    };
  const backlogged = backloggedPathsIn(references.all, test, course);
  if (backlogged.length > 0) return gapAboutBacklog(backlogged);
  const isCalmRace = ({ round }: Fit): boolean => disturbedIn(round).some((call) => endOf(call) < course.firstFault);
  const unexplained = open.filter(isCalmRace);
  if (unexplained.length > 0)
    return {
      text: `the serial orders of ${plural(unexplained.length, 'round')} could not be played`,
      advice: throttledIn(comparison) > 0 ? ABOUT_429 : 'Look at the errors in the report, and let the run finish.',
    };
  const hasRaced = (f: string): boolean =>
    hasComparedRace(comparison, (round) => disturbedIn(round).some(({ invoke }) => invoke.f === f));
  const unraced = Object.keys(test.actions).filter((f) => !hasRaced(f));
  if (unraced.length > 0 && !course.stepping.isAll)
    return { text: `${andList(unraced, MAX_ACTIONS)} never met another call`, advice: 'Raise --time.' };
  if (findings.length === 0 || hasComparedRace(comparison, isAtomic)) return undefined;
  return {
    text: 'its actions make several writes, so they need not fit a serial order, and did not',
    advice: 'Give each write an action of its own, or add a rule.',
  };
}

function gapAboutBacklog(paths: readonly string[]): Gap {
  const fields = andList(paths.map(labelOf), MAX_FIELDS);
  return {
    text: `${fields} changed later on in some serial rounds but not in others, so a lost job would go unnoticed`,
    advice:
      'If the application has a backlog, lower --rate or raise settleMs. If the job may be lost, write eventually. ' +
      'If the data changes with time, name it in ignore.',
  };
}

export function warningsAboutComparison(comparison: Comparison): readonly string[] {
  const { test, findings, references } = comparison;
  const idle = idleActionsOf(comparison);
  const areSomeIdle =
    !comparison.course.stepping.isAll && idle.length > 0 && idle.length < Object.keys(test.actions).length;
  const throttled = throttledIn(comparison);
  const strays = references.all.length === 0 ? [] : references.variation.strays;
  const warnings = [
    ...findings.filter((finding) => !finding.isAtomic).map(warningAboutSteps),
    areSomeIdle && `${andList(idle, MAX_ACTIONS)} changed nothing that is compared`,
    throttled > 0 && `${plural(throttled, 'action')} got status 429, which is no answer unless answeredBy names it`,
    strays.length > 0 && `no read has the field ${andList(strays)}, which ignore names`,
    warningAboutWavering(references),
    // A wrong state explains wrong answers.
    findings.length === 0 && warningAboutAnswers(comparison),
  ];
  return warnings.filter((warning) => typeof warning === 'string');
}

function warningAboutSteps({ shown }: Finding): string {
  const name = disturbedIn(shown.round).find(hasSeveralWrites)?.invoke.f;
  return `${wordsOfMisfit(shown)}, which is no failure, because ${name} makes several writes`;
}

function hasComparedRace(comparison: Comparison, test: (round: readonly Operation[]) => boolean): boolean {
  for (const { round } of comparison.compared()) if (disturbedIn(round).length > 0 && test(round)) return true;
  return false;
}

/** The actions that have never been seen to change anything that is compared. */
function idleActionsOf({ test, references }: Comparison): readonly string[] {
  const effective = references.all.flatMap(({ calls, read }) => {
    const f = calls.at(-1)?.invoke.f ?? '';
    const withoutRepeats = calls.slice(0, calls.findLastIndex(({ invoke }) => invoke.f !== f) + 1);
    const befores = [calls.slice(0, -1), withoutRepeats].flatMap(
      (earlier) => references.of(sequenceOf(earlier))[0] ?? [],
    );
    return befores.some((before) => !references.areAlike(before.read, read)) ? [f] : [];
  });
  return Object.keys(test.actions).filter((f) => !effective.includes(f));
}

function throttledIn({ rounds }: Comparison): number {
  const isThrottled = (call: Operation): boolean => isAction(call) && !isAnswered(call) && statusOf(call) === 429;
  return rounds.troubled.tally(isThrottled).count;
}

/** The same id alone proves nothing, because each round may have its own user. */
function sharesOneEntity({ rounds, references }: Comparison): boolean {
  const ids = new Set<string | undefined>();
  let setups = 0;
  for (const call of rounds.calls()) {
    if (call.invoke.f !== SETUP || !isAnswered(call)) continue;
    setups++;
    ids.add(idOf(call));
    if (ids.size > 1 || ids.has(undefined)) return false;
  }
  return setups > 1 && references.of([]).some((reference) => references.hasChanged(reference));
}
