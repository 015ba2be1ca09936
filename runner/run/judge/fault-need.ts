/** Says what a run shows about whether its leading finding needs a fault, and which run would settle that. */
import { ABANDON } from '../../../src/history/abandoned.js';
import { isAdminEvent } from '../../../src/history/admin.js';
import { mayHaveUsedDamage } from '../../analysis/damage.js';
import { faultsNear } from '../../analysis/incident-faults.js';
import { leadingIncident } from '../../analysis/incident.js';
import type { FaultSpan } from '../../analysis/spans.js';
import { plural } from '../../shared/text.js';
import { isUsersSystem } from '../target-traits.js';
import type { CleanStart, Violation } from './evidence.js';
import { strayValueOf } from './stray-value.js';

const TRY_WITHOUT = 'To see whether it also happens without faults, run it again with --nemesis none.';
const TRY_ADMIN_ALONE = 'To see whether the administrative calls are enough, run it again with --nemesis admin.';
const TRY_WITHOUT_ADMIN = 'To see whether it needs the administrative calls, run it again with --nemesis none.';
const TRY_ABANDON_ALONE = `To confirm that abandoned writes are enough, run it again with --nemesis ${ABANDON}.`;
const TRY_WITHOUT_ABANDON = 'To confirm that this needs abandoned writes, run it again with --nemesis none.';

/** The bugs that can be switched on in the bundled systems are known already, so those mostly get no advice. */
export function faultAdvice(violation: Violation): string | undefined {
  const { plan, traits, faultFree, cleanStart, abandonment, results, history } = violation;
  const hasAdminCalls = history.notes.some(isAdminEvent);
  if (abandonment?.isOnlyFault === true) {
    const hasOnlyAbandoned = results.faults.every(({ nemesis }) => nemesis === ABANDON) && !hasAdminCalls;
    return hasOnlyAbandoned ? TRY_WITHOUT_ABANDON : TRY_ABANDON_ALONE;
  }
  if (faultFree?.when === 'before') return faultFree.followsAdminCalls ? TRY_WITHOUT_ADMIN : undefined;
  if (results.faults.length === 0) return hasAdminCalls ? TRY_WITHOUT_ADMIN : undefined;
  const nextRun = hasAdminCalls ? TRY_ADMIN_ALONE : TRY_WITHOUT;
  // The cause has said what the run shows.
  if (faultFree !== undefined) return nextRun;
  if (!hasAdminCalls && !isUsersSystem(plan, traits)) return undefined;
  return cleanStart === undefined ? nextRun : `${cleanStartText(cleanStart)} ${nextRun}`;
}

/** The faults that can have led to the leading finding. Only those that reach the data can make up a value. */
export function suspectFaults(violation: Violation): readonly FaultSpan[] {
  const incident = leadingIncident(violation.results, violation.history);
  const near = incident === undefined ? [] : faultsNear(incident, violation);
  return strayValueOf(violation) === undefined ? near : near.filter(({ harm }) => harm.losesData === true);
}

/** A user's promise holds under all faults that it does not exclude. The adapters of faultline say so themselves. */
export function exclusionAdvice(violation: Violation): string | undefined {
  const { traits, faultFree, abandonment } = violation;
  if (!traits.hasUsersDriver) return undefined;
  const exclude = (fault: string): string =>
    `exclude the fault: ${traits.remedies.setting('unbearable', `{ '${fault}': 'the reason' }`)}.`;
  const faults = suspectFaults(violation);
  const damage = faults.findLast(({ note }) => mayHaveUsedDamage(note))?.note;
  if (damage !== undefined) {
    const exclusion = exclude(`${damage.nemesis}/${damage.kind}`);
    return `A node ran on data that a fault had destroyed. If your system does not claim to bear that, ${exclusion}`;
  }
  const names = abandonment?.isOnlyFault === true ? [ABANDON] : [...new Set(faults.map(({ nemesis }) => nemesis))];
  if (faultFree !== undefined || names.length === 0) return undefined;
  const which = names.length === 1 ? (names[0] as string) : 'FAULT';
  return `If your system does not claim to bear ${names.join(' or ')}, ${exclude(which)}`;
}

function cleanStartText({ operations, wouldShowFinding }: CleanStart): string {
  const clean = `No violation showed in the ${plural(operations, 'operation')} before the first fault`;
  return wouldShowFinding ? `${clean}.` : `${clean}, but one of this kind may show only at the end.`;
}
