import { failed, FaultlineError, isRecord, type Key } from '../../src/internal.js';
import type { NatsConnection } from './connection.js';
import { headerOf, type Message } from './wire.js';

/** The name of the only stream on servers that faultline starts. */
export const STREAM = 'faultline';

/** JetStream's error code for "no message found". */
const NO_MESSAGE = 10037;
const NO_STREAM = 10059;
/**
 * Rejections that happen before a message is proposed, or that all replicas agree on, so the message is never stored.
 * NATS 2.11 and later use the second code when another message is in flight.
 */
const WRONG_LAST_SEQUENCE = [10071, 10164];
const NOT_LEADER = 'raft: not leader';
/** A tombstone has no body, so this header says which record it is. */
const RECORD = 'Faultline-Record';

/** The last message of a subject. */
export interface Entry {
  /** The sequence number in the stream, or 0 if there is no message. */
  readonly sequence: number;
  /** Any JSON value, or null if there is no message. */
  readonly value: unknown;
}

/** The subject of a key's messages. */
export function subjectOf(connection: NatsConnection, key: Key | undefined): string {
  return `${connection.stream}.${key ?? ''}`;
}

/**
 * Calls the JetStream API and returns the response. Throws a FaultlineError `nats-error` if the API reports an error.
 */
export async function ask(
  connection: NatsConnection,
  request: string,
  body: unknown,
  signal: AbortSignal,
): Promise<Readonly<Record<string, unknown>>> {
  const answer = recordIn(await connection.request(`$JS.API.${request}`, JSON.stringify(body), signal));
  const { error } = answer;
  if (isRecord(error) && error['err_code'] !== NO_MESSAGE) throw new FaultlineError('nats-error', wordsOf(error));
  return answer;
}

/** Whether the server says that the stream does not exist. A cluster without a leader gives another answer, or none. */
export async function isMissing(connection: NatsConnection, signal: AbortSignal): Promise<boolean> {
  const answer = await connection.request(`$JS.API.STREAM.INFO.${connection.stream}`, '', signal).catch(() => '{}');
  const { error } = recordIn(answer);
  return isRecord(error) && error['err_code'] === NO_STREAM;
}

/**
 * Publishes a message and returns its sequence number once it is committed. With `after`, the subject's last message
 * must have that sequence number (0 for none), or this throws `failed('conflict')`. An undefined `value` publishes an
 * empty message.
 */
export async function publish(
  connection: NatsConnection,
  key: Key | undefined,
  value: unknown,
  signal: AbortSignal,
  after?: number,
): Promise<number> {
  const headers = after === undefined ? {} : { 'Nats-Expected-Last-Subject-Sequence': String(after) };
  const body = value === undefined ? '' : JSON.stringify(value);
  return sequenceIn(await connection.request(subjectOf(connection, key), body, signal, headers));
}

/** Publishes a delete as the key-value store of NATS does, and returns its sequence number. */
export async function publishTombstone(
  connection: NatsConnection,
  key: Key | undefined,
  record: unknown,
  signal: AbortSignal,
): Promise<number> {
  const headers = { 'KV-Operation': 'DEL', [RECORD]: JSON.stringify(record) };
  return sequenceIn(await connection.request(subjectOf(connection, key), '', signal, headers));
}

/** The value of a message, or the record that a tombstone stands for. */
export function recordOf(message: Message): unknown {
  return valueIn(message.body || (headerOf(message, RECORD) ?? ''));
}

/** Discards a key's messages, or only those below a sequence number. */
export async function purge(
  connection: NatsConnection,
  key: Key | undefined,
  signal: AbortSignal,
  below?: number,
): Promise<void> {
  await ask(
    connection,
    `STREAM.PURGE.${connection.stream}`,
    { filter: subjectOf(connection, key), seq: below },
    signal,
  );
}

function sequenceIn(acknowledgment: string): number {
  const { error, seq } = recordIn(acknowledgment);
  if (isRecord(error)) {
    if (WRONG_LAST_SEQUENCE.includes(Number(error['err_code']))) throw failed('conflict', wordsOf(error));
    if (error['description'] === NOT_LEADER) throw failed('not-leader', wordsOf(error));
    throw new FaultlineError('nats-error', wordsOf(error));
  }
  if (typeof seq !== 'number') throw new FaultlineError('bad-answer', 'the acknowledgment has no sequence number');
  return seq;
}

/** Reads a key's last message from a node that considers itself the stream leader. */
export async function lastAtLeader(
  connection: NatsConnection,
  key: Key | undefined,
  signal: AbortSignal,
): Promise<Entry> {
  const { message } = await ask(
    connection,
    `STREAM.MSG.GET.${connection.stream}`,
    { last_by_subj: subjectOf(connection, key) },
    signal,
  );
  if (!isRecord(message)) return { sequence: 0, value: null };
  const { seq, data = '' } = message;
  if (typeof seq !== 'number' || typeof data !== 'string')
    throw new FaultlineError('bad-answer', 'the message has no sequence number');
  return { sequence: seq, value: valueIn(Buffer.from(data, 'base64').toString('utf8')) };
}

/** Reads a key's last message from any replica. */
export async function lastAnywhere(
  connection: NatsConnection,
  key: Key | undefined,
  signal: AbortSignal,
): Promise<unknown> {
  return valueIn(
    await connection.request(`$JS.API.DIRECT.GET.${connection.stream}.${subjectOf(connection, key)}`, '', signal),
  );
}

export function valueIn(text: string): unknown {
  return text === '' ? null : (JSON.parse(text) as unknown);
}

function recordIn(text: string): Readonly<Record<string, unknown>> {
  const answer = JSON.parse(text) as unknown;
  if (!isRecord(answer)) throw new FaultlineError('bad-answer', 'the response is not a JSON object');
  return answer;
}

function wordsOf(error: Readonly<Record<string, unknown>>): string {
  return `${String(error['description'])} (${String(error['err_code'] ?? error['code'])})`;
}
