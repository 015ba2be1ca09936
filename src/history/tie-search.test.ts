import { expect, it } from 'vitest';
import { Random } from '../random/random.js';
import { callOrder, type CallColumns } from './call-order.js';
import { searchTies } from './tie-search.js';
import { Ties } from './ties.js';

const CLIENTS = 3;
const CALLS = 3 * CLIENTS;

/** Row `n` is the next call of client `n % CLIENTS`. No client has two in a row that take no time. */
function randomCalls(random: Random): CallColumns {
  const start = new Float64Array(CALLS);
  const end = new Float64Array(CALLS);
  for (let row = 0; row < CALLS; row++) {
    const previous = row - CLIENTS;
    const followsBrief = previous >= 0 && start[previous] === end[previous];
    start[row] = (end[previous] ?? 0) + Number(random.int(4) === 0);
    end[row] = (start[row] as number) + (followsBrief ? 1 : random.int(2));
  }
  return { start, end, client: Int32Array.from(start, (_, row) => row % CLIENTS), clients: CLIENTS };
}

const PAIRS = Array.from({ length: CALLS ** 2 }, (_, n) => [n % CALLS, Math.floor(n / CALLS)] as const);

const isKnown = ({ start, end, client }: CallColumns, [a, b]: readonly [number, number]): boolean =>
  client[a] === client[b] ? a < b : (end[a] as number) < (start[b] as number);

const precedes = (events: Int32Array, [a, b]: readonly [number, number]): boolean =>
  events.indexOf(2 * a + 1) < events.indexOf(2 * b);

it('claims no unknown order by default, and keeps every known one if it is strict', () => {
  const random = Random.fromSeed('ties');
  for (let round = 0; round < 200; round++) {
    const calls = randomCalls(random);
    const known = PAIRS.filter((pair) => isKnown(calls, pair));
    const favoring = callOrder(calls, new Ties({ favored: 1 }));
    const claimed = PAIRS.filter((pair) => precedes(favoring, pair));
    expect(known).toEqual(expect.arrayContaining(claimed));
    expect(claimed).toEqual(expect.arrayContaining(known.filter(([a]) => a % CLIENTS === 1)));
    const strict = callOrder(calls, new Ties({ isStrict: true }));
    expect(known.filter((pair) => !precedes(strict, pair))).toEqual([]);
  }
});

it('counts the operations that stay open if the history is too long for a search', () => {
  const ties = new Ties();
  const start = Float64Array.of(0, 0, 1, 1);
  callOrder({ start, end: start.map((time) => time + 1), client: Int32Array.of(0, 1, 0, 1), clients: 2 }, ties);
  expect(searchTies(ties, 1_000_000).next()).toEqual({
    done: true,
    value: { remark: 'equal times leave the order of 1 operation open' },
  });
});
