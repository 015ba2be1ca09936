/** What the comparison with serial orders says about a test without rules. */
import type { Operation } from '../../../../src/history/op.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { defined } from '../../../shared/defined.js';
import { andList, formatDuration, plural, showCount } from '../../../shared/text.js';
import type { StateTable, TestResult } from '../../../store/app-tests.js';
import { READ, SETUP, type Test } from '../file.js';
import { tableOf, wordsOfMisfit } from '../proof/states.js';
import { endOf, isAction, isAnswered, isWrite, requestsOf, statusOf } from '../round.js';
import { warningAboutAnswers } from '../serial/answers.js';
import { Comparison, disturbedIn, hasSeveralWrites, isAtomic, type Finding } from '../serial/comparison.js';
import { idOf, type Fit, type Misfit } from '../serial/fit.js';
import { orderedCallsOf, sequenceOf } from '../serial/orders.js';
import { changedNsOf, earlierReadsOf, lateReadsOf, stateOf, type Reference } from '../serial/references.js';
import { nameOfScenario, scenarioIn, scenariosOf } from '../serial/scenarios.js';
import { warningAboutWavering } from '../serial/wavering.js';
import { Traits } from '../serial/traits.js';
import type { Failure } from './failure.js';
import type { Gap } from './gaps.js';
import type { Course } from './unreadable.js';

const MAX_NAMES = 6;
const READS_FIRST = 'An action reads before it writes. If it sends back what it has read, the race is in the client.';

const UNSEEN = 'faultline does not see the requests of your client, and takes each action for a single write.';
const ABOUT_429 =
  'If status 429 enforces a quota of the data, add { answeredBy: 429 }. Otherwise turn the rate limit off.';

type Round = readonly Operation[];

/** The simplest round that is wrong in some fields. */
export interface WrongState extends Failure {
  readonly states: StateTable;
  /** All rounds that are wrong in those fields, and the number of their scenarios. */
  readonly rounds: readonly Round[];
  readonly scenarios: number;
}

export interface SerialVerdict {
  readonly failures: readonly WrongState[];
  readonly gap: Gap | undefined;
  readonly advice: string | undefined;
  readonly warnings: readonly string[];
  readonly compared: NonNullable<TestResult['compared']>;
}

export function serialVerdict(test: Test, rounds: readonly Round[], course: Course): SerialVerdict {
  const comparison = new Comparison(test, rounds, course);
  const { findings, references, fits } = comparison;
  const firm = findings.filter((finding) => finding.isAtomic);
  const throttled = throttledIn(comparison).length;
  const idle = idleActionsOf(comparison);
  const strays = references.all.length === 0 ? [] : references.variation.strays;
  const blindness = blindnessOf(comparison, idle);
  const hasCheckedOtherwise = blindness !== undefined && test.noErrors === true;
  const warnings = [
    hasCheckedOtherwise && blindness.text,
    ...findings.filter((finding) => !finding.isAtomic).map(warningAboutSteps),
    idle.length > 0 && idle.length < Object.keys(test.actions).length && warningAboutIdle(idle),
    throttled > 0 &&
      `${plural(throttled, 'action')} got status 429, which counts as no answer unless answeredBy names it`,
    warningAboutWavering(references),
    strays.length > 0 && `no read has the field ${andList(strays)}, which ignore names`,
    firm.length === 0 && warningAboutAnswers(comparison),
  ];
  const open = fits.filter(({ verdict }) => verdict === 'open').length;
  return {
    failures: firm.map((finding) => wrongStateOf(finding, comparison)),
    gap: hasCheckedOtherwise ? undefined : (blindness ?? doubtAbout(comparison)),
    advice: adviceAbout(firm.map(({ shown }) => shown)),
    warnings: warnings.filter((warning) => typeof warning === 'string'),
    compared: {
      ...scenarioCountsOf(comparison),
      varying: references.variation.varying,
      ...defined({ ignored: test.ignore, openRounds: open || undefined }),
    },
  };
}

