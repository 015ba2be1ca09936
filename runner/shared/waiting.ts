import { NS_PER_S, realClock } from '../../src/time/clock.js';
import { notice, showProgress, type CliContext } from './context.js';
import { isLive } from './style.js';
import { printableLines } from './text.js';

const REDRAW_MS = 200;
/** The least time between two lines in a log. */
const PAUSE_NS = 10 * NS_PER_S;

/** Shorter waits are not worth a line in a run's log. */
const NOTABLE_MS = 500;

/** Returns a function that logs each notable wait once. Call it without a wait when the start is over. */
export function logWaits(log: (message: string) => void): (what?: string) => void {
  let latest: string | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isOver = false;
  return (what) => {
    isOver ||= what === undefined;
    if (what === latest) return;
    clearTimeout(timer);
    latest = what;
    const write = (): void => {
      try {
        log(`waiting for ${what?.replaceAll('\n', '; ')}`);
      } catch {
        // The disk may be full, which the run's next write reports.
      }
    };
    if (!isOver) timer = setTimeout(write, NOTABLE_MS).unref();
  };
}

/** Shows what a start without a run is waiting for: in one redrawn line on a terminal, or else now and then. */
export function showWaits(context: CliContext): Disposable & { readonly waiting: (what: string) => void } {
  const clock = realClock();
  let latest: string | undefined;
  let printed = { what: latest, atNs: 0 };
  const timer = setInterval(() => {
    if (latest === undefined) return;
    const line = printableLines(`${Math.round(clock.now() / NS_PER_S)} s · waiting for ${latest}`).join(' · ');
    if (isLive(context.environment, context.terminal)) return showProgress(context, line);
    if (latest === printed.what || clock.now() - printed.atNs < PAUSE_NS) return;
    printed = { what: latest, atNs: clock.now() };
    notice(context, line);
  }, REDRAW_MS).unref();
  return {
    waiting: (what) => void (latest = what),
    [Symbol.dispose]() {
      clearInterval(timer);
      if (latest !== undefined) showProgress(context, '');
    },
  };
}
