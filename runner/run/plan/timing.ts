import type { Timing } from '../../../src/history/rounds.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import { defined } from '../../shared/defined.js';
import type { Plan } from '../../store/schema.js';
import { QUIET_MS } from '../../store/timing.js';
import type { Target } from '../target.js';
import { expectsFailover } from './elections.js';

/** Collects what the user and the system say about its failover. */
export function timingOf(target: Target, plan: Plan, options: Partial<TestOptions>): Timing {
  const { system } = target;
  const declared = declaredTime(plan, options, system);
  const hasPeers = plan.nodes > 1;
  const namesLeader = system.primaries !== undefined;
  const hidesFailover = system.mayHaveLeases === true && system.failover === false;
  const isFromSettings = declared?.by === 'detectionMs' && target.hasReadDetection;
  const failover = expectsFailover(plan, system);
  const hasOperator = target.instances?.some(({ operator }) => operator !== undefined) === true;
  const isPromised = system.failover === true || (hasOperator && namesLeader);
  return {
    failover,
    ...(failover && isPromised ? { needsFailover: true } : {}),
    ...(hasPeers && target.hasFixedPrimary ? { isPrimaryFixed: true } : {}),
    ...(hasPeers && hidesFailover ? { isFailoverHidden: true } : {}),
    namesLeader,
    quietMs: QUIET_MS,
    ...defined({ declared }),
    ...(isFromSettings && namesLeader ? { needsLeaderCut: true } : {}),
    adaptsBound: options.livenessBound === undefined && system.recoveryMs === undefined,
  };
}

/** The first statement about how long a failover takes. The user's word comes before the system's. */
function declaredTime(plan: Plan, options: Partial<TestOptions>, system: System): Timing['declared'] {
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