function wrongStateOf({ shown, misfits }: Finding, comparison: Comparison): WrongState {
  const { references, course } = comparison;
  const { round, read, candidates } = shown;
  const passesThrough = (reference: Reference): boolean =>
    earlierReadsOf(reference).some((one) => references.areAlike(one, read));
  // The serial rounds were in this state too, until a job moved them on.
  const isStalled = shown.objection === undefined && candidates.some(({ reference }) => passesThrough(reference));
  const reads = lateReadsOf(round);
  const lastOther = reads.findLastIndex((one) => !references.areAlike(one, read));
  const wrong = isStalled ? read : (reads[lastOther + 1] as Operation);
  const waitedNs = read.invoke.time - Math.max(changedNsOf(round), course.firstFault === Infinity ? 0 : course.finalNs);
  const waited = formatDuration(1000 * Math.floor(waitedNs / NS_PER_MS / 1000));
  const brief = wordsOfMisfit(shown);
  const telling = [...orderedCallsOf(round), reads[lastOther], wrong];
  return {
    broken: isStalled ? 'eventually' : 'serial',
    wrong,
    calls: round.filter((call) => call.invoke.f !== READ || telling.includes(call)),
    text: isStalled ? `${brief}, and no job had changed that after ${waited}` : brief,
    brief,
    contrasts: candidates.slice(0, 1).map(({ reference }) => stateOf(reference.read)),
    states: tableOf(shown, references),
    rounds: misfits.map((misfit) => misfit.round),
    scenarios: scenarioNamesOf(misfits).size,
  };
}

function scenarioNamesOf(fits: readonly Fit[]): ReadonlySet<string> {
  return new Set(fits.flatMap(({ round }) => scenarioIn(round) ?? []).map(nameOfScenario));
}

/** A scenario counts as played if its calls have overlapped, and the round could be compared. */
function scenarioCountsOf({ test, references, fits }: Comparison): Record<'played' | 'planned', number> {
  const traits = new Traits();
  for (const { round } of references.all) traits.learn(round);
  const planned = Object.values(scenariosOf(test, traits)).flat();
  const names = scenarioNamesOf(fits.filter(({ verdict }) => verdict !== 'open'));
  return { played: planned.filter((scenario) => names.has(nameOfScenario(scenario))).length, planned: planned.length };
}

/** The actions that have never been seen to change anything that is compared. */
function idleActionsOf({ test, references }: Comparison): readonly string[] {
  const effective = references.all.flatMap(({ calls, read }) => {
    const [before] = references.of(sequenceOf(calls.slice(0, -1)));
    return before === undefined || references.areAlike(before.read, read) ? [] : (calls.at(-1)?.invoke.f ?? []);
  });
  return Object.keys(test.actions).filter((f) => !effective.includes(f));
}

function throttledIn({ rounds }: Comparison): readonly Operation[] {
  return rounds.flat().filter((call) => isAction(call) && !isAnswered(call) && statusOf(call) === 429);
}

function warningAboutIdle(actions: readonly string[]): string {
  return `${andList(actions, MAX_NAMES)} changed nothing that is compared`;
}

function warningAboutSteps({ shown }: Finding): string {
  const name = disturbedIn(shown.round).find(hasSeveralWrites)?.invoke.f;
  return `${wordsOfMisfit(shown)}, which is no failure, because ${name} makes several writes`;
}

function adviceAbout(misfits: readonly Misfit[]): string | undefined {
  const fields = [...new Set(misfits.flatMap((misfit) => misfit.fields))].filter((field) => field !== '');
  const names = fields.slice(0, MAX_NAMES).map((field) => JSON.stringify(field));
  const readsFirst = (call: Operation): boolean => isAction(call) && !requestsOf(call).every(isWrite);
  const sentences = [
    misfits.some(({ round }) => disturbedIn(round).some(readsFirst)) && READS_FIRST,
    misfits.some(({ round }) => disturbedIn(round).some((call) => requestsOf(call).length === 0)) && UNSEEN,
    fields.length > 0 && `If this is intended, add ignore: [${names.join(', ')}] to the test.`,
  ];
  return sentences.filter(Boolean).join(' ') || undefined;
}

