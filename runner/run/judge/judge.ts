import { EXIT } from '../../../src/errors.js';
import type { History } from '../../../src/history/history.js';
import { limitsIn, shortageIn } from '../../../src/history/notes.js';
import type { Checker, CheckResult } from '../../../src/plugin/checker.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { NS_PER_MS, realClock } from '../../../src/time/clock.js';
import { leavingTime, until, type Deadline } from '../../../src/time/deadline.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { shortageWarnings } from '../../analysis/room-words.js';
import {
  checkerOf,
  followersChecker,
  judge,
  standardCheckers,
  type CheckerOutcome,
  type Judgement,
} from '../../registry/built-ins.js';
import { DEFAULT_LIMITS, outOfTime, type JudgeLimits } from '../../registry/models.js';
import { isDelivery } from '../../registry/promises.js';
import { defined } from '../../shared/defined.js';
import { resultAnswer } from '../../shared/result-answer.js';
import { isCheckedDuringLoad } from '../../store/checked-load.js';
import { instancesOf, type Plan, type StoredChecker, type StoredResults } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import { plannedCheckers } from '../../registry/promised.js';
import { goneIn } from '../record/gone-servers.js';
import type { Proof } from '../record/provision.js';
import type { RunOutcome } from '../record/record.js';
import type { TargetOutline } from '../target.js';
import { isUsersSystem, type TargetTraits } from '../target-traits.js';
import { adminChecker } from './admin-calls.js';
import { planContext } from './check-context.js';
import { crashPointsIn, errorPointsIn } from './crash-points.js';
import { crashCheckers } from './crashes.js';
import { preferFaultFree } from './fault-free.js';
import { coverageOf, faultsIn, figuresOf, operationCounts, loadBeganMs, shortenedLoadMs } from './figures.js';
import { headlineOf } from './headline.js';
import { besidesKnown, markKnown } from './known.js';
import { isExplainedByLag } from './lag-advice.js';
import { logCheckers, type LogFacts } from './log-findings.js';
import { missedRateWarnings } from './missed-rate.js';
import { unlessEndedEarly } from './ended-early.js';
import { unlessNeverServed } from './never-served.js';
import { withOwnSideChecked } from './own-side.js';
import { roundsAndPortion } from './portion.js';
import { onlyProofs, proofsIn, withProofs } from './proved.js';
import { burstsIn, contentionIn } from './rates.js';
import { replicasChecker } from './replicas.js';
import { optionalNemeses, playedRounds } from './rounds.js';
import { overloadWarnings, stuckOverloadWarnings } from './starvation.js';
import type { Evidence } from './evidence.js';
import { termCheckers } from './term-findings.js';
import { trustedClientCheckers } from './trusted-client.js';
import { unlessCopiesUnseen } from './unconfirmed-copies.js';
import { unreadCheckers } from './unread-keys.js';
import { unlessMembersMissing } from './unrestored-members.js';
import { namesInData } from './names-in-data.js';

const SHORTENED_IN_VAIN =
  'the load ended early for a violation that this check does not confirm; --time without --fail-fast runs it all';

/** Facts about a run that are not in its history. */
export type RunFacts = RunOutcome &
  Pick<StoredResults, 'runId' | 'durationMs'> &
  Pick<Evidence, 'readLogs'> &
  Pick<LogFacts, 'nodeLogs'>;

/** What the checkers made of a history. */
interface Checked extends Pick<Evidence, 'faultFree' | 'cleanStart' | 'onlyLags'> {
  readonly history: AnalyzedHistory;
  readonly judgement: Judgement;
  readonly livenessBoundMs: number;
}

/**
 * Checks a run's history with the workload's checkers and the standard ones. `check` sets a deadline for all of it.
 * The other commands have no option that raises the limit, so there each checker has a limit of its own.
 */
