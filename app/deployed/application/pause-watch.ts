/** Lets the load follow the pause that outlasts an application's leases. */
import { z } from 'zod';
import { DONE, earlier } from '../../../src/generator/ask.js';
import * as gen from '../../../src/generator/index.js';
import type { Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';

/** The pause is this much longer than the lease. In that time, the other replicas change the data. */
export const AFTER_LEASE_MS = 5000;

const POLL_NS = 50 * NS_PER_MS;

/** The start of the jam before such a pause. No other jam has `leaseMs`. */
const JAM = z.object({
  /** The replicas of the service. The first is the target. */
  order: z.array(z.string()),
  leadMs: z.number(),
  delayMs: z.number(),
  slowMs: z.number(),
  leaseMs: z.number(),
});

/** A pause and its jam. The fields change as the faults go on. */
export interface Pause extends Readonly<z.infer<typeof JAM>> {
  /** When the replica's links become slow. */
  readonly slowNs: number;
  /** When the replica was paused. */
  pausedNs?: number;
  isOver: boolean;
}

export class PauseWatch {
  #latest: Pause | undefined;
  #coming: Pause | undefined;

  get isPauseComing(): boolean {
    return this.#coming !== undefined;
  }

  /** Returns each pause once. */
  take(): Pause | undefined {
    const pause = this.#coming;
    this.#coming = undefined;
    return pause;
  }

  observe(event: Op): void {
    if (event.type === 'invoke') this.#noteJam(event);
    else if (this.#latest?.isOver === false) advance(this.#latest, event);
  }

  #noteJam({ value, time }: Op): void {
    const { data: jam } = JAM.safeParse(value);
    if (jam === undefined) return;
    this.#latest = { ...jam, slowNs: time + jam.leadMs * NS_PER_MS, isOver: false };
    this.#coming = this.#latest;
  }
}

function advance(pause: Pause, { process, f, time }: Op): void {
  const isOfPause = process === gen.nemesisThread('pause');
  if (f === 'start' && isOfPause) pause.pausedNs = time;
  // If the jam ends first, no pause follows it.
  if (f === 'stop' && (isOfPause || pause.pausedNs === undefined)) pause.isOver = true;
}

/** Ends a generator as soon as the condition holds. It polls, because a fault does not wake the clients. */
export function until(isOver: (timeNs: number) => boolean, calls: gen.Generator): gen.Generator {
  return {
    next(context) {
      const next = isOver(context.time) ? DONE : gen.ask(calls, context);
      if (next.kind === 'done') return next;
      const rest = until(isOver, next.rest);
      return next.kind === 'op' ? { ...next, rest } : gen.pending(rest, earlier(next.until, context.time + POLL_NS));
    },
    update: (context, event) => until(isOver, gen.tell(calls, context, event)),
  };
}

export function waitUntil(isOver: (timeNs: number) => boolean): gen.Generator {
  const idle: gen.Generator = { next: () => gen.pending(idle) };
  return until(isOver, idle);
}
