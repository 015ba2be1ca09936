import { afterEach, expect, it, vi } from 'vitest';
import type { CliContext } from '../../../runner/shared/context.js';
import { QueueServer, serverObstacle } from '../testing/queue-server.js';
import { parseAddress } from './address.js';
import { CAMPAIGNS, readCampaigns, SILENT_MS } from './boards.js';
import { connect, WORKER_TIMEOUT_MS } from './bull.js';

afterEach(() => void vi.useRealTimers());

it.for(['Redis', 'PostgreSQL'] as const)('dates notices by the clock of %s', async (kind, { skip }) => {
  const obstacle = serverObstacle(kind);
  skip(obstacle !== undefined, obstacle);
  await using server = await QueueServer.create(kind);
  await server.startEmpty();
  let said = '';
  const err = (text: string): void => void (said += text);
  const context = { signal: new AbortController().signal, environment: {}, columns: 200, err } as CliContext;
  using here = await connect(parseAddress(server.url), WORKER_TIMEOUT_MS, context);
  await here.post(CAMPAIGNS, 'campaign', { build: '1', revision: '', queues: [] });
  expect(said).toBe('');

  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 7 * 24 * 3_600_000 });
  using ahead = await connect(parseAddress(server.url), WORKER_TIMEOUT_MS, context);
  expect((await readCampaigns(ahead)).map(({ ageMs }) => ageMs < 100 * SILENT_MS)).toEqual([true]);
  expect(said.includes('disagree about the time')).toBe(kind === 'PostgreSQL');
});
