import { describe, expect, it } from 'vitest';
import type { Hold } from '../../src/history/holds.js';
import { explain } from '../statements/explain.js';
import { isDisturbance, type HeldNote } from './notes.js';
import { Lock, World } from './testing/simulated.js';

interface Counter {
  count?: number;
  lock?: Lock;
  leaseEndMs?: number;
  copy?: number;
}

const SELECT = 'SELECT count FROM counters';
const UPDATE = 'UPDATE counters SET count = 1';

/** A test of a counter, which must count every call that has succeeded. */
function counting(world: World, add: (counter: Counter) => Promise<unknown>) {
  return {
    actions: { add },
    read: (counter: Counter) => world.sql(SELECT, () => counter.count ?? 0),
    always: (count: number, calls: readonly { ok: boolean; result: unknown }[]) =>
      count >= calls.filter(({ ok, result }) => ok && result !== 'locked').length,
  };
}

const readThenWrite = (world: World) => async (counter: Counter) => {
  const count = await world.sql(SELECT, () => counter.count ?? 0);
  await world.sql(UPDATE, () => (counter.count = count + 1));
};

const increment = (world: World) => (counter: Counter) =>
  world.sql('UPDATE counters SET count = count + 1', () => (counter.count = (counter.count ?? 0) + 1));

const linesOf = (note: HeldNote | undefined) =>
  note?.trace?.statements.map(({ by, verb, mark }) => [by, verb, mark].filter(Boolean).join(' '));

const LOST_UPDATE = ['first select held', 'second select', 'second update', 'first update'];

