import { PATIENCE_MS, recoveryLimitMs } from '../src/plugin/limits.js';
import type { System } from '../src/plugin/system.js';
import { QUIET_MS } from '../runner/store/timing.js';

/**
 * Faults outlast `detectionMs` so that a silent node is noticed. A system that bears no partitions gets no such faults,
 * and a stopped program closes its connections. A timeout of minutes then only adds to the time for recovery, and
 * the rounds measure how long a failover takes.
 */
export function withoutNeedlessDetection(system: System): System {
  const { detectionMs = 0, ...others } = system;
  if (system.unbearable?.['partition'] === undefined || detectionMs <= QUIET_MS) return system;
  const afterwardMs = Math.max(recoveryLimitMs(system), system.recoveryMs ?? PATIENCE_MS);
  return { ...others, recoveryMs: detectionMs + afterwardMs };
}
