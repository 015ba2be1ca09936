import { adminCallsOf } from '../../../src/plugin/admin.js';
import { until, type Deadline } from '../../../src/time/deadline.js';
import { systems, workloads } from '../../registry/built-ins.js';
import { modelFor } from '../../registry/models.js';
import { promiseInWords } from '../../registry/promises.js';
import { abandonmentOf, abandonmentWords, type Abandonment } from '../../analysis/abandoned-writes.js';
import { hitsText } from '../../analysis/hits.js';
import { decisiveChecker, decisiveFindings, operationCount, UNDER_FAULTS } from '../../analysis/results.js';
import { callsText } from '../../analysis/unsuccessful-calls.js';
import { counts } from '../../shared/counted-faults.js';
import { defined } from '../../shared/defined.js';
import { briefOf } from '../../shared/findings.js';
import { resultAnswer } from '../../shared/result-answer.js';
import { plural } from '../../shared/text.js';
import type { Plan, StoredAnomaly } from '../../store/schema.js';
import { isOpenEnded } from '../../store/timing.js';
import { goneIn } from '../record/gone-servers.js';
import { alsoStuck } from './also-stuck.js';
import { violationDiagnosis } from './causes.js';
import { diskErrorAdvice } from './disk-errors.js';
import { withEmptiedTmpfs } from './emptied-tmpfs.js';
import { damagedKindsSentence } from './fault-files.js';
import { lastingOutage } from './point-cause.js';
import { powerAdvice } from './power-advice.js';
import { outageStory } from './power-outage.js';
import type { Diagnosis, Evidence, Headline } from './evidence.js';
import { stuckCause } from './stuck-cause.js';
import { unknownHeadline } from './unknown-headline.js';

const GONE = {
  cause: 'No violation was found, but the test is incomplete without that server.',
  advice: 'Find out why the server went away, and repeat the run once it is back.',
};

const KILLED = {
  cause: 'faultline did not send that signal. The run is void from there on, and had no violation before.',
  advice: 'See whether the machine or the container ran out of memory, and repeat the run.',
};

const CUT_SHORT = {
  headline: 'The load ended early, for a violation that this check does not confirm.',
  cause: 'Either this check is for a weaker promise, or a checker let a finding stand that later events undid.',
  advice: 'Repeat the run with the promise that you want to check, or with --time and --lives 1 to run the whole load.',
};

const NO_TIME_FOR_KILL =
  'The load ended before any node was killed. Leave --time out, or use --budget, which plays each kind of fault first.';
const NO_SIMULATED_ADMIN = 'A simulation makes no administrative calls. To test them, use real nodes.';

/** The sentence of a verdict. Where they are known, it comes with the likely cause and the next step. */
export async function headlineOf(plan: Plan, evidence: Evidence, deadline?: Deadline): Promise<Headline> {
  const { results, history } = evidence;
  if (results.verdict === 'valid') return validHeadline(plan, evidence);
  const gone = goneIn(history.notes);
  if (results.verdict === 'invalid') {
    const abandonment = until(deadline, () => leadingAbandonment(evidence));
    const headline = await invalidHeadline(plan, { ...evidence, abandonment }, gone, deadline);
    return withEmptiedTmpfs(headline, plan, evidence);
  }
  const hasOwnNodes = plan.ownership.processes !== 'out-of-reach';
  if (gone !== undefined) return { headline: briefOf({ message: `${gone}.` }), ...(hasOwnNodes ? KILLED : GONE) };
  const wasCutShortInVain = results.shortenedToMs !== undefined && results.kind !== 'safety';
  return wasCutShortInVain ? CUT_SHORT : unknownHeadline(plan, evidence);
}

function leadingAbandonment({ results, history, faultFree }: Evidence): Abandonment | undefined {
  const [lead] = decisiveFindings(results);
  const mayNeedFault = results.kind === 'safety' && faultFree?.when !== 'before';
  return lead !== undefined && mayNeedFault ? abandonmentOf(lead, history) : undefined;
}

function validHeadline(plan: Plan, evidence: Evidence): Headline {
  const headline = [validSentence(plan, evidence), damagedKindsSentence(evidence.history.faults)]
    .filter(Boolean)
    .join(' ');
  const ofSystem = plan.advice?.valid;
  // A report adds this itself, but only to a verdict that has no advice.
  const usual = ofSystem !== undefined && evidence.results.faults.length === 0 ? UNDER_FAULTS : undefined;
  const ofRun = validAdvice(plan, evidence) ?? usual;
  const advice = [powerAdvice(evidence), diskErrorAdvice(evidence), ofRun, ofSystem].filter(Boolean).join(' ');
  return advice === '' ? { headline } : { headline, advice };
}

