import { describe, expect, it } from 'vitest';
import { History, Random, type CheckResult, type Op } from '../../src/internal.js';
import { CONTEXT } from '../testing/script.js';
import { eventual } from './index.js';

const HISTORIES = Number(process.env.EVENTUAL_HISTORIES ?? 250);
const KINDS = ['set', 'append-list', 'grow-only-counter', 'counter'] as const;
type Kind = (typeof KINDS)[number];
type Bug = 'loses' | 'skips a node' | 'applies a failed write' | 'applies twice' | 'keeps the order of arrival';
const [MS, MAX_LAG, SETTLE] = [1e6, 200, 1000];

/**
 * Simulates replicas that get each write after a random delay, with a partition, failures, timeouts and clients that
 * change their process. The seed also decides whether the history has nodes, marks and times.
 */
function simulate(kind: Kind, seed: number, bug?: Bug, settles = true): History {
  const random = Random.fromSeed(seed);
  const nodes = 2 + random.int(3);
  const [hasNodes, hasMarks, hasTimes] = [random.int(2), random.int(2), random.int(3)];
  const cut = random.int(2) === 0 ? { from: random.int(300), to: 300 + random.int(500) } : undefined;
  const doubt = bug === undefined || !kind.endsWith('counter') ? 0.15 : 0;
  const clients = Array.from({ length: nodes }, (_, node) => ({ node, process: node, free: 0 }));
  const writes: { value: number; arrives: number[] }[] = [];
  const events: Omit<Op, 'index'>[] = [];
  const record = (
    client: (typeof clients)[number],
    f: string,
    type: Op['type'],
    value: () => unknown,
    final = false,
  ) => {
    const op = { process: client.process, f, ...(hasNodes && { node: `n${client.node}` }), ...(final && { final }) };
    const at = client.free;
    events.push({ ...op, type: 'invoke', value: f === 'read' ? null : value, time: at });
    events.push({
      ...op,
      type,
      value: f === 'read' && type !== 'ok' ? null : value,
      time: at + 1 + random.float() * 20,
    });
    client.free += 22 + random.float() * 30;
    if (type === 'info') client.process += nodes;
  };
  const stateOf = (node: number, time: number) => (): unknown => {
    const when = ({ arrives }: (typeof writes)[number]): number => arrives[node] ?? 0;
    const arrived = writes.filter((write) => when(write) <= time);
    if (bug === 'keeps the order of arrival') arrived.sort((a, b) => when(a) - when(b));
    const values = arrived.map(({ value }) => value);
    return kind.endsWith('counter') ? values.reduce((a, b) => a + b, 0) : values;
  };
  const victim = random.int(30);
  for (let n = 0; n < 40; n++) {
    const client = clients[n % nodes] as (typeof clients)[number];
    const type = n === victim ? (bug === 'applies a failed write' ? 'fail' : 'ok') : outcome();
    if (n !== victim && random.int(2) === 0) {
      record(client, 'read', type, stateOf(client.node, client.free));
      continue;
    }
    const sign = kind === 'counter' ? random.pick([1, -1]) : 1;
    const value = kind.endsWith('counter') ? sign * (1 + random.int(5)) : n;
    const arrives = clients.map(({ node }) => {
      const time = client.free + 0.5 + (node === client.node && type === 'ok' ? 0 : random.float() * MAX_LAG);
      if (n === victim && (bug === 'loses' || (bug === 'skips a node' && node === 0))) return Infinity;
      return cut !== undefined && node !== client.node && time > cut.from ? Math.max(time, cut.to) : time;
    });
    if (type === 'ok' || n === victim || (type === 'info' && random.int(2) === 0)) writes.push({ value, arrives });
    if (n === victim && bug === 'applies twice') writes.push({ value, arrives });
    record(client, kind === 'append-list' ? 'append' : 'add', type, () => value);
  }
  function outcome(): Op['type'] {
    const draw = random.float();
    return draw < doubt ? 'info' : draw > 0.9 ? 'fail' : 'ok';
  }
  const end = Math.max(cut?.to ?? 0, ...clients.map(({ free }) => free)) + SETTLE;
  for (const client of clients) {
    client.free = end + random.float() * 40;
    record(client, 'read', settles ? 'ok' : 'fail', stateOf(client.node, client.free), hasMarks === 1);
  }
  const nemesis = { process: 'nemesis', type: 'info', value: null } as const;
  if (cut)
    events.push(
      { ...nemesis, f: 'start-partition', time: cut.from },
      { ...nemesis, f: 'stop-partition', time: cut.to },
    );
  return History.from(
    events
      .sort((a, b) => a.time - b.time)
      .map(({ value, time, ...event }, index) => ({
        ...event,
        index,
        time: hasTimes ? Math.round(time * MS) : index,
        value: typeof value === 'function' ? (value as () => unknown)() : value,
      })),
  );
}

const check = (kind: Kind, ...how: [number, (Bug | undefined)?, boolean?]): Promise<CheckResult> =>
  eventual({ model: kind }).check(simulate(kind, ...how), CONTEXT);

describe.each(KINDS)('lagging replicas of a %s', (kind) => {
  it('are valid', async () => {
    for (let seed = 0; seed < HISTORIES; seed++) {
      const { valid, summary } = await check(kind, seed);
      expect(valid, `seed ${seed}: ${summary}`).toBe(true);
    }
  });

  it('are undecided if the final reads fail', async () => {
    for (let seed = 0; seed < HISTORIES / 5; seed++)
      expect((await check(kind, seed, undefined, false)).valid, `seed ${seed}`).toBe('unknown');
  });

  const isCounter = kind.endsWith('counter');
  it.each<[Bug, RegExp]>([
    ['loses', kind === 'counter' ? /wrong-total|lost-acknowledged/ : /^lost-acknowledged$/],
    ['skips a node', /^replicas-disagree$/],
    ['applies a failed write', isCounter ? /wrong-total/ : /^unexpected-element$/],
    ['applies twice', isCounter ? /wrong-total/ : /^duplicate$/],
  ])('are invalid if the system %s', async (bug, kinds) => {
    for (let seed = 0; seed < HISTORIES / 5; seed++) {
      const { anomalies } = await check(kind, seed, bug);
      expect(anomalies.map((anomaly) => anomaly.kind).join(), `seed ${seed}`).toMatch(kinds);
    }
  });
});

it('finds lists that keep the order of arrival', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const { anomalies } = await check('append-list', seed, 'keeps the order of arrival');
    expect(anomalies.map(({ kind }) => kind)).toEqual(['orders-disagree']);
  }
});
