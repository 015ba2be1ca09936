import { expect, it } from 'vitest';
import { History, Random, type CheckResult, type Op } from '../../src/internal.js';
import { CONTEXT } from '../testing/script.js';
import { eventual } from './index.js';

const HISTORIES = Number(process.env.EVENTUAL_HISTORIES ?? 250);
const MS = 1e6;

/** How the replicas of a correct store get their writes, and which of them a client reads. */
const STORES = ['steady', 'with rare long delays', 'behind a load balancer', 'with a node that is down'] as const;
type Store = (typeof STORES)[number];

interface Write {
  readonly value: number;
  /** By node, in milliseconds. */
  readonly arrives: readonly number[];
}

/** Adds and reads until the time is over. With `loses`, one element is removed everywhere after it has spread. */
function simulate(store: Store, seed: number, loses: boolean): History {
  const random = Random.fromSeed(seed);
  const nodes = 2 + random.int(3);
  const steps = loses ? 300 : 20 + random.int(200);
  const [down = 0, up = 0] = store === 'with a node that is down' ? [random.int(500), 500 + random.int(1000)] : [];
  const isDown = (node: number, ms: number): boolean => node === 0 && down <= ms && ms < up;
  const writes: Write[] = [];
  const events: Omit<Op, 'index'>[] = [];
  const delay = (): number => (store === 'with rare long delays' && random.int(30) === 0 ? 5000 : 100) * random.float();
  for (let step = 0; step < steps; step++) {
    const ms = 10 * step;
    const process = random.int(nodes);
    const asked = store === 'behind a load balancer' ? random.int(nodes) : process;
    const node = isDown(asked, ms) ? 1 : asked;
    const isWrite = step === 0 || step === steps - 1 || random.int(3) === 0;
    const visible = writes.filter(
      ({ value, arrives }) => (arrives[node] ?? 0) <= ms && !(loses && value === 0 && ms > 400),
    );
    const op = { process, f: isWrite ? 'add' : 'read' };
    events.push({ ...op, type: 'invoke', value: isWrite ? step : null, time: ms * MS });
    events.push({ ...op, type: 'ok', value: isWrite ? step : visible.map(({ value }) => value), time: (ms + 1) * MS });
    if (!isWrite) continue;
    const arrives = Array.from({ length: nodes }, (_, other) => {
      const due = other === node ? ms : ms + delay();
      return other !== node && (isDown(node, due) || isDown(other, due)) ? up + delay() : due;
    });
    writes.push({ value: step, arrives });
  }
  const faults =
    up === 0
      ? []
      : [
          { f: 'kill', ms: down },
          { f: 'start', ms: up },
        ].filter(({ ms }) => ms < 10 * steps);
  for (const { f, ms } of faults) events.push({ process: 'nemesis', type: 'info', f, value: null, time: ms * MS });
  return History.from(events.sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index })));
}

const check = (...how: Parameters<typeof simulate>): Promise<CheckResult> =>
  eventual({ model: 'set' }).check(simulate(...how), CONTEXT);

it.each(STORES)('a correct store %s is never accused without final reads', async (store) => {
  for (let seed = 0; seed < HISTORIES; seed++)
    expect((await check(store, seed, false)).valid, `seed ${seed}`).toBe('unknown');
});

it.each(['steady', 'behind a load balancer'] as const)(
  'a store %s is invalid if it loses an element',
  async (store) => {
    for (let seed = 0; seed < 30; seed++) {
      const { anomalies } = await check(store, seed, true);
      expect(anomalies, `seed ${seed}`).toMatchObject([{ kind: 'vanished', tally: '1 element' }]);
    }
  },
);
