/**
 * The final phase of a log. A client sends a marker, and polls until it has read it. That proves that it has reached
 * the end without asking the broker where the end is.
 */
import { clientNodes, gen, LOG_PARTITIONS, NS_PER_MS, type Generator, type Op, type Run } from '../../src/internal.js';
import { finalValue, perClient } from '../shared/final-phase.js';
import { abilitiesOf, after, consume, isOffset, partitionOf, poll, recordsIn, type Reader } from './reader.js';
import { join } from './transactions.js';

const PAUSE_NS = 100 * NS_PER_MS;
/** After this many empty polls, the marker itself may be lost, and only a later one can show that. */
const PATIENCE = 20;
/** The `round` of the quorum-only phase. */
const QUORUM_ROUND = 1;
/** The records of transactions are numbered from here on, far above the markers. */
const FIRST_IN_TRANSACTION = 10_000_000;

interface Search extends Reader {
  readonly marker?: unknown;
  readonly isFound?: boolean;
  /** The empty polls since the marker was sent. */
  readonly empty: number;
  /** When the next operation may start. */
  readonly time: number;
}

/**
 * The clients of a node share the reading of all partitions from the beginning. Any others, and all clients in the
 * quorum-only phase, read only their marker. No client waits for another, which may be stuck.
 */
export function logFinal(run: Run, round: number): Generator {
  const nodes = clientNodes(run.cluster).length;
  return perClient(run, (thread) => {
    const sharers = Math.ceil((run.concurrency - (thread % nodes)) / nodes);
    const whole =
      round === QUORUM_ROUND ? [] : LOG_PARTITIONS.filter((_, n) => n % sharers === Math.floor(thread / nodes));
    const searches = (whole.length > 0 ? whole : [partitionOf(thread)]).map((key) =>
      untilMarker(run, thread, round, key, whole.length > 0),
    );
    const { joins, transacts } = abilitiesOf(run);
    const commits = transacts && round !== QUORUM_ROUND ? [untilCommitted(run, thread, round, whole)] : [];
    return gen.concat(...commits, ...searches, ...(joins ? [untilCaughtUp(thread)] : []));
  });
}

/**
 * Shows that transactions work again. It comes first, because a new producer may end a transaction that an old one has
 * left open, which would hold all readers up. It sends only to partitions that the client will read to their ends.
 */
function untilCommitted(run: Run, thread: number, round: number, keys: readonly string[]): Generator {
  return gen.withState<Reader & { readonly isDone: boolean; readonly time: number }>(
    { next: 0, isDone: false, time: 0 },
    (member, event) => ({
      ...after(member, event),
      isDone: event.type === 'ok' && event.f === 'txn',
      time: event.type === 'ok' ? 0 : event.time + PAUSE_NS,
    }),
    ({ isDone, joined, time }, context, serial) => {
      if (isDone) return undefined;
      if (joined !== context.processOf(thread)) return { ...join(thread), time };
      const first = FIRST_IN_TRANSACTION + (serial * run.concurrency + thread) * LOG_PARTITIONS.length;
      const sends = keys.map((key, n) => ['send', key, finalValue(round, first + n)]);
      return { f: 'txn', value: [...sends, ['poll']], time };
    },
  );
}

/** With `isWhole`, the client reads the partition from the beginning. Otherwise it starts at its marker. */
function untilMarker(run: Run, thread: number, round: number, key: string, isWhole: boolean): Generator {
  const abilities = abilitiesOf(run);
  const update = (search: Search, event: Op): Search => searchAfter(search, event, isWhole);
  return gen.withState<Search>({ next: 0, empty: PATIENCE, time: 0 }, update, (search, context, serial) => {
    if (search.isFound === true) return undefined;
    const { time } = search;
    if (search.empty < PATIENCE) return { ...poll(search, context.processOf(thread), abilities), key, time };
    const n = (serial * run.concurrency + thread) * LOG_PARTITIONS.length + LOG_PARTITIONS.indexOf(key);
    return { f: 'send', key, value: finalValue(round, n), time };
  });
}

function searchAfter(search: Search, event: Op, isWhole: boolean): Search {
  const { type, f, value, time } = event;
  if (type === 'invoke') return f === 'send' ? { ...search, marker: value, empty: PATIENCE } : search;
  // Only a reader that came from the beginning in one piece shows that the end of a log was cut off.
  if (type !== 'ok') return { ...after(search, event), time: time + PAUSE_NS, ...(type === 'info' && { next: 0 }) };
  if (f === 'send') return afterMarker({ ...search, empty: 0 }, value, isWhole);
  const records = recordsIn(value);
  if (f === 'poll' && records.length === 0) return { ...search, empty: search.empty + 1, time: time + PAUSE_NS };
  return { ...after(search, event), isFound: records.some(([, record]) => record === search.marker) };
}

/** Moves the reader to its marker. One that reads everything moves only if it is past the marker, and starts again. */
function afterMarker(search: Search, offset: unknown, isWhole: boolean): Search {
  if (!isOffset(offset)) return search;
  if (!isWhole) return { ...search, next: offset, assigned: undefined };
  return offset < search.next ? { ...search, next: 0, assigned: undefined } : search;
}

function untilCaughtUp(thread: number): Generator {
  return gen.withState(
    { next: 0, isDone: false, time: 0 },
    (member, event) => ({
      ...after(member, event),
      isDone: event.type === 'ok' && event.f === 'consume' && recordsIn(event.value).length === 0,
      time: event.type === 'ok' ? 0 : event.time + PAUSE_NS,
    }),
    (member, context) =>
      member.isDone
        ? undefined
        : { ...consume(member, context.processOf(thread)), key: partitionOf(thread), time: member.time },
  );
}
