/** The generator of one round: it decides when each call leaves. */
import * as gen from '../../src/generator/index.js';
import type { Op } from '../../src/history/op.js';
import type { Random } from '../../src/random/random.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { NO_RESPONSE } from '../requests/exchange.js';
import { isCompared, READ, SETUP, type Test } from '../file.js';
import type { PlannedCall } from '../round.js';
import { CLIENTS, type Script } from './script.js';

/** Some races need a head start, so the calls of a volley may leave apart, by up to this share of a call's length. */
const SPREADS = [0, 0, 0.3, 1];
const MAX_SPREAD_NS = 200 * NS_PER_MS;
/** A call hangs once it has taken this long, and this multiple of the time without faults. */
const HANGING = { ms: 100, multiple: 5 };
/**
 * While a call hangs, the round goes on without it, in ever longer intervals and with spare actions if need be. So
 * other clients arrive both before and after a lock of that call has expired.
 */
const MEANWHILE = { growth: 1.6, spareActions: 10 };
/** If a whole database hangs, so does each call. The round's last client is then kept back for one of these times. */
const LAST_CLIENT_MS = [1200, 1200, 3200];
/** The pause after a call that found its service down. */
const DOWN_NS = 100 * NS_PER_MS;
/** A round with this many unknown outcomes ends, because nearly any answer would fit it. */
const MAX_UNKNOWN = 4;

/** A round that is about to be played. */
export interface Turn {
  readonly test: Test;
  readonly key: string;
  readonly script: Script;
  /** How long a call of this test has taken lately, and in its quickest round. */
  readonly recentNs: number;
  readonly quickestNs: number;
  readonly random: Random;
}

interface Step extends PlannedCall {
  /** Set if it leaves with the previous call. Otherwise it waits until the earlier calls have ended or hang. */
  readonly joins?: true;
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

type Patience = Readonly<Record<'hangingNs' | 'lastClientNs', number>>;

const START: Progress = { open: [], ended: 0, unknown: 0, lastLeftNs: 0, restsUntilNs: 0, isUnprepared: false };

/** The calls of a round. `callGapNs` is the mean time between two calls that the rate allows. */
export function play(turn: Turn, callGapNs: number): gen.Generator {
  const { test, key, quickestNs, random } = turn;
  const planned = plannedSteps(turn, callGapNs);
  // Each further call that overlaps would multiply the serial orders of the round.
  const keepsToScript = isCompared(test);
  const steps = keepsToScript ? planned : [...planned, ...spareSteps(turn, callGapNs)];
  const patience = {
    hangingNs: keepsToScript ? Infinity : Math.max(HANGING.ms * NS_PER_MS, HANGING.multiple * quickestNs),
    lastClientNs: random.pick(LAST_CLIENT_MS) * NS_PER_MS,
  };
  const calls = gen.withState(START, advanced, (progress, _context, begun) => {
    const isIdle = progress.ended === begun;
    const step = progress.isUnprepared || progress.unknown >= MAX_UNKNOWN ? undefined : steps[begun];
    if (isIdle && (step === undefined || begun >= planned.length)) return undefined;
    const time = step && dueNs(step, progress, isIdle, patience);
    return step === undefined || time === undefined ? 'pending' : { f: step.f, value: step.value, key, time };
  });
  const pause = gen.sleep(callGapNs / NS_PER_MS);
  const lastRead = test.read === undefined ? [] : [pause, { f: READ, key }];
  return gen.concat(pause, calls, ...lastRead, gen.synchronize(gen.concat()));
}

function plannedSteps({ test, script, recentNs, random }: Turn, callGapNs: number): readonly Step[] {
  const volleys = script.flatMap((volley) => {
    const spreadNs = random.pick(SPREADS) * Math.min(recentNs, MAX_SPREAD_NS);
    return volley.map((call, i): Step => {
      if (i === 0) return { ...call, gapNs: volley.length * callGapNs };
      return { ...call, joins: true, gapNs: Math.round(random.float() * spreadNs) };
    });
  });
  return test.setup === undefined ? volleys : [{ f: SETUP, value: null, gapNs: 0 }, ...volleys];
}

function spareSteps({ test, script, random }: Turn, gapNs: number): readonly Step[] {
  const firstN = Math.max(0, ...script.flat().map(({ value }) => value ?? 0)) + 1;
  const actions = Object.keys(test.actions);
  return Array.from({ length: MEANWHILE.spareActions }, (_, i) => ({
    f: random.pick(actions),
    value: firstN + i,
    gapNs,
  }));
}

/** When a step may leave. Undefined if it must wait for a call to end. */
function dueNs(step: Step, progress: Progress, isIdle: boolean, patience: Patience): number | undefined {
  const { open, lastLeftNs, restsUntilNs } = progress;
  const [oldest] = open;
  const ageNs = oldest === undefined ? 0 : lastLeftNs - oldest.time;
  if (step.joins && ageNs < patience.hangingNs) return lastLeftNs + step.gapNs;
  const pacedNs = Math.max(lastLeftNs + step.gapNs, restsUntilNs);
  if (isIdle) return pacedNs;
  if (oldest === undefined || oldest.f === SETUP || patience.hangingNs === Infinity) return undefined;
  const leastNs = open.length === CLIENTS - 1 ? patience.lastClientNs : 0;
  const waitNs = Math.max(patience.hangingNs, leastNs, MEANWHILE.growth * ageNs);
  return Math.max(pacedNs, oldest.time + Math.round(waitNs));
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
