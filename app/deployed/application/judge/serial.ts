/** What the comparison with serial orders says about a test without rules. */
import type { Operation } from '../../../../src/history/op.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { defined } from '../../../shared/defined.js';
import { andList, formatDuration, plural, showCount } from '../../../shared/text.js';
import type { StateTable, TestResult } from '../../../store/app-tests.js';
import { READ, SETUP, type Test } from '../file.js';
import { tableOf, wordsOfMisfit } from '../proof/states.js';
import { endOf, isWrite, requestsOf } from '../round.js';
import { warningAboutAnswers } from '../serial/answers.js';
import { Comparison, disturbedIn, hasSeveralWrites, isAtomic, type Finding } from '../serial/comparison.js';
import { labelOf } from '../serial/fields.js';
import { idOf, type Fit, type Misfit } from '../serial/fit.js';
import { actionsOf, sequenceOf } from '../serial/orders.js';
import { changedNsOf, lateReadsOf, stateOf } from '../serial/references.js';
import { nameOfScenario, scenarioIn, scenariosOf } from '../serial/scenarios.js';
import { Traits } from '../serial/traits.js';
import type { Failure } from './failure.js';
import type { Gap } from './gaps.js';
import type { Course } from './unreadable.js';

const MAX_NAMES = 6;
const READS_FIRST = 'An action reads before it writes. If it sends back what it has read, the race is in the client.';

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
  const idle = idleActionsOf(comparison);
  const strays = references.all.length === 0 ? [] : references.variation.strays;
  const blindness = blindnessOf(comparison, idle);
  const hasCheckedOtherwise = blindness !== undefined && test.noErrors === true;
  const warnings = [
    hasCheckedOtherwise && blindness.text,
    ...findings.filter((finding) => !finding.isAtomic).map(warningAboutSteps),
    idle.length > 0 && idle.length < Object.keys(test.actions).length && warningAboutIdle(idle),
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
      varying: references.variation.varying.map(labelOf),
      ...defined({ ignored: test.ignore, openRounds: open || undefined }),
    },
  };
}

function wrongStateOf({ shown, misfits }: Finding, comparison: Comparison): WrongState {
  const { references, course } = comparison;
  const { round, read, candidates } = shown;
  const passesThrough = (other: Round): boolean => lateReadsOf(other).some((one) => references.areAlike(one, read));
  // The serial rounds were in this state too, until a job moved them on.
  const isStalled = shown.objection === undefined && candidates.some(({ reference }) => passesThrough(reference.round));
  const reads = lateReadsOf(round);
  const firstWrong = reads[reads.findLastIndex((one) => !references.areAlike(one, read)) + 1] as Operation;
  const wrong = isStalled ? read : firstWrong;
  const waitedNs = read.invoke.time - Math.max(changedNsOf(round), course.firstFault === Infinity ? 0 : course.finalNs);
  const waited = formatDuration(1000 * Math.floor(waitedNs / NS_PER_MS / 1000));
  const brief = wordsOfMisfit(shown);
  const lastEvent = Math.max(...actionsOf(round).map(({ invoke, completion = invoke }) => completion.index));
  const isTelling = (call: Operation): boolean => call.invoke.f !== READ || call.invoke.index < lastEvent;
  return {
    broken: isStalled ? 'eventually' : 'serial',
    wrong,
    calls: round.filter((call) => call === wrong || isTelling(call)),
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
  for (const { actions } of references.all) traits.learn(actions);
  const planned = Object.values(scenariosOf(test, traits)).flat();
  const names = scenarioNamesOf(fits.filter(({ verdict }) => verdict !== 'open'));
  return { played: planned.filter((scenario) => names.has(nameOfScenario(scenario))).length, planned: planned.length };
}

/** The actions that have never been seen to change anything that is compared. */
function idleActionsOf({ test, references }: Comparison): readonly string[] {
  const effective = references.all.flatMap(({ actions, read }) => {
    const [before] = references.of(sequenceOf(actions.slice(0, -1)));
    return before === undefined || references.areAlike(before.read, read) ? [] : (actions.at(-1)?.invoke.f ?? []);
  });
  return Object.keys(test.actions).filter((f) => !effective.includes(f));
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
  const readsFirst = (call: Operation): boolean => requestsOf(call).some((request) => !isWrite(request));
  const sentences = [
    misfits.some(({ round }) => disturbedIn(round).some(readsFirst)) && READS_FIRST,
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
      advice: "Let read return the fields that the actions change, and only those of the round's own data.",
    };
  return undefined;
}

function comparedRacesOf({ fits }: Comparison): readonly Fit[] {
  return fits.filter(({ verdict, round }) => verdict !== 'open' && disturbedIn(round).length > 0);
}

/** Why a test without a failure has not passed either. */
function doubtAbout(comparison: Comparison): Gap | undefined {
  const { fits, findings, course } = comparison;
  const suspects = comparison.suspects.filter(({ round }) => isAtomic(round));
  if (suspects[0] !== undefined)
    return {
      text: `${wordsOfMisfit(suspects[0])}, but the run ended before it could confirm that`,
      advice: 'Let the run finish. If the application is still working off its jobs, lower --rate.',
    };
  if (findings.length > 0 && !comparedRacesOf(comparison).some(({ round }) => isAtomic(round)))
    return {
      text: 'its actions make several writes, so they need not fit a serial order, and did not',
      advice: 'Give each write an action of its own, or add a rule.',
    };
  const hasMetFault = ({ read }: Fit): boolean => endOf(read) > course.firstFault;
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
