import { failed, FaultlineError, isRecord, type Key } from '../../src/index.js';
import type { NatsConnection } from './connection.js';
import type { Message } from './wire.js';

/** The one stream of a run. */
export const STREAM = 'faultline';

/** An error code of JetStream's API: there is no message like that. */
const NO_MESSAGE = 10037;
/**
 * Refusals that come before a message is proposed to the other replicas, or that all of them agree on: it is not in the
 * stream and never will be. The second is of 2.11 and later, where another one is on its way.
 */
const WRONG_LAST_SEQUENCE = [10071, 10164];
const NOT_LEADER = 'raft: not leader';

/** A request for more messages than a stream of ours ever has, nanoseconds and messages. */
const EVERYTHING = { batch: 1_000_000, expires: 60_000_000_000 };
/** A consumer that nobody deletes goes by itself after so long, nanoseconds. */
const FORGOTTEN_NS = 10_000_000_000;

/** The last message of a subject. */
export interface Entry {
  /** Its number in the stream; 0: there is none. */
  readonly sequence: number;
  /** Any JSON; null if there is none. */
  readonly value: unknown;
}

/** The subject of a key's messages. */
export function subjectOf(key: Key | undefined): string {
  return `${STREAM}.${key ?? ''}`;
}

/** Asks JetStream's API, and gives its answer. Throws FaultlineError `nats-error` with what it says is wrong. */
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

/**
 * Adds a message and gives its number, once the replicas have agreed on it. `after`: only if the last one of the
 * subject has that number (0: if there is none); throws `failed('conflict')` otherwise. `value` undefined: an empty
 * message.
 */
export async function publish(
  connection: NatsConnection,
  key: Key | undefined,
  value: unknown,
  signal: AbortSignal,
  after?: number,
): Promise<number> {
  const headers = after === undefined ? {} : { 'Nats-Expected-Last-Subject-Sequence': String(after) };
  const { error, seq } = recordIn(
    await connection.request(subjectOf(key), value === undefined ? '' : JSON.stringify(value), signal, headers),
  );
  if (isRecord(error)) {
    if (WRONG_LAST_SEQUENCE.includes(Number(error['err_code']))) throw failed('conflict', wordsOf(error));
    if (error['description'] === NOT_LEADER) throw failed('not-leader', wordsOf(error));
    throw new FaultlineError('nats-error', wordsOf(error));
  }
  if (typeof seq !== 'number') throw new FaultlineError('bad-answer', 'an acknowledgement without a number');
  return seq;
}

/** The last message of a key, as the node that leads the stream has it, or takes itself to. */
export async function lastAtLeader(
  connection: NatsConnection,
  key: Key | undefined,
  signal: AbortSignal,
): Promise<Entry> {
  const { message } = await ask(connection, `STREAM.MSG.GET.${STREAM}`, { last_by_subj: subjectOf(key) }, signal);
  if (!isRecord(message)) return { sequence: 0, value: null };
  const { seq, data = '' } = message;
  if (typeof seq !== 'number' || typeof data !== 'string')
    throw new FaultlineError('bad-answer', 'a message without a number');
  return { sequence: seq, value: valueIn(Buffer.from(data, 'base64').toString('utf8')) };
}

/** The last message of a key, as any replica has it. */
export async function lastAnywhere(
  connection: NatsConnection,
  key: Key | undefined,
  signal: AbortSignal,
): Promise<unknown> {
  return valueIn(await connection.request(`$JS.API.DIRECT.GET.${STREAM}.${subjectOf(key)}`, '', signal));
}

/**
 * The messages of a key in their order, up to the one with that number: by a consumer, which a replica serves from its
 * own copy as soon as it has them all.
 */
export async function messagesUpTo(
  connection: NatsConnection,
  key: Key | undefined,
  sequence: number,
  signal: AbortSignal,
): Promise<readonly unknown[]> {
  const config = {
    deliver_policy: 'all',
    ack_policy: 'none',
    replay_policy: 'instant',
    filter_subject: subjectOf(key),
    num_replicas: 1,
    mem_storage: true,
    inactive_threshold: FORGOTTEN_NS,
  };
  const { name } = await ask(connection, `CONSUMER.CREATE.${STREAM}`, { stream_name: STREAM, config }, signal);
  const messages = await connection.gather(
    `$JS.API.CONSUMER.MSG.NEXT.${STREAM}.${String(name)}`,
    JSON.stringify(EVERYTHING),
    (message) => message.status !== undefined || sequenceOf(message) >= sequence,
    signal,
  );
  ask(connection, `CONSUMER.DELETE.${STREAM}.${String(name)}`, {}, signal).catch(() => undefined);
  const status = messages.at(-1)?.status;
  if (status !== undefined) throw new FaultlineError('nats-error', `the consumer ended with status ${status}`);
  return messages.flatMap(({ body }) => (body === '' ? [] : [valueIn(body)]));
}

/** The number of a message that a consumer sent: `$JS.ACK.<stream>.<consumer>.<deliveries>.<number>...` */
function sequenceOf({ reply }: Message): number {
  return Number(reply?.split('.')[5]);
}

function valueIn(text: string): unknown {
  return text === '' ? null : (JSON.parse(text) as unknown);
}

function recordIn(text: string): Readonly<Record<string, unknown>> {
  const answer = JSON.parse(text) as unknown;
  if (!isRecord(answer)) throw new FaultlineError('bad-answer', 'an answer that is no object');
  return answer;
}

function wordsOf(error: Readonly<Record<string, unknown>>): string {
  return `${String(error['description'])} (${String(error['err_code'] ?? error['code'])})`;
}
