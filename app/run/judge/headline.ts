import { TEST_OPTIONS } from '../../../src/options/test-options.js';
import { namesNodes } from '../../../src/history/node-groups.js';
import { until, type Deadline } from '../../../src/time/deadline.js';
import { systems, workloads } from '../../registry/built-ins.js';
import { modelFor, promisesOf } from '../../registry/models.js';
import { EVENTUAL, promiseInWords } from '../../registry/promises.js';
import { counts, decisiveChecker, decisiveFindings, operationCount, UNDER_FAULTS } from '../../analysis/results.js';
import { defined } from '../../shared/defined.js';
import { briefOf } from '../../shared/findings.js';
import { resultAnswer } from '../../shared/result-answer.js';
import { plural, shellWord } from '../../shared/text.js';
import { isInUse } from '../../store/deployed.js';
import { faultNames } from '../../store/fault-names.js';
import { hasEndedEarly } from '../../store/run-row.js';
import type { StoredAnomaly, StoredChecker, StoredPlan, StoredResults } from '../../store/schema.js';
import { goneIn } from '../record/gone-servers.js';
import { LOGGED } from './log-findings.js';
import { lossStory, outageStory, powerAdvice } from './power-story.js';
import type { Evidence } from './evidence.js';
import { crashCause, stuckCause } from './stuck-cause.js';
import { isAboutTerms } from './term-findings.js';
import { pluginFlags } from '../../shared/plugin-files.js';

type Headline = Pick<StoredResults, 'headline' | 'cause' | 'advice'>;

/** Findings of the coverage checker that point to the adapter: a longer run does not help. */
const ADAPTER_FINDINGS: readonly string[] = ['past-links', 'leader-not-found'];

/** Findings about transactions that a client file causes more often than a database does. */
const NOT_ATOMIC: readonly string[] = ['aborted-read', 'dirty-update', 'torn-transaction', 'fractured-read'];
const CHECK_THE_CLIENT =
  'Check the client file first: does it send BEGIN, run all steps on one connection rather than through a pool, ' +
  'and throw instead of returning false if COMMIT loses its connection?';

const GONE = {
  cause: 'No violation was found, but the test is incomplete without that server.',
  advice: 'Find out why the server went away, and repeat the run once it is back.',
};

const CUT_SHORT = {
  headline: 'The load ended early, for a violation that this check does not confirm.',
  cause: 'Either this check is for a weaker promise, or a checker let a finding stand that later events undid.',
  advice: 'Repeat the run with the promise that you want to check, or with --time to run the whole load.',
};

const WITHOUT_FAULTS = 'This needs no fault: it happened before the first one.';

/** The sentence of a verdict. Where they are known, it comes with the likely cause and the next step. */
export async function headlineOf(plan: StoredPlan, evidence: Evidence, deadline?: Deadline): Promise<Headline> {
  const { results } = evidence;
  const gone = goneIn(evidence.history.ops);
  if (gone !== undefined && results.verdict === 'unknown')
    return { headline: briefOf({ message: `${gone}.` }), ...GONE };
  if (results.verdict === 'valid') {
    const ofSystem = plan.advice?.valid;
    const usual = ofSystem !== undefined && results.faults.length === 0 ? UNDER_FAULTS : undefined;
    const advice = [powerAdvice(evidence) ?? validAdvice(plan, evidence).advice ?? usual, ofSystem]
      .filter(Boolean)
      .join(' ');
    return { headline: validSentence(plan, evidence), ...(advice === '' ? {} : { advice }) };
  }
  const checker = decisiveChecker(results);
  const isShortened = results.shortenedToMs !== undefined;
  if (results.verdict === 'unknown' && isShortened && results.kind !== 'safety') return CUT_SHORT;
  if (results.verdict === 'unknown') return unknownHeadline(plan, evidence, checker);
  const findings = decisiveFindings(results);
  const headline = checker ? resultAnswer({ ...checker, anomalies: findings }).sentence : '';
  const logged = findings.find(({ kind }) => kind === LOGGED);
  if (logged !== undefined && logged === checker?.anomalies[0])
    return { headline, cause: String(checker.details?.['cause']), ...defined({ advice: logged.advice }) };
  if (gone !== undefined) return { headline, advice: `Also find out why ${gone}.` };
  if (results.kind === 'liveness') {
    const usual = await until(deadline, () => stuckCause(evidence));
    return { headline, ...(usual && (until(deadline, () => outageStory(plan, evidence, usual)) ?? usual)) };
  }
  const ofTerms = findings.find(isAboutTerms);
  const isOnlyTerms = ofTerms !== undefined && ofTerms === findings[0];
  const story = isOnlyTerms ? undefined : until(deadline, () => lossStory(plan, evidence));
  const wrongAnswers = findings.filter(({ kind }) => kind !== LOGGED);
  const causes = [
    hasEndedEarly(results) && plan.nemeses.length > 0 && results.faults.length === 0 && WITHOUT_FAULTS,
    story?.cause,
    ofTerms &&
      !isOnlyTerms &&
      `${story?.cause === undefined ? 'The likely cause is that' : 'Also,'} ${ofTerms.message}`,
    logged && `Also, ${logged.message}`,
  ].filter(Boolean);
  return {
    headline,
    ...defined({ advice: invalidAdvice(plan, wrongAnswers) ?? levelAdvice(plan, checker) ?? lagAdvice(plan, checker) }),
    ...story,
    ...(causes.length > 0 && { cause: causes.join(' ') }),
  };
}

