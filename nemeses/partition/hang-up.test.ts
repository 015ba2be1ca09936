import { expect, it } from 'vitest';
import { testClock } from '../../clusters/sim/testing/clock.js';
import type { LinkFault, MessageHit } from '../../src/internal.js';
import { AtWork } from '../testing/run.js';
import { stubRun } from '../testing/stub-run.js';
import { partitionNemesis } from './index.js';

it('resets the connections, then cuts the messages of new ones, and then refuses those', async () => {
  const run = stubRun({ nodes: 2 }, { clock: testClock() });
  const states: unknown[] = [];
  run.cluster.net.apply = async (_owner: string, [first]: readonly LinkFault[]) => {
    states.push([first?.drop, first?.messages?.share]);
    return { by: 'stub', interval: [states.length, states.length] };
  };
  const start = { kind: 'one-node', order: ['n1', 'n2'], drop: 'reset', hangUpMs: 1 };
  const value = await new AtWork(partitionNemesis, run).start(start);
  expect(states).toEqual([
    ['reset', 1],
    [undefined, 1],
    ['reset', undefined],
  ]);
  expect(value).toMatchObject({ hangUpMs: 1, interval: [1, 1] });
});

/** Plays a hang-up of 1 s. The links report a hit at each of these times, where 0 stands for an earlier fault. */
async function endWithHitsAt(...timesMs: readonly number[]) {
  const clock = testClock();
  const run = stubRun({ nodes: 2 }, { clock });
  const waiting = new Set(timesMs);
  run.cluster.net.takeHits = async () => {
    const due = [...waiting].filter((ms) => ms <= clock.nowMs);
    for (const ms of due) waiting.delete(ms);
    return due.map((): MessageHit => ({ from: 'n1', to: 'n2', timeNs: clock.now(), head: '' }));
  };
  const nemesis = new AtWork(partitionNemesis, run);
  await nemesis.start({ kind: 'one-node', order: ['n1', 'n2'], drop: 'reset', hangUpMs: 1000 });
  return nemesis.stop();
}

it('counts the new connections that it has closed', async () => {
  const end = await endWithHitsAt(200, 400);
  expect(end.effect.evidence).toContain('2 new connections closed unanswered');
  expect(end.isPartial).toBeUndefined();
});

it('waits for a client that backs off', async () => {
  expect(await endWithHitsAt(4000)).toMatchObject({ closedConnections: 1 });
});

it('has worked only in part if no new connection came, whatever an earlier fault has hit', async () => {
  expect(await endWithHitsAt(0)).toMatchObject({ closedConnections: 0, isPartial: true });
});
