import {
  BATCH,
  DELETE_KEY,
  READ_REPLICA,
  type BatchStep,
  type Call,
  type OpError,
  type Outcome,
} from '../../src/internal.js';
import type { RedisOptions } from './redis-options.js';
import { ReplyError, type Reply } from './resp.js';

/** A Redis command and how to interpret its reply. Values are stored as JSON. */
export interface RedisOperation {
  readonly command: readonly string[];
  /** The command for a server before Redis 7, which rejects the stream ID in `command`. */
  readonly older?: readonly string[];
  /** A read-only command without a reply counts as failed. */
  readonly readOnly: boolean;
  /** Returns the result, or an error that means the operation had no effect. */
  readonly result: (reply: Reply) => { readonly value: unknown } | OpError;
}

/** The operations of all workloads. A reader of a stream names its position in every poll, so there is no `assign`. */
export const OPERATIONS = [
  'read',
  'write',
  'cas',
  'add',
  'append',
  'generate',
  'send',
  'poll',
  'subscribe',
  'consume',
  DELETE_KEY,
  BATCH,
  READ_REPLICA,
];

/** Compare-and-set as a script, which Redis runs atomically. */
const CAS = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) return 1 end return 0";

/**
 * A batch as a script. The keys after those with a value are deleted. Redis rolls nothing back, so the deletes come
 * first: an account that may not delete is then refused before anything has changed.
 */
const APPLY =
  "for i = #ARGV + 1, #KEYS do redis.call('DEL', KEYS[i]) end " +
  "for i = 1, #ARGV do redis.call('SET', KEYS[i], ARGV[i]) end return 1";

/** `XADD 0-*` as a script. Nothing is ever removed from the stream, so its length is its last offset. */
const XADD = "return redis.call('XADD', KEYS[1], '0-' .. (redis.call('XLEN', KEYS[1]) + 1), 'value', ARGV[1])";

/** Limits the records in one reply. */
const PAGE = ['COUNT', '500'];

/** Maps a workload call to a Redis command. Throws a TypeError for an unknown call. */
export function operationOf(workload: string, { f, key, value }: Call): RedisOperation {
  const place = String(key);
  const change = (
    command: readonly string[],
    result: RedisOperation['result'] = () => ({ value }),
  ): RedisOperation => ({ command, readOnly: false, result });
  const read = (command: readonly string[], result: RedisOperation['result']): RedisOperation => ({
    command,
    readOnly: true,
    result,
  });
  if (f === DELETE_KEY) return change(['DEL', place]);
  switch (`${workload} ${f === READ_REPLICA ? 'read' : f}`) {
    case 'set read':
      return read(['SMEMBERS', place], (reply) => ({ value: listIn(reply) }));
    case 'set add':
      return change(['SADD', place, JSON.stringify(value)]);
    case 'append read':
      return read(['LRANGE', place, '0', '-1'], (reply) => ({ value: listIn(reply) }));
    case 'append append':
      return change(['RPUSH', place, JSON.stringify(value)], (reply) => ({ value: reply }));
    case 'counter add':
      return change(['INCRBY', place, String(value)], (reply) => ({ value: reply }));
    case 'counter read':
    case 'register read':
      return read(['GET', place], (reply) => ({ value: reply === null ? null : valueIn(reply) }));
    case 'register write':
      return change(['SET', place, JSON.stringify(value)]);
    case 'register cas': {
      const [from, to] = value as readonly [unknown, unknown];
      return change(['EVAL', CAS, '1', place, JSON.stringify(from), JSON.stringify(to)], (reply) =>
        reply === 0 ? { code: 'cas-mismatch' } : { value },
      );
    }
    case 'register batch':
      return change(batchCommand(value as readonly BatchStep[]));
    case 'unique-ids generate':
      return change(['INCR', place], (reply) => ({ value: reply }));
    // With the IDs 0-1, 0-2 and so on, an offset is a small number.
    case 'log send':
      return {
        ...change(['XADD', place, '0-*', 'value', JSON.stringify(value)], (reply) => ({ value: offsetIn(reply) })),
        older: ['EVAL', XADD, '1', place, JSON.stringify(value)],
      };
    case 'log poll':
      return read(['XRANGE', place, `0-${String(value)}`, '+', ...PAGE], (reply) => ({ value: recordsIn(reply) }));
    case 'log subscribe':
      return change(['XGROUP', 'CREATE', place, String(value), '0', 'MKSTREAM']);
    // Without pending entries, one name can serve all members.
    case 'log consume':
      return change(
        ['XREADGROUP', 'GROUP', String(value), 'faultline', ...PAGE, 'NOACK', 'STREAMS', place, '>'],
        (reply) => ({ value: reply === null ? [] : recordsIn(arrayIn(arrayIn(reply)[0])[1]) }),
      );
    default:
      throw new TypeError(`the Redis adapter does not support ${f} in the ${workload} workload`);
  }
}

