/** Says what a run shows about whether its leading finding needs a fault, and which run would settle that. */
import { ABANDON } from '../../../src/history/abandoned.js';
import { isAdminEvent } from '../../../src/history/admin.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { decisiveFindings } from '../../analysis/results.js';
import { andList, plural } from '../../shared/text.js';
import { isUsersSystem, type StoredAnomaly, type StoredPlan } from '../../store/schema.js';
import { faultsDuring } from './calm.js';
import type { CleanStart, Evidence } from './evidence.js';

const TRY_WITHOUT = 'To see whether it also happens without faults, run it again with --nemesis none.';
const TRY_ADMIN_ALONE = 'To see whether the administrative calls are enough, run it again with --nemesis admin.';
const TRY_WITHOUT_ADMIN = 'To see whether it needs the administrative calls, run it again with --nemesis none.';
const TRY_ABANDON_ALONE = `To confirm that abandoned writes are enough, run it again with --nemesis ${ABANDON}.`;
const TRY_WITHOUT_ABANDON = 'To confirm that this needs abandoned writes, run it again with --nemesis none.';
const MAX_NAMED_FAULTS = 3;

/** The bugs that can be switched on in the bundled systems are known already, so those mostly get no advice. */
export function faultAdvice(plan: StoredPlan, evidence: Evidence): string | undefined {
  const { faultFree, cleanStart, abandonment, results, history } = evidence;
  const hasAdminCalls = history.ops.some(isAdminEvent);
  if (abandonment?.isOnlyFault === true) {
    const hasOnlyAbandoned = results.faults.every(({ nemesis }) => nemesis === ABANDON) && !hasAdminCalls;
    return hasOnlyAbandoned ? TRY_WITHOUT_ABANDON : TRY_ABANDON_ALONE;
  }
  if (faultFree?.when === 'before') return faultFree.followsAdminCalls ? TRY_WITHOUT_ADMIN : undefined;
  if (results.faults.length === 0) return hasAdminCalls ? TRY_WITHOUT_ADMIN : undefined;
  const nextRun = hasAdminCalls ? TRY_ADMIN_ALONE : TRY_WITHOUT;
  // The cause has said what the run shows.
  if (faultFree !== undefined) return nextRun;
  if (!hasAdminCalls && !isUsersSystem(plan)) return undefined;
  const [lead] = decisiveFindings(results);
  return [lead && timingOf(lead, history), cleanStart && cleanStartText(cleanStart), nextRun].filter(Boolean).join(' ');
}

/** Places the operations of a finding among the faults. That does not make any of them its cause. */
function timingOf({ ops }: StoredAnomaly, history: AnalyzedHistory): string | undefined {
  const events = new Set(ops);
  const operations = history.clientOperations.filter(
    ({ invoke, completion = invoke }) => events.has(invoke.index) || events.has(completion.index),
  );
  const from = operations[0]?.invoke.time;
  if (from === undefined) return undefined;
  const to = operations.reduce((last, { invoke, completion = invoke }) => Math.max(last, completion.time), from);
  const during = faultsDuring(history, from, to);
  if (during.length > 0) {
    const names = andList([...new Set(during.map(({ nemesis }) => nemesis))], MAX_NAMED_FAULTS);
    return `The time of this finding overlaps with ${plural(during.length, 'fault')} (${names}).`;
  }
  const earlier = faultsDuring(history, 0, from).length;
  if (earlier === 0) return 'The operations of this finding came before the first fault.';
  return `The operations of this finding came after ${plural(earlier, 'fault')}, while none was active.`;
}

function cleanStartText({ operations, wouldShowFinding }: CleanStart): string {
  const clean = `No violation showed in the ${plural(operations, 'operation')} before the first fault`;
  return wouldShowFinding ? `${clean}.` : `${clean}, but one of this kind may show only at the end.`;
}