function validSentence({ promise, workload }: Plan, { results }: Evidence): string {
  // A weaker promise allows stale reads, and a lock or a user's own checker may not be about data at all.
  const [ofModel = 'violation'] = workloads[workload]?.checkers.flatMap((ref) => modelFor(ref)?.violation ?? []) ?? [];
  const violation = promise === undefined ? ofModel : `violation of ${promiseInWords(promise)}`;
  const faults = results.faults.filter(counts).length;
  const under = results.faults.length === 0 ? 'without faults' : `under ${plural(faults, 'fault')}`;
  return `No ${violation} in ${plural(operationCount(results), 'operation')} ${under}.`;
}

/** Says what this way of testing has left out. */
function validAdvice(plan: Plan, { results }: Evidence): string | undefined {
  const { system, world } = plan;
  if (plan.ownership.processes === 'out-of-reach') {
    const lack = results.faults.length === 0 ? 'No faults were injected' : 'No fault hit the nodes';
    return `${lack}. To test under faults, use --compose or --attach.`;
  }
  if (hadNoTimeForKill(plan, results)) return NO_TIME_FOR_KILL;
  const offersAdmin = Object.keys(adminCallsOf(systems[system] ?? {})).length > 0;
  return world !== undefined && offersAdmin ? NO_SIMULATED_ADMIN : undefined;
}

/** Whether --time ended a run on real nodes before its first kill. */
function hadNoTimeForKill(plan: Plan, { rounds, faults }: Evidence['results']): boolean {
  const hasFixedTime = plan.sequences !== undefined && plan.world === undefined && !isOpenEnded(plan);
  const isUnreached = rounds?.unreached?.includes('kill') === true;
  return hasFixedTime && isUnreached && !faults.some(({ nemesis }) => nemesis === 'kill');
}

/** `gone` names the servers of --at that went away, or a node that was killed from outside. */
async function invalidHeadline(
  plan: Plan,
  evidence: Evidence,
  gone: string | undefined,
  deadline: Deadline | undefined,
): Promise<Headline> {
  const { results } = evidence;
  const checker = decisiveChecker(results);
  const findings = decisiveFindings(results);
  const headline = checker ? resultAnswer({ ...checker, anomalies: findings }).sentence : '';
  const [lead] = findings;
  if (gone !== undefined) return { headline, advice: `Also find out why ${gone}.` };
  if (results.kind === 'liveness') return { headline, ...(await stuckDiagnosis(plan, evidence, deadline)) };
  if (lead === undefined) return { headline, ...defined({ advice: plan.advice?.['invalid'] }) };
  const diagnosis = violationDiagnosis({ ...evidence, plan, findings, lead }, deadline);
  const calls = until(deadline, () => callsAround(lead, evidence));
  const stuck = until(deadline, () => alsoStuck(evidence));
  return { headline, ...diagnosis, ...defined({ calls, stuck }) };
}

/** The calls around a finding that did not succeed, and the messages that were cut or held meanwhile. */
function callsAround(finding: StoredAnomaly, { history, abandonment }: Evidence): string | undefined {
  const unsuccessful = callsText(finding, history.recorded.table, abandonment?.writes);
  // The cause has named the abandoned writes, and no message was hit when the damage was done.
  if (abandonment?.isOnlyFault === true) return unsuccessful;
  const texts = [abandonment && `${abandonmentWords(abandonment)}.`, unsuccessful, hitsText(finding, history)];
  return texts.filter(Boolean).join(' ') || undefined;
}

/** Undefined if there is no time left for it. */
async function stuckDiagnosis(
  plan: Plan,
  evidence: Evidence,
  deadline: Deadline | undefined,
): Promise<Diagnosis | undefined> {
  const usual = await until(deadline, () => stuckCause(evidence));
  if (usual === undefined) return undefined;
  const story = until(deadline, () => outageStory(plan, evidence, usual)) ?? usual;
  const atPoint = until(deadline, () => lastingOutage(evidence));
  return atPoint === undefined ? story : { ...story, cause: `${atPoint} ${story.cause}` };
}