function batchCommand(steps: readonly BatchStep[]): readonly string[] {
  const writes = steps.filter(([f]) => f === 'write');
  const keys = [...writes, ...steps.filter(([f]) => f === DELETE_KEY)].map(([, key]) => key);
  return ['EVAL', APPLY, String(keys.length), ...keys, ...writes.map(([, , value]) => JSON.stringify(value))];
}

/**
 * Derives an operation's outcome from the replies. `wait` is the number of replicas that must confirm a write, and the
 * second reply is from WAIT.
 */
export function outcomeOf(
  operation: RedisOperation,
  [reply, confirmed]: readonly Reply[],
  { wait, waitMs }: Pick<RedisOptions, 'wait' | 'waitMs'>,
): Outcome {
  // Redis rejects a command before executing it, so an error (READONLY, NOREPLICAS, LOADING, MISCONF, ...) means no
  // effect. BUSYGROUP says that the group to create exists.
  if (reply === undefined || (reply instanceof ReplyError && reply.code !== 'busygroup'))
    return { type: 'fail', error: { code: reply?.code ?? 'no-answer', message: reply?.message ?? 'no answer' } };
  const result = operation.result(reply);
  if ('code' in result) return { type: 'fail', error: result };
  if (operation.readOnly || wait === 0) return { type: 'ok', ...result };
  if (typeof confirmed === 'number' && confirmed >= wait) return { type: 'ok', ...result };
  const message =
    confirmed instanceof ReplyError
      ? confirmed.message
      : `the master applied it, but only ${Number(confirmed)} of ${wait} replicas confirmed it within ${waitMs} ms`;
  return { type: 'info', error: { code: 'not-replicated', message } };
}

/** Whether the server is too old for an operation's `command`. */
export function needsOlder(reply: Reply | undefined): boolean {
  return reply instanceof ReplyError && reply.message.includes('Invalid stream ID');
}

function arrayIn(reply: Reply | undefined): readonly Reply[] {
  if (!Array.isArray(reply)) throw new TypeError('expected an array reply');
  return reply as readonly Reply[];
}

function listIn(reply: Reply): readonly unknown[] {
  return arrayIn(reply).map(valueIn);
}

/** Turns the entries of a stream into pairs of an offset and a value. */
function recordsIn(reply: Reply | undefined): readonly unknown[] {
  return arrayIn(reply)
    .map(arrayIn)
    .map(([id, fields]) => [offsetIn(id), valueIn(arrayIn(fields)[1])]);
}

function offsetIn(id: Reply | undefined): number {
  if (typeof id !== 'string' || !/^0-\d+$/.test(id)) throw new TypeError('expected a stream ID such as 0-1');
  return Number(id.slice(2));
}

function valueIn(reply: Reply | undefined): unknown {
  if (typeof reply !== 'string') throw new TypeError('expected a string reply');
  return JSON.parse(reply);
}