export async function judgeRun(
  target: TargetOutline,
  plan: Plan,
  recorded: History,
  facts: RunFacts,
  limits: JudgeLimits = DEFAULT_LIMITS,
): Promise<StoredResults> {
  const clock = realClock();
  const checked = await runCheckers(target, plan, recorded, facts, limits);
  if (checked === undefined)
    return unjudgedRun(plan, facts, outOfTime(limits.timeLimitMs), proofsIn(recorded.notes, plan));
  const results = {
    ...resultsOf(target, plan, facts, checked, limits.deadline),
    checkMs: Math.round(clock.now() / NS_PER_MS),
  };
  const { history, faultFree, cleanStart, onlyLags } = checked;
  const evidence = {
    traits: target.traits,
    results,
    history,
    readLogs: facts.readLogs,
    faultFree,
    cleanStart,
    onlyLags,
  };
  const usual = await headlineOf(plan, evidence, limits.deadline);
  const headline = target.test.answer(plan, evidence, usual);
  const known = besidesKnown({ ...results, ...headline }, goneIn(recorded.notes));
  // The answer comes first in results.json.
  const { format, runId, verdict, ...details } = results;
  return { format, runId, verdict, ...headline, ...known, ...details };
}

/** Undefined if the deadline passes before the checkers can begin. */
async function runCheckers(
  { traits, test }: TargetOutline,
  plan: Plan,
  paired: History,
  facts: RunFacts,
  limits: JudgeLimits,
): Promise<Checked | undefined> {
  const { deadline } = limits;
  const { notes } = paired;
  const prepared = until(deadline, () => {
    const history = new AnalyzedHistory(paired, plan.nemesisTraits);
    return { history, optional: optionalNemeses(plan, history) };
  });
  if (prepared === undefined) return undefined;
  const { history, optional } = prepared;
  const workload = test.workload(plan.workload);
  const promised = [...plannedCheckers(workload, plan), ...followerCheckers(plan)];
  const checkers = [...promised, ...checkersOfRun(plan, traits, workload, paired, facts)];
  const setting = {
    ...limits,
    ...planContext(plan, notes),
    deadline: deadline && leavingTime(deadline, paired.length),
    optionalNemeses: optional,
    namesNemeses: plan.namesNemeses === true,
  };
  const context = { ...setting, brokenKeys: workload.brokenKeys?.(paired, setting) };
  const fair = (some: readonly Checker[]): readonly Checker[] =>
    withOwnSideChecked(unlessCopiesUnseen(some, paired), paired, { ...facts, plan }, promised);
  const found = await judge(fair(checkers), paired, context);
  const rejudge = (checker: Checker): Promise<Judgement> =>
    judge(fair([checker]), paired, { ...context, deadline: undefined, timeLimitMs: Infinity });
  const judged = markKnown(await withProofs(found, checkers, proofsIn(notes, plan), rejudge), plan);
  const isViolated = judged.valid === false && judged.kind === 'safety';
  const mayBeFaultFree = isViolated && workload.choosesExamples !== true;
  const led = mayBeFaultFree ? await preferFaultFree(judged, promised, history, context) : { judgement: judged };
  const onlyLags = isViolated && (await isExplainedByLag(plan, traits, paired, context));
  return { ...led, history, onlyLags, livenessBoundMs: context.livenessBoundMs };
}

/** The check during the load leaves these out, so that a flaw of a watch does not end the search for lost data. */
function followerCheckers({ hasFollowers, promise = '' }: Plan): readonly Checker[] {
  if (hasFollowers !== true) return [];
  return [followersChecker(isDelivery(promise) ? promise : undefined)];
}

