import type { Capability } from '../../../src/control/capability.js';
import type { Generator, GeneratorContext, Next } from '../../../src/generator/index.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';

/**
 * Between two faults the service is there for so long; less in runs that are shorter than the usual 30 s. Milliseconds.
 */
const REST_MS = 1200;
const USUAL_MS = 30_000;
const LEAST_REST_MS = 400;
/**
 * For every fault that a nemesis is ahead of the one with the fewest it lets the others go first for so long,
 * milliseconds.
 */
const COURTESY_MS = 300;

const STOPPING: readonly Capability[] = ['kill', 'pause', 'terminate', 'out-of-memory', 'power-loss'];

/** Whether a nemesis keeps programs from working. */
export function stopsPrograms({ needs }: Pick<Nemesis, 'needs'>): boolean {
  return needs.some((capability) => STOPPING.includes(capability));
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

interface State {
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
    private readonly state: State,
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
      endedNs + (Math.max(LEAST_REST_MS, Math.min(1, timeMs / USUAL_MS) * REST_MS) + ahead * COURTESY_MS) * NS_PER_MS
    );
  }
}

/** A fault is in force from the moment when it is asked for until its end is over. */
function after(state: State, event: Op, names: readonly string[]): State {
  if (event.type === 'ok' && !state.served && isClientOp(event)) return { ...state, served: true };
  const name = names.find((each) => event.process === `nemesis/${each}`);
  if (name === undefined) return state;
  if (event.f === 'start' && event.type === 'invoke')
    return { ...state, whose: name, begun: new Map(state.begun).set(name, (state.begun.get(name) ?? 0) + 1) };
  if (event.f === 'stop' && event.type !== 'invoke' && state.whose === name)
    return { ...state, whose: undefined, endedNs: event.time, served: false };
  return state;
}
