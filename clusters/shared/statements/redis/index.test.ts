import { describe, expect, it } from 'vitest';
import { aggregate, bulk, command, lines } from '../testing/redis.js';
import { checkStreams, client, server, Stage, statementsOf, type Script, type Seen } from '../testing/streams.js';
import { redis } from './index.js';

const OK = lines('+OK');
const seenAs = (words: string, values: readonly (string | null)[], inTransaction = false): Seen => {
  const [text = '', ...rest] = words.split(' ');
  return { text, values: rest, reply: { values, inTransaction } };
};

const CASES: Readonly<Record<string, { readonly script: Script; readonly seen: readonly Seen[] }>> = {
  'a pipeline among chores': {
    script: [
      client(command('auth', 'secret'), command('set', 'k', 'a\r\né'), command('PING'), command('MGET', 'k', 'l')),
      server(OK, OK, lines('+PONG', '*2'), bulk(''), lines('$-1')),
    ],
    seen: [seenAs('SET k a\r\né', ['OK']), seenAs('MGET k l', ['', null])],
  },
  'inline and empty commands': {
    script: [client(lines('', 'AUTH secret', '*0', 'get "k"')), server(OK, bulk('v'))],
    seen: [seenAs('GET k', ['v'])],
  },
  'a transaction that fails': {
    script: [
      client(command('MULTI'), command('INCR', 'k'), command('EXEC')),
      server(OK, lines('+QUEUED', '-EXECABORT Discarded')),
    ],
    seen: [
      seenAs('MULTI', ['OK'], true),
      seenAs('INCR k', ['QUEUED'], true),
      {
        text: 'EXEC',
        values: [],
        reply: { error: { code: 'EXECABORT', message: 'EXECABORT Discarded' }, inTransaction: false },
      },
    ],
  },
  'the types of RESP3': {
    script: [
      client(command('EVAL', 'script')),
      server(aggregate('>', 'invalidate', 'k'), lines('%2', '+a', '~2', ',1.5', '#t', '(7', '*2', '_', '*0')),
    ],
    seen: [seenAs('EVAL script', ['a', '1.5', 't', '7', null])],
  },
  'subscriptions in RESP2, and a reply that looks like a publication': {
    script: [
      client(command('SUBSCRIBE', 'a', 'b'), command('PSUBSCRIBE', 'c*')),
      server(
        aggregate('*', 'subscribe', 'a', 1),
        aggregate('*', 'subscribe', 'b', 2),
        aggregate('*', 'psubscribe', 'c*', 3),
      ),
      client(command('PING'), command('UNSUBSCRIBE'), command('PUNSUBSCRIBE'), command('LRANGE', 'l')),
      server(aggregate('*', 'message', 'a', 'hello'), aggregate('*', 'pong', '')),
      server(aggregate('*', 'unsubscribe', 'a', 2), aggregate('*', 'unsubscribe', 'b', 1)),
      server(aggregate('*', 'punsubscribe', 'c*', 0), aggregate('*', 'message', 'x', 'y')),
    ],
    seen: [seenAs('LRANGE l', ['message', 'x', 'y'])],
  },
  'commands during a subscription in RESP3': {
    script: [
      client(command('SUBSCRIBE', 'forbidden'), command('SUBSCRIBE', 'a'), command('LRANGE', 'l')),
      server(lines('-NOPERM no'), aggregate('>', 'subscribe', 'a', 1), aggregate('>', 'message', 'a', 'hello')),
      server(aggregate('*', 'message', 'x', 'y')),
    ],
    seen: [seenAs('LRANGE l', ['message', 'x', 'y'])],
  },
  'a long value': {
    script: [client(command('SET', 'k', 'é'.repeat(1000))), server(OK)],
    seen: [seenAs(`SET k ${'é'.repeat(200)}…`, ['OK'])],
  },
};

describe('the reader of Redis', () => {
  it.for(Object.entries(CASES))('reads %s, however it is split or damaged', async ([, { script, seen }]) => {
    expect(await statementsOf(redis, script)).toEqual(seen);
    await checkStreams(redis, script);
  });

  it.for([
    ['TLS', Buffer.of(0x16, 3, 1), ['uses TLS']],
    ['CLIENT REPLY', command('client', 'reply', 'off'), ['turns off replies']],
    ['MONITOR', command('MONITOR'), []],
  ] as const)('only relays after %s', async ([, bytes, obstacles]) => {
    const script = [client(bytes), server(Buffer.from('anything')), client(command('GET', 'k'))];
    expect(await new Stage(redis).watch().play(script)).toMatchObject({ obstacles, statements: [] });
    await checkStreams(redis, script);
  });
});
