/** The generator of one round: it decides when each call leaves. */
import * as gen from '../../../src/generator/index.js';
import type { Op } from '../../../src/history/op.js';
import type { Random } from '../../../src/random/random.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { NO_RESPONSE } from './exchange.js';
import { READ, SETUP, type Test } from './file.js';
import type { PlannedCall, Script } from './script.js';

/** The calls of a volley may leave up to this many milliseconds apart, because some races need a head start. */
const SPREADS_MS = [0, 0, 0, 2, 6];
/**
 * If a call hangs, the next volley leaves after one of these times, and each further one waits three times as long. So
 * other clients arrive both before and after a lock of the hanging call has expired.
 */
const PATIENCES_MS = [100, 250, 600];
const PATIENCE_GROWTH = 3;
/** A call does not hang until it has taken this multiple of the usual time. */
const HANGING = 5;
/** The pause after a call that found its service down. */
const DOWN_NS = 100 * NS_PER_MS;
/** A round with this many unknown outcomes ends, because nearly any answer would fit it. */
const MAX_UNKNOWN = 4;

interface Step extends PlannedCall {
  /** `together`: with the previous call. `after`: once the earlier calls have ended or hang. `alone`: once all ended. */
  readonly start: 'together' | 'after' | 'alone';
  /** The least time since the previous call left. */
  readonly gapNs: number;
}

interface Progress {
  /** The invocations of the open calls, oldest first. */
  readonly open: readonly Op[];
  readonly ended: number;
  readonly unknown: number;
  readonly lastLeftNs: number;
  readonly restsUntilNs: number;
  readonly isUnprepared: boolean;
}

/** A round that is about to be played. */
export interface Turn {
  readonly test: Test;
  readonly key: string;
  readonly script: Script;
  /** How long a call of this test usually takes. */
  readonly usualNs: number;
  readonly random: Random;
}

/** The calls of a round. `callGapNs` is the mean time between two calls that the rate allows. */
export function play({ test, key, script, usualNs, random }: Turn, callGapNs: number): gen.Generator {
  const steps = stepsOf(test, script, callGapNs, random);
  const patienceNs = Math.max(random.pick(PATIENCES_MS) * NS_PER_MS, HANGING * usualNs);
  const initial: Progress = { open: [], ended: 0, unknown: 0, lastLeftNs: 0, restsUntilNs: 0, isUnprepared: false };
  const rounds = gen.withState(initial, advanced, (progress, _context, begun) => {
    const isIdle = progress.ended === begun;
    const step = nextStep(steps, progress, begun);
    if (step === undefined) return isIdle ? undefined : 'pending';
    const call = { f: step.f, value: step.value, key };
    if (step.start === 'together') return { ...call, time: progress.lastLeftNs + step.gapNs };
    const dueNs = Math.max(progress.lastLeftNs + step.gapNs, progress.restsUntilNs);
    if (isIdle) return { ...call, time: dueNs };
    const [oldest] = progress.open;
    if (step.start === 'alone' || oldest === undefined || oldest.f === SETUP) return 'pending';
    const waitNs = Math.max(patienceNs, PATIENCE_GROWTH * (progress.lastLeftNs - oldest.time));
    return { ...call, time: Math.max(oldest.time + waitNs, dueNs) };
  });
  return gen.concat(gen.sleep(callGapNs / NS_PER_MS), rounds);
}

function stepsOf(test: Test, script: Script, callGapNs: number, random: Random): readonly Step[] {
  const alone = (f: string): Step => ({ f, value: null, start: 'alone', gapNs: callGapNs });
  const volleys = script.flatMap((volley) => {
    const spreadNs = random.pick(SPREADS_MS) * NS_PER_MS;
    return volley.map((call, i): Step => {
      if (i === 0) return { ...call, start: 'after', gapNs: volley.length * callGapNs };
      return { ...call, start: 'together', gapNs: Math.round(random.float() * spreadNs) };
    });
  });
  return [...(test.setup ? [alone(SETUP)] : []), ...volleys, ...(test.read ? [alone(READ)] : [])];
}

function nextStep(steps: readonly Step[], { isUnprepared, unknown }: Progress, begun: number): Step | undefined {
  return isUnprepared || unknown >= MAX_UNKNOWN ? undefined : steps[begun];
}

function advanced(progress: Progress, event: Op): Progress {
  const { open, ended, unknown, isUnprepared } = progress;
  if (event.type === 'invoke') return { ...progress, open: [...open, event], lastLeftNs: event.time };
  return {
    ...progress,
    open: open.filter(({ process }) => process !== event.process),
    ended: ended + 1,
    ...(event.error?.code === NO_RESPONSE && { restsUntilNs: event.time + DOWN_NS }),
    unknown: unknown + Number(event.type === 'info' && event.f !== READ),
    isUnprepared: isUnprepared || (event.f === SETUP && event.type !== 'ok'),
  };
}