/** A system may be judged at an isolation level that it never promised, or that its client does not ask for. */
function levelAdvice({ promise, client }: StoredPlan, checker: StoredChecker | undefined): string | undefined {
  const strongest: unknown = checker?.details?.['strongest'];
  if (!Array.isArray(strongest) || strongest.length === 0) return undefined;
  const option = client === undefined ? '--promise' : '--promise, or export it as `promise` in the client file';
  if (promise === undefined)
    return `Strict serializability is the default. If the system promises less, name its level with ${option}.`;
  return client && `Check that the client file begins its transactions at a level that promises ${promise}.`;
}

/** A user's own store may never have promised that reads see the latest writes. */
function lagAdvice(plan: StoredPlan, checker: StoredChecker | undefined): string | undefined {
  const { promise, client, plugins = [], workload } = plan;
  const mayLag = EVENTUAL in promisesOf(workloads[workload] ?? { checkers: [] });
  return mayLag && promise === undefined && checker?.judges === 'safety' && (client !== undefined || plugins.length > 0)
    ? `Linearizability is the default. If the system lets reads lag, use --promise ${EVENTUAL}.`
    : undefined;
}

/** Suspects a client file first, then asks the checker, then the system about each finding in turn. */
function invalidAdvice(plan: StoredPlan, findings: readonly StoredAnomaly[]): string | undefined {
  const { advice = {}, client, deployed } = plan;
  const [lead] = findings;
  const hasOwnClient = client !== undefined && deployed?.database === undefined;
  if (hasOwnClient && lead?.cast !== undefined && NOT_ATOMIC.includes(lead.kind)) return CHECK_THE_CLIENT;
  return lead?.advice ?? advice[findings.find(({ kind }) => Object.hasOwn(advice, kind))?.kind ?? 'invalid'];
}

function validSentence({ promise, workload }: StoredPlan, { results }: Evidence): string {
  // A weaker promise allows stale reads, and a lock or a user's own checker may not be about data at all.
  const [violation = 'violation'] =
    workloads[workload]?.checkers.flatMap((ref) => modelFor(ref)?.violation ?? []) ?? [];
  const what = promise === undefined ? violation : `violation of ${promiseInWords(promise)}`;
  const faults = results.faults.filter(counts).length;
  const under = results.faults.length === 0 ? 'without faults' : `under ${plural(faults, 'fault')}`;
  return `No ${what} in ${plural(operationCount(results), 'operation')} ${under}.`;
}

/** With --runs on real nodes, the preferred workload follows the system's first one. */
function validAdvice(
  { system, workload, world, promise, deployed, client }: StoredPlan,
  { results }: Evidence,
): Pick<Headline, 'advice'> {
  if (isInUse(deployed)) return { advice: 'No faults were injected. To test under faults, use --compose or --attach.' };
  if ((deployed ?? client) !== undefined) return {};
  const [first, ...others] = systems[system]?.workloads ?? [];
  const next = others.find((name) => workloads[name]?.preferred === true);
  const isNext = world === undefined && promise === undefined && workload === first && next !== undefined;
  return isNext && results.faults.length > 0
    ? { advice: `To try other faults and the ${next} workload, use --runs 10 without --workload.` }
    : {};
}

