import type { PowerLoss, PowerRecord } from '../../src/internal.js';

/** The moments of a cut, in order, on the run's clock. */
interface CutTimes {
  /** The fault began. */
  readonly beganNs: number;
  /** The node was about to be killed. This counts as the moment of the power failure. */
  readonly cutNs: number;
  /** Its cache was asked to take back what was not synced, and it answered. */
  readonly askedNs: number;
  readonly answeredNs: number;
}

/** A cache counts ages from its own cut, which follows the kill. The record counts them from the kill. */
export function recordOf({ delays, ...loss }: PowerLoss, times: CutTimes): PowerRecord {
  const { beganNs, cutNs, askedNs, answeredNs } = times;
  const earliestMs = (askedNs - cutNs) / 1e6 + (delays?.beforeMs ?? 0);
  const latestMs = (answeredNs - cutNs) / 1e6 - (delays?.afterMs ?? 0);
  const age = (ms: number): number => rounded(Math.max(0, ms - latestMs));
  const optionalAge = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : age(ms));
  return {
    ...loss,
    files: loss.files.map((file) => ({
      ...file,
      syncedAgoMs: optionalAge(file.syncedAgoMs),
      changedAgoMs: optionalAge(file.changedAgoMs),
    })),
    namesAgoMs: optionalAge(loss.namesAgoMs),
    idleMs: loss.idleMs && Object.fromEntries(Object.entries(loss.idleMs).map(([path, ms]) => [path, age(ms)])),
    durable: loss.durable?.map((file) => ({ ...file, agoMs: age(file.agoMs) })),
    cutAfterMs: Math.round((cutNs - beganNs) / 1e6),
    cutAtNs: cutNs,
    errorMs: rounded(latestMs - earliestMs),
  };
}

/** To the microsecond. */
function rounded(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
