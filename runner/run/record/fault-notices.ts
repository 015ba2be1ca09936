/** Lets a workload get ready for the faults of a script. See `Workload.beforeFault`. */
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { TimedStep } from '../../store/schema.js';
import { scriptedSteps } from '../../store/script.js';
import type { Recording } from './recording.js';

const MOST_NOTICE_MS = 15_000;
const POLL_MS = 50;

/**
 * Gives notice of each fault that begins while no other is in force. Such a fault does not wait. Call it when the
 * script starts.
 */
export function giveNotice({ plan, parts, run, activity, loadOver }: Recording): Disposable {
  const { beforeFault } = parts.workload;
  const steps = beforeFault === undefined ? [] : scriptedSteps(plan);
  const startNs = run.clock.now();
  const over = new AbortController();
  const signal = AbortSignal.any([over.signal, loadOver]);
  const announce = async ({ fault: nemesis, value, from }: TimedStep, noticeMs: number): Promise<void> => {
    const atNs = startNs + Math.round(from.atMs * NS_PER_MS);
    await run.clock.sleep(noticeMs, signal);
    // A node that was killed may still be starting.
    while (!activity.isQuiet) await run.clock.sleep(POLL_MS, signal);
    if (run.clock.now() > atNs) return;
    await beforeFault?.({ nemesis, f: 'start', value, isFirst: true, atNs }, run, signal);
  };
  for (const step of steps) {
    const noticeMs = noticeMsOf(step, steps);
    if (noticeMs <= step.from.atMs) announce(step, noticeMs).catch(() => undefined);
  }
  return { [Symbol.dispose]: () => over.abort(new Error('the script has ended')) };
}

/** The notice comes after all earlier faults, and leaves at least half of the load before it alone. */
function noticeMsOf({ from: { atMs } }: TimedStep, steps: readonly TimedStep[]): number {
  const earlier = steps.filter(({ from }) => from.atMs < atMs).map(({ to }) => to.atMs);
  return Math.max(atMs - MOST_NOTICE_MS, atMs / 2, ...earlier);
}
