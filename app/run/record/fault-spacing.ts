import type { Generator, GeneratorContext, Next } from '../../../src/generator/index.js';
import { harmOf } from '../../../src/history/harm.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import { NS_PER_MS } from '../../../src/time/clock.js';

/** An outage of this length is no election any more, milliseconds. */
const OUTAGE_MS = 1500;
/** Faults that were held back come one by one within so long of the first success. */
const SPREAD_MS = 6000;

/**
 * The faults of a generator, but none that begins while the service has been down for long: a system that needs seconds
 * to start again would otherwise never be up while faults are at work, and the run would show nothing. `startNs`: when
 * the load began. If it is still down after `patienceMs`, when it had to be served again, faults begin for a while all
 * the same; then it has another chance.
 */
export function withBreathers(faults: Generator, patienceMs: number, startNs: number): Generator {
  return new Breather(faults, patienceMs, { servedNs: startNs, holds: 0, held: false, fromNs: 0 });
}

interface BreatherState {
  /**
   * When an operation last succeeded, or the load began if none has; nanoseconds of the run's clock, give or take a
   * tenth of an outage.
   */
  readonly servedNs: number;
  /** A fault waits for the end of an outage. */
  readonly held: boolean;
  readonly holds: number;
  /** No fault begins before. */
  readonly fromNs: number;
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
    const until = next.kind === 'op' && next.op.f === 'start' ? this.#heldUntil(context.time) : undefined;
    if (until !== undefined)
      return {
        kind: 'pending',
        until,
        rest: this.state.held ? this : new Breather(this.faults, this.patienceMs, { ...this.state, held: true }),
      };
    const rest =
      next.rest === this.faults && !this.state.held
        ? this
        : new Breather(next.rest, this.patienceMs, { ...this.state, held: false });
    return { ...next, rest };
  }

  update(context: GeneratorContext, event: Op): Generator {
    const { faults, patienceMs, state } = this;
    const updated = faults.update?.(context, event) ?? faults;
    const { servedNs, held, holds } = state;
    if (event.type !== 'ok' || !isClientOp(event) || event.time - servedNs <= (OUTAGE_MS / 10) * NS_PER_MS)
      return updated === faults ? this : new Breather(updated, patienceMs, state);
    const ended = held && event.time - servedNs > OUTAGE_MS * NS_PER_MS;
    const fromNs = ended ? event.time + context.at(1).draw(holds) * SPREAD_MS * NS_PER_MS : state.fromNs;
    return new Breather(updated, patienceMs, {
      ...state,
      servedNs: event.time,
      fromNs,
      holds: ended ? holds + 1 : holds,
    });
  }

  /** Undefined: a fault may begin now. */
  #heldUntil(nowNs: number): number | undefined {
    const { servedNs, fromNs } = this.state;
    if (nowNs < fromNs) return fromNs;
    const [outageNs, roundNs] = [OUTAGE_MS * NS_PER_MS, (OUTAGE_MS + this.patienceMs) * NS_PER_MS];
    const intoRoundNs = (nowNs - servedNs) % roundNs;
    return intoRoundNs > outageNs ? nowNs - intoRoundNs + roundNs : undefined;
  }
}

/**
 * Between two faults the service is there for so long; less in runs that are shorter than the usual 30 s. Milliseconds.
 */
const REST_MS = 1200;
const USUAL_MS = 30_000;
const MIN_REST_MS = 400;
/**
 * For every fault that a nemesis is ahead of the one with the fewest it lets the others go first for so long,
 * milliseconds.
 */
const COURTESY_MS = 300;

/** Whether a nemesis keeps programs from working. */
export function stopsPrograms({ needs }: Pick<Nemesis, 'needs'>): boolean {
  return harmOf({ needs }).part === 'programs';
}

export interface Turns {
  /** Of all nemeses that take turns, this one included. */
  readonly names: readonly string[];
  readonly timeMs: number;
  /** When the load began, nanoseconds of the run's clock. */
  readonly startNs: number;
  /** A service that does not come back is not waited for any longer, milliseconds. */
  readonly patienceMs: number;
}

/**
 * The faults of a nemesis that stops programs, where there is only one node: one at a time, each when the service has
 * been back for a while. All of them at their own pace would keep the node down, and the run would show nothing.
 */
export function inTurn(name: string, faults: Generator, turns: Turns): Generator {
  return new InTurn(name, faults, turns, { begun: new Map(), endedNs: turns.startNs, served: false });
}

interface TurnState {
  /** By nemesis. */
  readonly begun: ReadonlyMap<string, number>;
  /** Whose fault is in force. */
  readonly whose?: string | undefined;
  /** When the latest fault was over, or the load began. */
  readonly endedNs: number;
  /** Whether an operation has succeeded since. */
  readonly served: boolean;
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
    return {
      ...next,
      rest: next.rest === this.faults ? this : new InTurn(this.name, next.rest, this.turns, this.state),
    };
  }

  update(context: GeneratorContext, event: Op): Generator {
    const faults = this.faults.update?.(context, event) ?? this.faults;
    const state = after(this.state, event, this.turns.names);
    return faults === this.faults && state === this.state ? this : new InTurn(this.name, faults, this.turns, state);
  }

  #fromNs(): number {
    const { begun, endedNs, served } = this.state;
    const { names, timeMs, patienceMs } = this.turns;
    if (!served) return endedNs + patienceMs * NS_PER_MS;
    const ahead = (begun.get(this.name) ?? 0) - Math.min(...names.map((name) => begun.get(name) ?? 0));
    return (
      endedNs + (Math.max(MIN_REST_MS, Math.min(1, timeMs / USUAL_MS) * REST_MS) + ahead * COURTESY_MS) * NS_PER_MS
    );
  }
}

/** A fault is in force from the moment when it is asked for until its end is over. */
function after(state: TurnState, event: Op, names: readonly string[]): TurnState {
  if (event.type === 'ok' && !state.served && isClientOp(event)) return { ...state, served: true };
  const name = names.find((each) => event.process === `nemesis/${each}`);
  if (name === undefined) return state;
  if (event.f === 'start' && event.type === 'invoke')
    return { ...state, whose: name, begun: new Map(state.begun).set(name, (state.begun.get(name) ?? 0) + 1) };
  if (event.f === 'stop' && event.type !== 'invoke' && state.whose === name)
    return { ...state, whose: undefined, endedNs: event.time, served: false };
  return state;
}