describe('a hold', () => {
  it('loses an update at its first try, and the test ends there', async () => {
    const world = new World();
    const { hasFailed, held } = await world.step(counting(world, readThenWrite(world)));
    expect(hasFailed).toBe(true);
    expect(held.map(linesOf)).toEqual([LOST_UPDATE]);
  });

  it.each([
    ['settings before the read', 'SET timezone = 0', 'before'],
    ['writes after the update', 'INSERT INTO logs VALUES (1)', 'after'],
  ])('keeps the race of both calls in its trace, among many %s', async (_, statement, when) => {
    const world = new World();
    const flood = async () => {
      for (let i = 0; i < 110; i++) await world.sql(statement, () => 0);
    };
    const add = async (counter: Counter) => {
      if (when === 'before') await flood();
      await readThenWrite(world)(counter);
      if (when === 'after') await flood();
    };
    const { held } = await world.step(counting(world, add));
    expect(linesOf(held[0])).toEqual(expect.arrayContaining(['first select held', 'second update', 'first update']));
  });

  it('does not show a statement that the held call sends in parallel as one of the other call', async () => {
    const world = new World();
    const add = async () => {
      const late = world.clock.sleep(20).then(() => world.sql('DELETE FROM counters'));
      await Promise.all([world.sql(UPDATE), late]);
    };
    const read = async () => {
      await world.sql(SELECT);
      await world.clock.sleep(50);
      return 0;
    };
    const { held } = await world.step({ actions: { add }, read, always: () => true }, { hasFaults: false });
    const lines = held.filter(({ trace }) => trace?.hold.second?.f === 'read').map(linesOf);
    expect(lines).toContainEqual(['first update held', 'second select', 'first delete']);
  });

  it('names no cause if a parallel statement of the held call looks like those of the other', async () => {
    const world = new World();
    const add = async (counter: Counter) => {
      const late = world.clock.sleep(20).then(() => world.sql('DELETE FROM counters'));
      await Promise.all([readThenWrite(world)(counter), late]);
    };
    const { held } = await world.step({ actions: { add }, noErrors: true }, { hasFaults: false });
    const mixed = held.flatMap(({ trace }) => (trace?.isMixed === true ? [explain(trace, [])] : []));
    expect(mixed).not.toEqual([]);
    for (const { story, cure } of mixed)
      expect([story, cure]).toEqual([expect.stringMatching(/cause is open/), undefined]);
  });

  it('shows a statement under the other call if that has taken it over from the held one', async () => {
    const world = new World();
    const settle = async (counter: Counter) => {
      if (counter.copy !== counter.count) await world.sql('DELETE FROM counters', () => (counter.copy = 1));
    };
    const add = async (counter: Counter) => {
      await world.sql(UPDATE, () => (counter.count = 1));
      await settle(counter);
    };
    const read = async (counter: Counter) => {
      await world.sql(SELECT);
      await settle(counter);
      return 0;
    };
    const { held } = await world.step({ actions: { add }, read, always: () => true }, { hasFaults: false });
    const lines = held.filter(({ trace }) => trace?.hold.second?.f === 'read').map(linesOf);
    expect(lines).toContainEqual(['first update held', 'second select', 'second delete']);
  });

  it('gives each call of a test with rules its own n', async () => {
    const world = new World();
    const { held } = await world.step({ actions: { add: increment(world) }, noErrors: true });
    const holds = held.flatMap(({ trace }) => trace?.hold ?? []).filter(({ second }) => second?.f === 'add');
    expect(holds).not.toEqual([]);
    expect(holds.filter(({ first, second }) => first.value === second?.value)).toEqual([]);
  });

  it('lets the first call go on if the second waits for its lock, and skips the rest of that transaction', async () => {
    const world = new World();
    const add = async (counter: Counter) => {
      const db = world.connect();
      await db.send('BEGIN');
      const release = await db.send(`${SELECT} FOR UPDATE`, () => (counter.lock ??= new Lock()).take());
      const count = counter.count ?? 0;
      await db.send(UPDATE, () => (counter.count = count + 1));
      await db.send('COMMIT', release);
    };
    const { hasFailed, held } = await world.step(counting(world, add), { hasFaults: false });
    expect(hasFailed).toBe(false);
    expect(linesOf(held[0])).toEqual([
      'first begin',
      'first lock held',
      'second begin',
      'second lock waited',
      'first update',
      'first commit',
      'second update',
      'second commit',
    ]);
    const ofTwoAdds = held.filter(({ trace }) => trace?.hold.second?.f === 'add' && trace.hold.first.f === 'add');
    expect(ofTwoAdds.flatMap(linesOf)).not.toContain('first update held');
  });

  it('ends if the second call waits for a mutex', async () => {
    const world = new World();
    const add = async (counter: Counter) => {
      const release = await (counter.lock ??= new Lock()).take();
      await readThenWrite(world)(counter).finally(release);
    };
    const { hasFailed, held } = await world.step(counting(world, add));
    expect(hasFailed).toBe(false);
    expect(held[0]?.trace?.isSecondLate).toBe(true);
  });

  it('interleaves two calls that share their connection to Redis', async () => {
    const world = new World();
    const redis = world.connect('redis');
    const add = async (counter: Counter) => {
      const count = await redis.send('GET count', () => counter.count ?? 0);
      await redis.send('SET count 1', () => (counter.count = count + 1));
    };
    const { hasFailed, held } = await world.step(counting(world, add));
    expect(hasFailed).toBe(true);
    expect(linesOf(held[0])).toEqual(['first select held', 'second select', 'first update', 'second update']);
  });

  it('releases a reply that the second call has not waited for', async () => {
    const world = new World();
    const redis = world.connect('redis');
    const add = async (counter: Counter) => {
      await increment(world)(counter);
      await increment(world)(counter);
      await redis.send('INCR calls');
      void redis.send('INCR unawaited');
    };
    const { held } = await world.step(counting(world, add), { hasFaults: false });
    expect(held).not.toEqual([]);
    expect(held.filter(isDisturbance)).toEqual([]);
  });

  it('is first tried between a read and the write that depends on it', async () => {
    const world = new World();
    const add = async (counter: Counter) => {
      await world.sql('SELECT name FROM counters');
      await world.sql('UPDATE visits SET count = count + 1');
      await readThenWrite(world)(counter);
    };
    const { hasFailed, held } = await world.step(counting(world, add));
    expect(hasFailed).toBe(true);
    expect(held).toHaveLength(1);
  });

  it('spoils a cache in memory, although each read also writes when it was last seen', async () => {
    const world = new World();
    const add = async (counter: Counter) => {
      await increment(world)(counter);
      delete counter.copy;
    };
    const read = async (counter: Counter) => {
      await world.sql('UPDATE users SET seen = now()');
      return (counter.copy ??= await world.sql(SELECT, () => counter.count ?? 0));
    };
    const { hasFailed, held } = await world.step({ ...counting(world, add), read }, { usualMs: 0 });
    expect(hasFailed).toBe(true);
    expect(linesOf(held.at(-1))).toEqual(['first select held', 'second update']);
  });

  it('outlasts a lease, unless the run has no faults', async () => {
    const step = (hasFaults: boolean) => {
      const world = new World();
      const { clock } = world;
      const redis = world.connect('redis');
      const add = async (counter: Counter) => {
        const take = () => (counter.leaseEndMs ?? 0) <= clock.nowMs && (counter.leaseEndMs = clock.nowMs + 3000) > 0;
        if (!(await redis.send('SET lock token PX 3000 NX', take))) return 'locked';
        await readThenWrite(world)(counter);
        return await redis.send('DEL lock', () => (counter.leaseEndMs = 0));
      };
      return world.step(counting(world, add), { hasFaults });
    };
    const { hasFailed, held } = await step(true);
    expect(hasFailed).toBe(true);
    expect(held.at(-1)?.trace).toMatchObject({ hold: { kind: 'lease' }, leaseMs: 3000 });
    expect((await step(false)).hasFailed).toBe(false);
  });
});

