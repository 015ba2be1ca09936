/** The next step after a violation, as far as its findings and the promise of the run suggest one. */
import { LOST } from '../../analysis/lost-write.js';
import { titleOf } from '../../shared/findings.js';
import type { StoredAnomaly, StoredChecker } from '../../store/schema.js';
import type { Violation } from './evidence.js';
import { lagAdvice } from './lag-advice.js';
import { isFromLogs } from './log-findings.js';

/** Findings about transactions that a client file causes more often than a database does. */
const NOT_ATOMIC: readonly string[] = ['aborted-read', 'dirty-update', 'torn-transaction', 'fractured-read'];
const CHECK_THE_CLIENT =
  'Check the client file first: does it send BEGIN, run all steps on one connection rather than through a pool, ' +
  'and throw instead of returning false if COMMIT loses its connection?';

/** Suspects a client file first, then asks the checker, then the system about each finding in turn. */
export function findingAdvice({ plan, traits, results, findings, lead }: Violation): string | undefined {
  const { advice = {} } = plan;
  const isTornTransaction = lead.cast !== undefined && NOT_ATOMIC.includes(lead.kind);
  if (traits.hasUsersTransactions && isTornTransaction) return CHECK_THE_CLIENT;
  if (lead.advice !== undefined) return lead.advice;
  // A system's cure for a loss is about failovers and crashes.
  const isCurable = ({ kind }: StoredAnomaly): boolean => kind !== LOST || results.faults.length > 0;
  const wrongAnswers = findings.filter((finding) => !isFromLogs(finding));
  const advised = wrongAnswers.filter(isCurable).find(({ kind }) => Object.hasOwn(advice, kind));
  if (advised === undefined) return advice['invalid'];
  const cure = advice[advised.kind];
  // The cure for one kind of finding must not look like that for the headline.
  return advised.kind === lead.kind ? cure : `For another finding (${titleOf(advised)}): ${cure}`;
}

/** Offers a weaker promise only if the history keeps one. No isolation level allows a lost write. */
export function promiseAdvice(violation: Violation): string | undefined {
  const { plan, results, faultFree, lead } = violation;
  // Followers that lag by design do so without faults too.
  const isAboutConsensus = plan.oneLeaderPerTerm !== undefined && results.faults.length > 0 && faultFree === undefined;
  const ofLag = isAboutConsensus ? undefined : lagAdvice(violation);
  const checker = results.checkers.find(({ anomalies }) => anomalies.includes(lead));
  return ofLag ?? levelAdvice(violation, checker);
}

/** A system may be judged at an isolation level that it never promised, or that its client does not ask for. */
function levelAdvice({ plan, traits }: Violation, checker: StoredChecker | undefined): string | undefined {
  const strongest: unknown = checker?.details?.['strongest'];
  if (!Array.isArray(strongest) || strongest.length === 0) return undefined;
  const option = traits.hasUsersTransactions ? '--promise, or export it as `promise` in the client file' : '--promise';
  if (plan.promise === undefined)
    return `Strict serializability is the default. If the system promises less, name its level with ${option}.`;
  if (!traits.hasUsersTransactions) return undefined;
  return `Check that the client file begins its transactions at a level that promises ${plan.promise}.`;
}
