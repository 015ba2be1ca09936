import { orderOf } from './order-of.js';
import type { Tied, Ties } from './ties.js';

/** The times and clients of whole operations, by row. */
export interface CallColumns {
  readonly start: Float64Array;
  /** Infinity for a call that never returned. */
  readonly end: Float64Array;
  /** A number below `clients`, or a negative one if the client is unknown. */
  readonly client: Int32Array;
  readonly clients: number;
}

type TiedEvent = Tied & { readonly event: number };

const ROUNDS = [true, false] as const;

/** Puts the starts and ends of calls in order, as 2 * row and 2 * row + 1. A call that never returned has no end. */
export function callOrder(calls: CallColumns, ties: Ties): Int32Array {
  const { start, end } = calls;
  const size = start.length;
  const byStart = orderOf(start);
  const byEnd = orderOf(end, byStart.slice());
  const events = new Int32Array(2 * size);
  let instants: Instants | undefined;
  let count = 0;
  let begun = 0;
  for (let ended = 0; ended < size;) {
    const time = end[byEnd[ended] as number] as number;
    while (begun < size && (start[byStart[begun] as number] as number) < time)
      events[count++] = 2 * (byStart[begun++] as number);
    if (time === Infinity) break;
    const firstStart = begun;
    const firstEnd = ended;
    while (begun < size && start[byStart[begun] as number] === time) begun++;
    while (ended < size && end[byEnd[ended] as number] === time) ended++;
    instants ??= begun > firstStart ? new Instants(calls, byStart, byEnd, ties) : undefined;
    if (instants?.isLoneHandover(firstStart, begun, firstEnd, ended) === true) {
      events[count++] = 2 * (byEnd[firstEnd] as number) + 1;
      events[count++] = 2 * (byStart[firstStart] as number);
      continue;
    }
    const tied = begun > firstStart ? instants?.ordered(time, firstStart, begun, firstEnd, ended) : undefined;
    if (tied !== undefined) {
      for (const { event } of tied) events[count++] = event;
      continue;
    }
    for (let n = firstStart; n < begun; n++) events[count++] = 2 * (byStart[n] as number);
    for (let n = firstEnd; n < ended; n++) events[count++] = 2 * (byEnd[n] as number) + 1;
  }
  if (instants !== undefined) ties.noteEqualTimes();
  return events.subarray(0, count);
}

/**
 * Finds the order of a client's events at one time: it ends an earlier call, makes those that take no time, and begins
 * a longer one. A call that never returned may have failed at once, so it counts among those that take no time.
 */
class Instants {
  readonly #calls: CallColumns;
  readonly #byStart: Int32Array;
  readonly #byEnd: Int32Array;
  readonly #ties: Ties;
  /** By client, 1 if its calls overlap even where their times differ. They have no order then. */
  #parallel: Uint8Array | undefined;
  /** By client, when it last ended an earlier call, and when it last made one and two that took no time. */
  readonly #endedAt: Float64Array;
  readonly #briefAt: Float64Array;
  readonly #twiceAt: Float64Array;

  constructor(calls: CallColumns, byStart: Int32Array, byEnd: Int32Array, ties: Ties) {
    this.#calls = calls;
    this.#byStart = byStart;
    this.#byEnd = byEnd;
    this.#ties = ties;
    this.#endedAt = new Float64Array(calls.clients).fill(NaN);
    this.#briefAt = this.#endedAt.slice();
    this.#twiceAt = this.#endedAt.slice();
  }

  /** Whether all that happens is that one client ends an earlier call and begins its next. That leaves no choice. */
  isLoneHandover(firstStart: number, begun: number, firstEnd: number, ended: number): boolean {
    if (begun - firstStart !== 1 || ended - firstEnd !== 1) return false;
    const starting = this.#byStart[firstStart] as number;
    const ending = this.#byEnd[firstEnd] as number;
    const client = this.#calls.client[starting] as number;
    return starting !== ending && client >= 0 && client === this.#calls.client[ending] && this.#isSequential(client);
  }

  /** Takes the ranges of the starts and ends at this time. Returns undefined if all starts come before all ends. */
  ordered(time: number, firstStart: number, begun: number, firstEnd: number, ended: number): TiedEvent[] | undefined {
    const { start } = this.#calls;
    for (let n = firstEnd; n < ended; n++) this.#noteEnd(this.#byEnd[n] as number, time);
    let hasHandover = false;
    for (let n = firstStart; n < begun; n++) hasHandover ||= this.#stageOf(this.#byStart[n] as number, time) > 0;
    if (!hasHandover) return undefined;

    const events: TiedEvent[] = [];
    // Each client's events come in their order if the calls that take no time stand between the others.
    for (const isFirstRound of ROUNDS) {
      for (let n = firstEnd; n < ended; n++) {
        const row = this.#byEnd[n] as number;
        if ((start[row] !== time) === isFirstRound) events.push(this.#tied(row, false, time));
      }
      for (let n = firstStart; n < begun; n++) {
        const row = this.#byStart[n] as number;
        if (this.#isLonger(row, time) !== isFirstRound) events.push(this.#tied(row, true, time));
      }
    }
    return this.#ties.ordered(events);
  }

  #tied(row: number, isInvoke: boolean, time: number): TiedEvent {
    const { start, client } = this.#calls;
    const stage = start[row] === time ? this.#stageOf(row, time) : 0;
    return { client: client[row] as number, isInvoke, stage, event: isInvoke ? 2 * row : 2 * row + 1 };
  }

  #noteEnd(row: number, time: number): void {
    const client = this.#calls.client[row] as number;
    if (client < 0) return;
    if (this.#calls.start[row] !== time) {
      this.#endedAt[client] = time;
      return;
    }
    if (this.#briefAt[client] === time && this.#isSequential(client)) {
      this.#ties.addSimultaneous(this.#twiceAt[client] === time ? 1 : 2);
      this.#twiceAt[client] = time;
    }
    this.#briefAt[client] = time;
  }

  /** For a call that starts at this time. */
  #stageOf(row: number, time: number): number {
    const client = this.#calls.client[row] as number;
    if (client < 0) return 0;
    const followsBrief = this.#briefAt[client] === time && this.#isLonger(row, time);
    const stage = Number(this.#endedAt[client] === time) + Number(followsBrief);
    return stage > 0 && this.#isSequential(client) ? stage : 0;
  }

  #isSequential(client: number): boolean {
    return (this.#parallel ??= parallelClients(this.#calls, this.#byStart))[client] === 0;
  }

  #isLonger(row: number, time: number): boolean {
    const end = this.#calls.end[row] as number;
    return end !== time && end !== Infinity;
  }
}

function parallelClients({ start, end, client, clients }: CallColumns, byStart: Int32Array): Uint8Array {
  const isParallel = new Uint8Array(clients);
  const lastStart = new Float64Array(clients).fill(-Infinity);
  const lastEnd = lastStart.slice();
  for (let n = 0; n < byStart.length; n++) {
    const row = byStart[n] as number;
    const id = client[row] as number;
    const from = start[row] as number;
    const until = end[row] === Infinity ? from : (end[row] as number);
    if (id < 0) continue;
    // A call that takes no time may come before a longer one with the same start.
    if (from < (lastEnd[id] as number) && (until > from || from > (lastStart[id] as number))) isParallel[id] = 1;
    if (until <= (lastEnd[id] as number)) continue;
    lastStart[id] = from;
    lastEnd[id] = until;
  }
  return isParallel;
}