describe('a cut', () => {
  it('separates two commits, and names the write that was never sent', async () => {
    const world = new World();
    const add = async (counter: Counter) => {
      await increment(world)(counter);
      await world.sql('INSERT INTO copies VALUES (1)', () => (counter.copy = counter.count ?? 0));
    };
    const read = (counter: Counter) => counter;
    const eventually = () => true;
    const { held } = await world.step({ actions: { add }, read, eventually });
    const cuts = held.filter(({ kind }) => kind === 'cut');
    expect(cuts.map(linesOf)).toEqual([
      ['first update', 'first insert cut'],
      ['first update cut', 'first insert unsent'],
    ]);
  });
});

describe('an application that does not survive a cut', () => {
  it.each([
    ['stopped', {}],
    ['broken', { isStuck: true }],
  ] as const)('is started again if it is %s, and the second time ends the stepping', async (state, more) => {
    const world = new World();
    const add = async (counter: Counter) => {
      for (let i = 0; i < 3; i++) {
        if (world.state !== 'running') throw new Error('the application is down');
        await increment(world)(counter).catch(() => (world.state = state));
      }
    };
    const { held, notes } = await world.step(counting(world, add));
    const restart = { crashed: ['app'], ...more };
    expect(held.filter(({ kind }) => kind === 'cut')).toMatchObject([restart, restart]);
    expect(world.state).toBe('running');
    expect(notes.summary?.obstacles).toEqual(['two interruptions have broken the application']);
  });
});

describe('the statements of jobs', () => {
  it('are never cut, although a quick job sends them before its call ends', async () => {
    const world = new World();
    let losses = 0;
    const add = async (counter: Counter) => {
      await increment(world)(counter);
      world.sql('UPDATE mails SET sent = true').catch(() => losses++);
      await world.clock.sleep(3);
    };
    const { held, notes } = await world.step(counting(world, add));
    expect(losses).toBe(0);
    const cuts = held.filter(({ kind, trace }) => kind === 'cut' && trace !== undefined);
    expect(cuts.map(linesOf)).toEqual([['first update cut']]);
    expect(notes.countsOf('test')).toMatchObject({ missed: 1 });
  });

  it('cost no hold and stay out of the trace, although a backlog sends the same ones as the call', async () => {
    const world = new World();
    for (let worker = 0; worker < 4; worker++) world.keepDoing(() => readThenWrite(world)({}));
    const { hasFailed, held } = await world.step(counting(world, readThenWrite(world)));
    expect(hasFailed).toBe(true);
    expect(held.map(linesOf)).toEqual([LOST_UPDATE]);
  });

  it('are frozen, although a backlog on a busy machine pauses between them', async () => {
    const world = new World();
    const job = async () => {
      await world.clock.sleep(20);
      await readThenWrite(world)({});
    };
    for (let worker = 0; worker < 4; worker++) world.keepDoing(job);
    const add = async (counter: Counter) => {
      await world.clock.sleep(25);
      await readThenWrite(world)(counter);
    };
    const { held } = await world.step(counting(world, add));
    expect(held.map(linesOf)).toEqual([LOST_UPDATE]);
  });

  it('leave the cause open if one that looks like that of a call arrives in its turn', async () => {
    const world = new World();
    let openCalls = 0;
    const add = async (counter: Counter) => {
      // The job comes just when the second call runs.
      if (++openCalls > 1) void world.sql(UPDATE);
      await readThenWrite(world)(counter).finally(() => openCalls--);
    };
    const { held } = await world.step(counting(world, add));
    const { story, cure } = explain(held[0]!.trace!, []);
    expect(story).toContain("B's UPDATE of counters may be that of a background job, so the cause is open.");
    expect(cure).toBeUndefined();
  });

  it('leave the cause alone if the calls send no more than in their serial orders', async () => {
    const world = new World();
    for (let worker = 0; worker < 4; worker++) world.keepDoing(() => readThenWrite(world)({}));
    const { held } = await world.step(counting(world, readThenWrite(world)));
    expect(explain(held[0]!.trace!, []).cure).toBeDefined();
  });

  it('go on if a call needs what a frozen job has', async () => {
    const world = new World();
    const pool = new Lock();
    const pooled = async (work: () => Promise<unknown>) => {
      const release = await pool.take();
      await work().finally(release);
    };
    world.keepDoing(() => pooled(() => world.sql('UPDATE mails SET sent = true')));
    const add = async (counter: Counter) => {
      await pooled(() => world.sql('SELECT name FROM users'));
      await readThenWrite(world)(counter);
    };
    expect((await world.step(counting(world, add))).hasFailed).toBe(true);
  });
});