/** The checkers that follow the workload's own: of terms, crashes, logs, liveness and coverage. */
function checkersOfRun(
  plan: Plan,
  traits: TargetTraits,
  workload: Workload,
  history: History,
  facts: LogFacts,
): readonly Checker[] {
  const { notes } = history;
  const terms = termCheckers(plan, traits, notes);
  const hasMadeEveryCall = limitsIn(notes) !== undefined;
  // Looked up by name, because a plug-in may have replaced them.
  const standard = standardCheckers
    .map(({ name }) => checkerOf({ checker: name }))
    .flatMap((checker) => {
      if (checker.judges !== 'liveness') return checker;
      if (plan.progress === false) return [];
      // A simulation may start its first fault before any client has been served.
      const mayBeSetUpWrong = isUsersSystem(plan, traits) && plan.world === undefined && !hasMadeEveryCall;
      const ofMembers = traits.confirmsRemovals ? unlessMembersMissing(checker) : checker;
      return unlessNeverServed(unlessEndedEarly(ofMembers), workload, mayBeSetUpWrong);
    });
  return [
    ...terms.filter(({ judges }) => judges === 'safety'),
    ...trustedClientCheckers(history),
    ...crashCheckers(plan),
    ...logCheckers(plan, traits, facts),
    ...(plan.comparesReplicas === true ? [replicasChecker] : []),
    ...standard,
    ...(plan.admin === undefined ? [] : [adminChecker(plan.admin)]),
    ...unreadCheckers(history),
    // A run without a leader has other gaps, which explain more.
    ...terms.filter(({ judges }) => judges === 'coverage'),
  ];
}

/** After the deadline, the results lack their figures and rounds. */
function resultsOf(
  { traits, test }: TargetOutline,
  plan: Plan,
  facts: RunFacts,
  { history, judgement, livenessBoundMs }: Checked,
  deadline: Deadline | undefined,
): Omit<Evidence['results'], 'checkMs'> {
  const { notes, recorded } = history;
  const shortenedToMs = shortenedLoadMs(notes);
  const isShortInVain = shortenedToMs !== undefined && judgement.valid !== false;
  const coverage = coverageOf(judgement);
  const { failoverEvidence, reach, reachEvidence } = coverage;
  const { figures, rounds } =
    until(deadline, () => ({
      figures: figuresOf(history, judgement),
      rounds: playedRounds(plan, test, history, coverage),
    })) ?? {};
  return {
    format: 1,
    runId: facts.runId,
    verdict: verdictOf(judgement, goneIn(notes) !== undefined, isCheckedDuringLoad(plan) && isShortInVain),
    ...defined({ kind: judgement.kind }),
    checkers: judgement.outcomes.map(storedChecker),
    operations: operationCounts(recorded),
    acknowledgedWrites: history.writes.acknowledged,
    ...defined({ figures, bursts: burstsIn(notes), contention: contentionIn(notes) }),
    livenessBoundMs,
    events: recorded.length,
    faults: [...faultsIn(history, coverage)],
    leaderChanges: coverage.leaderChanges,
    ...defined({ failoverEvidence, reach, reachEvidence }),
    nodes: facts.nodes.map((node, i) => ({ ...node, ...defined({ label: instancesOf(plan)?.[i]?.label }) })),
    ...defined({ tiers: tiersOf(plan), namesInData: until(deadline, () => namesInData(plan, history)) }),
    ...defined({ exercised: facts.exercised }),
    ...roundsAndPortion(plan, rounds, notes),
    ...defined({ crashPoints: crashPointsIn(plan, notes), errorPoints: errorPointsIn(plan, notes) }),
    ...defined({ unstartedUsers: traits.unstartedUsers, untestedNote: untestedNoteOf(plan, judgement) }),
    troubles: [
      ...facts.troubles,
      ...shortageWarnings(history.notes, plan),
      ...missedRateWarnings(plan, test.workload(plan.workload), history),
      ...checkWarnings(judgement, recorded, isShortInVain),
    ],
    interrupted: facts.interrupted,
    ...defined({
      zeroWallMs: facts.zeroWallMs,
      wasBusyWithoutNodes: facts.wasBusyWithoutNodes,
      shortenedToMs,
      shortenedLoadBeganMs: shortenedToMs === undefined ? undefined : loadBeganMs(notes),
      shortage: shortageIn(history.notes)?.resource,
    }),
    durationMs: Math.round(facts.durationMs),
  };
}

/** The warnings that arise from checking a run, as opposed to recording it. */
function checkWarnings(judgement: Judgement, history: History, isShortInVain: boolean): readonly string[] {
  const warnings = judgement.outcomes.flatMap((outcome) =>
    outcome.status === 'crash' ? [`checker ${outcome.name} crashed: ${outcome.error}`] : [],
  );
  if (judgement.valid !== 'unknown') warnings.push(...overloadWarnings(history));
  const isStuck = judgement.valid === false && judgement.kind === 'liveness';
  if (isStuck) warnings.push(...stuckOverloadWarnings(history));
  if (isShortInVain) warnings.push(SHORTENED_IN_VAIN);
  return warnings;
}

