import { setImmediate as turn } from 'node:timers/promises';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Side } from './exchange.js';
import { MAX_WITHHELD_BYTES, type Verdict } from './lane.js';
import { postgres } from './postgres/index.js';
import { redis } from './redis/index.js';
import * as pg from './testing/postgres.js';
import { command, lines } from './testing/redis.js';
import { client, server, Stage } from './testing/streams.js';

const GETS = ['a', 'b', 'c'].map((key) => command('GET', key));
const REPLIES = ['+1', '+2', '+3'].map((line) => lines(line));
const never = <T>(): Promise<T> => new Promise(() => {});

describe('an exchange', () => {
  it('reports the statements behind a held one, and delivers them in order', async () => {
    const releases: (() => void)[] = [];
    const stage = new Stage(redis).watch({ sent: () => new Promise((resolve) => releases.push(resolve)) });
    await stage.play([client(...GETS)]);
    releases[1]?.();
    await turn();
    expect(releases).toHaveLength(3);
    expect(stage.output('client')).toHaveLength(0);
    releases[0]?.();
    await turn();
    expect(stage.output('client')).toEqual(Buffer.concat(GETS.slice(0, 2)));
  });

  it('forwards statements and reports replies behind a held reply, until the gate stops watching', async () => {
    const stage = new Stage(redis).watch({ answered: async ({ values }) => (values[0] === 'b' ? never() : 'pass') });
    await stage.play([client(...GETS.slice(0, 2)), server(...REPLIES.slice(0, 2))]);
    await stage.play([client(...GETS.slice(2)), server(...REPLIES.slice(2))]);
    expect(stage.output('client')).toEqual(Buffer.concat(GETS));
    expect(stage.statements.map(({ reply }) => reply?.values)).toEqual([['1'], ['2'], ['3']]);
    expect(stage.output('server')).toEqual(REPLIES[0]);
    stage.stopWatching();
    expect(stage.output('server')).toEqual(Buffer.concat(REPLIES));
  });

  it('delivers nothing from a cut reply on, even in single bytes', async () => {
    const answered = async ({ id }: { id: string }): Promise<Verdict> => (id === '1' ? 'cut' : 'pass');
    const stage = await new Stage(redis).watch({ answered }).play([client(...GETS), server(...REPLIES)], [1]);
    stage.stopWatching();
    expect(stage.output('server')).toEqual(REPLIES[0]);
  });

  it('shows a gate no reply to a statement that another gate saw', async () => {
    const stage = await new Stage(redis).watch().play([client(...GETS)]);
    await stage.watch({ answered: async () => 'cut' }).play([server(...REPLIES)]);
    expect(stage.output('server')).toEqual(Buffer.concat(REPLIES));
  });

  it('releases a statement if the gate stops watching at the sight of it', async () => {
    const stage = new Stage(redis);
    stage.watch({
      sent: () => {
        stage.stopWatching();
        return never();
      },
    });
    await stage.play([client(...GETS)]);
    expect(stage.output('client')).toEqual(Buffer.concat(GETS));
  });

  const HUGE = 2 ** 31 - 1;
  const pgHeader = (type: string): Buffer => Buffer.concat([Buffer.from(type), pg.int32(HUGE)]);

  it.for([
    ['a Bind', postgres, [client(pg.STARTUP, pgHeader('B'))]],
    ['a DataRow', postgres, [client(pg.STARTUP, pg.query('TABLE t')), server(pgHeader('D'))]],
    ['an argument', redis, [client(lines('*1', `$${HUGE}`))]],
    ['a line', redis, [client(command('GET', 'k')), server(Buffer.from('+'))]],
  ] as const)('withholds only the end of %s that does not end', async ([, dialect, script]) => {
    const from: Side = script.at(-1)?.from ?? 'client';
    const property = fc.asyncProperty(fc.integer({ min: 1000, max: 65_536 }), async (size) => {
      const stage = await new Stage(dialect).watch().play(script);
      const chunk = Buffer.alloc(size, 'x');
      const count = Math.ceil((8 * MAX_WITHHELD_BYTES) / size);
      const before = process.memoryUsage().arrayBuffers;
      let delivered = 0;
      for (let i = 0; i < count; i++) {
        stage.send(from, chunk);
        for (const bytes of stage.delivered[from].splice(0)) delivered += bytes.length;
      }
      // The chunk is always the same, so whatever has grown is a copy.
      expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(MAX_WITHHELD_BYTES);
      expect(count * size - delivered).toBeGreaterThan(MAX_WITHHELD_BYTES / 2);
      expect(count * size - delivered).toBeLessThanOrEqual(MAX_WITHHELD_BYTES + size);
    });
    await fc.assert(property, { numRuns: 4 });
  });
});
