import { expect, it } from 'vitest';
import { History, Random, type Op } from '../../src/internal.js';
import { CONTEXT } from '../testing/script.js';
import { bank } from './index.js';

const HISTORIES = Number(process.env.BANK_HISTORIES ?? 100);
const ACCOUNTS = 8;
const TOTAL = 100;

/**
 * A bank as in Jepsen's tests: one account begins with all the money. The seed decides whether empty accounts are left
 * out, and whether reads are stale. With `forgets`, one withdrawal is lost, and `victim` is its account.
 */
function simulate(seed: number, forgets: boolean): { history: History; victim: number | undefined } {
  const random = Random.fromSeed(seed);
  const omitsEmpty = random.int(2) === 0;
  const staleness = forgets ? 1 : random.pick([1, 10]);
  const readEvery = random.pick([2, 30]);
  const states = [Array.from({ length: ACCOUNTS }, (_, account): number => (account === 0 ? TOTAL : 0))];
  const events: Omit<Op, 'index' | 'time'>[] = [];
  let victim: number | undefined;
  const read = (): void => {
    const state = states.at(-1 - random.int(Math.min(staleness, states.length))) ?? [];
    const value = Object.fromEntries([...state.entries()].filter(([, balance]) => balance > 0 || !omitsEmpty));
    events.push({ process: 0, f: 'read', type: 'invoke', value: null }, { process: 0, f: 'read', type: 'ok', value });
  };
  if (forgets || random.int(2) === 0) read();
  for (let process = 1; process <= 200; process++) {
    const now = states.at(-1) ?? [];
    const from = random.pick([...now.keys()].filter((account) => now[account] !== 0));
    const to = (from + 1 + random.int(ACCOUNTS - 1)) % ACCOUNTS;
    const amount = 1 + random.int(5);
    const isCovered = (now[from] ?? 0) >= amount;
    const isTorn = forgets && isCovered && victim === undefined && process > 20;
    if (isTorn) victim = from;
    const withdrawn = isTorn ? now : now.with(from, (now[from] ?? 0) - amount);
    if (isCovered) states.push(withdrawn.with(to, (now[to] ?? 0) + amount));
    const op = { process, f: 'transfer', value: { from, to, amount } };
    const outcome = isCovered ? 'ok' : 'fail';
    events.push({ ...op, type: 'invoke' }, { ...op, type: random.int(20) === 0 ? 'info' : outcome });
    if (process % readEvery === 0) read();
  }
  return { history: History.from(events.map((event, index) => ({ ...event, index, time: index }))), victim };
}

it.each([undefined, TOTAL, { 0: TOTAL }])('a correct bank is valid with the init %j', async (init) => {
  for (let seed = 0; seed < HISTORIES; seed++) {
    const { valid, anomalies } = await bank({ init }).check(simulate(seed, false).history, CONTEXT);
    expect(valid, `seed ${seed}: ${anomalies[0]?.message}`).toBe(true);
  }
});

it('a lost withdrawal is measured against the first total, and nearly always traced to its account', async () => {
  let traced = 0;
  for (let seed = 0; seed < HISTORIES; seed++) {
    const { history, victim } = simulate(seed, true);
    const { anomalies } = await bank().check(history, CONTEXT);
    expect(anomalies, `seed ${seed}`).toHaveLength(1);
    expect(anomalies[0]?.brief, `seed ${seed}`).toMatch(/ 10[1-5] instead of 100/);
    if (anomalies[0]?.brief?.endsWith(`did not leave account ${victim}.`)) traced++;
  }
  expect(traced).toBeGreaterThan(0.9 * HISTORIES);
});
