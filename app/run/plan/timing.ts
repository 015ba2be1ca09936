import { isReplicated } from '../../../src/control/tiers.js';
import type { Timing } from '../../../src/history/rounds.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import { hasFixedPrimary, loadedTraits } from '../../deployed/clients.js';
import { EVENTUAL } from '../../registry/promises.js';
import { defined } from '../../shared/defined.js';
import type { StoredPlan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import { QUIET_MS } from '../../store/timing.js';

/**
 * Whether a system may replace its leader. An eventually consistent store that says nothing about a leader has none, so
 * no failover is waited for.
 */
export function mayFailOver(system: System, promise: string | undefined): boolean {
  if (system.failover !== undefined) return system.failover;
  const signsOfLeader = ['primaries', 'detectionMs', 'electionTimeoutMs'] as const;
  return promise !== EVENTUAL || signsOfLeader.some((sign) => system[sign] !== undefined);
}

/** Whether some nodes of a system may elect a leader. Gateways in front of single servers do not. */
export function hasElections(plan: StoredPlan, system: System): boolean {
  const tiers = tiersOf(plan);
  if (tiers === undefined) return plan.nodes > 1;
  return system.primaries !== undefined || tiers.some(isReplicated);
}

/** Collects what the user and the system say about its failover. */
export function timingOf(plan: StoredPlan, options: Partial<TestOptions>, system: System): Timing {
  const declared = declaredTime(plan, options, system);
  const hasPeers = plan.nodes > 1;
  const namesLeader = system.primaries !== undefined;
  const hidesFailover = system.mayHaveLeases === true && system.failover === false;
  const isFromSettings =
    declared?.by === 'detectionMs' &&
    plan.deployed?.database !== undefined &&
    loadedTraits(plan.client).detectionMs === undefined;
  const failover = hasElections(plan, system) && mayFailOver(system, plan.promise);
  const hasOperator = plan.deployed?.instances.some(({ operator }) => operator !== undefined) === true;
  const isPromised = system.failover === true || (hasOperator && namesLeader);
  return {
    failover,
    ...(failover && isPromised ? { needsFailover: true } : {}),
    ...(hasPeers && hasFixedPrimary(plan.client) ? { isPrimaryFixed: true } : {}),
    ...(hasPeers && hidesFailover ? { isFailoverHidden: true } : {}),
    namesLeader,
    quietMs: QUIET_MS,
    ...defined({ declared }),
    ...(isFromSettings && namesLeader ? { needsLeaderCut: true } : {}),
    adaptsBound: options.livenessBound === undefined && system.recoveryMs === undefined,
  };
}

/** The first statement about how long a failover takes. The user's word comes before the system's. */
function declaredTime(plan: StoredPlan, options: Partial<TestOptions>, system: System): Timing['declared'] {
  const statements = [
    { ms: options.faultLength, by: '--fault-length' },
    { ms: system.detectionMs, by: 'detectionMs' },
    { ms: system.electionTimeoutMs?.(system.options.parse(plan.systemOptions)), by: 'electionTimeoutMs' },
  ] as const;
  const [first] = statements.flatMap(({ ms, by }) => (ms === undefined ? [] : { ms, by }));
  return first;
}

/** Independent faults of the usual length last at least this long. */
const INDEPENDENT_FAULT_MS = 1200;

/** Whether independent faults, which measure nothing, are known to last long enough to earn a verdict. */
export function suitsIndependent({ failover, declared, needsLeaderCut }: Timing): boolean {
  if (!failover) return true;
  if (needsLeaderCut === true || declared === undefined) return false;
  return declared.by !== 'electionTimeoutMs' || declared.ms <= INDEPENDENT_FAULT_MS;
}
