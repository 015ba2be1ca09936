/** Says why a run has no verdict, and how to get one. */
import { namesNodes } from '../../../src/history/node-groups.js';
import { reportsTimeout, timeoutHint } from '../../../src/time/timeout-factor.js';
import { decisiveChecker } from '../../analysis/results.js';
import { isBuiltInNemesis, nemeses } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { briefOf } from '../../shared/findings.js';
import { resultAnswer } from '../../shared/result-answer.js';
import { andList, capitalized, formatDuration } from '../../shared/text.js';
import { faultNames } from '../../store/fault-names.js';
import { expectedLoadMs } from '../../store/round-length.js';
import type { Plan, StoredAnomaly, StoredChecker } from '../../store/schema.js';
import { isOpenEnded } from '../../store/timing.js';
import type { Remedies } from '../target-traits.js';
import { ADMIN_UNTESTED } from './admin-calls.js';
import type { Diagnosis, Evidence, Headline } from './evidence.js';
import { crashCause } from './stuck-cause.js';

/** Findings of the coverage checker that point to the adapter: a longer run does not help. */
const ADAPTER_FINDINGS: readonly string[] = ['past-links', 'leader-not-found'];

/** The findings that a larger budget would not remove. */
const BEYOND_TIME = [
  ...ADAPTER_FINDINGS,
  'writes-refused',
  'fault-impossible',
  'never-ended',
  'no-grudge',
  'unwatched',
];

const NO_TIME_FOR_FAULTS = 'The budget ran out before the first fault, so the run tested too little.';

const INTERRUPTED = {
  headline: 'The run was interrupted; no violation was found up to that point.',
  advice: 'Run it again and let it finish.',
};

const CHECK_THE_WRITES = 'If writes also fail with --nemesis none, fix their error or raise --call-timeout.';

const CHECK_THE_REFUSALS =
  'Find out why the system refuses them, and let the client return false only if a write was refused.';

const SPREAD_THE_KEYS =
  'Let the client spread its keys over the shards, or raise --time if the run used only a few. ' +
  'If a group is not meant to get data, let status return no gauges for it.';

const RETURN_A_GRUDGE =
  'Return grudge beside stop: for each node, the nodes that it cannot hear, as in { n1: ["n2"], n2: ["n1"] }.';

/** Any other first word may be a name, such as that of a node, and keeps its case. */
const ORDINARY_FIRST_WORD = /^(no|none|nothing|the|too) /;
const UNPUNCTUATED_END = /[^.?]$/;

export function unknownHeadline(plan: Plan, evidence: Evidence): Headline {
  const { results } = evidence;
  const checker = decisiveChecker(results);
  const crashed = results.checkers.find(({ valid }) => valid === 'crash');
  if (crashed !== undefined || checker === undefined) return crashedHeadline(crashed?.name ?? '');
  const lacksEvidence = checker.judges !== 'safety' || checker.reason?.kind === 'too-little-evidence';
  if (results.interrupted && lacksEvidence) return INTERRUPTED;
  if (checker.judges === 'coverage') return untestedHeadline(checker, plan, evidence);
  if (!lacksEvidence) return undecidedHeadline(checker);
  const advice = remedyForBudget(undefined, plan, evidence);
  return { ...(unrecoveredHeadline(evidence) ?? undecidedHeadline(checker)), ...defined({ advice }) };
}

/** A system that may not have recovered answers no final reads, which explains what other checkers lack. */
function unrecoveredHeadline({ results }: Evidence): Headline | undefined {
  const liveness = results.checkers.find(({ judges, valid }) => judges === 'liveness' && valid === 'unknown');
  return liveness && withCrash(undecidedHeadline(liveness), crashCause(results.nodes));
}

function withCrash(plain: Headline, crash: Diagnosis | undefined): Headline {
  if (crash === undefined) return plain;
  return { headline: plain.headline, cause: `${plain.cause ?? ''} ${crash.cause}`.trim(), advice: crash.advice };
}

function crashedHeadline(checker: string): Headline {
  return {
    headline: briefOf({ message: `The checker ${checker} crashed, so the history was not fully checked.` }),
    advice: 'Fix the checker, or report the crash if it is built in. results.json has the stack trace.',
  };
}

