import { withRest } from '../../../src/generator/ask.js';
import type { Generator, GeneratorContext, Next } from '../../../src/generator/index.js';
import { harmOf } from '../../../src/history/harm.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import { NS_PER_MS } from '../../../src/time/clock.js';

/** A longer outage is more than an election. In milliseconds. */
const OUTAGE_MS = 1500;
/** Postponed faults are spread over this many milliseconds after the first success. */
const SPREAD_MS = 6000;

export interface Breathers {
  readonly patienceMs: number;
  /** The start of the load phase, in nanoseconds on the run's clock. */
  readonly startNs: number;
  /** A simulation spreads even the first fault of a nemesis, because a seed must keep its history. */
  readonly isSimulated: boolean;
}

/**
 * Postpones new faults during a long outage. Otherwise a system that takes seconds to restart would never be up, and
 * the run would show nothing. If it is still down after `patienceMs`, faults resume for a while and then pause again.
 */
export function withBreathers(faults: Generator, { patienceMs, startNs, isSimulated }: Breathers): Generator {
  return new Breather(faults, patienceMs, {
    servedNs: startNs,
    holds: 0,
    held: false,
    fromNs: 0,
    spreads: isSimulated,
  });
}

interface BreatherState {
  /**
   * The time of the last successful operation, or the start of the load phase. In nanoseconds on the run's clock,
   * accurate to a tenth of OUTAGE_MS.
   */
  readonly servedNs: number;
  /** Whether a fault is waiting for an outage to end. */
  readonly held: boolean;
  readonly holds: number;
  /** The earliest start of the next fault. */
  readonly fromNs: number;
  /**
   * Whether a postponed fault waits a little longer after the outage. The first fault of a nemesis does not, or the
   * other nemeses could begin the next outage before it, again and again.
   */
  readonly spreads: boolean;
}

class Breather implements Generator {
  constructor(
    private readonly faults: Generator,
    private readonly patienceMs: number,
    private readonly state: BreatherState,
  ) {}

  next(context: GeneratorContext): Next {
    const next = this.faults.next(context);
    if (next.kind === 'done') return next;
    const isStart = next.kind === 'op' && next.op.f === 'start';
    const until = isStart ? this.#heldUntil(context.time) : undefined;
    if (until !== undefined)
      return {
        kind: 'pending',
        until,
        rest: this.state.held ? this : new Breather(this.faults, this.patienceMs, { ...this.state, held: true }),
      };
    const spreads = this.state.spreads || isStart;
    const isUnchanged = next.rest === this.faults && !this.state.held && spreads === this.state.spreads;
    if (isUnchanged) return withRest(next, this);
    return withRest(next, new Breather(next.rest, this.patienceMs, { ...this.state, held: false, spreads }));
  }

  update(context: GeneratorContext, event: Op): Generator {
    const { faults, patienceMs, state } = this;
    const updated = faults.update?.(context, event) ?? faults;
    const { servedNs, held, holds, spreads } = state;
    if (event.type !== 'ok' || !isClientOp(event) || event.time - servedNs <= (OUTAGE_MS / 10) * NS_PER_MS)
      return updated === faults ? this : new Breather(updated, patienceMs, state);
    const ended = held && spreads && event.time - servedNs > OUTAGE_MS * NS_PER_MS;
    const fromNs = ended ? event.time + context.at(1).draw(holds) * SPREAD_MS * NS_PER_MS : state.fromNs;
    return new Breather(updated, patienceMs, {
      ...state,
      servedNs: event.time,
      fromNs,
      holds: ended ? holds + 1 : holds,
    });
  }

  /** Returns undefined if a fault may start now. */
  #heldUntil(nowNs: number): number | undefined {
    const { servedNs, fromNs } = this.state;
    if (nowNs < fromNs) return fromNs;
    const outageNs = OUTAGE_MS * NS_PER_MS;
    const roundNs = (OUTAGE_MS + this.patienceMs) * NS_PER_MS;
    const intoRoundNs = (nowNs - servedNs) % roundNs;
    return intoRoundNs > outageNs ? nowNs - intoRoundNs + roundNs : undefined;
  }
}