/** Why the comparison would have passed whatever the application did. */
function blindnessOf(comparison: Comparison, idle: readonly string[]): Gap | undefined {
  const { test, references } = comparison;
  if (sharesOneEntity(comparison))
    return {
      text: 'its setups all returned the same id, so the rounds changed each other',
      advice: 'Let setup create a new entity each time, for example by putting the id of the round into its name.',
    };
  if (references.all.length === 0 || comparedRacesOf(comparison).length === 0)
    return {
      text: 'no round could be compared with its serial orders',
      advice: 'Start a new run with a longer --time, and let it finish.',
    };
  if (idle.length === Object.keys(test.actions).length)
    return {
      text: 'no action changed anything that could be compared',
      advice:
        "Let read return the fields that the actions change, and only those of the round's own data. If they vary " +
        'even then, write a rule.',
    };
  return undefined;
}

function comparedRacesOf({ fits }: Comparison): readonly Fit[] {
  return fits.filter(({ verdict, round }) => verdict !== 'open' && disturbedIn(round).length > 0);
}

/** Why a test without a failure has not passed either. */
function doubtAbout(comparison: Comparison): Gap | undefined {
  const { test, fits, findings, course } = comparison;
  const isCalm = ({ round }: Fit): boolean =>
    course.firstFault === Infinity || orderedCallsOf(round).every((call) => endOf(call) < course.firstFault);
  const suspects = comparison.suspects.filter(({ round }) => isAtomic(round));
  if (suspects[0] !== undefined)
    return {
      text: `${wordsOfMisfit(suspects[0])}, but the run ended before it could confirm that`,
      advice: 'Start a new run, and let it finish. If the application is slow to work off its jobs, lower --rate.',
    };
  const hasMetFault = ({ read }: Fit): boolean => endOf(read) > course.firstFault;
  const unexplained = fits.filter((fit) => fit.verdict === 'open' && isCalm(fit) && disturbedIn(fit.round).length > 0);
  if (unexplained.length > 0)
    return {
      text: `the serial orders of ${plural(unexplained.length, 'round')} could not be played`,
      advice:
        throttledIn(comparison).length > 0 ? ABOUT_429 : 'Look at the errors in the report, and let the run finish.',
    };
  const raced = comparedRacesOf(comparison).flatMap(({ round }) => disturbedIn(round).map(({ invoke }) => invoke.f));
  const unraced = Object.keys(test.actions).filter((f) => !raced.includes(f));
  if (unraced.length > 0)
    return { text: `${andList(unraced, MAX_NAMES)} never met another call`, advice: 'Raise --time.' };
  if (findings.length > 0 && !comparedRacesOf(comparison).some(({ round }) => isAtomic(round)))
    return {
      text: 'its actions make several writes, so they need not fit a serial order, and did not',
      advice: 'Give each write an action of its own, or add a rule.',
    };
  if (course.firstFault === Infinity || fits.some((fit) => fit.verdict !== 'open' && hasMetFault(fit)))
    return undefined;
  return { text: 'no round could be compared after the first fault', advice: 'Let the run finish.' };
}

/** The same id alone proves nothing, because each round may have its own user. */
function sharesOneEntity({ rounds, references }: Comparison): boolean {
  const setups = rounds.flat().filter(({ invoke, completion }) => invoke.f === SETUP && completion?.type === 'ok');
  const ids = new Set(setups.map(idOf));
  if (setups.length < 2 || ids.size > 1 || ids.has(undefined)) return false;
  return references.of([]).some((reference) => references.hasChanged(reference));
}

/** Completes "stock: ". */
export function wordsOfPass({ played, planned }: SerialVerdict['compared'], rounds: number): string {
  const scenarios =
    played === planned ? plural(played, 'scenario') : `${showCount(played)} of ${plural(planned, 'scenario')}`;
  return `${scenarios} in ${plural(rounds, 'round')}`;
}
