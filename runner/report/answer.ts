import { decisiveChecker, decisiveFindings, operationCount, UNDER_FAULTS } from '../analysis/results.js';
import { counts } from '../shared/counted-faults.js';
import type { Answer } from '../shared/answer.js';
import { MAX_SENTENCE } from '../shared/findings.js';
import { resultAnswer } from '../shared/result-answer.js';
import { clip, plural, showCount, showMs } from '../shared/text.js';
import type { StoredFault, StoredResults } from '../store/schema.js';
import { MARKED_LABEL, NodeNames } from '../store/node-names.js';
import { crashedText, errorsText, noPointsText } from './crash-points.js';
import { youngLivesText } from './lives.js';
import { portionText } from './portion.js';
import { untestedText } from './rounds.js';
import { unstartedText } from './verdict.js';
import { namedResults } from './named-results.js';

/** A contention with fewer operations shows only the most frequent races. */
const FEW_CONTENDED = 1000;
const AFTER_VALID = 'To try other sequences of faults, add --runs 10.';

/** The headings of `faultTotals`. */
export const FAULT_TOTALS = ['injected', 'took effect', 'counted', 'healed'];

/** How many of the faults were injected, took effect, counted and were healed. */
export function faultTotals(faults: readonly StoredFault[]): readonly string[] {
  const seen = (part: 'effect' | 'healed'): number => faults.filter((fault) => fault[part]?.observed === true).length;
  return [faults.length, seen('effect'), faults.filter(counts).length, seen('healed')].map((count) => showCount(count));
}

/** Says what the nodes in a text stand for: "n2 = etcd2" where a path needs it, or "n4 is in the tier gateway". */
function legendOf(results: StoredResults, text: string): readonly string[] {
  const names = new NodeNames(results);
  const words = new Set(text.replace(MARKED_LABEL, '').split(/\W/));
  return results.nodes.flatMap(({ name, label }) => {
    if (!words.has(name) || label === name) return [];
    if (label !== undefined) return `${name} = ${label}`;
    const tier = names.tierOf(name);
    return tier === undefined || text.includes(names.title(name)) ? [] : `${name} is in the tier ${tier}`;
  });
}

/** What the console and the pages say first about a run. */
export function answerOf(stored: StoredResults): Answer {
  const results = namedResults(stored);
  const { headline, cause, calls, advice, faults } = results;
  // A headline is written to fit with names as short as n1.
  const sentence = clip(headline, new NodeNames(results).hasLabels ? 2 * MAX_SENTENCE : MAX_SENTENCE);
  if (results.verdict === 'valid') {
    const next = adviceAfterValid(results);
    const untested = results.rounds && untestedText(results.rounds);
    const portion = results.portion && portionText(results.portion);
    const more = [portion, untested, noPointsText(results), next, results.untestedNote].filter(Boolean).join(' ');
    return { verdict: 'valid', sentence, extent: validExtent(results), advice: more };
  }
  // Nothing is known about a history that could not be read in time.
  if (results.events === 0 && decisiveChecker(results)?.reason?.kind === 'time-limit')
    return { verdict: 'unknown', sentence, extent: [], cause, advice };
  const effective = faults.filter(({ effect }) => effect?.observed === true).length;
  const extent = [
    ...(results.besidesKnown === undefined ? [] : ['only known findings']),
    ...damageOf(results),
    ...remarksOf(results),
    plural(operationCount(results), 'operation'),
    ...(results.verdict === 'unknown' ? writesOf(results) : []),
    faults.length === 0 ? withoutNemeses(results) : `${plural(effective, 'fault')} took effect`,
    ...legendOf(results, `${sentence} ${cause} ${advice}`),
  ];
  const verdict = results.verdict === 'invalid' && results.kind === 'liveness' ? 'stuck' : results.verdict;
  return { verdict, sentence, extent, cause, calls, advice };
}

/** The faults of stepping are those of no nemesis. */
function withoutNemeses({ tests = [] }: StoredResults): string {
  const hasLease = tests.some(({ trace }) => trace?.leaseMs !== undefined);
  return hasLease || tests.some(({ stepped }) => stepped?.cuts) ? 'no faults but those of stepping' : 'no faults';
}

/** What to do after a valid run. If sequences are left, the command that plays them is the advice. */
export function adviceAfterValid({ advice, faults, rounds }: StoredResults): string | undefined {
  if (advice !== undefined) return advice;
  if (faults.length === 0) return UNDER_FAULTS;
  const left = rounds?.untested?.sequences ?? [];
  return left.length > 0 ? undefined : AFTER_VALID;
}

function validExtent(results: StoredResults): readonly string[] {
  const { operations, leaderChanges, failoverEvidence, figures, faults, bursts } = results;
  const failover = failoverEvidence ?? (leaderChanges === 0 ? undefined : plural(leaderChanges, 'leader change'));
  const atPoints = [crashedText(results), errorsText(results)].filter((text) => text !== undefined);
  const recoveryMs = faults.length === 0 ? null : (figures?.recoveryMs ?? null);
  return [
    ...remarksOf(results),
    ...(failover === undefined || results.tests !== undefined ? [] : [failover]),
    ...(results.reachEvidence ?? []),
    ...atPoints,
    ...[results.lives && youngLivesText(results.lives)].filter((text) => text !== undefined),
    `${showCount(operations.reduce((sum, { ok }) => sum + ok, 0))} operations ok`,
    ...writesOf(results),
    ...(bursts === undefined ? [] : [`bursts of ${plural(bursts.medianOkPerSecond, 'operation')} a second`]),
    ...(recoveryMs === null ? [] : [`recovered in ${showMs(recoveryMs)}`]),
    ...contentionOf(results),
  ];
}

function contentionOf({ contention }: StoredResults): readonly string[] {
  if (contention === undefined) return [];
  const { clients, operations } = contention;
  const only = operations < FEW_CONTENDED ? 'only ' : '';
  return [`${only}${plural(operations, 'operation')} in a contention of ${plural(clients, 'client')}`];
}

function writesOf({ acknowledgedWrites }: StoredResults): readonly string[] {
  return acknowledgedWrites === undefined ? [] : [`${plural(acknowledgedWrites, 'write')} acknowledged`];
}

function remarksOf(results: StoredResults): readonly string[] {
  const remarks = results.checkers.flatMap(({ extent }) => extent?.remarks ?? []);
  const unstarted = unstartedText(results);
  return unstarted === undefined ? remarks : [unstarted, ...remarks];
}

function damageOf(results: StoredResults): readonly string[] {
  const safety = results.checkers.filter(({ judges }) => judges === 'safety');
  if (safety.length > 0 && safety.every(({ valid }) => valid === true)) return ['no wrong answers'];
  const checker = results.kind === 'safety' ? decisiveChecker(results) : undefined;
  if (checker === undefined) return [];
  const anomalies = decisiveFindings(results);
  const { extent } = resultAnswer({ ...checker, anomalies });
  const isCounted = extent.length > 0 || anomalies.length === 0 || anomalies.some(({ tally }) => tally !== undefined);
  return isCounted ? extent : [plural(anomalies.length, 'finding')];
}
