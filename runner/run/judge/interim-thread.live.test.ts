import type { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished } from 'vitest';
import { planRun } from '../../../tests/support/implied-target.js';
import { keepSpares } from '../../shared/spares.js';
import { InterimThread } from './interim-thread.js';

const PLAN = planRun({ cluster: 'sim', workload: ['register'] }, 1, 0);

function startedThreads(): readonly Worker[] {
  const workers: Worker[] = [];
  const note = (worker: Worker): void => void workers.push(worker);
  process.on('worker', note);
  onTestFinished(() => void process.off('worker', note));
  return workers;
}

/** A run with one call on a register. */
function runWith(f: string, value: number): InterimThread {
  const thread = new InterimThread(PLAN);
  const call = { process: 0, f, key: 'k' };
  thread.observe({ ...call, index: 0, time: 0, type: 'invoke', value: f === 'read' ? null : value });
  thread.observe({ ...call, index: 1, time: 1, type: 'ok', value });
  return thread;
}

async function findingsOf(f: string, value: number): Promise<number> {
  await using thread = runWith(f, value);
  return (await thread.check(true)).length;
}

it('checks the runs of a command on one thread, each by its own history, and ends that with the command', async () => {
  const workers = startedThreads();
  const command = keepSpares();
  expect([await findingsOf('write', 1), await findingsOf('read', 1), await findingsOf('write', 2)]).toEqual([0, 1, 0]);
  await command[Symbol.asyncDispose]();
  expect(workers.map(({ threadId }) => threadId)).toEqual([-1]);
});

it('does not give a run the answer to a check that the last one left open', async () => {
  await using _command = keepSpares();
  const first = runWith('read', 1);
  const open = first.check(true).catch(() => undefined);
  await first[Symbol.asyncDispose]();
  expect(await findingsOf('write', 1)).toBe(0);
  await open;
});
