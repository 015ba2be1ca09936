import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { cleanEngine, leftoversOn } from './clean.js';
import { controllerName, LABEL } from './labels.js';

/** An engine that holds the leftovers of a killed run and refuses to remove the network. */
function engine(runId: string, controller = 'elsewhere 1 1'): Docker {
  const labels = { [LABEL.run]: runId, [LABEL.controller]: controller, [LABEL.folder]: '/home/ann' };
  return {
    listContainers: async () => [
      { Id: 'c1', Names: ['/faultline-x-n1'], State: 'running', Labels: labels },
      { Id: 'c2', Names: ['/users-copy-of-n1'], State: 'running', Labels: labels },
      { Id: 'c3', Names: ['/users-copy-of-db'], State: 'running', Labels: { ...labels, [LABEL.role]: 'exec' } },
    ],
    listNetworks: async () => [{ Id: 'w1', Name: 'faultline-x', Labels: labels }],
    listVolumes: async () => ({ Volumes: [] }),
    getContainer: () => ({ remove: async () => undefined }),
    getNetwork: () => ({ remove: async () => Promise.reject(new Error('network has active endpoints')) }),
  } as unknown as Docker;
}

it('reports failed removals separately from successful ones', async () => {
  const failed: string[] = [];
  const lines = await cleanEngine(engine('x'), { dryRun: false, runId: 'x', onFailure: (line) => failed.push(line) });
  expect(lines).toEqual(['removed container faultline-x-n1 (running) of run x']);
  expect(failed).toEqual([expect.stringMatching(/^could not remove network faultline-x of run x: .*active endpoints/)]);
  expect(await cleanEngine(engine('x'), { dryRun: true, runId: 'x' })).toHaveLength(2);
  expect(await cleanEngine(engine('x'), { dryRun: false, runId: 'another' })).toEqual([]);
});

it('removes a container that Compose has named in lower case', async () => {
  expect(await cleanEngine(engine('X'), { dryRun: false, runId: 'X' })).toEqual([
    'removed container faultline-x-n1 (running) of run X',
  ]);
});

it('lists and removes a killed run, but not a live one or one of another host', async () => {
  const killed = engine('x', controllerName().replace(/ \S+/, ' earlier-boot'));
  const live = engine('x', controllerName());
  expect(await leftoversOn(killed)).toEqual(
    ['container', 'network'].map((kind) => ({ kind, runId: 'x', folder: '/home/ann' })),
  );
  expect([...(await leftoversOn(live)), ...(await leftoversOn(engine('x')))]).toEqual([]);
  expect(await cleanEngine(killed, { dryRun: false })).toEqual([expect.stringMatching(/^removed container/)]);
  expect(await cleanEngine(live, { dryRun: false })).toEqual([]);
  expect(await cleanEngine(engine('x'), { dryRun: false })).toEqual([expect.stringMatching(/^left alone/)]);
});