describe('a replay', () => {
  async function firstHold(): Promise<Hold> {
    const world = new World();
    const { held } = await world.step(counting(world, readThenWrite(world)));
    return held[0]!.trace!.hold;
  }

  it('plays only its hold if that fails again', async () => {
    const hold = await firstHold();
    const world = new World();
    const { hasFailed, held } = await world.step(counting(world, readThenWrite(world)), { holds: [hold], isAll: true });
    expect(hasFailed).toBe(true);
    expect(held.map(({ trace }) => trace?.hold)).toEqual([hold]);
  });

  it('steps the same calls again if a fix has changed their statements', async () => {
    const holds = [await firstHold()];
    const world = new World();
    const { hasFailed, notes } = await world.step(counting(world, increment(world)), { holds, isAll: true });
    expect(hasFailed).toBe(false);
    expect(notes.countsOf('test')).toEqual({ holds: 1, cuts: 0, missed: 0, isChanged: true });
  });

  it('still fails if the change has fixed nothing', async () => {
    const holds = [await firstHold()];
    const world = new World();
    const add = async (counter: Counter) => {
      const count = await world.sql(`${SELECT} FOR UPDATE`, () => counter.count ?? 0);
      await world.sql(UPDATE, () => (counter.count = count + 1));
    };
    expect((await world.step(counting(world, add), { holds, isAll: true })).hasFailed).toBe(true);
  });
});

describe('stepping', () => {
  it('explains a race of a random round, in a state that it has not tried by itself', async () => {
    const world = new World();
    const add = async (counter: Counter) => {
      await (counter.count === 3 ? readThenWrite : increment)(world)(counter);
    };
    const call = (value: number) => ({ f: 'add', value });
    const race = [[call(1)], [call(2)], [call(3), call(4), call(5)]];
    const { hasFailed, held } = await world.step(counting(world, add), {}, race);
    expect(hasFailed).toBe(false);
    expect(held.at(-1)?.trace?.hold.prefix).toHaveLength(3);
    expect(linesOf(held.at(-1))).toEqual(LOST_UPDATE);
  });

  it('lets the pairs of slow calls take turns, until each has had its five likely holds', async () => {
    const world = new World();
    const act = async () => {
      await world.clock.sleep(500);
      for (let i = 0; i < 6; i++) await world.sql(UPDATE);
    };
    const test = { actions: { edit: act, remove: act }, noErrors: true };
    const { held } = await world.step(test, { timeMs: 120_000, usualMs: 0, hasFaults: false });
    const pairs = ['edit edit', 'remove remove', 'edit remove', 'remove edit'];
    const played = held.map(({ trace }) => `${trace?.hold.first.f} ${trace?.hold.second?.f}`);
    expect([...new Set(played.slice(0, 8))]).toEqual(pairs);
    expect(pairs.map((pair) => played.filter((one) => one === pair).length)).toEqual([5, 5, 5, 5]);
  });

  it('says so if the calls bypass the proxy', async () => {
    const world = new World();
    const { held, notes, announced } = await world.step({ actions: { add: () => 1 }, read: () => 1 });
    expect(announced).toEqual(['stepping: none, because the calls sent no statement through the proxy']);
    expect(held).toEqual([]);
    expect(notes.summary?.obstacles).toEqual(['the calls sent no statement through the proxy']);
  });

  it('announces itself, and what it cannot step', async () => {
    const world = new World();
    world.obstacles = async () => ['db uses compression'];
    const { announced } = await world.step(counting(world, increment(world)));
    expect(announced.slice(0, 2)).toEqual([
      expect.stringMatching(/^stepping: holds and lost replies at database statements, for at most 30 s/),
      'Some statements cannot be stepped, because db uses compression.',
    ]);
  });

  it('keeps to its time, and says that it was too short', async () => {
    const world = new World();
    const add = async (counter: Counter) => {
      for (let i = 0; i < 30; i++) await increment(world)(counter);
    };
    const { notes } = await world.step(counting(world, add), { timeMs: 3000 });
    expect(world.clock.nowMs).toBeLessThan(3500);
    expect(notes.countsOf('test')).toMatchObject({ isCutShort: true });
    expect(notes.countsOf('test')?.cuts).toBeGreaterThan(0);
  });
});
