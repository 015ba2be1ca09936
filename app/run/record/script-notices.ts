/** Tells a workload of the faults of a script ahead of time. Unlike those of rounds, they do not wait for it. */
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { StoredTimedFault } from '../../store/schema.js';
import type { Recording } from './recording.js';

const MOST_NOTICE_MS = 15_000;
const POLL_MS = 50;

/** Gives notice of each fault that begins while no other is in force, until the result is disposed. */
export function giveNotice({ plan, parts, run, activity, loadOver }: Recording, startNs: number): Disposable {
  const { beforeFault } = parts.workload;
  const faults = beforeFault === undefined ? [] : (plan.script?.faults ?? []);
  const over = new AbortController();
  const signal = AbortSignal.any([over.signal, loadOver]);
  const announce = async ({ nemesis, value, atMs }: StoredTimedFault, noticeMs: number): Promise<void> => {
    const atNs = startNs + Math.round(atMs * NS_PER_MS);
    await run.clock.sleep(noticeMs, signal);
    // A node that was killed may still be starting.
    while (!activity.isQuiet) await run.clock.sleep(POLL_MS, signal);
    if (run.clock.now() > atNs) return;
    await beforeFault?.({ nemesis, f: 'start', value, isFirst: true, atNs }, run, signal);
  };
  for (const fault of faults) {
    const noticeMs = noticeMsOf(fault, faults);
    if (noticeMs <= fault.atMs) announce(fault, noticeMs).catch(() => undefined);
  }
  return { [Symbol.dispose]: () => over.abort(new Error('the load has ended')) };
}

/** The notice comes after all earlier faults, and leaves at least half of the load before it alone. */
function noticeMsOf({ atMs }: StoredTimedFault, faults: readonly StoredTimedFault[]): number {
  const earlier = faults.filter((other) => other.atMs < atMs).map(({ untilMs }) => untilMs);
  return Math.max(atMs - MOST_NOTICE_MS, atMs / 2, ...earlier);
}