/** The results of a run whose checkers had no time to begin. */
export function unjudgedRun(
  { livenessBoundMs }: Plan,
  { runId, nodes, troubles, interrupted, durationMs }: RunOutcome & Pick<RunFacts, 'runId' | 'durationMs'>,
  result: CheckResult,
  proofs: readonly Proof[] = [],
): StoredResults {
  const proved = onlyProofs(proofs, result);
  const checker = storedChecker(proved ?? { name: 'time-limit', judges: 'safety', status: 'judged', result });
  const { sentence: headline, cause, advice } = resultAnswer(checker);
  return {
    format: 1,
    runId,
    verdict: proved === undefined ? 'unknown' : 'invalid',
    headline,
    ...defined({ cause, advice }),
    kind: 'safety',
    checkers: [checker],
    operations: [],
    livenessBoundMs,
    events: 0,
    faults: [],
    leaderChanges: 0,
    nodes: [...nodes],
    troubles: [...troubles],
    interrupted,
    durationMs,
    checkMs: 0,
  };
}

/** Returns the exit code for a run. A crashed checker counts as a crash unless another checker found a violation. */
export function exitCodeOf(results: StoredResults): number {
  if (results.verdict === 'invalid') return EXIT.invalid;
  if (results.checkers.some(({ valid }) => valid === 'crash')) return EXIT.crash;
  return results.verdict === 'valid' ? EXIT.valid : EXIT.unknown;
}

const SEVERITY: readonly number[] = [EXIT.valid, EXIT.unknown, EXIT.invalid, EXIT.usage, EXIT.crash, EXIT.interrupted];

/** Returns the most severe exit code. From worst to best: interrupted, crash, usage, invalid, unknown, valid. */
export function worstExitCode(codes: readonly number[]): number {
  return codes.reduce<number>(
    (worst, code) => (SEVERITY.indexOf(code) > SEVERITY.indexOf(worst) ? code : worst),
    EXIT.valid,
  );
}

/**
 * If a server of --at went away, the test is incomplete, and the others cannot be blamed for being stuck. A load that
 * ended early in vain is incomplete too.
 */
function verdictOf(
  { valid, outcomes }: Judgement,
  isServerGone: boolean,
  isCutShort: boolean,
): StoredResults['verdict'] {
  if (isCutShort) return 'unknown';
  const isViolation = outcomes.map(storedChecker).some((each) => each.judges === 'safety' && each.valid === false);
  if (isServerGone && !isViolation) return 'unknown';
  if (valid === true) return 'valid';
  return valid === false ? 'invalid' : 'unknown';
}

function storedChecker(outcome: CheckerOutcome): StoredChecker {
  const { name, judges } = outcome;
  if (outcome.status === 'crash') {
    const details = outcome.stack === undefined ? undefined : { stack: outcome.stack };
    return { name, judges, valid: 'crash', summary: outcome.error, anomalies: [], ...defined({ details }) };
  }
  const { valid, summary, reason, extent, figures, details } = outcome.result;
  const anomalies = outcome.result.anomalies.map((anomaly) => ({ ...anomaly, ops: [...anomaly.ops] }));
  return { name, judges, valid, summary, anomalies, ...defined({ reason, extent, figures, details }) };
}

/** Adds the faults that the program did not notice to what the plan has left out. */
function untestedNoteOf({ untestedNote }: Plan, { outcomes }: Judgement): string | undefined {
  const anomalies = outcomes.flatMap((outcome) => (outcome.status === 'crash' ? [] : outcome.result.anomalies));
  const unnoticed = anomalies.filter(({ kind }) => kind === 'fault-unnoticed');
  return [...unnoticed.map(({ brief }) => brief), untestedNote].filter(Boolean).join(' ') || undefined;
}
