/** What the comparison with serial orders says about a test without rules. */
import { defined, plural, showCount, type TestResult } from '../../../runner/index.js';
import type { Test } from '../../file.js';
import type { Rounds } from '../../rounds.js';
import { Comparison, type Finding } from '../../serial/comparison.js';
import { nameOfScenario, scenarioIn, scenariosOf } from '../../serial/scenarios.js';
import { Traits } from '../../serial/traits.js';
import { labelOf } from '../../serial/variation.js';
import { explain } from '../../statements/explain.js';
import type { Gap } from '../gaps.js';
import type { Course } from '../unreadable.js';
import { isClientRace, questionAboutClientRace, wordsOfClientRace } from './client-races.js';
import { blindnessOf, doubtAbout, gapAboutUnseenJobs, outageIn, warningsAboutComparison } from './gaps.js';
import { mayBeRecord, questionAboutRecords } from './records.js';
import { adviceAboutStates, wrongStateOf, type WrongState } from './wrong-state.js';

type Compared = NonNullable<TestResult['compared']>;

const ABOUT_DOUBTS = 'If that is intended, name the field in ignore. Otherwise write a rule about it.';

/** A finding that is a bug in some applications, and intended in others. */
interface Doubt {
  /** Completes "stock: ". */
  readonly text: string;
  readonly question: Error;
}

export interface SerialVerdict {
  readonly failures: readonly WrongState[];
  readonly gap: Gap | undefined;
  /** The usage error to throw, if the verdict depends on whether a state is intended. */
  readonly question?: Error;
  readonly advice: string | undefined;
  readonly warnings: readonly string[];
  /** A replay of some holds has no scenarios to count. */
  readonly compared: Compared | undefined;
}

export function serialVerdict(test: Test, rounds: Rounds, course: Course): SerialVerdict {
  const comparison = new Comparison(test, rounds, course);
  const atomic = comparison.findings.filter(({ isAtomic }) => isAtomic);
  const doubted = new Map(atomic.map((finding) => [finding, doubtIn(finding, atomic, comparison)]));
  const findings = atomic.filter((finding) => doubted.get(finding) === undefined);
  const doubts = [...doubted.values()].filter((doubt) => doubt !== undefined);
  const failures = findings.map((finding) => wrongStateOf(finding, comparison));
  const hasCure = ({ trace, calls }: WrongState): boolean =>
    trace !== undefined && explain(trace, calls).cure !== undefined;
  const verdict = {
    failures,
    advice: adviceAboutStates(findings, !failures.every(hasCure)),
    warnings: [
      ...(findings.length === 0 ? [] : new Set(doubts.map(({ text }) => text))),
      ...warningsAboutComparison(comparison),
    ],
    compared: course.stepping.isAll ? undefined : extentOf(comparison),
  };
  const [doubt] = doubts;
  if (doubt !== undefined && findings.length === 0)
    return { ...verdict, gap: { text: doubt.text, advice: ABOUT_DOUBTS }, question: doubt.question };
  const outage = outageIn(comparison);
  if (outage !== undefined) return { ...verdict, gap: outage };
  const jobs = gapAboutUnseenJobs(comparison);
  if (jobs !== undefined) return { ...verdict, gap: jobs };
  const blindness = blindnessOf(comparison);
  if (blindness === undefined) return { ...verdict, gap: doubtAbout(comparison) };
  if (test.noErrors !== true) return { ...verdict, gap: blindness };
  // With noErrors, the test has checked something anyway.
  return { ...verdict, gap: undefined, warnings: [blindness.text, ...verdict.warnings] };
}

/** `all` are the findings of the test, including this one. */
function doubtIn(finding: Finding, all: readonly Finding[], comparison: Comparison): Doubt | undefined {
  const { references } = comparison;
  if (isClientRace(finding))
    return { text: wordsOfClientRace(finding), question: questionAboutClientRace(finding, references) };
  if (!mayBeRecord(finding, references)) return undefined;
  const others = all.filter((other) => other !== finding && mayBeRecord(other, references));
  const text = 'calls at once changed a field that no serial order changes, which may be intended';
  return { text, question: questionAboutRecords([finding, ...others], references) };
}

/** A scenario counts as played if its calls have overlapped, and the round could be compared. */
function extentOf(comparison: Comparison): Compared {
  const { test, references, open, findings } = comparison;
  const traits = new Traits();
  for (const { round } of references.all) traits.learn(round);
  const planned = Object.values(scenariosOf(test, traits)).flat();
  const unplayed = new Set(planned.map(nameOfScenario));
  for (const { round } of comparison.compared()) {
    const scenario = scenarioIn(round);
    if (scenario !== undefined) unplayed.delete(nameOfScenario(scenario));
    if (unplayed.size === 0) break;
  }
  const unequal = findings.flatMap(({ shown }) => (shown.isAboutEquality === true ? shown.fields.map(labelOf) : []));
  return {
    played: planned.length - unplayed.size,
    planned: planned.length,
    varying: references.variation.varying.filter((label) => !unequal.includes(label)),
    ...defined({ ignored: test.ignore, openRounds: open.length || undefined }),
  };
}

/** Completes "stock: ". */
export function wordsOfPass({ played, planned }: Compared, rounds: number): string {
  const share = played === planned ? '' : `${showCount(played)} of `;
  return `${share}${plural(planned, 'scenario')} in ${plural(rounds, 'round')}`;
}
