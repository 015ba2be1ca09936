/** The generators for clients that acknowledge by an operation of its own. */
import { gen, type Generator, type Op, type Run } from '../../src/internal.js';
import { finalValue } from '../shared/final-phase.js';
import { backlogAfter, enqueueOrDequeue } from './mix.js';

/** The shares of messages that a client abandons by disconnecting, or returns, so that redelivery is tested. */
const ABANDON_SHARE = 0.05;
const NACK_SHARE = 0.05;
/** After this time, a client that holds a message goes first. Faults can hit held messages, but no lease runs out. */
const HOLD_NS = 100e6;
/** The pause after an error, and between drains while a message has yet to come back. */
const PAUSE_NS = 100e6;

interface Loading {
  /** The latest event of each client. */
  readonly latest: readonly (Op | undefined)[];
  readonly backlog: number;
}

/**
 * Lets a client that has dequeued a message settle it before anything else. It sends `ack` or `nack`, or abandons the
 * message by making its next call on a new connection.
 */
export function withAcks({ concurrency }: Run, canNack: boolean): Generator {
  return gen.withState<Loading>(
    { latest: Array.from({ length: concurrency }, () => undefined), backlog: 0 },
    ({ latest, backlog }, event) => ({
      latest: latest.with(Number(event.process) % concurrency, event),
      backlog: backlogAfter(backlog, event, 'ack'),
    }),
    ({ latest, backlog }, context, serial) => {
      const heldBy = (thread: gen.ThreadId): Op | undefined => {
        const event = latest[Number(thread)];
        return event?.process === context.processOf(thread) && holds(event) ? event : undefined;
      };
      const { free, time } = context;
      const overdue = free.find((one) => time - (heldBy(one)?.time ?? time) > HOLD_NS);
      const thread = overdue ?? free[Math.floor(context.draw(1) * free.length)];
      if (thread === undefined) return 'pending';
      const held = heldBy(thread);
      const luck = context.draw(2);
      if (held === undefined) return { ...enqueueOrDequeue(backlog, context, serial), thread, connection: 'same' };
      if (held.type === 'fail' || luck < ABANDON_SHARE)
        return { ...enqueueOrDequeue(backlog, context, serial), thread, connection: 'new' };
      const f = canNack && luck < ABANDON_SHARE + NACK_SHARE ? 'nack' : 'ack';
      return { f, value: held.value, thread, connection: 'same' };
    },
  );
}

/** Whether a process may hold a message after this event. */
function holds({ f, type, value }: Op): boolean {
  return f === 'dequeue' ? type === 'ok' && value !== null : type === 'fail' && (f === 'ack' || f === 'nack');
}

interface Draining {
  /** The next call of each client, or null if it is done. The first is an enqueue. */
  readonly next: ReadonlyMap<gen.ThreadId, gen.OpSpec | null>;
  /** The messages that were abandoned in this phase and have not come back. */
  readonly awaited: readonly unknown[];
  readonly hasMarker: boolean;
  /** The clients whose dequeue did not succeed. It may hide a message, so each abandons a later marker. */
  readonly retrying: ReadonlySet<number>;
}

/**
 * Lets each client enqueue and then drain, on a new connection so that it holds nothing. Many brokers redeliver only
 * when a lease ends, and look empty until then. So the first clients abandon one more message as a marker, and an empty
 * drain counts only when that one is back, because by then all earlier leases have ended too.
 */
export function drainAfterLeases({ concurrency }: Run, round: number): Generator {
  return gen.withState<Draining>(
    { next: new Map(), awaited: [], hasMarker: false, retrying: new Set() },
    (state, event) => drainingAfter(state, event, Number(event.process) % concurrency),
    ({ next }, { threads, free }, serial) => {
      if (threads.every((thread) => next.get(thread) === null)) return undefined;
      const [call] = free
        .filter((thread) => next.get(thread) !== null)
        .map((thread) => ({ f: 'enqueue', ...next.get(thread), thread }))
        .sort((a, b) => (a.time ?? 0) - (b.time ?? 0));
      return call?.f === 'enqueue' ? { ...call, value: finalValue(round, serial) } : (call ?? 'pending');
    },
  );
}

function drainingAfter(state: Draining, event: Op, thread: number): Draining {
  if (event.type === 'invoke') return state;
  const { hasMarker, retrying } = state;
  const taken: readonly unknown[] = event.type === 'ok' && Array.isArray(event.value) ? event.value : [];
  const awaited = holds(event)
    ? [...state.awaited, event.value]
    : state.awaited.filter((message) => !taken.includes(message));
  const needsMarker = !hasMarker || retrying.has(thread);
  const mayHideMessage = event.f === 'dequeue' && event.type !== 'ok';
  return {
    next: new Map(state.next).set(thread, callAfter(event, needsMarker, awaited.length > 0)),
    awaited,
    hasMarker: hasMarker || holds(event),
    retrying: mayHideMessage ? new Set(retrying).add(thread) : retrying,
  };
}

/** The next call of a client, or null if it is done. */
function callAfter({ f, type, value, time }: Op, needsMarker: boolean, awaitsMarker: boolean): gen.OpSpec | null {
  if (type !== 'ok') return { f: f === 'dequeue' && type === 'info' ? 'enqueue' : f, time: time + PAUSE_NS };
  if (f === 'enqueue' && needsMarker) return { f: 'dequeue' };
  if (f !== 'drain') return { f: 'drain', connection: 'new' };
  if (!Array.isArray(value) || value.length > 0) return { f };
  return awaitsMarker ? { f, time: time + PAUSE_NS } : null;
}
