/** Names the sort of a message. Labels are stored and shared, so anything that may be a secret or data is left out. */
import { END_TRANSACTION, type MessageHit } from '../../src/internal.js';

const MAX_SORT_LENGTH = 40;

const HTTP_REQUEST = /^(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) (\/[^\s?#]*)/;
const HTTP_REPLY = /^HTTP\/1\.[01] ([1-5]\d\d)\b/;
/** The segments that may precede the name of a resource. */
const PATH_PREFIX = /^(api|v\d{1,2})$/;
const PLAIN_WORD = /^[a-z_][a-z_-]{0,15}$/;

const REDIS_COMMAND = /^\*\d+\r\n\$\d+\r\n(\w+)\r\n/;
const REDIS_COMMANDS = wordsIn(
  'APPEND BLMOVE BLPOP BRPOP BRPOPLPUSH DECR DECRBY DEL DISCARD EVAL EVALSHA EXEC EXISTS EXPIRE FCALL GET GETDEL ' +
    'GETSET HDEL HGET HGETALL HINCRBY HMGET HSET INCR INCRBY INFO LMOVE LPOP LPUSH LRANGE LREM MGET MSET MULTI ' +
    'PEXPIRE PING PSYNC PUBLISH REPLCONF RPOP RPOPLPUSH RPUSH SADD SET SETEX SETNX SMEMBERS SREM SUBSCRIBE UNLINK ' +
    'WAIT WATCH XACK XADD XREAD XREADGROUP ZADD ZPOPMIN ZRANGE ZREM',
);

/** PostgreSQL's Query and Parse, and MySQL's COM_QUERY and COM_STMT_PREPARE, up to the statement's first word. */
const STATEMENTS = [
  /^Q\0.{3}\s*([a-z]+)/is,
  /^P\0.{3}[^\0]*\0\s*([a-z]+)/is,
  // oxlint-disable-next-line no-control-regex -- the protocol is binary
  /^.{3}\0[\x03\x16](?:\0\x01)?\s*([a-z]+)/is,
];
const SQL_KEYWORDS = wordsIn(
  'BEGIN CALL COMMIT DELETE INSERT LOCK MERGE PREPARE RELEASE REPLACE ROLLBACK SAVEPOINT SELECT SET START UPDATE ' +
    'UPSERT WITH XA',
);

/** The header of a request to Kafka: its length, its kind, its version, its number, and the start of a client's ID. */
// oxlint-disable-next-line no-control-regex -- the protocol is binary
const KAFKA_REQUEST = /^\0.{3}\0(.)\0[\0-\x1f]\0.{3}\0[^\0][\w-]{3}/s;
const KAFKA_REQUESTS: Readonly<Record<number, string>> = {
  0: 'Produce',
  1: 'Fetch',
  3: 'Metadata',
  8: 'OffsetCommit',
  9: 'OffsetFetch',
  11: 'JoinGroup',
  12: 'Heartbeat',
  14: 'SyncGroup',
  22: 'InitProducerId',
  24: 'AddPartitionsToTxn',
  25: 'AddOffsetsToTxn',
  26: END_TRANSACTION,
  28: 'TxnOffsetCommit',
};

/** Returns undefined for a message of an unknown protocol. */
export function labelOf({ sort, head, requestHead, isReply }: MessageHit): string | undefined {
  if (sort !== undefined && sort !== '') return sort.slice(0, MAX_SORT_LENGTH);
  // A reply consists of data, which may look like a request.
  if (isReply !== true) return requestLabel(head);
  return requestHead === undefined ? statusLabel(head) : requestLabel(requestHead);
}

function requestLabel(head: string): string | undefined {
  const [, method, path] = HTTP_REQUEST.exec(head) ?? [];
  if (path !== undefined) return `${method} ${resourceOf(path)}`;
  const command = knownWord(head, REDIS_COMMAND, REDIS_COMMANDS);
  const statement = STATEMENTS.map((pattern) => knownWord(head, pattern, SQL_KEYWORDS)).find(Boolean);
  return command ?? statement ?? kafkaLabel(head);
}

function kafkaLabel(head: string): string | undefined {
  const kind = KAFKA_REQUEST.exec(head)?.[1];
  return kind === undefined ? undefined : KAFKA_REQUESTS[kind.charCodeAt(0)];
}

function statusLabel(head: string): string | undefined {
  const [, status] = HTTP_REPLY.exec(head) ?? [];
  return status && `HTTP ${status}`;
}

/** Keeps a path up to the name of its resource, because names of users, keys and tokens usually follow that. */
function resourceOf(path: string): string {
  const segments = path.split('/').filter((segment) => segment !== '');
  const shown: string[] = [];
  for (const segment of segments) {
    const isPrefix = PATH_PREFIX.test(segment);
    if (isPrefix || PLAIN_WORD.test(segment)) shown.push(segment);
    if (!isPrefix) break;
  }
  if (shown.length < segments.length) shown.push('*');
  return `/${shown.join('/')}`;
}

function knownWord(head: string, pattern: RegExp, known: ReadonlySet<string>): string | undefined {
  const word = pattern.exec(head)?.[1]?.toUpperCase();
  return word !== undefined && known.has(word) ? word : undefined;
}

function wordsIn(text: string): ReadonlySet<string> {
  return new Set(text.split(' '));
}
