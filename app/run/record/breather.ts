import type { Generator, GeneratorContext, Next } from '../../../src/generator/index.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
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

interface State {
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
    private readonly state: State,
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
