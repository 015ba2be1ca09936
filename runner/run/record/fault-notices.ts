/** Lets a workload get ready for the faults that no round plays. See `Workload.beforeFault`. */
import { ask, pending } from '../../../src/generator/ask.js';
import type { Generator } from '../../../src/generator/index.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { StoredTimedFault } from '../../store/schema.js';
import { gated } from './gates.js';
import type { Recording } from './recording.js';

const MOST_NOTICE_MS = 15_000;
const POLL_MS = 50;

/** Makes every second fault of an independent nemesis wait for the workload. The others meet its usual load. */
export function whenLoadIsReady(nemesis: string, faults: Generator, recording: Recording): Generator {
  const { parts, run, activity, loadOver } = recording;
  const { beforeFault } = parts.workload;
  if (beforeFault === undefined) return faults;
  let starts = 0;
  let dueNs = -Infinity;
  let isWaiting = false;
  const prepare = async (value: unknown): Promise<void> => {
    isWaiting = true;
    await beforeFault({ nemesis, f: 'start', value, isFirst: activity.isQuiet }, run, loadOver).catch(() => undefined);
    isWaiting = false;
  };
  return gated(faults, (inner, context) => {
    const next = ask(inner, context);
    if (next.kind !== 'op' || next.op.f !== 'start') return next;
    // The same fault is offered again until it has started.
    if (starts === 0 || activity.hasStartedSince(nemesis, dueNs)) {
      dueNs = context.time;
      if (starts++ % 2 === 0) void prepare(next.op.value);
    }
    return isWaiting ? pending(inner, context.time + POLL_MS * NS_PER_MS) : next;
  });
}

/** Gives notice of each fault of a script that begins while no other is in force. Such a fault does not wait. */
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
