import { expect, it, vi } from 'vitest';
import type { ProvisionRequest } from '../../../../src/internal.js';
import type { Inspected } from '../../inspect.js';
import { SetupWatcher } from './jobs.js';
import type { Source } from '../choose/source.js';

it.each([
  ['job', { ExitCode: 0 }, 'lost'],
  ['job', { ExitCode: 1 }, 'lost'],
  ['job', { Running: true, command: 'sleep infinity' }, 'lost'],
  ['job', { Running: true, command: 'psql' }, 'nothing'],
  ['maybe', { ExitCode: 0 }, 'lost'],
  ['maybe', { ExitCode: 1 }, 'nothing'],
])('reacts to a %s that outlasts the wait, and then has %j: %s', async (kind, end, reaction) => {
  let State: { Running?: boolean; command?: string } = { Running: true, command: 'psql' };
  const Config = { Labels: { 'com.docker.compose.service': 'seed' } };
  const info = () =>
    ({ Id: 'a', Config, HostConfig: {}, RestartCount: 0, State: { ...State, Pid: 1 } }) as unknown as Inspected;
  const container = { inspect: async () => info(), top: async () => ({ Processes: [['1', '0', State.command]] }) };
  const source = {
    ...{
      engine: { docker: { getContainer: () => container } },
      project: { file: { services: {} }, name: kind },
      deployment: {},
    },
    needs: new Map([['seed', { setup: kind }]]),
  } as unknown as Source;
  let ns = 0;
  const over = new AbortController();
  const clock = { now: () => (ns += 1e9), sleep: async () => over.abort() };
  const request = { clock, log: () => undefined } as unknown as ProvisionRequest;
  const watcher = new SetupWatcher(source, request, async () => '');
  while ((await watcher.pending([info()], new Map())) !== undefined);

  State = { Running: false, ...end };
  const onLost = vi.fn();
  await watcher.watchLateJobs(onLost, over.signal);
  expect(onLost.mock.calls.length > 0 ? 'lost' : 'nothing').toBe(reaction);
});
