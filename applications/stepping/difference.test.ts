import { describe, expect, it } from 'vitest';
import { explain } from '../statements/explain.js';
import { CURES } from '../statements/patterns/cures.js';
import { Refusal, World } from './testing/simulated.js';

interface State {
  total?: number;
  places?: number[];
  isScanned?: boolean;
  isWanted?: boolean;
  isMailed?: boolean;
  isLocked?: boolean;
}

const SELECT = 'SELECT total FROM threads';
const RAISE = 'UPDATE threads SET total = total + 1';

/** Steps a test, and explains its last hold, which must have failed. */
async function explained(world: World, act: (state: State) => Promise<unknown>, always: (state: State) => boolean) {
  const test = { actions: { act }, read: async (state: State) => state, always };
  const { held, hasFailed } = await world.step(test, { hasFaults: false });
  expect(hasFailed).toBe(true);
  return explain(held.at(-1)!.trace!, []);
}

describe('the difference from the serial order', () => {
  it('marks a stale read, and lets a pattern that covers it give its cure', async () => {
    const world = new World();
    const act = async (state: State) => {
      const total = await world.sql(SELECT, () => state.total ?? 0);
      if (total === 0) await world.sql(RAISE, () => (state.total = (state.total ?? 0) + 1));
    };
    const { statements, earlier, cure } = await explained(world, act, ({ total = 0 }) => total <= 1);
    expect(earlier).toBe('second');
    expect(statements.filter(({ serial }) => serial !== undefined)).toMatchObject([{ by: 'first', verb: 'select' }]);
    expect(cure).toBe(CURES.conditional);
  });

  it('shows the write that stayed beside one that failed, and gives no cure for the error alone', async () => {
    const world = new World();
    const act = async (state: State) => {
      const place = await world.sql(SELECT, () => state.total ?? 0);
      await world.sql(RAISE, () => (state.total = (state.total ?? 0) + 1));
      await world.sql('INSERT INTO replies VALUES (1)', () =>
        state.places?.includes(place)
          ? new Refusal('duplicate key')
          : (state.places = [...(state.places ?? []), place]),
      );
    };
    const { story, cure } = await explained(world, act, ({ total = 0, places = [] }) => total === places.length);
    expect(story).toBe("A's UPDATE of threads stayed, although its INSERT into replies failed.");
    expect(cure).toBeUndefined();
  });

  it('knows that a deadlock has undone a write', async () => {
    const world = new World();
    const act = async (state: State) => {
      const db = world.connect('mysql');
      await db.send('BEGIN');
      await db.send('UPDATE shelves SET books = 1', () => (state.isLocked = true));
      const move = 'UPDATE shelves SET books = 2';
      const isVictim = await db.send(move, () => (state.isLocked ? undefined : new Refusal('Deadlock found', true)));
      state.isLocked = false;
      await (isVictim ? db.send(move, () => (state.total = 1)) : db.send('COMMIT'));
    };
    const { story, cure, statements } = await explained(world, act, ({ total }) => total === undefined);
    expect(story).toMatch(/^A deadlock undid A's UPDATE of shelves, but its later UPDATE of shelves ran outside/);
    expect(statements.filter(({ isUndone }) => isUndone)).toMatchObject([{ by: 'first', verb: 'update' }]);
    expect(cure).toBeUndefined();
  });
});

it('holds a call alone if a job changes its table, and shows the job in a column of its own', async () => {
  const world = new World();
  const scan = (state: State) => () => Object.assign(state, { isScanned: true, isMailed: state.isWanted });
  const act = async (state: State) => {
    Object.assign(state, { isScanned: false, isWanted: false, isMailed: false });
    await world.sql('INSERT INTO uploads VALUES (1)');
    void world.clock.sleep(100).then(() => world.sql('UPDATE uploads SET scanned = true', scan(state)));
    const isMailed = await world.sql('SELECT scanned FROM uploads', () => state.isScanned);
    await world.sql('UPDATE uploads SET wanted = true', () => Object.assign(state, { isWanted: true, isMailed }));
  };
  const { hold, statements, story } = await explained(world, act, (state) => !state.isScanned || !!state.isMailed);
  expect(hold.second).toBeUndefined();
  expect(statements.map(({ by, verb }) => `${by} ${verb}`).slice(-2)).toEqual(['background update', 'first update']);
  expect(story).toBe("A read uploads without seeing a background job's UPDATE of uploads, and then wrote uploads.");
});
