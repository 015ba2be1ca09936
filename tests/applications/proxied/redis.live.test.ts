import { once } from 'node:events';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Endpoint } from '../../../src/internal.js';
import { isInstalled } from '../../running-system/in-use/programs.js';
import { PASSWORD, startRedis, type Server } from './servers.js';
import { proxyTo, record, testUses } from './uses.js';

const hasRedis = await isInstalled('redis-server');
let server: Server;

describe.skipIf(!hasRedis).for([2, 3] as const)(
  'the proxy with ioredis and RESP%i (needs redis-server)',
  (protocol) => {
    beforeAll(async () => void (server = await startRedis()));
    afterAll(() => server[Symbol.asyncDispose]());

    function withRedis(work: (redis: Redis) => Promise<unknown>) {
      return async ({ host, port }: Endpoint) => {
        const redis = new Redis({
          host,
          port,
          password: PASSWORD,
          db: 1,
          protocol,
          retryStrategy: () => null,
        });
        return work(redis.on('error', () => {})).finally(() => redis.disconnect());
      };
    }

    testUses(
      { protocol: 'redis', target: () => server, ping: withRedis((redis) => redis.ping()) },
      {
        'a pipeline': {
          run: withRedis((redis) => Promise.all([redis.set('a', 1), redis.mget('a', 'none'), redis.incr('a')])),
          result: ['OK', ['1', null], 2],
          text: 'MGET',
          values: ['a', 'none'],
          reply: { values: ['1', null], inTransaction: false },
        },
        'a transaction': {
          run: withRedis((redis) => redis.multi().hset('h', 'f', 'v').hgetall('h').del('h').exec()),
          result: [1, { f: 'v' }, 1].map((value) => [null, value]),
          text: 'HSET',
          values: ['h', 'f', 'v'],
          reply: { values: ['QUEUED'], inTransaction: true },
        },
        'a blocking command': {
          run: withRedis(async (redis) => {
            const [popped] = await Promise.all([
              redis.blpop('jobs', 0),
              withRedis((other) => other.rpush('jobs', 7))(server),
            ]);
            return popped;
          }),
          result: ['jobs', '7'],
          text: 'BLPOP',
          values: ['jobs', '0'],
          reply: { values: ['jobs', '7'], inTransaction: false },
        },
        'a command after subscriptions': {
          run: withRedis(async (redis) => {
            await redis.subscribe('news', 'weather');
            await redis.psubscribe('n*');
            const heard = once(redis, 'pmessage');
            await withRedis((other) => other.publish('news', 'hello'))(server);
            const message: unknown = await heard;
            await redis.unsubscribe();
            await redis.punsubscribe('n*');
            return [message, await redis.lrange('none', 0, 1)];
          }),
          result: [['n*', 'news', 'hello'], []],
          text: 'LRANGE',
          values: ['none', '0', '1'],
          reply: { values: [], inTransaction: false },
        },
      },
    );

    it('reports neither the login nor other chores', async () => {
      const { proxy, address } = await proxyTo('redis', server);
      const seen = await record(proxy);
      await withRedis((redis) => Promise.all([redis.ping(), redis.get('a')]))(address);
      expect(seen).toMatchObject([{ database: 'db', protocol: 'redis', text: 'GET', values: ['a'] }]);
    });
  },
);