function unknownHeadline(plan: StoredPlan, evidence: Evidence, checker: StoredChecker | undefined): Headline {
  const { interrupted, checkers, faults } = evidence.results;
  const crashed = checkers.find(({ valid }) => valid === 'crash');
  if (crashed !== undefined || checker === undefined)
    return {
      headline: briefOf({
        message: `The checker ${crashed?.name ?? ''} crashed, so the history was not fully checked.`,
      }),
      advice: 'Fix the checker, or report the crash if it is built in. results.json has the stack trace.',
    };
  const { judges, reason, anomalies } = checker;
  if (interrupted && (judges !== 'safety' || reason?.kind === 'too-little-evidence'))
    return {
      headline: 'The run was interrupted; no violation was found up to that point.',
      advice: 'Run it again and let it finish.',
    };
  // The first finding of a coverage checker is what the run did not test.
  const gap = judges === 'coverage' ? anomalies[0] : undefined;
  const { sentence, advice, ...answer } = resultAnswer({
    ...checker,
    reason: { kind: 'too-little-evidence', ...defined({ brief: gap?.brief }), ...reason },
  });
  const cause = answer.cause?.replace(/^(no|none|nothing|the) /, capitalized).replace(/[^.?]$/, '$&.');
  const who = reason === undefined ? `The checker ${checker.name} could not reach a verdict.` : undefined;
  if (judges !== 'coverage') return { headline: sentence, ...defined({ cause: cause ?? who, advice }) };
  // The remedy depends on the plan, which checkers do not know.
  const isAdapter = faults.length + plan.nemeses.length === 0 || ADAPTER_FINDINGS.includes(gap?.kind ?? '');
  const remedy =
    isAdapter && plan.cluster !== 'attach'
      ? `Check the ${plan.deployed ? 'client' : 'adapter'}: ${doctorCommand(plan)}`
      : remedyFor(gap?.kind, plan);
  const crash = crashCause(evidence);
  return {
    headline: sentence,
    ...defined({ cause: crash === undefined ? cause : `${cause ?? ''} ${crash.cause}`.trim() }),
    advice: crash?.advice ?? advice ?? remedy,
  };
}

function doctorCommand({ plugins = [], system, cluster, client, deployed, systemOptions }: StoredPlan): string {
  const { bugs: _, ...options } = systemOptions;
  const { compose, at } = deployed?.deployment ?? {};
  const where = (compose ?? at)?.join(',');
  return [
    `faultline doctor${pluginFlags(plugins)}`,
    where === undefined ? `--system ${system}` : `--${cluster} ${shellWord(where)}`,
    ...(client === undefined ? [] : [`--client ${shellWord(client)}`]),
    ...(cluster === 'docker' ? ['--cluster docker'] : []),
    ...TEST_OPTIONS.option.format(options).map((setting) => `-o ${shellWord(setting)}`),
  ].join(' ');
}

function remedyFor(gap: string | undefined, plan: StoredPlan): string {
  const { timing, rounds, client, deployed, leastTimeMs } = plan;
  if (gap === 'fault-impossible') return 'Remove that cause, or leave this fault out of --nemesis.';
  if (gap === 'unsteered')
    return 'If the rounds were cut short, raise --time. Otherwise check the role and term that status returns.';
  const isAboutLength = gap === 'failover-untested' || gap === 'nothing-counts';
  if (!isAboutLength || timing?.failover !== true) return runLonger(plan);
  if (timing.declared?.by === 'electionTimeoutMs')
    return `Repeat it with longer faults: --fault-length ${Math.ceil(timing.declared.ms / 1000)}s, and without --time.`;
  if (timing.declared?.by !== '--fault-length' && faultNames(plan).some(namesNodes))
    return 'Say how long the cut must last for the system to react: repeat it with, for example, --fault-length 30s.';
  if (gap === 'failover-untested' && timing.needsLeaderCut === true && rounds === undefined)
    return 'Repeat it without --time, or with --nemesis partition/leader.';
  if (timing.declared !== undefined || leastTimeMs !== undefined) return runLonger(plan);
  const open =
    rounds === undefined ? 'without --time, --schedule and single kinds of fault' : 'without --time (or with 3m)';
  const where = (client ?? deployed) === undefined ? 'the adapter' : 'a client file';
  return (
    `Repeat it ${open}, so that it lasts until the system fails over. Or say what is long enough: ` +
    `with --fault-length, or with detectionMs in ${where}. If no node can replace the primary, set failover: false.`
  );
}

function runLonger({ timeMs, nemeses }: StoredPlan): string {
  const longer = `Run longer: repeat it with --time ${Math.max(30, Math.ceil((3 * timeMs) / 1000))}s.`;
  return nemeses.length > 1 ? `${longer} Fewer kinds of fault at once (--nemesis) also help.` : longer;
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
