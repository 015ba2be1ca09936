import type Docker from 'dockerode';
import { expect, it, onTestFinished, vi } from 'vitest';
import { timeoutHint } from '../../../src/internal.js';
import { ENGINE_MS } from '../deadline.js';
import { restoreRun } from './restore.js';

const STATE = {
  project: 'shop',
  runId: 'x',
  controller: '',
  folder: '/',
  links: false,
  clocks: false,
  stops: false,
  nodes: [],
};
const LOCK = { Id: 'c1', Names: ['/faultline-attached-shop'], Labels: { 'faultline.attached': JSON.stringify(STATE) } };

/** An engine that holds nothing but the lock of run x. */
function engine(remove: () => Promise<void>): Docker {
  return {
    listContainers: async () => [LOCK],
    listNetworks: async () => [],
    listVolumes: async () => ({ Volumes: [] }),
    getContainer: () => ({ remove }),
  } as unknown as Docker;
}

it.each([
  ['refuses', () => Promise.reject(new Error('device is busy')), 'Fix the cause.'],
  ['does not answer', () => new Promise<void>(() => undefined), timeoutHint()],
])('names the command that finishes a restore if the engine %s', async (_, remove, remedy) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const failure = restoreRun(engine(remove), 'x').catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(ENGINE_MS);
  expect(await failure).toMatchObject({ code: 'not-restored', hint: `${remedy} Then run faultline clean --run x.` });
});