/** The pause between two faults, in milliseconds. It is scaled down for runs shorter than the usual 30 s. */
const REST_MS = 1200;
const USUAL_MS = 30_000;
const MIN_REST_MS = 400;
/** A nemesis waits this many extra milliseconds for each fault by which it leads the least active one. */
const COURTESY_MS = 300;

/** Whether a nemesis stops or pauses programs. */
export function stopsPrograms({ needs }: Pick<Nemesis, 'needs'>): boolean {
  return harmOf({ needs }).part === 'programs';
}

export interface Turns {
  /** All nemeses that take turns, including this one. */
  readonly names: readonly string[];
  readonly timeMs: number;
  /** The start of the load phase, in nanoseconds on the run's clock. */
  readonly startNs: number;
  /** Maximum time to wait for the service to recover, in milliseconds. */
  readonly patienceMs: number;
}

/**
 * Makes nemeses that stop programs take turns on a single-node cluster. Each fault waits until the service has
 * recovered. At their own pace, they would keep the node down and the run would show nothing.
 */
export function inTurn(name: string, faults: Generator, turns: Turns): Generator {
  return new InTurn(name, faults, turns, { begun: new Map(), endedNs: turns.startNs });
}

interface TurnState {
  /** The number of faults started by each nemesis. */
  readonly begun: ReadonlyMap<string, number>;
  /** The nemesis whose fault is active. */
  readonly whose?: string | undefined;
  /** The end of the latest fault, or the start of the load phase. */
  readonly endedNs: number;
  /** The first success of an operation since then. */
  readonly servedNs?: number | undefined;
}

class InTurn implements Generator {
  constructor(
    private readonly name: string,
    private readonly faults: Generator,
    private readonly turns: Turns,
    private readonly state: TurnState,
  ) {}

  next(context: GeneratorContext): Next {
    const next = this.faults.next(context);
    if (next.kind === 'done') return next;
    if (next.kind === 'op' && next.op.f === 'start') {
      if (this.state.whose !== undefined) return { kind: 'pending', rest: this };
      const until = this.#fromNs();
      if (until > context.time) return { kind: 'pending', until, rest: this };
    }
    return withRest(next, next.rest === this.faults ? this : new InTurn(this.name, next.rest, this.turns, this.state));
  }

  update(context: GeneratorContext, event: Op): Generator {
    const faults = this.faults.update?.(context, event) ?? this.faults;
    const state = after(this.state, event, this.turns.names);
    return faults === this.faults && state === this.state ? this : new InTurn(this.name, faults, this.turns, state);
  }

  #fromNs(): number {
    const { begun, endedNs, servedNs } = this.state;
    const { names, timeMs, patienceMs } = this.turns;
    if (servedNs === undefined) return endedNs + patienceMs * NS_PER_MS;
    const restMs = Math.max(MIN_REST_MS, Math.min(1, timeMs / USUAL_MS) * REST_MS);
    const freeNs = Math.max(endedNs + restMs * NS_PER_MS, servedNs);
    const ahead = (begun.get(this.name) ?? 0) - Math.min(...names.map((name) => begun.get(name) ?? 0));
    return freeNs + ahead * COURTESY_MS * NS_PER_MS;
  }
}

/** Applies an event. A fault is active from the invocation of its start to the completion of its stop. */
function after(state: TurnState, event: Op, names: readonly string[]): TurnState {
  if (event.type === 'ok' && state.servedNs === undefined && isClientOp(event))
    return { ...state, servedNs: event.time };
  const name = names.find((each) => event.process === `nemesis/${each}`);
  if (name === undefined) return state;
  if (event.f === 'start' && event.type === 'invoke')
    return { ...state, whose: name, begun: new Map(state.begun).set(name, (state.begun.get(name) ?? 0) + 1) };
  if (event.f === 'stop' && event.type !== 'invoke' && state.whose === name)
    return { ...state, whose: undefined, endedNs: event.time, servedNs: undefined };
  return state;
}
