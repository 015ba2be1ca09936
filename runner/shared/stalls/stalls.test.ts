import { expect, it, vi } from 'vitest';
import { openClusters, type OpenCluster } from '../../../src/control/open-clusters.js';
import { foreignCall } from './frames.js';
import { reportStall, unlessStalled } from './stalls.js';

const stall = new Error('stalled');
const never = (): Promise<never> => new Promise(() => undefined);

it('fails the inner work, so that the command can go on', async () => {
  const command = unlessStalled(async () => {
    const run = unlessStalled(never);
    reportStall(stall);
    await expect(run).rejects.toBe(stall);
    return unlessStalled(async () => 'the next run');
  });
  expect(await command).toBe('the next run');
});

it('ends the run and removes its nodes, and fails it even if it then has a result', async () => {
  const lost = Promise.withResolvers<unknown>();
  const cluster: OpenCluster = {
    provider: 'local',
    runId: 'run',
    lose: lost.resolve,
    remove: vi.fn(async () => void openClusters.delete(cluster)),
  };
  openClusters.add(cluster);
  const run = unlessStalled(() => lost.promise);
  reportStall(stall);
  await expect(run).rejects.toBe(stall);
  expect(cluster.remove).toHaveBeenCalledOnce();
});

it("names the user's outermost function, and never one of faultline or Node", () => {
  const frame = (functionName: string, scriptName: string) => ({
    functionName,
    scriptName,
    lineNumber: 1,
    columnNumber: 1,
  });
  const own = [frame('call', `${process.cwd()}/dist/bundle/a.js`), frame('tick', 'node:internal/timers')];
  const driver = frame('query', '/app/node_modules/driver/index.js');
  const user = [frame('helper', '/app/client.mjs'), frame('read', '/app/client.mjs')];
  expect(foreignCall([driver, ...user, driver, ...own])?.functionName).toBe('read');
  expect(foreignCall([driver, ...own])?.functionName).toBe('query');
  expect(foreignCall(own)).toBeUndefined();
});
