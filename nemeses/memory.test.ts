import { expect, it } from 'vitest';
import { FaultlineError, Obstacle } from '../src/internal.js';
import { testRun } from '../src/plugin/testing/run.js';
import { memoryNemesis } from './memory/index.js';
import { AtWork } from './testing/run.js';

it.each([
  ['names a program that no limit can kill', new Obstacle('still-alive', 'it is tiny'), 'n1: it is tiny'],
  ['does not give up on one that has survived once', new FaultlineError('still-alive', 'it is idle'), undefined],
])('the memory nemesis %s', async (_, error, obstacle) => {
  const node = {
    name: 'n1',
    index: 0,
    state: async () => 'running' as const,
    exhaustMemory: () => Promise.reject(error),
    restart: async () => undefined,
  };
  const cluster = { nodes: [node], unexpectedExits: () => [] };
  const run = { cluster, system: { name: 'fake', ready: async () => undefined } };
  const memory = new AtWork(memoryNemesis, testRun(run));
  await expect(memory.start({ kind: 'one', order: ['n1'] })).rejects.toThrow(error.message);
  const end = await memory.stop();
  expect([end.effect.observed, end.obstacle]).toEqual([false, obstacle]);
});
