import { faultsOf } from '../../../src/history/faults.js';
import type { History } from '../../../src/history/history.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { StoredFault } from '../../store/schema.js';

/** The faults of a history as `results.json` lists them. */
export function faultsIn(history: History): readonly StoredFault[] {
  return faultsOf(history).faults.map(({ nemesis, kind, targets, from, to, effect, healed, details }) => {
    const { by, interval } = details;
    const [first, last]: readonly unknown[] = Array.isArray(interval) ? (interval as unknown[]) : [];
    const hasInterval = typeof first === 'number' && typeof last === 'number';
    return {
      nemesis,
      kind,
      targets: [...targets],
      fromMs: from / NS_PER_MS,
      toMs: to === Infinity ? null : to / NS_PER_MS,
      ...(typeof by === 'string' ? { by } : {}),
      ...(hasInterval ? { appliedMs: [first / NS_PER_MS, last / NS_PER_MS] as const } : {}),
      ...(effect === undefined ? {} : { effect }),
      ...(healed === undefined ? {} : { healed }),
    };
  });
}