/** For a run that tested too little. The first finding of a coverage checker is what the run did not test. */
function untestedHeadline(checker: StoredChecker, plan: Plan, { results, traits }: Evidence): Headline {
  const [gap] = checker.anomalies;
  const plain = headlineOfChecker(checker, gap?.brief);
  const crash = crashCause(results.nodes);
  if (crash !== undefined) return withCrash(plain, crash);
  const { headline, cause, advice } = plain;
  const ofBudget = remedyForBudget(gap, plan, { results, traits });
  const hasLackedFaults = results.faults.length === 0 && plan.nemeses.length > 0;
  if (ofBudget !== undefined && hasLackedFaults) return { headline: NO_TIME_FOR_FAULTS, advice: ofBudget };
  return {
    headline,
    ...defined({ cause }),
    advice: ofBudget ?? advice ?? remedyFor(gap, plan, traits.remedies, results.faults.length),
  };
}

/** Whatever a run lacks when its budget ends the load, it might have got with more time. */
function remedyForBudget(
  gap: StoredAnomaly | undefined,
  { timing }: Plan,
  { results, traits }: Pick<Evidence, 'results' | 'traits'>,
): string | undefined {
  const budgetMs = results.portion?.spentBudgetMs;
  if (budgetMs === undefined || BEYOND_TIME.includes(gap?.kind ?? '')) return undefined;
  const budget = formatDuration(budgetMs);
  const raise = `The budget of ${budget} was too small for a verdict. Raise --budget, or leave it out.`;
  const looksForLeader = timing?.failover === true && !timing.namesLeader;
  return looksForLeader ? `${raise} ${traits.remedies.addStatus}, so that a run needs less time.` : raise;
}

function undecidedHeadline(checker: StoredChecker): Headline {
  const { headline, cause, advice } = headlineOfChecker(checker);
  const who = checker.reason === undefined ? `The checker ${checker.name} could not reach a verdict.` : undefined;
  return { headline, ...defined({ cause: cause ?? who, advice }) };
}

/** What a checker says about its own lack of a verdict. `brief` is the sentence to use if it gives none. */
function headlineOfChecker(checker: StoredChecker, brief?: string): Headline {
  const reason = { kind: 'too-little-evidence' as const, ...defined({ brief }), ...checker.reason };
  const { sentence, cause, advice } = resultAnswer({ ...checker, reason });
  return { headline: sentence, ...defined({ cause: cause && asSentence(cause), advice }) };
}

function asSentence(text: string): string {
  return text.replace(ORDINARY_FIRST_WORD, capitalized).replace(UNPUNCTUATED_END, '$&.');
}

/** How to close a gap in what a run tested. That depends on the plan, which checkers do not know. */
function remedyFor(finding: StoredAnomaly | undefined, plan: Plan, remedies: Remedies, faultCount: number): string {
  const gap = finding?.kind;
  if (gap === 'one-shard') return SPREAD_THE_KEYS;
  if (gap === ADMIN_UNTESTED || gap === 'unwatched') return finding?.advice ?? runLonger(plan);
  if (gap === 'writes-refused') return CHECK_THE_REFUSALS;
  if (gap === 'past-links' && finding?.advice !== undefined) return remedies.useLinks(plan, finding.advice);
  const isWithoutFaults = faultCount === 0 && plan.nemeses.length === 0;
  const pointsToAdapter = isWithoutFaults || ADAPTER_FINDINGS.includes(gap ?? '');
  if (pointsToAdapter && plan.ownership.processes !== 'borrowed') return remedies.checkClient(plan);
  if (gap === 'fault-impossible') return remedyForObstacle(finding?.message ?? '', plan);
  if (gap === 'no-effect' && finding?.advice !== undefined)
    return `${finding.advice} If that may be chance, repeat the run with ${longerTime(plan)}.`;
  if (gap === 'unsteered')
    return 'If the rounds were cut short, raise --time. Otherwise check the role and term that status returns.';
  if (gap === 'never-ended') return 'Find out from runner.log why the fault could not be healed, and repeat the run.';
  if (gap === 'no-grudge') return RETURN_A_GRUDGE;
  if (gap === 'data-spared') return `Run longer: repeat it with ${longerTime(plan)}. ${finding?.advice ?? ''}`;
  if (gap === 'empty-shards') return `Run longer, so that more shards get their turn: ${longerTime(plan)}.`;
  if (gap === 'few-writes') return remedyForFewWrites(plan);
  if (gap === 'writes-failed') return `${runLonger(plan)} ${CHECK_THE_WRITES}`;
  if (gap === 'failover-missing') return remedyForNoFailover(remedies);
  if (gap === 'failover-untested' || gap === 'nothing-counts') return remedyForShortFaults(gap, plan, remedies);
  return runLonger(plan);
}

