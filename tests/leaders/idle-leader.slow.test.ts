// The round that cuts off an idle leader is meant for shards. Here the Paxos service plays it, with its one group.
import { expect, it } from 'vitest';
import type { Step } from '../../runner/store/rounds.js';
import { changesData } from '../../src/history/changes.js';
import { isClientOp } from '../../src/history/op.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const CUT: Step = {
  fault: 'partition/one-node',
  at: 'leader',
  to: { after: 'replaced', plus: 0.5 },
  load: 'writes-at-successor',
};

async function play(bug: readonly string[]) {
  const plan = planRun({ cluster: 'sim', schedule: ['depose'], nodes: 3, time: 8000, rate: 200, bug: [...bug] }, 1, 0);
  const rounds = [{ sequence: 'depose', steps: [CUT], calm: 100 }];
  return await runInMemory({ ...plan, rounds }, new AbortController().signal);
}

it('cuts off a leader without writes, writes only at its successor, and then reads at every node', async () => {
  const { ops, results } = await play([]);
  const indexOf = (f: string): number => ops.findIndex((op) => op.process === 'nemesis/partition' && op.f === f);
  const writesBefore = ops.slice(0, indexOf('start')).filter((op) => isClientOp(op) && changesData(op));
  const begunBefore = writesBefore.filter(({ type }) => type === 'invoke');
  expect(begunBefore.length).toBeGreaterThan(0);
  expect(writesBefore).toHaveLength(2 * begunBefore.length);

  const begun = ops.slice(indexOf('start'), indexOf('stop')).filter((op) => isClientOp(op) && op.type === 'invoke');
  const writers = new Set(begun.filter((op) => changesData(op)).map(({ node }) => node));
  const lastWrite = begun.findLastIndex((op) => changesData(op));
  const laterReaders = new Set(begun.slice(lastWrite + 1).map(({ node }) => node));
  const roundEnd = ops.find(({ f }) => f === 'round-end');
  expect(roundEnd?.value).toMatchObject({ elections: [...writers].map((to) => ({ to })) });
  expect(writers.size).toBe(1);
  expect(laterReaders).toEqual(new Set(['n1', 'n2', 'n3']));
  expect(results.verdict).not.toBe('invalid');
});

it('shows the stale reads of the old leader', async () => {
  const { results } = await play(['local-read']);
  expect(results).toMatchObject({ verdict: 'invalid', kind: 'safety' });
});
