import type { Clock } from '../../../src/time/clock.js';
import { liveView } from '../pages/live.js';
import type { RunPlace } from '../inside.js';
import type { LiveRun } from './live-run.js';
import { progressOf } from './progress.js';

/** The polling interval in milliseconds. */
const POLL_MS = 500;
/** How long to wait for the report after the results appear, in milliseconds. */
const REPORT_MS = 20_000;

/**
 * Streams a run as server-sent events: `state` (the view's HTML as a JSON string) whenever the view changes, and
 * finally `end`. The history is read only as fast as the client consumes events.
 */
export function liveEvents(
  place: RunPlace,
  live: LiveRun,
  clock: Clock,
  signal: AbortSignal,
): ReadableStream<Uint8Array> {
  const gone = new AbortController();
  const either = AbortSignal.any([signal, gone.signal]);
  const views = viewsOf(place, live, clock, either);
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      const { done, value } = await views.next().catch((error: unknown) => {
        if (either.aborted) return { done: true, value: undefined } as const;
        throw error;
      });
      if (done !== true) controller.enqueue(Buffer.from(value));
      else if (!gone.signal.aborted) controller.close();
    },
    cancel() {
      gone.abort();
    },
  });
}

async function* viewsOf(
  place: RunPlace,
  live: LiveRun,
  clock: Clock,
  signal: AbortSignal,
): AsyncGenerator<string, undefined> {
  let shown = '';
  let resultsSince: number | undefined;
  for (;;) {
    signal.throwIfAborted();
    const progress = progressOf(place.path);
    await live.update();
    const view = liveView(place, live, progress).text;
    if (view !== shown) yield event('state', view);
    shown = view;
    if (progress.kind === 'ended') resultsSince ??= clock.now();
    const waited = resultsSince !== undefined && clock.now() - resultsSince > REPORT_MS * 1e6;
    if (!live.behind && (progress.kind === 'ended' ? progress.report || waited : progress.kind !== 'running')) break;
    if (!live.behind) await clock.sleep(POLL_MS, signal);
  }
  yield event('end', '');
  return undefined;
}

/** JSON keeps the text on one line. */
function event(name: string, text: string): string {
  return `event: ${name}\ndata: ${JSON.stringify(text)}\n\n`;
}