function remedyForObstacle(obstacle: string, { timeoutFactor = 1 }: Plan): string {
  if (reportsTimeout(obstacle)) return timeoutHint(timeoutFactor);
  return 'Remove that cause, or leave this fault out of --nemesis.';
}

function remedyForNoFailover({ settingsFile }: Remedies): string {
  return (
    'Take the leader away for longer, with --nemesis partition/leader or pause/leader and a higher --fault-length. ' +
    `If no node can replace the primary, set failover: false in ${settingsFile}.`
  );
}

/** For faults that ended before the system could react. */
function remedyForShortFaults(gap: string, plan: Plan, { settingsFile, addStatus }: Remedies): string {
  const { timing, rounds, leastTimeMs } = plan;
  if (timing?.failover !== true) return runLonger(plan);
  const { declared, needsLeaderCut } = timing;
  const selfPaced = plan.nemeses.filter((name) => !isBuiltInNemesis(name) && nemeses[name]?.drawFault === undefined);
  const haveAllOwnPace = selfPaced.length > 0 && selfPaced.length === plan.nemeses.length;
  if (declared !== undefined && needsLeaderCut !== true && haveAllOwnPace)
    return `Leave at least ${formatDuration(declared.ms)} between start and stop in ${andList(selfPaced)}.`;
  if (declared?.by === 'electionTimeoutMs')
    return `Repeat it with longer faults: --fault-length ${Math.ceil(declared.ms / 1000)}s, and without --time.`;
  const isNamedCutWithoutLength = declared?.by !== '--fault-length' && faultNames(plan).some(namesNodes);
  if (isNamedCutWithoutLength)
    return 'Say how long the cut must last for the system to react: repeat it with, for example, --fault-length 30s.';
  const missedLeaderCut = gap === 'failover-untested' && needsLeaderCut === true && rounds === undefined;
  if (missedLeaderCut) return 'Repeat it without --time, or with --nemesis partition/leader.';
  if (declared !== undefined) return runLonger(plan);
  const findLeader = timing.namesLeader ? '' : `${addStatus}, so that faults can aim at the leader. `;
  if (leastTimeMs !== undefined) return findLeader + runLonger(plan);
  const openEnded =
    rounds === undefined ? 'without --time, --schedule and single kinds of fault' : 'without --time (or with 3m)';
  return (
    `${findLeader}Repeat it ${openEnded}, so that it lasts until the system fails over. Or say what is long enough: ` +
    `with --fault-length, or with detectionMs in ${settingsFile}. ` +
    'If no node can replace the primary, set failover: false.'
  );
}

function remedyForFewWrites(plan: Plan): string {
  const clients = `--concurrency (now ${plan.concurrency})`;
  const more = plan.rate === 0 ? clients : `--rate (now ${plan.rate}), or ${clients} if the system is slow`;
  return `Raise ${more}. Or run longer, with ${longerTime(plan)}.`;
}

function longerTime(plan: Plan): string {
  // A load without --time has lasted at least as long as its owed rounds.
  const timeMs = isOpenEnded(plan) ? Math.max(plan.timeMs, expectedLoadMs(plan)) : plan.timeMs;
  const time = `--time ${Math.max(30, Math.ceil((3 * timeMs) / 1000))}s`;
  return plan.budget === undefined ? time : `${time} instead of --budget`;
}

function runLonger(plan: Plan): string {
  const longer = `Run longer: repeat it with ${longerTime(plan)}.`;
  return plan.nemeses.length > 1 ? `${longer} Fewer kinds of fault at once (--nemesis) also help.` : longer;
}
