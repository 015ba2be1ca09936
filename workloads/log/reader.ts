/** What the load and the final phase share: a client's place in a partition and in its group. */
import {
  COMPACTED,
  exactNumber,
  isNumber,
  JOIN,
  LOG_PARTITIONS,
  wholeNumber,
  type Op,
  type OpDraft,
  type Run,
} from '../../src/internal.js';

const GROUP = 'g1';

/** All ways to read depend on a connection, so each remembers the process that has prepared it. */
export interface Reader {
  /** The next offset to poll. */
  readonly next: number;
  /** Whether the log has discarded that offset, so that the reader must ask for the oldest one that remains. */
  readonly isOvertaken?: boolean;
  readonly assigned?: Op['process'] | undefined;
  readonly subscribed?: Op['process'] | undefined;
  /** The process that has joined the group of its transactions. */
  readonly joined?: Op['process'] | undefined;
}

/** The optional operations that a run's client has. */
export interface Abilities {
  readonly assigns: boolean;
  readonly joins: boolean;
  readonly knowsOldest: boolean;
  /** A `txn` without `join` belongs to another workload. */
  readonly transacts: boolean;
}

export function abilitiesOf({ system }: Run): Abilities {
  return abilitiesIn(system.client.operations ?? []);
}

export function abilitiesIn(operations: readonly string[]): Abilities {
  const has = (f: string): boolean => operations.includes(f);
  return {
    assigns: has('assign'),
    joins: has('subscribe') && has('consume'),
    knowsOldest: has('oldest'),
    transacts: has(JOIN) && has('txn'),
  };
}

/** The partition that a client reads. Clients are pinned to nodes in turn, and those of a partition must differ. */
export function partitionOf(thread: number): string {
  const { length } = LOG_PARTITIONS;
  return LOG_PARTITIONS[(thread + Math.floor(thread / length)) % length] as string;
}

export function poll(
  { next, assigned, isOvertaken }: Reader,
  process: Op['process'],
  { assigns, knowsOldest }: Abilities,
): OpDraft {
  if (isOvertaken === true && knowsOldest) return { f: 'oldest', value: null };
  // A large offset may be a double that only prints like it. Converted by a client, it would be another integer.
  return { f: assigns && assigned !== process ? 'assign' : 'poll', value: wholeNumber(next) };
}

export function consume({ subscribed }: Reader, process: Op['process']): OpDraft {
  return { f: subscribed === process ? 'consume' : 'subscribe', value: GROUP };
}

/** A reader after one of its events. A failure may have moved it or ended its membership, so it prepares again. */
export function after<R extends Reader>(reader: R, { type, f, value, process, error }: Op): R {
  if (type === 'invoke' || f === 'send' || f === 'txn') return reader;
  if (f === 'oldest') return { ...reader, isOvertaken: false, next: isOffset(value) ? value : reader.next };
  const prepared = type === 'ok' ? process : undefined;
  if (f === JOIN) return { ...reader, joined: prepared };
  if (f === 'subscribe' || f === 'consume') return { ...reader, subscribed: prepared };
  const [last] = (type === 'ok' && f === 'poll' && recordsIn(value).at(-1)) || [];
  return {
    ...reader,
    assigned: prepared,
    isOvertaken: error?.code === COMPACTED,
    next: isOffset(last) ? moved(last, 1) : reader.next,
  };
}

/** The result of a poll. The checker refuses a malformed one. */
export function recordsIn(result: unknown): readonly (readonly unknown[])[] {
  return Array.isArray(result) ? result.filter((record) => Array.isArray(record)) : [];
}

/** Kafka's clients return -1 for an unknown offset. */
export function isOffset(value: unknown): value is number {
  return isNumber(value) && value >= 0;
}

/** Offsets may have more digits than a double. */
export function moved(offset: number, by: number): number {
  const sum = BigInt(wholeNumber(offset) ?? 0) + BigInt(by);
  return sum < 0 ? 0 : exactNumber(String(sum));
}
